/**
 * Measures the lag of the event loop. Check this metric first when a node is slow or loses leadership.
 *
 * The lag is the delay of the node's Raft ticks. A separate timer would wake an idle process more often.
 */

import { createHistogram } from 'node:perf_hooks';
import { Gauge, type Registry } from 'prom-client';

const US_PER_MS = 1e3;
const US_PER_SECOND = 1e6;

/** Returns a function that records the delay of a tick in milliseconds. */
export function eventLoopLag(registers: Registry[]): (lateMs: number) => void {
  // The histogram holds microseconds, and rejects values below 1.
  const lags = createHistogram();
  new Gauge({
    name: 'tocsin_event_loop_lag_seconds',
    help: 'Event loop lag since the last scrape, by percentile.',
    labelNames: ['percentile'],
    registers,
    collect() {
      for (const percentile of [50, 99, 100]) {
        const lagUs = lags.count === 0 ? 0 : lags.percentile(percentile);
        this.set({ percentile }, lagUs / US_PER_SECOND);
      }
      lags.reset();
    },
  });
  return (lateMs) => lags.record(Math.max(1, Math.round(lateMs * US_PER_MS)));
}
