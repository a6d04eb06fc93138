/**
 * Simulates four shards that forward alerts to the cluster, and checks their laws. One shard keeps running, one pauses
 * repeatedly, one dies, and one is retired. Reloads also change the cluster's own `shard` setting.
 *
 * A law is broken if:
 * - a running shard is reported as down, or nobody is notified of the dead shard;
 * - an alert resolves while its shard still has it, or keeps firing after its cause has ended;
 * - the cluster has a series that belongs to another shard.
 */

import type { Command } from '../../../src/commands/command.ts';
import type { Config, Shard } from '../../../src/commands/config/config.ts';
import { senderOf, withSender, type SenderSignal } from '../../../src/commands/input/senders.ts';
import { labelsFrom, labelValue } from '../../../src/commands/labels.ts';
import { SeededRandom } from '../../../src/io/base/lib/seeded-random.ts';
import type { AppliedEntry, NodeHandle } from '../../../src/io/base/ports/node.ts';
import { SHARD_DOWN } from '../../../src/projections/fold/sources/senders/senders.ts';
import { owns, shardOf } from '../../../src/projections/fold/state/match/ownership.ts';
import type { State } from '../../../src/projections/fold/state/state.ts';
import { rowsOf } from '../../../src/projections/fold/state/store/paged-table.ts';
import { entries, get } from '../../../src/projections/fold/state/store/table.ts';
import type { Transition } from '../../../src/projections/fold/state/transitions.ts';
import { LawBroken, RECURRING_LABEL } from './checker.ts';
import type { SimulatedCluster } from './cluster.ts';

/** The shortest period of a real shard, and half of its shortest lease, so that alerts can expire within a run. */
const TERMS = { periodMs: 1_000, refreshMs: 15_000, settleMs: 5_000 };
const REFRESH_MS = 4_000;
/** The timeout for one URL, as in the real integration. */
const FAIL_OVER_MS = 3_000;
const PAUSE_MS_MAX = 30_000;
const RELOAD_MS_MAX = 20_000;
const NAMES = ['lives', 'pauses', 'dies', 'retires'] as const;
const OWN_SHARDS: readonly (Shard | undefined)[] = [
  undefined,
  ...['a', 'b', 'standby'].map((name) => ({ name, of: ['a', 'b'] })),
];

type Name = (typeof NAMES)[number];

interface Sender {
  readonly name: Name;
  cluster: string;
  phase: 'running' | 'silent' | 'leaving';
  /** The number of times that the shard has fallen silent. */
  run: number;
  /** The value of `run` at the shard's last acknowledged announcement. */
  heardRun: number;
  /** The index of the member that the shard tries first. */
  member: number;
  /** The start time of each firing alert, by name. */
  readonly firing: Map<string, number>;
  readonly ended: Map<string, { readonly startsAt: number; readonly endsAt: number }>;
}

interface SendersModules {
  readonly cluster: SimulatedCluster;
  readonly count: (condition: string) => void;
}

export class Senders {
  readonly #config: Config;
  readonly #modules: SendersModules;
  readonly #random: SeededRandom;
  readonly #senders = new Map<string, Sender>();
  /** The names of the alerts whose cause still exists, including alerts that are moving between shards. */
  readonly #lasting = new Set<string>();
  #shards: readonly string[] = NAMES;
  #alerts = 0;
  #faultyMs = 0;

  constructor(config: Config, seed: number, modules: SendersModules) {
    this.#config = config;
    this.#modules = modules;
    this.#random = new SeededRandom(seed ^ 0x5e4d);
  }

  start(faultyMs: number): void {
    this.#faultyMs = faultyMs;
    const [lives, pauses, dies, retires] = NAMES.map((name) => this.#add(name));
    if (!lives || !pauses || !dies || !retires) return;
    this.#within(faultyMs / 4, () => this.#pause(pauses));
    this.#within(faultyMs, () => this.#silence(dies));
    this.#within(faultyMs, () => this.#retire(retires, lives));
    this.#reload();
  }

  #add(name: Name): Sender {
    const counts = { run: 0, heardRun: 0, member: 0 };
    const alerts = { firing: new Map(), ended: new Map() };
    const sender: Sender = { name, cluster: 'first', phase: 'running', ...counts, ...alerts };
    this.#senders.set(name, sender);
    this.#raise(sender);
    this.#repeat(TERMS.periodMs, () => this.#announce(sender));
    this.#repeat(REFRESH_MS, () => this.#push(sender));
    return sender;
  }

  // -------------------------------------------------------------------------------------------
  // The life of a sender

