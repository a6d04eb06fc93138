/** Explains in words why the alert of one level of an expression check fires, waits, or does not fire. */

import { timeText } from '#base/lib/time/time-text.ts';
import type { ExpressionCheck } from '#commands/config/expression-checks.ts';
import type { OpenCause } from '#fold/sources/conditions/evaluation.ts';
import { resultOfLevel } from '#fold/sources/conditions/levels.ts';
import { isLingering } from '#fold/sources/conditions/lingering-levels.ts';
import { inBreach } from '#state/match/checks.ts';
import type { LevelAlert } from '#state/tables/conditions.ts';
import type { AlertLimit } from '#state/transitions.ts';
import type { EvaluationAnswer } from '../../api/evaluations.ts';
import { waitingText } from '../wording/waiting.ts';
import { comparedValueText, thresholdText } from './formula-text.ts';
import { estimateText, lingerText, recoverText, waitsForPointText } from './note-texts.ts';
import { staleText } from './unknown-reasons.ts';

export interface LevelContext {
  readonly check: ExpressionCheck;
  readonly level: number;
  readonly alert: LevelAlert | undefined;
  /**
   * The results of the check's `value` and `when` expressions; NaN means no value. `when` is 1 if the check has no such
   * expression.
   */
  readonly value: number;
  readonly when: number;
  readonly inputs: EvaluationAnswer['inputs'];
  /** Why the result neither fires nor resolves an alert; null if it counts. */
  readonly openCause: OpenCause | null;
  readonly step: NonNullable<EvaluationAnswer['step']> | null;
  /** The names of the inputs that have no value in the step, although an expression reads their value. */
  readonly lacking: readonly string[];
  /** The names of the inputs whose newest point waits for the other points of its step. */
  readonly heldInputs: readonly string[];
  /** The current listening time. Adding `gapsMs` to a listening time gives log time. */
  readonly now: number;
  readonly gapsMs: number;
  readonly limit: AlertLimit | null;
  /** A sentence that says since when the instance has not been evaluated; null if it has been evaluated. */
  readonly notEvaluated: string | null;
  /** A sentence that says that no reading has come since the check was edited; null if a reading has come. */
  readonly noReadingSinceEdit: string | null;
  /** The length of a window whose value is an estimate, or 0. */
  readonly estimatedMs: number;
  /** Whether the alert is pending, and cannot fire before the next point. */
  readonly isWaitingForPoint: boolean;
}

const OPEN_TEXTS: Readonly<Record<OpenCause, string>> = {
  young: 'the instance is young: a window is not full yet, or more series may still report',
  'lost point':
    'a series lacks a point that was due, or is younger than its window, and with the missing points the result would be different',
  'no point': 'no series has a point in this step, so the step changes nothing',
  'step not over':
    'the step is not over, so more points or a new series may still add to the total',
  dropped: 'a series has sent so many newer points that it no longer has the points of this step',
};

/** Returns whether the condition has no value, in which case the check's `no_data` setting applies. */
function hasNoValue({ alert, check, level, value, when }: LevelContext): boolean {
  return Number.isNaN(resultOfLevel(check, level, value, when, alert));
}

function isWithinThreshold({ alert, check, level, value }: LevelContext): boolean {
  const threshold = check.levels[level]?.threshold ?? null;
  if (threshold === null || Number.isNaN(value)) return false;
  const was = check.among === null ? alert?.isInBreach === true : (alert?.recent ?? 0) % 2 === 1;
  return !inBreach(threshold, value, was);
}

/** Returns the reasons for a level's state: in `text` after the name of the state, and in `reason` alone. */
export function levelReason(context: LevelContext): Readonly<Record<'reason' | 'text', string>> {
  const reason = reasonsOf(context);
  return { text: `${stateText(context)}: ${reason}`, reason };
}

function stateText(context: LevelContext): string {
  const phase = context.alert?.phase ?? 'clear';
  if (phase === 'firing') return 'firing';
  return phase === 'clear' ? 'does not fire' : waitingLevelText(context);
}

/** Returns the reasons for a level's state, without naming the state. */
export function reasonsOf(context: LevelContext): string {
  return [
    context.notEvaluated ?? [],
    conditionText(context),
    waitTexts(context),
    inheritedText(context),
    policyTexts(context),
    context.isWaitingForPoint ? waitsForPointText(context.check) : [],
    context.estimatedMs > 0 ? estimateText(context.estimatedMs) : [],
  ]
    .flat()
    .join('; ');
}

