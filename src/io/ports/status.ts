/** What a node reports about itself, its members, its process and its monitors. */

export type Role = 'follower' | 'candidate' | 'leader' | 'learner';

/** The status of a node, for `tocsin status`, `/tocsin/v1/status` and the metrics. */
export interface NodeStatus {
  readonly name: string;
  readonly nodeId: string;
  readonly clusterId: string;
  /** Whether it decides everything but sends no notifications. */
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
  /** Only the leader announces. */
  readonly failedAnnouncements?: readonly FailedAnnouncement[];
  /** The `--cluster.label` of this node; absent without one. */
  readonly clusterLabel?: string;
  /** Absent without any. */
  readonly refusedPeers?: readonly RefusedPeer[];
}

/** A peer that this node has recently refused to join or to admit, or that has refused to admit this node. */
export interface RefusedPeer {
  readonly address: string;
  /** The reason, and what to do. */
  readonly problem: string;
}

/** A target of `forward_configs` that has not taken the last announcement, and so would not notice the death of this cluster. */
export interface FailedAnnouncement {
  readonly integration: string;
  /** Epoch milliseconds of the first failure in a row. */
  readonly since: number;
  readonly status: number;
  readonly detail: string;
}

export interface UpgradeStatus {
  /** The reducer version in force. */
  readonly reducerVersion: number;
  /** The highest one that a member supports. */
  readonly availableVersion: number;
  /** Whether an upgrade is not finalized, so that members can return to their earlier release. */
  readonly canGoBack: boolean;
  /** When it is finalized without a request; null while it waits for a member, or is not pending. */
  readonly finalizeAt: number | null;
  readonly waitingFor: readonly UpgradeObstacle[];
}

/** A member because of which an upgrade is not finalized automatically. */
export interface UpgradeObstacle {
  readonly name: string;
  readonly nodeId: string;
  /** `manual` does not prevent a request. */
  readonly reason: 'earlier-release' | 'unreachable' | 'manual';
  readonly message: string;
}

export interface MemberStatus {
  readonly name: string;
  readonly nodeId: string;
  readonly peerAddress: string;
  readonly httpAddress: string;
  readonly role: Role;
  /** Whether it answers; its role is that of the configuration, also while it is down. */
  readonly health: 'up' | 'down' | 'unknown';
  /** Entries that it lacks, according to the leader; null where that is unknown. */
  readonly lag: number | null;
  /** Milliseconds since the leader received a message of it; null where that is unknown. */
  readonly silentMs: number | null;
  /** How far its clock is ahead of this node's; null without a recent frame. */
  readonly clockOffsetMs: number | null;
  /** Its last report of its fitness to lead; null where that is unknown. */
  readonly fitness: FitnessReport | null;
}

/** How well a member could work as the leader, by its own measurements. */
export interface Fitness {
  /**
   * The duration of syncs of its disk, in milliseconds; null without one in the last 30 seconds.
   */
  readonly syncMs: number | null;
  /** The delay of its event loop, in milliseconds. */
  readonly lagMs: number;
  /** File descriptors that it may still open; null where the system does not report them. */
  readonly descriptorsFree: number | null;
  /** Keys of integrations to which it recently could not connect. */
  readonly unreachable: readonly string[];
  /** The used part of its heap in percent; null when it is unknown. */
  readonly heapPercent: number | null;
}

export interface FitnessReport extends Fitness {
  /** Milliseconds since the member reported it. */
  readonly ageMs: number;
}

/** The problem that prevents a leader from working, so that another member replaces it. */
export type TransferReason = 'receivers' | 'descriptors' | 'disk' | 'event loop';

/**
 * Measurements of the process and its machine. The node reads them at every tick, so they come from
 * memory.
 */
export interface Vitals {
  /**
   * The duration of syncs of the log's disk, in milliseconds; null without one in the last 30
   * seconds.
   */
  syncMs(): number | null;
  /** File descriptors that may still be opened; null where the system does not report them. */
  descriptorsFree(): number | null;
  /** The used part of the heap's limit in percent; null when it is not measured. */
  heapPercent(): number | null;
  /** Whether the process survives a heap that is somewhat over its limit. */
  readonly isHeapLimitSoft?: boolean;
  /** Whether the heap may be full, which a collection in progress will show. */
  isMeasuringHeap?(): boolean;
  /** The used part for a rare decision that must not rest on an old figure: with garbage, or after the next full collection. */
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
  /** Failed polls. */
  readonly failures: number;
  /** Why the last poll failed; null when it did not. */
  readonly problem: string | null;
  /** Invalid readings in answers since the monitor was started. */
  readonly dropped: readonly DroppedOfMonitor[];
  /** Another monitor with a series of the same name, and that name. */
  readonly shared: { readonly monitor: string; readonly series: string } | null;
}

export interface DroppedOfMonitor {
  readonly reason: string;
  readonly count: number;
  /** The faults of the last poll that had some. */
  readonly sample: string;
  /** When that was, in epoch milliseconds. */
  readonly at: number;
}
