/** What the integrations with buttons share: calls to the service outside a notification, and handing in a press. */

import { jsonObject } from '#base/lib/text/json-values.ts';
import { inUnits } from '#base/lib/text/truncate.ts';
import { pause } from '#base/lib/time/within.ts';
import type { ConnectionModules, Interaction, Press, Reply } from '#base/ports/answers.ts';
import type { Cancellation } from '#base/ports/cancellation.ts';
import type { Clock } from '#base/ports/system.ts';
import {
  attemptOverHttp,
  type HttpAnswer,
  type HttpIntegrationSettings,
  type HttpMessage,
} from './http-integration.ts';
import type { IntegrationContext } from './integration.ts';
import type { NotificationTexts } from './notification-texts.ts';
import { ServicePauses } from './service-pauses.ts';
import { cutText } from './text-limits.ts';

/** Returns the strings of an interaction with which anybody could answer the notification. */
export function secretsOfInteraction(interaction: Interaction | undefined): readonly string[] {
  if (interaction === undefined) return [];
  return [interaction.token, ...interaction.buttons.map(({ value }) => value)];
}

export function hasAckButton(interaction: Interaction | undefined): boolean {
  return interaction?.buttons.some(({ action }) => action === 'acknowledge') === true;
}

/** A longer status line is truncated, so that it leaves room for the alerts, even after it has been escaped. */
const STATUS_LIMIT = inUnits(500);

/** Returns the status line of a message as plain text, or the empty string if the message has none. */
export function statusLine(interaction: Interaction | undefined, texts: NotificationTexts): string {
  return cutText(texts, 'status line', interaction?.status ?? '', STATUS_LIMIT).toWellFormed();
}

export type Fields = Readonly<Record<string, unknown>>;

/** Returns the fields of a JSON object from a service. Any other value has no fields. */
export function fieldsOf(value: unknown): Fields {
  return typeof value === 'object' && value !== null ? (value as Fields) : {};
}

/** Returns a JSON string or number from a service as a string. Returns undefined if it is empty, or of another type. */
export function textOf(value: unknown): string | undefined {
  if (typeof value === 'number') return String(value);
  return typeof value === 'string' && value !== '' ? value : undefined;
}

export interface ServiceCall extends Pick<HttpMessage, 'secrets'> {
  readonly url: URL;
  /** Sent as a bearer token. */
  readonly token?: string;
  readonly body: object;
  /** The time limit for the whole call. */
  readonly timeoutMs: number;
  /** Set if nobody else would repeat the call. It is then sent once more after a pause that the service asks for. */
  readonly isRepeatedOnce?: boolean;
}

export interface ServiceResponse {
  /** The HTTP status, or 0 if there was no response. */
  readonly status: number;
  /** The fields of the body. They may quote secrets. */
  readonly fields: Fields;
  /** The status and the start of the body, or else why there was no response. It contains no secrets. */
  readonly detail: string;
  /** The pause that the service asks for before the next call of this method, in milliseconds. */
  readonly retryAfterMs?: number | undefined;
}

/** Returns the pause in milliseconds that a response of Telegram asks for in its body, or undefined if there is none. */
export function retryAfterInBody(fields: Fields): number | undefined {
  const seconds = fieldsOf(fields['parameters'])['retry_after'];
  return typeof seconds === 'number' && seconds > 0 ? Math.ceil(seconds * 1_000) : undefined;
}

const pauses = new ServicePauses<ServiceResponse>();

/** Posts JSON to a service. The call notifies nobody, so it needs no confirmation of leadership. Never rejects. */
export async function callService(
  call: ServiceCall,
  settings: Pick<HttpIntegrationSettings, 'http_config'>,
  context: IntegrationContext,
  signal: Cancellation,
): Promise<ServiceResponse> {
  // Slack and Telegram limit each method of each app or bot separately.
  const name = `${call.url.href} ${call.token ?? ''}`;
  const send = (): Promise<ServiceResponse> =>
    pauses.after(name, context.clock, signal, () => postJson(call, settings, context, signal));
  const response = await send();
  return call.isRepeatedOnce === true &&
    response.status === 429 &&
    response.retryAfterMs !== undefined
    ? send()
    : response;
}

async function postJson(
  { body, secrets = [], timeoutMs, token, url }: ServiceCall,
  { http_config }: Pick<HttpIntegrationSettings, 'http_config'>,
  context: IntegrationContext,
  signal: Cancellation,
): Promise<ServiceResponse> {
  const message: HttpMessage = {
    headers: {
      'content-type': 'application/json; charset=utf-8',
      ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
    },
    body: Buffer.from(JSON.stringify(body)),
    secrets: [...secrets, token ?? ''],
    isQuery: true,
  };
  let answer = undefined as HttpAnswer | undefined;
  const { detail, retryAfterMs } = await attemptOverHttp(
    {
      integration: url.origin,
      settings: { http_config, timeout_ms: timeoutMs },
      confirm: async () => ({ isFresh: () => true }),
      url: async () => url,
      converse: async (ask) => {
        answer = await ask(message);
        return { result: 'delivered' };
      },
    },
    context,
    signal,
  );
  if (answer === undefined) {
    // The detail is worded for a notification, where it matters whether the receiver has got the request.
    return { status: 0, fields: {}, detail: detail.replace('may have taken it', 'did not answer') };
  }
  const { status } = answer;
  const fields = jsonObject(answer.body) ?? {};
  return {
    status,
    fields,
    retryAfterMs: retryAfterInBody(fields) ?? retryAfterMs,
    detail: `${url.host} answered ${status} ${detail}`.trim(),
  };
}

/** How long a press is handed in again while the cluster cannot commit. It is enough for an election. */
export const HAND_IN_MS_MAX = 10_000;

const HAND_IN_PAUSE_MS = 250;

export interface HandedIn extends Reply {
  /** Whether the press was handed in more than once. If so, `repeated` may mean that the first try took effect. */
  readonly wasRetried: boolean;
}

/**
 * Hands a press to the node, and hands it in again while the cluster is unavailable. Gives up when `signal` aborts, or
 * at `deadline`, which is a time of `clock.monotonicMs`.
 */
export async function handIn(
  press: Press,
  modules: Pick<ConnectionModules, 'press'>,
  { clock, deadline }: { readonly clock: Clock; readonly deadline: number },
  signal: Cancellation,
): Promise<HandedIn> {
  for (let wasRetried = false; ; wasRetried = true) {
    const reply = { ...(await modules.press(press)), wasRetried };
    if (reply.result !== 'unavailable' || clock.monotonicMs() >= deadline) return reply;
    await pause(HAND_IN_PAUSE_MS, signal, clock).catch(() => undefined);
    if (signal.aborted) return reply;
  }
}
