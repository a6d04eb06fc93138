/** Creates the Raft driver, the state machine, and the parts that track the other members. */

import { actorOf } from '#commands/actor.ts';
import { ClusterView } from '../cluster/cluster-view.ts';
import { ReducerFloor } from '../cluster/reducer-floor.ts';
import type { NodeParts, PartsContext } from '../parts.ts';
import { LinearizableReads } from './linearizable-reads.ts';
import { Peers } from './peers.ts';
import { RaftDriver } from './raft-driver.ts';
import { ReadIndex } from './read-index.ts';
import { StateMachine } from './state-machine.ts';

export function createConsensus(
  context: PartsContext,
): Pick<
  NodeParts,
  'machine' | 'raft' | 'cluster' | 'floor' | 'peers' | 'readIndex' | 'linearizableReads'
> {
  const { build, isKnown, lifecycle, modules, onFailure, options, parts, start, state } = context;
  const { identity } = modules.log;
  const { incarnation, name } = options;
  const machine = new StateMachine(build, start, {
    ...modules,
    advanceTo: (at) => parts().logTime.clock.advanceTo(at),
  });
  const raft = new RaftDriver(start.restored, {
    ...modules,
    queueBytesMax: context.options.queueBytesMax,
    handle: (effect) => parts().effects.handle(effect),
    pointOf: (index) => parts().effects.pointOf(index),
    isHalted: lifecycle.isHalted,
    onFailure,
  });
  const cluster = new ClusterView(
    { nodeId: identity.nodeId, name },
    {
      ...modules,
      raft,
      state,
      appliedIndex: () => machine.appliedIndex,
      addresses: () => parts().membership.others(),
    },
  );
  const readIndex = new ReadIndex(raft);
  const floor = new ReducerFloor({
    ...modules,
    build,
    cluster,
    state,
    raft: () => raft.status(),
    isLeader: () => parts().leadership.isLeader(),
    hasCaughtUp: () => parts().leadership.hasCaughtUp(),
    askToLead: () =>
      parts().membership.ask({
        op: 'transfer',
        node: identity.nodeId,
        actor: actorOf('node', name),
      }),
  });
  const peers = new Peers(
    { ...identity, incarnation },
    { ...modules, isKnown, maySend: (to, frame) => floor.maySend(to, frame) },
  );
  const linearizableReads = new LinearizableReads({
    clock: modules.clock,
    readIndex: (limitMs) => readIndex.ask(modules.clock, limitMs),
    view: () => machine.view(),
    onApplied: (listener) => machine.onApplied(listener),
    hasLeader: () => raft.status().leader !== null,
    isFloorReached: () => floor.isReached(),
    refusal: lifecycle.refusal,
  });
  return { machine, raft, cluster, floor, peers, readIndex, linearizableReads };
}
