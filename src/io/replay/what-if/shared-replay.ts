/**
 * Folds the record (A) once for one or several what-ifs of the same range.
 *
 * Each what-if starts at the snapshot before its own warm-up, as it would with a replay of its own. The replay leaves out
 * only the readings that none of the what-ifs needs.
 */

import type { KeptState } from '#state/state.ts';
import { nextTimer } from '#state/store/timers.ts';
import type { StateView } from '#views/sources/source.ts';
import type { Folded } from '../recording/fold.ts';
import type { ManifestHead, Recording } from '../recording/recording.ts';
import { Replay, type Follower } from '../timeline/run.ts';
import type { LogPosition } from './change.ts';
import { QuickLog } from './quiet-series/quick-log.ts';
import type { QuietSeries } from './quiet-series/quiet-series.ts';
import type { SecondFold } from './second-fold/second-fold.ts';

export interface SharedReplayOptions {
  /** The times between which the log is folded, in epoch milliseconds. A bound is infinite where the range is open. */
  readonly from: number;
  readonly to: number;
  /** What is quiet in all what-ifs. By default, they fold all series. */
  readonly quiet?: QuietSeries | null | undefined;
  /** Whether more than one what-if will join. */
  readonly isShared?: boolean;
  readonly onProgress: (index: number) => void;
}

export interface SharedFollower extends Follower {
  /** The time at which the warm-up of the what-if begins. */
  readonly from: number;
  /** Returns B, and the copy of B without the change while that copy runs. */
  readonly folds: () => readonly SecondFold[];
  readonly hasFault: () => boolean;
}

interface Joined {
  readonly follower: SharedFollower;
  /** The snapshot at which the follower starts. Undefined once it has started, or if it starts with the log. */
  waitsFor: ManifestHead | undefined;
}

export class SharedReplay {
  readonly replay: Replay;
  /** Undefined if all series are folded. */
  readonly quickLog: QuickLog | undefined;
  readonly #recording: Recording;
  readonly #isShared: boolean;
  /** The followers that are still being folded. */
  readonly #joined: Joined[] = [];
  /** What the follower after the last item of `#joined` has thrown. */
  #error: unknown;
  /** The state before the current entry, if a follower starts with that state. */
  #start: KeptState | null = null;
  #folded: Promise<void> | undefined;

  constructor(recording: Recording, options: SharedReplayOptions) {
    const { from, isShared = false, onProgress, quiet, to } = options;
    this.#recording = recording;
    this.#isShared = isShared;
    const sides = { views: () => this.#views(), idleUntil: () => this.#idleUntil() };
    this.quickLog = quiet ? new QuickLog(recording, quiet, sides) : undefined;
    this.replay = new Replay(recording, {
      range: {
        from: from === -Infinity ? null : { kind: 'time', at: from },
        to: to === Infinity ? null : { kind: 'time', at: to },
      },
      follower: {
        begin: (start) => this.#forEach((joined) => begin(joined, start)),
        entry: (folded) => {
          this.quickLog?.check(folded);
          this.#forEach((joined) => this.#entry(joined, folded));
        },
      },
      beforeEntry: (index, _, keep) => {
        const isDue = this.#joined.some(({ waitsFor }) => (waitsFor?.index ?? Infinity) < index);
        this.#start = isDue ? keep() : null;
      },
      partialLog: this.quickLog,
      hasEvents: false,
      alertFilter: null,
      onProgress,
    });
  }

  /** Adds a follower before the fold, and returns its position among the followers. */
  join(follower: SharedFollower): number {
    const waitsFor = this.#isShared
      ? this.#recording.manifests.findLast(({ at }) => at < follower.from)
      : undefined;
    return this.#joined.push({ follower, waitsFor }) - 1;
  }

  /**
   * Folds the range, unless an earlier call has done so. If a follower has thrown, this rejects with its error for that
   * follower and for all later followers. The earlier followers are still folded to the end.
   */
  async fold(position: number): Promise<void> {
    await (this.#folded ??= this.#foldAll());
    if (position >= this.#joined.length) throw this.#error;
  }

  async #foldAll(): Promise<void> {
    const { quickLog, replay } = this;
    for await (const _ of replay.events()) if (this.#joined[0]?.follower.hasFault()) break;
    // Only a fold of all series may report a problem.
    const hasFault = this.#joined.some(({ follower }) => follower.hasFault());
    if (hasFault || replay.unreadable.length > 0) quickLog?.refute();
    // The log may end at the snapshot that a follower waits for.
    this.#forEach((joined) => beginAfter(joined, replay.tally.lastIndex, replay.keep()));
  }

  #entry(joined: Joined, folded: Folded): void {
    beginAfter(joined, folded.index - 1, this.#start);
    if (joined.waitsFor === undefined) joined.follower.entry(folded);
  }

  #views(): readonly StateView[] {
    const { replay } = this;
    const a = replay.state && {
      state: replay.state,
      seriesId: (name: string) => replay.seriesId(name),
    };
    return a === null ? [] : [a, ...this.#joined.flatMap(({ follower }) => follower.folds())];
  }

  #idleUntil(): number {
    const { state } = this.replay;
    let until = state === null ? -Infinity : nextTimer(state.foldTimers);
    for (const { follower, waitsFor } of this.#joined) {
      until = Math.min(until, waitsFor?.at ?? Infinity);
      for (const { idleUntil } of follower.folds()) until = Math.min(until, idleUntil);
    }
    return until;
  }

  #forEach(call: (joined: Joined) => void): void {
    for (const [position, joined] of this.#joined.entries()) {
      try {
        call(joined);
      } catch (error) {
        if (position === 0) throw error;
        this.#error = error;
        this.#joined.length = position;
      }
    }
  }
}

/** Gives the state of a snapshot to a follower, unless the follower starts at a later snapshot. */
function begin(joined: Joined, start: LogPosition & { readonly state: KeptState }): void {
  if (start.index < (joined.waitsFor?.index ?? 0)) return;
  joined.waitsFor = undefined;
  joined.follower.begin(start);
}

/** Starts a waiting follower if the fold has reached its snapshot. `state` is the state after the entry at `index`. */
function beginAfter(joined: Joined, index: number, state: KeptState | null): void {
  const { waitsFor } = joined;
  if (waitsFor !== undefined && waitsFor.index <= index && state !== null)
    begin(joined, { at: waitsFor.at, index: waitsFor.index, state });
}
