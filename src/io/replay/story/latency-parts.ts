/** Names the parts of the delay of a first notification, for `explain` and for reports. */

import type { StoryLine } from '../../api/stories.ts';

export interface LatencyPart {
  readonly name: string;
  readonly ms: number;
}

/** Returns the parts that took any time. Returns no parts for a line without a latency. */
export function latencyParts({ groupIntervalMs = 0, latency }: StoryLine): readonly LatencyPart[] {
  if (latency === null) return [];
  return [
    { name: 'for', ms: latency.forMs },
    { name: 'deferred', ms: latency.deferredMs },
    { name: 'group wait', ms: latency.groupMs - groupIntervalMs },
    { name: 'muted', ms: latency.mutedMs },
    { name: 'group interval', ms: groupIntervalMs },
    { name: 'routing', ms: latency.routingMs },
    { name: 'no leader', ms: latency.leaderMs },
    { name: 'queue', ms: latency.queueMs },
    { name: 'receiver', ms: latency.receiverMs },
  ].filter(({ ms }) => ms > 0);
}

export function totalMsOf(parts: readonly LatencyPart[]): number {
  return parts.reduce((sum, { ms }) => sum + ms, 0);
}
