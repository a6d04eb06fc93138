/** The methods that templates call on times, durations, months and days of the week. Pure. */

import { floatText } from './floats.ts';
import {
  civilOf,
  dayName,
  daysOf,
  formatTime,
  monthName,
  timeText,
  zoneOf,
} from './time-layout.ts';
import { getter } from './types.ts';
import {
  GoNamed,
  GoStruct,
  GoTime,
  textArgument,
  type GoFunction,
  type GoParameter,
  type GoRun,
  type GoStructType,
  type GoType,
  type GoValue,
} from './values.ts';

const SECOND = 1_000_000_000n;
const DURATION_MAX = 0x7fff_ffff_ffff_ffffn;
/** The start of the year 1: Go's zero time. */
const ZERO_SECONDS = -62_135_596_800;

export const ZERO_TIME = new GoTime(ZERO_SECONDS, 0);

/** Go's duration: nanoseconds in 64 bits. */
export const DURATION: GoType = {
  name: 'time.Duration',
  text: (value) => durationText(nanosecondsOf(value)),
  methods: new Map([
    ['String', getter((self) => durationText(nanosecondsOf(self)))],
    ['Nanoseconds', getter(nanosecondsOf)],
    ['Microseconds', getter((self) => nanosecondsOf(self) / 1_000n)],
    ['Milliseconds', getter((self) => nanosecondsOf(self) / 1_000_000n)],
    ['Seconds', getter((self) => inUnits(self, SECOND))],
    ['Minutes', getter((self) => inUnits(self, 60n * SECOND))],
    ['Hours', getter((self) => inUnits(self, 3_600n * SECOND))],
    ['Abs', getter((self) => duration(absolute(nanosecondsOf(self))))],
    ['Round', onDuration((value, unit) => roundDuration(value, unit))],
    ['Truncate', onDuration((value, unit) => value - (unit > 0n ? value % unit : 0n))],
  ]),
};

const MONTH: GoType = {
  name: 'time.Month',
  text: (value) => monthName(Number(nanosecondsOf(value))),
  methods: new Map([['String', getter((self) => monthName(Number(nanosecondsOf(self))))]]),
};

const WEEKDAY: GoType = {
  name: 'time.Weekday',
  text: (value) => dayName(Number(nanosecondsOf(value))),
  methods: new Map([['String', getter((self) => dayName(Number(nanosecondsOf(self))))]]),
};

/** Go's `*time.Location`. Templates cannot read its fields. */
export const LOCATION: GoStructType = {
  name: '*time.Location',
  fields: [],
  text: (value) => locationField(value, 'name'),
  methods: new Map([['String', getter((self) => locationField(self, 'name'))]]),
};

/** The methods of `time.Time`. */
export const TIME_METHODS: ReadonlyMap<string, GoFunction> = new Map<string, GoFunction>([
  ['Format', method(['string'], (self, run, [layout]) => formatWithLayout(self, run, layout))],
  ['String', method([], (self, run) => timeText(self, run.context.zones))],
  ['UTC', method([], (self) => inZone(self, 'UTC'))],
  ['Local', method([], (self) => inZone(self, 'Local'))],
  ['Location', method([], locationOf)],
  ['In', method(['*time.Location'], (self, _run, [to]) => inZone(self, locationField(to, 'zone')))],
  ['IsDST', method([], isSummerTime)],
  ['Add', method(['time.Duration'], (self, _run, [by]) => addDuration(self, nanosecondsOf(by)))],
  ['AddDate', method(['int', 'int', 'int'], addDate)],
  ['Sub', method(['time.Time'], (self, _run, [other]) => duration(between(other, self)))],
  ['Before', method(['time.Time'], (self, _run, [other]) => between(other, self) < 0n)],
  ['After', method(['time.Time'], (self, _run, [other]) => between(other, self) > 0n)],
  ['Equal', method(['time.Time'], (self, _run, [other]) => between(other, self) === 0n)],
  ['Compare', method(['time.Time'], (self, _run, [other]) => signOf(between(other, self)))],
  ['IsZero', method([], (self) => self.seconds === ZERO_SECONDS && self.nanoseconds === 0)],
  ['Unix', method([], (self) => BigInt(self.seconds))],
  ['UnixMilli', method([], (self) => unixNano(self) / 1_000_000n)],
  ['UnixMicro', method([], (self) => unixNano(self) / 1_000n)],
  ['UnixNano', method([], (self) => BigInt.asIntN(64, unixNano(self)))],
  ['Year', part('year')],
  ['Month', method([], (self, run) => new GoNamed(MONTH, BigInt(civil(self, run).month)))],
  ['Day', part('day')],
  ['Hour', part('hour')],
  ['Minute', part('minute')],
  ['Second', part('second')],
  ['Nanosecond', method([], (self) => BigInt(self.nanoseconds))],
  ['Weekday', method([], (self, run) => new GoNamed(WEEKDAY, BigInt(civil(self, run).weekday)))],
  ['YearDay', part('yearDay')],
  ['Round', method(['time.Duration'], (self, _run, [unit]) => roundTime(self, unit, true))],
  ['Truncate', method(['time.Duration'], (self, _run, [unit]) => roundTime(self, unit, false))],
]);

