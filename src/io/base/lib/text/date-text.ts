/** Writes a date in the one style that all screens use: the web interface, and the page behind a link. */

export type Precision = 'day' | 'minute' | 'second';

/**
 * Formats a date as `Tue 5 Jan`, `Tue 5 Jan 09:00` or `Tue 5 Jan 09:00:23`. The year follows the month, unless it is the year
 * of `today`. Both `local` and `today` are epoch milliseconds to which the offset of the reader's time zone has been added.
 * If `today` is NaN, the year is always written.
 */
export function dateText(local: number, precision: Precision, today: number): string {
  const [weekday, day, month, year, time = ''] = new Date(local).toUTCString().split(/,? /);
  const isThisYear = Number(year) === new Date(today).getUTCFullYear();
  const date = `${weekday} ${Number(day)} ${month}${isThisYear ? '' : ` ${year}`}`;
  return precision === 'day' ? date : `${date} ${precision === 'second' ? time : time.slice(0, 5)}`;
}
