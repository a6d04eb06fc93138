/** A warning that goes only to a team's chat, in a redacted export. */

import path from 'node:path';
import { expect, test } from 'vitest';
import { exportCommand } from '../../../src/io/cli/history/export.ts';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import { temporaryFolder } from '../cli/recording.ts';
import { ask, recorded, scenarioWith } from './incident.ts';

const FILE = `
global: {resolve_timeout: 1d}
route: {receiver: nobody, group_by: [host], group_wait: 0s}
receivers:
  - name: nobody
  - name: room
    digest: {limit: 1, per: 5m}
    webhook_configs: [{url: 'http://127.0.0.1:1/room', send_acknowledged: true}]
people: [{name: gita, webhook_configs: [{url: 'http://127.0.0.1:1/gita'}]}]
escalations:
  - {name: operations, urgency: low, steps: [{notify: [gita], wait: 4h}]}
  - {name: search, urgency: low, steps: [{notify: [room], wait: 4h}]}
subscriptions:
  - {name: rest, matchers: [severity=warning], escalation: operations, otherwise: true}
  - {name: warn, matchers: [team=search], escalation: search}
`;
const warning = (host: string) => ({
  alertname: 'Slow',
  severity: 'warning',
  team: 'search',
  host,
});

test.for(['00:00:00', '00:01:00'])(
  'a redacted export from %s on leaves the warnings to the chat',
  async (time) => {
    const scenario = scenarioWith(FILE, REDUCERS_MAX).push(warning('h1')).at('2:00');
    const folder = await recorded(scenario.push(warning('h2')).at('9:00'));
    const out = path.join(await temporaryFolder(), 'out');
    const from = ['--from', `2026-01-05T${time}Z`];
    expect((await ask(exportCommand, folder, ...from, '--redact', '--out', out)).code).toBe(0);

    const { text } = await ask(replayCommand, out, ...from, '--full');

    expect(text).toContain('held for the digest');
    expect(text).not.toMatch(/person-\d|gita|room|search/);
  },
);
