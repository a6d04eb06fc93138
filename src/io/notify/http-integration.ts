/**
 * An integration that sends HTTP requests, nearly always one POST. The integration builds the
 * request and evaluates the response; this module does the rest: the files of its settings, the
 * time limit, connecting, the confirmation of leadership before the first byte (ADR 15), and the
 * outcome of a request without a response.
 *
 * Promise: never rejects. `delivered`: the receiver accepted it. `retry`: the receiver did not
 * accept it, or no byte of the request was sent. `rejected`: every further attempt would fail as
 * well. `unknown`: the request was sent and no readable response came, so that only the receiver
 * knows. No detail holds a secret.
 */

import { UNREADABLE_DETAIL, UNREADABLE_STATUS } from '../../commands/delivery.ts';
import { Canceller } from '../lib/cancellation.ts';
import type { Cancellation } from '../ports/cancellation.ts';
import type { HttpConfig } from '../schema/http-config.ts';
import { basicAuthorization, connect, credentialsOf } from '../http-client/connection.ts';
import { problemOf } from '../http-client/errors.ts';
import type { Headers } from '../http-client/head.ts';
import { logIn } from '../http-client/oauth2.ts';
import { namesFile, readHttpSettings, type HttpSettings } from '../http-client/settings.ts';
import type { Delivery, DeliveryResult, ReadableMessage } from '../ports/notifier.ts';
import { TemplateError } from '../template/errors.ts';
import { AttemptLimit } from './attempt-limit.ts';
import type { BodyReservation } from './body-memory.ts';
import { post, type Post, type Posted } from './http-post.ts';
import { readSecretFile, UnsendableText, UnusableSetting } from './http-settings.ts';
import type {
  AttemptContext,
  Integration,
  IntegrationContext,
  IntegrationSchema,
  Repeatability,
} from './integration.ts';
import { turnToRender } from '../lib/long-work.ts';
import type { NotificationTexts } from './notification-texts.ts';
import { alertsInWords, renderedMessage, type Reading } from './readable-message.ts';
import { secretsOfUrl } from './redaction.ts';
import { secretsInMaps } from '../schema/secret-names.ts';

/** What the settings of each of them have. */
export interface HttpIntegrationSettings {
  /** 0 for the limits of {@link AttemptLimit}. */
  readonly timeout_ms: number;
  readonly http_config: HttpConfig;
}

/** One request, as the integration builds it. */
export interface HttpMessage {
  /** Unless given, that of the integration. Its user and password are sent as basic authorization. */
  readonly url?: URL;
  /** `POST` unless given. */
  readonly method?: 'GET' | 'POST' | 'PUT';
  /** Names in lower case. The User-Agent is added. */
  readonly headers: Headers;
  readonly body: Uint8Array | null;
  /** Secrets of the headers and the body, which no detail may show and no other host may get. */
  readonly secrets?: readonly string[];
  /** Whether it is only a query: it notifies nobody, so it may always be repeated. */
  readonly isQuestion?: boolean;
  /** What its reader sees, where `reading` cannot find that in the body. */
  readonly readable?: ReadableMessage;
  /** What to send in its place, in the same attempt, after this answer; null if nothing else can help. */
  readonly instead?: (answer: HttpAnswer) => HttpMessage | null | Promise<HttpMessage | null>;
}

/** A response whose status could be read. */
export interface HttpAnswer {
  readonly status: number;
  /** The start of the body, without secrets and control characters. */
  readonly detail: string;
  /** The body as it came; it may quote secrets. */
  readonly body: string;
  /** Whether all of the body was read. */
  readonly isWhole: boolean;
  /** By names in lower case. */
  readonly headers: ReadonlyMap<string, readonly string[]>;
  /** Present when the receiver has said by a 303 that it took the request. */
  readonly isTaken?: true;
}

export type Verdict = DeliveryResult['result'];

