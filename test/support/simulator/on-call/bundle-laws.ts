/**
 * Checks that no news waits for a bundle for over a minute, that a bundle loses no open alert of its notifications,
 * and that each of these notifications gets the outcome of the bundle.
 */

import { labelValue } from '../../../../src/commands/labels.ts';
import type { AppliedEntry } from '../../../../src/io/base/ports/node.ts';
import type { State } from '../../../../src/projections/fold/state/state.ts';
import { get } from '../../../../src/projections/fold/state/store/table.ts';
import { LawBroken } from '../checker.ts';

const NEWS_WAIT_MS = 60_000;
const KNOWN_WAIT_MS = 5 * 60_000;

export class BundleLaws {
  /** The longest wait for a bundle so far. It is at least a minute once any notification has waited. */
  waitMsMax = 0;
  /** Each integration with each `alertname` that it has tried to send. */
  readonly #named = new Set<string>();
  readonly #count: (condition: string) => void;

  constructor(count: (condition: string) => void) {
    this.#count = count;
  }

  /** Called once for each entry, when the first node folds it. */
  applied({ transitions }: AppliedEntry, state: State | undefined): void {
    const changes = transitions.filter((each) => each.kind === 'notification');
    for (const { acceptance, id, outcome, row } of changes) {
      const names = row.alerts.map(
        ({ labels }) => `${row.integration} ${labelValue(labels, 'alertname')}`,
      );
      const waitMs = (row.waitsUntil ?? 0) - row.decidedAt;
      const isNew = row.status === 'owed' && row.tries === 0;
      const limitMs = names.some((each) => this.#named.has(each)) ? KNOWN_WAIT_MS : NEWS_WAIT_MS;
      if (isNew && waitMs > limitMs) throw new LawBroken('no news waits for over a minute', id);
      if (row.waitsUntil !== undefined)
        this.waitMsMax = Math.max(this.waitMsMax, NEWS_WAIT_MS, waitMs);
      if (row.status === 'trying') for (const each of names) this.#named.add(each);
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
