/**
 * The messages of one fold as receivers get them: a notification with a new decision at every tick
 * until its receiver accepts it is one message, and so is one that is never accepted.
 *
 * Promise: pure. It reads what the fold reports, and keeps what may still have to be compared.
 */

import { labelsText, labelValue, type Labels } from '../../../../commands/labels.ts';
import type { Notification, NotifiedAlert, State } from '../../../../projections/state.ts';
import { entries } from '../../../../projections/store/table.ts';
import type { Transition } from '../../../../projections/transitions.ts';
import { Deliveries, WAITING, type Delivery } from '../../messages/deliveries.ts';
import type { BlockedAlert } from '../../../queries/why-not/first-blocker.ts';
import type { Episode, Episodes } from './episodes.ts';

export interface WhatIfMessage extends Delivery {
  readonly receiver: string;
  /** Why it was decided first. */
  readonly reason: Notification['reason'];
  /** Its step, fallback or digest, as it was first decided. */
  readonly onCall?: Notification['onCall'];
  /** The key of the group as receivers know it. */
  readonly group: string;
  /** Its alerts, as it was last decided. */
  firing: readonly string[];
  resolved: readonly string[];
  alerts: readonly NotifiedAlert[];
  /** The episode of each alert of `firing`, in the same order. */
  firingEpisodes: readonly Episode[];
  /** The episodes of its first alerts: a message can only be paired with one about the same episodes. */
  readonly episodes: readonly Episode[];
  /** When the first try began; 0 before it. */
  triedAt: number;
  tries: number;
  /** When tries failed, the last {@link TRIES_KEPT} of them. */
  readonly failedAt: number[];
  /** Since when its receiver may have taken it: 0 where that is known. */
  deliveredFrom: number;
  /** Whether a model answered any of its tries. */
  isModelled: boolean;
  /** Why the other side had no such message at that time; null if it had, or was not queried. */
  because: BlockedAlert | null;
}

/** Whether one of its alerts began before both folds did. */
export function isCarried({ episodes }: WhatIfMessage): boolean {
  return episodes.some((episode) => episode.isCarried);
}

/** Whether it goes to the receiver or integration of this name. */
export function isTo({ integration, receiver }: WhatIfMessage, name: string): boolean {
  return name === receiver || name === integration;
}

/** `HighCpu servers.web-07.cpu`: the short name of an alert. */
export function nameOf(labels: Labels): string {
  const alertname = labelValue(labels, 'alertname');
  const series = labelValue(labels, 'series');
  if (alertname === '') return labelsText(labels);
  return series === '' ? alertname : `${alertname} ${series}`;
}

/** More of them say nothing more of when a receiver was back. */
const TRIES_KEPT = 1_000;
/** Alerts whose episodes are looked at: a message of a storm has thousands that began together. */
const EPISODES_MAX = 32;
/** Messages of one side that are compared at once. */
const MESSAGES_MAX = 1_000_000;

/** A notification, and the message that it stands for. */
export interface Owed {
  readonly id: string;
  readonly message: WhatIfMessage;
}

/** What one entry did, and whether what happened to its tries was recorded. */
export interface EntryOfSide {
  readonly index: number;
  readonly at: number;
  readonly transitions: readonly Transition[];
  /** Whether a model answered the tries that it ends. */
  readonly isModelled: boolean;
}

/** The range holds more notifications than can be compared at once. */
export class TooManyMessages extends Error {
  constructor() {
    super(
      `the range holds over ${MESSAGES_MAX.toLocaleString('en-US')} notifications: ` +
        'compare a shorter one, with --from and --to',
    );
    this.name = 'TooManyMessages';
  }
}

export class Messages {
  readonly #deliveries = new Deliveries<WhatIfMessage>(MESSAGES_MAX);
  readonly #episodes: Episodes;
  /** Refused by their receiver; the next decision says the same again. By group and integration. */
  readonly #refused = new Map<string, WhatIfMessage>();

  readonly #failedLast: (integration: string) => number;

  /** `failedLast` gives the time of the last failure of an integration that was recorded; 0 for none. */
  constructor(episodes: Episodes, failedLast: (integration: string) => number) {
    this.#episodes = episodes;
    this.#failedLast = failedLast;
  }

  /** In the order of their first decisions. */
  get all(): readonly WhatIfMessage[] {
    return this.#deliveries.all;
  }

