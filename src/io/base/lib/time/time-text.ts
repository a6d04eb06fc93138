/** Formats times from the log, in the same way for every tool that reads a recording or a snapshot. */

import { durationText } from './durations.ts';
import { offsetAt } from './zone.ts';

/** Formats a time as RFC 3339 in UTC with milliseconds. Returns `-` for 0, which stands for "not set". */
export function timeText(epochMs: number): string {
  return epochMs === 0 ? '-' : new Date(epochMs).toISOString();
}

/** Like {@link timeText}, but returns null for 0. Use it for JSON. */
export function timeOrNull(epochMs: number): string | null {
  return epochMs === 0 ? null : timeText(epochMs);
}

/** Like {@link timeText}, but in the local time of `zone`, with its offset. A null zone means UTC. */
export function timeTextIn(epochMs: number, zone: string | null): string {
  if (zone === null || epochMs === 0) return timeText(epochMs);
  const offset = offsetAt(epochMs, zone);
  return timeText(epochMs + offset).replace('Z', offsetText(offset));
}

/** Formats a measured duration for people, in whole seconds: `5m6s`, `2s`, `<1s`. Only a duration of 0 is `0s`. */
export function spanText(ms: number): string {
  return ms > 0 && ms < 1_000 ? '<1s' : durationText(Math.round(ms / 1_000) * 1_000);
}

/**
 * Formats a duration with fractions of a second: `350ms`, `1.8s`, `5m6s`. Use it only where the fraction is the
 * information, as in a network latency. CSV and `--full` also have this form, so it must not change.
 */
export function preciseSpanText(ms: number): string {
  if (ms < 1_000) return `${Math.round(ms)}ms`;
  const tenths = Math.round(ms / 100);
  return tenths < 600 ? `${tenths / 10}s` : spanText(ms);
}

/** Formats an offset from UTC as in RFC 3339: `+01:00`. */
export function offsetText(offsetMs: number): string {
  const minutes = Math.abs(Math.trunc(offsetMs / 60_000));
  const two = (value: number): string => String(value).padStart(2, '0');
  return `${offsetMs < 0 ? '-' : '+'}${two(Math.floor(minutes / 60))}:${two(minutes % 60)}`;
}
