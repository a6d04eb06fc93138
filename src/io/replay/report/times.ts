/**
 * Formats the times and durations of a report, in UTC or in a time zone. The date is left out for the day of a range that
 * lies within one day.
 */

import { timeTextIn } from '#base/lib/time/time-text.ts';

export class ReportTimes {
  /** The IANA time zone in which times are shown; null means UTC. */
  readonly zone: string | null;
  /** The day of a range that lies within one day; otherwise null. */
  readonly #day: string | null;

  constructor(from: number, to: number, zone: string | null) {
    this.zone = zone;
    this.#day = dayOf(from, zone) === dayOf(to, zone) ? dayOf(from, zone) : null;
  }

  /** Returns `12:03:10`, or `2026-01-05 12:03:10` if the range covers several days, or the time is on another day. */
  time(at: number): string {
    const text = timeTextIn(at, this.zone);
    const day = text.slice(0, 10);
    const clock = text.slice(11, 19);
    return day === this.#day ? clock : `${day} ${clock}`;
  }

  /** Returns the time with its date and zone. */
  full(at: number): string {
    const text = timeTextIn(at, this.zone);
    return `${text.slice(0, 10)} ${text.slice(11, 19)} ${this.zone ?? 'UTC'}`;
  }

  /** Formats an interval. `to` is Infinity if the interval does not end within the range. */
  span(from: number, to: number): string {
    if (to === Infinity) return `from ${this.time(from)} on`;
    return from === to ? this.time(from) : `${this.time(from)} – ${this.time(to)}`;
  }
}

function dayOf(at: number, zone: string | null): string {
  return timeTextIn(at, zone).slice(0, 10);
}

/** The possible distances between the ticks of the time axis, in seconds. */
const TICKS_S = [
  1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1_800, 3_600, 7_200, 10_800, 21_600, 43_200, 86_400,
];
const TICKS_MAX = 9;

export interface Tick {
  /** The position of the tick, as a fraction of the range. */
  readonly at: number;
  readonly text: string;
}

/** Returns ticks at round times in a range, few enough that their labels fit. */
export function ticksOf(from: number, to: number, times: ReportTimes): readonly Tick[] {
  const spanMs = Math.max(1, to - from);
  const days = Math.ceil(spanMs / 86_400_000 / TICKS_MAX);
  const step =
    1_000 * (TICKS_S.find((each) => spanMs / 1_000 / each <= TICKS_MAX) ?? days * 86_400);
  const ticks: Tick[] = [];
  for (let at = Math.ceil(from / step) * step; at <= to; at += step) {
    const text = times.time(at);
    ticks.push({ at: (at - from) / spanMs, text: step % 60_000 === 0 ? text.slice(0, -3) : text });
  }
  return ticks;
}
