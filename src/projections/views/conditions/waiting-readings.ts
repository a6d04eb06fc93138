/**
 * Finds the readings that may wait a second on their way to the log, because they can neither fire nor resolve an alert
 * now, and no timer is about to miss them.
 *
 * This file lists what may wait. For every other reading the answer is no, which only costs an earlier entry. The answer
 * affects only when a reading is proposed: the fold does the real evaluation.
 */

import { NO_TIME, timeOrArrival } from '#commands/input/observe.ts';
import {
  checkWithId,
  expressionChecksOf,
  type CompiledExpressionCheck,
  type ExpressionChecks,
} from '#fold/sources/conditions/compiled-checks.ts';
import { readTimeOf, staleAgeOf } from '#fold/sources/series/read-times.ts';
import { isCalm } from '#fold/sources/steps/advance.ts';
import { newestTimeOutside } from '#fold/sources/steps/calm.ts';
import { stepMsOf } from '#fold/sources/steps/closing.ts';
import { traitsOf } from '#fold/sources/steps/traits.ts';
import { newestTime } from '#fold/sources/windows/layout.ts';
import {
  needsFullWindow,
  READ_AT,
  takesDifferences,
  type Samples,
} from '#fold/sources/windows/samples.ts';
import { hasSummaries } from '#fold/sources/windows/summaries.ts';
import {
  checksOf,
  inBreach,
  seenStepMs,
  type Checks,
  type CompiledCheck,
  type Watchers,
} from '#state/match/checks.ts';
import type { State } from '#state/state.ts';
import { rowAt } from '#state/store/paged-table.ts';
import { get } from '#state/store/table.ts';
import type { Track } from '#state/tables/conditions.ts';
import { breachOf, isDeferred } from '#state/tables/series.ts';
import { listeningTime, missingAt } from '#state/time/gaps.ts';

/** A reading does not wait if its series has a deadline within this time: a second to wait, and a second to commit. */
const DEADLINE_MARGIN_MS = 2_000;

/**
 * The `for` of a plain check counts from the entry that begins the breach. That entry may wait only if at least this much
 * of `for` is left, so that the wait is small beside it.
 */
const FOR_LEFT_MS_MIN = 50_000;

const NONE: readonly never[] = [];

/** The fold, as far as it is needed here. */
interface Folded {
  readonly state: State;
  /** Returns the fold's cache of the plain checks of each series. */
  watchers(checks: Checks): Readonly<Watchers>;
}

/**
 * Returns a function that tells whether a reading may wait until a second after the log time `now`, by the newest state of
 * `folded`. `id` is negative for a new series. `time` is the timestamp of the reading, or `NO_TIME`.
 */
export function waitTestOf(
  folded: Folded,
  now: number,
): (id: number, value: number, time: number) => boolean {
  let test = new WaitTest(folded, now);
  return (id, value, time) => {
    if (test.state !== folded.state) test = new WaitTest(folded, now);
    return test.mayWait(id, value, time);
  };
}

class WaitTest {
  readonly state: State;
  readonly #now: number;
  /** The end of the margin, as a log time and as a listening time. */
  readonly #soon: number;
  readonly #listeningSoon: number;
  /** Null if there are no plain checks. */
  readonly #watchers: Readonly<Watchers> | null;
  readonly #expressionChecks: ExpressionChecks;

  constructor(folded: Folded, now: number) {
    const { state } = folded;
    const checks = checksOf(state.config, state.facts);
    this.state = state;
    this.#now = now;
    this.#soon = now + DEADLINE_MARGIN_MS;
    this.#listeningSoon = listeningTime(state.facts, this.#soon);
    this.#watchers = checks.all.length === 0 ? null : folded.watchers(checks);
    this.#expressionChecks = expressionChecksOf(state);
  }

