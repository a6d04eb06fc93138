/** The report's section on how long the first notification of each alert took, and where the time went. */

import { countedWithCommas } from '#base/lib/text/counted.ts';
import { spanText } from '#base/lib/time/time-text.ts';
import { isNotice } from '#commands/notifications/decisions.ts';
import type { Stories } from '#service/api/stories.ts';
import { addToList } from '#state/store/collections.ts';
import { latencyParts, roundedParts, totalMsOf, type LatencyPart } from '../story/latency-parts.ts';
import type { Cell, Section } from './blocks.ts';
import type { ReportedNotification } from './notifications.ts';
import type { Report } from './report.ts';
import type { SectionContext } from './section-context.ts';

const ROWS_MAX = 40;

interface Row {
  readonly fingerprint: string;
  readonly receiver: string;
  readonly at: number;
  readonly parts: readonly LatencyPart[];
  readonly totalMs: number;
}

function rowsOf(stories: Stories['stories']): readonly Row[] {
  return stories.flatMap(({ fingerprint, lines }) =>
    lines.flatMap((line) => {
      const { at, latency, receiver } = line;
      if (latency === null) return [];
      const parts = latencyParts(line);
      return [{ fingerprint, receiver, at: Date.parse(at), parts, totalMs: totalMsOf(parts) }];
    }),
  );
}

/** Returns the longest delay of a first notification, or 0 if there was none. */
export function longestMs({ facts, stories }: Report): number {
  const delays = [...rowsOf(stories).map(({ totalMs }) => totalMs), ...firstDelaysMs(facts)];
  return delays.reduce((max, delayMs) => Math.max(max, delayMs), 0);
}

/**
 * Returns how long alerts waited until anybody was notified. A history has no latency for the page of an escalation, so
 * these delays come from the deliveries. They cover the first firing of each alert, and each firing that reached nobody
 * from its start. Any other firing may follow a dip that the receivers never saw, and then needs no notification.
 */
function firstDelaysMs({ alerts, notifications, unreached }: Report['facts']): readonly number[] {
  const lost = new Set(unreached.all.map(({ fingerprint, from }) => `${fingerprint} ${from}`));
  const deliveries = new Map<string, ReportedNotification[]>();
  for (const each of notifications.all.filter(({ result }) => result === 'delivered')) {
    if (isNotice(each.reason)) continue;
    for (const fingerprint of each.firing) addToList(deliveries, fingerprint, each);
  }
  return alerts.all.flatMap(({ fingerprint, firing, isCarried, pending }) =>
    firing.flatMap(({ from, replaces, to }, i) => {
      const isMeasured = i === 0 ? !isCarried : lost.has(`${fingerprint} ${from}`);
      if (!isMeasured || replaces !== undefined) return [];
      const firstAt = (deliveries.get(fingerprint) ?? [])
        .filter(({ decidedAt }) => decidedAt >= from && decidedAt <= to)
        .reduce((first, { endedAt }) => Math.min(first, endedAt), Infinity);
      const breachedAt = pending.find((breach) => breach.to === from)?.from ?? from;
      return firstAt === Infinity ? [] : [firstAt - breachedAt];
    }),
  );
}

export function latencySection({ names, report, times }: SectionContext): readonly Section[] {
  const all = rowsOf(report.stories).toSorted((a, b) => b.totalMs - a.totalMs || a.at - b.at);
  const [longest] = all;
  if (longest === undefined) return [];
  const together = new Map<string, { readonly row: Row; readonly alerts: string[] }>();
  for (const row of all) {
    // Alerts of one group have the same latency, so they share a row.
    const key = JSON.stringify([row.at, row.receiver, row.parts]);
    const same = together.get(key);
    if (same === undefined) together.set(key, { row, alerts: [row.fingerprint] });
    else same.alerts.push(row.fingerprint);
  }
  const shown = [...together.values()].slice(0, ROWS_MAX);
  const rows = shown.map(({ alerts, row }) => {
    const { at, parts, receiver, totalMs } = row;
    const text =
      roundedParts(parts)
        .map(({ ms, name }) => `${name} ${spanText(ms)}`)
        .join(', ') || '-';
    const shares = parts.map(({ ms, name }) => ({ name, fraction: ms / longest.totalMs }));
    const where: Cell = { text, shares: { title: text, parts: shares } };
    return [times.time(at), names.all(alerts), receiver, spanText(totalMs), where];
  });
  const more = together.size - rows.length;
  const notes = [
    ...(longestMs(report) > longest.totalMs
      ? [
          'The slowest first notification is not in this table, which leaves out escalations, fallbacks and digests.',
        ]
      : []),
    ...(more > 0 ? [`Not shown: ${countedWithCommas(more, 'row')} with a shorter delay.`] : []),
    ...(report.moreStories > 0
      ? [
          `Only the first ${report.stories.length} alerts are measured; ${countedWithCommas(report.moreStories, 'more alert')} may be slower.`,
        ]
      : []),
  ];
  const columns = ['Notified', 'Alert', 'Receiver', 'After', 'Where the time went'];
  return [
    {
      id: 'latency',
      title: 'From the breach to the first notification',
      blocks: [{ kind: 'table', columns, rows, more: notes.join(' ') }],
    },
  ];
}
