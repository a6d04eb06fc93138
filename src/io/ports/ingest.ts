/** The port through which inputs pass commands and readings to the node. */

import type { Command } from '../../commands/command.ts';
import type { Observe } from '../../commands/observe.ts';

/**
 * The error of a proposal. `indeterminate`: the proposal may be in the log. All others: it is not
 * in the log.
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
        /** The state has reached a limit; the message names it. */
        | 'over-limit'
        /** A member has too little memory left. */
        | 'memory';
      readonly message: string;
      /** Set if only so many alerts or readings were refused, and all others are committed. */
      readonly leftOut?: number;
    };

/** Accepts commands and readings from inputs. */
export interface Ingest {
  /** The id of a series according to the log that this node has applied, or -1. */
  seriesId(name: string): number;
  /**
   * How often series were forgotten, according to the log that this node has applied. An id is
   * valid only in a command of the generation in which it was looked up.
   */
  seriesGeneration(): number;
  /** Commits commands. Resolves after they are on disk and applied here. Never rejects. */
  propose(commands: readonly Command[]): Promise<Proposed>;
  /**
   * Accepts readings whose sender does not wait for a result (carbon, monitors). Each of them is
   * eventually in the log, or `lost` is called for it, possibly much later, so that the caller can
   * count and log it. Returns false when no reading was accepted. A malformed reading does not
   * affect the others.
   */
  offer(readings: Observe, lost: OnReadingsLost): boolean;
}

/** Readings that were offered and lost. */
export interface LostReadings {
  /** Why; `indeterminate` means that they may still be in the log. */
  readonly code: Extract<Proposed, { ok: false }>['code'];
  readonly count: number;
  /** Text for the log: one of the readings, or a sentence. */
  readonly sample: string;
}

/** Must not throw. */
export type OnReadingsLost = (lost: LostReadings) => void;
