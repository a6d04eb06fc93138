/**
 * The header `Retry-After` of a response: the pause that the receiver requests (RFC 9110, 10.2.3).
 */

/**
 * Milliseconds from a number of seconds or a date; undefined without either. A date counts from the `Date` of
 * the same response where there is one, so that the clocks of the two machines need not agree. `now` is in epoch milliseconds.
 */
export function retryAfterMs(
  headers: ReadonlyMap<string, readonly string[]>,
  now: number,
): number | undefined {
  const text = headers.get('retry-after')?.[0]?.trim();
  if (text === undefined) return undefined;
  // Some receivers send fractions, which the standard does not have.
  if (/^\d+(?:\.\d+)?$/.test(text)) return Math.ceil(Number(text) * 1_000);
  const until = httpDate(text);
  if (until === null) return undefined;
  return Math.max(0, until - (httpDate(headers.get('date')?.[0]?.trim() ?? '') ?? now));
}

/** A date as HTTP writes it; `Date.parse` would also read a bare number as a year. */
function httpDate(text: string): number | null {
  const at = /^[A-Za-z]+,? /.test(text) ? Date.parse(text) : Number.NaN;
  return Number.isNaN(at) ? null : at;
}
