/** The port through which inputs pass commands and readings to the node. */

import type { Command } from '#commands/command.ts';
import type { Observe } from '#commands/input/observe.ts';

/**
 * The result of a proposal. With the error code `indeterminate`, the proposal may be in the log. With any other code,
 * it is not.
 */
export type Proposed =
  | { readonly ok: true; readonly index: number; readonly at: number }
  | {
      readonly ok: false;
      readonly code:
        | 'busy'
        | 'stopping'
        | 'failed'
        | 'malformed'
        | 'not-leader'
        | 'indeterminate'
        /** The state has reached a limit, which the message names. */
        | 'over-limit'
        /** A member has too little memory left. */
        | 'memory';
      readonly message: string;
      /** If set, only this many alerts or readings were refused, and all others are committed. */
      readonly leftOut?: number;
    };

/** Accepts commands and readings from inputs. */
export interface Ingest {
  /** Returns the id of a series in this node's state, or -1 if the name is unknown. */
  seriesId(name: string): number;
  /**
   * Returns how many times series have been forgotten in this node's state. Ids are reused, so an id is valid only in a
   * command of the generation in which it was looked up.
   */
  seriesGeneration(): number;
  /**
   * Commits commands. Resolves after they are on disk and applied here. Never rejects. A push that only extends firing
   * alerts may be answered sooner, from memory (docs/internals/adr/0051).
   */
  propose(commands: readonly Command[]): Promise<Proposed>;
  /**
   * Takes input of a request that has already been refused. It is not stored, but a member without a majority may page for it.
   * Resolves to false if the member has no use for such input.
   */
  overhear?(command: Command): Promise<boolean>;
  /**
   * Accepts readings from a source that does not wait for a result, such as carbon or a monitor. Each reading either
   * reaches the log or is reported to `lost`, possibly much later, so that the caller can count and log it. Returns
   * false if no reading was accepted. A malformed reading does not affect the others.
   */
  offer(readings: Observe, lost: OnReadingsLost): boolean;
  /** Returns which readings may wait before they are offered. Returns null if none may, because the node is not ready. */
  waitRule?(): WaitRule | null;
}

/** Says which readings may wait until a second after the rule was made. */
export interface WaitRule {
  /** The log index of the state when the rule was made. `mayWait` always uses the newest state. */
  readonly index: number;
  /** False if the node knows of input or entries that the state lacks. They may change the answers. */
  readonly isCurrent: boolean;
  /** Whether there are other members, to which a sender could send its next readings. */
  readonly isCluster: boolean;
  /** `id` is negative for a new series. `time` is the timestamp of the reading, or `NO_TIME`. */
  mayWait(id: number, value: number, time: number): boolean;
}

/** Readings that were offered and lost. */
export interface LostReadings {
  /** Why the readings were lost. With `indeterminate`, they may still be in the log. */
  readonly code: Extract<Proposed, { ok: false }>['code'];
  readonly count: number;
  /** A string for the process log: one of the readings, or an explanation. */
  readonly sample: string;
}

/** Receives the report of lost readings. Must not throw. */
export type OnReadingsLost = (lost: LostReadings) => void;
