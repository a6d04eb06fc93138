/** Lists the parts of a node, and the context that the create-parts.ts of each folder uses to create them. */

import type { Proposed } from '#base/ports/ingest.ts';
import type { Command } from '#commands/command.ts';
import type { NodeId, Input } from '#raft/types.ts';
import type { Build } from '#state/reducers.ts';
import type { State } from '#state/state.ts';
import type { Admission } from './admission/admission.ts';
import type { AlertCapacity } from './admission/alert-capacity.ts';
import type { MemoryBudget } from './admission/memory-budget.ts';
import type { SeriesExpiry } from './admission/series-expiry.ts';
import type { LonePager } from './alone/lone-pager.ts';
import type { Announcement } from './cluster/announcement.ts';
import type { ClusterView } from './cluster/cluster-view.ts';
import type { Departures } from './cluster/departures.ts';
import type { FitnessWatch } from './cluster/fitness-watch.ts';
import type { Isolation } from './cluster/isolation.ts';
import type { LostData } from './cluster/lost-data.ts';
import type { MemberHealth } from './cluster/member-health.ts';
import type { Membership } from './cluster/membership.ts';
import type { PollerWatch } from './cluster/poller-watch.ts';
import type { Readiness } from './cluster/readiness.ts';
import type { ReducerFloor } from './cluster/reducer-floor.ts';
import type { RollbackCheck } from './cluster/rollback-check.ts';
import type { SilentMembers } from './cluster/silent-members.ts';
import type { UnlistedMembers } from './cluster/unlisted-members.ts';
import type { Upgrade } from './cluster/upgrade.ts';
import type { LinearizableReads } from './consensus/linearizable-reads.ts';
import type { Peers } from './consensus/peers.ts';
import type { RaftDriver } from './consensus/raft-driver.ts';
import type { ReadIndex } from './consensus/read-index.ts';
import type { StateMachine } from './consensus/state-machine.ts';
import type { Frame } from './consensus/wire.ts';
import type { Decider } from './delivery/decider.ts';
import type { Dispatcher } from './delivery/dispatcher.ts';
import type { Forwarder } from './delivery/forwarder.ts';
import type { ReceiverProbes } from './delivery/receiver-probes.ts';
import type { SenderAnnouncer } from './delivery/sender-announcer.ts';
import type { StatusPoller } from './delivery/status-poller.ts';
import type { EffectHandler } from './effects.ts';
import type { IncomingFrames } from './incoming-frames.ts';
import type { Leadership } from './leadership.ts';
import type { NodeModules, NodeOptions } from './options.ts';
import type { ProposalQueue } from './proposals/proposals.ts';
import type { LeadershipView } from './proposals/proposer-modules.ts';
import type { Proposer } from './proposals/proposer.ts';
import type { RememberedEnds } from './proposals/remembered-ends.ts';
import type { Requests } from './proposals/requests.ts';
import type { WaitingNames } from './proposals/waiting-names.ts';
import type { CatchUp } from './storage/catch-up.ts';
import type { Housekeeping } from './storage/housekeeping.ts';
import type { JournalFrames } from './storage/journal-frames.ts';
import type { LatestSnapshot } from './storage/latest-snapshot.ts';
import type { StartPoint } from './storage/restore.ts';
import type { LogTimeKeeper } from './time/log-time.ts';

/** Tells the parts whether the node is running, stopping or has failed. */
export interface NodeLifecycle extends Pick<LeadershipView, 'refusal' | 'tick'> {
  /** False once the node is stopping or has failed. */
  readonly isRunning: () => boolean;
  /** Whether the node has stopped or failed. The Raft core then gets no more inputs. */
  readonly isHalted: () => boolean;
  readonly fail: (error: Error) => void;
}

/** The parts of a node, in the order in which they are created. */
export interface NodeParts {
  readonly machine: StateMachine;
  readonly raft: RaftDriver;
  readonly cluster: ClusterView;
  readonly floor: ReducerFloor;
  readonly peers: Peers;
  readonly readIndex: ReadIndex;
  readonly linearizableReads: LinearizableReads;

  readonly logTime: LogTimeKeeper;

  readonly queue: ProposalQueue;
  readonly requests: Requests;
  readonly proposer: Proposer;

  readonly budget: MemoryBudget;
  readonly waitingNames: WaitingNames;
  readonly rememberedEnds: RememberedEnds;
  readonly admission: Admission;
  readonly alertCapacity: AlertCapacity;
  readonly seriesExpiry: SeriesExpiry;

  readonly probes: ReceiverProbes;
  readonly forwarder: Forwarder;
  readonly senderAnnouncer: SenderAnnouncer;
  readonly dispatcher: Dispatcher;
  readonly statusPoller: StatusPoller;
  readonly decider: Decider;

  readonly housekeeping: Housekeeping;
  readonly latestSnapshot: LatestSnapshot;
  readonly catchUp: CatchUp;

  readonly upgrade: Upgrade;
  readonly membership: Membership;
  readonly lostData: LostData;
  readonly rollbackCheck: RollbackCheck;
  readonly fitness: FitnessWatch;
  readonly health: MemberHealth;
  readonly silent: SilentMembers;
  readonly announcement: Announcement;
  readonly departures: Departures;
  readonly unlisted: UnlistedMembers;
  readonly readiness: Readiness;
  readonly isolation: Isolation;
  readonly pollers: PollerWatch;

  readonly lonePager: LonePager;
  readonly journalFrames: JournalFrames;
  readonly leadership: Leadership;
  readonly effects: EffectHandler;
  readonly incoming: IncomingFrames;
}

export interface PartsContext {
  readonly options: NodeOptions;
  readonly modules: NodeModules;
  readonly start: StartPoint;
  readonly snapshot: { readonly index: number; readonly root: string };
  readonly lifecycle: NodeLifecycle;
  readonly build: Build;
  readonly onFailure: (error: Error) => void;
  /** Gives access to parts that are created later. Constructors must not call this or the functions below. */
  readonly parts: () => NodeParts;
  readonly state: () => State;
  readonly step: (input: Input) => void;
  readonly proposeOwn: (commands: readonly Command[]) => Promise<Proposed>;
  readonly sendControl: (to: NodeId, frame: Frame) => void;
  /** Whether `node` is a member or the leader of the cluster. */
  readonly isKnown: (node: NodeId) => boolean;
}
