/**
 * Alerts whose labels several sources fire at once, such as a check and a client that pushes.
 *
 * The row has the texts of one source: of the push while there is one, and otherwise of the source that fired first. The
 * remaining sources wait in `others`.
 *
 * Promise: the alert takes the routes of every source that has fired it, and it ends with its last source.
 */

import { joinGroups } from '../alerts/groups.ts';
import { logTimeOf } from '../time/client-time.ts';
import { ownerOf } from '../match/routing.ts';
import { countCheckAlert } from '../alerts/deferrals.ts';
import type { Alert } from '../state.ts';
import type { Claim, Origin } from '../tables/alerts.ts';
import type { Transaction } from '../transaction.ts';

/** What tells the sources of one label set apart. */
export type SourceId = Pick<Origin, 'checkId' | 'kind'>;

/** An alert that fired before version 9 has no `checkId`, and belongs to whichever expression check has its labels. */
export function isFrom(origin: SourceId | null, { checkId, kind }: SourceId): boolean {
  if (origin === null || origin.kind !== kind) return false;
  return origin.checkId === undefined || checkId === undefined || origin.checkId === checkId;
}

/** Adds a source to an alert that another source fires, or gives the source `id` among its `others` new texts. */
export function shareAlert(
  tx: Transaction,
  key: string,
  alert: Alert,
  claim: Claim,
  id: SourceId,
): void {
  const { others = [] } = alert;
  const position = others.findIndex(({ origin }) => isFrom(origin, id));
  if (position >= 0) {
    return tx.put('alerts', key, { ...alert, others: others.with(position, claim) });
  }
  const shared = { ...alert, others: [...others, claim] };
  tx.put('alerts', key, { ...shared, groups: joinGroups(tx, key, shared) });
}

/** The row of a push that joins an alert which the fold has raised; `pushed` is already merged with `before`. */
export function withPushInFront(tx: Transaction, key: string, before: Alert, pushed: Alert): Alert {
  const { annotations, generatorUrl, origin, others = [] } = before;
  if (origin === null) return pushed;
  const shared = { ...pushed, others: [{ origin, annotations, generatorUrl }, ...others] };
  return { ...shared, groups: joinGroups(tx, key, shared) };
}

/** The source whose texts the row has is over. Returns false if it was the last source, so that the alert must end. */
export function passToNextSource(tx: Transaction, key: string, alert: Alert): boolean {
  const { offsetMs: _offsetMs, others: [next, ...others] = [], ...rest } = alert;
  if (next === undefined) return false;
  if (alert.origin === null) countCheckAlert(tx, 1);
  const startsAt = logTimeOf(alert.startsAt, alert);
  const times = { startsAt, endsAt: 0, endsByTimeout: false, resolved: false, updatedAt: tx.at };
  tx.put('alerts', key, withoutSource({ ...rest, ...next, ...times }, others, alert.origin));
  return true;
}

/** A source among the `others` of an alert is over. */
export function leaveAlert(tx: Transaction, key: string, alert: Alert, id: SourceId): void {
  const { others = [], ...rest } = alert;
  const own = others.find(({ origin }) => isFrom(origin, id));
  if (own === undefined) return;
  const remaining = others.filter((each) => each !== own);
  tx.put('alerts', key, withoutSource(rest, remaining, own.origin));
}

/** The receivers of a source that is over are still owed the end of the alert, so the row remembers its routes. */
function withoutSource(row: Alert, others: readonly Claim[], ended: Origin | null): Alert {
  const { formerOrigins: before = [] } = row;
  const routesOf = (origin: Origin | null): string => (origin === null ? '' : ownerOf(origin));
  const isKnown = before.some((each) => routesOf(each) === routesOf(ended));
  const formerOrigins = isKnown ? before : [...before, ended];
  return others.length === 0 ? { ...row, formerOrigins } : { ...row, formerOrigins, others };
}
