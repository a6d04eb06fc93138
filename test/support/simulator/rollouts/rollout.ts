/**
 * Runs one sequence of Kubernetes operations on simulated pods, with or without faults, while clients push alerts and
 * create silences. The same options give the same trace.
 *
 * In addition to the laws in `laws.ts`, it checks that:
 * - a pod stops within a bounded time;
 * - every operation ends with the listed pods as the only members;
 * - without faults, no recovery or merge happens unless the sequence expects it;
 * - without faults, a rolling update never makes another pod unready.
 */

import type { Command } from '../../../../src/commands/command.ts';
import type { Config } from '../../../../src/commands/config/config.ts';
import { labelsFrom } from '../../../../src/commands/labels.ts';
import { SeededRandom } from '../../../../src/io/base/lib/seeded-random.ts';
import { get } from '../../../../src/projections/fold/state/store/table.ts';
import { members } from '../../../../src/raft/confchange.ts';
import { LawBroken } from '../checker.ts';
import { EPOCH_MS } from '../cluster.ts';
import { FAIR_WEATHER } from '../network.ts';
import { Receivers } from '../receivers.ts';
import { VirtualTime } from '../virtual-time.ts';
import { RolloutLaws } from './laws.ts';
import { Neighbour } from './neighbour.ts';
import { PodNetwork } from './pod-network.ts';
import { Pod, type PodModules } from './pod.ts';
import type { Sequence, Step } from './sequences.ts';
import { StatefulSet } from './stateful-set.ts';

export interface RolloutOptions {
  readonly seed: number;
  readonly sequence: Sequence;
  /** Whether the first part of each operation has partitions, lost frames and `kill -9`. */
  readonly hasFaults: boolean;
  /** A configuration that notifies a receiver of every alert. */
  readonly config: Config;
}

export interface RolloutResult {
  /** The broken law with its details, or null if no law was broken. */
  readonly problem: string | null;
  readonly trace: readonly string[];
  readonly writes: number;
  readonly reports: number;
  readonly simulatedMs: number;
}

type RolloutModules = Pick<PodModules, 'digest' | 'localTimeIn'>;

const PODS_MAX = 5;
const NEIGHBOUR_PODS = 3;
/** How often the controller and the laws look at the pods. */
const LOOK_MS = 20;
const FAULTY_MS = 20_000;
const STEP_MS_MAX = 120_000;
const STOP_MS_MAX = 20_000;
/** A member notices within this time that its leader or its peers are gone. */
const NOTICE_MS_MAX = 3_500;
const WRITE_MS_MAX = 1_000;
const DAY_MS = 86_400_000;

export class Rollout {
  readonly time = new VirtualTime();
  readonly pods: Pod[] = [];
  readonly network: PodNetwork;
  readonly set: StatefulSet;
  readonly #neighbour: Neighbour | null = null;
  readonly #options: RolloutOptions;
  readonly #random: SeededRandom;
  readonly #receivers = new Receivers({ answer: { status: 200 } }, this);
  readonly #laws = new RolloutLaws();
  readonly #trace: string[] = [];
  #failure: Error | null = null;
  #writes = 0;
  #nextWriteMs = 0;
  #nextFaultMs = 0;
  #faultyUntilMs = 0;
  /** Whether a disk was deleted at a time when a fault may have kept the other pods down. */
  #mayHaveLostMajority = false;
  /** The pods that must stay ready until they are deleted. */
  #steady: readonly Pod[] = [];

