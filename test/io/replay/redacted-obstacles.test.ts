/** A redacted export has the obstacles of its range, and shows no credentials. */

import { readdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, test } from 'vitest';
import { CHANNEL_TYPES } from '../../../src/commands/config/channel-traits.ts';
import { exportCommand } from '../../../src/io/cli/history/export.ts';
import { redactedSettingsOf } from '../../../src/io/replay/export/redact/credentials.ts';
import { Pseudonyms } from '../../../src/io/replay/export/redact/pseudonyms.ts';
import { Scenario } from '../../support/scenario.ts';
import { record, temporaryFolder } from '../cli/recording.ts';
import { ask, configOf } from './incident.ts';

const URL = "'http://127.0.0.1:1/'";
const TWILIO = `api_url: ${URL}, account_sid: AC${'0'.repeat(32)}, from: Ops`;

/** The settings of a channel by its type. `TOKEN` and `NUMBER` are replaced. */
const CHANNELS = [
  ['ntfy', `api_url: ${URL}, topic: tNUMBER, token: TOKEN`],
  ['ntfy', `api_url: ${URL}, topic: tNUMBER, token_file: planted`],
  ['twilio', `${TWILIO}, to: '+1500555000NUMBER', auth_token: TOKEN`],
  ['telegram', `api_url: ${URL}, chat_id: NUMBER, bot_token: TOKEN`],
  ['pushover', `api_url: ${URL}, user_key: uNUMBER, token: TOKEN`],
  ['slack', `app_url: ${URL}, channel: cNUMBER, app_token: TOKEN`],
  ['webhook', `url: 'http://127.0.0.1:1/NUMBER', http_config: {bearer_token: TOKEN}`],
] as const;

/** Anabel and Bernd share a token that is refused and then replaced. Carlos has a token of his own. */
function incident(type: string, settings: string): Scenario {
  const person = (name: string, token: string) =>
    `{name: ${name}, ${type}_configs: [{${settings.replace('NUMBER', String(name.length)).replace('TOKEN', token)}}]}`;
  const load = (token: string) => {
    const source = `
global: {resolve_timeout: 1d}
route: {receiver: chat, escalation: ops, group_by: [alertname], group_wait: 0s}
receivers: [{name: chat}]
delivery_failures: {severity: warning, after: 1m}
people: [${person('anabel', token)}, ${person('bernd', token)}, ${person('carlotta', 'planted-own')}]
escalations: [{name: ops, steps: [{notify: [anabel], wait: 30m}]}]`;
    scenario.append({
      kind: 'config',
      origin: 'f',
      source,
      externalUrl: null,
      config: configOf(source),
    });
  };
  const scenario = new Scenario({ config: null, integrationTypes: [type] });
  const integration = `anabel/${type}[0]`;
  load('planted-old');
  scenario.append({
    kind: 'obstacle',
    integration,
    obstacle: 'invalid-credentials',
    isGone: false,
  });
  scenario.answers(integration, 401, 401).push({ alertname: 'Down' }).at('4:00');
  load('planted-new');
  return scenario.at('9:00');
}

test.for(CHANNELS.flatMap((each) => ['00:00', '03:00'].map((from) => [...each, from] as const)))(
  'exports a refused token of %s (%s) from %s',
  async ([type, settings, from]) => {
    const own = await temporaryFolder();
    const out = path.join(await temporaryFolder(), 'export');
    const batches = incident(type, settings).log;
    await record(own, { batches, snapshotsAt: [] });
    const range = ['--from', `2026-01-05T00:${from}Z`];
    const { code, talk } = await ask(exportCommand, own, ...range, '--redact', '--out', out);
    expect(code === 0 ? 'exported' : talk).toBe('exported');
    for (const file of await readdir(out, { recursive: true, withFileTypes: true })) {
      if (!file.isFile()) continue;
      const content = await readFile(path.join(file.parentPath, file.name), 'latin1');
      expect(content).not.toMatch(/planted|anabel/);
    }
  },
);

test.for(CHANNEL_TYPES)('the redacted settings of %s are valid', (type) => {
  const original = { type, position: 0, sendResolved: true, settings: '{}' };
  const settings = redactedSettingsOf(original, new Pseudonyms(new Set()));
  const receivers = [{ name: 'team', [`${type}_configs`]: [settings] }];
  const config = configOf(JSON.stringify({ route: { receiver: 'team' }, receivers }));
  expect(config.receivers[0]?.integrations).toMatchObject([{ type }]);
});
