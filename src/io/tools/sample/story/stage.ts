/**
 * Plays scripts side by side in virtual time. The scripts append what people and programs send, and a virtual leader
 * appends the decisions and deliveries. The stage also plays the receivers, and notes who was paged.
 */

import { SeededRandom } from '#base/lib/seeded-random.ts';
import { HOUR_MS, MINUTE_MS } from '#base/lib/time/durations.ts';
import { localTimeIn } from '#base/lib/time/zone.ts';
import type { Command } from '#commands/command.ts';
import { labelPairs, labelValue } from '#commands/labels.ts';
import { isNotice } from '#commands/notifications/decisions.ts';
import { isQuiet } from '#fold/alerting/on-call/urgency.ts';
import type { ModelledAttempt, ModelledOutcome } from '#replay/what-if/outcome-models.ts';
import { VirtualLeader, type VirtualLog } from '#replay/what-if/virtual-leader.ts';
import type { State } from '#state/state.ts';
import type { Transition } from '#state/transitions.ts';
import { foundingTeams, type Job, type Team } from './company.ts';
import type { Firing, LabelMap } from './ledger.ts';

/** Times are in epoch milliseconds. */
export interface StoryOptions {
  readonly seed: number;
  /** The name of the leader. */
  readonly node: string;
  readonly beginsAt: number;
  readonly endsAt: number;
  /**
   * Until this time, the groups of alerts that are not critical have a long `group_interval`. With the default
   * interval, the ticks of the standing alerts take most of the time that a day of the story costs.
   */
  readonly slowUntil: number;
  /** From this time on, senders repeat unchanged alerts and readings every minute. Before it, they do so every hour. */
  readonly denseFrom: number;
  /** From this time on, `series` healthy series report every 10 seconds. */
  readonly busyFrom: number;
  readonly series: number;
  readonly stormAlerts: number;
  /** The number of alerts of each team that fire all the time. At most 50. */
  readonly standingAlerts: number;
  readonly incidentsPerDay: number;
  /** Each team has a heartbeat for each of these jobs. */
  readonly jobs: readonly Job[];
  /** Whether two incidents are open at the end. One is acknowledged, and the other is about to page. */
  readonly endsInIncidents: boolean;
  /** Present for the sample, which also has the incidents of `showcase.ts`, and probes that say what is wrong. */
  readonly isSample?: true;
  /** The origin of all webhooks, and of the ntfy server. */
  readonly receiverUrl: string;
}

export interface StoryLog extends VirtualLog {
  readonly append: (at: number, commands: readonly Command[]) => readonly Transition[];
  /** Returns the id of a series, or -1 if the series is unknown. */
  readonly seriesId: (name: string) => number;
}

/** A script yields the number of milliseconds for which it sleeps. */
export type Script<Result = void> = Generator<number, Result, void>;

const COMMIT_MS = 2;
const SAMPLE_ATTEMPT_MS = 140;
/** The shares of attempts that a receiver rejects, and that it asks to repeat. */
const REJECTED = 0.002;
const RETRIED = 0.02;

export class Stage implements VirtualLog {
  readonly options: StoryOptions;
  readonly log: StoryLog;
  readonly random: SeededRandom;
  readonly teams: readonly Team[] = foundingTeams();
  /** The names of the series, heartbeats, hosts and receivers that are out of order now. */
  readonly broken: Set<string> = new Set();
  /** The firings that the stage fills in. Until its alert fires, a firing has only the labels that select the alert. */
  readonly watched: Set<Firing> = new Set();
  now: number;
  /** Receivers have their own random numbers, so that one more attempt does not change the rest of the story. */
  readonly #receiverRandom: SeededRandom;
  /** The sleeping scripts. The last one wakes first. */
  readonly #sleeping: { readonly wakesAt: number; readonly script: Script }[] = [];

  constructor(options: StoryOptions, log: StoryLog) {
    this.options = options;
    this.log = log;
    this.now = options.beginsAt;
    this.random = new SeededRandom(options.seed);
    this.#receiverRandom = new SeededRandom(options.seed + 1);
  }

  get state(): State {
    return this.log.state;
  }

