/**
 * Simulates a cluster: hosts with disks and clocks, a network between them, and receivers of notifications. Processes
 * start and end on the hosts, and each process finds the disk that the previous process left.
 *
 * The same seed and the same calls give the same run. The witness sees each action of a process before anything else
 * happens.
 */

import type { Command } from '../../../src/commands/command.ts';
import type { Config } from '../../../src/commands/config/config.ts';
import { SeededRandom } from '../../../src/io/base/lib/seeded-random.ts';
import type { AlonePorts } from '../../../src/io/base/ports/alone.ts';
import type { JoinRequest } from '../../../src/io/base/ports/membership.ts';
import type { Notifier } from '../../../src/io/base/ports/notifier.ts';
import type { Logger } from '../../../src/io/base/ports/system.ts';
import { SYNC_MS_MAX } from '../../../src/io/daemon/node/cluster/fitness.ts';
import { isEarlierStart } from '../../../src/io/daemon/node/storage/latest-start.ts';
import { emptyClusterId, isShadowCluster } from '../../../src/log/cluster-id.ts';
import { encodeBatch } from '../../../src/log/codec.ts';
import type { Digest } from '../../../src/log/disk.ts';
import { VOTE_RECORD_FILE } from '../../../src/log/vote-record.ts';
import type { LocalTimeIn } from '../../../src/projections/fold/alerting/muting/muting.ts';
import { get } from '../../../src/projections/fold/state/store/table.ts';
import {
  buildAt,
  FINALIZE_AFTER_MS,
  isBeforeFinalizing,
  NEWEST_BUILD,
  PREVIOUS_BUILD,
} from './builds.ts';
import type { SimulatedHeap } from './heap.ts';
import {
  DESCRIPTORS,
  FOLDER_PARTS,
  type FolderCopy,
  type FolderPart,
  type Host,
  type Witness,
} from './host.ts';
import { SimulatedNetwork } from './network.ts';
import { ACCOUNT_HOLDER } from './on-call/account-users.ts';
import { openSnapshots, startProcess, type Process } from './process.ts';
import {
  Receivers,
  FOLLOWED_TYPE,
  UPDATED_TYPE,
  type Answer,
  type ReceiversOptions,
} from './receivers.ts';
import { SimulatedDatabase } from './simulated-database.ts';
import {
  createSimulatedDisk,
  type DiskOperation,
  type Loss,
  type SimulatedDisk,
  type SimulatedDiskOptions,
} from './simulated-disk.ts';
import { VirtualClock } from './virtual-clock.ts';
import { VirtualTime } from './virtual-time.ts';

/** The wall-clock time at which every simulation begins. */
export const EPOCH_MS = Date.parse('2026-01-05T00:00:00Z');

const CLUSTER_ID = 'cluster-1';
const TICK_MS = 100;

export interface ClusterOptions {
  /** The heap of each member. By default, members do not measure their heap. */
  readonly heap?: SimulatedHeap | undefined;
  readonly seed: number;
  readonly clusterId?: string | undefined;
  /** Notifiers in addition to the notifiers of the simulated receivers. */
  readonly notifiers?: readonly Notifier[];
  readonly config: Config;
  readonly snapshotEntries: number;
  /** See `NodeOptions`. */
  readonly catchUpMs?: number;
  readonly forgetAfterMs?: number;
  readonly segmentBytesMax: number;
  /** The most bytes that a member's log and snapshots may use. By default there is no limit. */
  readonly retentionBytes?: number;
  /** The build of the first members. The default is the newest build. */
  readonly founder?: number;
  /** How receivers behave. By default, some are slow to connect, slow to answer, or fail at random. */
  readonly receivers?: ReceiversOptions;
  /** See {@link VirtualClock}. */
  readonly slowness?: number;
  /** Returns the ports with which a process pages alone. Without them, members page only with a majority. */
  readonly alone?: (host: Host) => AlonePorts;
}

export interface ClusterModules {
  readonly digest: Digest;
  readonly localTimeIn: LocalTimeIn;
  readonly witness: Witness;
}

