/**
 * Parses and formats durations as Prometheus writes them: `1h30m`, `90s`, `1d`, `100ms`. A year is 365 days and a day
 * is 24 hours, as in `model.ParseDuration` of prometheus/common.
 */

import { bad, good, type Parsed } from '../parsed.ts';

export const SECOND_MS = 1_000;
export const MINUTE_MS = 60 * SECOND_MS;
export const HOUR_MS = 60 * MINUTE_MS;
export const DAY_MS = 24 * HOUR_MS;
export const YEAR_MS = 365 * DAY_MS;

/** The longest duration that Go can hold, in 63 bits of nanoseconds. A longer duration is rejected as a mistake. */
const DURATION_MAX_MS = 9_223_372_036_854;

const UNITS_MS = [YEAR_MS, 7 * DAY_MS, DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS, 1];
export const DURATION =
  /^(?:(\d+)y)?(?:(\d+)w)?(?:(\d+)d)?(?:(\d+)h)?(?:(\d+)m)?(?:(\d+)s)?(?:(\d+)ms)?$/;

/** Parses a Prometheus duration into milliseconds. `0` needs no unit. */
export function parseDuration(text: string): Parsed<number> {
  if (text === '0') return good(0);
  const match = text === '' ? null : DURATION.exec(text);
  if (match === null) return notADuration(text);
  return checkMaximum(
    text,
    UNITS_MS.reduce((sum, unitMs, i) => sum + Number(match[i + 1] ?? 0) * unitMs, 0),
  );
}

export const GO_DURATION = /^\+?(?:(?:\d+(?:\.\d*)?|\.\d+)(?:w|d|h|ms|m|s|us|µs|μs|ns))+$/;
const GO_UNITS_MS = new Map([
  // Go has no days and weeks, but Alertmanager's flags accept them.
  ['w', 7 * DAY_MS],
  ['d', DAY_MS],
  ['h', HOUR_MS],
  ['m', MINUTE_MS],
  ['s', SECOND_MS],
  ['ms', 1],
  ['us', 1e-3],
  // Go accepts both the micro sign and the Greek letter mu.
  ['µs', 1e-3],
  ['μs', 1e-3],
  ['ns', 1e-6],
]);

/**
 * Parses a Go duration such as `1.5s`, which a few keys of Alertmanager take, or a Prometheus duration. Returns
 * milliseconds, rounded up.
 */
export function parseGoDuration(text: string): Parsed<number> {
  if (!GO_DURATION.test(text)) return parseDuration(text);
  let sum = 0;
  for (const [, amount, unit] of text.matchAll(/([\d.]+)([a-zµμ]+)/g)) {
    sum += Number(amount) * (GO_UNITS_MS.get(unit ?? '') ?? 0);
  }
  return checkMaximum(text, Math.ceil(sum));
}

/** Formats a duration as Prometheus does: `5m`, `1h30m`, `0s`. */
export function durationText(durationMs: number): string {
  const names = ['y', 'w', 'd', 'h', 'm', 's', 'ms'];
  let restMs = durationMs;
  let text = '';
  UNITS_MS.forEach((unitMs, i) => {
    const count = Math.floor(restMs / unitMs);
    restMs -= count * unitMs;
    if (count > 0) text += `${count}${names[i] ?? ''}`;
  });
  return text === '' ? '0s' : text;
}

function checkMaximum(text: string, value: number): Parsed<number> {
  return value <= DURATION_MAX_MS ? good(value) : bad(`"${text}" is over 292 years`);
}

function notADuration(text: string): Parsed<number> {
  return bad(`"${text}" is not a duration`, durationHint(text));
}

function durationHint(text: string): string {
  if (text.startsWith('-')) return 'a duration cannot be negative';
  if (/^\d+$/.test(text))
    return `give it a unit, for example ${text}s, ${text}m, ${text}h or ${text}d`;
  if (/^\d+ ?M$/.test(text))
    return `write ${parseInt(text)}m for minutes; for months, count days, such as 30d`;
  if (/^\d+ ?mo/i.test(text))
    return 'there is no unit for months: count days or weeks, such as 30d or 4w';
  const meantMs = meantDuration(text);
  if (meantMs === null) return 'write for example 30s, 5m, 1h30m or 1d, the largest unit first';
  if (/[.,]\d/.test(text))
    return `durations have no fractions: write ${durationText(meantMs)} for ${text}`;
  return `write ${durationText(meantMs)}`;
}

/** The words that users write for each unit, in the order of {@link UNITS_MS}. */
const UNIT_WORDS = [
  /^(?:y|yrs?|years?)$/,
  /^(?:w|wks?|weeks?|weekly)$/,
  /^(?:d|days?|daily)$/,
  /^(?:h|hrs?|hours?|hourly)$/,
  /^(?:m|mins?|minutes?)$/,
  /^(?:s|secs?|seconds?)$/,
  /^(?:ms|msecs?|milliseconds?)$/,
];

/**
 * Guesses how many milliseconds a user means by an invalid duration such as `5 min`, `1,5h`, `30s1m` or `weekly`.
 * Returns null if that is unclear.
 */
function meantDuration(text: string): number | null {
  // `1,500ms` is ambiguous: the comma may be a decimal comma or a thousands separator.
  if (text.length > 40 || /,\d{3}/.test(text)) return null;
  const words = text.toLowerCase().replace(/^(?=[a-z]+ly$)/, '1');
  const parts = [...words.matchAll(/(\d*[.,]?\d+) ?([a-z]+) ?/gy)];
  const sum = parts.reduce((ms, [, count = '', unit = '']) => {
    const unitMs = UNITS_MS[UNIT_WORDS.findIndex((each) => each.test(unit))] ?? NaN;
    return ms + Number(count.replace(',', '.')) * unitMs;
  }, 0);
  const isWhole = parts.map(([part]) => part).join('') === words;
  return isWhole && sum >= 1 && sum <= DURATION_MAX_MS ? Math.round(sum) : null;
}
