/** A message that is sent again, smaller, when the service refuses it for its size. */

import type { HttpAnswer, HttpMessage } from './http-integration.ts';

const CONTENT_TOO_LARGE = 413;

/**
 * The message of the first of `sizes`, and after each refusal that of the next size that changes
 * it. `isTooLarge` recognises the service's own refusal; a proxy in front of it answers 413.
 */
export function smallerIfRefused(
  sizes: readonly [number, ...number[]],
  messageOf: (size: number) => HttpMessage,
  isTooLarge: (answer: HttpAnswer) => boolean,
): HttpMessage {
  const withSmaller = (message: HttpMessage, rest: readonly number[]): HttpMessage => ({
    ...message,
    instead: (answer) => {
      if (answer.status !== CONTENT_TOO_LARGE && !isTooLarge(answer)) return null;
      for (const [i, size] of rest.entries()) {
        const smaller = messageOf(size);
        if (smaller.body?.length === message.body?.length) continue;
        return withSmaller(smaller, rest.slice(i + 1));
      }
      return null;
    },
  });
  return withSmaller(messageOf(sizes[0]), sizes.slice(1));
}
