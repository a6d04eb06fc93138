/** Creates the parts that take, announce and transfer snapshots. */

import type { NodeParts, PartsContext } from '../parts.ts';
import { CatchUp } from './catch-up.ts';
import { Housekeeping } from './housekeeping.ts';
import { LatestSnapshot } from './latest-snapshot.ts';

export function createStorage(
  context: PartsContext,
  earlier: Pick<NodeParts, 'cluster' | 'logTime' | 'machine' | 'peers'>,
): Pick<NodeParts, 'housekeeping' | 'latestSnapshot' | 'catchUp'> {
  const { modules, onFailure, options, parts, sendControl, snapshot, start, step } = context;
  const { cluster, logTime, machine, peers } = earlier;
  const housekeeping = new Housekeeping(
    options,
    {
      ...modules,
      // Ages are measured in log time, because snapshots are stamped with it.
      clock: logTime.clock,
      view: () => machine.view(),
      keptView: () => machine.keptView(),
      configAt: () => cluster.configApplied(),
      onSnapshot: (index, root, readings) => latestSnapshot.taken(index, root, readings),
      // From now on, members that lack the dropped entries get a snapshot instead.
      onPrune: (index) => step({ type: 'compacted', index }),
      onFailure,
    },
    { snapshotIndex: snapshot.index, at: start.appliedAt },
  );
  const latestSnapshot = new LatestSnapshot(snapshot, {
    clock: modules.clock,
    catchUpMs: options.catchUpMs ?? 0,
    step,
    others: () => cluster.others(),
    leader: () => parts().leadership.leader,
    send: sendControl,
    onFailure,
  });
  const catchUp = new CatchUp({
    ...modules,
    clusterId: modules.log.identity.clusterId,
    send: (to, frame) => peers.send(to, frame, 'bulk'),
    step,
    appliedIndex: () => machine.appliedIndex,
    heapPercent: () => modules.vitals.heapPercent(),
    onUnreadable: (index) => {
      latestSnapshot.unreadable(index);
      housekeeping.replace(index);
    },
    onFailure,
  });
  return { housekeeping, latestSnapshot, catchUp };
}
