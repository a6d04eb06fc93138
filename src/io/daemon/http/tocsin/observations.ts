/**
 * Parses the body of `POST /observations`: readings from scripts and agents, as JSON or as carbon lines. The response
 * comes after the commit.
 *
 * If one reading is malformed, none is accepted, and the errors are reported with their positions. The carbon port
 * cannot do that, since it sends no replies. A reading that is too old to be evaluated is not an error: it is counted,
 * and its series is registered.
 *
 * A series that occurs twice in one body is evaluated twice, in the order of the body. Unlike in a Graphite answer, a
 * sender's order is meaningful.
 */

import { LogLimiter } from '#base/lib/log-limiter.ts';
import { printable } from '#base/lib/text/characters.ts';
import { loggedTime, pointSeconds } from '#base/lib/time/point-time.ts';
import type { Ingest } from '#base/ports/ingest.ts';
import { NO_TIME, timesField, type Observe } from '#commands/input/observe.ts';
import { foreignText, owns, shardOf } from '#state/match/ownership.ts';
import { BodyFault, Oversized } from '../body/json-slices.ts';
import { Problems } from '../body/responses.ts';
import { HTTP_LIMITS, type LimitName } from '../limits.ts';
import type { HttpModules } from '../modules.ts';

export interface Reading {
  readonly series: string;
  readonly value: number;
  /** The sender's timestamp in epoch milliseconds. Absent or `NO_TIME` if the sender gave none. */
  readonly time?: number;
  /** True if the timestamp is too old, so that the reading is not evaluated (docs/internals/adr/0014). */
  readonly isLate: boolean;
}

type Names = Pick<HttpModules, 'lateness' | 'normalSeriesName'>;

/**
 * Returns a function that says whether a reading belongs to another shard. It also counts and logs each such reading as
 * dropped.
 */
export function foreignDropper(modules: HttpModules): (reading: Reading) => boolean {
  const log = new LogLimiter(modules);
  return ({ series }) => {
    const shard = shardOf(modules.node.view().state);
    if (shard === undefined || modules.node.seriesId(series) >= 0 || owns(shard, series))
      return false;
    modules.counters.readingsDropped('other-shard', 1);
    log.warn('readings dropped', {
      reason: 'other-shard',
      source: SOURCE,
      sample: foreignText(shard, series).slice(0, 200).toWellFormed(),
    });
    return true;
  };
}

/** Collects the readings of one request body, which is parsed in slices. */
export class Readings {
  readonly #names: Names;
  readonly #over: (limit: LimitName) => void;
  readonly #readings: Reading[] = [];
  readonly problems = new Problems();

  constructor(names: Names, over: (limit: LimitName) => void) {
    this.#names = names;
    this.#over = over;
  }

  get value(): readonly Reading[] {
    return this.#readings;
  }

  /** The number of all readings, valid and invalid. */
  get count(): number {
    return this.#readings.length + this.problems.count;
  }

  /** Validates and adds a slice of a JSON list. `first` is the index of its first item in the body. */
  readJson(posted: readonly unknown[], first: number): void {
    for (let i = 0; i < posted.length; i++) {
      this.#add(ofJson(posted[i], this.#names), () => `readings[${first + i}]`);
    }
  }

  /**
   * Validates and adds a slice of carbon lines, `name value [time]`. `first` is the index of its first line in the
   * body.
   */
  readLines(lines: readonly string[], first: number): void {
    for (let i = 0; i < lines.length; i++) {
      const line = (lines[i] ?? '').trim();
      if (line !== '') this.#add(this.#ofLine(line), () => `line ${first + i + 1}`);
    }
  }

  #ofLine(line: string): Reading | string {
    if (line.length <= HTTP_LIMITS.lineLength) return ofLine(line, this.#names);
    this.#over('line-length');
    return `is longer than ${HTTP_LIMITS.lineLength} characters`;
  }

  #add(reading: Reading | string, position: () => string): void {
    if (this.count === HTTP_LIMITS.readingsPerRequest) throw tooMany();
    if (typeof reading === 'string') this.problems.add(`${position()}: ${printable(reading)}`);
    else this.#readings.push(reading);
  }
}

function tooMany(): BodyFault {
  const message = `the body has more than ${HTTP_LIMITS.readingsPerRequest} readings: split the request`;
  return new BodyFault(413, message, 'items');
}

