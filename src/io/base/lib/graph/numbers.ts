/** Rounds readings and computed values, and formats them compactly. */

import { onFirstUse } from '../on-first-use.ts';

const smallFormat = onFirstUse(() => new Intl.NumberFormat('en', { maximumSignificantDigits: 4 }));
const largeFormat = onFirstUse(() => new Intl.NumberFormat('en', { maximumFractionDigits: 0 }));

/** Rounds a number for display, such as `0.05123`, `97.4`, `1,234,567` or `1.5e+21`. */
export function numberText(value: number): string {
  const size = Math.abs(value);
  if (size >= 1e15 || (size > 0 && size < 1e-6)) return `${Number(value.toPrecision(4))}`;
  return (size >= 1_000 ? largeFormat() : smallFormat()).format(value);
}

/** Returns the largest round number that is at most `size`. A round number is 1, 2 or 5 times a power of ten. */
export function roundStep(size: number): number {
  const power = 10 ** Math.floor(Math.log10(size));
  return tidy(power * ([5, 2].find((factor) => factor * power <= size) ?? 1));
}

export function snapToStep(value: number, step: number): number {
  return tidy(Math.round(value / step) * step);
}

/** Removes floating-point noise, and turns -0 into 0. */
export function tidy(value: number): number {
  return Number(value.toPrecision(14)) + 0;
}
