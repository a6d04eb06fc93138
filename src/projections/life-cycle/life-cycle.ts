/**
 * The life cycle of an alert that the fold raises: clear, pending, perhaps deferred, firing, and ended.
 *
 * A source (a check, a heartbeat, a Prometheus rule, a silent shard) decides when each step is due, and keeps the phase
 * in its own rows. It takes each step through this module, which writes the alert and notes the transition.
 *
 * Promise: every end has a cause. A source passes `recovered` only after it has evaluated current data and found no breach.
 */

import type { Check } from '../../commands/config.ts';
import { fingerprint, sameLabels, type Labels } from '../../commands/labels.ts';
import { alertLabels } from '../match/checks.ts';
import { hasRule } from '../rules.ts';
import { NO_SERIES, type Origin } from '../tables/alerts.ts';
import { integrationOfSeries } from '../tables/failures.ts';
import type { Transaction } from '../transaction.ts';
import type { EndCause } from '../transitions.ts';
import { raiseAlert, withdrawAlert, type Raised, type RaiseOptions } from './raised-alerts.ts';
import type { SourceId } from './shared-alerts.ts';

/** `deferred`: the alert is due to fire, and waits until the state has capacity for it. */
export type Phase = 'clear' | 'pending' | 'deferred' | 'firing';

/** How often a source without readings of its own tries a deferred alert again. */
export const DEFERRED_RETRY_MS = 10_000;

/** The alert of a plain check. Its labels are made only when it fires or ends, because most breaches do neither. */
interface PlainAlert {
  readonly kind: 'plain';
  readonly check: Check;
  readonly series: string;
  readonly seriesId: number;
}

interface LabelledAlert {
  readonly kind: NonNullable<Origin['kind']>;
  /** The name of the check, heartbeat or rule. */
  readonly check: string;
  readonly labels: Labels;
  /** Only for an expression check. */
  readonly checkId?: number;
}

/** One alert as one source has it. */
export type SourceAlert = PlainAlert | LabelledAlert;

export function labelsOfAlert(alert: SourceAlert): Labels {
  return alert.kind === 'plain' ? alertLabels(alert.check, alert.series) : alert.labels;
}

interface Breach {
  /** Null if the breach has no number, such as a missing reading. */
  readonly value: number | null;
  /** When the alert fires if the breach lasts; null if further readings decide that. */
  readonly firesAt: number | null;
  /** Present if the breach began on another shard. */
  readonly isTakenOver?: true;
}

/** A breach has begun. */
export function makePending(tx: Transaction, alert: SourceAlert, breach: Breach): void {
  if (alert.kind === 'plain') {
    const { check, series } = alert;
    tx.note({ kind: 'breach', check, series, ...breach, firesAt: breach.firesAt ?? tx.at });
  } else {
    tx.note({ kind: 'alertPending', check: alert.check, labels: alert.labels, ...breach });
  }
}

/** What a firing alert says. */
export interface Content
  extends Pick<Raised, 'annotations' | 'startsAt'>, Pick<Origin, 'higher' | 'value'> {
  readonly generatorUrl?: string;
  /** The alert that an edit continues with this alert, whether their labels are the same or not. */
  readonly continues?: SourceAlert | undefined;
}

/**
 * Fires an alert whose breach has lasted, or defers it at a limit of the state. An alert that already fires gets the new
 * content. Returns the new phase; `phase` is the present one.
 */
export function fireAlert(
  tx: Transaction,
  alert: SourceAlert,
  phase: Phase,
  content: Content,
): 'deferred' | 'firing' {
  const { annotations, generatorUrl = '', startsAt } = content;
  const origin = originOf(tx, alert, content);
  const raised = { labels: labelsOfAlert(alert), annotations, generatorUrl, origin, startsAt };
  const limit = raiseAlert(tx, raised, raiseOptions(tx, alert, phase, content));
  if (limit === null) return 'firing';
  if (phase === 'deferred' || phase === 'firing') return 'deferred';
  if (alert.kind === 'plain')
    tx.note({ kind: 'deferred', check: alert.check, series: alert.series, limit });
  else tx.note({ kind: 'alertDeferred', check: alert.check, labels: alert.labels, limit });
  return 'deferred';
}

