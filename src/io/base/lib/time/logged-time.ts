/** Rewrites a time as other programs print it in their logs, so that it can be pasted wherever Tocsin takes a time. */

/** No time is longer. A longer text is not searched, because the cost of the search grows with the square of the length. */
const LENGTH_MAX = 100;

const MONTHS = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];
const MONTH = `(?<month>${MONTHS.join('|')})`;

/** Each form captures the parts of the date, and in `rest` the time of day with its zone. */
const DATES = [
  // nginx and Go: 2027/01/02 03:00:00
  String.raw`(?<year>\d{4})[-/](?<month>\d\d)[-/](?<day>\d\d)[t ](?<rest>.+)`,
  // HTTP, e-mail and access logs: 02 Jan 2027 03:00:00 GMT, 02/Jan/2027:03:00:00 +0100
  String.raw`(?<day>\d\d?)[ /-]${MONTH}[ /-](?<year>\d{4})[ :](?<rest>.+)`,
  // syslog, date and git: Jan 2 03:00:00, Jan 2 03:00:00 UTC 2027, Jan 2 03:00:00 2027 +0100
  String.raw`${MONTH} (?<day>\d\d?) (?<rest>\d\d?:.+?)(?: (?<year>\d{4})(?<zone> \S+)?)?`,
].map((date) => new RegExp(`^(?:(?:sun|mon|tue|wed|thu|fri|sat),? )?${date}$`));

/** Matches a zone after a time of day. Go adds a name to the offset, and may add the reading of its monotonic clock. */
const ZONE =
  /(?<=:\d\d|\.\d+|[\d ][ap]m) ?(?:(?:utc|gmt)?([+-]\d\d):?(\d\d)?(?: \S+)?|utc|gmt|z)(?: m=\S+)?$/;

/**
 * Splits a time into its zone and the rest, in lower case and with a date such as `2027-01-02`. The zone is an offset
 * such as `+01:00`, or undefined if the text has none. A date without a year is in the year that puts it nearest to `now`.
 */
export function splitLoggedTime(text: string, now: number): readonly [string, string | undefined] {
  if (text.length > LENGTH_MAX) return [text, undefined];
  const plain = text
    .toLowerCase()
    .replaceAll(/\s+/g, ' ')
    .replace(/^ ?\[?(.*?)\]? ?$/, '$1')
    .replace(/(?<=:\d\d:\d\d),(?=\d)/, '.');
  const dated = withIsoDate(plain, now);
  const zone = ZONE.exec(dated);
  if (zone === null) return [dated, undefined];
  const [, hours = '+00', minutes = '00'] = zone;
  return [dated.slice(0, zone.index), `${hours}:${minutes}`];
}

function withIsoDate(text: string, now: number): string {
  const parts = DATES.map((form) => form.exec(text)?.groups).find(Boolean);
  if (parts === undefined) return text;
  const { day = '', month = '', rest = '', year, zone = '' } = parts;
  const monthNumber = MONTHS.indexOf(month) + 1 || Number(month);
  const date = [monthNumber, day].map((each) => String(each).padStart(2, '0')).join('-');
  const today = new Date(now);
  const yearsAhead = Math.round((today.getUTCMonth() + 1 - monthNumber) / 12);
  return `${year ?? today.getUTCFullYear() + yearsAhead}-${date} ${rest}${zone}`;
}
