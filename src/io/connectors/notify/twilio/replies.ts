/**
 * Finds replies by SMS. It polls the list of messages that a sending number has received, so Twilio need not be able to
 * reach Tocsin.
 *
 * The list has no cursor, and reading it changes nothing. So the first poll of each leader looks far back, and the log
 * tells which replies were taken before.
 */

import { Canceller } from '#base/lib/cancellation.ts';
import { HOUR_MS, MINUTE_MS } from '#base/lib/time/durations.ts';
import { pause } from '#base/lib/time/within.ts';
import type { ConnectionModules, IncomingSms } from '#base/ports/answers.ts';
import type { Cancellation } from '#base/ports/cancellation.ts';
import { LIMITS } from '#commands/limits.ts';
import { fieldsOf, textOf, type Fields } from '../chat-buttons.ts';
import type { IntegrationContext } from '../integration.ts';
import { callTwilio, senderOf, VALIDITY_SECONDS, type TwilioResponse } from './api.ts';
import { handInSms } from './keywords.ts';
import type { TwilioSettings } from './schema.ts';

const POLL_EVERY_MS = 5_000;

/**
 * How far the first poll looks back. The log remembers answers for 25 hours, which must cover this time and the hour of
 * wrong codes before it.
 */
const FIRST_LOOK_BACK_MS = 23 * HOUR_MS;
/** How far a later poll looks back before the previous poll, because Twilio may list a message late. */
const OVERLAP_MS = 10 * MINUTE_MS;

/** The number of messages in one response. Even with the longest texts, they stay below the limit of a response. */
const PAGE_SIZE = 50;
/** The most responses that one poll reads. Older messages are not looked at. */
const PAGES_MAX = 200;

/** The pauses before a confirmation is sent again, if Twilio has not accepted it. */
const RESEND_PAUSES_MS = [1_000, 5_000, 20_000];
/** The most confirmations that are under way at once. A further confirmation is dropped, with a warning. */
const CONFIRMATIONS_MAX = 256;

/** Returns a name for the list of messages that the sending number has received. */
export function inboxOf(settings: TwilioSettings): string {
  const api = settings.api_url.replace(/\/+$/, '');
  return JSON.stringify([api, settings.account_sid, senderOf(settings)['From']]);
}

/** Reads the list once. Resolves to the problem and its fix, or to null. */
export async function checkReplies(
  settings: TwilioSettings,
  context: IntegrationContext,
  signal: Cancellation,
): Promise<string | null> {
  const page = await readPage(queryOf(settings, context.clock.now()), settings, context, signal);
  return 'problem' in page ? page.problem : null;
}

/** Hands in replies until `signal` aborts or a poll fails, and then resolves to the reason. */
export async function pollReplies(
  settings: TwilioSettings,
  modules: ConnectionModules,
  context: IntegrationContext,
  signal: Cancellation,
): Promise<string> {
  const { clock } = context;
  const confirm = confirmer(settings, modules, context, signal);
  let since = clock.now() - FIRST_LOOK_BACK_MS;
  /** The ids of the listed messages that need not be handed in again. */
  let settled = new Set<string>();
  /** The id of the message whose commit was not confirmed. The commit may have happened nevertheless. */
  let inDoubt: string | undefined;
  while (!signal.aborted) {
    const startedAt = clock.now();
    const startedMs = clock.monotonicMs();
    const listed = await readInbox(since, settings, modules, context, signal);
    const isGone = !('problem' in listed);
    if (isGone ? modules.wasRefused() : listed.obstacle === 'invalid-credentials')
      await modules.report({ obstacle: 'invalid-credentials', isGone });
    if ('problem' in listed) return listed.problem;
    settled = new Set(listed.map(({ id }) => id).filter((id) => settled.has(id)));
    for (const sms of listed) {
      if (settled.has(sms.id) || signal.aborted) continue;
      const reply = await handInSms(sms, modules);
      if (reply?.result === 'unavailable') {
        if (inDoubt === sms.id) return `a reply by SMS cannot be taken: ${reply.text}`;
        inDoubt = sms.id;
        break;
      }
      settled.add(sms.id);
      if (reply !== null && (reply.result !== 'repeated' || inDoubt === sms.id))
        void confirm(sms.from, reply.text);
    }
    if (listed.every(({ id }) => settled.has(id))) {
      since = startedAt - OVERLAP_MS;
      modules.onUp();
    }
    await pause(Math.max(0, startedMs + POLL_EVERY_MS - clock.monotonicMs()), signal, clock).catch(
      () => undefined,
    );
  }
  return 'the poll is no longer needed';
}

/** Twilio documents this filter only for whole days, so the list also has the earlier messages of that day. */
function queryOf(settings: TwilioSettings, since: number): string {
  return new URLSearchParams({
    To: senderOf(settings)['From'] ?? '',
    'DateSent>': new Date(since).toISOString().slice(0, 10),
    PageSize: String(PAGE_SIZE),
  }).toString();
}

