/** Metrics of the HTTP port: its connections, event streams and history queries. */

import { Counter, Gauge, type Registry } from 'prom-client';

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

export function connectionCounters(reasons: ConnectionReasons, registers: Registry[]) {
  const refused = new Counter({
    name: 'tocsin_http_connections_refused_total',
    help: 'Rejected connections to the HTTP port, by reason.',
    labelNames: ['reason'],
    registers,
  });
  for (const reason of reasons.refused) refused.inc({ reason }, 0);
  const closed = new Counter({
    name: 'tocsin_http_connections_closed_total',
    help: 'HTTP connections and HTTP/2 streams closed by this node, by reason.',
    labelNames: ['reason'],
    registers,
  });
  for (const reason of reasons.closed) closed.inc({ reason }, 0);
  const open = new Gauge({
    name: 'tocsin_http_connections',
    help: 'Open connections to the HTTP port; the limit is 1,024 plus 64 reserved.',
    registers,
  });
  const eventStreams = new Gauge({
    name: 'tocsin_http_event_streams',
    help: 'Clients subscribed to /tocsin/v1/events; the limit is 512.',
    registers,
  });
  const history = new Counter({
    name: 'tocsin_history_questions_total',
    help: 'History queries, by result.',
    labelNames: ['result'],
    registers,
  });
  for (const result of HISTORY_RESULTS) history.inc({ result }, 0);
  return { refused, closed, open, eventStreams, history };
}
