/** Creates the parts that manage the members and watch their health. */

import { isHarmless } from '../admission/reloads.ts';
import type { NodeParts, PartsContext } from '../parts.ts';
import { Announcement } from './announcement.ts';
import { FitnessWatch } from './fitness-watch.ts';
import { LostData } from './lost-data.ts';
import { MemberHealth } from './member-health.ts';
import { Membership } from './membership.ts';
import { RollbackCheck } from './rollback-check.ts';
import { SilentMembers } from './silent-members.ts';
import { Upgrade } from './upgrade.ts';

export function createCluster(
  context: PartsContext,
  {
    admission,
    cluster,
    machine,
    peers,
    probes,
    proposer,
    raft,
  }: Pick<
    NodeParts,
    'admission' | 'cluster' | 'machine' | 'peers' | 'probes' | 'proposer' | 'raft'
  >,
): Pick<
  NodeParts,
  | 'upgrade'
  | 'membership'
  | 'lostData'
  | 'rollbackCheck'
  | 'fitness'
  | 'health'
  | 'silent'
  | 'announcement'
> {
  const { build, modules, onFailure, options, parts, proposeOwn, sendControl, start, state, step } =
    context;
  const { clock, log, transport } = modules;
  const { nodeId } = log.identity;
  const { incarnation, name } = options;
  const isConnected = (node: string): boolean => transport.framesLevel(node) !== null;
  const health = new MemberHealth(options.tickMs, {
    clock,
    raft: () => raft.status(),
    heardAtMs: (node) => peers.heardAtMs(node),
    isConnected,
    send: sendControl,
  });
  const hasList = (): boolean => modules.peerList?.()?.isWanted === true;
  const silent = new SilentMembers(options, {
    clock,
    raft: () => raft.status(),
    silenceMs: (node) => health.silenceMs(node),
    hasList,
  });
  const upgrade = new Upgrade(options, {
    ...modules,
    nodeId,
    build,
    state,
    ready: () => parts().leadership.isReady(),
    others: () => cluster.others().filter((node) => !silent.isAway(node)),
    nameOf: (node) => cluster.nameOf(node),
    framesLevel: (node) => transport.framesLevel(node),
    send: sendControl,
    propose: (commands) => proposer.propose(commands),
  });
  const membership = new Membership(
    { nodeId, name, incarnation },
    {
      ...modules,
      state,
      raft: () => raft.status(),
      isLeading: () => parts().leadership.isLeading(),
      propose: proposeOwn,
      change: (changes, expectedIndex) => proposer.changeConfig(changes, expectedIndex),
      transfer: (to) => parts().leadership.transfer(to),
      send: sendControl,
      setPeers: (addresses) => transport.setPeers(addresses),
      onOthers: () => cluster.notifyMembers(),
      isLeaving: (node) => parts().departures.isLeaving(node),
      hasList,
      silent,
      isUp: (node) => health.contactOf(node).health === 'up',
      switchReducers: () => upgrade.switchIfDue(),
    },
  );
  const lostData = new LostData({
    ...modules,
    raft,
    cluster,
    appliedIndex: () => machine.appliedIndex,
    onFailure,
  });
  const { damaged: isDamaged = false, hardState, lastIndex } = start.restored;
  const rollbackCheck = new RollbackCheck(
    { incarnation, start: { term: hardState.term, index: lastIndex }, isDamaged },
    {
      others: () => cluster.others(),
      otherVoters: () => cluster.otherVoters(),
      isConnected,
      heldAsLeader: () => lostData.heldAsLeader(),
      send: sendControl,
      onRolledBack: (position, by) => lostData.onRolledBack(position, by),
      onOver: () => step({ type: 'recovered' }),
    },
  );
  const fitness = new FitnessWatch(options, {
    ...modules,
    probes,
    raft: () => raft.status(),
    leads: () => parts().leadership.isServing(),
    others: () => cluster.others(),
    nameOf: (node) => cluster.nameOf(node),
    isConnected,
    send: sendControl,
    transfer: (to) => parts().leadership.transfer(to),
  });
  const announcement = new Announcement(options, {
    nodeId,
    build,
    state,
    ready: () => parts().leadership.isReady(),
    isOnlyVoter: () => cluster.otherVoters().length === 0,
    isHarmless: (config) => isHarmless(config, state(), options.configuration.refusalOf),
    propose: (commands) => admission.admit(commands),
  });
  return { upgrade, membership, lostData, rollbackCheck, fitness, health, silent, announcement };
}