/** Explains why the result neither fires nor resolves an alert, although it appears that it should. */
function waitTexts(context: LevelContext): readonly string[] {
  const { alert, check, heldInputs, level, openCause, step, value, when } = context;
  const texts: string[] = [];
  const result = resultOfLevel(check, level, value, when, alert);
  if (Number.isNaN(result) && alert?.phase === 'firing' && check.noData === 'keep') {
    texts.push(
      'the alert goes on until the condition has a value again. If no data means no problem, write default(…, 0) or no_data: resolve',
    );
  }
  if (openCause !== null && result === Number(alert?.isInBreach !== true))
    texts.push(`but ${OPEN_TEXTS[openCause]}`);
  if (step?.waitsUntil !== undefined)
    texts.push(
      `all series have been silent since this step. The next step waits until ${step.waitsUntil}, in case a relay has stalled (write delay to wait less)`,
    );
  if (step !== null && step.waitsFor.length > 0)
    texts.push(`the next step waits for points of ${step.waitsFor.join(' and ')}`);
  else if (step === null && heldInputs.length > 0)
    texts.push(
      `the newest point of ${heldInputs.join(' and ')} waits for the other points of its step`,
    );
  return texts;
}

/**
 * Explains an alert that is still recorded as in breach although the result is now false. No evaluation has resolved
 * that alert yet.
 */
function inheritedText(context: LevelContext): readonly string[] {
  const { alert, check, level, noReadingSinceEdit, value, when } = context;
  if (alert?.phase !== 'firing' || !alert.isInBreach || check.among !== null) return [];
  if (resultOfLevel(check, level, value, when, alert) !== 0) return [];
  const until = 'it goes on until an evaluation of complete data finds no breach';
  return noReadingSinceEdit === null ? [until] : [noReadingSinceEdit, until];
}

function waitingLevelText({
  alert,
  check,
  gapsMs,
  isWaitingForPoint,
  limit,
}: LevelContext): string {
  if (alert?.phase === 'deferred') return waitingText(null, limit);
  if (alert?.isInBreach !== true) return 'pending';
  if (alert.isOverdue === true || isWaitingForPoint)
    return 'pending until a further step in breach completes `for`';
  const firesAt = Math.max(alert.changedAt + check.forMs, alert.coolsUntil) + gapsMs;
  return waitingText(timeText(firesAt), null);
}

function conditionText(context: LevelContext): string {
  const { alert, check, level, value, when } = context;
  if (hasNoValue(context)) return `${noValueText(context)} (no_data: ${check.noData})`;
  const threshold = check.levels[level]?.threshold ?? null;
  const ofWhen = `\`${check.when ?? ''}\` is ${when === 0 ? 'false' : 'true'}`;
  if (threshold === null || Number.isNaN(value)) return ofWhen;
  const shown = comparedValueText(value, threshold);
  const words = thresholdText(threshold);
  if (isWithinThreshold(context)) return `${shown} is not ${words}`;
  const breach = inBreach(threshold, value, false)
    ? `${shown} is ${words}`
    : recoverText(shown, alert?.phase === 'pending' && check.forMs > 0);
  return when === 0 ? `${breach}, but ${ofWhen}` : breach;
}

function noValueText({ check, inputs, lacking, step }: LevelContext): string {
  const causes = inputs.flatMap(({ name, readings, series }) => {
    if (series === 0) return `${name} has no series`;
    // The readings are sorted newest first.
    const [newest] = readings;
    if (newest?.readAt === null) return `${name} has had no reading`;
    if (newest?.isStale === true) return staleText(name, check.staleAfterMs);
    return step !== null && lacking.includes(name)
      ? `${name} has no point in the step that ends at ${step.endsAt} (to keep its last value, write stale_after)`
      : [];
  });
  const thin = inputs.flatMap(({ readings }) =>
    (readings[0]?.windows ?? []).flatMap(({ text, value }) => (value === null ? text : [])),
  );
  const other =
    thin.length === 0
      ? 'the result is not finite, as after a division by zero'
      : `a window has too few readings: ${thin.join(', ')}`;
  return `no value, because ${causes.length === 0 ? other : causes.join(' and ')}`;
}

function policyTexts({ alert, check, gapsMs, now, step }: LevelContext): readonly string[] {
  if (alert === undefined) return [];
  const { changedAt, coolsUntil, isInBreach, phase, recent } = alert;
  const texts: string[] = [];
  if (check.among !== null) {
    const count = recent.toString(2).replaceAll('0', '').length;
    const { count: needed, readings } = check.among;
    texts.push(
      `${count} of the last ${readings} ${check.isNamed || step !== null ? 'steps' : 'readings'} in breach, and it takes ${needed}`,
    );
  }
  if (phase === 'firing' && !isInBreach && check.keepFiringMs > 0) {
    texts.push(`keep_firing_for ends at ${timeText(changedAt + check.keepFiringMs + gapsMs)}`);
  }
  if (phase === 'firing' && isLingering(alert, now))
    texts.push(lingerText((alert.lingersUntil ?? 0) + gapsMs));
  if (coolsUntil > now) {
    const what =
      phase === 'firing'
        ? 'it goes on after an edit or a move, until its windows are full'
        : 'cooldown ends';
    texts.push(`${what} at ${timeText(coolsUntil + gapsMs)}`);
  }
  return texts;
}