/** What a response means. Without a `detail` the response itself is the detail. */
export type Judgement = Pick<DeliveryResult, 'result' | 'receipt'> &
  Partial<Pick<DeliveryResult, 'detail' | 'status' | 'retryAfterMs'>>;

interface HttpReceiver<Settings extends HttpIntegrationSettings> {
  readonly schema: IntegrationSchema<Settings>;
  readonly repeatability: Repeatability;
  /**
   * Where to send, read for every attempt; without texts when the receiver is probed. Throws
   * {@link UnusableSetting}, {@link UnsendableText}, `TemplateError` and {@link KnownWhenSent}.
   */
  readonly url: (settings: Settings, texts?: NotificationTexts) => Promise<URL>;
  /** For previews; unless given, they describe the alerts. */
  readonly reading?: Reading;
}

export interface HttpIntegration<
  Settings extends HttpIntegrationSettings,
> extends HttpReceiver<Settings> {
  /**
   * What to send, built for every attempt. Of several requests each is sent after the one before was
   * delivered. Throws {@link UnusableSetting} and {@link TemplateError}.
   */
  readonly message: (
    delivery: Delivery,
    settings: Settings,
    texts: NotificationTexts,
    room: BodyReservation,
  ) => HttpMessage | readonly HttpMessage[] | Promise<HttpMessage | readonly HttpMessage[]>;
  /** What a response means; {@link judgeByStatus} for most receivers. */
  readonly judge: (answer: HttpAnswer, settings: Settings) => Verdict | Judgement;
  /** Present if the service only queues a message, so that a 303 does not mean `delivered`. */
  readonly onlyAccepts?: true;
}

/** The URL of a receiver depends on the notification. */
export class KnownWhenSent extends Error {}

/** Sends one request. Rejects when there is no response, which ends the attempt with its result. */
export type Ask = (message: HttpMessage) => Promise<HttpAnswer>;

/** For a receiver that is asked before it is notified, or that needs a token first. */
export interface HttpDialogue<
  Settings extends HttpIntegrationSettings,
> extends HttpReceiver<Settings> {
  /** The requests of one attempt, and what the last response means. Throws as `message` does. */
  readonly converse: (
    ask: Ask,
    delivery: Delivery,
    settings: Settings,
    context: AttemptContext,
  ) => Promise<Judgement>;
  /** The request that has the message, without asking the receiver. */
  readonly preview: HttpIntegration<Settings>['message'];
}

const UNAUTHORIZED = 401;

export function httpIntegration<Settings extends HttpIntegrationSettings>(
  definition: HttpIntegration<Settings>,
): Integration<Settings> {
  const { message, judge, onlyAccepts, ...receiver } = definition;
  const taken = onlyAccepts === true ? 'accepted' : 'delivered';
  return httpDialogue({
    ...receiver,
    preview: message,
    converse: async (ask, delivery, settings, { room, texts }) => {
      const messages = listOf(await message(delivery, settings, texts, room));
      let judgement: Judgement = { result: 'delivered', detail: 'nothing to send' };
      for (const each of messages) {
        const answer = await lastAnswer(each, ask);
        const judged = answer.isTaken === true ? taken : judge(answer, settings);
        judgement = typeof judged === 'string' ? { result: judged } : judged;
        if (judgement.result !== 'delivered') break;
      }
      return judgement;
    },
  });
}

async function lastAnswer(message: HttpMessage, ask: Ask): Promise<HttpAnswer> {
  const answer = await ask(message);
  const next = answer.isTaken === true ? null : ((await message.instead?.(answer)) ?? null);
  return next === null ? answer : lastAnswer(next, ask);
}

function listOf(made: HttpMessage | readonly HttpMessage[]): readonly HttpMessage[] {
  return 'headers' in made ? [made] : made;
}