/** Splits the readings into commands that each fit into one log entry. */
export function* observeCommands(
  ingest: Ingest,
  readings: readonly Reading[],
  source = SOURCE,
): Generator<Observe> {
  let start = 0;
  let nameLength = 0;
  for (let i = 0; i < readings.length; i++) {
    const { length } = readings[i]?.series ?? '';
    const isFull =
      nameLength + length > HTTP_LIMITS.textPerCommand ||
      i - start === HTTP_LIMITS.readingsPerCommand;
    if (isFull) {
      yield observe(ingest, readings.slice(start, i), source);
      start = i;
      nameLength = 0;
    }
    nameLength += length;
  }
  if (readings.length > start) yield observe(ingest, readings.slice(start), source);
}

function ofJson(posted: unknown, names: Names): Reading | string {
  if (posted instanceof Oversized) return posted.message;
  const value = fieldOf(posted, 'value');
  if (typeof value !== 'number') return 'value is not a number';
  if (!Number.isFinite(value)) return 'value is not finite';
  const series = fieldOf(posted, 'series');
  if (typeof series !== 'string') return 'series is not a string';
  const time = fieldOf(posted, 'time') ?? -1;
  const seconds = typeof time === 'string' ? Date.parse(time) / 1_000 : time;
  if (typeof seconds !== 'number') return 'time is not a number';
  return toReading(series, value, { time: seconds, text: time }, names);
}

const DECIMAL = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?$/;

function ofLine(line: string, names: Names): Reading | string {
  const [series = '', value = '', given = '-1', ...rest] = line.split(/[ \t]+/);
  if (value === '' || rest.length > 0) {
    const [space] = /[^\S \t]/.exec(line) ?? [];
    return `is not "name value" or "name value time"${space === undefined ? '' : `: it has ${space}`}`;
  }
  if (!DECIMAL.test(value) || !Number.isFinite(Number(value))) {
    return `value ${JSON.stringify(value.slice(0, 40))} is not a finite number`;
  }
  const time = given === 'N' ? '-1' : given;
  if (!DECIMAL.test(time)) return `time ${JSON.stringify(given.slice(0, 40))} is not a number`;
  return toReading(series, Number(value), { time: Number(time), text: time }, names);
}

/**
 * Validates the name and the timestamp, and returns the reading or an error message. A reading whose timestamp is too
 * old is marked as late (docs/internals/adr/0014).
 */
function toReading(
  series: string,
  value: number,
  { time, text }: { readonly time: number; readonly text: unknown },
  { lateness, normalSeriesName }: Names,
): Reading | string {
  const name = normalSeriesName(series);
  if (name === null) return `invalid series name ${JSON.stringify(series.slice(0, 80))}`;
  const timeliness = lateness(time);
  if (timeliness === 'no-time') {
    const given = JSON.stringify(typeof text === 'string' ? text.slice(0, 40) : text);
    return `time ${given} is invalid: use seconds since 1970, or -1 for now`;
  }
  return {
    series: name,
    value,
    time: loggedTime(pointSeconds(time)),
    isLate: timeliness === 'late',
  };
}

function observe(ingest: Ingest, readings: readonly Reading[], source: string): Observe {
  const positions = new Map<string, number>();
  const ids: number[] = [];
  const values: number[] = [];
  const times: number[] = [];
  for (const { isLate, series, time = NO_TIME, value } of readings) {
    const id = ingest.seriesId(series);
    const position = positions.get(series) ?? positions.size;
    if (id < 0) positions.set(series, position);
    if (isLate) continue;
    ids.push(id >= 0 ? id : -1 - position);
    values.push(value);
    times.push(time);
  }
  const generation = ingest.seriesGeneration();
  return {
    kind: 'observe',
    ...(generation === 0 ? {} : { generation }),
    source,
    names: [...positions.keys()],
    ids: Int32Array.from(ids),
    values: Float64Array.from(values),
    ...timesField(times),
  };
}

/** The source name under which pushed readings are logged. */
const SOURCE = 'push';

function fieldOf(value: unknown, name: string): unknown {
  if (typeof value !== 'object' || value === null) return undefined;
  return (value as Readonly<Record<string, unknown>>)[name];
}
