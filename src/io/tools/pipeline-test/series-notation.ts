/**
 * Parses and formats the values of a series in the notation of `promtool test rules`. `1+2x3` is `1 3 5 7`, `5x2` is `5
 * 5 5`, `_` is a missing sample, and `_x3` is three missing samples.
 *
 * The notation gives the same values as in promtool, with two exceptions. Histograms are rejected. `stale`, `NaN` and
 * infinities count as missing readings, as they do on the carbon port.
 */

import { bad, good, type Parsed } from '#base/lib/parsed.ts';

/** One value for each interval, or null for an interval without a reading. */
export type Samples = readonly (number | null)[];

/** The maximum number of samples of one series, which is a week of one reading a second. */
const SAMPLES_MAX = 604_800;

const HINT = "write for example '1+2x3' for 1 3 5 7, '5x2' for 5 5 5, and _ for no reading";

const DIGITS = String.raw`\d+(?:_\d+)*`;
const DECIMAL = String.raw`(?:${DIGITS}(?:\.(?:${DIGITS})?)?|\.${DIGITS})(?:[eE][-+]?${DIGITS})?`;
const NUMBER = String.raw`(?:${DECIMAL}|[iI][nN][fF]\b|[nN][aA][nN]\b)`;
const ITEM = new RegExp(`^(?<value>[-+]?${NUMBER})(?:(?<step>[-+]${NUMBER})?x(?<count>\\d+))?$`);
const BLANK = /^_(?:x(?<count>\d+))?$/;

export function parseSamples(text: string): Parsed<Samples> {
  const samples: (number | null)[] = [];
  for (const item of text.split(/[ \t\r\n]+/)) {
    if (item === '') continue;
    const read = itemOf(item);
    if (!read.ok) return read;
    const { count, first, step } = read.value;
    if (samples.length + count > SAMPLES_MAX) {
      return bad(`has over ${SAMPLES_MAX} samples`, 'use a longer interval');
    }
    // Add the increment repeatedly, as promtool does, so that the values agree to the last bit.
    for (let i = 0, value = first; i < count; i++, value += step) {
      samples.push(Number.isFinite(value) ? value : null);
    }
  }
  return good(samples);
}

interface Item {
  /** The first value; NaN if the item stands for missing readings. */
  readonly first: number;
  readonly step: number;
  readonly count: number;
}

function itemOf(item: string): Parsed<Item> {
  if (item === 'stale') return good({ first: NaN, step: 0, count: 1 });
  const blank = BLANK.exec(item);
  if (blank !== null) {
    const { count = '1' } = blank.groups ?? {};
    return good({ first: NaN, step: 0, count: Number(count) });
  }
  if (item.includes('{{')) {
    return bad('histograms are not read here: a reading is one number', HINT);
  }
  const { count, step = '0', value } = ITEM.exec(item)?.groups ?? {};
  if (value === undefined) return bad(`"${item}" is not a sample`, HINT);
  // `xN` means the first value and N further values.
  const times = count === undefined ? 1 : Number(count) + 1;
  return good({ first: numberOf(value), step: numberOf(step), count: times });
}

/** Parses a number as Go does: a whole number that begins with 0 is octal. */
function numberOf(text: string): number {
  const [, sign = '', digits = ''] = /^([-+]?)(.*)$/.exec(text.replaceAll('_', '')) ?? [];
  const size = /^inf$/i.test(digits)
    ? Infinity
    : /^0[0-7]+$/.test(digits)
      ? parseInt(digits, 8)
      : Number(digits);
  return sign === '-' ? -size : size;
}

/** Formats samples in the notation. A run of equal values becomes one item, such as `5x2`. */
export function samplesText(samples: Samples): string {
  const items: string[] = [];
  for (let i = 0, end = 0; i < samples.length; i = end) {
    const value = samples[i] ?? null;
    end = i + 1;
    while (end < samples.length && samples[end] === value) end++;
    const count = end - i;
    const text = value === null ? '_' : String(value);
    const times = value === null ? count : count - 1;
    items.push(count === 1 ? text : `${text}x${times}`);
  }
  return items.join(' ');
}
