/**
 * Integrations that fail, by their key: since when, and with which answer. One that delivers has no
 * row.
 */

import { entries, type Table } from '../store/table.ts';
import { keyed, section } from './layout.ts';

/**
 * The series with the number of attempts that failed since the last delivery; the tag `integration` has the
 * key of the integration.
 */
export const FAILURES_SERIES = 'tocsin.delivery_failures';

/** The key of the integration whose failures a series has; null for all other series. */
export function integrationOfSeries(series: string): string | null {
  const prefix = `${FAILURES_SERIES};integration=`;
  return series.startsWith(prefix) ? series.slice(prefix.length) : null;
}

export interface Failure {
  /** When the first attempt after the last delivery failed. */
  readonly since: number;
  /** Attempts that failed since then; 0 in a row that only keeps `quietUntil`. */
  readonly count: number;
  /** The result of the last of them. */
  readonly lastResult: string;
  readonly lastAt: number;
  /**
   * True when the last attempt did not reach the receiver, or its answer allows a retry. False when
   * it rejected the content, which does not affect other notifications.
   */
  readonly isDown: boolean;
  /** The end of the receiver's Retry-After; 0 without one. */
  readonly quietUntil: number;
}

export const FAILURES = {
  ...keyed<Failure>(),
  counted: 'with rows',
  section: section(
    'FAILING INTEGRATIONS',
    ({ failures }: { readonly failures: Table<Failure> }) => entries(failures),
    [
      { title: 'INTEGRATION', cell: ([key]) => key },
      { title: 'SINCE', cell: ([, { since }], timeText) => timeText(since) },
      { title: 'ATTEMPTS', cell: ([, { count }]) => String(count) },
      { title: 'LAST-RESULT', cell: ([, { lastResult }]) => lastResult },
    ],
  ),
} as const;