  get hasSlowGroups(): boolean {
    return this.now < this.options.slowUntil;
  }

  get spanMs(): number {
    return this.options.endsAt - this.options.beginsAt;
  }

  /** How long a sender now waits before it repeats an unchanged alert or reading. */
  get resendMs(): number {
    return Math.max(MINUTE_MS, Math.min(HOUR_MS, this.options.denseFrom - this.now));
  }

  /** Returns a random whole number from `min` up to, but without, `max`. */
  between(min: number, max: number): number {
    return Math.floor(min + this.random.next() * (max - min));
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[this.between(0, items.length)] as Item;
  }

  start(script: Script, afterMs = 0): void {
    const wakesAt = this.now + Math.max(0, Math.round(afterMs));
    const place = this.#sleeping.findLastIndex((other) => other.wakesAt > wakesAt) + 1;
    this.#sleeping.splice(place, 0, { wakesAt, script });
  }

  /** Appends one entry at the present time. */
  send(...commands: readonly Command[]): void {
    this.append(this.now, commands);
  }

  append(at: number, commands: readonly Command[]): void {
    for (const transition of this.log.append(at, commands)) this.#note(transition, at);
  }

  /** Returns a record that the stage fills in when the next alert with these labels fires, pages and resolves. */
  watch(source: Firing['source'], labels: LabelMap): Firing {
    const unknown = { fingerprint: '', firedAt: 0, resolvedAt: null, acknowledged: null };
    const firing = { source, labels, ...unknown, pages: [] };
    this.watched.add(firing);
    return firing;
  }

  /** Runs the scripts until the story ends. Yields the time after each step, so that the caller can write files. */
  *play(): Generator<number, void> {
    const { endsAt, node } = this.options;
    const leader = new VirtualLeader(
      { node, integrationTypes: new Set(['webhook', 'ntfy']), commitMs: COMMIT_MS },
      { log: this, localTimeIn, outcomes: (attempt) => this.#receive(attempt) },
    );
    leader.start(this.now);
    for (;;) {
      const next = this.#sleeping.pop();
      this.now = Math.min(endsAt, next?.wakesAt ?? Infinity);
      leader.advanceTo(this.now);
      if (next === undefined || this.now === endsAt) return;
      const step = next.script.next();
      if (step.done !== true) this.start(next.script, step.value);
      yield this.now;
    }
  }

  #note(transition: Transition, at: number): void {
    if (transition.kind !== 'firing' && transition.kind !== 'resolved') return;
    for (const firing of this.watched) {
      if (transition.kind === 'resolved') {
        if (firing.fingerprint === transition.fingerprint) firing.resolvedAt ??= at;
      } else if (firing.firedAt === 0) {
        const { fingerprint, labels } = transition;
        const wanted = Object.entries(firing.labels);
        if (wanted.some(([name, value]) => labelValue(labels, name) !== value)) continue;
        firing.fingerprint = fingerprint;
        firing.firedAt = at;
        firing.labels = Object.fromEntries(labelPairs(labels));
      }
    }
  }

  #receive({ at, notification }: ModelledAttempt): ModelledOutcome {
    const chance = this.#receiverRandom.next();
    const randomMs = 40 + Math.floor(200 * this.#receiverRandom.next());
    // In the sample, two people who are paged at the same moment must get their pages in the same order on every date.
    const tookMs = this.options.isSample ? SAMPLE_ATTEMPT_MS : randomMs;
    const person = notification.onCall?.person;
    // Only chats reject messages, so that every seed has the pages that the ledger promises.
    if (chance < REJECTED && person === undefined)
      return { result: 'rejected', status: 400, detail: 'Bad Request', tookMs };
    if (chance < RETRIED || this.broken.has(notification.receiver))
      return { result: 'retry', status: 503, detail: 'Service Unavailable', tookMs };
    if (person !== undefined && !isQuiet(notification) && !isNotice(notification.reason)) {
      for (const { fingerprint, pages } of this.watched)
        if (notification.firing.includes(fingerprint)) pages.push({ person, at: at + tookMs });
    }
    return { result: 'delivered', status: 200, detail: '', tookMs };
  }
}
