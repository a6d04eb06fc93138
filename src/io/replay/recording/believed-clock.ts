/**
 * Converts between log time and the believed wall clock of past moments. The log, the state and the journal hold log
 * time, whereas people read and give the times of the wall clock. No other file of the history tools computes an offset.
 */

import { timeText } from '#base/lib/time/time-text.ts';
import { offsetAfter, SLEW_RATE, type ClockRecord } from '#commands/cluster/clock-records.ts';
import type { LocalTimeIn } from '#fold/alerting/muting/muting.ts';
import type { Point } from './point.ts';

/** A clock record that applies from the log time `from` until the next correction. */
export interface Correction extends ClockRecord {
  readonly from: number;
  /** True if the correction undoes a leap of log time, so that no earlier entry has a later time of the wall clock. */
  readonly undoesLeap: boolean;
}

/** The names of the fields that hold a time, in events, in rows and in the JSON of answers. */
const TIME_FIELD = /^(at|since|until|nextFlush|regularTick)$|(At|Since|Until)$/;
/** These fields hold a time only if their value is a string. Their numbers may be log indexes. */
const BOUND_FIELD = /^(from|to)$|From$/;
const RFC_3339 = /^\d{4}-\d\d-\d\dT[\d:.]+Z$/;
const TIMES_IN_TEXT = /\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z/g;
/** The fields with users' own names and texts, with a configuration, or with a period of the calendar. */
const UNTOUCHED_FIELDS = new Set(['labels', 'annotations', 'command', 'period', 'absence']);

export class BelievedClock {
  readonly #corrections: readonly Correction[];
  /** The result for each object, so that the states of successive entries share their unchanged rows. */
  readonly #converted = new WeakMap<object, unknown>();

  /** The corrections are in the order of the log. */
  constructor(corrections: readonly Correction[] = []) {
    this.#corrections = corrections;
  }

  /** Whether log time has always been the believed clock, so that nothing needs a conversion. */
  get isLogTime(): boolean {
    return this.#corrections.length === 0;
  }

  wallTimeOf(at: number): number {
    const correction = this.#corrections.findLast(({ from }) => from <= at);
    return correction === undefined ? at : at + offsetAfter(correction, at);
  }

  /** If the clock has shown a time twice, returns the later moment. If it has skipped the time, returns the next moment. */
  logTimeOf(wallAt: number): number {
    let until = Infinity;
    let next = Infinity;
    for (const { at, from, offsetMs, undoesLeap } of this.#corrections.toReversed()) {
      const unslewed = wallAt - offsetMs;
      const slewedMs = Math.round(Math.max(0, unslewed - at) * SLEW_RATE);
      const found = Math.max(wallAt, unslewed - slewedMs);
      if (found >= from && (found < until || until === Infinity)) return found;
      if (found < from) next = from;
      else if (undoesLeap) return next;
      until = from;
    }
    return wallAt < until || next === Infinity ? wallAt : next;
  }

  /** Returns the point of the log at which the wall clock showed a time. */
  pointAt(wallAt: number): Point {
    return { kind: 'time', at: this.logTimeOf(wallAt), ...(!this.isLogTime && { wallAt }) };
  }

  /** Returns a function that gives the local time of a log time. */
  calendar(localTimeIn: LocalTimeIn): LocalTimeIn {
    return this.isLogTime ? localTimeIn : (at, zone) => localTimeIn(this.wallTimeOf(at), zone);
  }

  /** Returns a copy of an event, a table or an answer in which each log time has become the time of the wall clock. */
  inWallTime<Value>(value: Value): Value {
    if (this.isLogTime || typeof value !== 'object' || value === null) return value;
    if (!this.#converted.has(value)) {
      const copy = Array.isArray(value)
        ? value.map((each: unknown) => this.inWallTime(each))
        : this.#objectInWallTime(value as Record<string, unknown>);
      this.#converted.set(value, copy);
    }
    return this.#converted.get(value) as Value;
  }

  /** Converts the log times within sentences that were written from a fold. */
  sentencesInWallTime<Value>(sentences: Value): Value {
    if (this.isLogTime) return sentences;
    const convert = (time: string): string => {
      const at = Date.parse(time);
      return at > 0 ? timeText(this.wallTimeOf(at)) : time;
    };
    return JSON.parse(JSON.stringify(sentences).replace(TIMES_IN_TEXT, convert)) as Value;
  }

  #objectInWallTime(object: Record<string, unknown>): object {
    const { offsetMs: _offsetMs, ...copy } = object;
    const isFromClient = hasClientPeriod(object);
    for (const [name, value] of Object.entries(copy)) {
      if (UNTOUCHED_FIELDS.has(name) || (isFromClient && /^(starts|ends)At$/.test(name))) continue;
      copy[name] = this.#fieldInWallTime(name, value);
    }
    // A start with a wrong clock looks like hours without a leader, although these hours have not passed.
    for (const name of ['quietMs', 'leaderlessMs']) {
      const at = object['at'];
      const ms = object[name];
      if (typeof at === 'number' && typeof ms === 'number')
        copy[name] = Math.max(0, this.wallTimeOf(at) - this.wallTimeOf(at - ms));
    }
    return copy;
  }

  #fieldInWallTime(name: string, value: unknown): unknown {
    if (isTimeText(name, value)) return timeText(this.wallTimeOf(Date.parse(value)));
    if (typeof value === 'number') return TIME_FIELD.test(name) ? this.wallTimeOf(value) : value;
    // A plot has its times in one column.
    if (name === 'at' && Array.isArray(value))
      return value.map((at: number) => this.wallTimeOf(at));
    return this.inWallTime(value);
  }
}

function isTimeText(name: string, value: unknown): value is string {
  if (typeof value !== 'string' || !RFC_3339.test(value)) return false;
  return TIME_FIELD.test(name) || BOUND_FIELD.test(name);
}

/** Whether `startsAt` and `endsAt` are by the wall clock already, as in a pushed alert, a silence or an override. */
function hasClientPeriod(object: Readonly<Record<string, unknown>>): boolean {
  const { check, intake, isPage, what } = object;
  if (what === 'firing') return check === null && intake === undefined && isPage === undefined;
  if (what !== undefined) return what === 'silence' || what === 'override' || what === 'cancel';
  return 'offsetMs' in object || 'forgetAt' in object;
}
