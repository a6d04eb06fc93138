/** Tells the messages of an incident: who was paged at which step, who was notified, and which channels failed. */

import { oneLine } from '#base/lib/text/message-words.ts';
import { isNotice } from '#commands/notifications/decisions.ts';
import { stepName } from '#service/queries/wording/names.ts';
import {
  deliverySentence,
  failureSentence,
  recipientWords,
  unconfirmedSentence,
  type DeliveryKind,
  type Recipient,
} from '#service/queries/wording/sentences.ts';
import type { AlertingState } from '#state/state.ts';
import type { Members } from '../incidents/members.ts';
import type { AnnexPage } from '../journal/annexes.ts';
import { answerText } from '../timeline/message-sentences.ts';
import type { EventOf } from '../timeline/timeline-event.ts';
import { timesSuffix, wordList, type Line, type Lines } from './lines.ts';

/** The most notifications whose outcome is awaited. Beyond this number, the oldest notification is forgotten. */
const AWAITED_MAX = 10_000;

type Delivery = EventOf<'accepted' | 'outcome'>;

/** The messages of one line on one channel, by the ids of their notifications or bundles. */
interface Sent {
  readonly delivered: Set<string>;
  readonly unconfirmed: Set<string>;
}

export class MessageLines {
  /** For each person whom a step has tried: the time of the first attempt that failed before any message had reached them. */
  readonly failedAt = new Map<string, number>();
  /** The people and receivers to whom a message about the firing alerts was delivered. */
  readonly reached = new Set<string>();
  /** For each person, the channels that have taken a page. */
  readonly #pagesByPerson = new Map<string, Set<ReadonlyMap<string, Sent>>>();
  readonly #lines: Lines;
  readonly #members: Members;
  /** The time of the incident's end, or Infinity. */
  readonly #endedAt: number;
  /** The messages of each line, by the name of their channel. */
  readonly #channels = new WeakMap<Line, Map<string, Sent>>();
  /** The notifications that a service has accepted. Their outcome belongs to the line of that acceptance. */
  readonly #accepted = new Map<string, Sent>();
  /** The notifications that report no news of the alerts that they list as firing. */
  readonly #asides = new Set<string>();
  /** The last step that has tried each person, by group and person. */
  readonly #steps = new Map<string, EventOf<'step'>>();
  /** The people and receivers that were told of the incident's end. */
  readonly #toldOfEnd = new Set<string>();

