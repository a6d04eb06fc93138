/**
 * Handles Prometheus rules that query `ALERTS` or `ALERTS_FOR_STATE`. Prometheus gets these series by scraping Tocsin.
 */

import { ruleIndexOf } from '#fold/sources/prometheus/definitions.ts';
import type { State } from '#state/state.ts';
import { RETURN_MS } from '#state/time/gaps.ts';

/**
 * `QUOTED` matches string literals and comments in a query. `QUOTED_NAME` matches one of the two series names in
 * quotes, as in a matcher on `__name__`.
 */
const QUOTED = /"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`[^`]*`|#.*/g;
const QUOTED_NAME = /(?:__name__\s*=~?|\{)\s*["'`](ALERTS(?:_FOR_STATE)?)["'`]/;

/** Returns `ALERTS` or `ALERTS_FOR_STATE` if the query reads that series, and otherwise undefined. */
export function alertsSeriesIn(expr: string): string | undefined {
  if (!expr.includes('ALERTS')) return undefined;
  const found =
    /(?<![\w:])(ALERTS(?:_FOR_STATE)?)(?![\w:])/.exec(expr.replace(QUOTED, ' ')) ??
    QUOTED_NAME.exec(expr);
  return found?.[1];
}

/**
 * Whether a rule's result at log time `at` may be incomplete only because Tocsin was recently down. Scrapes of Tocsin
 * failed during that gap, so Prometheus lacks `ALERTS` and `ALERTS_FOR_STATE` until its next scrape.
 */
export function awaitsScrape(state: State, ruleId: string, at: number): boolean {
  const gap = state.facts.gaps?.at(-1);
  const configured = ruleIndexOf(state).rules.get(ruleId);
  if (gap === undefined || configured === undefined) return false;
  const isAfterGap = at - configured.group.queryOffsetMs < gap.until + RETURN_MS;
  return isAfterGap && alertsSeriesIn(configured.rule.expr) !== undefined;
}
