/**
 * Converts the rows of expression checks when a cluster switches to reducer version 10. Windows keep their points and
 * alerts keep their phase. The new engine only sets its timers, so the switch alone starts or ends no alert.
 */

import { definitionKey } from '#commands/config/definitions.ts';
import { STALE_AFTER_MS, type ExpressionCheck } from '#commands/config/expression-checks.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Instance } from '#state/tables/conditions.ts';
import type { Transaction } from '#state/transaction.ts';
import { changeChecks } from '../conditions/changed-checks.ts';
import { checkWithId, expressionChecksOf } from '../conditions/compiled-checks.ts';
import type { Input } from '../conditions/formula.ts';
import { heldShiftedBy } from '../conditions/held-times.ts';
import { rowsIn, seriesOfInputs } from '../conditions/instance-series.ts';
import { stepEngine } from '../steps/engine.ts';
import { FAR_MS, roundedInterval, VOTES, VOTES_KNOWN } from '../steps/intervals.ts';
import { addOwed, IN_A_ROW, INTERVAL } from '../steps/owed.ts';
import { IS_POLLED, STAMP } from '../steps/points.ts';
import { stepRulesOf } from '../steps/rules.ts';
import { traitsOf } from '../steps/traits.ts';
import { endOfSection, newestTime, pointsAt, spliceSection } from '../windows/layout.ts';
import { READ_AT, type Samples, type Window } from '../windows/samples.ts';
import { withPointTimes } from './buckets-to-points.ts';
import { HOLES, POLL_MS, STEP } from './header.ts';

/** `tx` must already have the new reducer version. */
export function* upgradeConditions(tx: Transaction): Interruptible<void> {
  yield* markWrittenStaleAfter(tx);
  const checks = expressionChecksOf(tx);
  if (checks.byId.size === 0) return;
  for (const row of tx.rowsAmong('tracks', null)) {
    yield* tx.yieldWithTimers('foldTimers');
    if (row === undefined) continue;
    const [id, before] = row;
    const tracks = before.map((track) => {
      const compiled = checkWithId(checks, track.checkId);
      const samples = upgradedSamples(
        track.samples,
        (compiled.formula.inputs[track.input] as Input).windows,
      );
      if (typeof track.instance === 'string' || !traitsOf(compiled).usesSteps)
        return { ...track, samples };
      const instance = upgradedInstance(track.instance, samples);
      return {
        ...track,
        samples,
        instance: stepEngine(stepRulesOf(tx)).evaluateSeries(
          tx,
          compiled,
          id,
          samples,
          instance,
          'start',
        ),
      };
    });
    tx.setRow('tracks', id, tracks);
  }
  for (const entry of tx.walk('instances')) {
    yield;
    if (entry === undefined) continue;
    const [key, { changedFrom: _, ...row }] = entry;
    const compiled = checkWithId(checks, row.checkId);
    if (row.captures.length < compiled.formula.captures.length || !traitsOf(compiled).usesSteps)
      continue;
    let front: Samples | undefined;
    for (const input of row.held.length === 0 ? [] : compiled.formula.inputs.keys()) {
      for (const [, samples] of seriesOfInputs(rowsIn(tx), compiled, row)(input)) {
        front = front && newestTime(front) >= newestTime(samples) ? front : samples;
        yield;
      }
    }
    tx.put('instances', key, upgradedInstance(row, front));
    if (!tx.instancesToEvaluate.has(key)) tx.instancesToEvaluate.set(key, 'start');
  }
}

/**
 * Marks the checks of the API whose text has `stale_after: 10m`, so that their inputs go on keeping their last values.
 * Earlier versions do not store that mark. Checks of the file get it when the members apply their file after the switch.
 */
function* markWrittenStaleAfter(tx: Transaction): Interruptible<void> {
  const last = tx.config;
  const before = last?.command.config.expressionChecks;
  if (last === null || before === undefined) return;
  const expressionChecks: ExpressionCheck[] = [];
  for (const check of before) {
    const text = tx.get('definitions', definitionKey('checks', check.name))?.text;
    const isWritten = check.staleAfterMs === STALE_AFTER_MS && hasStaleAfter(text);
    expressionChecks.push(isWritten ? { ...check, keepsLastValue: true } : check);
    yield;
  }
  if (expressionChecks.every((check, i) => check === before[i])) return;
  const config = { ...last.command.config, expressionChecks };
  // No name counts as edited, so all rows and timers stay.
  yield* changeChecks(tx, { ...last, command: { ...last.command, config } }, new Set());
}

/** Whether the JSON text of a definition gives `stale_after` a value. `text` is undefined for a check of the file. */
function hasStaleAfter(text: string | undefined): boolean {
  if (text?.includes('"stale_after"') !== true) return false;
  try {
    return ((JSON.parse(text) as { readonly stale_after?: unknown }).stale_after ?? null) !== null;
  } catch {
    // The fold must not fail on a text that no member would have written.
    return false;
  }
}

/** `front` holds the newest point of the instance. It converts the start of each `held` to the senders' time. */
function upgradedInstance<Row extends Instance>(
  { lastStep: _lastStep, ...row }: Row,
  front: Samples | undefined,
): Row {
  const newest = front === undefined ? 0 : newestTime(front);
  const offsetMs = newest === 0 ? 0 : newest - (front?.[READ_AT] ?? 0);
  const held = heldShiftedBy(row.held, offsetMs);
  const stepWindows = row.stepWindows?.map((each) => upgradedSamples(each, []));
  return { ...row, held, ...(stepWindows && { stepWindows }) } as Instance as Row;
}

function upgradedSamples(old: Samples, windows: readonly Window[]): Samples {
  const before = withPointTimes(old, windows);
  const samples = before.slice().fill(0, INTERVAL, HOLES);
  spliceSection(samples, HOLES, HOLES + 1, (before[HOLES] as number) - 1);
  const stepMs = before[STEP] as number;
  const points = (before.length - pointsAt(before)) / 2;
  samples[STAMP] = newestTime(before);
  samples[IS_POLLED] = Number(before[POLL_MS] !== 0);
  if (stepMs === 0 || stepMs > FAR_MS) return samples.slice();
  const intervalMs = roundedInterval(stepMs);
  samples[INTERVAL] = intervalMs;
  let inARow = 1;
  // Count the gaps as the new engine would have, so that a series of rare events gets no interval and owes no points.
  for (let at = pointsAt(before) + 2; at < before.length; at += 2) {
    const from = before[at - 2] as number;
    const to = before[at] as number;
    const isGap = to - from > 1.5 * intervalMs;
    if (isGap && inARow >= 3) addOwed(samples, from, to, before[at + 1] as number);
    inARow = isGap ? 1 : inARow + 1;
    if (Math.abs(to - from - intervalMs) <= intervalMs / 4)
      samples[VOTES] = (samples[VOTES] as number) + 1;
  }
  samples[VOTES] =
    2 * (samples[VOTES] as number) > points - 1 && points > VOTES_KNOWN ? 2 * VOTES_KNOWN : 1;
  samples[IN_A_ROW] = Math.min(3, inARow);
  // A hole is a gap too. The points around it may have been summarized.
  for (let at = HOLES + 1; at < endOfSection(before, HOLES); at += 3) {
    const [from = 0, to = 0, lostMs = 0] = before.slice(at, at + 3);
    if (lostMs > 0 && from < (before[pointsAt(before)] as number))
      addOwed(samples, from, to, before.at(-1) as number);
  }
  return samples.slice();
}
