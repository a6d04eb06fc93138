/** `tocsin import VENDOR` in real processes: posting overrides to a node, and loading the importer only on use. */

import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { OnCallAnswer } from '../../../../src/io/service/api/schedules.ts';
import { inProcess } from '../../../system/blackbox/in-process.ts';
import {
  command,
  configFile,
  isReady,
  scratch,
  start,
  until,
} from '../../../system/blackbox/program.ts';
import { opsgenieMock } from './opsgenie/mock.ts';
import { accountWith, HOUR_MS, inHours, THIS_HOUR } from './support/account-of-today.ts';
import { textBelow } from './support/files.ts';
import { serveVendor } from './support/vendor-server.ts';

it('--overrides keeps the imported overrides of a node equal to the latest fetch', async () => {
  const home = await scratch();
  const global = "global: {smtp_smarthost: '127.0.0.1:9', smtp_from: tocsin@example.com}";
  const config = await configFile(
    home,
    `${global}\nroute: {receiver: nobody}\nreceivers: [{name: nobody}]\n`,
  );
  const daemon = await start({ config, dataDir: path.join(home, 'data') });
  let account = accountWith(['eve', -5, 5], [null, 24, 30], ['dev', 48, 50]);
  const server = await serveVendor((request) => opsgenieMock(account)(request));
  onTestFinished(() => server.close());
  const folder = path.join(home, 'moved');
  const older = path.join(home, 'older');
  const token = path.join(home, 'token');
  await writeFile(token, account.token);
  const node = ['--url', daemon.url(''), '--timeout', '1m'];
  const fetchAt = async (now: number, into = folder): Promise<void> => {
    vi.setSystemTime(now);
    await inProcess(
      'import',
      'opsgenie',
      '--api-url',
      server.url,
      '--token-file',
      token,
      '--save',
      into,
    ).finally(() => vi.useRealTimers());
  };
  const post = (from = folder) =>
    inProcess('import', 'opsgenie', '--saved', from, '--overrides', ...node);
  const present = async (): Promise<readonly string[]> => {
    const { schedules } = (await daemon.getWhenReady(
      '/tocsin/v1/on-call?schedule=platform_schedule',
    )) as OnCallAnswer;
    return (schedules[0]?.overrides ?? [])
      .map(
        ({ author, endsAt, people }) =>
          `${(Date.parse(endsAt) - THIS_HOUR) / HOUR_MS}: ${people.join('+')} by ${author}`,
      )
      .sort();
  };
  await fetchAt(THIS_HOUR - 3 * HOUR_MS, older);
  await fetchAt(THIS_HOUR - 2 * HOUR_MS);
  await until(() => isReady(daemon));

  // Before the definitions are applied, the command says so.
  expect(await post()).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(
      /no schedule "platform_schedule".*Apply the definitions first: tocsin definition apply/,
    ),
  });

  // It posts each override once, writes no file, and warns that it covers somebody's own override.
  await inProcess('definition', 'apply', path.join(folder, 'definitions.yml'), ...node);
  const byHand = { person: 'chloe', startsAt: inHours(49), endsAt: inHours(60), author: 'chloe' };
  await daemon.post('/tocsin/v1/schedules/platform_schedule/overrides', byHand);
  const files = textBelow(folder);
  const first = await post();
  expect([first.code, first.stdout]).toEqual([
    0,
    expect.stringContaining('3 overrides posted, 0 cancelled'),
  ]);
  expect(first.stderr.match(/takes precedence over the override \S+ by chloe/g)).toHaveLength(1);
  expect((await post()).stdout).toBe('0 overrides posted, 0 cancelled, 3 already there\n');
  expect(textBelow(folder)).toBe(files);

  // A newer fetch cuts the running override at another start, and one override has got another person.
  account = accountWith(['eve', -5, 5], [null, 24, 30], ['eve', 48, 50]);
  await fetchAt(THIS_HOUR - HOUR_MS);
  const { stdout } = await post();
  expect(stdout).toMatch(
    /^cancelled platform_schedule: ben, dev from .* because Opsgenie no longer has this override$/m,
  );
  expect(stdout).toContain('1 override posted, 1 cancelled, 2 already there');

  // Older answers do not undo that.
  expect(await post(older)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('from a newer fetch'),
  });
  expect(await present()).toEqual([
    '30:  by import from Opsgenie',
    '50: ben+eve by import from Opsgenie',
    '5: ben+eve by import from Opsgenie',
    '60: chloe by chloe',
  ]);

  await daemon.kill('SIGKILL');
  expect((await post()).code).toBe(4);
  await rm(path.join(folder, 'overrides.json'));
  expect((await post()).stderr).toContain('have not been converted yet');
});

it.for([
  ['help', 'oncall'],
  ['opsgenie', '--help'],
  ['alertmanager', 'nowhere'],
])('tocsin import %s %s does not load the importer', async (args) => {
  // This build has one file for each module. At exit, Node.js writes the URL of every loaded file into the folder.
  const main = path.resolve(import.meta.dirname, '../../../../dist/io/cli/main.js');
  const coverage = await scratch();
  await command('env', `NODE_V8_COVERAGE=${coverage}`, process.execPath, main, 'import', ...args);

  const [report = ''] = await readdir(coverage);
  const loaded = await readFile(path.join(coverage, report), 'utf8');
  expect([loaded.includes('/vendor-command.js'), loaded.includes('/io/importer/')]).toEqual([
    true,
    false,
  ]);
});