/** Resolves to the messages that have arrived since a time, the oldest first, or else to the problem. */
async function readInbox(
  since: number,
  settings: TwilioSettings,
  { logger }: ConnectionModules,
  context: IntegrationContext,
  signal: Cancellation,
): Promise<readonly IncomingSms[] | Refusal> {
  const newestFirst: IncomingSms[] = [];
  let query: string | undefined = queryOf(settings, since);
  for (let pages = 0; query !== undefined && pages < PAGES_MAX; pages++) {
    const page = await readPage(query, settings, context, signal);
    if ('problem' in page) return page;
    newestFirst.push(...page.messages.filter(({ sentAt }) => sentAt >= since));
    query = (page.messages.at(-1)?.sentAt ?? since) < since ? undefined : page.nextQuery;
  }
  if (query !== undefined)
    logger.warn('older replies by SMS not read', { limit: PAGES_MAX * PAGE_SIZE });
  // Twilio's times have whole seconds, so the order of the list decides between messages of the same second.
  return newestFirst.reverse().sort((a, b) => a.sentAt - b.sentAt);
}

interface Page {
  readonly messages: readonly IncomingSms[];
  /** The query of the next page, or undefined if this page is the last. */
  readonly nextQuery: string | undefined;
}

/** Why Twilio has not listed the replies. */
interface Refusal extends Pick<TwilioResponse, 'obstacle'> {
  readonly problem: string;
}

async function readPage(
  query: string,
  settings: TwilioSettings,
  context: IntegrationContext,
  signal: Cancellation,
): Promise<Page | Refusal> {
  const request = { name: `${inboxOf(settings)} replies`, resource: 'Messages', query };
  const { detail, fields, obstacle, status } = await callTwilio(request, settings, context, signal);
  const { messages, next_page_uri: next } = fields ?? {};
  if (Array.isArray(messages)) {
    // Only the query of Twilio's link is used, so that the credentials are sent nowhere but to `api_url`.
    const nextQuery = textOf(next)?.split('?')[1];
    return { messages: messages.flatMap((each) => incomingOf(fieldsOf(each)) ?? []), nextQuery };
  }
  const start = 'Twilio does not list the replies';
  if (status === 401 || status === 403)
    return {
      problem: `${start}: ${detail}; check the credentials, which must be allowed to list messages`,
      obstacle,
    };
  if (fields !== undefined)
    return { problem: `${start}: the answer is no list of messages; check api_url` };
  return { problem: `${start}: ${detail}`, obstacle };
}

/** Returns the SMS of a message resource, or null if it is outgoing, or has not fully arrived yet. */
function incomingOf(resource: Fields): IncomingSms | null {
  const id = textOf(resource['sid']);
  const from = textOf(resource['from']);
  const sentAt = Date.parse(textOf(resource['date_sent'] ?? resource['date_created']) ?? '');
  const isIncoming = resource['direction'] === 'inbound' && resource['status'] !== 'receiving';
  if (!isIncoming || id === undefined || from === undefined || Number.isNaN(sentAt)) return null;
  return { id, from, sentAt, text: textOf(resource['body']) ?? '' };
}

/** Returns a function that tells a person by SMS what their reply has done. That function never rejects. */
function confirmer(
  settings: TwilioSettings,
  { logger, report }: ConnectionModules,
  context: IntegrationContext,
  signal: Cancellation,
): (to: string, text: string) => Promise<void> {
  let count = 0;
  const send = async (to: string, text: string): Promise<string | null> => {
    const form = {
      To: to,
      ...senderOf(settings),
      Body: text,
      ValidityPeriod: VALIDITY_SECONDS.urgent,
    };
    const request = { name: `${inboxOf(settings)} confirmations`, resource: 'Messages', form };
    for (let tries = 0; ; tries++) {
      // The end of the leadership does not abort the request, because the next leader would not send this text.
      const {
        detail,
        obstacle,
        result,
        retryAfterMs = 0,
      } = await callTwilio(request, settings, context, new Canceller());
      if (result === 'delivered') return null;
      // Twilio may know more words for STOP than Tocsin does.
      if (obstacle === 'unsubscribed') await report({ obstacle, isGone: false, recipient: to });
      const pauseMs = RESEND_PAUSES_MS[tries];
      if (result !== 'retry' || pauseMs === undefined || signal.aborted) return detail;
      await pause(
        Math.max(pauseMs, Math.min(retryAfterMs, LIMITS.retryAfterMs)),
        signal,
        context.clock,
      ).catch(() => undefined);
    }
  };
  return async (to, text) => {
    count++;
    const isOverLimit = count > CONFIRMATIONS_MAX;
    const problem = isOverLimit ? `over ${CONFIRMATIONS_MAX} are under way` : await send(to, text);
    count--;
    if (problem !== null) logger.warn('confirmation of a reply by SMS not sent', { problem });
  };
}
