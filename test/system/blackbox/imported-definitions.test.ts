/** The real program applies what the writer of `tocsin import` makes of an account with odd names, and pages by it. */

import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, it } from 'vitest';
import { definitionsText } from '../../../src/io/tools/importer/write/file-text.ts';
import {
  converted,
  FETCHED_AT,
  heartbeat,
  intake,
  person,
  policy,
  rule,
  schedule,
  step,
} from '../../io/tools/importer/write/accounts.ts';
import { Receiver, scratch, start, tocsin, until } from './program.ts';

it('a node with the file of tocsin init applies an odd account, and the old keys and URLs work', async () => {
  const receiver = await Receiver.listen();
  const rules = [rule('app'), rule('call', 5)];
  const next = { kind: 'schedule', id: 'S1', name: 'Default', turnedBy: 1 } as const;
  const tool = intake('I1', {
    name: 'Überwachung #1',
    routes: [
      { conditions: [{ label: 'tags', operator: '=~', value: '.*"test".*' }], policy: null },
      { conditions: [], policy: 'urgent' },
    ],
  });
  const conversion = converted(
    {
      people: [
        person('1', { login: 'no@example.com', name: 'N. O.\n- x', rules }),
        person('2', { login: 'ana@example.com', name: 'Ana Silva', rules }),
        person('3', { login: 'ana@example.org', name: '安娜', email: '2@example.com', rules }),
      ],
      schedules: [schedule('S1', ['1', 'gone', '3'], 'Default'), schedule('S2', ['2'], '当番')],
      policies: [policy('urgent', [step(['2', 'gone'], 0), step([], 5), step([next], null)])],
      intakes: [tool],
      heartbeats: [
        heartbeat('H1', { name: 'DB backup ✓', summary: '{{ ${HOME}' }),
        heartbeat('H2', { intake: 'I1' }),
      ],
    },
    { webhook_configs: [{ url: `${receiver.url}\${name}?key=\${secret}` }] },
  );
  const folder = await scratch();
  const config = path.join(folder, 'tocsin.yml');
  const file = path.join(folder, 'definitions.yml');
  await writeFile(file, definitionsText(conversion, 'Opsgenie', FETCHED_AT));
  await tocsin('init', config);
  const daemon = await start({ config, dataDir: path.join(folder, 'data') });
  await daemon.getWhenReady('/tocsin/v1/intakes');

  const applied = await tocsin('definition', 'apply', file, '--url', daemon.url(''));

  expect(applied).toMatchObject({ code: 0 });
  expect(applied.stdout.match(/ created$/gm)).toHaveLength(10);
  const headers = { authorization: `GenieKey ${tool.key}` };
  const pings = conversion.urlChanges
    .filter(({ kind }) => kind === 'heartbeat')
    .map((change) => change.path.replace('KEY', tool.key ?? ''));
  for (const ping of [
    ...pings,
    `/in/opsgenie/v2/heartbeats/${encodeURIComponent('DB backup ✓')}/ping`,
  ]) {
    expect([ping, (await fetch(daemon.url(ping), { headers })).ok]).toEqual([ping, true]);
  }
  await daemon.post(`/integrations/v1/webhook/${tool.key}/`, { title: 'The disk is full' });
  await until(() => receiver.notifications.length > 0);
  expect(receiver.notifications[0]?.receiver).toBe('ana-silva');
});
