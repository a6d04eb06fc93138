/**
 * Collects the messages of one fold as receivers count them. A notification is decided again at every tick until its
 * receiver accepts it; all these decisions are one message, even if it is never accepted.
 *
 * The input is the transitions of the fold.
 */

import { withCommas } from '#base/lib/text/counted.ts';
import { INTAKE_ID_LABEL, INTAKE_LABEL } from '#commands/input/intakes.ts';
import { labelsText, labelValue, type Labels } from '#commands/labels.ts';
import { isNotice } from '#commands/notifications/decisions.ts';
import { SECRET, withoutUrlSecrets } from '#config/redact.ts';
import type { BlockedAlert } from '#service/queries/why-not/first-blocker.ts';
import { unrecoveredAmong } from '#service/queries/wording/endings.ts';
import type { Notification, NotifiedAlert, State } from '#state/state.ts';
import { entries } from '#state/store/table.ts';
import type { Transition } from '#state/transitions.ts';
import { Deliveries, WAITING, type Delivery } from '../../messages/deliveries.ts';
import { loudnessOf, type Loudness } from '../../messages/loudness.ts';
import type { Episode, Episodes } from './episodes.ts';

export interface WhatIfMessage extends Delivery {
  readonly receiver: string;
  /** The reason of the message's first decision. */
  readonly reason: Notification['reason'];
  /** The escalation step, fallback or digest of the message's first decision. */
  readonly onCall?: Notification['onCall'];
  /** Whether the message is meant to wake somebody. */
  readonly loudness: Loudness;
  /** The key of the group, as receivers see it. */
  readonly group: string;
  /** The alerts in the message's latest decision. */
  firing: readonly string[];
  resolved: readonly string[];
  /** The alerts in `resolved` that have ended without a recovery. */
  unrecovered: readonly string[];
  alerts: readonly NotifiedAlert[];
  /** The episode of each alert of `firing`, in the same order. */
  firingEpisodes: readonly Episode[];
  /** The episodes of the first few alerts. A message is paired only with a message whose episodes overlap these. */
  readonly episodes: readonly Episode[];
  /** When the first attempt began; 0 until then. */
  triedAt: number;
  tries: number;
  /** The times of the last {@link TRIES_KEPT} failed attempts. */
  readonly failedAt: number[];
  /**
   * The earliest time at which the receiver might have accepted the message, if the model cannot tell exactly;
   * otherwise 0.
   */
  deliveredFrom: number;
  /** Whether a model, and not the record, answered any of the attempts. */
  isModelled: boolean;
  /** Why the other side had no such message at that time. Null if it had one, or if that was not checked. */
  because: BlockedAlert | null;
}

/** Returns the key of a group for an answer. It quotes the matchers of its route, and a matcher may hold a URL with a password. */
export function shownGroup({ group }: { readonly group: string }): string {
  return withoutUrlSecrets(group, SECRET);
}

/** Returns whether one of the message's alerts was already firing when the what-if began. */
export function isCarried({ episodes }: WhatIfMessage): boolean {
  return episodes.some((episode) => episode.isCarried);
}

/** Returns whether a message was delivered, or was accepted by a service that has not reported the final result. */
export function wasSent(message: WhatIfMessage | null): boolean {
  return message?.result === 'delivered' || message?.result === 'unconfirmed';
}

/** Returns whether the message goes to the receiver or integration called `name`. */
export function isTo({ integration, receiver }: WhatIfMessage, name: string): boolean {
  return name === receiver || name === integration;
}

/**
 * Returns the short name of an alert, such as `HighCpu servers.web-07.cpu`. An alert that has only the name of its intake
 * is named by its summary, or else by its id.
 */
export function nameOf(labels: Labels, annotations: Labels = []): string {
  const alertname = labelValue(labels, 'alertname');
  if (alertname !== '' && alertname === labelValue(labels, INTAKE_LABEL)) {
    const summary = labelValue(annotations, 'summary').slice(0, SUMMARY_CHARACTERS).toWellFormed();
    return `${alertname} ${summary === '' ? labelValue(labels, INTAKE_ID_LABEL) : JSON.stringify(summary)}`;
  }
  const series = labelValue(labels, 'series');
  if (alertname === '') return labelsText(labels);
  return series === '' ? alertname : `${alertname} ${series}`;
}

/** The most characters of a summary in the name of an alert. */
const SUMMARY_CHARACTERS = 60;

/** The most failure times kept for a message. Older failures say nothing more about when the receiver recovered. */
const TRIES_KEPT = 1_000;
/**
 * The most alerts of a message whose episodes are kept. A message in a storm has thousands of alerts that began
 * together.
 */
const EPISODES_MAX = 32;
/** The most messages on one side. Beyond this, the what-if fails with `TooManyMessages`. */
const MESSAGES_MAX = 1_000_000;

/** The id of a notification, and the message that it belongs to. */
export interface Owed {
  readonly id: string;
  readonly message: WhatIfMessage;
}

/** The effects of one entry on one side of a what-if. */
export interface EntryOfSide {
  readonly index: number;
  readonly at: number;
  readonly transitions: readonly Transition[];
  /** The state after the entry. */
  readonly after: State;
  /** Whether the outcomes in this entry come from a model and not from the record. */
  readonly isModelled: boolean;
}

