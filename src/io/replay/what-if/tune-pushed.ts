/**
 * The values of `tocsin tune --for` for a pushed alert. Its sender applies `for`, so the record has only the firings that
 * lasted that long. A longer `for` can be tried, and a shorter one cannot.
 */

import { durationText, parseDuration } from '#base/lib/time/durations.ts';
import { ChangeRefused } from './changes.ts';
import type { LongerFor } from './later-pushes.ts';

/** The part of a query of `tune` that concerns a pushed alert. */
interface PushedQuery {
  readonly check: string;
  readonly currentForMs?: number | undefined;
  readonly knob: { readonly flag: string };
}

/** Returns the change for one value. Throws `ChangeRefused` if the value cannot be tried. */
export function longerForOf({ check, currentForMs, knob }: PushedQuery, value: string): LongerFor {
  if (knob.flag !== 'for') {
    throw new ChangeRefused(
      `${check} is pushed to Tocsin, which has none of its readings, so --${knob.flag} cannot be tried (hint: try a longer --for)`,
    );
  }
  const ms = parseDuration(value.replace(/^[+-]/, ''));
  if (!ms.ok) throw new ChangeRefused(`--for: ${ms.message} (hint: ${ms.hint})`);
  const isRelative = currentForMs === undefined || /^[+-]/.test(value);
  const extraMs = isRelative
    ? ms.value * (value.startsWith('-') ? -1 : 1)
    : ms.value - currentForMs;
  if (extraMs < 0) {
    throw new ChangeRefused(
      `--for ${value} is shorter than the current \`for\` of ${check}, and cannot be tried: ` +
        'Prometheus never pushed the breaches that ended before the current `for`, so Tocsin has no record of them ' +
        '(hint: try longer values)',
    );
  }
  return {
    kind: 'longer for',
    alertname: check,
    extraMs,
    text: `${check} firing ${durationText(extraMs)} later`,
  };
}

/**
 * Completes the row for a `for` that is longer by `extraMs`. `lastedMs` has the duration of each recorded firing that has
 * ended. A breach is taken to begin the current `for` before its first push.
 */
export function pushedRowOf<Row extends { readonly delayMs: number | null }>(
  row: Row,
  { currentForMs }: PushedQuery,
  extraMs: number,
  lastedMs: readonly number[],
): Row {
  const beforeMs = currentForMs ?? 0;
  const notFired = extraMs === 0 ? [] : lastedMs.filter((ms) => ms <= extraMs);
  return {
    ...row,
    value: (currentForMs === undefined ? '+' : '') + durationText(beforeMs + extraMs),
    notFired: notFired.length,
    longestMs: notFired.reduce((longest, ms) => Math.max(longest, beforeMs + ms), 0),
    delayMs: row.delayMs === null ? null : beforeMs + extraMs + row.delayMs,
  };
}

export function addedForNote(check: string): string {
  return (
    `${check} is pushed, and Tocsin does not know the \`for\` of its rule. So each value is added to that \`for\`, ` +
    'and DELAY and LONGEST count from the first push. To try whole values, give the `for` of the rule, as in --current-for 5m'
  );
}
