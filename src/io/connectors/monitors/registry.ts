/**
 * The types of polling monitors of this build. The configuration reader takes their schemas from
 * here, and `monitors.ts` runs them.
 */

import type { Monitor } from '#commands/config/config.ts';
import { graphiteMonitor } from './graphite/graphite-monitor.ts';
import { hostMonitor } from './host/host-monitor.ts';
import { httpMonitor } from './http/http-monitor.ts';
import type { MonitorType } from './monitor-type.ts';
import { prometheusMonitor } from './prometheus/prometheus-monitor.ts';
import { tcpMonitor } from './tcp/tcp-monitor.ts';

/** Error messages list the types in this order. */
export const MONITOR_TYPES: Readonly<Record<Monitor['type'], MonitorType>> = {
  http: httpMonitor,
  graphite: graphiteMonitor,
  host: hostMonitor,
  prometheus: prometheusMonitor,
  tcp: tcpMonitor,
};
