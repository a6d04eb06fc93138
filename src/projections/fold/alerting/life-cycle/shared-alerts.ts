/**
 * Handles alerts that several sources fire with the same labels, such as a check and a pushing client.
 *
 * The alert's row has the annotations and URL of one source: the push if there is one, and otherwise the source that
 * fired first. The remaining sources are listed in `others`. The alert follows the routes of every source that has
 * fired it, and resolves when the last source stops. For speed, each push or evaluation writes rows directly.
 */

import { ownerOf } from '#state/match/routing.ts';
import type { Alert } from '#state/state.ts';
import type { SourceContent, Origin } from '#state/tables/alerts.ts';
import { logTimeOf } from '#state/time/client-time.ts';
import type { Transaction } from '#state/transaction.ts';
import { countCheckAlert } from '../alerts/deferrals.ts';
import { joinGroups } from '../alerts/groups.ts';
import { withoutExpiryMarks } from '../alerts/unreported.ts';

/** The fields that distinguish the sources of one alert. */
export type SourceId = Pick<Origin, 'checkId' | 'kind'>;

/**
 * Whether `origin` is the given source. An alert that fired before reducer version 9 has no `checkId`, and so matches
 * any expression check.
 */
export function isFrom(origin: SourceId | null, { checkId, kind }: SourceId): boolean {
  if (origin === null || origin.kind !== kind) return false;
  return origin.checkId === undefined || checkId === undefined || origin.checkId === checkId;
}

/**
 * Adds a source to an alert that another source is already firing. If source `id` is already in `others`, updates its
 * annotations and URL instead.
 */
export function shareAlert(
  tx: Transaction,
  key: string,
  alert: Alert,
  content: SourceContent,
  id: SourceId,
): void {
  const { others = [] } = alert;
  const position = others.findIndex(({ origin }) => isFrom(origin, id));
  if (position >= 0) {
    return tx.put('alerts', key, { ...alert, others: others.with(position, content) });
  }
  const shared = { ...alert, others: [...others, content] };
  tx.put('alerts', key, { ...shared, groups: joinGroups(tx, key, shared) });
}

/**
 * Returns the row of an alert that Tocsin has raised and a client now pushes too. The push becomes the main source.
 * `pushed` must already be merged with `before`.
 */
export function withPushInFront(tx: Transaction, key: string, before: Alert, pushed: Alert): Alert {
  const { annotations, generatorUrl, origin, others = [] } = before;
  if (origin === null) return pushed;
  const shared = { ...pushed, others: [{ origin, annotations, generatorUrl }, ...others] };
  return { ...shared, groups: joinGroups(tx, key, shared) };
}

/**
 * Handles the end of an alert's main source by promoting the next source in `others`. Returns false if there is none;
 * the caller must then resolve the alert.
 */
export function passToNextSource(tx: Transaction, key: string, alert: Alert): boolean {
  const {
    offsetMs: _offsetMs,
    others: [next, ...others] = [],
    ...rest
  } = withoutExpiryMarks(alert);
  if (next === undefined) return false;
  if (alert.origin === null) countCheckAlert(tx, 1);
  const startsAt = logTimeOf(alert.startsAt, alert);
  const times = { startsAt, endsAt: 0, endsByTimeout: false, resolved: false, updatedAt: tx.at };
  tx.put('alerts', key, withoutSource({ ...rest, ...next, ...times }, others, alert.origin));
  return true;
}

/** Removes source `id` from the alert's `others`, because it has stopped firing. */
export function leaveAlert(tx: Transaction, key: string, alert: Alert, id: SourceId): void {
  const { others = [], ...rest } = alert;
  const own = others.find(({ origin }) => isFrom(origin, id));
  if (own === undefined) return;
  const remaining = others.filter((each) => each !== own);
  tx.put('alerts', key, withoutSource(rest, remaining, own.origin));
}

/**
 * Returns the row with the `ended` source moved to `formerOrigins`. The alert keeps that source's routes, because their
 * receivers are still owed its resolution.
 */
function withoutSource(row: Alert, others: readonly SourceContent[], ended: Origin | null): Alert {
  const { formerOrigins: before = [] } = row;
  const routesOf = (origin: Origin | null): string => (origin === null ? '' : ownerOf(origin));
  const isKnown = before.some((each) => routesOf(each) === routesOf(ended));
  const formerOrigins = isKnown ? before : [...before, ended];
  return others.length === 0 ? { ...row, formerOrigins } : { ...row, formerOrigins, others };
}

/** Returns the origin by which an intake fires the alert. Another source may fire the same labels, and come first. */
export function intakeOriginOf({ origin, others = [] }: Alert): Origin | undefined {
  if (origin?.kind === 'intake') return origin;
  return others.find((each) => each.origin.kind === 'intake')?.origin;
}
