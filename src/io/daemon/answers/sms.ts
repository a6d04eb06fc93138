/**
 * Turns a reply by SMS into an answer. The code in the reply selects one of the messages that the same number has got.
 *
 * Every SMS that gets a reply is recorded in the table `answers`, with its own time if it was refused. So each leader
 * counts the same wrong codes, and comes to the same verdict if it finds an SMS again.
 */

import { smsCodeOf, tokenOf } from '#base/lib/ack-links.ts';
import { runInSlices } from '#base/lib/long-work.ts';
import { HOUR_MS, MINUTE_MS } from '#base/lib/time/durations.ts';
import type { IncomingSms, Reply } from '#base/ports/answers.ts';
import { ANSWERS_MAX } from '#fold/alerting/answers/answers.ts';
import { destinationOfNumber, hasDestination } from '#fold/alerting/answers/interactive.ts';
import { linkKeyOf } from '#fold/alerting/on-call/acks.ts';
import type { State } from '#state/state.ts';
import { addToList } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entries, get } from '#state/store/table.ts';
import type { Message, TakenAnswer } from '#state/tables/on-call/answers.ts';
import {
  answerKey,
  recordAnswer,
  REPEATED,
  takeAnswer,
  TOKEN_REPLIES,
  type AnswerModules,
} from './answer.ts';
import { verifyToken } from './verify.ts';

/** The most wrong codes that a number may send within an hour. After that, not even a right code is accepted. */
const WRONG_CODES_MAX = 10;
/**
 * The most other refusals that a number gets within an hour. A further SMS is neither recorded nor replied to.
 * Otherwise a phone that replies automatically would exchange messages with Tocsin for ever.
 */
const OTHER_REFUSALS_MAX = 10;

/** How far the clock of the service may differ from the cluster's clock. */
const CLOCK_TOLERANCE_MS = 5 * MINUTE_MS;

/** The words of which a reply may have one, before or after its code. */
const WORDS = ['ack', 'acknowledge', 'ok', 'code', 'reply'];

const TEXTS = {
  notUnderstood: `Nothing changed. To acknowledge, send only the code, alone or with one of these words: ${WORDS.join(', ')}. For anything else, use the link.`,
  removed: 'Nothing changed: this number is no longer in the configuration for replies by SMS.',
  wrongCode: 'Nothing changed: no message to this number has had that code in the last 24 hours.',
  locked:
    'Too many wrong codes: this number cannot acknowledge by SMS for up to an hour. Use the link or the web interface.',
  ambiguous:
    'Nothing changed: two messages happen to have that code. Use the link or the web interface.',
  full: `the cluster already remembers ${ANSWERS_MAX} answers, which is the limit`,
} as const;

