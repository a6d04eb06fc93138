/** The heading of the Alerts view, with the counts of alerts. */

import { useEffect } from 'preact/hooks';
import { counted } from '../../../core/counted.ts';
import { linkTo } from '../../../core/router.ts';
import type { Needs } from './needs.ts';
import { isMuted, standingCounts, type Row } from './rows.ts';

interface HeadlineProps {
  /** The rows that the filters leave. */
  readonly rows: readonly Row[];
  readonly total: number;
  /** The number of pending alerts that the server did not list. */
  readonly unlisted: number;
  readonly needs: Needs;
  readonly children: preact.ComponentChild;
}

export function Headline({ rows, total, unlisted, needs, children }: HeadlineProps) {
  // One pass counts everything, because this runs for all alerts after each change and each typed key.
  let firing = 0;
  let active = 0;
  // Each of the worst severities is counted under its own word, so that an `error` is not called critical.
  const worst = new Map([['critical', 0]]);
  for (const row of rows) {
    if (row.pending !== null) continue;
    firing++;
    if (isMuted(row)) continue;
    active++;
    if (row.tone === 'bad') worst.set(row.severity, (worst.get(row.severity) ?? 0) + 1);
  }
  const pending = rows.length - firing;
  const among = (some: ReadonlySet<string>): number =>
    some.size === 0
      ? 0
      : rows.filter(({ alert, pending: due }) => !due && some.has(alert.fingerprint)).length;
  const paging = among(needs.pagingUser);
  const unreached = among(needs.reachingNobody);
  // If a filter leaves only pending alerts, count those. "No active alert" would mislead, because the filter may hide
  // active alerts.
  const isOfPending = pending > 0 && firing === 0 && rows.length < total;
  // Show the count in the page title, so that it is visible in the browser's tabs.
  useEffect(() => {
    document.title = `${active === 0 ? '' : `(${active}) `}Alerts · Tocsin`;
  }, [active]);
  const parts = [
    paging > 0 && <strong>{paging} paging you</strong>,
    ...[...worst].map(([severity, count]) => count > 0 && `${count} ${severity}`),
    unreached > 0 && (
      <a href={linkTo(['alerts'], { reaches: 'nobody' })}>
        {counted(unreached, 'reaches nobody', 'reach nobody')}
      </a>
    ),
    ...standingCounts(rows.filter((row) => row.standing !== 'open' && !row.pending))
      .toSorted(([a], [b]) => a.localeCompare(b))
      .map(([standing, count]) =>
        standing === 'held' ? (
          <a key={standing} href={linkTo(['alerts'], { filter: '@acked=held' })}>
            {count} held
          </a>
        ) : (
          `${count} ${standing}`
        ),
      ),
    pending > 0 && !isOfPending && `${pending} pending`,
    pending > 0 && unlisted > 0 && `${unlisted} more pending are not listed`,
    rows.length < total && `${total} in all`,
  ].filter(Boolean);
  return (
    <div class="headline">
      <h1>
        {isOfPending
          ? counted(pending, 'pending alert')
          : active === 0
            ? `No active alert${rows.length < total ? ' matches' : ''}`
            : `${active} active alert${active === 1 ? '' : 's'}`}
      </h1>
      {parts.length > 0 && (
        <p class="soft">
          {parts.map((part, index) => [index > 0 && ' · ', <span key={index}>{part}</span>])}
        </p>
      )}
      {children}
    </div>
  );
}

/** The heading while only the most urgent alerts have arrived. It has no count, because the count would be wrong. */
export function Counting() {
  return (
    <div class="headline">
      <h1>Alerts</h1>
      <p class="soft" role="status">
        the most urgent first, others are on their way…
      </p>
    </div>
  );
}
