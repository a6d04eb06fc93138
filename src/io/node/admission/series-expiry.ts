/**
 * Finds series without a reading for `series_expiry`, and proposes to remove them.
 *
 * The state does not have the time of the last reading of each series, because that would be a
 * write for each reading. Every member records it in memory, to the second, from the entries that
 * it folds, so that any leader can propose the removal.
 *
 * Promise: a series is removed only after this member has folded entries for the whole expiry
 * without a reading of it; gaps, and the time before this node started, do not count. Each turn
 * checks a bounded number of series.
 */

import type { Batch, Command } from '../../../commands/command.ts';
import { LIMITS } from '../../../commands/limits.ts';
import { rowAt } from '../../../projections/store/pages.ts';
import { hasRule } from '../../../projections/rules.ts';
import { listenedSince, RETURN_MS } from '../../../projections/time/gaps.ts';
import { mayForget } from '../../../projections/series/series-forgetting.ts';
import { seriesExpiryMs } from '../../../projections/state-limits.ts';
import type { State } from '../../../projections/state.ts';
import { rowsVisited } from '../../../projections/store/visited.ts';
import type { Proposed } from '../../ports/ingest.ts';

/** Series that one turn checks: well under a millisecond. */
const IDS_PER_TICK = 65_536;
/** Fewer where it takes long to find their checks, which counts as visited rows. */
const ROWS_PER_TICK = 6_250;
/** The number of rounds within the expiry, and the limits of the time between two rounds. */
const ROUNDS_PER_EXPIRY = 24;
const ROUND_MS = { min: 10_000, max: 3_600_000 };

export interface SeriesExpiryModules {
  readonly state: () => State;
  readonly isLeading: () => boolean;
  /** Log time. */
  readonly now: () => number;
  readonly propose: (commands: readonly Command[]) => Promise<Proposed>;
}

export class SeriesExpiry {
  readonly #modules: SeriesExpiryModules;
  /** Seconds of log time of the last reading, by series id; 0 if this node has seen none yet. */
  #lastSeen = new Uint32Array(1_024);
  #nextId = 0;
  #nextRoundAt = 0;
  #expiryMs = 0;
  #isProposing = false;
  /** The time of the last entry that was folded. */
  #foldedAt = 0;

  constructor(modules: SeriesExpiryModules) {
    this.#modules = modules;
  }

  /** Records the readings of a folded entry. */
  applied({ at, commands }: Batch): void {
    this.#foldedAt = at;
    const seconds = secondsOf(at);
    for (const command of commands) {
      if (command.kind === 'observe') this.#note(command.ids, seconds);
      else if (command.kind === 'forgetSeries') this.#note(command.ids, 0);
    }
  }

  /** Called when a snapshot has replaced the state: its ids may have other names. */
  installed(): void {
    this.#lastSeen.fill(0);
  }

  /** Whether a round is in progress, which continues with the next tick. */
  get isLooking(): boolean {
    return this.#nextId > 0;
  }

  tick(): void {
    const { now, state } = this.#modules;
    if (this.#isProposing || !hasRule(state(), 'stateLimits')) return;
    const at = now();
    if (this.#nextId === 0) {
      if (at < this.#nextRoundAt) return;
      this.#expiryMs = seriesExpiryMs(state());
      const pauseMs = this.#expiryMs / ROUNDS_PER_EXPIRY;
      this.#nextRoundAt = at + Math.min(ROUND_MS.max, Math.max(ROUND_MS.min, pauseMs));
    }
    const idle = this.#findIdle(at);
    if (idle.length > 0 && this.#modules.isLeading()) void this.#forget(idle);
  }

  /** Continues where the last turn ended; begins again at 0 after the last series. */
  #findIdle(at: number): readonly number[] {
    const state = this.#modules.state();
    const { facts } = state;
    this.#reserve(facts.seriesCount);
    const end = Math.min(facts.seriesCount, this.#nextId + IDS_PER_TICK);
    const seconds = secondsOf(at);
    const isResumed = hasRule(state, 'resumedWaits');
    const idleSince = secondsOf(
      isResumed ? listenedSince(facts, at, this.#expiryMs) : at - this.#expiryMs,
    );
    const heardMs = isResumed ? Math.min(this.#expiryMs, RETURN_MS) : this.#expiryMs;
    const isHeard = facts.listeningSince <= at - heardMs;
    const idle: number[] = [];
    const pauseAt = rowsVisited() + ROWS_PER_TICK;
    let id = this.#nextId;
    for (; id < end && idle.length < LIMITS.forgottenPerCommand && rowsVisited() < pauseAt; id++) {
      const seen = this.#lastSeen[id] ?? 0;
      // The first readings of a series have its name and no id, so its time begins with the first
      // check. A free id has no time, because its next series would inherit it.
      if (seen === 0) this.#lastSeen[id] = rowAt(state.series, id) === undefined ? 0 : seconds;
      else if (isHeard && seen < idleSince && mayForget(state, id)) idle.push(id);
    }
    this.#nextId = id < facts.seriesCount ? id : 0;
    return idle;
  }

  async #forget(ids: readonly number[]): Promise<void> {
    // Not the present time: entries that await their commit are older than that, and may be as old as the last folded one.
    const knownUntil = Math.max(0, this.#foldedAt - 1);
    this.#isProposing = true;
    // If the proposal is refused, the next round finds the series again.
    await this.#modules.propose([{ kind: 'forgetSeries', ids: Int32Array.from(ids), knownUntil }]);
    this.#isProposing = false;
  }

  #note(ids: Int32Array, seconds: number): void {
    const seen = this.#lastSeen;
    // Writes to positions beyond the end, and below 0 for new names, have no effect.
    for (let i = 0; i < ids.length; i++) seen[ids[i] as number] = seconds;
  }

  #reserve(count: number): void {
    if (count <= this.#lastSeen.length) return;
    const larger = new Uint32Array(Math.max(count, 2 * this.#lastSeen.length));
    larger.set(this.#lastSeen);
    this.#lastSeen = larger;
  }
}

function secondsOf(epochMs: number): number {
  return Math.max(1, Math.floor(epochMs / 1_000));
}
