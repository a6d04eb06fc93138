/** Formats readings and computed values compactly. */

const SMALL = new Intl.NumberFormat('en', { maximumSignificantDigits: 4 });
const LARGE = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });

/** Rounds a number for display, such as `0.05123`, `97.4`, `1,234,567` or `1.5e+21`. */
export function numberText(value: number): string {
  const size = Math.abs(value);
  if (size >= 1e15 || (size > 0 && size < 1e-6)) return `${Number(value.toPrecision(4))}`;
  return (size >= 1_000 ? LARGE : SMALL).format(value);
}