  #silence(sender: Sender): void {
    sender.phase = 'silent';
    sender.run++;
  }

  /** Pauses a shard for a while. One of its alerts recovers meanwhile, and no resolution is sent for that alert. */
  #pause(sender: Sender): void {
    if (this.#isOver()) return;
    this.#silence(sender);
    this.#within(PAUSE_MS_MAX, () => {
      sender.phase = 'running';
      if (this.#random.next() < 0.5) sender.cluster = `run-${sender.run}`;
      this.#drop(sender);
      this.#within(PAUSE_MS_MAX / 2, () => this.#pause(sender));
    });
  }

  /** Retires a shard. Its newest alert moves to `successor`, and its other alerts recover. */
  #retire(sender: Sender, successor: Sender): void {
    this.#shards = NAMES.filter((name) => name !== sender.name);
    this.#silence(sender);
    if (this.#random.next() < 0.5) sender.phase = 'leaving';
    while (sender.firing.size > 1) this.#drop(sender);
    const moved = [...sender.firing.keys()];
    sender.firing.clear();
    this.#within(TERMS.settleMs, () => {
      for (const name of moved) successor.firing.set(name, this.#modules.cluster.wallMs());
    });
  }

  #raise(sender: Sender): void {
    const name = `forwarded-${++this.#alerts}`;
    sender.firing.set(name, this.#modules.cluster.wallMs());
    this.#lasting.add(name);
  }

  #drop(sender: Sender, isNotified = false): void {
    const [oldest] = sender.firing;
    if (oldest === undefined) return;
    const [name, startsAt] = oldest;
    sender.firing.delete(name);
    this.#lasting.delete(name);
    if (isNotified) sender.ended.set(name, { startsAt, endsAt: this.#modules.cluster.wallMs() });
  }

  #reload(): void {
    if (this.#isOver()) return;
    const shard = this.#pick(OWN_SHARDS);
    const config = { ...this.#config, ...(shard && { shard }) };
    void this.#pick(this.#modules.cluster.living())?.process?.node.propose([
      { kind: 'config', origin: 'tocsin.yml', source: '', externalUrl: null, config },
    ]);
    this.#within(RELOAD_MS_MAX, () => this.#reload());
  }

  // -------------------------------------------------------------------------------------------
  // Requests

  async #announce(sender: Sender): Promise<void> {
    const { cluster, name, phase, run } = sender;
    if (phase === 'silent') return;
    const terms = { ...TERMS, cluster, shards: name === 'retires' ? NAMES : this.#shards };
    const signal = phase === 'leaving' ? 'goodbye' : 'alive';
    const isAccepted = await this.#send(sender, (node): SenderSignal => {
      const row = get(node.view().state.senders, name);
      const isKnown =
        row?.state === 'up' &&
        row.terms.cluster === cluster &&
        row.terms.shards.length === terms.shards.length;
      return { kind: 'sender', sender: name, signal, terms: isKnown ? null : terms };
    });
    if (!isAccepted) return;
    if (signal === 'goodbye') sender.phase = 'silent';
    else sender.heardRun = run;
  }

  async #push(sender: Sender): Promise<void> {
    if (sender.phase !== 'running') return;
    const chance = this.#isOver() ? 1 : this.#random.next();
    if (chance < 0.3) this.#raise(sender);
    else if (chance < 0.5 && sender.firing.size > 1) this.#drop(sender, chance < 0.4);
    const ended = [...sender.ended];
    const isAccepted = await this.#send(sender, () => {
      const endsAt = this.#modules.cluster.wallMs() + TERMS.refreshMs + TERMS.settleMs;
      const firing = [...sender.firing].map(
        ([name, startsAt]) => [name, { startsAt, endsAt }] as const,
      );
      const alerts = [...firing, ...ended].map(([alertname, times]) => ({
        labels: labelsFrom(Object.entries({ alertname, [RECURRING_LABEL]: 'yes' })),
        annotations: [],
        generatorUrl: withSender('http://shard/', sender.name),
        ...times,
      }));
      return { kind: 'alerts', source: 'Tocsin', alerts };
    });
    if (isAccepted) for (const [name] of ended) sender.ended.delete(name);
  }

  /** Sends a command, trying each member once as the real integration does. Returns whether a member accepted it. */
  async #send(sender: Sender, commandFor: (node: NodeHandle) => Command): Promise<boolean> {
    const { cluster } = this.#modules;
    const { member, run } = sender;
    const hosts = [...cluster.hosts.values()];
    for (let i = 0; i < hosts.length && sender.run === run; i++) {
      const node = hosts[(member + i) % hosts.length]?.process?.node;
      if (node === undefined) continue;
      const isAccepted = await new Promise<boolean>((settle) => {
        cluster.time.after(FAIL_OVER_MS, () => settle(false));
        void node.propose([commandFor(node)]).then(({ ok }) => settle(ok));
      });
      if (!isAccepted) continue;
      sender.member = member + i;
      return true;
    }
    sender.member++;
    return false;
  }

  /** Runs `work` every `periodMs`, but never twice at the same time. */
  #repeat(periodMs: number, work: () => Promise<void>): void {
    const { time } = this.#modules.cluster;
    const dueMs = time.nowMs + periodMs;
    void work().then(() =>
      time.after(Math.max(1, dueMs - time.nowMs), () => this.#repeat(periodMs, work)),
    );
  }

  #within(ms: number, work: () => void): void {
    this.#modules.cluster.time.after(1 + this.#random.next() * ms, work);
  }

  #isOver(): boolean {
    return this.#modules.cluster.time.nowMs > this.#faultyMs;
  }

  #pick<Item>(items: readonly Item[]): Item | undefined {
    return items[Math.floor(this.#random.next() * items.length)];
  }

  // -------------------------------------------------------------------------------------------
  // Laws

  /** Called once for each entry, when the first node folds it. */
  applied({ transitions }: AppliedEntry, state: State | undefined): void {
    if (this.#senders.size === 0 || state === undefined) return;
    for (const transition of transitions) this.#checkTransition(transition, state);
    for (const [, name] of rowsOf(state.series)) {
      if (name.startsWith('servers.') && !owns(shardOf(state), name))
        throw new LawBroken('a shard has only its own series', name);
    }
  }

  #checkTransition(transition: Transition, state: State): void {
    const { count } = this.#modules;
    if (transition.kind === 'held') count('alert held');
    if (transition.kind === 'sender') {
      count(`sender ${transition.change}`);
      const sender = this.#senders.get(transition.sender);
      if (transition.change === 'down' && sender?.heardRun === sender?.run)
        throw new LawBroken('a sender that lives is not down', transition.sender);
    }
    if (transition.kind !== 'resolved') return;
    const name = labelValue(transition.labels, 'alertname');
    if (name.startsWith('forwarded-')) count(`forwarded alert ${transition.cause}`);
    if (this.#lasting.has(name))
      throw new LawBroken(
        'an alert that its sender has does not end',
        `${name}: ${transition.cause}`,
      );
    if (transition.cause !== 'released') return;
    count('alert released');
    if (get(state.alerts, transition.fingerprint)?.resolved === true)
      throw new LawBroken('a released alert leaves no end to notify', name);
  }

  /** Returns the first law that does not hold yet, or null if all hold. */
  unsettled(): LawBroken | null {
    const state = this.#modules.cluster.living()[0]?.process?.node.view().state;
    if (this.#senders.size === 0 || state === undefined) return null;
    const firing = [...entries(state.alerts)].flatMap(([, row]) => (row.resolved ? [] : [row]));
    for (const { generatorUrl, labels } of firing) {
      const name = labelValue(labels, 'alertname');
      const sender = senderOf(generatorUrl);
      if (sender !== null && sender !== 'dies' && !this.#lasting.has(name))
        return new LawBroken('an alert that no sender has ends', `${name} of ${sender}`);
      if (name === SHARD_DOWN && labelValue(labels, 'shard') !== 'dies')
        return new LawBroken('only a dead sender stays down', labelValue(labels, 'shard'));
    }
    const names = new Set(firing.map(({ labels }) => labelValue(labels, 'alertname')));
    for (const { firing: own, name, phase } of this.#senders.values()) {
      const lacking = [...own.keys()].find((alert) => !names.has(alert));
      if (phase === 'running' && lacking !== undefined)
        return new LawBroken('the alerts of a sender arrive', `${lacking} of ${name}`);
    }
    if (get(state.senders, 'retires') !== undefined)
      return new LawBroken('the row of a retired sender ends', 'retires');
    return this.#isDeathNotified(state) ? null : new LawBroken('a dead sender is notified', 'dies');
  }

  /**
   * Whether the dead shard is down and was notified. A deferred alert counts too, because the simulated heaps keep
   * capacity scarce.
   */
  #isDeathNotified({ senders }: State): boolean {
    const row = get(senders, 'dies');
    if (row?.state !== 'down') return false;
    const isIt = (alert: string): boolean => alert.startsWith(SHARD_DOWN) && alert.includes('dies');
    const { notifications } = this.#modules.cluster.receivers;
    return row.isDeferred || notifications.some((each) => each.accepted && each.firing.some(isIt));
  }
}
