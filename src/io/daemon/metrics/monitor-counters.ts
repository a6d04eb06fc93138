/**
 * Counters for each monitor that runs on this node. When a monitor is removed from the configuration, its series are
 * gone from the next scrape.
 */

import { Counter, type Registry } from 'prom-client';
import type { MonitorReport } from '#base/ports/status.ts';

export function monitorCounters(read: () => readonly MonitorReport[], registers: Registry[]): void {
  new Counter({
    name: 'tocsin_monitor_polls_total',
    help: 'Polls of a monitor since it started on this node, by result.',
    labelNames: ['monitor', 'result'],
    registers,
    collect() {
      this.reset();
      for (const { name: monitor, polls, failures } of read()) {
        this.inc({ monitor, result: 'failed' }, failures);
        this.inc({ monitor, result: 'ok' }, polls - failures);
      }
    },
  });
  new Counter({
    name: 'tocsin_monitor_observations_dropped_total',
    help: 'Readings in monitor responses that could not be evaluated, by reason.',
    labelNames: ['monitor', 'reason'],
    registers,
    collect() {
      this.reset();
      for (const { name: monitor, dropped } of read()) {
        for (const { count, reason } of dropped) this.inc({ monitor, reason }, count);
      }
    },
  });
}
