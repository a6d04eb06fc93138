/**
 * Classifies a 2xx response whose body was not read completely, for services that also report errors with a 2xx status.
 */

import { UNREADABLE_STATUS } from '#commands/notifications/delivery.ts';
import type { HttpAnswer, ResponseOutcome } from './http-integration.ts';

/** No error response is this long. A longer body must be the echo of a message that was posted successfully. */
const REFUSAL_LENGTH_MAX = 4_096;

/**
 * Returns `delivered` if the body is too long for an error, or if its start matches `success`. Otherwise the outcome is
 * `unknown`, with the status for an unreadable response, for which the fold limits the number of retries.
 */
export function classifyCutOff({ body, status }: HttpAnswer, success: RegExp): ResponseOutcome {
  if (body.length > REFUSAL_LENGTH_MAX || success.test(body)) return { result: 'delivered' };
  const detail = `the answer with status ${status} was cut off`;
  return { result: 'unknown', status: UNREADABLE_STATUS, detail };
}
