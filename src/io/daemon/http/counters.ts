/** The port through which the HTTP server reports to the node's metrics. */

import type { ClosingReason, LimitName, RefusalReason } from './limits.ts';

export type IntakeResult = 'accepted' | 'invalid' | 'over-limit' | 'unavailable' | 'unknown-key';

/** The events and values that only the HTTP server can observe. */
export interface HttpCounters {
  /** Counts valid pushed alerts. `resolvedCount` of them are resolved. */
  readonly alertsReceived: (count: number, resolvedCount: number) => void;
  readonly alertsInvalid: (count: number) => void;
  /** Counts a request to an intake. `intake` is null if the request has no known key. */
  readonly intakeRequest: (intake: string | null, result: IntakeResult) => void;
  readonly readingsDropped: (
    reason: 'refused' | 'not-committed' | 'late' | 'max-series' | 'memory' | 'other-shard',
    count: number,
  ) => void;
  /** Counts a request, or a part of one, that was rejected or truncated because of a limit. */
  readonly overLimit: (limit: LimitName) => void;
  /** Sets the total size of the request bodies in progress, which `HTTP_LIMITS.bytesInFlight` limits. */
  readonly bytesInFlight: (bytes: number) => void;
  /** Sets the number of clients of the event stream, which `HTTP_LIMITS.eventClients` limits. */
  readonly eventStreams: (count: number) => void;
  readonly connectionsOpen: (count: number) => void;
  readonly connectionRefused: (reason: RefusalReason) => void;
  /** Counts a connection, or an HTTP/2 stream, that the server closed before its client did. */
  readonly connectionClosed: (reason: ClosingReason) => void;
}
