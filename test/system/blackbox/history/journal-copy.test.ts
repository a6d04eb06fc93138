/** Real members copy the journal, show its reach, and warn before a part of it is lost. */

import { writeFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { EXIT } from '../../../../src/io/base/exit.ts';
import { DAY_MS } from '../../../../src/io/base/lib/time/durations.ts';
import {
  backupAt,
  damageDay,
  journalOf,
  NOW,
  rangesIn,
} from '../../../io/replay/journal/copies/days.ts';
import { thorough } from '../../../support/thorough.ts';
import { inProcess } from '../in-process.ts';
import {
  configFile,
  isReady,
  scratch,
  start,
  together,
  until,
  type Daemon,
  type Finished,
} from '../program.ts';

const DAYS = thorough(400, 8);
const timeOfDay = (day: number): string => new Date(NOW - (DAYS - day) * DAY_MS).toISOString();

/** Runs `tocsin members` at this member, and repeats the command while its exit code asks for a retry. */
async function changeMembers(member: Daemon, ...args: readonly string[]): Promise<Finished> {
  for (;;) {
    const result = await inProcess('members', ...args, '--url', member.url(''));
    if (result.code !== EXIT.unavailable) return result;
    await until(() => isReady(member));
  }
}

it('a new member is ready once it has the days that it keeps', { timeout: 600_000 }, async () => {
  // Given a restored member, whose journal lacks its second day, and whose log has none of the days.
  const folder = await scratch();
  const source = await journalOf(DAYS, thorough(600_000, 100));
  await damageDay(source, 1);
  await writeFile(`${folder}/backup`, await backupAt(source, 10 * DAYS));
  expect((await inProcess('restore', `${folder}/backup`, `${folder}/n1`)).code).toBe(0);
  const days = await rangesIn(`${folder}/n1`);
  const config = await configFile(folder, 'route: {receiver: a}\nreceivers: [{name: a}]\n');
  const member = (name: string, ...flags: readonly string[]) =>
    start({ config, dataDir: `${folder}/${name}`, name, flags });
  const n1 = await member('n1');

  // The age of the log does not limit the journal.
  const n2 = await member('n2', '--join', n1.addresses.peer, '--retention', '2d');
  await together([n1, n2]);
  expect(await rangesIn(`${folder}/n2`)).toEqual(expect.arrayContaining([...days]));
  const n3 = await member('n3', '--join', n1.addresses.peer, '--journal-retention', '2d');
  await together([n1, n2, n3]);
  const recent = await rangesIn(`${folder}/n3`);
  expect(recent).toContain(days.at(-2));
  expect(recent).not.toContain(days.at(-4));

  const run = (...args: readonly string[]) => inProcess(...args, '--url', n1.url(''));
  const { stderr, stdout } = await run('status');
  const beginning = timeOfDay(1);
  expect(stdout).toMatch(new RegExp(`^n2 +\\S+ +${beginning} .*B +1\\b`, 'm'));
  expect(stderr).toContain(
    `the journal of n1 lacks the history from ${timeOfDay(1)} to ${timeOfDay(2)}\n`,
  );
  expect(await run('backup', `${folder}/second`)).toMatchObject({
    code: 0,
    stderr: expect.stringContaining(
      `warning: the backup has no history of the entries 11 to 20, from ${timeOfDay(1)} to ${timeOfDay(2)}\n`,
    ),
  });
  expect(await run('members', 'remove', 'n2')).toMatchObject({ code: 0, stderr: 'done\n' });
  await together([n1, n3]);
  // The answer of a leader that removes itself may be lost, so n3 becomes the leader and removes n1.
  await changeMembers(n3, 'transfer', 'n3');
  await together([n1, n3]);
  expect((await changeMembers(n3, 'remove', 'n1')).stderr).toContain(
    `no other member that answers has the history from ${beginning} to ${timeOfDay(1)}, from ${timeOfDay(2)}`,
  );
});

it('a node warns in its log, its status and its metrics when the size shortens its journal', async () => {
  // Given eight days with 200 kB of pages each, and room for 1 MB.
  const folder = await scratch();
  const source = await journalOf(8, 200_000, 'pages');
  await writeFile(`${folder}/backup`, await backupAt(source, 80));
  expect((await inProcess('restore', `${folder}/backup`, `${folder}/n1`)).code).toBe(0);
  const config = await configFile(folder, 'route: {receiver: a}\nreceivers: [{name: a}]\n');

  const node = await start({
    config,
    dataDir: `${folder}/n1`,
    name: 'n1',
    flags: ['--retention', '16MB'],
  });
  await until(async () =>
    /^tocsin_journal_shortened 1$/m.test(await (await fetch(node.url('/metrics'))).text()),
  );

  expect(await rangesIn(`${folder}/n1`)).toEqual(expect.arrayContaining(['41-50', '71-80']));
  expect((await inProcess('status', '--url', node.url(''))).stderr).toMatch(
    /warning: the journal of n1 is full, and has lost incidents before their age/,
  );
  expect(node.log.join('\n')).toMatch(/warn.*journal shortened by its size/i);
});
