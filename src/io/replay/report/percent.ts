/** Formats a fraction as a percentage for SVG. */
export function percent(fraction: number): string {
  return `${Number((100 * fraction).toFixed(2))}%`;
}
