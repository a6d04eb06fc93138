/**
 * Checks that no notification waits for a bundle for over a minute, that a bundle loses no open alert of its
 * notifications, and that each of these notifications gets the outcome of the bundle.
 */

import type { AppliedEntry } from '../../../src/io/ports/node.ts';
import type { State } from '../../../src/projections/state.ts';
import { get } from '../../../src/projections/store/table.ts';
import { LawBroken } from '../checker.ts';

export const BUNDLE_WAIT_MS = 60_000;

export class BundleLaws {
  /** Whether any notification has waited for a bundle. */
  hasWaits = false;
  readonly #count: (condition: string) => void;

  constructor(count: (condition: string) => void) {
    this.#count = count;
  }

  /** Called once for each entry, when the first node folds it. */
  applied({ transitions }: AppliedEntry, state: State | undefined): void {
    const changes = transitions.filter((each) => each.kind === 'notification');
    for (const { acceptance, id, outcome, row } of changes) {
      this.hasWaits ||= row.waitsUntil !== undefined;
      if ((row.waitsUntil ?? 0) > row.decidedAt + BUNDLE_WAIT_MS)
        throw new LawBroken('no page waits for over a minute', id);
      if (row.carries === undefined) continue;
      const carried = changes.filter((each) => each.row.bundle === id);
      const result = (acceptance ?? outcome)?.result;
      if (result !== undefined) {
        this.#count(`bundle ${result}`);
        const same = carried.filter((each) => (each.acceptance ?? each.outcome)?.result === result);
        if (same.length !== row.carries.length)
          throw new LawBroken('each page gets the outcome of its bundle', `${id}: ${result}`);
      }
      if (row.status !== 'trying' || row.onCall?.isQuiet === true || state === undefined) continue;
      const listed = [...row.firing, ...(row.unnamed ?? [])];
      // An alert that has changed in this entry may have changed after the attempt.
      const changed = transitions.flatMap((each) =>
        'fingerprint' in each ? each.fingerprint : [],
      );
      const lost = carried
        .flatMap((each) => each.row.firing)
        .filter((alert) => get(state.alerts, alert)?.resolved === false && !get(state.acks, alert))
        .find((alert) => !listed.includes(alert) && !changed.includes(alert));
      if (lost !== undefined)
        throw new LawBroken('a bundle has every open alert', `${id}: ${lost}`);
    }
  }
}
