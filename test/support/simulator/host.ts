/** Declares the types for a host of a simulated cluster, and for the witness that observes its processes. */

import type { AppliedEntry } from '../../../src/io/base/ports/node.ts';
import type { TransferReason } from '../../../src/io/base/ports/status.ts';
import type { Effect } from '../../../src/raft/types.ts';
import type { Process } from './process.ts';
import type { Way } from './receivers.ts';
import type { SimulatedDatabase } from './simulated-database.ts';
import type { DiskFault, DiskOperation, SimulatedDisk } from './simulated-disk.ts';
import type { VirtualClock } from './virtual-clock.ts';

/** The usual limit of file descriptors of a process. */
export const DESCRIPTORS = 1_024;
/** Faults and delays of a disk. */
export interface DiskTrouble {
  /** Duration of an operation in milliseconds. */
  readonly takesMs?: (operation: DiskOperation) => number;
  readonly fault?: (operation: DiskOperation) => DiskFault | undefined;
}

/** An observer that is called synchronously for everything that processes do. */
export interface Witness {
  started(host: Host): void;
  effect(host: Host, effect: Effect): void;
  applied(host: Host, entry: AppliedEntry): void;
  /** Called when a leader begins to transfer leadership to a healthier member. */
  transferring(host: Host, reason: TransferReason): void;
  /** Called when a member has answered the refreshes of `count` alerts from memory. */
  remembered?(host: Host, count: number): void;
  logged(host: Host, level: 'info' | 'warn' | 'error', message: string): void;
  /** Called when a running process has failed. */
  failed(host: Host, error: Error): void;
  /** Called when a process has refused to start. */
  refused(host: Host, error: Error): void;
}

/** The parts of a data directory that can be restored from an older copy, either separately or all together. */
export const FOLDER_PARTS = ['log', 'ballot', 'identity', 'acknowledged', 'snapshots'] as const;
export type FolderPart = (typeof FOLDER_PARTS)[number];

/** A copy of the data folder of a node at one time. */
export interface FolderCopy {
  readonly nodeId: string;
  /** The log directory without the vote record. */
  readonly log: ReadonlyMap<string, Uint8Array>;
  readonly ballot: ReadonlyMap<string, Uint8Array>;
  /** The contents of `node.json`, and of its copy in the directory `acknowledged`. */
  readonly identity: Pick<Host, 'starts' | 'hasOthers'>;
  readonly acknowledged: ReadonlyMap<string, Uint8Array>;
  readonly snapshots: SimulatedDatabase;
}

/** A machine, with or without a process. */
export interface Host {
  readonly name: string;
  /** The id of the host's current node. It changes when the disk is wiped. */
  nodeId: string;
  disk: SimulatedDisk;
  /** The directory next to the log, with the copies of the durable mark and the vote record. */
  witnessDisk: SimulatedDisk;
  /** The database of the snapshot store. */
  snapshots: SimulatedDatabase;
  clock: VirtualClock;
  process: Process | null;
  isStarting: boolean;
  trouble: DiskTrouble;
  /** Whether the host's connections to receivers work. */
  way: Way;
  /** The number of file descriptors that the process may still open. */
  descriptorsFree: number;
  /** How full the heap of the process is. If it is unset, the cluster's `heap` option applies. */
  heapPercent?: number;
  /** The number of slow syncs and of notifications that could not be sent, so far. */
  troubles: number;
  /** The installed build, as an index into the list of builds. */
  build: number;
  /** When the build was installed, in simulated time. */
  installedAtMs: number;
  /** The number of starts so far, as recorded in `node.json`. The incarnation is derived from it. */
  starts: number;
  /** Whether the node last reported that its cluster has other members. */
  hasOthers: boolean;
  /** Whether files of the current node were ever restored from a copy. */
  wasPutBack: boolean;
  /** Whether the node may be started, because it belongs to the cluster or creates it. */
  isAdmitted: boolean;
  /** Whether the host's first node creates the cluster. */
  readonly founds: boolean;
  /** Whether the host's current node created the cluster. */
  isFounder: boolean;
}
