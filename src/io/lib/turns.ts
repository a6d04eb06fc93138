/**
 * Runs long work in turns: heartbeats, votes and all other work of the node run between them.
 *
 * Promise: a turn ends after {@link TURN_MS} and one step, for all kinds of work together. Work
 * that fits into one turn is done when `start` returns.
 */

import type { Steps } from '../../projections/store/steps.ts';
import type { Clock } from '../ports/system.ts';

/** How long all work together may block the event loop between two polls of the sockets. */
const TURN_MS = 20;
/** The time that each kind of work always gets, however long the others took. */
const LEAST_MS = 4;
/**
 * Shorter work is not counted, so that an idle node does not have to wake up to reset the counter.
 */
const COUNTED_MS = 2;

type TurnClock = Pick<Clock, 'after' | 'computedMs' | 'monotonicMs'>;

/** The start of the first work since the event loop last ran other tasks. */
const began = new WeakMap<TurnClock, number>();

function nowOf(clock: TurnClock): number {
  return clock.computedMs?.() ?? clock.monotonicMs();
}

/**
 * Begins to measure the preparation of some work. The result begins the budget of the work itself,
 * and gives a function that says whether it is used up. The budget is one turn, or as long as the
 * preparation took, which therefore takes at most half of the time if it is repeated.
 */
export function budgetAfterPreparing(clock: TurnClock): () => () => boolean {
  const preparingMs = nowOf(clock);
  return () => {
    const startMs = nowOf(clock);
    const endMs = startMs + Math.max(TURN_MS, startMs - preparingMs);
    return () => nowOf(clock) >= endMs;
  };
}

/**
 * Does a part of long work, until `isOver` returns true; the rest is for another turn of the event
 * loop.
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
  #work: Steps<void> | null = null;

  /** `within` wraps each turn after the first, for callers that have to prepare for one. */
  constructor(clock: TurnClock, within: (turn: () => void) => void = (turn) => turn()) {
    this.#clock = clock;
    this.#within = within;
  }

  get isBusy(): boolean {
    return this.#work !== null;
  }

  /** Starts work; earlier unfinished work is not continued. */
  start(work: Steps<void>): void {
    this.#work = work;
    this.#turn(work);
  }

  /** Stops the unfinished work. */
  cancel(): void {
    this.#work = null;
  }

  #turn(work: Steps<void>): void {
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

/** Runs all steps in turns, for a caller that waits for the result. */
export function finishedInTurns<Result>(clock: TurnClock, steps: Steps<Result>): Promise<Result> {
  return new Promise((resolve, reject) => {
    function* work(): Steps<void> {
      try {
        resolve(yield* steps);
      } catch (error) {
        reject(error);
      }
    }
    new Turns(clock).start(work());
  });
}
