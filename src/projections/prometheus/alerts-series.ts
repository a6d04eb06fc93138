/** Rules that read `ALERTS` or `ALERTS_FOR_STATE`, which Prometheus scrapes from Tocsin. */

/** A text in quotes or a comment, and the name of the series in a matcher on `__name__`. */
const QUOTED = /"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`[^`]*`|#.*/g;
const QUOTED_NAME = /(?:__name__\s*=~?|\{)\s*["'`](ALERTS(?:_FOR_STATE)?)["'`]/;

/** Which of the two series a query reads; undefined for neither. */
export function alertsSeriesIn(expr: string): string | undefined {
  if (!expr.includes('ALERTS')) return undefined;
  const found =
    /(?<![\w:])(ALERTS(?:_FOR_STATE)?)(?![\w:])/.exec(expr.replace(QUOTED, ' ')) ??
    QUOTED_NAME.exec(expr);
  return found?.[1];
}
