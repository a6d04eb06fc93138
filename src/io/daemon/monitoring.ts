/**
 * Runs the monitors of the active configuration, on the leader: so each series has one
 * source, whichever member leads. A new leader starts the monitors after the previous one has
 * stopped them.
 */

import { asyncScheduler } from 'rxjs';
import type { Monitor } from '../../commands/config.ts';
import { checksOf, checksOfSeries } from '../../projections/match/checks.ts';
import type { IngestCounters } from '../monitors/ingest-counters.ts';
import { Monitors } from '../monitors/monitors.ts';
import { parseAddress } from '../net/addresses.ts';
import type { NodeHandle } from '../ports/node.ts';
import type { MonitorReport } from '../ports/status.ts';
import type { Logger } from '../ports/system.ts';
import { senderClock } from './sender-clock.ts';
import { realClock, realRandom } from './process/system-ports.ts';

export interface MonitoringOptions {
  readonly version: string;
  /** Where this node listens for carbon lines, as HOST:PORT. */
  readonly carbon: string;
  readonly lateAfterMs: number;
  readonly ingestCounters: IngestCounters;
  readonly logger: Logger;
}

const NONE: readonly Monitor[] = [];

/** Follows the configuration and the leadership until it is stopped. */
export function runMonitors(
  node: NodeHandle,
  { carbon, lateAfterMs, ingestCounters, logger, version }: MonitoringOptions,
): { reports(): readonly MonitorReport[]; stop(): Promise<void> } {
  const { host = '', port = 0 } = parseAddress(carbon) ?? {};
  const monitors = new Monitors(
    { version, carbon: { host: reachable(host), port }, lateAfterMs },
    {
      clock: senderClock(node, realClock),
      conditionsOf: (series) => {
        const { config, facts } = node.view().state;
        return checksOfSeries(checksOf(config, facts), series).map(({ check }) => check.condition);
      },
      ingest: node,
      ingestCounters,
      logger,
      random: realRandom,
      scheduler: asyncScheduler,
    },
  );
  let running = NONE;
  const unfollow = node.onApplied(({ state }) => {
    const wanted = (node.isServing() ? state.config?.command.config.monitors : undefined) ?? NONE;
    if (wanted === running) return;
    running = wanted;
    monitors.apply(wanted);
  });
  return {
    reports: () => monitors.reports(),
    async stop() {
      unfollow();
      monitors.stop();
    },
  };
}

/** The address to which to connect for a listener on all addresses. */
function reachable(host: string): string {
  if (host === '0.0.0.0') return '127.0.0.1';
  return host === '::' ? '::1' : host;
}
