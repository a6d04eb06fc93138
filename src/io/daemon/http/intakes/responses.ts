/**
 * Writes the responses of intakes in the form of each vendor. Senders parse them: Zabbix, for example, shows its user
 * only `errors` or `message` of a refusal, and fails unless it can look up the `requestId` of Opsgenie.
 */

import type { Context } from 'hono';
import type { IntakeRoute } from '#connectors/intakes/translate.ts';
import { setRetryAfter, type Failure } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import { shortAnswer } from '../server/short-bodies.ts';

/** The request id in a response that no client looks up. */
const NO_REQUEST = 'none';

const PAGERDUTY_STATUSES: Readonly<Record<number, string>> = {
  401: 'unauthorized',
  404: 'not found',
  429: 'throttle exceeded',
  500: 'error',
  503: 'unavailable',
};

export function failureResponse(
  c: Context<HttpEnv>,
  route: IntakeRoute,
  failure: Failure,
): Response {
  const { message, status } = failure;
  setRetryAfter(c, status);
  if (route === 'webhook') return c.json(message, status);
  if (route === 'pagerduty') {
    const word = PAGERDUTY_STATUSES[status] ?? 'invalid event';
    return c.json({ status: word, message, errors: [message] }, status);
  }
  // Some clients send a password only after this challenge.
  if (status === 401) c.header('WWW-Authenticate', 'Basic realm="tocsin intake"');
  return c.json({ message, took: 0, requestId: NO_REQUEST }, status);
}

/** Responds to a request whose events are committed. `id` is the id with which the sender can close the alert. */
export function acceptedResponse(c: Context<HttpEnv>, route: IntakeRoute, id: string): Response {
  if (route === 'webhook') return shortAnswer(c, 200, 'text/plain; charset=UTF-8', 'OK');
  const accepted = (body: object): Response =>
    shortAnswer(c, 202, 'application/json', JSON.stringify(body));
  if (route === 'pagerduty')
    return accepted({ status: 'success', message: 'Event processed', dedup_key: id });
  const requestId = REQUEST_ID_MARK + Buffer.from(id).toString('base64url');
  return accepted({ result: 'Request will be processed', took: 0, requestId });
}

export function pingResponse(c: Context<HttpEnv>, route: IntakeRoute): Response {
  if (route === 'webhook') return c.text('OK');
  return c.json({ result: 'PONG - Heartbeat received', took: 0, requestId: NO_REQUEST }, 202);
}

/** A request id is this mark and the alias in base64. So every member can look it up, and no member stores it. */
const REQUEST_ID_MARK = 'alias-';

/** Responds to Opsgenie's lookup of a request. Only a committed request gets an id, so each known id is a success. */
export function requestStatusResponse(
  c: Context<HttpEnv>,
  requestId: string,
  now: number,
): Response {
  const encoded = requestId.slice(REQUEST_ID_MARK.length);
  if (!requestId.startsWith(REQUEST_ID_MARK) || !/^[\w-]+$/.test(encoded)) {
    const message = 'request not found: use the requestId of an accepted request';
    return failureResponse(c, 'opsgenie', { status: 404, message });
  }
  const alias = Buffer.from(encoded, 'base64url').toString();
  const data = {
    success: true,
    isSuccess: true,
    status: 'Request processed',
    processedAt: new Date(now).toISOString(),
    alertId: alias,
    alias,
  };
  return c.json({ data, took: 0, requestId });
}
