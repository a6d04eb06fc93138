/** Names the parts of the delay of a first notification, for `explain` and for reports. */

import type { StoryLine } from '#service/api/stories.ts';

export interface LatencyPart {
  readonly name: string;
  readonly ms: number;
}

/** Returns the parts that took any time. Returns no parts for a line without a latency. */
export function latencyParts(line: StoryLine): readonly LatencyPart[] {
  const { latency } = line;
  if (latency === null) return [];
  // A time without a leader that has delayed nothing is shown as the wait that went on meanwhile.
  const { forMs = 0, groupMs = 0, mutedMs = 0 } = line.withoutLeader ?? {};
  const groupIntervalMs = (line.groupIntervalMs ?? 0) + (line.withoutLeader?.groupIntervalMs ?? 0);
  return [
    { name: 'for', ms: latency.forMs + forMs },
    { name: 'deferred', ms: latency.deferredMs },
    { name: 'group wait', ms: latency.groupMs + groupMs - groupIntervalMs },
    { name: 'muted', ms: latency.mutedMs + mutedMs },
    { name: 'group interval', ms: groupIntervalMs },
    { name: 'routing', ms: latency.routingMs },
    { name: 'no leader', ms: latency.leaderMs - forMs - groupMs - mutedMs },
    { name: 'queue', ms: latency.queueMs },
    { name: 'receiver', ms: latency.receiverMs },
  ].filter(({ ms }) => ms > 0);
}

export function totalMsOf(parts: readonly LatencyPart[]): number {
  return parts.reduce((sum, { ms }) => sum + ms, 0);
}

/**
 * Rounds the parts to whole seconds, such that they add up to the rounded total: the parts with the largest fractions
 * are rounded up. Parts that become 0 are left out. A total of less than a second has no parts.
 */
export function roundedParts(parts: readonly LatencyPart[]): readonly LatencyPart[] {
  if (totalMsOf(parts) < 1_000) return [];
  const fractionsMs = parts.reduce((sum, { ms }) => sum + (ms % 1_000), 0);
  const roundedUp = parts
    .toSorted((a, b) => (b.ms % 1_000) - (a.ms % 1_000))
    .slice(0, Math.round(fractionsMs / 1_000));
  return parts.flatMap((part) => {
    const seconds = Math.floor(part.ms / 1_000) + Number(roundedUp.includes(part));
    return seconds === 0 ? [] : [{ name: part.name, ms: seconds * 1_000 }];
  });
}