  /** Takes over what is under way in the state with which the range begins. */
  begin(state: State): void {
    // oxlint-disable-next-line walks/in-steps -- once, by a tool
    for (const [id, row] of entries(state.notifications)) {
      if (row.status === 'owed' || row.status === 'trying')
        this.#decided(id, row, Number.parseInt(id, 10));
    }
  }

  /** Processes the effects of an entry; returns its new notifications. */
  take({ at, index, isModelled, transitions }: EntryOfSide): readonly Owed[] {
    const owed: Owed[] = [];
    for (const fact of transitions) {
      if (fact.kind !== 'notification') continue;
      const { acceptance, givenUp, id, outcome, row, wasAccepted } = fact;
      if (row.status === 'owed' && row.tries === 0 && outcome === undefined) {
        owed.push({ id, message: this.#decided(id, row, index) });
        continue;
      }
      const message = this.#deliveries.waiting(id);
      if (message === undefined) continue;
      if (givenUp !== undefined) this.#givenUp(id, message, givenUp.replacedBy, at);
      else if (row.status === 'trying') {
        message.tries++;
        if (message.triedAt === 0) message.triedAt = at;
      } else if (acceptance !== undefined) {
        message.isModelled ||= isModelled;
        this.#deliveries.accepted(id, at);
      } else if (outcome !== undefined && wasAccepted === true) {
        // The time of a receipt depends on when it was polled, so both sides are compared by the time of the acceptance.
        this.#deliveries.answered(id, outcome.result, message.endedAt);
      } else if (outcome !== undefined) {
        message.isModelled ||= isModelled;
        message.isUncertain ||= row.uncertain;
        this.#deliveries.answered(id, outcome.result, at);
        this.#tried(message, row, at);
      }
    }
    return owed;
  }

  #decided(id: string, row: Notification, index: number): WhatIfMessage {
    const name = `${row.integration} ${row.groupText}`;
    // A later step is a message of its own.
    const refused = row.reason === 'escalation step' ? undefined : this.#refused.get(name);
    const before = this.#deliveries.waiting(id) ?? refused;
    this.#refused.delete(name);
    const { alerts, decidedAt, firing, resolved } = row;
    const firingEpisodes = firing.map((fingerprint) => this.#episodes.of(fingerprint, decidedAt));
    const content = { firing, resolved, alerts, firingEpisodes };
    if (before !== undefined) {
      if (before.result !== 'waiting') this.#deliveries.resume(id, before);
      return Object.assign(before, content);
    }
    const episodes = [...firing, ...resolved].slice(0, EPISODES_MAX);
    const message = this.#deliveries.add(id, {
      integration: row.integration,
      receiver: row.receiver,
      group: row.groupText,
      reason: row.reason,
      onCall: row.onCall,
      decidedAt,
      index,
      ...content,
      episodes: episodes.map((fingerprint) => this.#episodes.of(fingerprint, decidedAt)),
      ...WAITING,
      triedAt: row.tries === 0 ? 0 : row.lastAt,
      tries: row.tries,
      failedAt: [],
      deliveredFrom: 0,
      isUncertain: row.uncertain,
      isModelled: false,
      because: null,
    });
    if (this.#deliveries.more > 0) throw new TooManyMessages();
    return message;
  }

  #givenUp(id: string, message: WhatIfMessage, replacedBy: string | null, at: number): void {
    this.#deliveries.givenUp(id, at);
    // The newer notification is the same message, and is reported after this one unless a try was under way.
    if (replacedBy !== null && this.#deliveries.waiting(replacedBy) === undefined) {
      this.#deliveries.resume(replacedBy, message);
    }
  }

  #tried(message: WhatIfMessage, { groupText, integration }: Notification, at: number): void {
    if (message.result === 'waiting') {
      if (message.failedAt.length >= TRIES_KEPT) message.failedAt.shift();
      message.failedAt.push(at);
    } else if (message.result === 'refused') {
      this.#refused.set(`${integration} ${groupText}`, message);
    } else if (message.isModelled) {
      // After the last recorded failure the time of the receiver's recovery is unknown.
      const failedLast = this.#failedLast(integration);
      message.deliveredFrom = message.failedAt.find((failed) => failed > failedLast) ?? 0;
    }
  }
}
