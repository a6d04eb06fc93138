/**
 * Detects gaps: periods in which no leader was listening, because the leader was stopped or suspended, or there was no
 * leader.
 *
 * The first entry after a gap begins with a `lead` command that records when the gap started. If log time jumped
 * forward, that command also records by how much, in its field `stepMs`.
 */

import type { Command } from '#commands/command.ts';
import { GAP_MS } from '#state/time/gaps.ts';
import type { LogClock } from './log-clock.ts';

export interface GapDetectorModules {
  readonly logClock: LogClock;
}

export class GapDetector {
  readonly #name: string;
  readonly #modules: GapDetectorModules;
  /** The log time at which this node last led, or last received a frame from the leader. */
  #seenAt: number;
  /** The start of a possible gap that no entry has recorded yet, or null. */
  #absentSince: number | null = null;
  /** How far log time has jumped forward since the start of that gap. */
  #stepMs = 0;
  /** The log time of the first frame from a leader after a silence. */
  #heardAgainAt = 0;

  constructor(name: string, modules: GapDetectorModules, appliedAt: number) {
    this.#name = name;
    this.#modules = modules;
    this.#seenAt = appliedAt;
  }

  /** Records that this node is leading now, and returns the log time. A leader calls this at least once per tick. */
  noteLeading(): number {
    const now = this.#now();
    if (now - this.#seenAt > GAP_MS) this.#absentSince ??= this.#seenAt;
    this.#seenAt = now;
    return now;
  }

  /** Records that this node, as leader, has just moved log time forward by `ms`. */
  noteJump(ms: number): void {
    this.#absentSince ??= this.#seenAt;
    this.#stepMs += ms;
    this.#seenAt = this.#now();
  }

  /**
   * Records that a frame from the leader has just arrived. A silence before it has two possible causes. If the leader
   * was suspended, it loses leadership within a tick, and the next leader must record the gap. If it keeps leading,
   * only this node was suspended or disconnected, and the gap is forgotten.
   */
  noteLeader(): void {
    const now = this.#now();
    if (now - this.#seenAt > GAP_MS) {
      this.#absentSince ??= this.#seenAt;
      this.#heardAgainAt = now;
    } else if (now - this.#heardAgainAt > GAP_MS) {
      this.markWritten();
    }
    this.#seenAt = now;
  }

  /**
   * Returns the command that records an unrecorded gap, if there is one. It must come first in the leader's next entry.
   */
  pendingGap(): readonly Command[] {
    return this.#absentSince === null ? [] : [this.#lead(this.#absentSince)];
  }

  /**
   * Returns the `lead` command for a new leader's first entry. The gap starts no earlier than `appliedAt`, because an
   * applied entry shows that a leader was listening at its time.
   */
  leaderStart(appliedAt: number): Command {
    const since = Math.max(appliedAt, this.#absentSince ?? this.#seenAt);
    const lead = this.#lead(appliedAt === 0 ? 0 : since);
    this.markWritten();
    this.#seenAt = this.#now();
    return lead;
  }

  /** Called when an entry has recorded the gap. */
  markWritten(): void {
    this.#absentSince = null;
    this.#stepMs = 0;
  }

  #lead(previousAt: number): Command {
    const lead = { kind: 'lead', node: this.#name, previousAt } as const;
    return this.#stepMs > 0 ? { ...lead, stepMs: this.#stepMs } : lead;
  }

  #now(): number {
    return this.#modules.logClock.now();
  }
}
