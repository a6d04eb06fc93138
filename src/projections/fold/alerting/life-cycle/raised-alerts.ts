/**
 * Writes the rows of the alerts that Tocsin raises itself. Unlike a pushed alert, such an alert does not expire: it
 * fires until its source withdraws it. For speed, each evaluation writes rows directly.
 */

import { fingerprint } from '#commands/labels.ts';
import { hasRule } from '#state/fold-rules.ts';
import type { Alert } from '#state/state.ts';
import type { SourceContent } from '#state/tables/alerts.ts';
import { clientTimeOf } from '#state/time/client-time.ts';
import type { Transaction } from '#state/transaction.ts';
import type { AlertLimit, ResolvedCause } from '#state/transitions.ts';
import { beginFiring, resolveAlert, reuseIfEqual, withLinks } from '../alerts/alerts.ts';
import { chargeLargeAlert, countCheckAlert, limitReachedIn } from '../alerts/deferrals.ts';
import { withoutExpiryMarks } from '../alerts/unreported.ts';
import {
  isFrom,
  leaveAlert,
  passToNextSource,
  shareAlert,
  type SourceId,
} from './shared-alerts.ts';
import { linkSuccessor } from './successors.ts';

export interface RaisedAlert extends SourceContent, Pick<Alert, 'labels'> {
  /** When the alert began. Defaults to the time of the entry. */
  readonly startsAt?: number | undefined;
}

export interface RaiseOptions {
  /** The reading that the timeline shows when the alert fires, or null if there is none. */
  readonly reading: number | null;
  /** The alert is deferred once the state has this multiple of `max_alerts`. Null if the alert is never deferred. */
  readonly limitFactor: number | null;
  /**
   * Whether to start a new occurrence if an alert with these labels is already firing. Used only before reducer version
   * 9.
   */
  readonly beginsAnew: boolean;
  /**
   * The source that an existing row is expected to name. It can differ from the new origin, because an edit can pass an
   * alert from one source to another.
   */
  readonly source: SourceId;
}

/**
 * Fires an alert. If the alert is already firing, updates its annotations and origin without recording a transition.
 * Returns null on success, or the limit that keeps the alert from firing.
 */
export function raiseAlert(
  tx: Transaction,
  raised: RaisedAlert,
  options: RaiseOptions,
): AlertLimit | null {
  const key = fingerprint(raised.labels);
  const before = tx.get('alerts', key);
  if (before === undefined || before.resolved) return begin(tx, key, before, raised, options);
  if (hasRule(tx, 'sharedAlerts')) {
    const { annotations, generatorUrl, origin } = raised;
    if (isFrom(before.origin, options.source)) update(tx, key, before, raised);
    else shareAlert(tx, key, before, { origin, annotations, generatorUrl }, options.source);
    return null;
  }
  // A Prometheus rule does not overwrite an alert that a client or a check keeps firing.
  if (raised.origin.kind === 'rule' && before.origin?.kind !== 'rule') return null;
  if (before.origin === null || options.beginsAnew) return begin(tx, key, before, raised, options);
  update(tx, key, before, raised);
  return null;
}

function update(tx: Transaction, key: string, before: Alert, raised: RaisedAlert): void {
  const { generatorUrl, origin } = raised;
  const annotations = reuseIfEqual(before.annotations, raised.annotations);
  // Avoid needless writes: every evaluation of a Prometheus rule raises all its alerts again, and most are unchanged.
  const isSame =
    before.origin?.kind === 'rule' &&
    origin.kind === 'rule' &&
    before.origin.value === origin.value &&
    before.generatorUrl === generatorUrl &&
    before.annotations === annotations &&
    before.unreportedSince === undefined;
  if (!isSame)
    tx.put('alerts', key, { ...withoutExpiryMarks(before), annotations, generatorUrl, origin });
}

function begin(
  tx: Transaction,
  key: string,
  before: Alert | undefined,
  { annotations, generatorUrl, labels, origin, startsAt = tx.at }: RaisedAlert,
  { limitFactor, reading }: RaiseOptions,
): AlertLimit | null {
  const needsCapacity =
    limitFactor !== null && (before === undefined || before.groups.length === 0);
  const limit = needsCapacity ? limitReachedIn(tx, before === undefined, limitFactor) : null;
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
  beginFiring(tx, key, withLinks(row, before), source);
  if (before === undefined) chargeLargeAlert(tx, key);
  return null;
}

export interface Withdrawal extends Pick<Alert, 'closedBy'> {
  readonly cause: ResolvedCause;
  /** Present only if the cause is `pushed`: the name of the intake whose sender has closed the alert. */
  readonly pushedBy?: string;
  /** If present, replaces the value in the alert's origin. */
  readonly lastValue?: number | undefined;
  /** Present only if the cause is `replaced`. */
  readonly successors?: Pick<Alert, 'awaitedCheck' | 'undecidedUntil'> & {
    readonly replacedBy: readonly string[];
  };
}

/** The causes that end an alert although its problem may remain. */
const UNRECOVERED: Readonly<Partial<Record<ResolvedCause, Alert['unrecovered']>>> = {
  expired: 'expired',
  'series forgotten': 'expired',
  'check changed': 'edited',
  closed: 'closed',
};

/**
 * Records that `source` no longer fires the alert with fingerprint `key`. The alert resolves unless another source
 * still fires it.
 */
export function withdrawAlert(
  tx: Transaction,
  key: string,
  source: SourceId,
  { cause, closedBy, lastValue, pushedBy, successors }: Withdrawal,
): void {
  const stored = tx.get('alerts', key);
  if (stored === undefined || stored.resolved) return;
  const alert =
    successors === undefined ? stored : { ...stored, continuedIn: successors.replacedBy };
  // Only the source that fires an alert may resolve it. Before reducer version 9 this held only for Prometheus rules;
  // other sources resolved the alert regardless.
  const isStrict = source.kind === 'rule' || hasRule(tx, 'sharedAlerts');
  if (isStrict && !isFrom(alert.origin, source)) return leaveAlert(tx, key, alert, source);
  if (passToNextSource(tx, key, alert)) return;
  const origin =
    alert.origin === null || lastValue === undefined
      ? alert.origin
      : { ...alert.origin, value: lastValue };
  const endsAt = clientTimeOf(tx.at, alert);
  const unrecovered = hasRule(tx, 'expiryMarks') ? UNRECOVERED[cause] : undefined;
  const ended = {
    ...alert,
    origin,
    endsAt,
    endsByTimeout: false,
    resolved: true,
    updatedAt: tx.at,
    ...(unrecovered && { unrecovered }),
    ...(closedBy && { closedBy }),
    ...(tx.forgottenBy && { unrecovered: 'forgotten' as const, forgottenBy: tx.forgottenBy }),
  };
  if (successors !== undefined && successors.undecidedUntil === undefined) {
    for (const each of successors.replacedBy) linkSuccessor(tx, key, alert, each);
  }
  const row = successors === undefined ? ended : { ...ended, ...successors };
  resolveAlert(tx, key, row, cause, pushedBy);
}

/**
 * Escapes `text` so that it renders as itself. All annotations of the alert are rendered as templates, and a job's
 * output must not be executed as one.
 */
export function asTemplate(text: string): string {
  return text.replaceAll('{{', '{{"{{"}}');
}