/** Resolves to what the sender is told, or to null if the SMS is ignored. Never rejects. */
export async function takeSms(modules: AnswerModules, sms: IncomingSms): Promise<Reply | null> {
  const { node } = modules;
  const { state } = node.view();
  const { at, offsetMs } = node.time();
  const config = state.config?.command.config;
  const sender = destinationOfNumber(sms.from);
  const isConfigured = config !== undefined && hasDestination(config, sender);
  // A stranger gets no reply. A number that was removed after it got a message is told why its code no longer works.
  if (!isConfigured && !(await runInSlices(destinationsOfMessages(state))).has(sender)) return null;
  const id = answerKey('sms', sms.id);
  if (get(state.answers, id) !== undefined) return REPEATED;
  // If the SMS could not be remembered, the next leader would take it again, and a wrong code would not be counted.
  if (state.answers.size >= ANSWERS_MAX) return { result: 'unavailable', text: TEXTS.full };

  const { sentAt } = sms;
  const refusals = (await runInSlices(refusalsBySender(state))).get(sender) ?? [];
  const near = refusals.filter((each) => Math.abs(each.sentAt - sentAt) < HOUR_MS);
  const wrongCodes = near.filter(({ isWrongCode }) => isWrongCode).length;
  const isLocked = wrongCodes >= WRONG_CODES_MAX;
  const code = !isConfigured || isLocked ? undefined : codeIn(sms.text);
  if (code === undefined && near.length - wrongCodes >= OTHER_REFUSALS_MAX) return null;

  const latest = sentAt - offsetMs + CLOCK_TOLERANCE_MS;
  const messages = await runInSlices(messagesTo(state, sender, latest));
  // An old SMS that follows no message is no reply. It may be from before the integration became interactive.
  if (messages.length === 0 && latest < at) return null;
  const refuse = (text: string, isWrongCode = false): Promise<Reply> =>
    recordAnswer(node, { id, refusal: { sender, sentAt, isWrongCode } }, text);
  if (!isConfigured) return refuse(TEXTS.removed);
  if (isLocked) return refuse(TEXTS.locked);
  if (code === undefined) return refuse(TEXTS.notUnderstood);

  const [match, rival] = messages.filter((each) => each.code === code);
  if (match === undefined) {
    const isLast = wrongCodes + 1 === WRONG_CODES_MAX;
    return refuse(isLast ? `${TEXTS.wrongCode} ${TEXTS.locked}` : TEXTS.wrongCode, true);
  }
  if (rival !== undefined) return recordAnswer(node, { id }, TEXTS.ambiguous);
  const link = await verifyToken(node, tokenOf(state, match.id, match.message) ?? '');
  if (link === 'behind') return TOKEN_REPLIES.behind;
  if (typeof link === 'string') return recordAnswer(node, { id }, TOKEN_REPLIES[link].text);
  return takeAnswer(modules, { link, action: 'acknowledge', channel: 'sms', id: sms.id });
}

/**
 * Returns the code of a reply, or undefined if the reply says more than a code and one of the {@link WORDS}. A reply
 * such as "482913 ask ben" must not stop the escalation, and neither must a phone that quotes the whole SMS.
 */
function codeIn(text: string): string | undefined {
  const parts =
    text
      .normalize('NFKC')
      .toLowerCase()
      .match(/\d+|[^\d\s"'“”„‘’.,:!]+/gu) ?? [];
  const [code, ...others] = parts.filter((part) => !WORDS.includes(part));
  return parts.length <= 2 && others.length === 0 && /^\d+$/.test(code ?? '') ? code : undefined;
}

type Refusals = ReadonlyMap<string, readonly NonNullable<TakenAnswer['refusal']>[]>;

/** An ignored SMS leaves the table as it is, so a flood of such messages costs only one walk over the table. */
const refusalsOfTable = new WeakMap<State['answers'], Refusals>();

function* refusalsBySender({ answers }: State): Interruptible<Refusals> {
  const known = refusalsOfTable.get(answers);
  if (known !== undefined) return known;
  const bySender = new Map<string, NonNullable<TakenAnswer['refusal']>[]>();
  for (const [, { refusal }] of entries(answers)) {
    yield;
    if (refusal !== undefined) addToList(bySender, refusal.sender, refusal);
  }
  refusalsOfTable.set(answers, bySender);
  return bySender;
}

/** With this cache, a flood of SMS from strangers costs only one walk over the remembered messages. */
const destinationsOfTable = new WeakMap<State['messages'], ReadonlySet<string>>();

function* destinationsOfMessages({ messages }: State): Interruptible<ReadonlySet<string>> {
  const known = destinationsOfTable.get(messages);
  if (known !== undefined) return known;
  const destinations = new Set<string>();
  for (const [, { destination }] of entries(messages)) {
    destinations.add(destination);
    yield;
  }
  destinationsOfTable.set(messages, destinations);
  return destinations;
}

interface SentSms {
  readonly id: string;
  readonly message: Message;
  readonly code: string;
}

/** Returns the remembered messages to a destination that were decided no later than the log time `latest`. */
function* messagesTo(
  state: State,
  destination: string,
  latest: number,
): Interruptible<readonly SentSms[]> {
  const key = linkKeyOf(state);
  const found = [] as SentSms[];
  if (key === undefined) return found;
  for (const [id, message] of entries(state.messages)) {
    yield;
    if (message.destination !== destination || message.decidedAt > latest) continue;
    found.push({ id, message, code: smsCodeOf(key, id, message.decidedAt) });
  }
  return found;
}
