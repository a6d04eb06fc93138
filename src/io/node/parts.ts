/**
 * Creates the parts of a node and connects them. The parts refer to each other: one that is created
 * later is called through a closure, and nothing is called before all exist.
 */

import type { Command } from '../../commands/command.ts';
import { sendLimits } from '../../projections/next-commands.ts';
import { readableCommands } from '../../projections/readable-commands.ts';
import { THIS_BUILD } from '../../projections/reducers.ts';
import { hasRule } from '../../projections/rules.ts';
import type { State } from '../../projections/state.ts';
import type { NodeId } from '../../raft/types.ts';
import type { Proposed } from '../ports/ingest.ts';
import { AlertRoom } from './admission/alert-room.ts';
import { Announcement } from './cluster/announcement.ts';
import { BreachRoom } from './admission/breach-room.ts';
import { CatchUp } from './storage/catch-up.ts';
import { ClusterView } from './cluster/cluster-view.ts';
import { Decider } from './delivery/decider.ts';
import { EffectHandler } from './effects.ts';
import { FitnessWatch } from './cluster/fitness-watch.ts';
import { Housekeeping } from './storage/housekeeping.ts';
import { IncomingFrames } from './incoming-frames.ts';
import { LatestSnapshot } from './storage/latest-snapshot.ts';
import { Leadership } from './leadership.ts';
import { LogTimeKeeper } from './time/log-time.ts';
import { LostData } from './cluster/lost-data.ts';
import { MemberHealth } from './cluster/member-health.ts';
import { Membership } from './cluster/membership.ts';
import { MemoryWatch, type MemberHeap } from './admission/memory-watch.ts';
import type { NodeModules, NodeOptions } from './options.ts';
import { Peers } from './consensus/peers.ts';
import { ProposalQueue, waitingBytesMaxFor } from './proposals/proposals.ts';
import type { LeadershipView } from './proposals/proposer-modules.ts';
import { Proposer } from './proposals/proposer.ts';
import { RaftDriver } from './consensus/raft-driver.ts';
import { ReadIndex } from './consensus/read-index.ts';
import { ReceiverProbes } from './delivery/receiver-probes.ts';
import type { StartPoint } from './storage/restore.ts';
import { ReloadAdmission } from './admission/reload-admission.ts';
import { RollbackCheck } from './cluster/rollback-check.ts';
import { Sender } from './delivery/sender.ts';
import { SeriesExpiry } from './admission/series-expiry.ts';
import { StateAdmission } from './admission/state-admission.ts';
import { StateMachine } from './consensus/state-machine.ts';
import { WaitingNames } from './proposals/waiting-names.ts';
import type { Frame } from './consensus/wire.ts';

/** The phase of the node, as its parts need it. */
export interface NodeCourse extends Pick<LeadershipView, 'refusal' | 'tick'> {
  /** Whether the node neither stops nor has failed. */
  readonly isRunning: () => boolean;
  /** Whether the node has stopped or failed: consensus is not stepped any more. */
  readonly isHalted: () => boolean;
  readonly fail: (error: Error) => void;
}

export interface NodeParts {
  readonly raft: RaftDriver;
  readonly machine: StateMachine;
  readonly cluster: ClusterView;
  readonly peers: Peers;
  readonly logTime: LogTimeKeeper;
  readonly proposer: Proposer;
  readonly sender: Sender;
  readonly decider: Decider;
  readonly housekeeping: Housekeeping;
  readonly latestSnapshot: LatestSnapshot;
  readonly catchUp: CatchUp;
  readonly membership: Membership;
  readonly rollbackCheck: RollbackCheck;
  readonly fitness: FitnessWatch;
  readonly health: MemberHealth;
  readonly announcement: Announcement;
  readonly leadership: Leadership;
  readonly readIndex: ReadIndex;
  readonly incoming: IncomingFrames;
  readonly seriesExpiry: SeriesExpiry;
  readonly memory: MemoryWatch;
  readonly breachRoom: BreachRoom;
  readonly alertRoom: AlertRoom;
  readonly waitingNames: WaitingNames;
  readonly admission: StateAdmission;
}

