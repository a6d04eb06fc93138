/**
 * Orphans are the pending and firing alerts of a check that an edit has changed or removed. While the edit is folded,
 * each orphan is either continued by a check of the new configuration, or resolved.
 */

import type { Check, Condition } from '#commands/config/config.ts';
import type { Labels } from '#commands/labels.ts';
import { hasRule } from '#state/fold-rules.ts';
import type { SortedList } from '#state/store/sorted-list.ts';
import type { Instance, LevelAlert } from '#state/tables/conditions.ts';
import type { Breach } from '#state/tables/series.ts';
import { gapsSince, listeningTime } from '#state/time/gaps.ts';
import type { Transaction } from '#state/transaction.ts';
import { labelsOfAlert, type SourceAlert } from '../../alerting/life-cycle/life-cycle.ts';
import { phaseOfBreach, plainAlert } from '../series/breaches.ts';
import type { CompiledExpressionCheck } from './compiled-checks.ts';
import { silentSince } from './evaluation.ts';
import { EVALUATION_MARGIN_MS } from './instance-timers.ts';
import { incompleteForMs, meaningOf, PLAIN_MEANING, type Meaning } from './kept-history.ts';
import { alertOfLevel, lowestBits, QUIET, type Subject } from './levels.ts';

/** The parts of a check that are compared across an edit. Plain checks and expression checks have the same shape. */
export interface CheckShape {
  readonly name: string;
  readonly meaning: Meaning;
  /** The threshold of each level. */
  readonly thresholds: readonly (Condition | null)[];
}

export function shapeOfPlain({ condition, name }: Check): CheckShape {
  return { name, meaning: PLAIN_MEANING, thresholds: [condition] };
}

export function shapeOf(compiled: CompiledExpressionCheck): CheckShape {
  const { levels, name } = compiled.check;
  const thresholds = levels.map(({ threshold }) => threshold);
  return { name, meaning: meaningOf(compiled), thresholds };
}

export interface Orphan {
  /** The alert as its former check raised it. */
  readonly source: SourceAlert;
  readonly labels: Labels;
  readonly shape: CheckShape;
  readonly alert: LevelAlert;
  /**
   * If the alert was in breach of a `missing`: the listening time from which that `missing` counted. Otherwise null.
   */
  readonly missingFrom: number | null;
  /** For each input, the ids of the series of the alert's instance. */
  readonly series: readonly SortedList<number>[];
  /** The values of the captures of the alert's instance. */
  readonly captures: readonly string[];
}

/** Converts a past log time to listening time. */
export function listenedAt({ facts }: Transaction, at: number): number {
  return listeningTime(facts, at) + gapsSince(facts, at);
}

/**
 * Returns the orphan for a breach of a plain check. Call it before the breach is dropped, while the newest reading is
 * known.
 */
export function orphanOfBreach(tx: Transaction, check: Check, id: number, breach: Breach): Orphan {
  const { since } = breach;
  const { kind, missingMs } = check.condition;
  const value = (kind === 'missing' ? undefined : tx.rowAt('values', id)) ?? breach.value;
  const phase = phaseOfBreach(breach) === 'firing' ? 'firing' : 'pending';
  const changedAt = listenedAt(tx, since);
  const source = plainAlert(tx, check, id);
  return {
    source,
    labels: labelsOfAlert(source),
    shape: shapeOfPlain(check),
    alert: { level: 0, ...QUIET, phase, isInBreach: true, changedAt, since, value },
    missingFrom: kind === 'missing' ? changedAt - missingMs : null,
    series: [[[id]]],
    captures: [],
  };
}

export function orphansOfInstance(
  subject: Subject,
  instance: Instance,
  { captures, series }: Pick<Orphan, 'captures' | 'series'>,
): readonly Orphan[] {
  const { compiled } = subject;
  return instance.alerts.map((alert) => {
    const source = alertOfLevel(subject, alert);
    const isMissing = compiled.formula.usesMissing && alert.isInBreach;
    const missingFrom = isMissing ? silentSince(instance) : null;
    const labels = labelsOfAlert(source);
    return { source, labels, shape: shapeOf(compiled), alert, missingFrom, series, captures };
  });
}

/** Returns the row with which a level of an expression check continues an orphan. */
export function continuedLevel(
  tx: Transaction,
  compiled: CompiledExpressionCheck,
  level: number,
  { alert, shape }: Orphan,
): LevelAlert {
  const { among } = compiled.check;
  const isFiring = alert.phase === 'firing';
  // If the old check had no `N of M`, treat all M readings as breaches. Otherwise the next reading would resolve the
  // alert, even if that reading is in breach.
  const isUncounted = alert.recent === 0 && alert.isInBreach && isFiring;
  const recent = among === null ? 0 : lowestBits(isUncounted ? -1 : alert.recent, among.readings);
  if (!isFiring || !hasRule(tx, 'successors')) return { ...alert, level, recent };
  const now = listeningTime(tx.facts, tx.at);
  const waitMs = incompleteForMs(shape.meaning, meaningOf(compiled));
  const coolsUntil = Math.max(
    alert.coolsUntil,
    waitMs === 0 ? 0 : now + waitMs + EVALUATION_MARGIN_MS,
  );
  // Date the breach before the new instance, even if it began in this millisecond. That marks it as inherited.
  const changedAt = alert.isInBreach ? Math.min(alert.changedAt, now - 1) : alert.changedAt;
  return { ...alert, level, recent, changedAt, coolsUntil };
}
