/** Describes a breach whose alert has not fired. */

import type { AlertLimit } from '#state/transitions.ts';
import type { Story, WaitsFor } from '../../api/stories.ts';

export function deferredText({ limit }: { readonly limit: AlertLimit }): string {
  return `${limit} leaves no capacity for its alert; it fires when capacity is available, if the breach lasts`;
}

/** Describes a pending or deferred alert. `limit` is the limit that defers the alert, or null. */
export function waitingText(
  firesAt: string | null,
  limit: AlertLimit | null,
  waitsFor?: WaitsFor,
): string {
  if (limit !== null) return `deferred: ${deferredText({ limit })}`;
  if (waitsFor === 'readings') return 'pending, fires if enough readings are in breach';
  const after = waitsFor === 'cooldown' ? ', after its cooldown,' : '';
  return firesAt === null
    ? 'deferred: it fires as soon as its turn comes, if the breach lasts'
    : `pending, fires at ${firesAt}${after} if the breach lasts`;
}

const ENDED_TOO_EARLY = {
  for: 'before `for` had elapsed',
  readings: 'before enough readings were in breach',
  cooldown: 'during its cooldown',
} as const;

/** Describes a breach that is still waiting, or that ended without firing. `time` formats a timestamp. */
export function breachText(
  { endedAt, firesAt, limit, state, waitsFor }: NonNullable<Story['breach']>,
  time: (at: string) => string = (at) => at,
): string {
  if (state !== 'ended')
    return waitingText(firesAt === null ? null : time(firesAt), limit, waitsFor);
  if (endedAt === null) return 'did not fire: its check was changed or removed';
  const why = limit === null ? ENDED_TOO_EARLY[waitsFor ?? 'for'] : 'while its alert was deferred';
  return `did not fire: the breach ended at ${time(endedAt)}, ${why}`;
}