export function httpDialogue<Settings extends HttpIntegrationSettings>(
  definition: HttpDialogue<Settings>,
): Integration<Settings> {
  const { schema, repeatability } = definition;
  return {
    schema,
    repeatability,
    send: (delivery, settings, context, signal) =>
      attemptOverHttp(
        {
          integration: delivery.notification.integration,
          settings,
          confirm: delivery.confirm,
          url: () => definition.url(settings, context.texts),
          converse: (ask) => definition.converse(ask, delivery, settings, context),
        },
        context,
        signal,
      ),
    render: async (delivery, settings, { room, texts }) => {
      const home = await definition.url(settings, texts);
      const messages = listOf(await definition.preview(delivery, settings, texts, room));
      return messages.map(({ body, readable, secrets = [], url = home }) =>
        renderedMessage(
          { body, url },
          // Not those of its own URL, which for Pushover has the whole message.
          [...secretsOfUrl(home), ...secrets, ...secretsInMaps(settings)],
          (at) => readable ?? definition.reading?.(at, texts) ?? alertsInWords(texts),
        ),
      );
    },
    probe: async (settings, context, signal) => {
      try {
        return await canConnect(await definition.url(settings), settings, context, signal);
      } catch (error) {
        // There is no evidence that the receiver cannot be reached.
        return error instanceof KnownWhenSent;
      }
    },
  };
}

interface HttpAttempt {
  /** Names the receiver whose answer times are remembered. */
  readonly integration: string;
  readonly settings: HttpIntegrationSettings;
  readonly confirm: Delivery['confirm'];
  readonly url: () => Promise<URL>;
  readonly converse: (ask: Ask) => Promise<Judgement>;
}

/** The requests of one attempt at one receiver. Rejects with a `TemplateError` alone. */
export async function attemptOverHttp(
  attempt: HttpAttempt,
  context: IntegrationContext,
  signal: Cancellation,
): Promise<DeliveryResult> {
  const ends = new Canceller(signal);
  const { integration, settings } = attempt;
  const limit = new AttemptLimit(settings.timeout_ms, integration, context.clock, ends);
  let last: Posted | undefined;
  try {
    const url = await attempt.url();
    let http = await logIn(settings.http_config, context, ends);
    if (namesFile(settings.http_config)) await turnToRender();
    // A large body can take longer to make than the receiver has to answer, at each attempt.
    limit.stop();
    const send = (message: HttpMessage): Promise<Posted> =>
      limit.during(attempt.confirm, (confirm) =>
        post(requestOf(message, url, http, settings, confirm, context), http, context, ends),
      );
    const ask: Ask = async (message) => {
      last = await send(message);
      if (last.kind === 'answered' && last.status === UNAUTHORIZED && http.forgetToken) {
        // The token may have been revoked before its time.
        http.forgetToken();
        http = await logIn(settings.http_config, context, ends);
        last = await send(message);
      }
      if (last.kind === 'answered') return last;
      throw new Unanswered(last, message.url ?? url, message.isQuestion === true);
    };
    const judgement = await attempt.converse(ask);
    return Object.assign(judgedResult(judgement, last), connectedBy(last, signal));
  } catch (error) {
    if (error instanceof TemplateError) throw error;
    if (error instanceof UnsendableText) {
      return result('rejected', 0, `cannot be sent: ${error.message}`);
    }
    if (error instanceof Unanswered) {
      return { ...error.result, ...connectedBy(last, signal) };
    }
    // No byte of the request that failed was sent: `post` never rejects.
    const why = error instanceof UnusableSetting ? error.message : problemOf(error);
    const connected = last !== undefined && isConnected(last);
    return { ...result('retry', 0, `cannot be sent: ${why}`), connected };
  } finally {
    limit.stop();
    ends.release();
  }
}

/** Connects as for a notification, with the files that are read for it. Never rejects. */
export async function canConnect(
  url: URL,
  settings: HttpIntegrationSettings,
  context: IntegrationContext,
  signal: Cancellation,
): Promise<boolean> {
  try {
    const { route } = await readHttpSettings(settings.http_config);
    const { socket } = await connect(url, route, context, signal);
    socket.destroy();
    return true;
  } catch {
    return false;
  }
}

