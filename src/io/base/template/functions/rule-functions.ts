/**
 * The template functions for the annotations of checks: Go's built-in functions, and the functions that Prometheus adds
 * for its rules. Source: Prometheus 3, template/template.go. Pure.
 *
 * Prometheus's query functions are omitted, because a check has only its own reading.
 */

import { floatText } from '../floats.ts';
import type { FunctionSet } from '../operands.ts';
import { escapeQuery } from '../quoting.ts';
import { GoTime, type GoFunction, type GoValue } from '../values.ts';
import { BUILTINS } from './builtins.ts';
import { ALERTMANAGER_FUNCTIONS, numberArgument, stringFunction } from './functions.ts';
import { title } from './text-case.ts';

/** The names of Prometheus's query functions, which the annotations of checks cannot use. */
export const QUERY_FUNCTIONS: readonly string[] = [
  'query',
  'first',
  'label',
  'value',
  'strvalue',
  'sortByLabel',
  'graphLink',
  'tableLink',
];

function numberFunction(make: (value: number) => GoValue): GoFunction {
  return { parameters: ['any'], call: ([value = null], run) => make(numberArgument(value, run)) };
}

function alertmanagerFunction(name: string): GoFunction {
  const found = ALERTMANAGER_FUNCTIONS[name];
  if (found === undefined) throw new Error(`there is no function ${name}`);
  return found;
}

export const RULE_FUNCTIONS: FunctionSet = new Map<string, GoFunction>([
  ...Object.entries(BUILTINS),
  ...['toUpper', 'toLower', 'match', 'reReplaceAll', 'humanizeDuration', 'safeHtml'].map(
    (name) => [name, alertmanagerFunction(name)] as const,
  ),
  ['title', stringFunction((text) => title(text, true))],
  [
    'humanize',
    numberFunction((value) => withUnitPrefix(value, 1_000, PREFIXES, FRACTION_PREFIXES)),
  ],
  ['humanize1024', numberFunction((value) => withUnitPrefix(value, 1_024, BINARY_PREFIXES, []))],
  ['humanizePercentage', numberFunction((value) => `${fourDigits(value * 100)}%`)],
  [
    'humanizeTimestamp',
    numberFunction((value) => (Number.isFinite(value) ? timeOf(value) : fourDigits(value))),
  ],
  ['toTime', numberFunction(timeOf)],
  ['parseDuration', stringFunction(secondsOf)],
  ['stripPort', stringFunction((text) => splitHost(text)[0])],
  ['stripDomain', stringFunction(withoutDomain)],
  ['urlQueryEscape', stringFunction(escapeQuery)],
]);

/** Formats a number with four significant digits, like `%.4g`. */
function fourDigits(value: number): string {
  return floatText(value, 'g', 4);
}

const PREFIXES = ['', 'k', 'M', 'G', 'T', 'P', 'E', 'Z', 'Y'];
const FRACTION_PREFIXES = ['m', 'u', 'n', 'p', 'f', 'a', 'z', 'y'];
const BINARY_PREFIXES = ['', 'ki', 'Mi', 'Gi', 'Ti', 'Pi', 'Ei', 'Zi', 'Yi'];

/**
 * Formats a number with a unit prefix, such as `1.235M` or `12.3m`. `larger` has the prefixes for `base` to the powers
 * 0, 1, 2 and so on; `smaller` has those for the powers -1, -2 and so on.
 */
function withUnitPrefix(
  value: number,
  base: number,
  larger: readonly string[],
  smaller: readonly string[],
): string {
  const size = Math.abs(value);
  if (size === 0 || !Number.isFinite(value)) return fourDigits(value);
  let rest = value;
  let steps = 0;
  const isSmall = size < 1;
  const last = isSmall ? smaller.length : larger.length - 1;
  while (steps < last && (isSmall ? Math.abs(rest) < 1 : Math.abs(rest) >= base)) {
    rest = isSmall ? rest * base : rest / base;
    steps++;
  }
  const prefix = isSmall ? (smaller[steps - 1] ?? '') : (larger[steps] ?? '');
  return fourDigits(rest) + prefix;
}

/** The largest Unix time in seconds whose nanoseconds fit into Go's `int64`. */
const SECONDS_MAX = 9_223_372_036;

/** Converts Unix seconds to a time with millisecond precision. Throws if the time is out of range. */
export function timeOf(seconds: number): GoTime {
  if (Math.abs(seconds) < SECONDS_MAX) return GoTime.ofMs(Math.trunc(seconds * 1_000));
  if (!Number.isFinite(seconds)) throw new Error('value is NaN or Inf');
  const value = floatText(seconds, 'g', -1);
  throw new Error(
    `${value} cannot be represented as a nanoseconds timestamp since it overflows int64`,
  );
}

const UNIT_SECONDS: Readonly<Record<string, number>> = {
  y: 31_536_000,
  w: 604_800,
  d: 86_400,
  h: 3_600,
  m: 60,
  s: 1,
  ms: 0.001,
};

/** Parses a Prometheus duration into seconds. For example, `1h30m` is 5400. */
export function secondsOf(text: string): number {
  const isDuration = /^-?(?:\d+(?:ms|[ywdhms]))+$|^0$/.test(text);
  if (!isDuration) throw new Error(`not a valid duration string: "${text}"`);
  const parts = [...text.matchAll(/(\d+)(ms|[ywdhms])/g)];
  const sum = parts.reduce((all, [, count, unit = 's']) => {
    return all + Number(count) * (UNIT_SECONDS[unit] ?? 0);
  }, 0);
  return text.startsWith('-') ? -sum : sum;
}

/** Splits `[::1]:80` into `::1` and `:80`. A string without a port is returned unchanged, with '' as the port. */
function splitHost(text: string): readonly [host: string, port: string] {
  const [, inner, outer, port] = /^(?:\[([^\]]*)\]|([^:[\]]*)):([^:]*)$/.exec(text) ?? [];
  return port === undefined ? [text, ''] : [inner ?? outer ?? '', `:${port}`];
}

/** Turns `web-1.example.org:80` into `web-1:80`. An IP address is returned unchanged. */
function withoutDomain(text: string): string {
  const [host, port] = splitHost(text);
  const isAddress = host.includes(':') || /^\d+\.\d+\.\d+\.\d+$/.test(host);
  return isAddress ? text : `${host.split('.')[0] ?? ''}${port}`;
}
