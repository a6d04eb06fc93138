/** Remembers which problems a channel has named. A problem is news to a channel that has not named it in the last hour. */

import { fingerprint as hashOf } from '#commands/labels.ts';
import type { NotifiedAlert, State } from '#state/state.ts';
import type { Allowance, NamedProblem } from '#state/tables/on-call/allowances.ts';
import type { Transaction } from '#state/transaction.ts';
import type { AlertTexts } from '../alerts/machines.ts';
import { problemKeyOf } from './problems.ts';

export const NAMED_KEEP_MS = 3_600_000;
/** The most problems that a channel remembers. The problem that was named longest ago becomes news again. */
const NAMED_MAX = 256;
/** The most alerts of a page that are read. A page with more alerts is always news. */
const READ_MAX = 256;

/** Returns a test of whether the problem of an alert is news to the channel that has this allowance. */
export function newsTestOf(
  tx: Transaction,
  allowance: Allowance | undefined,
): (alert: AlertTexts) => boolean {
  const known = new Set(stillNamed(tx, allowance).map(({ problem }) => problem));
  return (alert) => known.size === 0 || !known.has(problemHashOf(tx, alert));
}

/** Whether a page is news. A page without an open alert, such as a fallback after an acknowledgement, counts as news. */
export function hasNews(
  tx: Transaction,
  allowance: Allowance | undefined,
  alerts: readonly NotifiedAlert[],
): boolean {
  if (alerts.length > READ_MAX) return true;
  const open = alerts.filter(
    ({ fingerprint, resolved }) => !resolved && tx.get('acks', fingerprint) === undefined,
  );
  return open.length === 0 || open.some(newsTestOf(tx, allowance));
}

/** Returns the problems that a channel has named, after it has sent a page that names `alerts`. */
export function namedAfter(
  tx: Transaction,
  allowance: Allowance | undefined,
  alerts: readonly NotifiedAlert[],
): readonly NamedProblem[] {
  const firing = alerts.slice(0, READ_MAX).filter(({ resolved }) => !resolved);
  const problems = new Set(firing.map((alert) => problemHashOf(tx, alert)));
  return [
    ...stillNamed(tx, allowance).filter(({ problem }) => !problems.has(problem)),
    ...[...problems].sort().map((problem) => ({ problem, at: tx.at })),
  ].slice(-NAMED_MAX);
}

function stillNamed(tx: Transaction, allowance: Allowance | undefined): readonly NamedProblem[] {
  return allowance?.named?.filter(({ at }) => tx.at - at < NAMED_KEEP_MS) ?? [];
}

/** Returns the hash under which a channel remembers the problem of an alert. */
export function problemHashOf(state: Pick<State, 'reducers'>, alert: AlertTexts): string {
  return hashOf([problemKeyOf(state, alert)]);
}
