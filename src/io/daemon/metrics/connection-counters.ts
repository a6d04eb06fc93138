/** Metrics of the HTTP port: its connections, event streams and history queries. */

import type { MetricSet } from './metric-set.ts';

const HISTORY_RESULTS = ['answered', 'refused', 'given up'] as const;

/**
 * The result of a history query. `refused` means that it failed or that too many were waiting. `given up` means that
 * the client stopped waiting.
 */
export type HistoryResult = (typeof HISTORY_RESULTS)[number];

export interface ConnectionReasons {
  readonly refused: readonly string[];
  readonly closed: readonly string[];
}

export function connectionCounters(reasons: ConnectionReasons, metrics: MetricSet) {
  const refused = metrics.counter(
    'tocsin_http_connections_refused_total',
    'Rejected connections to the HTTP port, by reason.',
    { reason: reasons.refused },
  );
  const closed = metrics.counter(
    'tocsin_http_connections_closed_total',
    'HTTP connections and HTTP/2 streams closed by this node, by reason.',
    { reason: reasons.closed },
  );
  const open = metrics.gauge(
    'tocsin_http_connections',
    'Open connections to the HTTP port; the limit is 1,024 plus 64 reserved.',
  );
  const eventStreams = metrics.gauge(
    'tocsin_http_event_streams',
    'Clients subscribed to /tocsin/v1/events; the limit is 512.',
  );
  const history = metrics.counter('tocsin_history_questions_total', 'History queries, by result.', {
    result: HISTORY_RESULTS,
  });
  return { refused, closed, open, eventStreams, history };
}
