/** Converts the thresholds of a check to horizontal lines for a plot. */

import { numberText } from './numbers.ts';

export interface Line {
  readonly value: number;
  readonly title: string;
  /** The colour: `bad` for the highest level, `warn` for lower levels, and `good` for a recovery threshold. */
  readonly tone: 'bad' | 'warn' | 'good';
}

type Limits = Readonly<Record<'high' | 'low' | 'recoverHigh' | 'recoverLow', number | null>>;

interface Level {
  readonly severity: string | null;
  readonly limits: Limits | null;
}

/** Returns the lines for all thresholds of `levels`, which must be ordered with the highest level last. */
export function linesOf(levels: readonly Level[]): readonly Line[] {
  return levels.flatMap(({ limits, severity }, index): Line[] => {
    if (limits === null) return [];
    const { high, low, recoverHigh, recoverLow } = limits;
    const tone = index === levels.length - 1 ? 'bad' : 'warn';
    const recovers = severity === null ? 'recovers at' : `${severity} recovers at`;
    const all = [
      [high, `${severity ?? 'breach'} above`, tone],
      [low, `${severity ?? 'breach'} below`, tone],
      [recoverHigh === high ? null : recoverHigh, recovers, 'good'],
      [recoverLow === low ? null : recoverLow, recovers, 'good'],
    ] as const;
    return all.flatMap(([value, words, colour]) =>
      value === null ? [] : [{ value, title: `${words} ${numberText(value)}`, tone: colour }],
    );
  });
}

const SAME_UNIT = /^\s*(?:\w+|(?:avg|min|max)\(\s*\w+\s*(?:,\s*\w+\s*)?\))\s*$/;

/**
 * Returns whether an expression has the same unit as its input. That holds for the input itself, and for its `avg`,
 * `min` or `max`.
 */
export function keepsUnit(expression: string): boolean {
  return SAME_UNIT.test(expression);
}

interface Evaluation {
  readonly inputs: readonly unknown[];
  readonly terms: readonly { readonly text: string }[];
}

/**
 * Returns whether the thresholds have the same unit as the readings, so that one plot can show both. The thresholds of
 * a rate or a ratio do not.
 */
export function hasUnitOfReadings({ inputs, terms }: Evaluation): boolean {
  // A term with a comparison outside all parentheses is the `when` condition. No threshold applies to it.
  const isWhen = (text: string): boolean => /[<>=!&|]/.test(text.replace(/\([^()]*\)/g, ''));
  return inputs.length === 1 && terms.every(({ text }) => keepsUnit(text) || isWhen(text));
}
