/** A machine of a simulated cluster: its build, its disks, and its witness. */

import type { Effect } from '../../src/raft/types.ts';
import type { AppliedEntry } from '../../src/io/ports/node.ts';
import type { TransferReason } from '../../src/io/ports/status.ts';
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

/** Notified of everything that processes do, at the time. */
export interface Witness {
  started(host: Host): void;
  effect(host: Host, effect: Effect): void;
  applied(host: Host, entry: AppliedEntry): void;
  /** A leader has found a fitter member. */
  transferring(host: Host, reason: TransferReason): void;
  logged(host: Host, level: 'info' | 'warn' | 'error', message: string): void;
  /** A process failed. */
  failed(host: Host, error: Error): void;
  /** A process refused to start. */
  refused(host: Host, error: Error): void;
}

/**
 * The parts of a data folder that can be restored from an older copy, each alone or all together.
 */
export const FOLDER_PARTS = ['log', 'ballot', 'identity', 'acknowledged', 'snapshots'] as const;
export type FolderPart = (typeof FOLDER_PARTS)[number];

/** A copy of the data folder of a node at one time. */
export interface FolderCopy {
  readonly nodeId: string;
  /** The log directory without the vote record. */
  readonly log: ReadonlyMap<string, Uint8Array>;
  readonly ballot: ReadonlyMap<string, Uint8Array>;
  /** `node.json`, and its copy in the directory `acknowledged`. */
  readonly identity: Pick<Host, 'starts' | 'hasOthers'>;
  readonly acknowledged: ReadonlyMap<string, Uint8Array>;
  readonly snapshots: SimulatedDatabase;
}

/** A machine, with or without a process. */
export interface Host {
  readonly name: string;
  /** It changes when the disk is wiped. */
  nodeId: string;
  disk: SimulatedDisk;
  /** The directory next to the log, with the copies of the durable mark and the vote record. */
  witnessDisk: SimulatedDisk;
  /** The database of its snapshot store. */
  snapshots: SimulatedDatabase;
  clock: VirtualClock;
  process: Process | null;
  isStarting: boolean;
  trouble: DiskTrouble;
  /** The state of its connections to receivers. */
  way: Way;
  /** File descriptors that its process may still open. */
  descriptorsFree: number;
  /** How full the heap of its process is; not known when left out. */
  heapPercent?: number;
  /** Syncs that were slow, and notifications that could not be sent, so far. */
  troubles: number;
  /** Its build, as an index in the list of builds. */
  build: number;
  /** When it got that build, in simulated time. */
  installedAtMs: number;
  /** Starts so far, as `node.json` has them; incarnations count them. */
  starts: number;
  /**
   * Whether its node was one of several members at its last report; kept when the disk is wiped.
   */
  hasOthers: boolean;
  /** Whether files of its present node were ever restored from a copy. */
  wasPutBack: boolean;
  /** Whether its node belongs to the cluster, or creates it, so that it may be started. */
  isAdmitted: boolean;
  /** Whether its first node creates the cluster. */
  readonly founds: boolean;
  /** Whether its present node created the cluster. */
  isFounder: boolean;
}
