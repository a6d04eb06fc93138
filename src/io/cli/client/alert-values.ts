/** Asks a node for what Alertmanager's API cannot say about firing alerts, such as their values. */

import type { Matcher } from '#commands/matchers.ts';
import { ALERT_DETAILS_OPERATIONS, type AlertDetails } from '#service/api/alert-details.ts';
import type { QueryOf } from '#service/api/operation-types.ts';
import { ask, type NodeFlags, type NodeResponse } from '../shared/ask-node.ts';
import { filterQuery } from '../shared/label-arguments.ts';
import type { TeamFlags } from './team-option.ts';

/**
 * Returns the details of each matching alert, by fingerprint. The map is empty if the server lists no details, for
 * example because it is an Alertmanager.
 */
export function askDetails(
  matchers: readonly Matcher[],
  flags: NodeFlags,
): Promise<ReadonlyMap<string, AlertDetails>> {
  return askWith(filterQuery(matchers), flags);
}

/** Like {@link askDetails}, for the alerts with these fingerprints. */
export function askDetailsOf(
  fingerprints: readonly string[],
  flags: NodeFlags,
): Promise<ReadonlyMap<string, AlertDetails>> {
  return askWith({ fingerprint: fingerprints }, flags);
}

/** Returns the alerts that belong to the team of `--team`, or all alerts without that flag. */
export async function keepAlertsOfTeam<Alert extends { readonly fingerprint: string }>(
  alerts: readonly Alert[],
  flags: TeamFlags,
): Promise<NodeResponse<readonly Alert[]>> {
  if (flags.team === undefined) return { ok: true, value: alerts };
  const asked = await ask(ALERT_DETAILS_OPERATIONS.list, { query: { team: flags.team } }, flags);
  if (!asked.ok) return asked;
  const ofTeam = new Set(asked.value.map(({ fingerprint }) => fingerprint));
  return { ok: true, value: alerts.filter(({ fingerprint }) => ofTeam.has(fingerprint)) };
}

async function askWith(
  query: QueryOf<typeof ALERT_DETAILS_OPERATIONS.list>,
  flags: NodeFlags,
): Promise<ReadonlyMap<string, AlertDetails>> {
  const asked = await ask(ALERT_DETAILS_OPERATIONS.list, { query }, flags);
  return new Map(asked.ok ? asked.value.map((each) => [each.fingerprint, each]) : []);
}
