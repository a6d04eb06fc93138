/**
 * The table of failing integrations, keyed by integration: since when each has failed, and its last response. A healthy
 * integration has no row.
 */

import { entries, type Table } from '../store/table.ts';
import { keyed, section } from './layout.ts';

/**
 * The name of the series that counts an integration's failed attempts since its last delivery. The tag `integration`
 * holds the key of the integration.
 */
export const FAILURES_SERIES = 'tocsin.delivery_failures';

/** The name of the alert that the section `delivery_failures` raises for such a series. */
export const FAILURES_ALERT_NAME = 'TocsinDeliveryFailing';

/** Returns the key of the integration whose failures `series` counts, or null for any other series. */
export function integrationOfSeries(series: string): string | null {
  const prefix = `${FAILURES_SERIES};integration=`;
  return series.startsWith(prefix) ? series.slice(prefix.length) : null;
}

export interface Failure {
  /** When the first attempt after the last delivery failed. */
  readonly since: number;
  /**
   * The number of failed attempts since `since`. It is 0 if the integration has recovered and the row is kept only for
   * `quietUntil`.
   */
  readonly count: number;
  /** The result of the last failed attempt. */
  readonly lastResult: string;
  readonly lastAt: number;
  /**
   * True if the last attempt did not reach the receiver, or the response allows a retry. False if the receiver rejected
   * the content, which says nothing about other notifications.
   */
  readonly isDown: boolean;
  /** When the receiver's Retry-After ends; 0 if it sent none. */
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
