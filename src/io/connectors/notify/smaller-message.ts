/** Retries a message at smaller sizes if the service rejects it as too large. */

import type { HttpAnswer, HttpMessage } from './http-integration.ts';

const CONTENT_TOO_LARGE = 413;

/**
 * Returns the message for the first of `sizes`. Each time it is rejected as too large, the next size that actually
 * changes the body is sent. `isTooLarge` recognises the service's own error. Status 413, as from a proxy, always
 * counts.
 */
export function shrinkIfTooLarge(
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
