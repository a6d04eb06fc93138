/** What a real node makes of imported routes with hours, and of the report's command for a maintenance window. */

import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, it } from 'vitest';
import { OPSGENIE } from '../../../../src/io/tools/importer/opsgenie/opsgenie.ts';
import { reportText } from '../../../../src/io/tools/importer/report/report.ts';
import { definitionsText } from '../../../../src/io/tools/importer/write/file-text.ts';
import { inProcess } from '../../../system/blackbox/in-process.ts';
import { configFile, isReady, scratch, start, until } from '../../../system/blackbox/program.ts';
import { daily, named, routingRule, team, user } from './opsgenie/example.ts';
import { read } from './opsgenie/read.ts';
import { inHours, THIS_HOUR } from './support/account-of-today.ts';
import { converted } from './write/accounts.ts';

it('an alert on routes with hours is active and reaches somebody, until the command of the report silences it', async () => {
  const hour = new Date(THIS_HOUR).getUTCHours();
  const timed = {
    ...routingRule(user('ana')),
    isDefault: false,
    timeRestriction: daily(hour, (hour + 2) % 24),
    timezone: 'UTC',
  };
  const time = { startDate: inHours(-1), endDate: inHours(3) };
  const account = await read({
    now: THIS_HOUR,
    schedules: [],
    escalations: [],
    heartbeats: [],
    teams: [
      { ...named(team('ops')), members: [], routingRules: [timed, routingRule(user('ben'))] },
    ],
    integrations: [
      { id: 'i', name: 'A tool with a long name', type: 'API', ownerTeam: named(team('ops')) },
    ],
    maintenance: [
      { id: 'm', status: 'active', time, rules: [{ entity: { id: 'i', type: 'integration' } }] },
    ],
  });
  const conversion = converted(account);
  const home = await scratch();
  const file = path.join(home, 'definitions.yml');
  await writeFile(file, definitionsText(conversion, 'Opsgenie', THIS_HOUR));
  const global = "global: {smtp_smarthost: '127.0.0.1:9', smtp_from: tocsin@example.com}";
  const config = await configFile(
    home,
    `${global}\nroute: {receiver: nobody}\nreceivers: [{name: nobody}]\n`,
  );
  const daemon = await start({ config, dataDir: path.join(home, 'data') });
  const tocsin = (...args: string[]) =>
    inProcess(...args, '--url', daemon.url(''), '--timeout', '1m');
  const states = async (): Promise<string> =>
    ((await daemon.getWhenReady('/api/v2/alerts')) as { status: { state: string } }[])
      .map(({ status }) => status.state)
      .join();
  await until(() => isReady(daemon));
  const applied = await tocsin('definition', 'apply', file);
  expect([applied.code, applied.stderr]).toEqual([0, '']);

  await daemon.post(`/in/webhook/${String(conversion.definitions.intakes[0]?.['key'])}`, {
    message: 'Down',
  });

  await until(async () => (await states()) === 'active');
  const { stderr, stdout } = await tocsin('alert', 'ls');
  expect(stdout).toContain('a-tool-with-a-long-name');
  expect(stdout + stderr).not.toMatch(/reach(?:es)? nobody|muted/);

  const report = reportText(conversion, { vendor: OPSGENIE, folder: home, file });
  const [, command = ''] = /^ +tocsin (silence add .*)$/m.exec(report) ?? [];
  expect((await tocsin(...command.split(' '))).code).toBe(0);
  await until(async () => (await states()) === 'suppressed');
});
