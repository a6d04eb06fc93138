/** Formats the evaluation of a check's instance, and the status of a check, for a terminal. */

import { durationText } from '../time/durations.ts';

interface Valued {
  readonly text: string;
  readonly value: number | null;
}

/** The fields of the API's evaluation object that are printed. */
interface Evaluated {
  readonly terms: readonly Valued[];
  readonly step?: { readonly endsAt: string; readonly durationMs: number } | undefined;
  readonly inputs: readonly {
    readonly name: string;
    readonly pattern: string;
    readonly series: number;
    readonly seriesInStep?: number | undefined;
    readonly readings: readonly {
      readonly series: string;
      readonly value: number | null;
      readonly readAt: string | null;
      readonly isStale: boolean;
      readonly isInStep?: boolean | undefined;
      readonly windows: readonly Valued[];
    }[];
  }[];
  readonly levels: readonly {
    readonly severity: string | null;
    readonly text: string;
    readonly limits?: Readonly<Record<string, number | null>> | null;
  }[];
}

interface Status {
  readonly series: number;
  readonly unmatched?:
    | readonly {
        readonly input: string;
        readonly pattern: string;
        readonly nearest: readonly string[];
        readonly isExcluded?: true | undefined;
      }[]
    | undefined;
}

/**
 * Rounds a value to `digitsMin` significant digits, or to a whole number if it has more digits than that before the point.
 *
 * More digits are kept if rounding would reach or cross one of `thresholds`. Otherwise 8.0000001 would give the
 * sentence "8 is above 8".
 */
export function numberText(
  value: number | null,
  thresholds: readonly number[] = [],
  digitsMin = DIGITS,
): string {
  if (value === null) return 'no value';
  const wholeDigits = Math.floor(Math.log10(Math.abs(value))) + 1;
  for (let digits = Math.max(digitsMin, wholeDigits); digits < EXACT_DIGITS; digits++) {
    const rounded = Number(value.toPrecision(digits));
    if (thresholds.every((each) => Math.sign(rounded - each) === Math.sign(value - each))) {
      return String(rounded);
    }
  }
  return String(value);
}

const DIGITS = 6;
/** This many significant digits represent every number exactly, so rounding to them shortens nothing. */
const EXACT_DIGITS = 17;

/** Returns the numbers in a condition or an expression, which a value may be compared with. */
export function numbersIn(text: string): readonly number[] {
  return (text.match(/-?\d+(?:\.\d+)?(?:e[+-]?\d+)?/g) ?? []).map(Number);
}

/** Returns one line for each input reading, each term and each level of an evaluation. */
export function evaluationLines({ inputs, levels, step, terms }: Evaluated): readonly string[] {
  const shown = new Set(terms.map(({ text }) => text));
  const thresholds = [
    ...levels.flatMap(({ limits }) => Object.values(limits ?? {}).filter((each) => each !== null)),
    ...terms.flatMap(({ text }) => numbersIn(text)),
  ];
  const equation = ({ text, value }: Valued): string =>
    `${text} = ${numberText(value, thresholds)}`;
  const ofInputs = inputs.flatMap(({ name, pattern, readings, series, seriesInStep = series }) => {
    if (series === 0) return [`${name}: no series matches ${pattern}`];
    const lines = readings.flatMap(
      ({ isInStep, isStale, readAt, series: each, value, windows }) => {
        if (value === null) return [];
        const parts = [equation({ text: each, value }) + (readAt === null ? '' : ` at ${readAt}`)];
        if (isStale) parts.push('stale');
        else if (isInStep === false) parts.push('no point in the step');
        parts.push(...windows.filter(({ text }) => !shown.has(text)).map(equation));
        return [`${name}: ${parts.join(', ')}`];
      },
    );
    const more = series - readings.length;
    const inStep =
      seriesInStep === series ? '' : `; ${seriesInStep} of all ${series} have a point in the step`;
    return more === 0 ? lines : [...lines, `${name}: and ${more} more series${inStep}`];
  });
  const ofLevels = levels.map(({ severity, text }) =>
    severity === null ? text : `${severity}: ${text}`,
  );
  const ofStep =
    step === undefined ? [] : [`step: the ${durationText(step.durationMs)} before ${step.endsAt}`];
  return [...ofStep, ...ofInputs, ...terms.map(equation), ...ofLevels];
}

interface Unknown {
  readonly count: number;
  readonly of: number;
  readonly instance: string;
  readonly reason: string;
}

/** Says how many instances of a check are unknown, and gives the reason for one of them. */
export function unknownInstancesText({ count, instance, of, reason }: Unknown): string {
  const which = count === 1 ? instance : `such as ${instance}`;
  if (instance === '') return `unknown: ${reason}`;
  return `${count} of ${of} ${of === 1 ? 'instance' : 'instances'} unknown, ${which}: ${reason}`;
}

interface Note {
  readonly count: number;
  readonly instance: string;
  readonly text: string;
}

/** Returns the notes of a check's status, each after a semicolon. Returns the empty string if there are none. */
export function notesText(notes: readonly Note[] = []): string {
  const texts = notes.map(({ count, instance, text }) => {
    const which = count === 1 ? instance : `${count} instances, such as ${instance}`;
    return instance === '' ? `; ${text}` : `; for ${which}, ${text}`;
  });
  return texts.join('');
}

/**
 * Returns a phrase such as "matches nothing with PATTERN", to follow the name of a check. Returns the empty string if
 * all its patterns match a series.
 */
export function unmatchedText({ series, unmatched = [] }: Status): string {
  if (unmatched.length === 0) return '';
  const parts = unmatched.map(({ input, isExcluded, nearest, pattern }) => {
    const named = series === 0 ? pattern : `${pattern} (input ${input})`;
    if (isExcluded === true) return `${named}: exclude leaves out all its series`;
    return nearest.length === 0 ? named : `${named}; nearest series: ${nearest.join(', ')}`;
  });
  return `matches nothing with ${parts.join('; and with ')}`;
}
