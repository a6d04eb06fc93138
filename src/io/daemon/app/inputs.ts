/**
 * Starts the sources of readings, which are carbon and the monitors, the reporting of lost readings, and the connections
 * over which people answer notifications.
 */

import { localTimeIn } from '#base/lib/time/zone.ts';
import type { NodeHandle } from '#base/ports/node.ts';
import type { Notifier } from '#base/ports/notifier.ts';
import type { MonitorReport } from '#base/ports/status.ts';
import type { Logger } from '#base/ports/system.ts';
import { VERSION } from '#base/version.ts';
import { runAnswers } from '../answers/run-answers.ts';
import type { NodeAddresses } from './addresses.ts';
import { bindCarbon, type CarbonModules } from './bind-carbon.ts';
import { startGraphite } from './graphite.ts';
import type { Instruments } from './instruments.ts';
import { reportLosses } from './loss-reports.ts';
import { runMonitors } from './monitoring.ts';
import type { DaemonOptions } from './options.ts';
import type { Cleanups } from './process/cleanups.ts';
import { realClock, realRandom } from './process/system-ports.ts';

export interface InputModules extends Pick<CarbonModules, 'config' | 'firstOpening'> {
  readonly addresses: NodeAddresses;
  readonly cleanups: Cleanups;
  readonly instruments: Instruments;
  readonly logger: Logger;
  readonly node: NodeHandle;
  readonly notifiers: ReadonlyMap<string, Notifier>;
  readonly externalUrl: () => string;
}

/** Returns a function that gives the status of the running monitors. */
export async function startInputs(
  options: DaemonOptions,
  modules: InputModules,
): Promise<() => readonly MonitorReport[]> {
  const { addresses, cleanups, externalUrl, instruments, logger, node, notifiers } = modules;
  const { ingestCounters, metrics } = instruments;
  const bound = await bindCarbon(options, { ...modules, ingestCounters });
  Object.assign(addresses.bound, bound);
  metrics.watch(node);
  metrics.watchDrops(() => ingestCounters.dropped);
  startGraphite(options, { clock: realClock, logger, metrics, cleanups });
  cleanups.add(
    'loss reports',
    reportLosses(options.name, { clock: realClock, node, dropped: () => ingestCounters.dropped }),
  );
  const monitors = runMonitors(node, {
    member: options.name,
    version: VERSION,
    lateAfterMs: options.lateAfterMs,
    carbon: addresses.bound.carbon,
    ingestCounters,
    logger,
  });
  metrics.watchMonitors(() => monitors.reports());
  cleanups.add('monitors', () => monitors.stop());
  if (!options.shadow) {
    const system = { logger, localTimeIn, clock: realClock, random: realRandom };
    cleanups.add('answers', runAnswers({ node, notifiers, externalUrl, ...system }));
  }
  return () => monitors.reports();
}
