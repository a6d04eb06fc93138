/** How a time of the log is printed, by every tool that reads a recording or a snapshot. */

import { durationText } from './durations.ts';
import { offsetAt } from './zone.ts';

/** RFC 3339 in UTC with milliseconds, or `-` for 0, which stands for "not set". */
export function timeText(epochMs: number): string {
  return epochMs === 0 ? '-' : new Date(epochMs).toISOString();
}

/** As {@link timeText} for JSON: null for 0. */
export function timeOrNull(epochMs: number): string | null {
  return epochMs === 0 ? null : timeText(epochMs);
}

/** As {@link timeText}, as the clocks of a zone show it, with the offset; null is UTC. */
export function timeTextIn(epochMs: number, zone: string | null): string {
  if (zone === null || epochMs === 0) return timeText(epochMs);
  const offset = offsetAt(epochMs, zone);
  return timeText(epochMs + offset).replace('Z', offsetText(offset));
}

/** A measured time for people, to a tenth of a second, and from a minute on to a second: `350ms`, `1.8s`, `5m6s`. */
export function spanText(ms: number): string {
  if (ms < 1_000) return `${Math.round(ms)}ms`;
  const tenths = Math.round(ms / 100);
  return tenths < 600 ? `${tenths / 10}s` : durationText(Math.round(ms / 1_000) * 1_000);
}

/** `+01:00`, as RFC 3339 has it. */
export function offsetText(offsetMs: number): string {
  const minutes = Math.abs(Math.trunc(offsetMs / 60_000));
  const two = (value: number): string => String(value).padStart(2, '0');
  return `${offsetMs < 0 ? '-' : '+'}${two(Math.floor(minutes / 60))}:${two(minutes % 60)}`;
}