  mayWait(id: number, value: number, time: number): boolean {
    if (id < 0) return false;
    const watching = this.#watchers === null ? NONE : this.#watchers[id]?.checks;
    if (watching === undefined) return false;
    for (const compiled of watching) {
      if (!this.#plainMayWait(id, value, time, compiled, watching)) return false;
    }
    for (const track of rowAt(this.state.tracks, id) ?? NONE) {
      if (!this.#trackMayWait(track, value, time)) return false;
    }
    return true;
  }

  #plainMayWait(
    id: number,
    value: number,
    time: number,
    { check, id: checkId }: CompiledCheck,
    watching: readonly CompiledCheck[],
  ): boolean {
    const { state } = this;
    const { condition, forMs } = check;
    const breach = breachOf(rowAt(state.breaches, id), checkId);
    if (condition.kind === 'missing') {
      const seenAt = rowAt(state.seen, id);
      if (breach !== undefined || seenAt === undefined) return false;
      return missingAt(state, seenAt, condition.missingMs, seenStepMs(watching)) > this.#soon;
    }
    const isFresh = readTimeOf(state, id) + staleAgeOf(check) > this.#listeningSoon;
    if (!isFresh || rowAt(state.undecided, id) !== undefined) return false;
    const isInBreach = inBreach(condition, value, breach !== undefined);
    const pointTime = timeOrArrival(time, this.#now);
    if (breach === undefined)
      return !isInBreach || forMs - Math.max(0, this.#now - pointTime) >= FOR_LEFT_MS_MIN;
    if (breach.lingers !== undefined || isDeferred(breach)) return false;
    if (breach.firesAt === 0) return isInBreach;
    // A pending breach fires by its timer, or when a timestamp shows that it has lasted for `for` at the sender.
    const lastedMs = pointTime - (breach.stamp ?? breach.since);
    const isFar = breach.firesAt > this.#soon && lastedMs + DEADLINE_MARGIN_MS < forMs;
    return isFar && forMs >= FOR_LEFT_MS_MIN;
  }

  #trackMayWait({ checkId, instance, samples }: Track, value: number, time: number): boolean {
    const compiled = checkWithId(this.#expressionChecks, checkId);
    const { hasOneSeries, readsStatsd, usesSteps } = traitsOf(compiled);
    const isNamed = typeof instance === 'string';
    // Another series of the instance can close a step without this reading. For a counter of statsd, any reading can.
    if (!hasOneSeries || readsStatsd || (isNamed && !usesSteps)) return false;
    // A point without a usable timestamp gets the time of its entry, so a wait would move it within its window.
    if (time === NO_TIME || timeOrArrival(time, this.#now) !== time) return false;
    const row = isNamed ? get(this.state.instances, instance) : instance;
    if (row === undefined || !isCalm(row) || row.progress !== undefined) return false;
    if (row.held.length > 0 || (row.wakeAt !== 0 && row.wakeAt <= this.#soon)) return false;
    const { forMs, staleAfterMs } = compiled.check;
    if ((samples[READ_AT] as number) + staleAfterMs <= this.#listeningSoon) return false;
    const stepMs = usesSteps && forMs > 0 ? stepMsOf(compiled, samples) : Infinity;
    if (forMs < 4 * stepMs) return staysQuiet(compiled, samples, value);
    // With steps, `for` counts the senders' time. So no value can fire the alert unless the steps that it closes span `for`.
    // These steps reach from one step before the newest point until one step after this point.
    const aheadMs = time - newestTime(samples);
    return aheadMs >= 0 && aheadMs + 2 * stepMs < forMs;
  }
}

/** Whether no threshold can be in breach, because the result lies among the points, and all points are in the quiet range. */
function staysQuiet({ quiet }: CompiledExpressionCheck, samples: Samples, value: number): boolean {
  if (quiet === null || newestTime(samples) === 0) return false;
  const { high, low, window } = quiet;
  if (window !== null) {
    if (needsFullWindow(window) || takesDifferences(window)) return false;
    if (hasSummaries(samples, window)) return false;
  }
  return value >= low && value <= high && newestTimeOutside(samples, quiet) === -Infinity;
}
