/**
 * Simulates one pod: a container that runs the production node and its peer list, on a disk that may outlive the
 * container.
 *
 * The pod follows the daemon's procedure. It surveys its peers, creates or joins a cluster, and starts the node. If the
 * peer list calls for a recovery or a merge, it stops and starts again. A simulated merge only discards the pod's data;
 * carrying data over to the other cluster is not simulated.
 */

import type { ApplyConfig } from '../../../../src/commands/config/config.ts';
import { SeededRandom } from '../../../../src/io/base/lib/seeded-random.ts';
import type { JoinRequest } from '../../../../src/io/base/ports/membership.ts';
import type { PeerListNetwork, Verdict } from '../../../../src/io/base/ports/peer-list.ts';
import type { Logger } from '../../../../src/io/base/ports/system.ts';
import type { Transport } from '../../../../src/io/base/ports/transport.ts';
import type { Node } from '../../../../src/io/daemon/node/node.ts';
import type { PeerListFacts } from '../../../../src/io/daemon/node/peer-list/options.ts';
import { PeerList } from '../../../../src/io/daemon/node/peer-list/peer-list.ts';
import { forkAsSingleNode } from '../../../../src/io/daemon/node/storage/epoch.ts';
import { openData } from '../../../../src/io/daemon/node/storage/open.ts';
import type { Digest } from '../../../../src/log/disk.ts';
import type { LocalTimeIn } from '../../../../src/projections/fold/alerting/muting/muting.ts';
import { EPOCH_MS } from '../cluster.ts';
import { openSnapshots, startProcess, storing } from '../process.ts';
import type { Receivers } from '../receivers.ts';
import { SimulatedDatabase } from '../simulated-database.ts';
import { createSimulatedDisk, type SimulatedDiskOptions } from '../simulated-disk.ts';
import { VirtualClock } from '../virtual-clock.ts';
import type { VirtualTime } from '../virtual-time.ts';
import type { Report } from './laws.ts';

export interface PodModules {
  readonly time: VirtualTime;
  readonly random: SeededRandom;
  readonly digest: Digest;
  readonly localTimeIn: LocalTimeIn;
  readonly receivers: Receivers;
  readonly config: ApplyConfig;
  readonly transport: (pod: Pod, start: number, clock: VirtualClock) => Transport;
  readonly network: (pod: Pod, clock: VirtualClock) => PeerListNetwork;
  readonly log: (line: string) => void;
  readonly onReport: (pod: Pod, report: Report) => void;
  readonly onFailure: (error: Error) => void;
}

/** The data that a real node keeps in `node.json`. */
interface Facts extends PeerListFacts {
  readonly nodeId: string;
  readonly founds: boolean;
  readonly starts: number;
  /** During an unfinished recovery, the id of the cluster that is being recovered. */
  readonly recovers?: string | undefined;
  /** The id of the cluster that this node has set its data aside to join. */
  readonly mergesInto?: string;
}

/** One run of the daemon. */
interface Daemon {
  readonly peerList: PeerList;
  readonly ending: AbortController;
  node: Node | null;
}

export class Pod {
  readonly name: string;
  readonly #modules: PodModules;
  /** The peer addresses in the arguments of the container. */
  list: readonly string[] = [];
  label = '';
  facts: Facts;
  #nodes = 0;
  #clock: VirtualClock;
  #disk = createSimulatedDisk();
  #witnessDisk = createSimulatedDisk();
  #database = new SimulatedDatabase();
  #daemon: Daemon | null = null;
  #isStopping = false;

  constructor(name: string, modules: PodModules) {
    this.name = name;
    this.#modules = modules;
    this.#clock = new VirtualClock({ epochMs: EPOCH_MS }, modules);
    this.facts = this.#newFacts();
  }

  get address(): string {
    return `${this.name}:9094`;
  }

  get isRunning(): boolean {
    return this.#daemon !== null;
  }

