/** The port through which the HTTP server queries the history. */

import type { PreviewQuery } from '#base/ports/preview.ts';

export interface HistoryQuery {
  /** The path and query of the request, without the server's prefix. */
  readonly url: string;
  /** The unparsed body of the request. Only a what-if has a body. */
  readonly body?: Uint8Array;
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
  /** Set if the query may wait for its turn without a time limit, because its client gets signs of life meanwhile. */
  readonly isPatient?: true;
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

/** A query is `stuck` if it has its turn, but has done no work for some time. */
export type QueryState = 'waiting' | 'working' | 'stuck';

export interface History {
  /**
   * Runs a query. Never rejects. The caller aborts `gone` when the client disconnects.
   *
   * With `onState`, the caller follows the state of the query, and the query may take as long as it keeps working.
   */
  ask(
    query: HistoryQuery,
    gone: AbortSignal,
    onState?: (state: QueryState) => void,
  ): Promise<HistoryAnswer>;
}
