/** Formats counts and sizes for people. The browser loads this file too. */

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
  // The first call of `toLocaleString` loads ICU's locale data, which takes 15 ms.
  if (!Number.isSafeInteger(count)) return count.toLocaleString('en-US');
  return String(count).replace(/\B(?=(\d{3})+$)/g, ',');
}

/** Formats a size in decimal units, such as `512 B`, `12.3 kB` or `4.5 MB`. */
export function bytesText(bytes: number): string {
  const units = ['B', 'kB', 'MB', 'GB', 'TB'];
  let value = bytes;
  let unit = 0;
  while (value >= 999.95 && unit < units.length - 1) {
    value /= 1000;
    unit++;
  }
  return `${unit === 0 ? value : value.toFixed(1)} ${units[unit] ?? ''}`;
}
