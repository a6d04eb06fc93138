/**
 * The messages of one fold as receivers get them: a notification with a new decision at every tick
 * until its receiver accepts it is one message, and so is one that is never accepted.
 *
 * Promise: pure. It reads what the fold reports, and keeps what may still have to be compared.
 */

import type { Labels } from '../../../../commands/labels.ts';
import type { Notification, NotifiedAlert, State } from '../../../../projections/state.ts';
import { entries } from '../../../../projections/store/table.ts';
import type { GivenUp, Transition } from '../../../../projections/transitions.ts';
import type { OtherSide } from '../../why-not/first-blocker.ts';
import type { Episode, Episodes } from './episodes.ts';

/** `waiting`: it had no outcome at the end of the range. */
export type MessageEnd = 'delivered' | 'rejected' | 'given up' | 'waiting';

export interface Message {
  readonly integration: string;
  readonly receiver: string;
  /** The key of the group as receivers know it, and its labels. */
  readonly group: string;
  readonly groupLabels: Labels;
  /** Why it was decided first. */
  readonly reason: Notification['reason'];
  /** When it was decided first, and the index of that entry. */
  readonly decidedAt: number;
  readonly decidedIndex: number;
  /** What it says, as it was last decided. */
  firing: readonly string[];
  resolved: readonly string[];
  alerts: readonly NotifiedAlert[];
  /** The episode of each alert of `firing`, in the same order. */
  firingEpisodes: readonly Episode[];
  /** The episodes of its first alerts: a message can only be paired with one about the same episodes. */
  readonly episodes: readonly Episode[];
  end: MessageEnd;
  /** When it was delivered, or came to another end; 0 while it waits. */
  endedAt: number;
  /** When the first try began; 0 before it. */
  triedAt: number;
  tries: number;
  /** When tries failed, the last {@link TRIES_KEPT} of them. */
  readonly failedAt: number[];
  /** Since when its receiver may have taken it: 0 where that is known. */
  deliveredFrom: number;
  uncertain: boolean;
  /** Whether a model answered any of its tries. */
  isModelled: boolean;
  /** Why the other side did not say the same at this place; null where it did, or was not asked. */
  because: OtherSide | null;
}

/** Whether one of its alerts began before both folds did. */
export function isCarried({ episodes }: Message): boolean {
  return episodes.some((episode) => episode.isCarried);
}

/** Whether it goes to the receiver or integration of this name. */
export function isTo({ integration, receiver }: Message, name: string): boolean {
  return name === receiver || name === integration;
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
  readonly message: Message;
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
  /** In the order in which they were decided first. */
  readonly all: Message[] = [];
  readonly #episodes: Episodes;
  /** By the id of the notification that stands for them now. */
  readonly #open = new Map<string, Message>();
  /** Refused by their receiver; the next decision says the same again. By group and integration. */
  readonly #refused = new Map<string, Message>();

  readonly #failedLast: (integration: string) => number;

  /** `failedLast` gives the time of the last failure of an integration that was recorded; 0 for none. */
  constructor(episodes: Episodes, failedLast: (integration: string) => number) {
    this.#episodes = episodes;
    this.#failedLast = failedLast;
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
      const { givenUp, id, outcome, row } = fact;
      if (row.status === 'owed' && row.tries === 0 && outcome === undefined) {
        owed.push({ id, message: this.#decided(id, row, index) });
        continue;
      }
      const message = this.#open.get(id);
      if (message === undefined) continue;
      if (givenUp !== undefined) this.#givenUp(id, message, { at, givenUp });
      else if (row.status === 'trying') {
        message.tries++;
        if (message.triedAt === 0) message.triedAt = at;
      } else if (outcome !== undefined) {
        message.isModelled ||= isModelled;
        this.#tried(id, message, { at, row });
      }
    }
    return owed;
  }

  #decided(id: string, row: Notification, index: number): Message {
    const name = `${row.integration} ${row.groupText}`;
    const before = this.#open.get(id) ?? this.#refused.get(name);
    this.#refused.delete(name);
    if (before !== undefined) {
      this.#says(before, row);
      before.end = 'waiting';
      before.endedAt = 0;
      this.#open.set(id, before);
      return before;
    }
    if (this.all.length >= MESSAGES_MAX) throw new TooManyMessages();
    const { firing, resolved } = row;
    const episodes = [...firing, ...resolved].slice(0, EPISODES_MAX);
    const message: Message = {
      integration: row.integration,
      receiver: row.receiver,
      group: row.groupText,
      groupLabels: row.groupLabels,
      reason: row.reason,
      decidedAt: row.decidedAt,
      decidedIndex: index,
      firing,
      resolved,
      alerts: row.alerts,
      firingEpisodes: this.#firingEpisodes(row),
      episodes: episodes.map((fingerprint) => this.#episodes.of(fingerprint, row.decidedAt)),
      end: 'waiting',
      endedAt: 0,
      triedAt: row.tries === 0 ? 0 : row.lastAt,
      tries: row.tries,
      failedAt: [],
      deliveredFrom: 0,
      uncertain: row.uncertain,
      isModelled: false,
      because: null,
    };
    this.all.push(message);
    this.#open.set(id, message);
    return message;
  }

  #says(message: Message, row: Notification): void {
    message.firing = row.firing;
    message.resolved = row.resolved;
    message.alerts = row.alerts;
    message.firingEpisodes = this.#firingEpisodes(row);
  }

  #firingEpisodes({ decidedAt, firing }: Notification): readonly Episode[] {
    return firing.map((fingerprint) => this.#episodes.of(fingerprint, decidedAt));
  }

  #givenUp(
    id: string,
    message: Message,
    { at, givenUp }: { readonly at: number; readonly givenUp: GivenUp },
  ): void {
    this.#open.delete(id);
    const next = givenUp.replacedBy;
    // The newer notification is the same message, and is reported behind this one unless a try was under way.
    if (next !== null && !this.#open.has(next)) {
      this.#open.set(next, message);
      return;
    }
    message.end = 'given up';
    message.endedAt = at;
  }

  #tried(
    id: string,
    message: Message,
    { at, row }: { readonly at: number; readonly row: Notification },
  ): void {
    message.uncertain ||= row.uncertain;
    if (row.status === 'owed') {
      if (message.failedAt.length >= TRIES_KEPT) message.failedAt.shift();
      message.failedAt.push(at);
      return;
    }
    this.#open.delete(id);
    message.end = row.status === 'rejected' ? 'rejected' : 'delivered';
    message.endedAt = at;
    if (row.status === 'rejected') {
      this.#refused.set(`${row.integration} ${row.groupText}`, message);
    } else if (message.isModelled) {
      // After the last recorded failure the time of the receiver's recovery is unknown.
      const failedLast = this.#failedLast(row.integration);
      message.deliveredFrom = message.failedAt.find((failed) => failed > failedLast) ?? 0;
    }
  }
}