  constructor(options: RolloutOptions, modules: RolloutModules) {
    this.#options = options;
    this.#random = new SeededRandom(options.seed);
    const onNetwork: Pod[] = [];
    this.network = new PodNetwork(onNetwork, this.#random);
    const { config, sequence } = options;
    const shared = { time: this.time, random: this.#random, log: this.#log.bind(this) };
    const podModules: PodModules = {
      ...modules,
      ...shared,
      receivers: this.#receivers,
      config: { kind: 'config', origin: 'tocsin.yml', source: '', externalUrl: null, config },
      transport: (...given) => this.network.transport(...given),
      network: (pod, clock) => this.network.requests(pod, clock),
      onReport: (pod, report) => this.#laws.reported(pod, report),
      onFailure: (error) => (this.#failure ??= error),
    };
    for (let i = 0; i < PODS_MAX; i++) this.pods.push(new Pod(`pod${i}`, podModules));
    this.set = new StatefulSet(this.pods, sequence.hasVolumes, {
      ...shared,
      onDeleted: (pod, afterMs) => this.#onDeleted(pod, afterMs),
    });
    this.set.label = sequence.label ?? '';
    onNetwork.push(...this.pods);
    if (sequence.neighbourLabel === undefined) return;
    const pods = Array.from({ length: NEIGHBOUR_PODS }, (_, i) => new Pod(`other${i}`, podModules));
    onNetwork.push(...pods);
    this.#neighbour = new Neighbour({ label: sequence.neighbourLabel, pods }, this.network, shared);
  }

  /** Runs the whole sequence. It never rejects; a problem is part of the result. */
  async run(): Promise<RolloutResult> {
    const { hasFaults, sequence } = this.#options;
    let problem: string | null = null;
    try {
      const neighbour = this.#neighbour?.set;
      // In half of the runs the neighbour has data before the first pod starts.
      if (neighbour !== undefined && this.#random.next() < 0.5) {
        await this.pass(STEP_MS_MAX, () => neighbour.isRolledOut());
      }
      await this.step({ kind: 'scale', replicas: sequence.replicas });
      for (const step of sequence.steps) await this.step(step);
      await this.#checkWrites();
      if (!hasFaults && !sequence.reports && this.#laws.reports > 0) {
        throw new LawBroken('the sequence needs no recovery and no merge', 'there was one');
      }
    } catch (error) {
      problem = error instanceof LawBroken ? error.message : String((error as Error).stack);
    }
    const { reports, writes } = this.#laws;
    return { problem, trace: this.#trace, writes, reports, simulatedMs: this.time.nowMs };
  }

  /** Starts one operation, and lets time pass until it is complete. Rejects if a law is broken. */
  async step(step: Step): Promise<void> {
    const { hasFaults } = this.#options;
    this.#log(`step ${JSON.stringify(step)}`);
    this.#faultyUntilMs = hasFaults ? this.time.nowMs + FAULTY_MS : 0;
    if (step.kind === 'loseDisks') return this.#loseDisks();
    if (step.kind === 'outage') for (const pod of this.pods) pod.kill();
    const replicas = step.kind === 'roll' ? this.set.wanted.length : step.replicas;
    if (step.kind === 'roll') this.set.label = step.label ?? this.set.label;
    this.#neighbour?.crossNames(this.pods.slice(0, replicas));
    // Do not require readiness beside a neighbour. If a swapped name hides one peer while the other peer is being
    // replaced, a pod is rightly unready.
    const isCalm = !hasFaults && this.#neighbour === null;
    this.#steady = step.kind === 'roll' && isCalm ? this.set.wanted : [];
    this.#mayHaveLostMajority = false;
    await this.#rollOut(replicas);
    await this.pass(2_000);
    this.#steady = [];
  }

  /**
   * Lets up to `ms` pass while the controller, the clients and the checks run. Returns true if `isOver` ended the wait.
   */
  async pass(ms: number, isOver = (): boolean => false): Promise<boolean> {
    for (const untilMs = this.time.nowMs + ms; this.time.nowMs < untilMs;) {
      this.#disturb();
      this.set.reconcile();
      this.#neighbour?.reconcile(this.pods);
      this.#write();
      await this.time.run(LOOK_MS);
      this.#check();
      if (isOver()) return true;
    }
    return false;
  }

  async #rollOut(replicas: number): Promise<void> {
    this.set.apply(replicas);
    if (await this.#endsAsListed()) return;
    if (this.#mayHaveLostMajority && (await this.#scaleToOneAndBack(replicas))) return;
    const facts = this.set.wanted.map((pod) => `${pod.name}: ${pod.unreadiness() ?? 'ready'}`);
    throw new LawBroken('a rollout ends with the listed members', facts.join('; '));
  }

  /** Recovers from the loss of a majority. The faults are over by now, so one attempt must succeed. */
  async #scaleToOneAndBack(replicas: number): Promise<boolean> {
    this.#log('the majority is lost: the operator scales to one and back');
    this.set.apply(1);
    if (!(await this.#endsAsListed())) return false;
    const single = this.set.wanted;
    this.set.apply(replicas);
    // A single new pod is not a majority, and cannot reach the old pod. The manual says to delete the old pod.
    if (replicas === 2) for (const pod of single) this.set.delete(pod);
    return this.#endsAsListed();
  }

  #endsAsListed(): Promise<boolean> {
    const isOver = (): boolean => this.time.nowMs > this.#faultyUntilMs && this.#isAsListed();
    return this.pass(STEP_MS_MAX, isOver);
  }

  #isAsListed(): boolean {
    const ids = this.set.wanted.map(({ facts }) => facts.nodeId).sort();
    return (
      this.set.isRolledOut() &&
      this.#neighbour?.set.isRolledOut() !== false &&
      this.set.wanted.every(({ node }) => {
        return node !== null && members(node.raftStatus().config.confState).join() === ids.join();
      })
    );
  }

  async #loseDisks(): Promise<void> {
    // Use no faults here. A partition around the survivor would hide its data, and the other pods could not distinguish
    // that from a new installation.
    this.#faultyUntilMs = 0;
    const [survivor, ...others] = this.set.wanted;
    for (const pod of others) pod.wipe();
    await this.pass(30_000);
    const founder = others.find(({ facts }) => facts.clusterId !== null);
    if (founder === undefined) return;
    const facts = `${founder.name} beside ${survivor?.name}`;
    throw new LawBroken('no cluster is created beside a listed node with data', facts);
  }

  #onDeleted(pod: Pod, afterMs: number): void {
    this.#log(`${pod.name} is gone`);
    if (afterMs > STOP_MS_MAX) throw new LawBroken('a stop is bounded', pod.name);
    if (this.#options.sequence.hasVolumes) return;
    this.#mayHaveLostMajority ||= this.#options.hasFaults;
    this.#laws.disksLeft(this.pods.map(({ facts }) => facts.clusterId));
  }

  #disturb(): void {
    const { nowMs } = this.time;
    if (nowMs < this.#nextFaultMs && nowMs < this.#faultyUntilMs) return;
    this.network.frames.weather = FAIR_WEATHER;
    if (this.#faultyUntilMs > 0) this.network.apart = new Set();
    if (nowMs >= this.#faultyUntilMs) return;
    const random = this.#random;
    this.#nextFaultMs = nowMs + 500 + random.next() * 8_000;
    const chosen = this.pods.filter((pod) => pod.isRunning && random.next() < 0.35);
    const names = chosen.map(({ name }) => name).join(', ');
    const kind = random.next();
    if (kind < 0.35) {
      this.#log(`partition: ${names}`);
      this.network.apart = new Set(chosen);
    } else if (kind < 0.7) {
      this.#log(`kill -9: ${names}`);
      for (const pod of chosen) pod.kill();
    } else if (kind < 0.85) {
      this.#log('frames are lost, doubled and late');
      const weather = { delayMsMin: 1, delayMsMax: 80, lossShare: 0.1, doubledShare: 0.05 };
      this.network.frames.weather = weather;
    }
  }

  /**
   * Sends a write to a random node when the next write is due. Prometheus and users also reach pods that are not ready.
   */
  #write(): void {
    if (this.time.nowMs < this.#nextWriteMs) return;
    this.#nextWriteMs = this.time.nowMs + this.#random.next() * WRITE_MS_MAX;
    const nodes = this.pods.flatMap(({ node }) => (node === null ? [] : [node]));
    const node = nodes[Math.floor(this.#random.next() * nodes.length)];
    if (node === undefined) return;
    const name = `write${++this.#writes}`;
    const { clusterId } = node.status();
    void node.propose(commandsOf(name)).then((result) => {
      if (result.ok) this.#laws.acknowledged({ name, clusterId, index: result.index });
    });
  }

  #check(): void {
    if (this.#failure !== null) throw this.#failure;
    const ready = this.pods.filter((pod) => pod.unreadiness() === null);
    this.#laws.ready(
      ready.map(({ facts, list, name }) => ({ name, list, clusterId: facts.clusterId ?? '' })),
      this.time.nowMs,
      this.#options.hasFaults ? NOTICE_MS_MAX : 0,
    );
    this.#steady = this.#steady.filter((pod) => !this.set.isDeleted(pod));
    const flapping = this.#steady.find((pod) => !ready.includes(pod));
    if (flapping === undefined) return;
    const facts = `${flapping.name}: ${flapping.unreadiness()}`;
    throw new LawBroken('a healthy pod stays ready while another is replaced', facts);
  }

  async #checkWrites(): Promise<void> {
    this.#nextWriteMs = Infinity;
    const lost = (): LawBroken | null => {
      const notified = new Set(this.#receivers.notifications.flatMap(({ firing }) => firing));
      const states = this.set.wanted.map(({ node }) => node?.view().state);
      return this.#laws.lost(
        (name) => states.every((state) => state !== undefined && get(state.silences, name)),
        (name) => notified.has(name),
      );
    };
    await this.pass(30_000, () => lost() === null);
    const broken = lost();
    if (broken !== null) throw broken;
  }

  #log(line: string): void {
    this.#trace.push(`${(this.time.nowMs / 1_000).toFixed(3)} ${line}`);
  }
}

/** Returns the commands of one write: an alert, and a silence that does not match that alert. */
function commandsOf(name: string): readonly Command[] {
  const startsAt = EPOCH_MS;
  const endsAt = EPOCH_MS + DAY_MS;
  const labels = labelsFrom([['alertname', name]]);
  const alert = { labels, annotations: [], startsAt, endsAt, generatorUrl: '' };
  const matchers = [{ name: 'silenced', op: '=', value: name }] as const;
  const texts = { createdBy: 'client', comment: '', annotations: [] };
  return [
    { kind: 'alerts', source: 'client', alerts: [alert] },
    { kind: 'silence', id: '', freshId: name, matchers, startsAt, endsAt, ...texts },
  ];
}
