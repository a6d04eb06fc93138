/** Finds the series of a test that have had no reading for `series_expiry`, as the leader of a cluster does. */

import type { Command } from '#commands/command.ts';
import { LIMITS } from '#commands/limits.ts';
import { mayForget } from '#fold/sources/series/series-forgetting.ts';
import type { StateView } from '#views/sources/source.ts';

export class ExpiringSeries {
  readonly #expiryMs: number;
  /** The time of each series' last reading, by name. The series that has been silent longest comes first. */
  readonly #readAt = new Map<string, number>();

  constructor(expiryMs: number) {
    this.#expiryMs = expiryMs;
  }

  /** Records the readings of an entry. They must carry the names of their series. */
  note(at: number, commands: readonly Command[]): void {
    for (const command of commands) {
      for (const name of command.kind === 'observe' ? command.names : []) {
        this.#readAt.delete(name);
        this.#readAt.set(name, at);
      }
    }
  }

  /** When the next series expires, in epoch milliseconds. Infinity if there is no series. */
  get nextAt(): number {
    const [oldest = Infinity] = this.#readAt.values();
    return oldest + this.#expiryMs;
  }

  /** Returns the command that forgets the series which expire at {@link nextAt}, or as many as fit into a command. */
  take(view: StateView): Command {
    const { nextAt } = this;
    const ids: number[] = [];
    for (const [name, readAt] of this.#readAt) {
      if (readAt + this.#expiryMs > nextAt || ids.length === LIMITS.forgottenPerCommand) break;
      this.#readAt.delete(name);
      const id = view.seriesId(name);
      if (id >= 0 && mayForget(view.state, id)) ids.push(id);
    }
    return { kind: 'forgetSeries', ids: Int32Array.from(ids), knownUntil: nextAt };
  }
}
