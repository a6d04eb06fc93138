/** A breach whose alert has not fired, in words. */

import type { AlertLimit } from '../../../projections/transitions.ts';
import type { Story } from '../../api/stories.ts';

export function deferredText({ limit }: { readonly limit: AlertLimit }): string {
  return `${limit} leaves no capacity for its alert; it fires when capacity is available, if the breach lasts`;
}

/** `limit` is null unless its alert is deferred. */
export function waitingText(firesAt: string | null, limit: AlertLimit | null): string {
  if (limit !== null) return `deferred: ${deferredText({ limit })}`;
  return firesAt === null
    ? 'deferred: it fires as soon as its turn comes, if the breach lasts'
    : `pending, fires at ${firesAt} if the breach lasts`;
}

/** `time` writes a time as the reader wants it. */
export function breachText(
  { endedAt, firesAt, limit, state }: NonNullable<Story['breach']>,
  time: (at: string) => string = (at) => at,
): string {
  if (state !== 'ended') return waitingText(firesAt === null ? null : time(firesAt), limit);
  if (endedAt === null) return 'did not fire: its check was changed or removed';
  const why = limit === null ? 'before `for` had elapsed' : 'while its alert was deferred';
  return `did not fire: the breach ended at ${time(endedAt)}, ${why}`;
}