/** The range holds more notifications than can be compared at once. */
export class TooManyMessages extends Error {
  constructor() {
    super(
      `the range holds over ${withCommas(MESSAGES_MAX)} notifications: ` +
        'compare a shorter one, with --from and --to',
    );
    this.name = 'TooManyMessages';
  }
}

export class Messages {
  readonly #deliveries = new Deliveries<WhatIfMessage>(MESSAGES_MAX);
  readonly #episodes: Episodes;
  /** The messages that a receiver rejected, by integration and group. The next decision continues such a message. */
  readonly #refused = new Map<string, WhatIfMessage>();

  readonly #failedLast: (integration: string) => number;

  /** `failedLast` returns the time of an integration's last recorded failure, or 0 if it has none. */
  constructor(episodes: Episodes, failedLast: (integration: string) => number) {
    this.#episodes = episodes;
    this.#failedLast = failedLast;
  }

  /** The messages, in the order of their first decisions. */
  get all(): readonly WhatIfMessage[] {
    return this.#deliveries.all;
  }

  /** Adds the notifications that are undelivered in the starting state. */
  begin(state: State): void {
    // oxlint-disable-next-line walks/interruptible -- runs once for each what-if, and does not block a node
    for (const [id, row] of entries(state.notifications)) {
      if (row.status === 'owed' || row.status === 'trying')
        this.#onDecision(id, row, Number.parseInt(id, 10), state);
    }
  }

  /** Processes the transitions of an entry, and returns the notifications that the entry created. */
  take({ after, at, index, isModelled, transitions }: EntryOfSide): readonly Owed[] {
    const owed: Owed[] = [];
    for (const transition of transitions) {
      if (transition.kind !== 'notification') continue;
      const { acceptance, givenUp, id, outcome, row, wasAccepted } = transition;
      if (row.status === 'owed' && row.tries === 0 && outcome === undefined) {
        owed.push({ id, message: this.#onDecision(id, row, index, after) });
        continue;
      }
      const message = this.#deliveries.waiting(id);
      if (message === undefined) continue;
      // The person gets the bundle, and not the notifications that it carries. After a failure, they wait for a new bundle.
      const isCarried = row.bundle !== undefined && (acceptance ?? outcome) !== undefined;
      if (
        isCarried
          ? row.status !== 'owed' && givenUp === undefined
          : givenUp?.cause === 'bundle failed'
      )
        this.#deliveries.drop(id);
      else if (givenUp !== undefined) this.#onGivenUp(id, message, givenUp.replacedBy, at);
      else if (row.status === 'trying') {
        message.tries++;
        if (message.triedAt === 0) message.triedAt = at;
      } else if (acceptance !== undefined) {
        message.isModelled ||= isModelled;
        this.#deliveries.onAccepted(id, at);
      } else if (outcome !== undefined && wasAccepted === true) {
        // Keep the time of the acceptance. The time of the receipt depends on when it was polled, so it is useless for
        // comparing the sides.
        this.#deliveries.onOutcome(id, outcome.result, message.endedAt);
      } else if (outcome !== undefined) {
        message.isModelled ||= isModelled;
        message.isUncertain ||= row.uncertain;
        this.#deliveries.onOutcome(id, outcome.result, at);
        this.#onOutcome(message, row, at);
      }
    }
    return owed;
  }

  #onDecision(id: string, row: Notification, index: number, state: State): WhatIfMessage {
    const name = refusalKey(row);
    // A later escalation step is a new message, and does not continue a rejected one.
    const refused = row.reason === 'escalation step' ? undefined : this.#refused.get(name);
    const before = this.#deliveries.waiting(id) ?? refused;
    this.#refused.delete(name);
    const { alerts, decidedAt, resolved, unnamed } = row;
    const firing = unnamed === undefined ? row.firing : row.firing.concat(unnamed);
    const firingEpisodes = firing.map((fingerprint) => this.#episodes.of(fingerprint, decidedAt));
    const unrecovered = unrecoveredAmong(state, resolved);
    const content = { firing, resolved, unrecovered, alerts, firingEpisodes };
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
      loudness: loudnessOf(row, state),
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

  #onGivenUp(id: string, message: WhatIfMessage, replacedBy: string | null, at: number): void {
    this.#deliveries.onGivenUp(id, at);
    // The newer notification continues the same message. Its transition follows this one, unless an attempt was in
    // progress.
    if (replacedBy !== null && this.#deliveries.waiting(replacedBy) === undefined) {
      this.#deliveries.resume(replacedBy, message);
    }
  }

  #onOutcome(message: WhatIfMessage, row: Notification, at: number): void {
    if (message.result === 'waiting') {
      if (message.failedAt.length >= TRIES_KEPT) message.failedAt.shift();
      message.failedAt.push(at);
    } else if (message.result === 'refused') {
      this.#refused.set(refusalKey(row), message);
    } else if (message.isModelled) {
      // The receiver recovered at an unknown time after its last recorded failure, so any later attempt might have
      // succeeded.
      const failedLast = this.#failedLast(row.integration);
      message.deliveredFrom = message.failedAt.find((failed) => failed > failedLast) ?? 0;
    }
  }
}

/** Returns the key under which a rejected message waits for its continuation. A notice never continues a page. */
function refusalKey({ groupText, integration, reason }: Notification): string {
  return `${integration} ${groupText}${isNotice(reason) ? ' notice' : ''}`;
}
