/** What the journal keeps of a configuration and of obstacles in a cluster without a link key. */

import { writeFile } from 'node:fs/promises';
import { assert, expect, it } from 'vitest';
import type { Config } from '../../../../src/commands/config/config.ts';
import { redactedConfig } from '../../../../src/io/cli/snapshot/snapshot-redact.ts';
import { readConfigFile } from '../../../../src/io/config/files/file.ts';
import { Masks } from '../../../../src/io/replay/journal/masks.ts';
import { obstacleKeysOf } from '../../../../src/projections/fold/alerting/notifications/obstacles.ts';
import { INITIAL_STATE } from '../../../../src/projections/fold/state/initial.ts';
import { runToCompletion } from '../../../../src/projections/fold/state/store/interruptible.ts';
import { changedTable, emptyTable } from '../../../../src/projections/fold/state/store/table.ts';
import { temporaryFolder } from '../../cli/recording.ts';
import { configOf } from '../incident.ts';

const phone = (to: string) =>
  `{api_url: 'http://127.0.0.1:1', account_sid: AC${'0'.repeat(32)}, auth_token: t, from: '+15005550006', to: '${to}'}`;
const withPhones = (...numbers: readonly string[]): Config =>
  configOf(
    `route: {receiver: sms}\nreceivers: [{name: sms, twilio_configs: [${numbers.map(phone).join()}]}]`,
  );
const applied = (config: Config) => ({
  index: 1,
  at: 1,
  command: { origin: 'tocsin.yml', source: '', externalUrl: null, config },
});

it.for([
  [['+15005550009'], 1],
  [['+15005550009', '+15005550010'], 0],
] as const)('of an obstacle of the first of the phones %j, it keeps %i', ([numbers, kept]) => {
  // Plain masks make both phones equal, so the obstacle would seem to apply to the second phone too.
  const config = withPhones(...numbers);
  const key = obstacleKeysOf(config.receivers[0]!.integrations[0]!).get('unsubscribed')!;
  const obstacles = changedTable(emptyTable<never>(), [[key, { since: 1 } as never]]);

  const masked = new Masks().of({ ...INITIAL_STATE, config: applied(config), obstacles });

  expect(runToCompletion(masked).obstacles.size).toBe(kept);
});

it('neither the journal nor a shown snapshot has the query parameters of a rule group', async () => {
  const folder = await temporaryFolder();
  await writeFile(
    `${folder}/rules.yml`,
    "groups: [{name: g, params: {authKey: [planted]}, rules: [{alert: R, expr: 'up == 0'}]}]",
  );
  await writeFile(
    `${folder}/tocsin.yml`,
    `route: {receiver: a}
receivers: [{name: a}]
monitors: [{name: prom, prometheus: {url: 'http://127.0.0.1:1', rule_files: [rules.yml]}}]`,
  );
  const loaded = await readConfigFile({ file: `${folder}/tocsin.yml` });
  assert(loaded.ok);
  const config = applied(loaded.command.config);
  expect(JSON.stringify(config)).toContain('planted');

  const masked = runToCompletion(new Masks().of({ ...INITIAL_STATE, config }));

  for (const each of [masked, redactedConfig(config, (text) => text)]) {
    expect(JSON.stringify(each)).toContain('rules.yml');
    expect(JSON.stringify(each)).not.toContain('planted');
  }
});
