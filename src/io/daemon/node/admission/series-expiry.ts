/**
 * Finds series that have had no reading for `series_expiry`, and proposes to remove them.
 *
 * The state does not hold the time of each series' last reading, because that would cost a write per reading. Instead,
 * every member records that time in memory, to the second, from the entries that it folds. So any leader can propose
 * the removal.
 *
 * A series is removed only after this member has folded entries for the whole expiry time without seeing a reading of
 * it. Gaps, and the time before this node started, do not count. Each tick checks a limited number of series.
 */

import type { Proposed } from '#base/ports/ingest.ts';
import type { Batch, Command } from '#commands/command.ts';
import { LIMITS } from '#commands/limits.ts';
import { seriesExpiryMs } from '#decisions/series-expiry.ts';
import { mayExpire } from '#fold/sources/series/series-forgetting.ts';
import type { State } from '#state/state.ts';
import { rowAt } from '#state/store/paged-table.ts';
import { rowsVisited } from '#state/store/visited.ts';
import { listenedSince, RETURN_MS } from '#state/time/gaps.ts';
import { forgettingOf, PlaceholderSeries } from './placeholder-series.ts';

/** The most series that one tick checks. That takes well under a millisecond. */
const IDS_PER_TICK = 65_536;
/** A tick also ends after visiting this many rows, which happens if finding the checks of each series is slow. */
const ROWS_PER_TICK = 6_250;
/** How many rounds run within the expiry time, and the bounds on the time between two rounds. */
const ROUNDS_PER_EXPIRY = 24;
const ROUND_MS = { min: 10_000, max: 3_600_000 };
/**
 * A round begins at most this long after an acknowledgement, which may let a series expire. A regular round could come
 * only after the acknowledgement has timed out.
 */
const AFTER_ACK_MS = 60_000;

export interface SeriesExpiryModules {
  readonly state: () => State;
  readonly isLeading: () => boolean;
  /** Returns the current log time. */
  readonly now: () => number;
  readonly propose: (commands: readonly Command[]) => Promise<Proposed>;
}

export class SeriesExpiry {
  readonly #modules: SeriesExpiryModules;
  /** The log time of each series' last reading in seconds, by series id. 0 if this node has seen no reading yet. */
  #lastSeen = new Uint32Array(1_024);
  readonly #placeholders = new PlaceholderSeries();
  #nextId = 0;
  #nextRoundAt = 0;
  #expiryMs = 0;
  #isProposing = false;
  /** The log time of the last folded entry. */
  #foldedAt = 0;

  constructor(modules: SeriesExpiryModules) {
    this.#modules = modules;
  }

  /** Records the readings, acknowledgements and edits of a folded entry. `before` is the state before that entry. */
  applied({ at, commands }: Batch, before: State): void {
    this.#foldedAt = at;
    const seconds = secondsOf(at);
    let isEdit = false;
    for (const command of commands) {
      if (command.kind === 'observe') this.#note(command.ids, seconds);
      else if (command.kind === 'forgetSeries') this.#note(command.ids, 0);
      else if (command.kind === 'ack')
        this.#nextRoundAt = Math.min(this.#nextRoundAt, at + AFTER_ACK_MS);
      else if (command.kind === 'config' || command.kind === 'define') isEdit = true;
    }
    if (isEdit && this.#placeholders.noteEdit(before, this.#modules.state()))
      [this.#nextId, this.#nextRoundAt] = [0, 0];
  }

  /** Forgets all times. Called when a snapshot has replaced the state, because its ids may belong to other series. */
  installed(): void {
    this.#lastSeen.fill(0);
  }

  /** Whether a round is in progress. It continues on the next tick. */
  get isScanning(): boolean {
    return this.#nextId > 0;
  }

  tick(): void {
    const { now, state } = this.#modules;
    if (this.#isProposing) return;
    const at = now();
    if (this.#nextId === 0) {
      if (at < this.#nextRoundAt) return;
      this.#expiryMs = seriesExpiryMs(state());
      const pauseMs = this.#expiryMs / ROUNDS_PER_EXPIRY;
      this.#nextRoundAt = at + Math.min(ROUND_MS.max, Math.max(ROUND_MS.min, pauseMs));
    }
    const [idle, leftOver] = this.#findIdle(at);
    const isLeading = this.#modules.isLeading();
    if (this.#nextId === 0) this.#placeholders.endRound(isLeading);
    if (idle.length + leftOver.length > 0 && isLeading) void this.#forget(idle, leftOver);
  }

  /**
   * Returns the expired series and the left-over placeholders in the next slice of ids. It continues where the last tick
   * ended, and wraps to 0 after the last series.
   */
  #findIdle(at: number): readonly [idle: readonly number[], leftOver: readonly number[]] {
    const state = this.#modules.state();
    const { facts } = state;
    this.#reserve(facts.seriesCount);
    const end = Math.min(facts.seriesCount, this.#nextId + IDS_PER_TICK);
    const seconds = secondsOf(at);
    const idleSince = secondsOf(listenedSince(facts, at, this.#expiryMs));
    const heardMs = Math.min(this.#expiryMs, RETURN_MS);
    const isHeard = facts.listeningSince <= at - heardMs;
    const idle: number[] = [];
    const leftOver: number[] = [];
    const pauseAt = rowsVisited() + ROWS_PER_TICK;
    let id = this.#nextId;
    for (; id < end && rowsVisited() < pauseAt; id++) {
      if (idle.length + leftOver.length === LIMITS.forgottenPerCommand) break;
      if (this.#placeholders.isLeftOver(state, id)) leftOver.push(id);
      const seen = this.#lastSeen[id] ?? 0;
      // A series' first readings carry its name and no id, so its time starts at this first check. An unused id gets no
      // time, because the next series with that id would inherit it.
      if (seen === 0) this.#lastSeen[id] = rowAt(state.series, id) === undefined ? 0 : seconds;
      else if (isHeard && seen < idleSince && mayExpire(state, id)) idle.push(id);
    }
    this.#nextId = id < facts.seriesCount ? id : 0;
    return [idle, leftOver];
  }

  async #forget(idle: readonly number[], leftOver: readonly number[]): Promise<void> {
    // Do not use the current time. Entries that await their commit are older than that, and may be as old as the last
    // folded entry.
    const knownUntil = Math.max(0, this.#foldedAt - 1);
    this.#isProposing = true;
    // If the proposal is refused, the next round finds the series again.
    const commands: Command[] = [];
    if (idle.length > 0)
      commands.push({ kind: 'forgetSeries', ids: Int32Array.from(idle), knownUntil });
    if (leftOver.length > 0) commands.push(forgettingOf(this.#modules.state(), leftOver));
    await this.#modules.propose(commands);
    this.#isProposing = false;
  }

  #note(ids: Int32Array, seconds: number): void {
    const seen = this.#lastSeen;
    // A typed array ignores writes beyond its end and at negative indexes, which new names have.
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
