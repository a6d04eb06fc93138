/** Silences mute the alerts that all their matchers match, while they are active. */

import type { Labels } from '../../commands/labels.ts';
import { IndexPart, MatcherIndex } from '../match/matcher-index.ts';
import { silenceStatus } from './silences.ts';
import type { Silence } from '../state.ts';
import type { Steps } from '../store/steps.ts';
import { entriesOf } from '../store/table-changes.ts';
import type { Table } from '../store/table.ts';
import type { Suppressor } from './suppressor.ts';

/** The subjects are the ids of the silences. */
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

interface MatchingSilences {
  /** Goes before `of` wherever many alerts are looked at. */
  readonly lookInto: (labels: Labels) => Iterable<void>;
  readonly of: (labels: Labels) => readonly Entry[];
}

/** Finds the silences that match labels, of those that are active or pending. */
export function* matchingSilences(silences: Table<Silence>, now: number): Steps<MatchingSilences> {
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
  /** Silences that had expired by then are left out. */
  readonly at: number;
}

/** Created again when a silence has changed; the parts of unchanged directories are reused. */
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