export function makeParts(
  options: NodeOptions,
  modules: NodeModules,
  {
    start,
    snapshot,
  }: {
    readonly start: StartPoint;
    readonly snapshot: { readonly index: number; readonly root: string };
  },
  course: NodeCourse,
): NodeParts {
  const { clock, log, transport } = modules;
  const { nodeId } = log.identity;
  const { incarnation, name } = options;
  const build = options.build ?? THIS_BUILD;
  const { fail: onFailure } = course;
  const state = (): State => machine.state;
  const proposeOwn = (commands: readonly Command[]): Promise<Proposed> =>
    proposer.proposeOwn(commands);
  const machine: StateMachine = new StateMachine(build, start, {
    ...modules,
    advanceTo: (at) => logTime.clock.advanceTo(at),
  });
  const raft: RaftDriver = new RaftDriver(start.restored, {
    ...modules,
    handle: (effect) => effects.handle(effect),
    pointOf: (index) => effects.pointOf(index),
    isHalted: course.isHalted,
    onFailure,
  });
  const step = raft.step.bind(raft);
  const cluster: ClusterView = new ClusterView(
    { nodeId, name },
    {
      ...modules,
      raft,
      state,
      appliedIndex: () => machine.appliedIndex,
      addresses: () => membership.others(),
    },
  );
  const isKnown = (node: NodeId): boolean => node === leadership.leader || cluster.isKnown(node);
  const self = { ...log.identity, incarnation };
  const peers = new Peers(self, { ...modules, isKnown });
  const logTime: LogTimeKeeper = new LogTimeKeeper(name, start.appliedAt, {
    ...modules,
    peers,
    cluster,
    state,
    step,
    proposeOwn,
  });
  const queue = new ProposalQueue(waitingBytesMaxFor(options.retentionBytes));
  const proposer: Proposer = new Proposer(self, {
    queue,
    clock,
    build,
    gapDetector: logTime.gaps,
    offsetMs: () => logTime.clientOffsetMs(),
    leadership: {
      refusal: course.refusal,
      isLeader: () => leadership.isLeader(),
      isLeading: () => leadership.isLeading(),
      leader: () => leadership.leader,
      isCluster: () => cluster.isCluster(),
      tick: course.tick,
    },
    keepDecoded: (data, batch) => machine.keepDecoded(data, batch),
    nextIndex: () => raft.status().lastIndex + 1,
    step,
    newRef: () => raft.newRef(),
    send: (to, frame, channel) => peers.send(to, frame, channel),
  });
  const waitingNames = new WaitingNames({
    seriesId: (series) => machine.seriesId(series),
    seriesGeneration: () => machine.seriesGeneration(),
    offer: (readings, lost, settled) => admission.enqueue(readings, lost, settled),
  });
  const heapBytes = async (): Promise<number | null> =>
    (await modules.vitals.measureHeap?.('now'))?.limitBytes ?? null;
  const breachRoom: BreachRoom = new BreachRoom({
    clock,
    state,
    watchers: (checks) => machine.watchers(checks),
    heapBytes,
    heapPercent: () => modules.vitals.heapPercent(),
    onFull: () => admission.breachesFillMemory(),
  });
  machine.onApplied(() => breachRoom.applied());
  const reloads = new ReloadAdmission({
    clock,
    state,
    heap: async (when) => (await modules.vitals.measureHeap?.(when)) ?? null,
    othersPercent: () => memory.othersPercent(),
    breaches: () => breachRoom.bytes(),
    propose: (commands) => proposer.propose(readableCommands(machine.state, commands)),
  });
  const admission: StateAdmission = new StateAdmission({
    queue,
    clock,
    state,
    time: () => logTime.time(machine.appliedAt),
    seriesId: (series) => machine.seriesId(series),
    memory: () => memory.pressure,
    takeBreachRoom: (names) => breachRoom.take(names),
    isCutting: () => housekeeping.isCutting(),
    propose: (commands) => reloads.propose(commands),
    offer: (readings, lost) => waitingNames.offer(readings, lost),
    enqueue: (readings, lost, settled) => proposer.offer(readings, lost, settled),
    onRefused: (limit, count) => modules.observer.refused?.(limit, count),
  });
  const propose = admission.propose.bind(admission);
  /**
   * Records the outcome of an attempt, here or through the present leader. Each outcome is its own
   * proposal, so that a refused one does not affect the others; those of one turn share an entry.
   */
  const report = async (outcome: Command): Promise<void> => {
    const result = await proposer.proposeOwn(readableCommands(machine.state, [outcome]));
    if (!result.ok && result.code !== 'stopping') await propose([outcome]);
  };
  const probes = new ReceiverProbes({ ...modules, state });
  const sender = new Sender(
    { node: name, clusterId: log.identity.clusterId, externalUrl: options.externalUrl },
    {
      ...modules,
      state,
      confirmLeadership: () => leadership.confirm(),
      report: (outcomes) => {
        for (const outcome of outcomes) void report(outcome);
        // The next attempts go into the same entry.
        decider.wake();
      },
      onConnect: (integration, isConnected) => probes.note(integration, isConnected),
    },
  );
  const decider: Decider = new Decider(
    {
      node: options.name,
      senders: new Set(modules.notifiers.keys()),
      limits: sendLimits(options.sendConcurrency, options.sendsMax),
      onOmitted: (count) => modules.observer.omitted?.('group-size', count),
    },
    {
      ...modules,
      state,
      sender,
      // Calendars use the believed clock.
      localTimeIn: (at, zone) => modules.localTimeIn(at + logTime.clock.offsetMs(), zone),
      appliedAt: () => machine.appliedAt,
      now: () => logTime.clock.now(),
      propose: (commands, attempts) => leadership.proposeConfirming(commands, attempts),
    },
  );
  const housekeeping = new Housekeeping(
    options,
    {
      ...modules,
      // Retention uses log time, so that a step of the wall clock does not drop history.
      clock: logTime.clock,
      view: () => machine.view(),
      configAt: () => cluster.configApplied(),
      onSnapshot: (index, root) => latestSnapshot.taken(index, root),
      // Members that lack the dropped entries get a snapshot from now on.
      onCut: (index) => step({ type: 'compacted', index }),
      onFailure,
    },
    { snapshotIndex: snapshot.index, at: start.appliedAt },
  );
  const sendControl = (to: NodeId, frame: Frame): void => peers.send(to, frame, 'control');
  const latestSnapshot: LatestSnapshot = new LatestSnapshot(snapshot, {
    step,
    others: () => cluster.others(),
    leader: () => leadership.leader,
    send: sendControl,
    onFailure,
  });
  const catchUp = new CatchUp({
    ...modules,
    clusterId: log.identity.clusterId,
    send: (to, frame) => peers.send(to, frame, 'bulk'),
    step,
    appliedIndex: () => machine.appliedIndex,
    heapPercent: () => modules.vitals.heapPercent(),
    onUnreadable: (index) => housekeeping.replace(index),
    onFailure,
  });
  const membership: Membership = new Membership(
    { nodeId, name, incarnation, build },
    {
      ...modules,
      state,
      raft: () => raft.status(),
      isLeading: () => leadership.isLeading(),
      propose: proposeOwn,
      change: (changes, expectedIndex) => proposer.changeConfig(changes, expectedIndex),
      transfer: (to) => leadership.transfer(to),
      send: sendControl,
      setPeers: (addresses) => transport.setPeers(addresses),
      onOthers: () => cluster.notifyMembers(),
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
      framesLevel: (node) => transport.framesLevel(node),
      heldAsLeader: () => lostData.heldAsLeader(),
      send: sendControl,
      onRolledBack: (place, by) => lostData.onRolledBack(place, by),
      onOver: () => step({ type: 'recovered' }),
    },
  );
  const fitness = new FitnessWatch(options, {
    ...modules,
    probes,
    raft: () => raft.status(),
    leads: () => leadership.isServing(),
    others: () => cluster.others(),
    nameOf: (node) => cluster.nameOf(node),
    framesLevel: (node) => transport.framesLevel(node),
    send: sendControl,
    transfer: (to) => leadership.transfer(to),
    reportsHeap: () => hasRule(machine.state, 'stateLimits'),
  });
  const health = new MemberHealth(options.tickMs, {
    clock,
    raft: () => raft.status(),
    heardAtMs: (node) => peers.heardAtMs(node),
    framesLevel: (node) => transport.framesLevel(node),
    send: sendControl,
  });
  const memory: MemoryWatch = new MemoryWatch({
    logger: modules.logger,
    own: () => modules.vitals.heapPercent(),
    others: () =>
      cluster.otherVoters().flatMap((node): readonly MemberHeap[] => {
        const heapPercent = fitness.reportOf(node)?.heapPercent ?? null;
        return heapPercent === null ? [] : [{ name: cluster.nameOf(node), heapPercent }];
      }),
    voters: () => cluster.voters().length,
    onChange: () => {
      fitness.reportToAll();
      admission.memoryChanged();
    },
  });
  const alertRoom = new AlertRoom({
    clock,
    logger: modules.logger,
    state,
    heapBytes,
    freePercent: () => {
      const worstPercent = breachRoom.worstPercent();
      return worstPercent === null ? null : memory.freePercent(worstPercent);
    },
    propose: proposeOwn,
  });
  const seriesExpiry = new SeriesExpiry({
    state,
    isLeading: () => leadership.isLeading(),
    now: () => logTime.clock.now(),
    propose: proposeOwn,
  });
  const announcement = new Announcement(options, {
    nodeId,
    build,
    state,
    ready: () => leadership.isReady(),
    isHarmless: (config) => reloads.isHarmless(config),
    propose,
  });
  const readIndex = new ReadIndex(raft);
  const parts = { raft, readIndex, machine, cluster, peers, logTime, proposer, sender, decider };
  const leadership: Leadership = new Leadership(options, {
    ...modules,
    ...parts,
    nodeId,
    build,
    announcement,
    isRunning: course.isRunning,
    onFailure,
  });
  const more = { leadership, latestSnapshot, catchUp, membership, health };
  const effects: EffectHandler = new EffectHandler({
    ...parts,
    ...more,
    clock,
    logger: modules.logger,
    housekeeping,
    rollbackCheck,
    seriesExpiry,
    onHealed: () => lostData.onHealed(),
    onFailure,
  });
  const incoming = new IncomingFrames({ ...parts, ...more, fitness, rollbackCheck, isKnown });
  return {
    ...parts,
    ...more,
    housekeeping,
    rollbackCheck,
    fitness,
    announcement,
    incoming,
    seriesExpiry,
    memory,
    breachRoom,
    alertRoom,
    waitingNames,
    admission,
  };
}
