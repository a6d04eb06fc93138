/**
 * Conversion between the times of clients and log time.
 *
 * Promise: rows have such times as they were sent, with the offset of the client's clock from log
 * time when they were accepted. All comparisons with the time of an entry use this module.
 */

/** A row with times by the clock of a client; without the field by log time itself. */
export interface ByClientClock {
  readonly offsetMs?: number;
}

/** A time of the row in log time; 0 stays "not set". */
export function logTimeOf(sent: number, { offsetMs = 0 }: ByClientClock): number {
  return sent === 0 ? 0 : sent - offsetMs;
}

/** A log time in the clock of the row. */
export function clientTimeOf(at: number, { offsetMs = 0 }: ByClientClock): number {
  return at + offsetMs;
}

/** Log time was set forward by `stepMs`: the times of the row move by the same amount. */
export function postponeRow(row: { offsetMs?: number }, stepMs: number): void {
  // A row without the field has times by log time itself.
  row.offsetMs = (row.offsetMs ?? 0) - stepMs;
}

/** The field, if the offset is not zero. */
export function byClientClock(offsetMs: number | undefined): ByClientClock {
  return offsetMs === undefined || offsetMs === 0 ? {} : { offsetMs };
}
