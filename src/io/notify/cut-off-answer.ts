/** What a 2xx means whose body was not read whole, from a service that also refuses with a 2xx. */

import { UNREADABLE_STATUS } from '../../commands/delivery.ts';
import type { HttpAnswer, Judgement } from './http-integration.ts';

/** Characters that no refusal reaches: a longer body is the echo of a message that was posted. */
const REFUSAL_LENGTH_MAX = 4_096;

/**
 * `success` matches the start of a body that reports success. Without such evidence the outcome is
 * that of an unreadable response, of which the fold limits the copies.
 */
export function judgeCutOff({ body, status }: HttpAnswer, success: RegExp): Judgement {
  if (body.length > REFUSAL_LENGTH_MAX || success.test(body)) return { result: 'delivered' };
  const detail = `the answer with status ${status} was cut off`;
  return { result: 'unknown', status: UNREADABLE_STATUS, detail };
}