export function duration(nanoseconds: bigint): GoNamed {
  const most = nanoseconds > DURATION_MAX ? DURATION_MAX : nanoseconds;
  return new GoNamed(DURATION, most < -DURATION_MAX ? -DURATION_MAX - 1n : most);
}

/** The nanoseconds of each unit of a Go duration. Go accepts both the micro sign and the Greek letter mu. */
const UNITS = new Map(
  Object.entries({ h: 36e11, m: 6e10, s: 1e9, ms: 1e6, us: 1e3, µs: 1e3, μs: 1e3, ns: 1 }),
);

/** Parses a duration such as `-1h30m` or `1.5s`, as Go's `time.ParseDuration` does. Throws if the text is none. */
export function parseNanoseconds(text: string): bigint {
  const unsigned = text.replace(/^[-+]/, '');
  if (unsigned === '0') return 0n;
  const invalid = (): Error =>
    new Error(`invalid duration "${text}": write for example -30m or 1h30m`);
  let sum = 0n;
  let length = 0;
  for (const [term, amount, unit = ''] of unsigned.matchAll(/([\d.]+)([^\d.]+)/gy)) {
    const nanoseconds = Number(amount) * (UNITS.get(unit) ?? NaN);
    if (!Number.isFinite(nanoseconds)) throw invalid();
    sum += BigInt(Math.round(nanoseconds));
    length += term.length;
  }
  if (length === 0 || length < unsigned.length || sum > DURATION_MAX) throw invalid();
  return text.startsWith('-') ? -sum : sum;
}

/** Returns the duration from `from` to `to`, in nanoseconds. */
export function between(from: GoValue | undefined, to: GoTime): bigint {
  return unixNano(to) - unixNano(from as GoTime);
}

export function inZone(time: GoTime, zone: string): GoTime {
  return new GoTime(time.seconds, time.nanoseconds, zone);
}

function locationOf({ zone }: GoTime, run: GoRun): GoStruct {
  const name = zone === 'Local' ? (run.context.zones.localName ?? zone) : zone;
  // A zone that is only an offset has no name.
  return new GoStruct(LOCATION, { zone, name: /^[+-]/.test(name) ? '' : name });
}

function locationField(location: GoValue | undefined, field: 'name' | 'zone'): string {
  return textArgument((location as GoStruct).fields[field]);
}

/** Implements `IsDST`. It returns true if the zone's offset is larger now than on 1 January or on 1 July. */
function isSummerTime(self: GoTime, run: GoRun): boolean {
  const { year } = civil(self, run);
  const offsetAt = (seconds: number): number =>
    zoneOf(new GoTime(seconds, 0, self.zone), run.context.zones).offsetSeconds;
  return [1, 7].some((month) => offsetAt(daysOf(year, month, 1) * 86_400) < offsetAt(self.seconds));
}

function method(
  parameters: readonly GoParameter[],
  call: (self: GoTime, run: GoRun, args: readonly GoValue[]) => GoValue,
): GoFunction {
  return { parameters, call: (args, run, self) => call(self as GoTime, run, args) };
}

function part(name: 'year' | 'day' | 'hour' | 'minute' | 'second' | 'yearDay'): GoFunction {
  return method([], (self, run) => BigInt(civil(self, run)[name]));
}

function civil(self: GoTime, run: GoRun): ReturnType<typeof civilOf> {
  return civilOf(self, run.context.zones);
}

function formatWithLayout(self: GoTime, run: GoRun, layout: GoValue | undefined): string {
  const text = textArgument(layout);
  run.spend(8 + text.length);
  return formatTime(self, text, run.context.zones);
}

function unixNano({ seconds, nanoseconds }: GoTime): bigint {
  return BigInt(seconds) * SECOND + BigInt(nanoseconds);
}

function ofUnixNano(value: bigint, zone: string): GoTime {
  let seconds = value / SECOND;
  if (value % SECOND < 0n) seconds--;
  return new GoTime(Number(seconds), Number(value - seconds * SECOND), zone);
}

function addDuration(self: GoTime, by: bigint): GoTime {
  return ofUnixNano(unixNano(self) + by, self.zone);
}

