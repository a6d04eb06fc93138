/** Finds the checks that watch nothing: their pattern matches no series, or none of their instances has a value. */

import { MINUTE_MS } from '#base/lib/time/durations.ts';
import {
  CHECK_PASTS_MAX,
  type CheckPast,
  type ReportTroubles,
} from '#commands/cluster/troubles.ts';
import { fingerprint } from '#commands/labels.ts';
import {
  checksByName,
  inputsOf,
  seriesCounts,
  unmatchedInputs,
  type AnyCheck,
} from '#fold/sources/conditions/check-census.ts';
import { staleAgeOf } from '#fold/sources/series/read-times.ts';
import { READ_AT_LOG_TIME } from '#fold/sources/windows/samples.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { pagesIn } from '#state/store/paged-table.ts';
import { entries, get } from '#state/store/table.ts';
import { unknownChecks } from '#views/census/unknown.ts';
import { OTHERS, withOthers, type Finding, type Scene } from './finding.ts';

/** A new check may be saved this long before its series are deployed. */
const WAIT_MS = 10 * MINUTE_MS;
/** The series of any check may pause for this long. */
const PAUSE_MS_MIN = 15 * MINUTE_MS;
/** A count evaluates every instance of every check, so it is repeated only this often. */
const COUNT_EVERY_MS = 2 * MINUTE_MS;
/** The pasts of checks are collected for this long, and then recorded in one command. */
const RECORD_EVERY_MS = 10 * MINUTE_MS;

const KIND = 'blind-check';

/** What the leader knows of all checks with one name. */
interface Known {
  /** A hash of the name, the patterns and the expressions. After an edit of them, the past of the check says nothing. */
  readonly key: string;
  readonly past: CheckPast;
  /** Since when the check has had a value and readings without a pause. Null if it lacks them now. */
  readonly worksSince: number | null;
}

/** Remembers which checks report steadily. A check on a counter that only reports when something happens raises no trouble. */
export class CheckWatch {
  #known = new Map<string, Known>();
  #last: { at: number; config: object; isBlind: boolean; findings: readonly Finding[] } | undefined;
  #recordedAt: number | undefined;

  /** While `isBlind`, a source of readings fails, and that trouble covers the checks. */
  *findings(scene: Scene, isBlind: boolean): Interruptible<readonly Finding[]> {
    const { config, now } = scene;
    const last = this.#last;
    if (last?.config === config && last.isBlind === isBlind && now - last.at < COUNT_EVERY_MS)
      return last.findings;
    this.#last = { at: now, config, isBlind, findings: yield* this.#count(scene, isBlind) };
    return this.#last.findings;
  }

