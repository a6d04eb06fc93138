/**
 * Converts between the times that clients send and log time.
 *
 * Rows store a client's times as they were sent, together with the offset between the client's clock and log time at
 * that moment. Every comparison of such a time with the time of an entry must go through this file.
 */

/**
 * A row whose times are by a client's clock, which is `offsetMs` ahead of log time. Without that field, the times are
 * log times.
 */
export interface ByClientClock {
  readonly offsetMs?: number;
}

/** Converts one of a row's times to log time. 0 means "not set", and stays 0. */
export function logTimeOf(sent: number, { offsetMs = 0 }: ByClientClock): number {
  return sent === 0 ? 0 : sent - offsetMs;
}

/** Converts a log time to the clock that a row's times use. */
export function clientTimeOf(at: number, { offsetMs = 0 }: ByClientClock): number {
  return at + offsetMs;
}

/**
 * Shifts all times of a row later by `jumpMs` in log time, by changing its offset. Used after log time has jumped
 * forward.
 */
export function postponeRow(row: { offsetMs?: number }, jumpMs: number): void {
  row.offsetMs = (row.offsetMs ?? 0) - jumpMs;
}

/** Returns an object with `offsetMs` to spread into a row, or an empty object if the offset is zero. */
export function byClientClock(offsetMs: number | undefined): ByClientClock {
  return offsetMs === undefined || offsetMs === 0 ? {} : { offsetMs };
}