  get node(): Node | null {
    return this.#daemon?.node ?? null;
  }

  /**
   * The peer list that answers at the pod's peer port, or null if the port is closed. The Kubernetes operator disables
   * the port for a single replica.
   */
  get peerList(): PeerList | null {
    return this.list.length > 1 ? (this.#daemon?.peerList ?? null) : null;
  }

  get clock(): VirtualClock {
    return this.#clock;
  }

  /** Returns the reason why `/-/ready` fails, or null if it answers 200. */
  unreadiness(): string | null {
    return this.node === null ? 'no node runs' : this.node.unreadiness();
  }

  start(list: readonly string[]): void {
    this.kill();
    this.list = list;
    const { random } = this.#modules;
    const clock = this.#clock;
    const isAlone = list.length === 1;
    const facts = (): Facts => this.facts;
    const peerList = new PeerList(
      {
        addresses: isAlone ? [] : list,
        expect: isAlone ? null : 'listed',
        forcesRecovery: isAlone,
        isShadow: false,
        label: this.label,
        mergesInto: this.facts.mergesInto,
        self: () => this.#self(),
      },
      {
        clock,
        random,
        logger: this.#logger(),
        network: this.#modules.network(this, clock),
        store: {
          get facts() {
            return facts();
          },
          change: (changes) => {
            this.facts = { ...this.facts, ...changes };
            return clock.pause(1);
          },
        },
      },
    );
    const daemon: Daemon = { peerList, ending: new AbortController(), node: null };
    this.#daemon = daemon;
    this.#run(daemon).catch((error: Error) => {
      if (!daemon.ending.signal.aborted) this.#modules.onFailure(error);
    });
  }

  /** Simulates SIGTERM. {@link isRunning} becomes false once the process has ended. */
  terminate(): void {
    const daemon = this.#daemon;
    if (daemon === null) return;
    this.#isStopping = true;
    daemon.ending.abort();
    void Promise.resolve(daemon.node?.stop()).then(() => {
      if (this.#daemon === daemon) this.kill();
    });
  }

  /** Simulates `kill -9`. */
  kill(): void {
    this.#clock.kill();
    this.#daemon = null;
    this.#isStopping = false;
    this.#clock = new VirtualClock({ epochMs: EPOCH_MS }, this.#modules);
    this.#disk = this.#disk.afterKill(this.#diskOptions());
    this.#witnessDisk = this.#witnessDisk.afterKill(this.#diskOptions());
    this.#database = this.#database.afterKill(this.#diskOptions());
  }

  /** Kills the process and empties the disk, so that the next process is a new node. */
  wipe(): void {
    this.#disk = createSimulatedDisk();
    this.#witnessDisk = createSimulatedDisk();
    this.#database = new SimulatedDatabase();
    this.facts = this.#newFacts();
    this.kill();
  }

  async #run(daemon: Daemon): Promise<void> {
    const { ending, peerList } = daemon;
    const { signal } = ending;
    this.facts = { ...this.facts, starts: this.facts.starts + 1 };
    if (this.facts.clusterId === null) {
      const found =
        this.list.length === 1
          ? { clusterId: this.#modules.random.uuid(), founds: true }
          : await peerList.find(signal);
      this.facts = { ...this.facts, ...found };
    } else {
      const verdict = this.facts.recovers === undefined ? await peerList.beforeStart(signal) : null;
      if (verdict?.kind === 'merge') return this.#follow(verdict, daemon);
      if (verdict !== null || this.facts.recovers !== undefined) await this.#recover();
    }
    signal.throwIfAborted();
    daemon.node = await this.#startNode(peerList);
    const verdict = await peerList.watch(daemon.node, signal);
    if (verdict !== null) await this.#follow(verdict, daemon);
  }

  async #follow(verdict: Verdict, { node }: Daemon): Promise<void> {
    await node?.stop();
    if (this.#isStopping) return;
    if (verdict.kind === 'merge') {
      this.#logger().warn(`merge: ${verdict.because}`);
      const from = this.facts.clusterId ?? '';
      this.#modules.onReport(this, { kind: 'merge', from, to: verdict.clusterId });
      this.wipe();
      this.facts = { ...this.facts, mergesInto: verdict.clusterId };
    }
    this.start(this.list);
  }

  async #recover(): Promise<void> {
    const from = this.facts.recovers ?? this.facts.clusterId ?? '';
    this.facts = { ...this.facts, recovers: from };
    const opened = await openData(
      { fresh: { clusterId: from, nodeId: this.facts.nodeId }, founds: false, hasOthers: true },
      {
        log: {
          ...this.#modules,
          disk: this.#disk,
          witness: this.#witnessDisk,
          compressor: storing,
        },
        logger: this.#logger(),
        snapshots: await openSnapshots(this.#database, this.#clock),
      },
    );
    if (!opened.ok) throw new Error(opened.message);
    const { clusterId: to, lastIndex } = await forkAsSingleNode(opened.data.log, from);
    await opened.data.log.close();
    this.facts = { ...this.facts, clusterId: to, others: [], recovers: undefined };
    this.#logger().warn(`recovered as ${to}`);
    this.#modules.onReport(this, { kind: 'recover', from, to, lastIndex });
  }

  async #startNode(peerList: PeerList): Promise<Node> {
    const { config, random, receivers, transport } = this.#modules;
    const { clusterId, founds, nodeId, others, starts } = this.facts;
    const clock = this.#clock;
    const incarnation = EPOCH_MS + starts;
    const { node } = await startProcess(
      {
        name: this.name,
        identity: { clusterId: clusterId ?? '', nodeId },
        founds,
        hasOthers: others.length > 0,
        incarnation,
        tickMs: 100,
        startDelayMs: 0,
        snapshotEntries: 100,
        snapshotMs: 60_000,
        retentionMs: 14 * 86_400_000,
        retentionBytes: 1e12,
        segmentBytesMax: 1 << 14,
        configuration: {
          hash: () => '00',
          commandFor: (state) => (state.config === null ? config : null),
        },
      },
      {
        digest: this.#modules.digest,
        localTimeIn: this.#modules.localTimeIn,
        onFailure: this.#modules.onFailure,
        clock,
        random: new SeededRandom(random.next() * 2 ** 32),
        disk: this.#disk,
        witnessDisk: this.#witnessDisk,
        snapshots: await openSnapshots(this.#database, clock),
        transport: transport(this, incarnation, clock),
        notifiers: [receivers.notifier('webhook', { clock })],
        logger: this.#logger(),
        peerList: () => peerList.view(),
        observer: {
          appended: () => undefined,
          applied: () => undefined,
          snapshotTaken: () => undefined,
          membersChanged: (now) => {
            if (!clock.isKilled) this.facts = { ...this.facts, others: now };
          },
        },
      },
    );
    return node;
  }

  #self(): JoinRequest {
    const { clusterId, nodeId } = this.facts;
    const { address: peerAddress, name } = this;
    return { nodeId, name, peerAddress, httpAddress: `${name}:9093`, clusterId: clusterId ?? '' };
  }

  #newFacts(): Facts {
    const nodeId = `${this.name}-${++this.#nodes}`;
    return { nodeId, clusterId: null, founds: false, others: [], starts: 0 };
  }

  #diskOptions(): SimulatedDiskOptions {
    const clock = this.#clock;
    return { pace: ({ kind }) => clock.pause(kind === 'sync' ? 2 : 0) };
  }

  #logger(): Logger {
    const line = (message: string, fields: object = {}): void =>
      this.#modules.log(`${this.name}: ${message} ${JSON.stringify(fields)}`);
    return { debug: () => undefined, info: line, warn: line, error: line };
  }
}
