/** A server with one intake, and the requests of each vendor's API. */

import type { Intake } from '../../../../../src/commands/input/intakes.ts';
import type { HttpOptions } from '../../../../../src/io/daemon/http/modules.ts';
import { entries, get } from '../../../../../src/projections/fold/state/store/table.ts';
import { heartbeat } from '../../../../support/scenario-config.ts';
import { intake, KEY, objectOf } from '../../../connectors/intakes/fixtures.ts';
import { openHarness, type ApiResponse, type ApiHarness } from '../harness.ts';

export const WEBHOOK = `/in/webhook/${KEY}`;
export const ENQUEUE = '/in/pagerduty/v2/enqueue';
export const ALERTS = '/in/opsgenie/v2/alerts';
export const GENIE_KEY = { authorization: `GenieKey ${KEY}` };

export function open(settings: Partial<Intake> = {}, options: Partial<HttpOptions> = {}) {
  const heartbeats = [heartbeat({ name: 'db_backup' }), heartbeat({ name: 'zabbix' })];
  return openHarness(options, { intakes: [intake(settings)], heartbeats });
}

export function genie(
  harness: ApiHarness,
  path: string,
  body?: unknown,
  method = 'POST',
): Promise<ApiResponse> {
  const text = body === undefined ? null : JSON.stringify(body);
  return harness.request(path, { method, headers: GENIE_KEY, body: text });
}

export const pagerDutyEvent = (event_action: string, dedup_key?: unknown) => ({
  routing_key: KEY,
  event_action,
  dedup_key,
  payload: { summary: 'Disk full', source: 'db1', severity: 'error' },
});

export function openAlerts({ node }: ApiHarness) {
  return [...entries(node.view().state.intakeAlerts)].map(([, row]) => ({
    ...row,
    labels: objectOf(row.labels),
    annotations: objectOf(row.annotations),
  }));
}

export const openIds = (harness: ApiHarness): string[] =>
  openAlerts(harness)
    .map(({ id }) => id)
    .sort();

export const lastRefusal = ({ node }: ApiHarness): string | undefined =>
  get(node.view().state.intakes, 'zabbix')?.lastRefusal?.reason;
