/** Declares what a node reports about itself, the members, its process and its monitors. */

export type Role = 'follower' | 'candidate' | 'leader' | 'learner';

/** The status of a node, for `tocsin status`, `/tocsin/v1/status` and the metrics. */
export interface NodeStatus {
  readonly name: string;
  readonly nodeId: string;
  readonly clusterId: string;
  /** Whether the node is a shadow, which makes all decisions but sends no notifications. */
  readonly shadow: boolean;
  readonly role: Role;
  readonly term: number;
  /** The leader's name, or null when none is known. */
  readonly leader: string | null;
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly snapshotIndex: number;
  /** Hex SHA-256 of the state at `snapshotIndex`. */
  readonly snapshotRoot: string;
  readonly startedAt: number;
  /** The size of the log on disk. */
  readonly logBytes: number;
  readonly upgrade: UpgradeStatus;
  readonly members: readonly MemberStatus[];
  /**
   * The forwarding targets to which the last announcement failed. Only the leader announces, so only the leader has
   * any.
   */
  readonly failedAnnouncements?: readonly FailedAnnouncement[];
  /** The `--cluster.label` of this node. Absent if it has none. */
  readonly clusterLabel?: string;
  /** Absent if no peer was refused recently. */
  readonly refusedPeers?: readonly RefusedPeer[];
}

/** A peer that this node has recently refused to join or to admit, or that has refused to admit this node. */
export interface RefusedPeer {
  readonly address: string;
  /** The reason, and what to do. */
  readonly problem: string;
}

/**
 * A target of `forward_configs` that did not accept the last announcement, and so would not notice if this cluster
 * died.
 */
export interface FailedAnnouncement {
  readonly integration: string;
  /** When the current run of failures began, in epoch milliseconds. */
  readonly since: number;
  readonly status: number;
  readonly detail: string;
}

export interface UpgradeStatus {
  /** The reducer version in force. */
  readonly reducerVersion: number;
  /** The highest reducer version that any member supports. */
  readonly availableVersion: number;
  /** True while an upgrade is not finalized, so members can still return to their earlier release. */
  readonly canGoBack: boolean;
  /**
   * When the upgrade will be finalized automatically. Null while it waits for a member, or if no upgrade is pending.
   */
  readonly finalizeAt: number | null;
  readonly waitingFor: readonly UpgradeObstacle[];
}

/** A member that keeps an upgrade from being finalized automatically. */
export interface UpgradeObstacle {
  readonly name: string;
  readonly nodeId: string;
  /** `manual` blocks only automatic finalization. An operator can still request it. */
  readonly reason: 'earlier-release' | 'unreachable' | 'manual';
  readonly message: string;
}

export interface MemberStatus {
  readonly name: string;
  readonly nodeId: string;
  readonly peerAddress: string;
  readonly httpAddress: string;
  readonly role: Role;
  /** Whether the member answers. Its `role` comes from the Raft configuration, and stays the same while it is down. */
  readonly health: 'up' | 'down' | 'unknown';
  /** How many entries the member lacks, according to the leader. Null if unknown. */
  readonly lag: number | null;
  /** The milliseconds since the leader last received a message from the member. Null if unknown. */
  readonly silentMs: number | null;
  /** Present while the member is away: it has no vote, and nothing waits for it. */
  readonly away?: Absence;
  /** How far the member's clock is ahead of this node's clock. Null if it has sent no recent frame. */
  readonly clockOffsetMs: number | null;
  /** The member's latest report of its fitness to lead. Null if there is none. */
  readonly fitness: FitnessReport | null;
  /** Present if the member runs with `--accounts`. That is unknown while `fitness` is null. */
  readonly hasAccounts?: true;
}

/** The times of a member that is away, in epoch milliseconds. */
export interface Absence {
  /** When the member fell silent. */
  readonly since: number;
  /** When the cluster removes the member, unless it has returned. */
  readonly forgetAt: number;
}

/** How well a member could work as the leader, by its own measurements. */
export interface Fitness {
  /** How long the member's disk takes to sync, in milliseconds. Null if it has not synced in the last 30 seconds. */
  readonly syncMs: number | null;
  /** The delay of the member's event loop, in milliseconds. */
  readonly lagMs: number;
  /** How many more file descriptors the member may open. Null if its system does not report that. */
  readonly descriptorsFree: number | null;
  /** The keys of the integrations to which the member recently could not connect. */
  readonly unreachable: readonly string[];
  /** The percentage of the member's heap that is in use. Null if unknown. */
  readonly heapPercent: number | null;
}

export interface FitnessReport extends Fitness {
  /** The milliseconds since the member sent this report. */
  readonly ageMs: number;
}

/** The problem that makes a leader unfit, so that it transfers leadership. */
export type TransferReason = 'receivers' | 'descriptors' | 'disk' | 'event loop';

/** Measurements of the process and its machine. The node reads them on every tick, so they must be cached in memory. */
export interface Vitals {
  /**
   * Returns how long the log's disk takes to sync, in milliseconds. Null if it has not synced in the last 30 seconds.
   */
  syncMs(): number | null;
  /** Returns how many more file descriptors may be opened. Null if the system does not report that. */
  descriptorsFree(): number | null;
  /** Returns the percentage of the heap limit that is in use. Null if the heap is not measured. */
  heapPercent(): number | null;
  /** Whether the process survives a heap that is somewhat over its limit. */
  readonly isHeapLimitSoft?: boolean;
  /** Whether a garbage collection is running to find out if the heap is full. */
  isMeasuringHeap?(): boolean;
  /**
   * Measures the heap for a rare decision that needs a fresh value. `now` includes garbage, and `collected` waits for
   * the next full collection.
   */
  measureHeap?(when: HeapMoment): Promise<HeapUse>;
}

export type HeapMoment = 'now' | 'collected';

export interface HeapUse {
  readonly usedPercent: number;
  readonly limitBytes: number;
}

/** The status of a monitor that this node runs. */
export interface MonitorReport {
  readonly name: string;
  readonly type: string;
  readonly polls: number;
  /** The number of failed polls. */
  readonly failures: number;
  /** Why the last poll failed, or null if it succeeded. */
  readonly problem: string | null;
  /** The invalid readings that were dropped since the monitor started, by reason. */
  readonly dropped: readonly DroppedOfMonitor[];
  /** Set if another monitor produces a series of the same name: that monitor, and the name. */
  readonly shared: { readonly monitor: string; readonly series: string } | null;
}

export interface DroppedOfMonitor {
  readonly reason: string;
  readonly count: number;
  /** The errors from the latest poll that had any. */
  readonly sample: string;
  /** When that poll ran, in epoch milliseconds. */
  readonly at: number;
}