  constructor(lines: Lines, members: Members, endedAt: number) {
    [this.#lines, this.#members, this.#endedAt] = [lines, members, endedAt];
  }

  /** Returns the names of the channels that have delivered a page to a person, such as `SMS`. */
  channelsOf(person: string): string[] {
    const all = [...(this.#pagesByPerson.get(person) ?? [])].flatMap((each) => [...each]);
    const used = all.filter(([name, sent]) => name !== '' && sent.delivered.size > 0);
    return [...new Set(used.map(([name]) => name))];
  }

  takeStep(event: EventOf<'step'>): void {
    for (const { name } of event.reached) this.#steps.set(`${event.group} ${name}`, event);
  }

  takeDecision({ notification, reason }: EventOf<'notify' | 'withhold'>): void {
    if (notification === null || !(isNotice(reason) || reason === 'some alerts resolved')) return;
    makeSpace(this.#asides.add(notification));
  }

  /** `page` is undefined unless the message is a page. */
  takeDelivery(event: Delivery, page: AnnexPage | undefined, state: AlertingState | null): void {
    const { at, bundle, integration, notification } = event;
    const isFiring = this.#members.among(event.firing, at).length > 0;
    if (!isFiring && this.#members.among(event.resolved, at).length === 0) return;
    const recipient = recipientWords(integration, state);
    const id = bundle ?? notification;
    let sent = this.#accepted.get(notification);
    this.#accepted.delete(notification);
    sent?.unconfirmed.delete(id);
    if (isFiring && event.what === 'outcome') this.#takeAttempt(event, recipient);
    if (event.what === 'outcome' && event.result !== 'delivered')
      return this.#takeFailure(event, event.result, recipient);
    if (event.what === 'outcome') this.#lines.end('failed', integration);
    if (!isFiring) return this.#takeEnding(event, recipient);
    if (page === undefined && this.#asides.has(notification)) return;
    sent ??= this.#sentOf(event, page, recipient);
    if (event.what === 'outcome') sent.delivered.add(id);
    else {
      sent.unconfirmed.add(id);
      makeSpace(this.#accepted.set(notification, sent));
    }
  }

  /** An attempt that will be retried has no annex of a page, so the steps tell whom Tocsin was trying to reach. */
  #takeAttempt({ at, group, result }: EventOf<'outcome'>, { isPerson, name }: Recipient): void {
    if (result === 'delivered') this.reached.add(name);
    if (result === 'unknown' || this.reached.has(name) || this.failedAt.has(name)) return;
    if (isPerson && this.#steps.has(`${group} ${name}`)) this.failedAt.set(name, at);
  }

  /** Adds a message to its line. Each step of the first round has a line of its own, and the later rounds share a line. */
  #sentOf({ at, group }: Delivery, page: AnnexPage | undefined, recipient: Recipient): Sent {
    const { name } = recipient;
    const step = page && this.#steps.get(`${group} ${name}`);
    let when = step === undefined || step.step === 1 ? '' : ` (${stepName(step)})`;
    if (step !== undefined && step.round > 1) when = ' (in later rounds)';
    const verb = page === undefined ? 'message' : 'page';
    const line = this.#lines.add(
      { at, what: page === undefined ? 'notified' : 'paged' },
      {
        kind: `${page?.policy} ${when} ${name}`,
        merging: page === undefined ? 'always' : 'repeat',
        text: (own) => sentText(name, verb, this.#channels.get(own) ?? new Map(), when),
      },
    );
    const channels = this.#channels.get(line) ?? new Map<string, Sent>();
    this.#channels.set(line, channels);
    if (page !== undefined)
      this.#pagesByPerson.set(name, (this.#pagesByPerson.get(name) ?? new Set()).add(channels));
    const channel = recipient.byChannel.slice(' by '.length);
    const sent = channels.get(channel) ?? { delivered: new Set(), unconfirmed: new Set() };
    channels.set(channel, sent);
    return sent;
  }

  /** The failures of a channel share a line until that channel delivers again. */
  #takeFailure(
    event: EventOf<'outcome'>,
    result: Parameters<typeof failureSentence>[1],
    recipient: Recipient,
  ): void {
    const sentence = failureSentence(recipient, result, oneLine(answerText(event) || result));
    this.#lines.add(
      { at: event.at, what: 'failed' },
      {
        kind: event.integration,
        merging: 'always',
        isTrouble: true,
        text: ({ times }) => sentence + (times > 1 ? ` (${times} attempts)` : ''),
      },
    );
  }

  /** One line names all who were told of the incident's end. For an earlier end of its alerts, each recipient gets a line. */
  #takeEnding({ at, resolved, what }: Delivery, { name }: Recipient): void {
    if (what === 'accepted') return;
    if (at < this.#endedAt) {
      const members = this.#members.among(resolved, at);
      const text = (line: Line): string =>
        `${name} was told that ${this.#members.name(line.members)} had ended`;
      this.#lines.add({ at, what: 'told' }, { kind: name, merging: 'repeat', members, text });
      return;
    }
    const told = this.#toldOfEnd.add(name);
    const text = (): string =>
      `${wordList(told)} ${told.size > 1 ? 'were' : 'was'} told of the end`;
    this.#lines.add({ at, what: 'told' }, { kind: '', merging: 'always', text });
  }
}

function countOf({ delivered, unconfirmed }: Sent): number {
  return delivered.size + unconfirmed.size;
}

/** Words the messages of one line. The text is empty if the service has later rejected all of them. */
function sentText(
  name: string,
  verb: DeliveryKind,
  channels: ReadonlyMap<string, Sent>,
  when: string,
): string {
  const used = [...channels].filter(([, sent]) => countOf(sent) > 0);
  const [sure, unsure] = [true, false].map((isSure) =>
    used.filter(([, { delivered }]) => delivered.size > 0 === isSure).map(([channel]) => channel),
  ) as [string[], string[]];
  const by = (names: readonly string[]): string =>
    names.some(Boolean) ? ` by ${wordList(names.filter(Boolean).sort())}` : '';
  const recipient = (names: readonly string[]): Recipient => ({
    name,
    isPerson: true,
    byChannel: by(names),
  });
  const suffix = timesSuffix(Math.max(0, ...used.map(([, sent]) => countOf(sent)))) + when;
  if (sure.length === 0)
    return unsure.length === 0 ? '' : unconfirmedSentence(recipient(unsure)) + suffix;
  const doubt = unsure.length === 0 ? '' : `; the delivery${by(unsure)} is unconfirmed`;
  return deliverySentence(recipient(sure), verb) + suffix + doubt;
}

function makeSpace(awaited: Map<string, unknown> | Set<string>): void {
  const [oldest = ''] = awaited.keys();
  if (awaited.size > AWAITED_MAX) awaited.delete(oldest);
}