function raiseOptions(
  tx: Transaction,
  alert: SourceAlert,
  phase: Phase,
  { continues, value }: Content,
): RaiseOptions {
  const isSameAlert =
    continues !== undefined && sameLabels(labelsOfAlert(continues), labelsOfAlert(alert));
  const source = sourceOf(isSameAlert ? continues : alert);
  const limitFactor = continues !== undefined && hasRule(tx, 'successors') ? SUCCESSOR_FACTOR : 1;
  if (alert.kind !== 'plain' || phase === 'firing') {
    // The texts of a rule are final, and a reading would have them rendered as templates.
    return {
      reading: alert.kind === 'rule' ? null : value,
      limitFactor,
      beginsAnew: false,
      source,
    };
  }
  return {
    reading: alert.check.condition.kind === 'missing' ? null : value,
    limitFactor: isOfFailingIntegration(tx, alert.series) ? null : limitFactor,
    beginsAnew: true,
    source,
  };
}

/** A replaced alert keeps its row until its successor ends, so successors may exceed `max_alerts` by this factor. */
const SUCCESSOR_FACTOR = 2;

function sourceOf(alert: SourceAlert): SourceId {
  return alert.kind === 'plain' ? {} : alert;
}

/** No limit defers the alerts of such series: there are few, and they matter most in a storm. */
function isOfFailingIntegration(tx: Transaction, series: string): boolean {
  const integration = integrationOfSeries(series);
  return integration !== null && tx.get('failures', integration) !== undefined;
}

function originOf(tx: Transaction, alert: SourceAlert, { higher = [], value }: Content): Origin {
  if (alert.kind === 'plain') return { check: alert.check.name, series: alert.seriesId, value };
  const { check, checkId, kind } = alert;
  const origin = { check, series: NO_SERIES, value, kind };
  const own =
    checkId !== undefined && hasRule(tx, 'sharedAlerts') ? { ...origin, checkId } : origin;
  return higher.length === 0 ? own : { ...own, higher };
}

/** Ends an alert in any phase. `lastValue` replaces the value of a firing alert, for its resolution. */
export function endAlert(
  tx: Transaction,
  alert: SourceAlert,
  phase: Phase,
  cause: EndCause,
  lastValue?: number,
): void {
  if (phase === 'clear') return;
  if (phase === 'firing') {
    withdrawAlert(tx, fingerprint(labelsOfAlert(alert)), sourceOf(alert), { cause, lastValue });
  } else if (alert.kind === 'plain') {
    tx.note({ kind: 'recovered', check: alert.check, series: alert.series });
  } else {
    tx.note({ kind: 'alertCleared', check: alert.check, labels: alert.labels });
  }
}

export interface Replacement {
  /** As for {@link endAlert}. */
  readonly lastValue?: number | undefined;
  /** Present if the successors cannot be evaluated yet, and so do not fire: the log time by which they will have been. */
  readonly undecidedUntil?: number;
  /** With `undecidedUntil`, if not even their labels are known: the name of the check that will fire the successors. */
  readonly awaitedCheck?: string;
}

/**
 * Ends a firing alert that an edit has given other labels. `successors` are the fingerprints of the alerts that report its
 * problem from now on; the caller has fired them, inside `duringEdit`. If none of them fires, the edit has narrowed the
 * definition, and the alert ends as `check changed`.
 */
export function replaceAlert(
  tx: Transaction,
  alert: SourceAlert,
  successors: readonly string[],
  { lastValue, ...undecided }: Replacement = {},
): void {
  const key = fingerprint(labelsOfAlert(alert));
  const goesOn = (each: string): boolean =>
    undecided.undecidedUntil !== undefined || tx.get('alerts', each)?.resolved === false;
  const replacedBy = successors.filter((each) => each !== key && goesOn(each));
  if (replacedBy.length === 0 && undecided.awaitedCheck === undefined)
    return endAlert(tx, alert, 'firing', 'check changed', lastValue);
  tx.hasReplacedAlerts = true;
  withdrawAlert(tx, key, sourceOf(alert), {
    cause: 'replaced',
    lastValue,
    successors: { replacedBy, ...undecided },
  });
}
