/** The port through which the HTTP server queries the history. */

import type { PreviewQuery } from '../../base/ports/preview.ts';

export interface HistoryQuery {
  /** The path and query of a GET request, without the server's prefix. */
  readonly url: string;
  /**
   * Set only for the preview of a check. `index` and `now` are the log index and log time of the state for which the
   * preview was requested, and the preview ends there.
   */
  readonly preview?: PreviewQuery & { readonly index: number; readonly now: number };
  /**
   * Marks work that the node asks for itself. Such a query has the lowest priority and a longer time limit, and the
   * metrics do not count it.
   */
  readonly isBackground?: boolean;
  /** Set if the client has the scope `admin`. It is no part of `url`, because the client writes the query of `url`. */
  readonly isAdmin?: true;
  /** The last applied entry when the query arrived. The answer ends there. By default, it ends where its work begins. */
  readonly until?: { readonly appliedIndex: number; readonly appliedAt: number };
}

export type HistoryAnswer =
  | {
      readonly ok: true;
      readonly status: number;
      readonly headers: Readonly<Record<string, string>>;
      readonly body: ReadableStream<Uint8Array>;
    }
  /** The query got no answer, because the queue was full or the query timed out. */
  | { readonly ok: false; readonly status: 429 | 503; readonly message: string };

export interface History {
  /** Runs a query. Never rejects. The caller aborts `gone` when the client disconnects. */
  ask(query: HistoryQuery, gone: AbortSignal): Promise<HistoryAnswer>;
}
