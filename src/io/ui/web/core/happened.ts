/**
 * The events of a time range from the log, read only on request, because it may take the server
 * some seconds.
 */

import { read } from './request.ts';
import { withQuery } from './address.ts';

/** An event of the time line, with the text of `tocsin replay`. */
export interface Happened {
  readonly what: string;
  readonly index: number;
  readonly at: string | null;
  readonly [field: string]: unknown;
}

export interface HappenedAnswer {
  readonly events: readonly Happened[];
  /** Whether there are more than requested. */
  readonly more: boolean;
  /** Parts of the range without data. */
  readonly unknown: readonly string[];
}

interface TimelineQuery {
  /** Kinds of events, such as `firing,notify`. */
  readonly what?: string;
  readonly without?: string;
  readonly newest?: 'true';
  readonly texts?: 'true';
  readonly to?: string;
  /** `-24h`, or a time. */
  readonly from: string;
  readonly alert?: string;
  readonly limit: number;
}

export async function readHappened(
  question: TimelineQuery,
  signal?: AbortSignal,
): Promise<HappenedAnswer> {
  const path = withQuery('tocsin/v1/history/timeline', { ...question });
  const lines = await read<readonly Happened[]>(path, signal);
  const end = lines.at(-1);
  return {
    events: lines.slice(0, -1),
    more: end?.['more'] === true,
    unknown: (end?.['unknown'] ?? []) as readonly string[],
  };
}
