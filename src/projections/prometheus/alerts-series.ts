/** Rules that read `ALERTS` or `ALERTS_FOR_STATE`, which Prometheus scrapes from Tocsin. */

import { RETURN_MS } from '../time/gaps.ts';
import type { State } from '../state.ts';
import { ruleIndexOf } from './definitions.ts';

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

/**
 * Whether a result of a rule at the log time `at` may lack series only because of a gap. Scrapes fail while Tocsin is
 * down, and Prometheus then has neither series until its next scrape.
 */
export function awaitsScrape(state: State, ruleId: string, at: number): boolean {
  const [gap, placed] = [state.facts.gaps?.at(-1), ruleIndexOf(state).rules.get(ruleId)];
  if (gap === undefined || placed === undefined) return false;
  const isAfterGap = at - placed.group.queryOffsetMs < gap.until + RETURN_MS;
  return isAfterGap && alertsSeriesIn(placed.rule.expr) !== undefined;
}
