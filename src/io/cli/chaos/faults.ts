/**
 * Chooses faults at random, and injects them.
 *
 * The seed alone determines the kinds of faults, their durations, the pauses between them and the affected members. It
 * does not determine which member is the leader at that time. Faults never overlap: each one has ended, and killed
 * members have been started again, before the next begins.
 */

import { rename, rm } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { preciseSpanText } from '#base/lib/time/time-text.ts';
import { ALONE_AFTER_MS } from '#base/ports/alone.ts';
import type { Random } from '#base/ports/system.ts';
import { until, type Cluster } from './cluster.ts';
import type { Member } from './member.ts';
import type { Outage } from './outages.ts';
import type { LinkFault } from './peer-proxies.ts';

/** The kinds of faults that are injected unless the user names others. */
export const DEFAULT_KINDS = [
  'kill',
  'kill-leader',
  'kill-all',
  'freeze',
  'restart',
  'partition',
] as const;

export const FAULT_KINDS = [...DEFAULT_KINDS, 'replace', 'lose-majority'] as const;

export type FaultKind = (typeof FAULT_KINDS)[number];

/** The relative probability of each kind. Killing the leader is the most likely, because it has the largest effect. */
const WEIGHTS: Readonly<Record<FaultKind, number>> = {
  kill: 3,
  'kill-leader': 4,
  'kill-all': 1,
  freeze: 3,
  restart: 1,
  partition: 3,
  replace: 1,
  'lose-majority': 1,
};

/** One fault, with all of its random choices made. */
export interface Fault {
  readonly kind: FaultKind;
  /** The index of the affected member. Some kinds of faults ignore it. */
  readonly victim: number;
  /** How long a member is dead, stopped or partitioned. */
  readonly lengthMs: number;
  readonly partition: PartitionKind;
  readonly broken: LinkFault;
}

/**
 * How a partition separates one member from all others: in both directions, for incoming frames only, or for outgoing
 * frames only.
 */
const PARTITION_KINDS = ['apart', 'no input', 'no output'] as const;

type PartitionKind = (typeof PARTITION_KINDS)[number];

const DEAD_MS = { min: 200, max: 4_000 };
const APART_MS = { min: 1_000, max: 8_000 };
/**
 * A rolling restart continues with the next member when the previous one is ready, or after this
 * time.
 */
const READY_LIMIT_MS = 15_000;
/** How long a fault waits for the cluster to be whole again. A dead member loses its vote after a minute of silence. */
const WHOLE_LIMIT_MS = 180_000;
/** The majority stays lost for at least this long. The survivor must page for each alert that begins in this time. */
const OUTAGE_MS = ALONE_AFTER_MS + 5_000;
/** How much longer the majority stays lost while some of these pages are missing. */
const PAGES_LIMIT_MS = 30_000;

/** With fewer members, the loss of one member is the loss of the majority. */
export const REPLACE_NODES_MIN = 3;

/** Added to the name of a destroyed member's data directory, if the verdict still needs its log. */
export const DESTROYED_SUFFIX = '.destroyed';

export function nextFault(random: Random, kinds: readonly FaultKind[], nodes: number): Fault {
  const kind = chooseKind(random, kinds);
  const victim = Math.floor(random.next() * nodes);
  const { min, max } = kind === 'freeze' || kind === 'partition' ? APART_MS : DEAD_MS;
  const lengthMs = Math.round(min + random.next() * (max - min));
  const partition = PARTITION_KINDS[Math.floor(random.next() * PARTITION_KINDS.length)] ?? 'apart';
  return { kind, victim, lengthMs, partition, broken: random.next() < 0.5 ? 'held' : 'cut' };
}

/** Returns a random pause between 0.5 and 1.5 times `everyMs`. */
export function nextPauseMs(random: Random, everyMs: number): number {
  return Math.round(everyMs * (0.5 + random.next()));
}

export interface FaultModules {
  readonly report: (line: string) => void;
  /** Whether the survivor of an outage has sent every page that it owes. */
  readonly hasPagedAll: (outage: Outage) => boolean;
}

export class FaultMaker {
  readonly counts = new Map<FaultKind, number>();
  readonly outages: Outage[] = [];
  /** Why no further fault may be injected, or null if faults may go on. */
  obstacle: string | null = null;
  readonly #cluster: Cluster;
  readonly #keepsLogs: boolean;
  readonly #report: (line: string) => void;
  readonly #hasPagedAll: FaultModules['hasPagedAll'];
  readonly #signal: AbortSignal;
  readonly #interrupt: AbortSignal;

  /**
   * Aborting `over` ends the current fault early, but only `interrupt` ends a replacement or the loss of the majority.
   * With `keepsLogs`, the data of a destroyed member is moved out of the cluster's reach instead of being deleted.
   */
  constructor(
    cluster: Cluster,
    { hasPagedAll, report }: FaultModules,
    { interrupt, over }: Readonly<Record<'interrupt' | 'over', AbortSignal>>,
    keepsLogs: boolean,
  ) {
    this.#cluster = cluster;
    this.#keepsLogs = keepsLogs;
    this.#report = report;
    this.#hasPagedAll = hasPagedAll;
    this.#signal = over;
    this.#interrupt = interrupt;
  }

