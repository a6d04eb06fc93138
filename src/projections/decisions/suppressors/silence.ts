/** The suppressor for silences. While a silence is active, it mutes the alerts that match all its matchers. */

import type { Labels } from '#commands/labels.ts';
import { silenceStatus } from '#fold/alerting/muting/silences.ts';
import { IndexPart, MatcherIndex } from '#state/match/matcher-index.ts';
import type { Silence } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entriesOf } from '#state/store/table-changes.ts';
import type { Table } from '#state/store/table.ts';
import type { Suppressor } from './suppressor.ts';

/** The subject of each cause is the id of a silence. */
export const silenceSuppressor: Suppressor = {
  kind: 'silence',
  scope: 'alert',
  *prepare({ state, now }) {
    const matching = yield* matchingSilences(state.silences, now);
    return {
      lookInto: matching.lookInto,
      of: (_fingerprint, labels) =>
        matching
          .of(labels)
          .flatMap(([id, silence]) => (silenceStatus(silence, now) === 'active' ? [id] : [])),
    };
  },
};

export interface MatchingSilences {
  /** Call this before `of` when checking many alerts. It does the slow work, yielding to the event loop. */
  readonly lookInto: (labels: Labels) => Iterable<void>;
  readonly of: (labels: Labels) => readonly Entry[];
}

/** Returns a lookup of the active and pending silences that match given labels. */
export function* matchingSilences(
  silences: Table<Silence>,
  now: number,
): Interruptible<MatchingSilences> {
  const index = yield* indexOf(silences, now);
  return {
    lookInto: (labels) => index.lookInto(labels),
    of: (labels) =>
      index.matching(labels).filter(([, silence]) => silenceStatus(silence, now) !== 'expired'),
  };
}

type Entry = readonly [id: string, silence: Silence];

interface Indexed {
  readonly index: MatcherIndex<Entry>;
  /** When the index was built. Silences that had expired by then are not in it. */
  readonly at: number;
}

/**
 * Caches the index for each version of the table. When a silence changes, the index is rebuilt, reusing the `parts` of
 * unchanged directories.
 */
const indexes = new WeakMap<Table<Silence>, Indexed>();
const parts = new WeakMap<object, IndexPart<Entry>>();

function* indexOf(silences: Table<Silence>, now: number): Generator<void, MatcherIndex<Entry>> {
  const known = indexes.get(silences);
  if (known !== undefined && known.at <= now) return known.index;
  const all: IndexPart<Entry>[] = [];
  for (const directory of Object.values(silences.directories)) {
    let part = parts.get(directory);
    if (part === undefined) {
      const rows = Array.from(entriesOf(directory), (entry) => [entry, entry[1].matchers] as const);
      part = new IndexPart(rows);
      parts.set(directory, part);
      yield;
    }
    all.push(part);
  }
  const index = yield* MatcherIndex.of(
    all,
    ([, silence]) => silenceStatus(silence, now) !== 'expired',
  );
  indexes.set(silences, { index, at: now });
  return index;
}
