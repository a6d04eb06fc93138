/** Formats counts for people. */

/** Returns `1 check` or `2 checks`. Pass `plural` for a noun or phrase whose plural does not just add an s. */
export function counted(count: number, singular: string, plural = `${singular}s`): string {
  return `${count} ${count === 1 ? singular : plural}`;
}

/** Like {@link counted}, with commas between thousands: `12,000 alerts`. */
export function countedWithCommas(
  count: number,
  singular: string,
  plural = `${singular}s`,
): string {
  return `${withCommas(count)} ${count === 1 ? singular : plural}`;
}

/** Returns the number with commas between thousands: `12,000`. */
export function withCommas(count: number): string {
  return count.toLocaleString('en-US');
}
