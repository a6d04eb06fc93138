/**
 * Counters of the monitors that run on this node, by name.
 *
 * Promise: a monitor that was removed from the configuration is missing from the next scrape.
 */

import { Counter, type Registry } from 'prom-client';
import type { MonitorReport } from '../ports/status.ts';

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
