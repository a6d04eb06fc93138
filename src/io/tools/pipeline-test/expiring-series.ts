/** Finds the series of a test that have had no reading for `series_expiry`, as the leader of a cluster does. */

import type { Command } from '#commands/command.ts';
import { LIMITS } from '#commands/limits.ts';
import { mayExpire } from '#fold/sources/series/series-forgetting.ts';
import type { StateView } from '#views/sources/source.ts';

export class ExpiringSeries {
  readonly #expiryMs: number;
  /** The time of each series' last reading, by name. The series that has been silent longest comes first. */
  #readAt = new Map<string, number>();

  /** The series that have expired, but had to be kept. An acknowledgement may let them go. */
  readonly #kept = new Set<string>();

  constructor(expiryMs: number) {
    this.#expiryMs = expiryMs;
  }

  /** Records the readings of an entry. They must carry the names of their series. */
  note(at: number, commands: readonly Command[]): void {
    for (const command of commands) {
      for (const name of command.kind === 'observe' ? command.names : []) {
        this.#kept.delete(name);
        this.#readAt.delete(name);
        this.#readAt.set(name, at);
      }
    }
  }

  /** Makes the kept series due again at `at`. Call this after an acknowledgement. */
  reviewKept(at: number): void {
    const kept = [...this.#kept].map((name) => [name, at - this.#expiryMs] as const);
    this.#readAt = new Map([...kept, ...this.#readAt]);
    this.#kept.clear();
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
      if (id >= 0 && mayExpire(view.state, id)) ids.push(id);
      else if (id >= 0) this.#kept.add(name);
    }
    return { kind: 'forgetSeries', ids: Int32Array.from(ids), knownUntil: nextAt };
  }
}
