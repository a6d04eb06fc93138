/** Three real members with default flags page through a real ntfy server, whose button works across a failover. */

import { get } from 'node:http';
import { createInterface } from 'node:readline';
import { expect, it, onTestFinished } from 'vitest';
import { acknowledgeButton, pressAcknowledge, type Push } from '../../../../support/ntfy-mock.ts';
import { startNtfy } from '../../../../support/servers.ts';
import { hasTool } from '../../../../support/tools.ts';
import { leaderOf, scratch, start, together } from '../../../../system/blackbox/program.ts';
import { acksOf, expectOnlyNewPressesCount, pageFor, teamFile } from './ntfy-team.ts';

/** Subscribes to a topic as the ntfy app does, and returns a function that returns the messages so far. */
function phoneOf(ntfy: string, topic: string): () => readonly Push[] {
  const pushes: Push[] = [];
  const request = get(`${ntfy}/${topic}/json?since=all`, (response) => {
    createInterface({ input: response })
      .on('line', (line) => line.includes('"actions"') && pushes.push(JSON.parse(line) as Push))
      // The end of the test breaks the connection.
      .on('error', () => undefined);
  });
  onTestFinished(() => void request.on('error', () => undefined).destroy());
  return () => pushes;
}

it.skipIf(!hasTool('ntfy'))(
  'the button acknowledges, also while the leader is dead, and a forged or replayed message does nothing',
  { timeout: 300_000 },
  async () => {
    const folder = await scratch();
    const ntfy = await startNtfy();
    const ana = phoneOf(ntfy, 'ana');
    const ben = phoneOf(ntfy, 'ben');
    const config = await teamFile(folder, ntfy);
    const member = (name: string, ...flags: readonly string[]) =>
      start({ config, dataDir: `${folder}/${name}`, name, flags });
    const first = await member('n1');
    const join = ['--join', first.addresses.peer];
    const all = [first, await member('n2', ...join), await member('n3', ...join)];
    await together(all);
    const leader = await leaderOf(all);
    const survivor = all.find((each) => each !== leader) ?? first;
    const before = await pageFor(survivor, 'Before', ana);
    const after = await pageFor(survivor, 'After', ana);
    expect(new URL(acknowledgeButton(before).url).origin).toBe(ntfy);

    await pressAcknowledge(before);
    await expect.poll(() => acksOf(survivor)).toEqual(['ana Before']);
    await leader.kill('SIGKILL');
    await pressAcknowledge(after);

    await expect.poll(() => acksOf(survivor)).toEqual(['ana After', 'ana Before']);
    await expectOnlyNewPressesCount(survivor, before, ana);
    expect(ben()).toEqual([]);
  },
);
