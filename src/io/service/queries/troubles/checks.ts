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
/** A single reading gives a check a value for up to 15 minutes. A check that has had values for longer reports steadily. */
const STEADY_MS = 30 * MINUTE_MS;
/** A check whose newest reading is younger than this does not lack its value because of silence. */
const FRESH_MS = 5 * MINUTE_MS;
/** A count evaluates every instance of every check, so it is repeated only this often. */
const COUNT_EVERY_MS = 2 * MINUTE_MS;

const KIND = 'blind-check';

interface Past {
  /** The patterns of the check. After an edit of them, its past says nothing. */
  readonly patterns: string;
  /** Since when the check has had a value without a break. */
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
    const unknown = new Set((yield* unknownChecks(state, now)).names);
    const fresh = unknown.size === 0 ? new Set() : yield* checksWithReadings(state, now - FRESH_MS);
    const [pasts, found] = [new Map<string, Past>(), [] as Finding[]];
    for (const [name, checks] of checksByName(state)) {
      yield;
      const past = this.#pastOf(name, checks);
      pasts.set(name, past);
      const hasValue = !unmatched.has(name) && !unknown.has(name);
      past.valuedSince = hasValue ? (past.valuedSince ?? now) : null;
      past.hasMatched ||= !unmatched.has(name);
      past.isSteady ||= now - (past.valuedSince ?? now) >= STEADY_MS;
      if (hasValue || checks.some(({ check }) => 'noData' in check && check.noData !== undefined))
        continue;
      const hasReadings = checks.some(({ id }) => fresh.has(id));
      const isUnexpected = hasReadings || (past.isSteady && !isShard) || !past.hasMatched;
      if (!isUnexpected && !isRaised(KIND, name) && !isRaised(KIND, OTHERS)) continue;
      const texts = unmatched.has(name)
        ? unmatchedTexts(name, past.patterns)
        : unknownTexts(name, hasReadings);
      const isCovered = !isUnexpected || (isBlind && !hasReadings);
      found.push({ kind: KIND, subject: name, waitMs: WAIT_MS, isCovered, ...texts });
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

/** Returns the ids of the expression checks that have had a reading since log time `from`. A plain check then has a value. */
function* checksWithReadings({ tracks }: State, from: number): Interruptible<ReadonlySet<number>> {
  const ids = new Set<number>();
  for (const [, { rows }] of pagesIn(tracks)) {
    yield;
    for (const { checkId, samples } of rows.flat())
      if ((samples[READ_AT_LOG_TIME] as number) >= from) ids.add(checkId);
  }
  return ids;
}
