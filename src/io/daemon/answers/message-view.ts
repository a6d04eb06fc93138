/** Works out what a message with buttons must show now: who has its alerts, and whether they are over. */

import { LINK_LIFETIME_MS } from '#base/lib/ack-links.ts';
import { isOfIntake } from '#base/lib/text/alert-places.ts';
import { endedBy, endingOf, type Ending } from '#base/lib/text/endings.ts';
import { raisedSeverityOf } from '#base/lib/text/intake-text.ts';
import { COMMENT_MAX, oneLine } from '#base/lib/text/message-words.ts';
import type { AnswerAction } from '#base/ports/answers.ts';
import type { MatchingSilences } from '#decisions/suppressors/silence.ts';
import { firingInMessage, indexOfNotification } from '#fold/alerting/answers/messages.ts';
import { isOver } from '#fold/alerting/life-cycle/successors.ts';
import { silenceStatus } from '#fold/alerting/muting/silences.ts';
import { dipEndOf } from '#fold/alerting/on-call/dips.ts';
import { ackInForce } from '#service/queries/on-call/acks.ts';
import type { Alert, State } from '#state/state.ts';
import { addToList } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import type { Ack } from '#state/tables/on-call/acks.ts';
import type { Message } from '#state/tables/on-call/answers.ts';
import { stillAnnounced } from './coverage.ts';
import { minuteText, namesText } from './wording.ts';

export interface MessageView {
  /** The status line. Empty if the message is still true as it was sent. */
  readonly status: string;
  readonly actions: readonly AnswerAction[];
  /** The alerts that were firing in the message, and are over now. */
  readonly over: ReadonlySet<string>;
  /** True if an alert of the message fires, and is neither acknowledged nor silenced. */
  readonly hasOpenAlert: boolean;
  /** True if all alerts are over, and a return of any of them would get a new message. */
  readonly isFinal: boolean;
}

export interface Moment {
  readonly state: State;
  readonly now: number;
  /** How far the cluster's wall clock is ahead of log time. */
  readonly offsetMs: number;
  readonly silences: MatchingSilences;
}

/** The words of the status line for each ending: if all alerts have ended in that way, and if only some have. */
const ENDED_STATUSES: readonly (readonly [ending: Ending, all: string, some?: string])[] = [
  ['resolved', 'Resolved'],
  ['unknown', 'No longer firing'],
  ['expired', 'No longer reported by the sender'],
  ['page expired', 'Expired, not closed within a day'],
  ['test expired', 'Test ended without an answer'],
  ['edited', 'Ended by a change of the configuration'],
  ['forgotten', 'Series forgotten', 'ended, series forgotten'],
  ['closed', 'Closed'],
];

