/** The messages between the node and its history thread. */

import type { HistoryQuery } from '../../http/history-port.ts';
import type { NodeStatus } from '../../ports/status.ts';

/** What the thread is given when it starts. */
export interface HistorySettings {
  readonly dataDirectory: string;
  readonly classicNames: boolean;
  readonly version: string;
  /** Where rollups of readings are kept, and how much they may take. */
  readonly rollupFolder: string;
  readonly rollupBytesMax: number;
}

/** The last applied entry at the time of the query: nothing after it is shown. */
export interface Present {
  readonly appliedIndex: number;
  readonly appliedAt: number;
  /** Log time. */
  readonly now: number;
  /** How far the believed clock is ahead of it. */
  readonly offsetMs: number;
  readonly status: NodeStatus;
  /** What notifications link to where the configuration names no external URL. */
  readonly externalUrl: string;
}

export type ToThread =
  | {
      readonly kind: 'ask';
      readonly query: HistoryQuery;
      readonly present: Present;
      /**
       * One shared number, set to 1 when the query is cancelled; the thread can read it during a
       * computation.
       */
      readonly cancelled: Int32Array;
    }
  /** Requests the next part of the answer. */
  | { readonly kind: 'more' };

export type FromThread =
  | {
      readonly kind: 'head';
      readonly status: number;
      readonly headers: Readonly<Record<string, string>>;
    }
  | { readonly kind: 'piece'; readonly bytes: Uint8Array }
  | { readonly kind: 'end' };
