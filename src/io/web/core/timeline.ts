/** Fetches the timeline events of a time range from the server's journal. */

import type { Outage } from '#service/api/common-schemas.ts';
import { resource, type QueryAt } from './api.ts';
import { read } from './request.ts';

/** One event of the timeline, as `tocsin replay` reports it. */
export interface TimelineEvent {
  readonly what: string;
  readonly index: number;
  readonly at: string | null;
  readonly [field: string]: unknown;
}

export interface TimelineAnswer {
  readonly events: readonly TimelineEvent[];
  /** Whether the range has more events than were requested. */
  readonly more: boolean;
  /** Descriptions of the parts of the range that the server does not know. */
  readonly unknown: readonly string[];
  readonly outages: readonly Outage[];
  /** About how many breaches the journal has left out; 0 if no breaches were requested. */
  readonly breachesLeftOut: number;
  /** The times at which the journal and the log begin. Each is null if the server has none, or does not say. */
  readonly journalFrom: string | null;
  readonly logFrom: string | null;
}

export async function readTimeline(
  query: QueryAt<'/history/timeline'>,
  signal?: AbortSignal,
): Promise<TimelineAnswer> {
  const path = resource('/history/timeline', { query: { ...query, quick: 'true' } });
  const lines = await read(path, signal);
  const end = lines.at(-1);
  const reach = end?.['reach'] as Pick<TimelineAnswer, 'journalFrom' | 'logFrom'> | undefined;
  return {
    journalFrom: reach?.journalFrom ?? null,
    logFrom: reach?.logFrom ?? null,
    events: lines.slice(0, -1) as TimelineEvent[],
    more: end?.['more'] === true,
    unknown: (end?.['unknown'] ?? []) as readonly string[],
    outages: (end?.['outages'] ?? []) as readonly Outage[],
    breachesLeftOut: Number(end?.['breachesLeftOut'] ?? 0),
  };
}