export class SimulatedCluster {
  readonly time = new VirtualTime();
  readonly random: SeededRandom;
  readonly network: SimulatedNetwork;
  readonly receivers: Receivers;
  readonly hosts = new Map<string, Host>();
  readonly #options: ClusterOptions;
  readonly #modules: ClusterModules;
  readonly #configHash: string;
  readonly #nodeIds = new Set<string>();
  readonly #newHosts: SeededRandom;
  readonly founder: number;
  #isUpgrading = false;
  /** Hosts whose build was replaced while they were members. */
  readonly #upgraded = new Set<Host>();

  constructor(options: ClusterOptions, modules: ClusterModules) {
    this.#options = options;
    this.#modules = modules;
    this.founder = options.founder ?? NEWEST_BUILD;
    this.random = new SeededRandom(options.seed);
    this.#newHosts = new SeededRandom(options.seed ^ 0xb11d);
    this.network = new SimulatedNetwork({ random: this.random });
    const answerRandom = new SeededRandom(options.seed ^ 0x9e0);
    const connectRandom = new SeededRandom(options.seed ^ 0x3a7);
    const idleRandom = new SeededRandom(options.seed ^ 0x1d7e);
    const usual = {
      answer: () => answerOf(answerRandom),
      connectMs: () => connectMsOf(connectRandom),
      idleMs: () => idleMsOf(idleRandom),
    };
    this.receivers = new Receivers(options.receivers ?? usual, { time: this.time });
    const bytes = encodeBatch({ at: 0, commands: [this.#configCommand()] });
    this.#configHash = hex(modules.digest.sha256(bytes));
  }

  /** Whether no upgrade is under way: none has begun, or every host has the newest build. */
  isUpgraded(): boolean {
    return (
      !this.#isUpgrading || [...this.hosts.values()].every(({ build }) => build === NEWEST_BUILD)
    );
  }

  /** Returns the hosts with a running process that has not failed. */
  living(): readonly Host[] {
    return [...this.hosts.values()].filter(
      ({ process }) => process !== null && process.failures.length === 0,
    );
  }

  /** Whether one wrong clock would be outvoted, because there is a serving leader with at least three voters. */
  hasMajorityOfClocks(): boolean {
    return this.living().some(({ process }) => {
      return (
        process?.node.isServing() === true &&
        process.node.raftStatus().config.confState.voters.length > 2
      );
    });
  }

  /** Whether the cluster is listening for readings: it has a serving leader that is not frozen. */
  isListening(): boolean {
    return this.living().some(({ clock, process }) => {
      return process?.node.isServing() === true && !clock.isFrozen;
    });
  }

  /** Returns the true wall-clock time, without any jumps, in epoch milliseconds. */
  wallMs(): number {
    return EPOCH_MS + Math.floor(this.time.nowMs);
  }

  /** Adds a machine with an empty disk. */
  addHost(name: string, founds = false): Host {
    const host: Host = {
      name,
      nodeId: this.#freshNodeId(name),
      disk: createSimulatedDisk(),
      witnessDisk: createSimulatedDisk(),
      snapshots: new SimulatedDatabase(),
      clock: this.#newClock(EPOCH_MS),
      process: null,
      isStarting: false,
      trouble: {},
      way: 'open',
      descriptorsFree: DESCRIPTORS,
      troubles: 0,
      build: this.#buildOfNewHost(),
      installedAtMs: this.time.nowMs,
      starts: 0,
      hasOthers: false,
      wasPutBack: false,
      isAdmitted: founds,
      founds,
      isFounder: founds,
    };
    host.disk = createSimulatedDisk(this.#diskOptions(host));
    host.witnessDisk = createSimulatedDisk(this.#diskOptions(host));
    host.snapshots = new SimulatedDatabase(this.#databaseOptions(host));
    this.hosts.set(name, host);
    return host;
  }

  /** Starts the process of a host. If it refuses to start, the witness gets the reason. */
  async boot(host: Host): Promise<void> {
    if (host.process !== null || host.isStarting) return;
    host.isStarting = true;
    const { clock } = host;
    try {
      const process = await this.#start(host);
      // The process may have been killed, or the power cut, during the start.
      if (host.clock !== clock || clock.isKilled) return;
      host.process = process;
      this.#modules.witness.started(host);
    } catch (error) {
      if (host.clock === clock) this.#modules.witness.refused(host, error as Error);
    } finally {
      if (host.clock === clock) host.isStarting = false;
    }
  }

  async #start(host: Host): Promise<Process> {
    const { config, heap, retentionBytes = 1e12, segmentBytesMax, snapshotEntries } = this.#options;
    const { digest, localTimeIn, witness } = this.#modules;
    const { clock, hasOthers, isFounder, name, nodeId } = host;
    const { framesLevel, version, ...build } = buildAt(host.build);
    const command = this.#configCommand();
    // Make the number as large as on real nodes, whose incarnations start at the wall-clock time.
    const incarnation = EPOCH_MS + ++host.starts;
    const snapshots = await openSnapshots(host.snapshots, clock, build);
    return startProcess(
      {
        name,
        version,
        build,
        identity: { clusterId: this.#options.clusterId ?? CLUSTER_ID, nodeId },
        founds: isFounder,
        hasOthers,
        hasAccounts: config.receivers.some((each) => each.name === ACCOUNT_HOLDER),
        incarnation,
        tickMs: TICK_MS,
        startDelayMs: 0,
        finalizeInMs: host.installedAtMs + FINALIZE_AFTER_MS - this.time.nowMs,
        snapshotEntries,
        snapshotMs: 60_000,
        catchUpMs: this.#options.catchUpMs ?? 0,
        forgetAfterMs: this.#options.forgetAfterMs,
        retentionMs: 14 * 86_400_000,
        retentionBytes,
        segmentBytesMax,
        configuration: {
          hash: () => this.#configHash,
          commandFor: (state) => (state.config?.command.config === config ? null : command),
        },
      },
      {
        clock,
        random: new SeededRandom(this.random.next() * 2 ** 32),
        disk: host.disk,
        witnessDisk: host.witnessDisk,
        digest,
        snapshots,
        transport: this.network.join(nodeId, incarnation, clock, framesLevel),
        notifiers: ['webhook', UPDATED_TYPE, FOLLOWED_TYPE]
          .map((type) =>
            this.receivers.notifier(type, {
              clock,
              way: () => host.way,
              onFailing: () => host.troubles++,
            }),
          )
          .concat(this.#options.notifiers ?? []),
        alone: this.#options.alone?.(host),
        descriptorsFree: () => host.descriptorsFree,
        heapPercent: () => host.heapPercent ?? heap?.percentAt(this.time.nowMs),
        heapBytes: heap?.bytes,
        localTimeIn,
        logger: loggerOf(host, witness),
        observer: {
          appended: () => undefined,
          transferring: (reason) => witness.transferring(host, reason),
          remembered: (count) => witness.remembered?.(host, count),
          snapshotTaken: () => undefined,
          applied: (entry) => witness.applied(host, entry),
          carriedOut: (effect) => witness.effect(host, effect),
          membersChanged: (others) => {
            if (host.clock === clock) host.hasOthers = others.length > 0;
          },
        },
        onFailure: (error) => witness.failed(host, error),
      },
    );
  }

  /** Asks the member on `through` to admit the node of `host`, so that this node can be started. */
  async admit(host: Host, through: Host): Promise<void> {
    const { nodeId } = host;
    if (this.#isUpgrading && host.process === null) {
      // Install the newest build, because finalizing an upgrade does not wait for a node that is not a member yet.
      if (host.build < NEWEST_BUILD) this.install(host, NEWEST_BUILD);
      this.#upgraded.delete(host);
    }
    const answer = await through.process?.node.onJoin(candidateOf(host, this.#options.clusterId));
    if (answer?.ok === true && host.nodeId === nodeId) host.isAdmitted = true;
  }

  /** Whether `build` can be installed on a host without locking the host out of the cluster. */
  mayInstall(host: Host, build: number): boolean {
    if (build >= host.build) return build > host.build && !this.#hasUnknownOldMember();
    const isEarly = isBeforeFinalizing(this.time.nowMs - host.installedAtMs);
    // Downgrade only hosts that were upgraded as members. A host that was added later may have joined after finalizing.
    return (
      build === PREVIOUS_BUILD && this.founder === build && isEarly && this.#upgraded.has(host)
    );
  }

  /**
   * Whether a node of an old build has not announced itself yet. An upgraded leader would take it for the previous release,
   * and it would exit, like an old node that joins after the upgrade.
   */
  #hasUnknownOldMember(): boolean {
    const states = this.living().flatMap(({ process }) => process?.node.view().state ?? []);
    return [...this.hosts.values()].some(
      ({ build, nodeId }) =>
        build < PREVIOUS_BUILD && states.every(({ members }) => get(members, nodeId) === undefined),
    );
  }

  /** Sets the build of the next process of a host. */
  install(host: Host, build: number): void {
    host.build = build;
    host.installedAtMs = this.time.nowMs;
    this.#upgraded.add(host);
    this.#isUpgrading = true;
  }

  /** Simulates `kill -9`. The next process finds everything that was written, even if it was not synced. */
  kill(host: Host): void {
    this.#end(host, (disk, options) => disk.afterKill(options));
  }

  /** Simulates a power cut, which loses a part of the unsynced data. */
  powerCut(host: Host, loss: Loss): void {
    const { snapshots } = host;
    this.#end(host, (disk, options) => disk.afterPowerCut(loss, options));
    host.snapshots = snapshots.afterPowerCut(loss, this.#databaseOptions(host));
  }

  /** Copies the data folder of a host while its process runs. */
  copyOf({ disk, hasOthers, nodeId, snapshots, starts, witnessDisk }: Host): FolderCopy {
    const files = [...disk.files()];
    return {
      nodeId,
      log: new Map(files.filter(([name]) => name !== VOTE_RECORD_FILE)),
      ballot: new Map(files.filter(([name]) => name === VOTE_RECORD_FILE)),
      identity: { starts, hasOthers },
      acknowledged: witnessDisk.files(),
      snapshots: snapshots.afterKill(),
    };
  }

  /** Kills the process, and restores `parts` of the data directory from an earlier copy. */
  putBack(host: Host, copy: FolderCopy, parts: readonly FolderPart[] = FOLDER_PARTS): void {
    const isPutBack = new Set(parts);
    const now = this.copyOf(host);
    const log = isPutBack.has('log') ? copy.log : now.log;
    const ballot = isPutBack.has('ballot') ? copy.ballot : now.ballot;
    const isOfLogDisk = isPutBack.has('log') || isPutBack.has('ballot');
    this.#end(host, (disk, options) => {
      if (disk === host.disk && isOfLogDisk) {
        return createSimulatedDisk(options, new Map([...log, ...ballot]));
      }
      if (disk === host.witnessDisk && isPutBack.has('acknowledged')) {
        return createSimulatedDisk(options, copy.acknowledged);
      }
      return disk.afterKill(options);
    });
    const { nodeId } = host;
    const own = { nodeId, ...(isPutBack.has('identity') ? copy : now).identity };
    const kept = { nodeId, ...(isPutBack.has('acknowledged') ? copy : now).identity };
    const { hasOthers, starts } = isEarlierStart(own, kept) ? kept : own;
    Object.assign(host, { hasOthers, starts, wasPutBack: true });
    if (isPutBack.has('snapshots')) {
      host.snapshots = copy.snapshots.afterKill(this.#databaseOptions(host));
    }
  }

  /**
   * Kills the process and removes the witness files next to the log. An operator could do that, and the directory of an
   * earlier build lacks them too.
   */
  wipeWitness(host: Host): void {
    this.kill(host);
    host.witnessDisk = createSimulatedDisk(this.#diskOptions(host));
  }

  /** Gives the host a new, empty disk. Its next process is a new node with a new id. */
  wipe(host: Host): void {
    this.#end(host, (_, options) => createSimulatedDisk(options));
    host.snapshots = new SimulatedDatabase(this.#databaseOptions(host));
    host.nodeId = this.#freshNodeId(host.name);
    host.hasOthers = false;
    host.wasPutBack = false;
    host.isAdmitted = false;
    host.isFounder = false;
    host.build = this.#buildOfNewHost();
    host.starts = 0;
  }

  /** Switches a machine off permanently. */
  removeHost(host: Host): void {
    host.clock.kill();
    host.process = null;
    this.hosts.delete(host.name);
  }

  #end(
    host: Host,
    next: (disk: SimulatedDisk, options: SimulatedDiskOptions) => SimulatedDisk,
  ): void {
    const { clock } = host;
    clock.kill();
    host.process = null;
    host.isStarting = false;
    host.trouble = {};
    host.clock = this.#newClock(clock.now() - Math.floor(this.time.nowMs));
    host.disk = next(host.disk, this.#diskOptions(host));
    host.witnessDisk = next(host.witnessDisk, this.#diskOptions(host));
    host.snapshots = host.snapshots.afterKill(this.#databaseOptions(host));
  }

  /** Returns the build for a new host, which is the build of a random existing host. */
  #buildOfNewHost(): number {
    const builds = [...this.hosts.values()].map(({ build }) => build);
    return builds[Math.floor(this.#newHosts.next() * builds.length)] ?? this.founder;
  }

  /** Returns a node id that has never been used. */
  #freshNodeId(name: string): string {
    let nodeId = name;
    for (let i = 2; this.#nodeIds.has(nodeId); i++) nodeId = `${name}-${i}`;
    this.#nodeIds.add(nodeId);
    return nodeId;
  }

  #newClock(epochMs: number): VirtualClock {
    return new VirtualClock({ epochMs, slowness: this.#options.slowness ?? 0 }, this);
  }

  #diskOptions(host: Host): SimulatedDiskOptions {
    const { clock } = host;
    return {
      pace: (operation) => {
        const ms = host.trouble.takesMs?.(operation) ?? syncMs(operation);
        if (operation.kind === 'sync' && ms > SYNC_MS_MAX) host.troubles++;
        return ms === 0 ? undefined : clock.pause(ms);
      },
      fault: (operation) => host.trouble.fault?.(operation),
    };
  }

  /** Like `#diskOptions`, for the snapshot database. Its slow syncs are not counted in `host.troubles`. */
  #databaseOptions(host: Host): SimulatedDiskOptions {
    const { clock } = host;
    return {
      pace: (operation) => clock.pause(host.trouble.takesMs?.(operation) ?? syncMs(operation)),
      fault: (operation) => host.trouble.fault?.(operation),
    };
  }

  #configCommand(): Extract<Command, { kind: 'config' }> {
    const { config } = this.#options;
    return { kind: 'config', origin: 'tocsin.yml', source: '', externalUrl: null, config };
  }
}

/** Most receivers answer at once, some are slow, and some fail. */
function answerOf(answerRandom: SeededRandom): Answer {
  const isSlow = answerRandom.next() < 0.2;
  const afterMs = isSlow ? 1 + Math.floor(answerRandom.next() * 4_000) : 1;
  return { status: answerRandom.next() < 0.1 ? 503 : 200, afterMs };
}

/** Most connections are fast; some take as long as an election timeout. */
function connectMsOf(connectRandom: SeededRandom): number {
  return connectRandom.next() < 0.8 ? 1 : 1 + Math.floor(connectRandom.next() * 1_500);
}

/**
 * Returns how long a receiver keeps an idle connection. Half of the receivers close it within about the time for which
 * Tocsin keeps it for reuse.
 */
function idleMsOf(idleRandom: SeededRandom): number {
  return idleRandom.next() < 0.5 ? Infinity : Math.floor(idleRandom.next() * 1_100);
}

/** A sync takes a millisecond, and other operations take no time. */
function syncMs({ kind }: DiskOperation): number {
  return kind === 'sync' || kind === 'syncDirectory' ? 1 : 0;
}

function candidateOf({ name, nodeId }: Host, id = CLUSTER_ID): JoinRequest {
  const clusterId = emptyClusterId(isShadowCluster(id));
  return { nodeId, name, clusterId, peerAddress: `${name}:9094`, httpAddress: `${name}:9093` };
}

function loggerOf(host: Host, witness: Witness): Logger {
  return {
    debug: () => undefined,
    info: (message) => witness.logged(host, 'info', message),
    warn: (message, fields) => witness.logged(host, 'warn', `${message} ${JSON.stringify(fields)}`),
    error: (message, fields) =>
      witness.logged(host, 'error', `${message} ${JSON.stringify(fields)}`),
  };
}

function hex(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}
