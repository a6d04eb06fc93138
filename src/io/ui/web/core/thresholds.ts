/** The thresholds of an instance as lines of a plot. */

import type { EvaluationAnswer, Limits } from '../../../api/evaluations.ts';
import { numberText } from './numbers.ts';

export interface Line {
  readonly value: number;
  readonly title: string;
  /** `bad` for the highest level, `warn` for lower ones, `good` for where a breach ends. */
  readonly tone: 'bad' | 'warn' | 'good';
}

interface Level {
  readonly severity: string | null;
  readonly limits: Limits | null;
}

/** The highest level is last. */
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

/** Whether an expression has the unit of its input. */
export function keepsUnit(expression: string): boolean {
  return SAME_UNIT.test(expression);
}

/** Whether the thresholds have the unit of the readings, so that one plot can show both. Those of a rate or a ratio do not. */
export function judgesReadings({ inputs, terms }: EvaluationAnswer): boolean {
  // A comparison outside all parentheses is `when`, which no threshold judges.
  const isWhen = (text: string): boolean => /[<>=!&|]/.test(text.replace(/\([^()]*\)/g, ''));
  return inputs.length === 1 && terms.every(({ text }) => keepsUnit(text) || isWhen(text));
}