  /** Whether the check had a value and recent readings at the last count. */
  works(name: string): boolean {
    return (this.#known.get(name)?.worksSince ?? null) !== null;
  }

  /** Returns the pasts that the state must record now, so that the next leader knows them. */
  *unrecordedPasts({ now, state }: Scene): Interruptible<NonNullable<ReportTroubles['checks']>> {
    if (now - (this.#recordedAt ??= now) < RECORD_EVERY_MS) return [];
    this.#recordedAt = now;
    const pasts = new Map<string, CheckPast>();
    for (const [key, { kind }] of entries(state.heardSources)) {
      yield;
      if (kind === 'check') pasts.set(key, 'none');
    }
    for (const { key, past } of this.#known.values()) {
      yield;
      if (past === recordedPast(state, key)) pasts.delete(key);
      else pasts.set(key, past);
    }
    return [...pasts].slice(0, CHECK_PASTS_MAX).map(([key, past]) => ({ key, past }));
  }

  *#count(scene: Scene, isBlind: boolean): Interruptible<readonly Finding[]> {
    const { alertTally, config, isRaised, now, state } = scene;
    // A shard has only a part of the series, and they move between shards.
    const isShard = config.shard !== undefined;
    const unknown = new Set((yield* unknownChecks(state, now)).names);
    const counts = yield* seriesCounts(state);
    const readTimes = yield* newestReadTimes(state);
    const known = new Map<string, Known>();
    const found = [] as Finding[];
    for (const [name, checks] of checksByName(state)) {
      yield;
      const unmatched = checks.flatMap((each) =>
        isShard ? [] : unmatchedInputs(state, each, counts).map(({ pattern }) => pattern),
      );
      const isMatched = unmatched.length === 0;
      const hasValue = isMatched && !unknown.has(name);
      const areInputsRead = checks
        .flatMap(({ id }) => [...(readTimes.get(id)?.values() ?? [])])
        .map((at) => now - at <= pauseMsOf(checks));
      const hasReadings = areInputsRead.includes(true);
      // `sum` and `default` give an expression a value without any reading.
      const works = hasValue && (hasReadings || checks.some((each) => 'glob' in each));
      const current = this.#knownAfter(scene, name, checks, works);
      known.set(name, current);
      // `no_data: fire` reports the silence of a series, but not a pattern that matches no series.
      if (hasValue || hasNoData(checks, 'resolve') || (isMatched && hasNoData(checks, 'fire')))
        continue;
      const isNew = current.past === 'none';
      // A ratio has no value while its service is idle, but its inputs still get readings.
      const hasStopped = !hasReadings || areInputsRead.includes(false);
      const isUnexpected = isNew
        ? !isMatched || hasReadings
        : current.past === 'steady' && hasStopped && !isShard;
      if (!isUnexpected && !isRaised(KIND, name) && !isRaised(KIND, OTHERS)) continue;
      const texts = isMatched ? unknownTexts(name, hasReadings) : unmatchedTexts(name, unmatched);
      const isFiring = checks.some(({ id }) => (alertTally.get(id)?.firing ?? 0) > 0);
      const isCovered = !isUnexpected || (isNew && isFiring) || (isBlind && !hasReadings);
      // A total over time has no value until its window is full.
      const waitMs = WAIT_MS + (isNew && isMatched ? longestWindowMs(checks) : 0);
      found.push({ kind: KIND, subject: name, waitMs, isCovered, ...texts });
    }
    this.#known = known;
    return withOthers(scene, found, 'checks');
  }

  /** Returns what is known of a check after this count. */
  #knownAfter(
    { now, state }: Scene,
    name: string,
    checks: readonly AnyCheck[],
    works: boolean,
  ): Known {
    const patterns = checks.flatMap((each) => inputsOf(each).map(({ pattern }) => pattern));
    const formulas = checks.map(({ check }) => ('when' in check ? [check.value, check.when] : []));
    const key = fingerprint([name, JSON.stringify([patterns, formulas])]);
    const last = this.#known.get(name);
    const { past, worksSince } =
      last?.key === key ? last : { past: recordedPast(state, key), worksSince: null };
    if (!works) return { key, past, worksSince: null };
    // A single reading keeps a check working for one pause, so only a longer time shows that its series report steadily.
    const isSteady = past === 'steady' || now - (worksSince ?? now) >= 2 * pauseMsOf(checks);
    return { key, past: isSteady ? 'steady' : 'valued', worksSince: worksSince ?? now };
  }
}

function recordedPast({ heardSources }: State, key: string): CheckPast {
  const row = get(heardSources, key);
  return row?.kind === 'check' ? row.past : 'none';
}

type Texts = Pick<Finding, 'consequence' | 'problem' | 'remedy'>;

function unmatchedTexts(name: string, patterns: readonly string[]): Texts {
  return {
    problem: `The check ${name} has a pattern that matches no series: ${patterns.join(', ')}`,
    consequence: 'The check cannot fire until a series matches.',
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

function hasNoData(checks: readonly AnyCheck[], policy: 'fire' | 'resolve'): boolean {
  return checks.some(({ check }) => 'noData' in check && check.noData === policy);
}

function longestWindowMs(checks: readonly AnyCheck[]): number {
  return Math.max(...checks.map((each) => ('glob' in each ? 0 : each.formula.longestMs)));
}

/** Returns the longest time between two readings that the checks expect. */
function pauseMsOf(checks: readonly AnyCheck[]): number {
  const staleAges = checks.map((each) =>
    'glob' in each ? staleAgeOf(each.check) : each.check.staleAfterMs,
  );
  return Math.max(PAUSE_MS_MIN, longestWindowMs(checks), ...staleAges);
}

/** Returns the log time of the newest reading of each input that has series, by the id of its expression check and by its index. */
function* newestReadTimes({
  tracks,
}: State): Interruptible<ReadonlyMap<number, ReadonlyMap<number, number>>> {
  const times = new Map<number, Map<number, number>>();
  for (const [, { rows }] of pagesIn(tracks)) {
    yield;
    for (const { checkId, input, samples } of rows.flat()) {
      const ofInputs = times.getOrInsertComputed(checkId, () => new Map());
      ofInputs.set(input, Math.max(ofInputs.get(input) ?? 0, samples[READ_AT_LOG_TIME] as number));
    }
  }
  return times;
}
