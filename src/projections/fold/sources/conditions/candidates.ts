/**
 * Candidates for succession. After an edit, an alert whose labels no check produces any more is an orphan
 * (`orphans.ts`). A candidate is an instance of a check that might continue that alert under other labels.
 *
 * This file gives plain checks, single patterns and named inputs one interface. Reading the results of a candidate does
 * not change the state.
 */

import { STALE_AFTER_MS, type ExpressionCheck } from '#commands/config/expression-checks.ts';
import { fingerprint, labelValue, type Labels } from '#commands/labels.ts';
import { alertLabels, inBreach, type CompiledCheck } from '#state/match/checks.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Instance, NamedInstance, Track } from '#state/tables/conditions.ts';
import { breachOf } from '#state/tables/series.ts';
import { listeningTime } from '#state/time/gaps.ts';
import type { Transaction } from '#state/transaction.ts';
import { makePending, type Phase } from '../../alerting/life-cycle/life-cycle.ts';
import { adoptBreach, dropBreach, phaseOfBreach, plainAlert } from '../series/breaches.ts';
import { seriesName } from '../series/series-ids.ts';
import { NEVER, READ_AT, READING, type Samples } from '../windows/samples.ts';
import type { CompiledExpressionCheck } from './compiled-checks.ts';
import { engineOf } from './engines.ts';
import type { Evaluation } from './evaluation.ts';
import type { FormulaResult } from './formula-result.ts';
import { subjectOf } from './instance-rows.ts';
import { rowsIn } from './instance-series.ts';
import { incompleteForMs, meaningOf } from './kept-history.ts';
import {
  alertOfLevel,
  fireLevel,
  firesAtOf,
  labelsOf,
  resultOfLevel,
  subjectOfSeries,
  withLevel,
  type Subject,
} from './levels.ts';
import { continuedLevel, type Orphan } from './orphans.ts';
import { startTrack } from './tracks.ts';

export type Result = 'breach' | 'no breach' | 'unknown';

export interface Candidate {
  /** The labels of the alert of each level, the lowest level first. */
  readonly levels: readonly Labels[];
  /** The longest time from now that the candidate needs to fire, if the breach lasts. */
  readonly decidesInMs: number;
  phaseOf(level: number): Phase;
  /** Returns the result of each level, evaluated on the data that has arrived so far. */
  results(orphan: Orphan): Interruptible<readonly Result[]>;
  /** Gives a level the phase and the start time of the orphan. */
  adopt(level: number, orphan: Orphan): void;
}

export function severityOf(labels: Labels): string {
  return labelValue(labels, 'severity');
}

/** Returns when the alert of a firing orphan began, or undefined if that alert does not fire. */
function startOf(tx: Transaction, { labels }: Orphan): number | undefined {
  const alert = tx.get('alerts', fingerprint(labels));
  return alert === undefined || alert.resolved ? undefined : Math.min(alert.startsAt, tx.at);
}

/**
 * Returns the candidate for a plain check on the series `id`. `newest` holds the newest reading of the series, if
 * known.
 */
export function plainCandidate(
  tx: Transaction,
  compiled: CompiledCheck,
  id: number,
  newest: Samples | undefined,
): Candidate {
  const { check } = compiled;
  const { kind, missingMs } = check.condition;
  const readAt = newest?.[READ_AT] ?? NEVER;
  const reading = readAt === NEVER || kind === 'missing' ? null : (newest?.[READING] ?? null);
  const resultFor = ({ missingFrom, source }: Orphan): Result => {
    if (kind !== 'missing') {
      if (reading === null) return 'unknown';
      return inBreach(check.condition, reading, true) ? 'breach' : 'no breach';
    }
    if (missingFrom !== null && (source.kind === 'plain' || readAt === NEVER)) return 'breach';
    const isSilent = readAt !== NEVER && listeningTime(tx.facts, tx.at) - readAt >= missingMs;
    return isSilent ? 'breach' : 'no breach';
  };
  return {
    levels: [alertLabels(check, seriesName(tx, id))],
    decidesInMs: STALE_AFTER_MS + check.forMs,
    phaseOf() {
      const breach = breachOf(tx.breachesAt(id), compiled.id);
      return breach === undefined ? 'clear' : phaseOfBreach(breach);
    },
    *results(orphan) {
      yield;
      return [resultFor(orphan)];
    },
    adopt(_, orphan) {
      const { isInBreach, phase, since } = orphan.alert;
      const isFiring = phase === 'firing';
      if (!isFiring && !isInBreach) return;
      const value = kind === 'missing' ? 0 : (reading ?? orphan.alert.value);
      if (!isFiring) {
        const firesAt = Math.max(tx.at, since + check.forMs);
        makePending(tx, plainAlert(tx, check, id), { value: reading, firesAt });
      }
      dropBreach(tx, id, compiled.id);
      const startsAt = startOf(tx, orphan);
      adoptBreach(tx, id, compiled, { isFiring, since, value, startsAt, continues: orphan.source });
    },
  };
}

