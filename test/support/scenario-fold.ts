/** Folding a scenario's log again, and comparing states by the bytes that a snapshot would store. */

import { decodeBatch, decodeCanonical, encodeCanonical } from '../../src/log/codec.ts';
import { Projection } from '../../src/projections/fold/projection.ts';
import { INITIAL_STATE } from '../../src/projections/fold/state/initial.ts';
import { REDUCERS_MAX } from '../../src/projections/fold/state/reducers.ts';
import type { State } from '../../src/projections/fold/state/state.ts';
import {
  pagesOf,
  restoredPage,
  stateFrom,
  storedPage,
} from '../../src/projections/fold/state/tables/snapshot-pages.ts';

/** The state with which a new cluster begins: empty, and at the newest reducer version. */
export const NEW_CLUSTER: State = { ...INITIAL_STATE, reducers: { version: REDUCERS_MAX } };

/** Every page of a state by its path, as the hexadecimal text of its canonical bytes. */
export function pageBytes(state: State): ReadonlyMap<string, string> {
  return new Map(
    [...pagesOf(state)].map(({ path, page }) => [
      path,
      Buffer.from(encodeCanonical(storedPage({ path, page }))).toString('hex'),
    ]),
  );
}

/** Folds entries `from` to `to` (exclusive, counted from 0) of a log. */
export function fold(
  log: readonly Uint8Array[],
  from = 0,
  base: State = INITIAL_STATE,
): Projection {
  const projection = new Projection(base);
  log.slice(from).forEach((bytes, i) => projection.apply(from + i + 1, decodeBatch(bytes)));
  return projection;
}

/** A state as it comes back from a snapshot: new objects all through. */
export function reloaded(state: State): State {
  return stateFrom(
    [...pagesOf(state)].map(({ path, page }) => ({
      path,
      page: restoredPage(
        path,
        decodeCanonical(encodeCanonical(storedPage({ path, page }))) as object,
      ),
    })),
  );
}
