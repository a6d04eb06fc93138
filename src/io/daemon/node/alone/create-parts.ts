/** Creates the part that pages while the member has no majority. */

import { LogLimiter } from '#base/lib/log-limiter.ts';
import type { AlonePorts } from '#base/ports/alone.ts';
import type { Proposed } from '#base/ports/ingest.ts';
import type { LogTime } from '#base/ports/node.ts';
import type { Command } from '#commands/command.ts';
import { isShadowCluster } from '#log/cluster-id.ts';
import { calendarsOf, deciderOptionsOf } from '../delivery/create-parts.ts';
import type { NodeParts, PartsContext } from '../parts.ts';
import { HandOver } from './hand-over.ts';
import { LonePager } from './lone-pager.ts';
import { Records } from './records.ts';

/** The ports of a node that has none. Such a node never pages alone. */
const NO_PORTS: AlonePorts = {
  askMember: () => Promise.resolve(null),
  records: { read: () => Promise.resolve(''), write: () => Promise.resolve() },
};

export function createLonePager(
  context: PartsContext,
  earlier: Pick<
    NodeParts,
    'admission' | 'budget' | 'cluster' | 'isolation' | 'logTime' | 'machine' | 'requests'
  >,
): LonePager {
  const { build, modules, options, parts, state } = context;
  const { admission, budget, cluster, isolation, logTime, machine, requests } = earlier;
  const { askMember, records: file } = modules.alone ?? NO_PORTS;
  const { clusterId, nodeId } = modules.log.identity;
  const time = (): LogTime => logTime.time(machine.appliedAt);
  const propose = (commands: readonly Command[]): Promise<Proposed> => admission.admit(commands);
  const seriesId = (name: string): number => machine.seriesId(name);
  const limiter = new LogLimiter(modules);
  const isOn =
    modules.alone !== undefined && options.needsMajority !== true && !isShadowCluster(clusterId);
  return new LonePager(
    { ...deciderOptionsOf(context), clusterId, nodeId, externalUrl: options.externalUrl, isOn },
    {
      ...modules,
      ...calendarsOf(modules, logTime),
      askMember,
      budget,
      build,
      cluster,
      machine,
      time,
      records: new Records(options.name, { ...modules, file, propose }),
      handOver: new HandOver(options.name, { ...modules, state, seriesId, time, propose }),
      queueBytesMax: options.queueBytesMax ?? Infinity,
      clientOffsetMs: () => logTime.clientOffsetMs(),
      hasLeader: () => parts().leadership.leader !== null,
      isReady: () => parts().leadership.isReady(),
      isRemoved: () => isolation.isRemoved(),
      rememberedRefreshes: () => parts().rememberedEnds.refreshes(),
      waitingCommands: () => requests.waitingCommands(),
      onRefused: (limit, count) => modules.observer.refused?.(limit, count),
      onError: (error) => {
        const text = error instanceof Error ? error.stack : String(error);
        limiter.error('paging alone failed; the node goes on', { error: text });
      },
    },
  );
}
