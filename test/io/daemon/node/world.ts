/**
 * A small virtual world for scenarios with one node: a machine with a simulated disk, its clock,
 * and the receivers. Processes start and end on it; each finds the disk that the last one left.
 *
 * Time is virtual and written as `m:ss` since the world began. By default a disk operation takes no
 * time (only a turn), and a receiver takes a millisecond to answer 200.
 */

import type { Command, CommandKind } from '../../../../src/commands/command.ts';
import type { Config } from '../../../../src/commands/config/config.ts';
import { labelsFrom } from '../../../../src/commands/labels.ts';
import { SeededRandom } from '../../../../src/io/base/lib/seeded-random.ts';
import { localTimeIn } from '../../../../src/io/base/lib/time/zone.ts';
import type { Proposed } from '../../../../src/io/base/ports/ingest.ts';
import type { NodeObserver } from '../../../../src/io/base/ports/node.ts';
import type { Notifier } from '../../../../src/io/base/ports/notifier.ts';
import type { SnapshotWritten } from '../../../../src/io/base/ports/snapshots.ts';
import { entryTypeOf } from '../../../../src/io/daemon/node/consensus/entries.ts';
import { nodeDigest } from '../../../../src/io/storage/disk/digest.ts';
import { decodeBatch, encodeBatch } from '../../../../src/log/codec.ts';
import type { State } from '../../../../src/projections/fold/state/state.ts';
import type { Transition } from '../../../../src/projections/fold/state/transitions.ts';
import { decodeConfState } from '../../../../src/raft/confchange.ts';
import type { EntryType } from '../../../../src/raft/types.ts';
import { config as defaultConfig, matchers, span } from '../../../support/scenario-config.ts';
import { SimulatedNetwork } from '../../../support/simulator/network.ts';
import {
  openSnapshots,
  startProcess,
  type Process,
  type ProcessOptions,
} from '../../../support/simulator/process.ts';
import {
  FOLLOWED_TYPE,
  Receivers,
  type ReceivedNotification,
} from '../../../support/simulator/receivers.ts';
import { SimulatedDatabase } from '../../../support/simulator/simulated-database.ts';
import {
  createSimulatedDisk,
  type DiskFault,
  type DiskOperation,
  type Loss,
  type SimulatedDisk,
} from '../../../support/simulator/simulated-disk.ts';
import { VirtualClock } from '../../../support/simulator/virtual-clock.ts';
import { VirtualTime } from '../../../support/simulator/virtual-time.ts';

export const START = Date.parse('2026-01-05T00:00:00Z');

const IDENTITY = { clusterId: 'cluster-1', nodeId: 'node-1' } as const;

export interface WorldOptions extends Partial<
  Pick<
    ProcessOptions,
    | 'tickMs'
    | 'startDelayMs'
    | 'sendConcurrency'
    | 'snapshotEntries'
    | 'snapshotMs'
    | 'segmentBytesMax'
    | 'retentionMs'
    | 'retentionBytes'
  >
> {
  readonly seed?: number;
  /** Not measured when left out. */
  readonly heapBytes?: number;
  /** See `VirtualClockOptions`. */
  readonly slowness?: number;
  readonly config?: Config;
  /** Beside that of webhooks. */
  readonly notifiers?: readonly Notifier[];
  /** The disk of another world. */
  readonly disk?: SimulatedDisk;
  readonly snapshots?: SimulatedDatabase;
}

/** Faults and delays of a disk. */
export interface DiskTrouble {
  /** Milliseconds that an operation takes. */
  readonly takesMs?: (operation: DiskOperation) => number;
  readonly fault?: (operation: DiskOperation) => DiskFault | undefined;
}

/** One entry of the log, as scenarios describe it. */
export interface LoggedEntry {
  readonly index: number;
  readonly term: number;
  readonly type: EntryType;
  /** The voters from this entry on; empty for entries without a configuration of voters. */
  readonly voters: readonly string[];
  readonly at: number;
  readonly kinds: readonly CommandKind[];
  readonly commands: readonly Command[];
}