/** Reads, writes and evaluates the row of an instance, wherever that row is stored. */
interface InstanceAccess {
  readonly subject: Subject;
  read(): Instance;
  write(instance: Instance): void;
  evaluate(instance: Instance, now: number): Interruptible<Evaluation>;
}

/**
 * Returns the candidate for a check with a single pattern on the series `id`. The series must have a track of the
 * check.
 */
export function seriesCandidate(
  tx: Transaction,
  compiled: CompiledExpressionCheck,
  id: number,
): Candidate {
  const tracks = (): readonly Track[] => tx.rowAt('tracks', id) ?? [];
  const position = tracks().findIndex(({ checkId }) => checkId === compiled.id);
  const own = (): Track => tracks()[position] as Track;
  return expressionCandidate(tx, {
    subject: subjectOfSeries(tx, compiled, id),
    read: () => own().instance as Instance,
    write(instance) {
      const track = startTrack(tx, [compiled, 0], id, own().samples, instance);
      tx.setRow('tracks', id, tracks().with(position, track));
    },
    *evaluate(instance, now) {
      yield;
      return engineOf(tx).evaluationOfSeries(compiled, id, own().samples, instance, now, tx.facts);
    },
  });
}

/**
 * Returns the candidate for the row `key` of `instances`. The edit created that row, so its timer is set at the end of
 * the entry. The new row is written directly.
 */
export function namedCandidate(
  tx: Transaction,
  compiled: CompiledExpressionCheck,
  key: string,
): Candidate {
  const read = (): NamedInstance => tx.get('instances', key) as NamedInstance;
  return expressionCandidate(tx, {
    subject: subjectOf(compiled, read()),
    read,
    write: (instance) => tx.put('instances', key, { ...read(), ...instance }),
    evaluate: (instance, now) =>
      engineOf(tx).evaluationOfNamed(rowsIn(tx), compiled, { ...read(), ...instance }, now),
  });
}

/**
 * Whether the orphan was kept alive by `cooldown`, `keep_firing_for` or `N of M` although its last result was no
 * breach. If so, "no breach" after the edit proves nothing. If not, "no breach" means that the edit has narrowed the
 * check.
 */
function outlastsRecovery({ among, keepFiringMs }: ExpressionCheck, { alert }: Orphan): boolean {
  if (alert.phase === 'firing' && alert.coolsUntil > 0) return true;
  if (!alert.isInBreach) return keepFiringMs > 0;
  return among !== null && alert.recent > 0 && alert.recent % 2 === 0;
}

function expressionCandidate(tx: Transaction, access: InstanceAccess): Candidate {
  const { subject } = access;
  const { compiled } = subject;
  const { check, formula } = compiled;
  /** Cached, because many orphans may ask for the result of one instance that covers many series. */
  let evaluation: Evaluation | undefined;
  let evaluated: FormulaResult | undefined;
  const withSilence = (instance: Instance, { missingFrom }: Orphan): Instance =>
    missingFrom === null ? instance : { ...instance, missingFrom };
  return {
    levels: check.levels.map((_, level) => labelsOf(subject, { level })),
    decidesInMs: Math.min(check.staleAfterMs, STALE_AFTER_MS) + formula.longestMs + check.forMs,
    phaseOf: (level) => access.read().alerts.find((each) => each.level === level)?.phase ?? 'clear',
    *results(orphan) {
      if (evaluated === undefined) {
        const now = listeningTime(tx.facts, tx.at);
        evaluation = yield* access.evaluate(withSilence(access.read(), orphan), now);
        evaluated = evaluation.resultOf(formula);
      }
      const { doubts, value, when } = evaluated;
      const isIncomplete =
        doubts !== 0 || incompleteForMs(orphan.shape.meaning, meaningOf(compiled)) > 0;
      const lingers = outlastsRecovery(check, orphan);
      return check.levels.map((_, level): Result => {
        const result = resultOfLevel(check, level, value, when, orphan.alert);
        if (evaluation?.openCause(check, level, orphan.alert) !== null) return 'unknown';
        if (result === 1) return 'breach';
        return result === 0 && !isIncomplete && !lingers ? 'no breach' : 'unknown';
      });
    },
    adopt(level, orphan) {
      const instance = access.read();
      const value = Number.isNaN(evaluated?.value ?? NaN) ? null : (evaluated?.value ?? null);
      let alert = {
        ...continuedLevel(tx, compiled, level, orphan),
        value: value ?? orphan.alert.value,
      };
      if (alert.phase === 'firing') {
        const content = { continues: orphan.source, startsAt: startOf(tx, orphan) };
        const phase = fireLevel(tx, subject, { ...alert, phase: 'pending' }, content);
        alert = phase === 'firing' ? alert : { ...alert, phase, coolsUntil: 0 };
      } else {
        alert = { ...alert, phase: 'pending' };
        const firesAt = firesAtOf(tx.facts, check, alert);
        makePending(tx, alertOfLevel(subject, alert), { value, firesAt });
      }
      const alerts = withLevel(instance.alerts, level, [alert]);
      access.write({ ...withSilence(instance, orphan), alerts });
    },
  };
}
