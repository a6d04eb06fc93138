/**
 * Counts the firing alerts that each active or pending silence matches, so that users can find silences that match
 * nothing.
 */

import { matchingSilences } from '#decisions/suppressors/silence.ts';
import type { Silence, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entries, type Table } from '#state/store/table.ts';
import { isFiring } from './views.ts';

type Counts = ReadonlyMap<string, number>;

interface Counted {
  readonly silences: Table<Silence>;
  readonly at: number;
  readonly counts: Counts;
}

/**
 * How long counts are reused while neither the alerts nor the silences change. The passing of time alone rarely affects
 * them.
 */
const COUNTS_KEPT_MS = 5_000;
const counted = new WeakMap<State['alerts'], Counted>();

/** Returns the number of firing alerts that each silence matches, by the id of the silence. */
export function* matchesOfSilences(
  { alerts, silences }: State,
  now: number,
): Interruptible<Counts> {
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
