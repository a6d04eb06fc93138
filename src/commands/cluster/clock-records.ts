/**
 * Writes and reads clock records. After the believed clock was set back, log time stays ahead of it for a long time. A
 * *clock record* says by how much. It is an `admin` command with the action `acceptClock`, which the journal always
 * keeps.
 */

/** While log time is ahead of the believed clock, it runs slower by this fraction. */
export const SLEW_RATE = 0.01;
/** A smaller offset, or a smaller change of the offset, needs no record, and changes no time of the history. */
export const RECORDED_OFFSET_MS_MIN = 2_000;

export interface ClockRecord {
  /** The log time of the record. */
  readonly at: number;
  /** How far the believed clock was ahead of log time. It is never positive. */
  readonly offsetMs: number;
}

/** Returns 0 unless log time is noticeably ahead. Log time that is behind jumps forward within a second. */
export function lastingOffsetMs(offsetMs: number): number {
  return offsetMs <= -RECORDED_OFFSET_MS_MIN ? offsetMs : 0;
}

/** Returns the `detail` of a clock record. This wording is stored, so it never changes. */
export function clockDetail(node: string, offsetMs: number): string {
  return `${node}: ${offsetMs} ms ahead of log time`;
}

/** Returns the clock record in an `admin` event or in an audit event, or null if the event is about another action. */
export function clockRecordOf(event: {
  readonly at: number;
  readonly action: string;
  readonly detail: string;
}): ClockRecord | null {
  const [, offset] = /: (-?\d+) ms ahead of log time$/.exec(event.detail) ?? [];
  if (event.action !== 'acceptClock' || offset === undefined) return null;
  return { at: event.at, offsetMs: lastingOffsetMs(Number(offset)) };
}

/** Returns the offset that the slew has left of a record's offset by the log time `at`. */
export function offsetAfter(record: ClockRecord, at: number): number {
  const gainedMs = (Math.max(0, at - record.at) * SLEW_RATE) / (1 - SLEW_RATE);
  return Math.min(0, Math.round(record.offsetMs + gainedMs));
}
