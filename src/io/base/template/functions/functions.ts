/**
 * The functions that Alertmanager adds to Go's built-in template functions. Source: Alertmanager 0.35,
 * template/template.go. Pure.
 */

import { bytesOf, textOfBytes } from '../bytes.ts';
import { textOf } from '../format.ts';
import { formatTime, parseTime } from '../time-layout.ts';
import {
  between,
  duration,
  DURATION,
  humanizeSeconds,
  inZone,
  parseNanoseconds,
  ZERO_TIME,
} from '../time.ts';
import { ANY_LIST, ANY_MAP, HTML, STRINGS, typeName, URL } from '../types.ts';
import {
  GoList,
  GoMap,
  GoNamed,
  GoTime,
  textArgument,
  type GoFunction,
  type GoMapType,
  type GoRun,
  type GoValue,
} from '../values.ts';
import { jsonText } from './json.ts';
import { matches, replaceMatches } from './regular-expressions.ts';
import { lower, title, upper } from './text-case.ts';

export const ALERTMANAGER_FUNCTIONS: Readonly<Record<string, GoFunction>> = {
  toUpper: stringFunction(upper),
  toLower: stringFunction(lower),
  title: stringFunction(title),
  trimSpace: stringFunction(trimSpace),
  join: {
    parameters: ['string', 'any'],
    call: ([separator, list = null], run) => {
      if (list === null) return '';
      if (!(list instanceof GoList)) throw new Error(`expected a list, not ${typeName(list)}`);
      return joinList(list, textArgument(separator), run);
    },
  },
  match: {
    parameters: ['string', 'string'],
    call: ([expression, text], run) => matches(textArgument(expression), textArgument(text), run),
  },
  reReplaceAll: {
    parameters: ['string', 'string', 'string'],
    call: ([expression, replacement, text], run) =>
      replaceMatches(textArgument(expression), textArgument(replacement), textArgument(text), run),
  },
  safeHtml: stringFunction((text) => new GoNamed(HTML, text)),
  safeUrl: stringFunction((text) => new GoNamed(URL, text)),
  urlUnescape: stringFunction(unescapeQuery),
  stringSlice: { parameters: [], rest: 'string', call: (items) => new GoList(STRINGS, items) },
  list: { parameters: [], rest: 'any', call: (items) => new GoList(ANY_LIST, items) },
  append: { parameters: ['[]interface {}'], rest: 'any', call: appendItems },
  dict: { parameters: [], rest: 'any', call: dictionary },
  date: {
    parameters: ['string', 'time.Time'],
    call: ([layout, time], run) => {
      const text = textArgument(layout);
      run.spend(8 + text.length);
      return formatTime(time as GoTime, text, run.context.zones);
    },
  },
  routeLabels: {
    parameters: ['string'],
    call: ([name], run) => run.context.routeLabel?.(textArgument(name)) ?? '',
  },
  tz: { parameters: ['string', 'time.Time'], call: convertToZone },
  now: { parameters: [], call: (_args, run) => GoTime.ofMs(run.context.nowMs, 'Local') },
  since: {
    parameters: ['time.Time'],
    call: ([time], run) => duration(between(time, GoTime.ofMs(run.context.nowMs))),
  },
  addDuration: { parameters: ['any', 'any'], call: shiftedMilliseconds },
  toDate: {
    parameters: ['string', 'string'],
    call: (args, run) => parseDate(args, run) ?? ZERO_TIME,
  },
  mustToDate: { parameters: ['string', 'string'], call: (args, run) => parseDate(args, run, true) },
  humanizeDuration: {
    parameters: ['any'],
    call: ([value = null], run) => {
      run.spend(24);
      return humanizeSeconds(numberArgument(value, run));
    },
  },
  toJson: { parameters: ['any'], call: ([value = null], run) => jsonText(value, run) },
  base64encode: stringFunction((text) => base64Of(bytesOf(text))),
  base64decode: stringFunction((text) => textOfBytes(bytesOfBase64(text))),
};

/** The cost in steps for each character of a string argument, in the worst case. */
const TEXT_STEPS = 1;

/** Returns a template function that takes one string, and is charged by the length of that string. */
export function stringFunction(make: (text: string) => GoValue): GoFunction {
  return {
    parameters: ['string'],
    call: ([value], run) => {
      const text = textArgument(value);
      run.spend(text.length * TEXT_STEPS);
      return make(text);
    },
  };
}

/**
 * Trims white space with loops. A regular expression for trailing space would take quadratic time on a string with many
 * inner spaces.
 */
function trimSpace(text: string): string {
  let start = 0;
  let end = text.length;
  while (start < end && SPACE.test(text.charAt(start))) start++;
  while (end > start && SPACE.test(text.charAt(end - 1))) end--;
  return text.slice(start, end);
}

const SPACE = /[\s\x85]/;

/** Joins the items of a list, each as `print` formats it. The length is charged before the result is allocated. */
export function joinList(list: GoList, separator: string, run: GoRun): string {
  const texts = list.items.map((item) => (typeof item === 'string' ? item : textOf(item, run)));
  const length = texts.reduce((sum, text) => sum + text.length + separator.length, 0);
  run.spend((length + texts.length) / 16);
  return texts.join(separator);
}

/** Like {@link numberOf}, but also charges for parsing a string. */
export function numberArgument(value: GoValue, run: GoRun): number {
  if (typeof value === 'string') run.spend(value.length / 16);
  return numberOf(value);
}