/** Implements `AddDate`. A day beyond the end of the month carries over into the next month. */
function addDate(self: GoTime, run: GoRun, args: readonly GoValue[]): GoTime {
  run.spend(16);
  const [years = 0, months = 0, days = 0] = args.map(Number);
  const { year, month, day } = civil(self, run);
  const zone = zoneOf(self, run.context.zones);
  const shift = daysOf(year + years, month + months, day) + days - daysOf(year, month, day);
  const moved = new GoTime(self.seconds + shift * 86_400, self.nanoseconds, self.zone);
  // Keep the same local time of day, even if daylight saving time begins or ends between the two dates.
  const change = zone.offsetSeconds - zoneOf(moved, run.context.zones).offsetSeconds;
  return new GoTime(moved.seconds + change, moved.nanoseconds, moved.zone);
}

/** Implements `Round` and `Truncate` for times. As in Go, multiples of `unit` are counted from the zero time. */
function roundTime(self: GoTime, unit: GoValue | undefined, isRound: boolean): GoTime {
  const size = nanosecondsOf(unit);
  if (size <= 0n) return self;
  const rest = between(ZERO_TIME, self) % size;
  const goesUp = isRound && rest + rest >= size;
  return addDuration(self, goesUp ? size - rest : -rest);
}

function nanosecondsOf(value: GoValue | undefined): bigint {
  return (value as GoNamed).value as bigint;
}

function inUnits(self: GoValue, unit: bigint): number {
  const value = nanosecondsOf(self);
  return Number(value / unit) + Number(value % unit) / Number(unit);
}

function onDuration(change: (value: bigint, unit: bigint) => bigint): GoFunction {
  return {
    parameters: ['time.Duration'],
    call: ([unit], _run, self) => duration(change(nanosecondsOf(self), nanosecondsOf(unit))),
  };
}

/** Rounds to the nearest multiple of `unit`. A tie is rounded away from zero. */
function roundDuration(value: bigint, unit: bigint): bigint {
  if (unit <= 0n) return value;
  const rest = value % unit;
  const down = value - rest;
  if (absolute(rest) * 2n < unit) return down;
  return down + (value < 0n ? -unit : unit);
}

function absolute(value: bigint): bigint {
  return value < 0n ? -value : value;
}

function signOf(value: bigint): bigint {
  return value > 0n ? 1n : value < 0n ? -1n : 0n;
}

/** Formats a duration like Go's `Duration.String`, such as `2h10m30s`, `1.5s`, `100ms` or `0s`. */
function durationText(nanoseconds: bigint): string {
  const size = absolute(nanoseconds);
  const sign = nanoseconds < 0n ? '-' : '';
  if (size === 0n) return '0s';
  if (size < SECOND) {
    const [unit, length] =
      size < 1_000n ? ['ns', 1n] : size < 1_000_000n ? ['µs', 1_000n] : ['ms', 1_000_000n];
    return sign + decimal(size, length) + unit;
  }
  const minutes = size / (60n * SECOND);
  const seconds = `${decimal(size % (60n * SECOND), SECOND)}s`;
  if (minutes === 0n) return sign + seconds;
  return `${sign}${minutes >= 60n ? `${minutes / 60n}h` : ''}${minutes % 60n}m${seconds}`;
}

/** Formats `value / unit` as a decimal number without trailing zeros. `unit` is a power of ten. */
function decimal(value: bigint, unit: bigint): string {
  const digits = String(unit).length - 1;
  const part = String(value % unit)
    .padStart(digits, '0')
    .replace(/0+$/, '');
  return `${value / unit}${digits === 0 || part === '' ? '' : `.${part}`}`;
}

/**
 * Formats seconds like Prometheus's `humanizeDuration`, such as `-2d 3h 4m 5s`, `12.35s` or `123.5ms`. Source:
 * prometheus/common, helpers/templates.
 */
export function humanizeSeconds(value: number): string {
  if (!Number.isFinite(value)) return floatText(value, 'g', 4);
  const size = Math.abs(value);
  if (size === 0) return `${floatText(value, 'g', 4)}s`;
  const sign = value < 0 ? '-' : '';
  if (size < 1) {
    let scaled = value;
    let prefix = '';
    for (const next of 'munpfazy') {
      if (Math.abs(scaled) >= 1) break;
      prefix = next;
      scaled *= 1_000;
    }
    return `${floatText(scaled, 'g', 4)}${prefix}s`;
  }
  // Go converts a value that does not fit into 64 bits to the smallest integer.
  const exact = BigInt(Math.floor(size));
  const whole = exact > DURATION_MAX ? -DURATION_MAX - 1n : exact;
  const parts = [
    [whole / 86_400n, 'd'],
    [(whole / 3_600n) % 24n, 'h'],
    [(whole / 60n) % 60n, 'm'],
    [whole % 60n, 's'],
  ] as const;
  const first = parts.findIndex(([count]) => count !== 0n);
  if (first === 3 || first < 0) return `${sign}${floatText(size, 'g', 4)}s`;
  const shown = parts.slice(first).map(([count, unit]) => `${count}${unit}`);
  return sign + shown.join(' ');
}
