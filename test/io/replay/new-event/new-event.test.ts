/** A new event needs one `defineEvent`, and no code in any tool. */

import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { fingerprintOf } from '../../../projections/on-call/scenario.ts';
import { idOf } from '../incident-document/opening.ts';
import { recorded } from '../incident.ts';
import { company, down } from '../incidents/company.ts';

it('every tool shows a new event with its own sentence, and merges it for a storm', async () => {
  // Given ten alerts, which ana files under one ticket.
  const hosts = Array.from({ length: 10 }, (_, i) => down(`h${i}`));
  const alerts = hosts.map(fingerprintOf);
  const scenario = company().at('1:00');
  for (const host of hosts) scenario.push(host);
  scenario
    .at('2:00')
    .append({ kind: 'note', alerts, author: 'ana', text: 'OPS-7', before: 2 ** 40 });
  const folder = await recorded(scenario.at('3:00'));

  // When a process that knows the event `ticket` runs the tools.
  const tools = path.join(import.meta.dirname, 'tools.ts');
  const { stdout } = await promisify(execFile)(process.execPath, [tools, folder, idOf(down('h0'))]);

  const { events, explain, incident, json, report, table } = JSON.parse(stdout);
  expect(table).toMatch(/ticket +Down on h\d and 4 more +ana filed it as OPS-7/);
  expect(json.match(/"ticket":"OPS-7"/g)).toHaveLength(10);
  expect(explain).toContain('ana filed it as OPS-7');
  expect(JSON.parse(report).onCall).toContainEqual(
    expect.objectContaining({ what: 'ticket', alerts, text: 'ana filed it as OPS-7' }),
  );
  expect(incident).toContain('| 00:02:00 | ana filed 10 alerts as OPS-7 |');
  expect(events).toMatchObject({
    label: 'ticket',
    shortText: 'ana filed it as OPS-7',
    isSentence: true,
  });
});