/**
 * Converts a value to a number as Prometheus's functions do. It accepts a number, a numeric string, or a duration,
 * which becomes seconds.
 */
export function numberOf(value: GoValue): number {
  if (typeof value === 'number') return value;
  if (typeof value === 'bigint') return Number(value);
  if (value instanceof GoNamed && value.type === DURATION) return Number(value.value) / 1e9;
  if (typeof value !== 'string') throw new Error(`can't convert ${typeName(value)} to float`);
  const special = /^([+-]?)(?:(inf(?:inity)?)|nan)$/i.exec(value);
  if (special !== null) return special[2] === undefined ? NaN : Number(`${special[1]}Infinity`);
  const isNumber = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?$/.test(value);
  if (isNumber && Number.isFinite(Number(value))) return Number(value);
  throw new Error(`parsing "${value}": it is no number`);
}

function appendItems([list, ...items]: readonly GoValue[], run: GoRun): GoValue {
  const before = (list as GoList | null)?.items ?? [];
  run.spend(before.length);
  return new GoList(ANY_LIST, [...before, ...items]);
}

function dictionary(values: readonly GoValue[], run: GoRun): GoValue {
  run.spend(16 + values.length * 4);
  if (values.length % 2 !== 0) throw new Error('dict requires an even number of arguments');
  return mapOf(
    ANY_MAP,
    values.flatMap((key, i): [string, GoValue][] => {
      if (i % 2 !== 0) return [];
      if (typeof key !== 'string') throw new Error('dict keys must be strings');
      return [[key, values[i + 1] ?? null]];
    }),
  );
}

/** Builds a map on an object without a prototype, so that any string can be a key. */
export function mapOf(type: GoMapType, entries: readonly (readonly [string, GoValue])[]): GoMap {
  const map = Object.create(null) as Record<string, GoValue>;
  for (const [key, value] of entries) map[key] = value;
  return new GoMap(type, map);
}

function convertToZone([name, time]: readonly GoValue[], run: GoRun): GoValue {
  const { seconds } = time as GoTime;
  const zone = name === '' ? 'UTC' : textArgument(name);
  const isKnown = zone === 'UTC' || run.context.zones.at(zone, seconds) !== undefined;
  if (!isKnown) throw new Error(`unknown time zone ${zone}`);
  return inZone(time as GoTime, zone);
}

/** Adds a duration such as `-30m` to a time, and returns Unix milliseconds. The arguments may come in either order. */
function shiftedMilliseconds(args: readonly GoValue[], run: GoRun): bigint {
  const time = args.find((each) => each instanceof GoTime);
  const text = args.find((each) => typeof each === 'string');
  if (time === undefined || text === undefined)
    throw new Error('expected a duration and a time, as in addDuration "-30m" .StartsAt');
  run.spend(16 + text.length);
  return (between(GoTime.ofMs(0), time) + parseNanoseconds(text)) / 1_000_000n;
}

/** Parses a time by a Go layout. If the text does not match, returns null, or throws if `mustBe` is set. */
function parseDate([layout, text]: readonly GoValue[], run: GoRun, mustBe = false): GoTime | null {
  run.spend(80 + textArgument(layout).length + textArgument(text).length);
  const time = parseTime(textArgument(layout), textArgument(text));
  if (typeof time !== 'string') return time;
  if (mustBe) throw new Error(time);
  return null;
}

function unescapeQuery(text: string): string {
  const bad = /%(?![\da-fA-F]{2}).{0,2}/.exec(text);
  if (bad !== null) throw new Error(`invalid URL escape "${bad[0]}"`);
  if (!/[%+]/.test(text)) return text;
  const bytes: number[] = [];
  for (const part of text.match(/%..|[^%]+/gs) ?? []) {
    if (part.startsWith('%')) bytes.push(Number.parseInt(part.slice(1), 16));
    else bytes.push(...bytesOf(part.replaceAll('+', ' ')));
  }
  return textOfBytes(Uint8Array.from(bytes));
}

const BASE64 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_';

/** Encodes bytes as base64, with the URL-safe alphabet and with padding. */
function base64Of(bytes: Uint8Array): string {
  let text = '';
  for (let at = 0; at < bytes.length; at += 3) {
    const [a = 0, b = 0, c = 0] = bytes.subarray(at, at + 3);
    const bits = a * 0x1_0000 + b * 0x100 + c;
    const digits = [18, 12, 6, 0].map((shift) => BASE64[(bits >> shift) & 63]).join('');
    text += digits.slice(0, Math.min(3, bytes.length - at) + 1).padEnd(4, '=');
  }
  return text;
}

function bytesOfBase64(text: string): Uint8Array {
  const digits = text.replace(/[\r\n]/g, '');
  const isBase64 = /^(?:[\w-]{4})*(?:[\w-]{2}==|[\w-]{3}=)?$/.test(digits);
  if (!isBase64)
    throw new Error('illegal base64 data: it takes the alphabet for URLs, with padding');
  const bytes: number[] = [];
  let bits = 0;
  let count = 0;
  for (const digit of digits.replace(/=+$/, '')) {
    bits = ((bits << 6) | BASE64.indexOf(digit)) & 0xffff;
    count += 6;
    if (count < 8) continue;
    count -= 8;
    bytes.push((bits >> count) & 0xff);
  }
  return Uint8Array.from(bytes);
}