export function* viewOf(moment: Moment, id: string, message: Message): Interruptible<MessageView> {
  const { now, offsetMs, silences, state } = moment;
  const index = indexOfNotification(id);
  const over = new Set<string>();
  let announced: ReadonlySet<string> | undefined;
  /** One author for each alert that is acknowledged by hand, for each held alert, and for each silenced alert. */
  const acknowledged: string[] = [];
  const held: string[] = [];
  const silenced: string[] = [];
  let heldUntil = Infinity;
  /** The comment of the first acknowledgement by hand that has one. */
  let comment = '';
  /** For each ending, one item for each alert: the person who has ended the alert, if anybody has. */
  const ended = new Map<Ending, (string | undefined)[]>();
  // Once its row is gone, nothing says whether the alert of an intake has recovered, has expired or was closed.
  const withoutRow = message.alerts.some(({ labels }) => isOfIntake(labels))
    ? 'unknown'
    : 'resolved';
  /** The present severity of each alert whose sender has raised its severity since the message. */
  const risen: string[] = [];
  let firing = 0;
  let firingAgain = 0;
  let mayReturn = false;
  let hasOpenAlert = false;
  const listed = firingInMessage(message, get(state.notifications, id));
  for (const fingerprint of listed) {
    yield;
    const alert = get(state.alerts, fingerprint);
    if (alert === undefined || isOver(alert)) {
      over.add(fingerprint);
      addToList(ended, alert === undefined ? withoutRow : endingOf(alert), endedBy(alert));
      mayReturn ||= alert !== undefined && (alert.groups.length > 0 || now < dipEndOf(alert));
      continue;
    }
    const hasFiredAgain = (alert.firedIndex ?? 0) >= index;
    if (hasFiredAgain && !(announced ??= new Set(stillAnnounced(state, id))).has(fingerprint)) {
      firingAgain++;
      continue;
    }
    firing++;
    const raised = raisedSeverityOf(state, alert);
    if (raised !== null) risen.push(raised);
    const ack = ackOf(moment, fingerprint, alert);
    if (ack !== undefined) (ack.isHeld === true ? held : acknowledged).push(ack.author);
    if (ack?.isHeld === true) heldUntil = Math.min(heldUntil, ack.expiresAt);
    else comment ||= oneLine(ack?.comment ?? '', COMMENT_MAX);
    yield* silences.lookInto(alert.labels);
    const silence = silences
      .of(alert.labels)
      .find(([, each]) => silenceStatus(each, now) === 'active');
    if (silence !== undefined) silenced.push(silence[1].createdBy);
    hasOpenAlert ||= ack === undefined && silence === undefined;
  }
  const total = listed.length;
  const part = (count: number, all: string, some: string): readonly string[] =>
    count === 0 ? [] : [count === total ? all : `${count} of ${total} alerts ${some}`];
  const by = (authors: readonly string[], all: string, some: string): readonly string[] =>
    part(authors.length, `${all} by ${namesText(authors)}`, `${some} by ${namesText(authors)}`);
  const again = 'again, which this message does not cover';
  const status = [
    ...ENDED_STATUSES.flatMap(([ending, all, some = all.toLowerCase()]) => {
      const items = ended.get(ending) ?? [];
      const authors = items.filter((author) => author !== undefined);
      return authors.length > 0 ? by(authors, all, some) : part(items.length, all, some);
    }),
    ...part(risen.length, `Severity rose to ${namesText(risen)}`, `rose to ${namesText(risen)}`),
    ...part(firingAgain, `Firing ${again}`, `firing ${again}`),
    ...by(acknowledged, 'Acknowledged', 'acknowledged'),
    ...by(held, 'Held', 'held').map((text) => `${text} until ${minuteText(heldUntil + offsetMs)}`),
    ...by(silenced, 'Silenced', 'silenced'),
    ...(comment === '' ? [] : [`comment: ${comment}`]),
  ].join('; ');
  const hasAuthor = acknowledged.length + held.length > 0;
  const offered: Readonly<Record<AnswerAction, boolean>> = {
    acknowledge: acknowledged.length < firing,
    take: hasAuthor,
    unacknowledge: hasAuthor,
    escalate: message.onCall?.escalation !== undefined && silenced.length < firing,
    silence: silenced.length < firing,
  };
  const isExpired = now - message.decidedAt > LINK_LIFETIME_MS;
  const all = Object.keys(offered) as readonly AnswerAction[];
  const actions = isExpired ? [] : all.filter((each) => offered[each]);
  return { status, actions, over, hasOpenAlert, isFinal: over.size === total && !mayReturn };
}

/** Returns an alert's acknowledgement. An alert that an edit has replaced counts as acknowledged if its successors do. */
function ackOf({ now, state }: Moment, fingerprint: string, alert: Alert): Ack | undefined {
  let first: Ack | undefined;
  const chain = new Set(alert.replacedBy ?? [fingerprint]);
  // Successors that are added during this loop are visited too.
  for (const key of chain) {
    const each = get(state.alerts, key);
    for (const next of each?.replacedBy ?? []) chain.add(next);
    if (each?.resolved !== false) continue;
    const ack = ackInForce(state, now, key);
    if (ack === undefined) return undefined;
    first ??= ack;
  }
  return first;
}
