/**
 * How many firing alerts each active or pending silence matches, so that users can find useless
 * ones.
 */

import type { Silence, State } from '../state.ts';
import type { Steps } from '../store/steps.ts';
import { matchingSilences } from './silence.ts';
import { entries, type Table } from '../store/table.ts';
import { isFiring } from '../views.ts';

type Counts = ReadonlyMap<string, number>;

interface Counted {
  readonly silences: Table<Silence>;
  readonly at: number;
  readonly counts: Counts;
}

/**
 * Counts are cached while neither alerts nor silences change, because the time alone changes
 * little.
 */
const COUNTS_KEPT_MS = 5_000;
const counted = new WeakMap<State['alerts'], Counted>();

/** Firing alerts by the ids of the silences that match them. */
export function* matchesOfSilences({ alerts, silences }: State, now: number): Steps<Counts> {
  const known = counted.get(alerts);
  if (known?.silences === silences && Math.abs(now - known.at) < COUNTS_KEPT_MS) {
    return known.counts;
  }
  const matching = yield* matchingSilences(silences, now);
  const counts = new Map<string, number>();
  for (const [, alert] of entries(alerts)) {
    yield;
    if (!isFiring(alert, now)) continue;
    yield* matching.lookInto(alert.labels);
    for (const [id] of matching.of(alert.labels)) counts.set(id, (counts.get(id) ?? 0) + 1);
  }
  counted.set(alerts, { silences, at: now, counts });
  return counts;
}