  async make(fault: Fault): Promise<void> {
    if (fault.kind === 'replace' && !(await this.#untilWhole(this.#signal))) return;
    const leader = await this.#cluster.leader();
    const victim = this.#cluster.members[fault.victim];
    if (victim === undefined || this.#signal.aborted) return;
    this.counts.set(fault.kind, (this.counts.get(fault.kind) ?? 0) + 1);
    const lasts = `for ${preciseSpanText(fault.lengthMs)}`;
    switch (fault.kind) {
      case 'kill':
        this.#report(`kill -9 ${nameOf(victim, leader)} ${lasts}`);
        return this.#kill([victim], fault.lengthMs);
      case 'kill-leader':
        this.#report(`kill -9 ${nameOf(leader ?? victim, leader)} ${lasts}`);
        return this.#kill([leader ?? victim], fault.lengthMs);
      case 'kill-all':
        this.#report(`kill -9 all ${lasts}`);
        return this.#kill(this.#cluster.members, fault.lengthMs);
      case 'freeze':
        this.#report(`SIGSTOP ${nameOf(victim, leader)} ${lasts}`);
        victim.freeze();
        await this.#pause(fault.lengthMs);
        return victim.thaw();
      case 'restart':
        this.#report('SIGTERM and start of one after the other');
        return this.#restartAll();
      case 'partition':
        this.#report(
          `${PARTITION_WORDS[fault.partition]} ${nameOf(victim, leader)}, ${fault.broken}, ${lasts}`,
        );
        return this.#separate(victim, fault);
      case 'replace':
        this.#report(`destroy ${nameOf(victim, leader)} and its data`);
        return this.#replace(victim, fault.lengthMs);
      case 'lose-majority':
        this.#report(`kill -9 all but ${nameOf(victim, leader)}`);
        return this.#loseMajority(victim);
    }
  }

  /** The fault lasts until the survivor is ready again, because the survivor may page alone until then. */
  async #loseMajority(survivor: Member): Promise<void> {
    const cluster = this.#cluster;
    const signal = this.#interrupt;
    const others = cluster.members.filter((member) => member !== survivor);
    await Promise.all(others.map((member) => member.kill()));
    const fromMs = performance.now();
    const outage: Outage = { fromMs, owedUntilMs: fromMs + OUTAGE_MS, toMs: Infinity };
    this.outages.push(outage);
    await this.#pause(OUTAGE_MS, signal);
    await until(() => this.#hasPagedAll(outage), PAGES_LIMIT_MS, signal);
    // After an interruption, the survivor has not had the time to page.
    if (signal.aborted) outage.owedUntilMs = fromMs;
    this.#report(`start ${others.map(({ name }) => name).join(', ')}`);
    for (const member of others) member.start();
    if (await cluster.untilReady(survivor, WHOLE_LIMIT_MS, signal)) outage.toMs = performance.now();
  }

  /**
   * The fault lasts until the destroyed member has lost its vote. Until then, a second fault could take the majority.
   */
  async #replace(victim: Member, deadMs: number): Promise<void> {
    await victim.kill();
    const successor = await this.#cluster.replace(victim);
    const data = victim.dataDirectory;
    await (this.#keepsLogs ? rename(data, data + DESTROYED_SUFFIX) : rm(data, { recursive: true }));
    await this.#pause(deadMs);
    successor.start();
    this.#report(`start ${successor.name}, and wait until ${victim.name} has lost its vote`);
    const isDone = await this.#untilWhole(this.#interrupt);
    this.#report(
      `${successor.name} has ${isDone ? 'replaced' : 'not finished replacing'} ${victim.name}`,
    );
  }

  /** Waits until the running members are the only voters. Returns false if `signal` is aborted, or after a timeout. */
  async #untilWhole(signal: AbortSignal): Promise<boolean> {
    if (await this.#cluster.untilWhole(WHOLE_LIMIT_MS, signal)) return true;
    if (signal.aborted) return false;
    const names = this.#cluster.members.map(({ name }) => name).join(', ');
    this.obstacle = `${names} did not become the only voters in time, so no further fault was injected`;
    this.#report(this.obstacle);
    return false;
  }

  async #kill(victims: readonly Member[], deadMs: number): Promise<void> {
    await Promise.all(victims.map((victim) => victim.kill()));
    await this.#pause(deadMs);
    for (const victim of victims) victim.start();
  }

  async #restartAll(): Promise<void> {
    for (const member of this.#cluster.members) {
      if (this.#signal.aborted) return;
      if (!(await member.stop())) this.#report(`${member.name} did not stop: killed`);
      member.start();
      if (await this.#cluster.untilReady(member, READY_LIMIT_MS, this.#signal)) continue;
      if (!this.#signal.aborted) this.#report(`${member.name} is not ready: continuing`);
    }
  }

  async #separate(victim: Member, { partition, broken, lengthMs }: Fault): Promise<void> {
    const { members, proxies } = this.#cluster;
    for (const other of members) {
      if (other === victim) continue;
      if (partition !== 'no input') proxies?.break(victim.name, other.name, broken);
      if (partition !== 'no output') proxies?.break(other.name, victim.name, broken);
    }
    await this.#pause(lengthMs);
    proxies?.heal();
  }

  async #pause(lengthMs: number, signal = this.#signal): Promise<void> {
    await sleep(lengthMs, undefined, { signal }).catch(() => undefined);
  }
}

const PARTITION_WORDS: Readonly<Record<PartitionKind, string>> = {
  apart: 'partition around',
  'no input': 'nothing reaches',
  'no output': 'nothing leaves',
};

function nameOf(member: Member, leader: Member | null): string {
  return member === leader ? `${member.name} (leader)` : member.name;
}

function chooseKind(random: Random, kinds: readonly FaultKind[]): FaultKind {
  let left = random.next() * kinds.reduce((sum, kind) => sum + WEIGHTS[kind], 0);
  for (const kind of kinds) {
    left -= WEIGHTS[kind];
    if (left < 0) return kind;
  }
  return kinds[0] ?? 'kill';
}
