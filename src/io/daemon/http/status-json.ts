/** Builds the parts of the answer to `GET /tocsin/v1/status` from the status of the node. */

import { failureTolerance } from '#base/lib/text/failure-tolerance.ts';
import { mixedAccountsWarnings } from '#base/lib/text/mixed-accounts.ts';
import { timeOrNull, timeText } from '#base/lib/time/time-text.ts';
import type { MemberStatus, MonitorReport } from '#base/ports/status.ts';
import type { Trouble } from '#base/ports/troubles.ts';
import { lastingOffsetMs } from '#commands/cluster/clock-records.ts';
import type { DeliveryView } from '#fold/alerting/notifications/deliveries.ts';
import { seriesTotal } from '#fold/sources/series/series-ids.ts';
import type { NodeStatusAnswer } from '#service/api/status.ts';
import { replacedDefinitions } from '#service/queries/replaced-definitions.ts';
import { senderRows } from '#service/queries/shards/senders.ts';
import { FINALIZE_COMMAND } from '#state/fold-rules.ts';
import type { FailedReload, HttpModules } from './modules.ts';

export function statusJson(
  { historyReach, monitors, node, troubles }: HttpModules,
  views: readonly DeliveryView[],
): Omit<NodeStatusAnswer, 'active' | 'disk' | 'failedReloads'> {
  const { failedAnnouncements = [], startedAt, upgrade, ...status } = node.status();
  const unannounced = failedAnnouncements.map(({ detail, integration, since }) => ({
    integration,
    failingSince: timeOrNull(since),
    lastResult: detail,
  }));
  const warnings = mixedAccountsWarnings(
    status.members.filter(({ away, fitness }) => fitness !== null && away === undefined),
  );
  const { state, at } = node.view();
  return {
    ...status,
    members: membersJson(status.members),
    ready: node.ready(),
    ...troublesJson(troubles(), status.name),
    ...(warnings.length === 0 ? {} : { warnings }),
    failureTolerance: status.leader === null ? null : failureTolerance(status.members),
    startedAt: timeOrNull(startedAt),
    appliedAt: timeOrNull(at),
    logTimeAheadMs: -lastingOffsetMs(node.time().offsetMs) || undefined,
    history: historyReach?.(),
    upgrade: {
      ...upgrade,
      finalizeAt: upgrade.finalizeAt === null ? null : timeOrNull(upgrade.finalizeAt),
      command: upgrade.canGoBack ? FINALIZE_COMMAND : null,
    },
    configIndex: state.config?.index ?? null,
    replacedDefinitions: replacedDefinitions(state, node.time().at),
    shard: state.config?.command.config.shard,
    monitors: monitors().map(monitorJson),
    ...(state.senders.size === 0 ? {} : { senders: senderRows(state) }),
    ...(unannounced.length === 0 ? {} : { failedAnnouncements: unannounced }),
    deliveries: deliveriesJson(views),
    tables: {
      series: seriesTotal(state.facts),
      alerts: state.alerts.size,
      groups: state.groups.size,
      silences: state.silences.size,
      notifications: state.notifications.size,
    },
  };
}

export function membersJson(members: readonly MemberStatus[]): NodeStatusAnswer['members'] {
  return members.map(({ away, ...member }) => ({
    ...member,
    ...(away && { away: { since: timeText(away.since), forgetAt: timeText(away.forgetAt) } }),
  }));
}

/** Returns the key `troubles` of an answer, or no key if there are no troubles. */
export function troublesJson(
  troubles: readonly Trouble[],
  member: string,
): Pick<NodeStatusAnswer, 'troubles'> {
  if (troubles.length === 0) return {};
  return { troubles: troubles.map((each) => ({ ...each, member, since: timeText(each.since) })) };
}

/**
 * How many problems of a failed reload the status shows, and how many characters of each. The node's log output has
 * them all.
 */
const PROBLEMS_MAX = { count: 20, length: 1_024 };

/**
 * Describes a failed reload. Only a client that may reload sees the problems, because they may quote a mistyped secret.
 */
export function failedReloadJson(
  failed: FailedReload,
  mayReload: boolean,
): NodeStatusAnswer['failedReloads'][number] {
  const problems = failed.problems
    .split('\n', PROBLEMS_MAX.count)
    .map((line) => line.slice(0, PROBLEMS_MAX.length));
  return {
    file: failed.file,
    at: timeOrNull(failed.at),
    result: failed.result,
    problems: mayReload ? problems : null,
  };
}

/** The maximum number of integrations in `deliveries` of the status. */
const DELIVERIES_MAX = 100;

function deliveriesJson(views: readonly DeliveryView[]): NodeStatusAnswer['deliveries'] {
  const open = views.filter(({ failures, owed }) => failures > 0 || owed > 0);
  return open.slice(0, DELIVERIES_MAX).map((view) => ({
    integration: view.integration,
    failingSince: timeOrNull(view.failingSince),
    failures: view.failures,
    lastResult: view.lastResult,
    lastAt: timeOrNull(view.lastAt),
    owed: view.owed,
    owedSince: timeOrNull(view.owedSince),
    nextTryAt: timeOrNull(view.nextTryAt),
  }));
}

function monitorJson({ dropped, ...report }: MonitorReport): NodeStatusAnswer['monitors'][number] {
  return { ...report, dropped: dropped.map((each) => ({ ...each, at: timeOrNull(each.at) })) };
}
