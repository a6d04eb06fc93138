/**
 * Runs long work in time slices, called turns, so that Raft heartbeats, votes and the node's other work can run in
 * between.
 *
 * All kinds of work share one turn. The turn ends at the first yield after {@link TURN_MS}. Work that fits into one
 * turn has finished when `start` returns.
 */

import type { Interruptible } from '#state/store/interruptible.ts';
import type { Clock } from '../ports/system.ts';

/** How long all work together may block the event loop between two polls of the sockets. */
const TURN_MS = 20;
/** The time that each piece of work gets in any case, even if other work has used up the turn. */
const LEAST_MS = 4;
/** Work shorter than this does not count towards the turn, so that an idle node needs no timer to end the turn. */
const COUNTED_MS = 2;
/**
 * The limits of {@link budgetAfterPreparing}. The rows are the usual limit. With a short time limit, a process that waits
 * for a core would do little with each budget, and so repeat its preparation more often. The time limits only work that
 * is slow for few rows, such as matching costly regular expressions.
 */
const BUDGET = { rows: 4_096, ms: 250 };

type TurnClock = Pick<Clock, 'after' | 'computedMs' | 'monotonicMs'>;

/** For each clock, when the current turn began. There is no entry between turns. */
const began = new WeakMap<TurnClock, number>();

function nowOf(clock: TurnClock): number {
  return clock.computedMs?.() ?? clock.monotonicMs();
}

/**
 * Gives a budget to work that can stop early. Call this before preparing, and call the returned function when the work
 * itself starts. That call returns a function that takes the number of rows that the work has visited since its last
 * call, and says whether {@link BUDGET} is used up.
 *
 * The work always gets as much time as its preparation took. So even if the preparation is repeated for each budget, it
 * takes at most half of the time.
 */
export function budgetAfterPreparing(clock: TurnClock): () => (rows: number) => boolean {
  const preparingMs = nowOf(clock);
  return () => {
    const startMs = nowOf(clock);
    let visited = 0;
    return (rows) => {
      visited += rows;
      const workedMs = nowOf(clock) - startMs;
      return workedMs >= startMs - preparingMs && (visited >= BUDGET.rows || workedMs >= BUDGET.ms);
    };
  };
}

/**
 * Calls `work` within the current turn. `work` must return once `isOver()` is true, and leave the rest for a later
 * turn.
 */
export function inTurn(clock: TurnClock, work: (isOver: () => boolean) => void): void {
  const startMs = nowOf(clock);
  const before = began.get(clock);
  const endMs = Math.max((before ?? startMs) + TURN_MS, startMs + LEAST_MS);
  if (before === undefined) began.set(clock, startMs);
  try {
    work(() => nowOf(clock) >= endMs);
  } finally {
    if (before === undefined) {
      const forget = (): unknown => began.delete(clock);
      if (nowOf(clock) - startMs < COUNTED_MS) forget();
      else clock.after(0, forget);
    }
  }
}

export class Turns {
  readonly #clock: TurnClock;
  readonly #within: (turn: () => void) => void;
  #work: Interruptible<void> | null = null;

  /**
   * `within` is called with each turn after the first, and must run it. This lets a caller do its own setup around a
   * turn.
   */
  constructor(clock: TurnClock, within: (turn: () => void) => void = (turn) => turn()) {
    this.#clock = clock;
    this.#within = within;
  }

  get isBusy(): boolean {
    return this.#work !== null;
  }

  /** Starts `work`, and abandons any unfinished earlier work. */
  start(work: Interruptible<void>): void {
    this.#work = work;
    this.#turn(work);
  }

  /** Abandons the unfinished work. */
  cancel(): void {
    this.#work = null;
  }

  #turn(work: Interruptible<void>): void {
    inTurn(this.#clock, (isOver) => {
      while (this.#work === work) {
        if (work.next().done === true) {
          if (this.#work === work) this.#work = null;
          return;
        }
        if (!isOver()) continue;
        this.#clock.after(0, () => this.#within(() => this.#turn(work)));
        return;
      }
    });
  }
}

/** Runs a generator to its end in turns, and resolves to its result. */
export function runInTurns<Result>(clock: TurnClock, task: Interruptible<Result>): Promise<Result> {
  return new Promise((resolve, reject) => {
    function* work(): Interruptible<void> {
      try {
        resolve(yield* task);
      } catch (error) {
        reject(error);
      }
    }
    new Turns(clock).start(work());
  });
}
