/** The port through which the HTTP server queries the history. */

import type { PreviewQuery } from '../ports/preview.ts';

export interface HistoryQuery {
  /** Path and query of a GET, without the prefix of the server. */
  readonly url: string;
  /** Only for the preview of a check. It ends at the entry and the log time of the state from which it was made. */
  readonly preview?: PreviewQuery & { readonly index: number; readonly now: number };
}

export type HistoryAnswer =
  | {
      readonly ok: true;
      readonly status: number;
      readonly headers: Readonly<Record<string, string>>;
      readonly body: ReadableStream<Uint8Array>;
    }
  /** There was no answer: the queue was full, or it took too long. */
  | { readonly ok: false; readonly status: 429 | 503; readonly message: string };

export interface History {
  /** Never rejects. `gone` is aborted when the client disconnects. */
  ask(query: HistoryQuery, gone: AbortSignal): Promise<HistoryAnswer>;
}
