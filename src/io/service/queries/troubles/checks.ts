/** Finds the checks that watch nothing: their pattern matches no series, or none of their instances has a value. */

import { MINUTE_MS } from '#base/lib/time/durations.ts';
import {
  checksByName,
  inputsOf,
  unmatchedChecks,
  type AnyCheck,
} from '#fold/sources/conditions/check-census.ts';
import { READ_AT_LOG_TIME } from '#fold/sources/windows/samples.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { pagesIn } from '#state/store/paged-table.ts';
import { unknownChecks } from '#views/census/unknown.ts';
import { OTHERS, withOthers, type Finding, type Scene } from './finding.ts';

/** A new check may be saved this long before its series are deployed. */
const WAIT_MS = 10 * MINUTE_MS;
/** A check reports steadily once it has had a value and readings for this long, without a pause of over `PAUSE_MS`. */
const STEADY_MS = 30 * MINUTE_MS;
/** A single reading gives a plain check a value for up to this long. */
const PAUSE_MS = 15 * MINUTE_MS;
/** A check whose newest reading is younger than this does not lack its value because of silence. */
const FRESH_MS = 5 * MINUTE_MS;
/** A count evaluates every instance of every check, so it is repeated only this often. */
const COUNT_EVERY_MS = 2 * MINUTE_MS;

const KIND = 'blind-check';

interface Past {
  /** The patterns of the check. After an edit of them, its past says nothing. */
  readonly patterns: string;
  /** Since when the check has had a value and readings without a pause. */
  valuedSince: number | null;
  hasMatched: boolean;
  isSteady: boolean;
}

/** Remembers which checks report steadily. A check on a counter that only reports when something happens raises no trouble. */
export class CheckWatch {
  #pasts = new Map<string, Past>();
  #last: { at: number; config: object; isBlind: boolean; findings: readonly Finding[] } | undefined;

  /** While `isBlind`, a source of readings fails, and that trouble covers the checks. */
  *findings(scene: Scene, isBlind: boolean): Interruptible<readonly Finding[]> {
    const [{ config, now }, last] = [scene, this.#last];
    if (last?.config === config && last.isBlind === isBlind && now - last.at < COUNT_EVERY_MS)
      return last.findings;
    this.#last = { at: now, config, isBlind, findings: yield* this.#count(scene, isBlind) };
    return this.#last.findings;
  }

  *#count(scene: Scene, isBlind: boolean): Interruptible<readonly Finding[]> {
    const { config, isRaised, now, state } = scene;
    // A shard has only a part of the series, and they move between shards.
    const isShard = config.shard !== undefined;
    const unmatched = new Set(isShard ? [] : yield* unmatchedChecks(state));
    const { instances: unknownInstances, names } = yield* unknownChecks(state, now);
    const [unknown, readTimes] = [new Set(names), yield* newestReadTimes(state)];
    const [pasts, found] = [new Map<string, Past>(), [] as Finding[]];
    for (const [name, checks] of checksByName(state)) {
      yield;
      const past = this.#pastOf(name, checks);
      pasts.set(name, past);
      const readAt = Math.max(...checks.map(({ id }) => readTimes.get(id) ?? -Infinity));
      const [isMatched, hasReadings] = [!unmatched.has(name), now - readAt <= FRESH_MS];
      const hasValue = isMatched && !unknown.has(name);
      // A long window, or `default`, gives an expression a value long after its last reading.
      const isRead = now - readAt <= PAUSE_MS || checks.some((each) => 'glob' in each);
      past.valuedSince = hasValue && isRead ? (past.valuedSince ?? now) : null;
      past.hasMatched ||= isMatched;
      past.isSteady ||= now - (past.valuedSince ?? now) >= STEADY_MS;
      // The series of a rare counter expires. The check works on if its other inputs still give it a value.
      const worksOn = past.hasMatched && hasReadings && !unknownInstances.has(name);
      // `no_data: fire` reports the silence of a series, but not a pattern that matches no series.
      const isHandled = hasNoData(checks, 'resolve') || (isMatched && hasNoData(checks, 'fire'));
      if (hasValue || worksOn || isHandled) continue;
      const isUnexpected = hasReadings || (past.isSteady && !isShard) || !past.hasMatched;
      if (!isUnexpected && !isRaised(KIND, name) && !isRaised(KIND, OTHERS)) continue;
      const texts = isMatched
        ? unknownTexts(name, hasReadings)
        : unmatchedTexts(name, past.patterns);
      const isCovered = !isUnexpected || (isBlind && !hasReadings);
      // A total over time has no value until its window is full.
      const waitMs = WAIT_MS + (isMatched && hasReadings ? longestWindowMs(checks) : 0);
      found.push({ kind: KIND, subject: name, waitMs, isCovered, ...texts });
    }
    this.#pasts = pasts;
    return withOthers(scene, found, 'checks');
  }

  #pastOf(name: string, checks: readonly AnyCheck[]): Past {
    const patterns = checks
      .flatMap((each) => inputsOf(each).map(({ pattern }) => pattern))
      .join(', ');
    const known = this.#pasts.get(name);
    if (known?.patterns === patterns) return known;
    return { patterns, valuedSince: null, hasMatched: false, isSteady: false };
  }
}

type Texts = Pick<Finding, 'consequence' | 'problem' | 'remedy'>;

function unmatchedTexts(name: string, patterns: string): Texts {
  return {
    problem: `The check ${name} has a pattern that matches no series: ${patterns}`,
    consequence: 'The check cannot fire.',
    remedy: 'Correct the pattern, or look at its senders.',
  };
}

function unknownTexts(name: string, hasReadings: boolean): Texts {
  return {
    problem: hasReadings
      ? `The check ${name} gets readings, but cannot compute a value.`
      : `All series of the check ${name} have stopped.`,
    consequence: 'The check cannot fire.',
    remedy: hasReadings
      ? 'The page of the check in the web interface says why.'
      : 'Look at its senders, or delete the check.',
  };
}

/** Whether one of the checks has this value of `no_data`. */
export function hasNoData(checks: readonly AnyCheck[], policy: 'fire' | 'resolve'): boolean {
  return checks.some(({ check }) => 'noData' in check && check.noData === policy);
}

function longestWindowMs(checks: readonly AnyCheck[]): number {
  return Math.max(...checks.map((each) => ('formula' in each ? each.formula.longestMs : 0)));
}

/** Returns the log time of the newest reading of each expression check, by the id of the check. */
function* newestReadTimes({ tracks }: State): Interruptible<ReadonlyMap<number, number>> {
  const times = new Map<number, number>();
  for (const [, { rows }] of pagesIn(tracks)) {
    yield;
    for (const { checkId, samples } of rows.flat())
      times.set(checkId, Math.max(times.get(checkId) ?? 0, samples[READ_AT_LOG_TIME] as number));
  }
  return times;
}
