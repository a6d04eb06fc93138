/** The rows of alerts that the fold raises itself. Such an alert has no end until its source withdraws it. */

import { fingerprint } from '../../commands/labels.ts';
import { beginFiring, resolveAlert, reuseIfEqual, withAwaited } from '../alerts/alerts.ts';
import { clientTimeOf } from '../client-time.ts';
import { countCheckAlert, limitReachedIn } from '../series/deferrals.ts';
import type { Alert } from '../state.ts';
import type { Origin } from '../tables/alerts.ts';
import type { Transaction } from '../transaction.ts';
import type { AlertLimit, ResolvedCause } from '../transitions.ts';

export interface Raised extends Pick<Alert, 'labels' | 'annotations' | 'generatorUrl'> {
  readonly origin: Origin;
  /** By default the time of the entry. */
  readonly startsAt?: number | undefined;
}

export interface RaiseOptions {
  /** The reading that the timeline shows for the beginning of the alert, if there is one. */
  readonly reading: number | null;
  /** Whether the limits of the state can defer the alert. */
  readonly isLimited: boolean;
  /** Whether an alert with these labels that already fires begins again. */
  readonly beginsAnew: boolean;
}

/**
 * Fires an alert, or gives a firing alert these annotations and this origin without a transition. Returns null, or the
 * limit for which the alert cannot fire now.
 */
export function raiseAlert(
  tx: Transaction,
  raised: Raised,
  options: RaiseOptions,
): AlertLimit | null {
  const key = fingerprint(raised.labels);
  const before = tx.get('alerts', key);
  if (before === undefined || before.resolved) return begin(tx, key, before, raised, options);
  // A rule leaves an alert to the client or the check that keeps it firing.
  if (raised.origin.kind === 'rule' && before.origin?.kind !== 'rule') return null;
  if (before.origin === null || options.beginsAnew) return begin(tx, key, before, raised, options);
  update(tx, key, before, raised);
  return null;
}

function update(tx: Transaction, key: string, before: Alert, raised: Raised): void {
  const { generatorUrl, origin } = raised;
  const annotations = reuseIfEqual(before.annotations, raised.annotations);
  // Each evaluation of a rule raises all its alerts, and most have not changed.
  const isSame =
    before.origin?.kind === 'rule' &&
    origin.kind === 'rule' &&
    before.origin.value === origin.value &&
    before.generatorUrl === generatorUrl &&
    before.annotations === annotations;
  if (!isSame) tx.put('alerts', key, { ...before, annotations, generatorUrl, origin });
}

function begin(
  tx: Transaction,
  key: string,
  before: Alert | undefined,
  { annotations, generatorUrl, labels, origin, startsAt = tx.at }: Raised,
  { isLimited, reading }: RaiseOptions,
): AlertLimit | null {
  const needsCapacity = (before === undefined || before.groups.length === 0) && isLimited;
  const limit = needsCapacity ? limitReachedIn(tx, before === undefined) : null;
  if (limit !== null) return limit;
  if (before === undefined) tx.added.alerts++;
  if (before === undefined || before.origin === null) countCheckAlert(tx, 1);
  const row: Alert = {
    labels,
    annotations,
    generatorUrl,
    origin,
    startsAt,
    endsAt: 0,
    endsByTimeout: false,
    resolved: false,
    updatedAt: tx.at,
    // A new alert has no timer yet, and is in no group.
    wakeAt: before?.wakeAt ?? 0,
    groups: before?.groups ?? [],
  };
  const source = { check: origin.check, value: reading, pushedBy: null };
  beginFiring(tx, key, withAwaited(row, before), source);
  return null;
}

/** Resolves the alert with the fingerprint `key`, if it fires. `lastValue` replaces the value of its origin. */
export function withdrawAlert(
  tx: Transaction,
  key: string,
  source: Pick<Origin, 'kind'>,
  cause: ResolvedCause,
  lastValue?: number,
): void {
  const alert = tx.get('alerts', key);
  if (alert === undefined || alert.resolved) return;
  if (source.kind === 'rule' && alert.origin?.kind !== 'rule') return;
  const origin =
    alert.origin === null || lastValue === undefined
      ? alert.origin
      : { ...alert.origin, value: lastValue };
  const endsAt = clientTimeOf(tx.at, alert);
  const times = { endsAt, endsByTimeout: false, updatedAt: tx.at };
  resolveAlert(tx, key, { ...alert, origin, ...times, resolved: true }, cause);
}