export class World {
  readonly time = new VirtualTime();
  readonly receivers = new Receivers({ answer: { status: 200 } }, { time: this.time });
  /** The database of the snapshot store. */
  snapshots: SimulatedDatabase;
  /** The transitions of the folds of all processes, in their order. */
  readonly transitions: Transition[] = [];
  readonly written: SnapshotWritten[] = [];
  /** Disk operations so far, by kind. */
  readonly operations = new Map<DiskOperation['kind'], number>();
  readonly warnings: string[] = [];
  disk: SimulatedDisk;
  config: Config;
  heapPercent = 0;
  readonly #options: WorldOptions;
  readonly #random: SeededRandom;
  #starts = 0;
  #trouble: DiskTrouble = {};
  #clock: VirtualClock;
  #process: Process | null = null;

  constructor(options: WorldOptions = {}) {
    this.#options = options;
    this.#random = new SeededRandom(options.seed ?? 1);
    this.config = options.config ?? defaultConfig();
    this.#clock = new VirtualClock({ epochMs: START, slowness: options.slowness ?? 0 }, this);
    this.disk =
      options.disk?.afterKill(this.#diskOptions()) ?? createSimulatedDisk(this.#diskOptions());
    this.snapshots = (options.snapshots ?? new SimulatedDatabase()).afterKill(
      this.#databaseOptions(),
    );
  }

  // -------------------------------------------------------------------------------------------
  // Processes

  get process(): Process {
    if (this.#process === null) throw new Error('no process runs');
    return this.#process;
  }

  get node(): Process['node'] {
    return this.process.node;
  }

  get clock(): VirtualClock {
    return this.#clock;
  }

  get state(): State {
    return this.node.view().state;
  }

  /** Starts a process and waits until it leads, or until its disk fails. */
  async start(): Promise<this> {
    await this.boot();
    const { node } = this.process;
    const giveUpAt = this.time.nowMs + 60_000;
    while (!node.ready() && this.process.failures.length === 0) {
      if (this.#clock.isKilled) throw new Error('the process ended before it led');
      if (this.time.nowMs > giveUpAt) throw new Error('no leader after a minute');
      await this.time.runOne();
    }
    // The member record of the new leader is committed at the same instant, if the disk is fast.
    await this.time.run(0);
    return this;
  }

  /**
   * Starts a process without waiting for anything but its storage. Rejects if the storage cannot be
   * opened.
   */
  async boot(): Promise<void> {
    const clock = this.#clock;
    const observer: NodeObserver = {
      appended: () => undefined,
      applied: ({ transitions }) => this.transitions.push(...transitions),
      snapshotTaken: (written) => this.written.push(written),
    };
    const starting = startProcess(
      {
        name: 'n1',
        identity: IDENTITY,
        tickMs: 100,
        startDelayMs: 0,
        snapshotEntries: 1_000_000,
        snapshotMs: span('1d'),
        retentionMs: span('14d'),
        retentionBytes: 1e12,
        segmentBytesMax: 1 << 20,
        ...this.#options,
        founds: true,
        hasOthers: false,
        incarnation: ++this.#starts,
        configuration: {
          hash: () => this.#configHash(),
          commandFor: (state) => (this.#isApplied(state) ? null : configCommand(this.config)),
        },
      },
      {
        clock,
        random: this.#random,
        disk: this.disk,
        witnessDisk: createSimulatedDisk(),
        digest: nodeDigest,
        snapshots: await openSnapshots(this.snapshots, clock),
        transport: new SimulatedNetwork({ random: this.#random }).join(IDENTITY.nodeId, 1, clock),
        notifiers: [
          this.receivers.notifier('webhook', { clock }),
          this.receivers.notifier(FOLLOWED_TYPE, { clock }),
          ...(this.#options.notifiers ?? []),
        ],
        localTimeIn,
        logger: this.#logger,
        observer,
        heapPercent: () => this.heapPercent,
        heapBytes: this.#options.heapBytes,
      },
    );
    this.#process = await this.time.until(starting);
  }

  /** `kill -9`: the next process finds everything that was written, also what was not synced. */
  kill(): this {
    this.#end((options) => this.disk.afterKill(options));
    return this;
  }

  /** Power fails, and a part of the unsynced data is lost. */
  powerCut(loss: Loss = { kind: 'everything' }): this {
    const { snapshots } = this;
    this.#end((options) => this.disk.afterPowerCut(loss, options));
    this.snapshots = snapshots.afterPowerCut(loss, this.#databaseOptions());
    return this;
  }

  /** A clean stop; the log is closed as the daemon does. */
  async stop(): Promise<void> {
    await this.stopWithoutKill();
    this.kill();
  }

  /** A clean stop of a node whose process runs a while longer, for example to close its sockets. */
  async stopWithoutKill(): Promise<void> {
    await this.time.until(this.node.stop());
    await this.time.until(this.process.log.close());
  }

  /** Sets the faults and delays of the disk from now on. */
  trouble(trouble: DiskTrouble): this {
    this.#trouble = trouble;
    return this;
  }

  // -------------------------------------------------------------------------------------------
  // Time

  /** Lets a span such as `30s` or `1h` pass. */
  async wait(text: string): Promise<this> {
    await this.time.run(span(text));
    return this;
  }

  /** A time of the world as scenarios write it: `1:05`, `1:05.250`, `2:00:00`. */
  text(ms = this.time.nowMs): string {
    const two = (value: number): string => String(Math.floor(value)).padStart(2, '0');
    const rest = ms % 1_000 === 0 ? '' : `.${String(ms % 1_000).padStart(3, '0')}`;
    const seconds = `${two((ms / 1_000) % 60)}${rest}`;
    const minutes = Math.floor(ms / 60_000) % 60;
    const hours = Math.floor(ms / 3_600_000);
    return hours === 0 ? `${minutes}:${seconds}` : `${hours}:${two(minutes)}:${seconds}`;
  }

  // -------------------------------------------------------------------------------------------
  // Inputs

  /** Proposes commands and waits for the answer. */
  propose(...commands: readonly Command[]): Promise<Proposed> {
    return this.time.until(this.node.propose(commands));
  }

  reading(series: string, value: number): Promise<Proposed> {
    return this.propose(this.observe({ [series]: value }));
  }

  observe(values: Readonly<Record<string, number>>): Extract<Command, { kind: 'observe' }> {
    return observed(this.node, values);
  }

  push(...alerts: readonly Readonly<Record<string, string>>[]): Promise<Proposed> {
    return this.propose(pushed(this.clock.now(), ...alerts));
  }

  // -------------------------------------------------------------------------------------------
  // Results

  /** What receivers got: `0:30 team | first notification | firing HighCpu(servers.a.cpu)`. */
  notified(from = 0): readonly string[] {
    return this.receivers.notifications.slice(from).map((notification) => this.#line(notification));
  }

  /** All commands in the log. */
  async entries(from = 1): Promise<readonly LoggedEntry[]> {
    return this.time.until(this.#readEntries(from));
  }

  async #readEntries(from: number): Promise<readonly LoggedEntry[]> {
    const { log } = this.process;
    const entries: LoggedEntry[] = [];
    for await (const entry of log.read(Math.max(from, log.firstIndex), log.lastIndex)) {
      const { index, term, data } = entry;
      const type = entryTypeOf(entry);
      const { at, commands } = type === 'command' ? decodeBatch(data) : { at: 0, commands: [] };
      const { voters } = type === 'config' ? decodeConfState(data) : { voters: [] };
      const kinds = commands.map(({ kind }) => kind);
      entries.push({ index, term, type, voters, at, commands, kinds });
    }
    return entries;
  }

  #line({ atMs, integration, reason, firing, resolved, uncertain }: ReceivedNotification): string {
    return [
      `${this.text(atMs)} ${integration.replace(/\/webhook\[0\]$/, '')}`,
      reason,
      ...(firing.length === 0 ? [] : [`firing ${firing.join(' ')}`]),
      ...(resolved.length === 0 ? [] : [`resolved ${resolved.join(' ')}`]),
      ...(uncertain ? ['may be a duplicate'] : []),
    ].join(' | ');
  }

  #isApplied({ config }: State): boolean {
    if (config === null) return false;
    const [applied, wanted] = [config.command.config, this.config].map((each) =>
      encodeBatch({ at: 0, commands: [configCommand(each)] }).join(),
    );
    return applied === wanted;
  }

  #configHash(): string {
    const bytes = encodeBatch({ at: 0, commands: [configCommand(this.config)] });
    return Buffer.from(nodeDigest.sha256(bytes)).toString('hex');
  }

  #end(next: (options: Parameters<typeof createSimulatedDisk>[0]) => SimulatedDisk): void {
    const { clock } = this;
    clock.kill();
    this.receivers.hangUp();
    this.#process = null;
    this.#clock = new VirtualClock({ epochMs: clock.now() - Math.floor(this.time.nowMs) }, this);
    this.#trouble = {};
    this.disk = next(this.#diskOptions());
    this.snapshots = this.snapshots.afterKill(this.#databaseOptions());
  }

  #diskOptions(): Parameters<typeof createSimulatedDisk>[0] {
    const clock = this.#clock;
    return {
      pace: (operation) => {
        this.operations.set(operation.kind, (this.operations.get(operation.kind) ?? 0) + 1);
        return clock.pause(this.#trouble.takesMs?.(operation) ?? 0);
      },
      fault: (operation) => this.#trouble.fault?.(operation),
    };
  }

  /** As the disk of the log, but its operations are not counted. */
  #databaseOptions(): Parameters<typeof createSimulatedDisk>[0] {
    const clock = this.#clock;
    return {
      pace: (operation) => clock.pause(this.#trouble.takesMs?.(operation) ?? 0),
      fault: (operation) => this.#trouble.fault?.(operation),
    };
  }

  readonly #logger = {
    debug: () => undefined,
    info: () => undefined,
    warn: (message: string) => void this.warnings.push(message),
    error: (message: string) => void this.warnings.push(message),
  };
}

export function configCommand(config: Config): Extract<Command, { kind: 'config' }> {
  return { kind: 'config', origin: 'tocsin.yml', source: '', externalUrl: null, config };
}

/** Readings as the carbon port hands them to a node: names that it knows travel as ids. */
export function observed(
  node: Process['node'],
  values: Readonly<Record<string, number>>,
): Extract<Command, { kind: 'observe' }> {
  const names: string[] = [];
  const generation = node.seriesGeneration();
  const ids = Object.keys(values).map((name) => {
    const known = node.seriesId(name);
    return known >= 0 ? known : -names.push(name);
  });
  return {
    kind: 'observe',
    source: 'carbon',
    names,
    ids: Int32Array.from(ids),
    values: Float64Array.from(Object.values(values)),
    ...(generation === 0 ? {} : { generation }),
  };
}

/** A push as Prometheus sends it, of alerts that began at `at`. */
export function pushed(
  at: number,
  ...alerts: readonly Readonly<Record<string, string>>[]
): Extract<Command, { kind: 'alerts' }> {
  return {
    kind: 'alerts',
    source: 'Prometheus',
    alerts: alerts.map((labels) => ({
      labels: labelsFrom(Object.entries(labels)),
      annotations: labelsFrom([]),
      startsAt: at,
      endsAt: 0,
      generatorUrl: '',
    })),
  };
}

export function silence(
  id: string,
  from: number,
  until: number,
  ...matching: readonly string[]
): Extract<Command, { kind: 'silence' }> {
  return {
    kind: 'silence',
    id: '',
    freshId: id,
    matchers: matchers(...matching),
    startsAt: from,
    endsAt: until,
    createdBy: 'alice',
    comment: '',
    annotations: [],
  };
}