/** 2xx is delivered; 429 and 5xx are worth another attempt; all others are final. */
export function judgeByStatus({ status, isTaken }: HttpAnswer): Verdict {
  if (isTaken === true || (status >= 200 && status < 300)) return 'delivered';
  return status === 429 || status >= 500 ? 'retry' : 'rejected';
}

/** The URL of a setting or of the file that it names. Throws {@link UnusableSetting}. */
export async function readUrl(
  setting: string,
  inline: string | undefined,
  file: string | undefined,
): Promise<URL> {
  const text = inline ?? (await readSecretFile(`${setting}_file`, file ?? ''));
  const url = URL.parse(text);
  if (url === null || !/^https?:/i.test(text)) {
    const place = inline === undefined ? `${setting}_file` : setting;
    throw new UnusableSetting(`${place}: not an http or https URL`);
  }
  return url;
}

function requestOf(
  message: HttpMessage,
  home: URL,
  http: HttpSettings,
  settings: HttpIntegrationSettings,
  confirm: Delivery['confirm'],
  { version }: IntegrationContext,
): Post {
  const { url = home, method = 'POST', body } = message;
  return {
    url,
    method,
    body,
    headers: { 'user-agent': `Tocsin/${version}`, ...message.headers },
    privateHeaders: { ...http.headers, ...authorizationOf(url) },
    holdsSecret: message.secrets?.some((secret) => secret !== '') ?? false,
    followRedirects: settings.http_config.follow_redirects ?? true,
    secrets: [
      ...secretsOfUrl(home),
      ...(url === home ? [] : secretsOfUrl(url)),
      ...http.secrets,
      ...(message.secrets ?? []),
    ],
    isQuestion: message.isQuestion === true,
    confirm,
  };
}

/** The user and password of a URL, which precede those of `http_config`, as in Alertmanager. */
function authorizationOf(url: URL): { readonly authorization?: string } {
  const pair = credentialsOf(url);
  return pair === null ? {} : { authorization: basicAuthorization(...pair) };
}

/** The end of an attempt whose request has no response. */
class Unanswered extends Error {
  readonly result: DeliveryResult;

  constructor(
    posted: Exclude<Posted, { readonly kind: 'answered' }>,
    url: URL,
    isQuestion: boolean,
  ) {
    super('no response');
    const result = unansweredResult(posted, url);
    this.result = isQuestion ? { ...result, result: 'retry' } : result;
  }
}

function unansweredResult(
  posted: Exclude<Posted, { readonly kind: 'answered' }>,
  { host }: URL,
): DeliveryResult {
  if (posted.kind === 'unreadable') {
    return result(
      'unknown',
      UNREADABLE_STATUS,
      `${host} may have taken it: it ${UNREADABLE_DETAIL}: ${posted.detail}`,
    );
  }
  return posted.sent
    ? result('unknown', 0, `${host} may have taken it: ${posted.problem}`)
    : result('retry', 0, `cannot reach ${host}: ${posted.problem}`);
}

function judgedResult(judgement: Judgement, last: Posted | undefined): DeliveryResult {
  if (last?.kind !== 'answered') return { status: 0, detail: '', ...judgement };
  const { status, detail, retryAfterMs } = last;
  return { status, detail, retryAfterMs, ...judgement };
}

/** An attempt that is cancelled while it connects does not show whether it could connect. */
function connectedBy(
  last: Posted | undefined,
  signal: Cancellation,
): Pick<DeliveryResult, 'connected'> {
  if (last === undefined) return {};
  const isKnown = last.kind !== 'unanswered' || last.connected || !signal.aborted;
  return isKnown ? { connected: isConnected(last) } : {};
}

function isConnected(posted: Posted): boolean {
  return posted.kind !== 'unanswered' || posted.connected;
}

function result(verdict: Verdict, status: number, detail: string): DeliveryResult {
  return { result: verdict, status, detail };
}
