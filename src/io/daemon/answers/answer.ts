/**
 * The one path for all answers to a notification. A link, a button, a key in a call and a reply by SMS each become the
 * commands that the API writes, with the person and the channel as their actor.
 *
 * Guarantees:
 * - An answer covers the alerts that the link of its notification covers, and no others.
 * - An answer with an id takes effect at most once, on whichever members and however often it arrives.
 * - Nobody can answer a notification to a person who has left the configuration.
 * - A double tap on Escalate in a chat takes one step.
 */

import { createHash } from 'node:crypto';
import type { AckLink } from '#base/lib/ack-links.ts';
import { runInSlices } from '#base/lib/long-work.ts';
import type { Reply } from '#base/ports/answers.ts';
import type { Proposed } from '#base/ports/ingest.ts';
import type { NodeHandle } from '#base/ports/node.ts';
import type { Principal } from '#base/ports/principal.ts';
import type { Random } from '#base/ports/system.ts';
import { actorOf, type Actor, type AnswerChannel } from '#commands/actor.ts';
import type { Command } from '#commands/command.ts';
import { splitIntoEntries } from '#commands/entry-size.ts';
import { receiptProblem, type Receipt } from '#commands/notifications/delivery.ts';
import type { TakeAnswer } from '#commands/on-call/acks.ts';
import type { LocalTimeIn } from '#fold/alerting/muting/muting.ts';
import { hasPerson } from '#fold/alerting/on-call/directory.ts';
import type { AckTerms } from '#service/actions/acknowledge.ts';
import { mayAct } from '#service/actions/may-act.ts';
import type { State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import { planOf, refusalText, type PlannedAction, type Situation } from './actions.ts';
import { needsKnownPerson } from './addressee.ts';
import { coverageOf } from './coverage.ts';
import type { TokenProblem } from './verify.ts';
import { worsenedAmong, worsenedText } from './worsened.ts';

export interface AnswerModules {
  readonly node: Pick<NodeHandle, 'linearizableRead' | 'propose' | 'time' | 'view'>;
  readonly random: Pick<Random, 'uuid'>;
  readonly localTimeIn: LocalTimeIn;
}

export interface Answer {
  /** The verified token of the notification. */
  readonly link: AckLink;
  /** Limits the answer to the firing alerts that the page of the link has shown. Absent if the person saw only the message. */
  readonly isSeen?: ((fingerprint: string) => boolean) | undefined;
  readonly action: PlannedAction;
  readonly channel: AnswerChannel;
  /** The answer's id at its service. The form of a link has none, because a person may submit it again on purpose. */
  readonly id?: string;
  /** Defaults to the person or receiver that got the notification. */
  readonly author?: string;
  /** What the audit records. Defaults to the channel with the author. */
  readonly actor?: Actor | undefined;
  /** The comment and the duration of an acknowledgement. */
  readonly terms?: AckTerms;
  /** The receipt of the message that was answered. */
  readonly receipt?: Receipt | undefined;
}

export interface Answered extends Reply {
  /** Present if nothing changed because all firing alerts have got worse since the message. */
  readonly isOutdated?: true;
  /** Present if the cluster has refused the commands. */
  readonly refusal?: Extract<Proposed, { readonly ok: false }>;
}

/** What to tell a person whose answer has a token that is not accepted. */
export const TOKEN_REPLIES: Readonly<Record<TokenProblem, Reply>> = {
  unknown: { result: 'unchanged', text: 'Nothing changed: this message is not from this alerter.' },
  expired: {
    result: 'unchanged',
    text: 'Nothing changed: this message is over 24 hours old. Use a newer message or the web interface.',
  },
  behind: { result: 'unavailable', text: 'Nothing changed: the alerter has no leader. Try again.' },
};

export const REPEATED: Reply = { result: 'repeated', text: 'This answer was already taken.' };

/** The actions that keep pages back. */
const QUIETING: readonly PlannedAction[] = ['acknowledge', 'take', 'silence', 'close'];

/** A second Escalate by the same person on the same chat message within this time is a double tap. */
const DOUBLE_TAP_MS = 5_000;

const DOUBLE_TAP_TEXT = `You have just escalated this. For a further step, press again in ${DOUBLE_TAP_MS / 1_000} seconds.`;

/** Returns the key of an answer in the table `answers`. */
export function answerKey(channel: AnswerChannel, id: string): string {
  return createHash('sha256').update(`${channel} ${id}`).digest('base64url').slice(0, 22);
}

/** Commits an answer, and resolves to what the person is told. Never rejects. */
export async function takeAnswer(
  { localTimeIn, node, random }: AnswerModules,
  answer: Answer,
): Promise<Answered> {
  const { action, channel, link, terms = { comment: '', durationMs: null } } = answer;
  const { state } = node.view();
  const { at: now, offsetMs } = node.time();
  const id = answer.id === undefined ? undefined : answerKey(channel, answer.id);
  if (id !== undefined && get(state.answers, id) !== undefined) return REPEATED;
  const ofLink = await runInSlices(coverageOf(state, now, link));
  const mayMissNews = answer.isSeen === undefined && QUIETING.includes(action);
  const worsened = await runInSlices(
    worsenedAmong(state, mayMissNews ? ofLink.alerts : [], answer),
  );
  const isSeen = answer.isSeen ?? ((each: string) => !worsened.has(each));
  const coverage = { ...ofLink, alerts: ofLink.alerts.filter(isSeen) };
  const author = answer.author ?? coverage.author;
  const principal: Principal = {
    actor: answer.actor ?? actorOf(channel, author),
    author,
    person: hasPerson(state, author) ? author : null,
    // The token of a notification stands for this scope, but only for the alerts that the notification covers.
    scopes: ['silence'],
  };
  const isForKnownPeopleOnly = needsKnownPerson(state, link, channel);
  const answered = { channel, hasLeft: coverage.hasLeft, isForKnownPeopleOnly };
  const alerts = [...coverage.alerts, ...coverage.resolved];
  // Ask before planning, so that somebody who may not answer does not learn what has become of the alerts.
  const denied = mayAct(principal, action, { state, alerts, answered });
  const decline = (text: string): Reply | Promise<Reply> =>
    id === undefined ? { result: 'unchanged', text } : recordAnswer(node, { id }, text);
  if (denied !== null) return decline(refusalText(denied));
  const warning = worsened.size === 0 ? '' : ` ${worsenedText(worsened.size)}`;
  if (worsened.size > 0 && coverage.alerts.length === 0)
    return { ...(await decline(`Nothing changed.${warning}`)), isOutdated: true };
  const situation: Situation = {
    state,
    now,
    offsetMs,
    link,
    coverage,
    channel,
    principal,
    terms,
    localTimeIn: (at, zone) => localTimeIn(at + offsetMs, zone),
    uuid: () => random.uuid(),
  };
  const taps = tapKeysOf(answer, author, now);
  const isDoubleTap = taps.some((key) => now - (get(state.answers, key)?.at ?? 0) < DOUBLE_TAP_MS);
  if (isDoubleTap && id !== undefined) return recordAnswer(node, { id }, DOUBLE_TAP_TEXT);
  const plan = await runInSlices(planOf(action, situation));
  // Record an answer even if it changes nothing. Otherwise its replay could take effect after an `unack`.
  const [planned = [], ...rest] = splitIntoEntries(plan.commands);
  const first = withTapMarker(taps[0], planned);
  const marked = id === undefined ? first : [markerOf(state, answer, id, first.length), ...first];
  for (const commands of marked.length === 0 ? [] : [marked, ...rest]) {
    const proposed = await node.propose(commands);
    if (!proposed.ok) return refused(proposed);
  }
  const text = await runInSlices(plan.reply(node.view().state, node.time().at));
  // An action that has only saved its comment as a note has not taken effect.
  const isDone = plan.commands.some(({ kind }) => kind !== 'note' || action === 'note');
  return { result: isDone ? 'done' : 'unchanged', text: text + warning };
}

/**
 * Returns the keys in the table `answers` under which an Escalate of this author on this chat message is recorded: the
 * key of the current period of {@link DOUBLE_TAP_MS}, and the key of the previous period. Any other answer has no keys.
 * The page of a link needs none, because it names whom Escalate notifies, and each page is submitted only once.
 */
function tapKeysOf(
  { action, channel, link }: Answer,
  author: string,
  now: number,
): readonly string[] {
  if (action !== 'escalate' || (channel !== 'slack' && channel !== 'telegram')) return [];
  const period = Math.floor(now / DOUBLE_TAP_MS);
  return [period, period - 1].map((each) =>
    answerKey(channel, `tap ${link.notification} ${each} ${author}`),
  );
}

/** Puts the command that records a tap before the commands of the tap. A tap that changes nothing is not recorded. */
function withTapMarker(key: string | undefined, commands: readonly Command[]): readonly Command[] {
  if (key === undefined || commands.length === 0) return commands;
  return [{ kind: 'answer', id: key, follows: commands.length }, ...commands];
}

/** Records an answer that asks for no action, such as a wrong code. Resolves to a reply with `text`. Never rejects. */
export async function recordAnswer(
  node: AnswerModules['node'],
  marker: Pick<TakeAnswer, 'call' | 'id' | 'refusal'>,
  text: string,
): Promise<Reply> {
  if (get(node.view().state.answers, marker.id) !== undefined) return { result: 'repeated', text };
  const proposed = await node.propose([{ kind: 'answer', follows: 0, ...marker }]);
  return proposed.ok ? { result: 'unchanged', text } : refused(proposed);
}

function markerOf(
  state: State,
  { channel, link, receipt }: Answer,
  id: string,
  follows: number,
): TakeAnswer {
  const { notification } = link;
  const message = get(state.messages, notification);
  const lacksCopy = message !== undefined && message.copies.length < message.tries;
  const isValid = receipt !== undefined && receiptProblem(receipt) === null;
  return {
    kind: 'answer',
    id,
    follows,
    ...(lacksCopy && isValid && { copy: { notification, receipt } }),
    ...(channel === 'call' && { call: notification }),
  };
}

function refused(refusal: Extract<Proposed, { readonly ok: false }>): Answered {
  if (refusal.code === 'over-limit' || refusal.code === 'malformed')
    return { result: 'unchanged', text: `Nothing changed: ${refusal.message}`, refusal };
  return { result: 'unavailable', text: 'The alerter could not confirm this. Try again.', refusal };
}
