/** Parses the `Retry-After` header, with which a receiver asks for a delay (RFC 9110, 10.2.3). */

/**
 * Returns the requested delay in milliseconds, or undefined if the header is missing or invalid.
 *
 * If the header is a date, the delay is measured from the response's `Date` header, so that the two machines' clocks
 * need not agree. Without that header it is measured from `now`, in epoch milliseconds.
 */
export function retryAfterMs(
  headers: ReadonlyMap<string, readonly string[]>,
  now: number,
): number | undefined {
  const text = headers.get('retry-after')?.[0]?.trim();
  if (text === undefined) return undefined;
  // Some receivers send fractional seconds, although the standard does not allow them.
  if (/^\d+(?:\.\d+)?$/.test(text)) return Math.ceil(Number(text) * 1_000);
  const until = httpDate(text);
  if (until === null) return undefined;
  return Math.max(0, until - (httpDate(headers.get('date')?.[0]?.trim() ?? '') ?? now));
}

/**
 * Parses an HTTP date, or returns null. It must begin with a weekday, because `Date.parse` would read a bare number as
 * a year.
 */
function httpDate(text: string): number | null {
  const at = /^[A-Za-z]+,? /.test(text) ? Date.parse(text) : Number.NaN;
  return Number.isNaN(at) ? null : at;
}
