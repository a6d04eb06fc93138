/** Declares the messages between the node and its history thread. */

import type { ManifestHead } from '#base/ports/snapshots.ts';
import type { NodeStatus } from '#base/ports/status.ts';
import type { EntryPosition } from '#replay/journal/chunks.ts';
import type { HistoryQuery } from '../../http/history-port.ts';

/** The path of the background query that fills a hole of the journal. No HTTP route leads to it. */
export const REBUILD_PATH = '/journal/rebuild';
/** The path of the background query that verifies a segment of the older log. No HTTP route leads to it either. */
export const SEGMENT_PATH = '/older-log/segment';
/** The path of the same query for a segment of the former log. */
export const FORMER_PATH = '/older-log/former';

/** The settings that the thread gets when it starts. */
export interface HistorySettings {
  readonly dataDirectory: string;
  readonly classicNames: boolean;
  readonly version: string;
}

/** The node's position at the time of a query. Nothing after the applied entry is shown. */
export interface Present {
  readonly appliedIndex: number;
  readonly appliedAt: number;
  /** The current log time. */
  readonly now: number;
  /** How far the believed clock is ahead of log time. */
  readonly offsetMs: number;
  /** True if the node has no leader, or has not caught up with its leader. */
  readonly isBehind?: boolean;
  readonly status: NodeStatus;
  /** The base URL for links in notifications, used if the configuration sets none. */
  readonly externalUrl: string;
  /** The node's snapshots, oldest first. If undefined, the thread lists them itself. */
  readonly manifests?: readonly ManifestHead[] | undefined;
}

/** Returns the node's last applied entry if the cluster may have committed later entries, and otherwise undefined. */
export function behindOf({
  appliedAt,
  appliedIndex,
  isBehind,
}: Present): EntryPosition | undefined {
  return isBehind === true ? { index: appliedIndex, at: appliedAt } : undefined;
}

/** In both directions, `id` names the query that a message belongs to. A later query has a higher id. */
export type ToThread =
  | {
      readonly kind: 'ask';
      readonly id: number;
      readonly query: HistoryQuery;
      readonly present: Present;
      /**
       * A flag in shared memory, set to 1 when the query is cancelled. The thread can read it in the middle of a
       * computation.
       */
      readonly cancelled: Int32Array;
      /** Another flag in shared memory. The thread sets it to 1 at each checkpoint of the query, and the node resets it. */
      readonly hasWorked: Int32Array;
    }
  /** Requests the next part of the answer. */
  | { readonly kind: 'more'; readonly id: number };

export type FromThread =
  | {
      readonly kind: 'head';
      readonly id: number;
      readonly status: number;
      readonly headers: Readonly<Record<string, string>>;
    }
  | { readonly kind: 'piece'; readonly id: number; readonly bytes: Uint8Array }
  /** `error` says why the answer is incomplete. */
  | { readonly kind: 'end'; readonly id: number; readonly error?: string };
