/** The report's section on how long the first notification of each alert took, and where the time went. */

import type { Latency, Stories } from '../../api/stories.ts';
import { countedWithCommas } from '../../lib/text/counted.ts';
import type { Cell, Section } from './blocks.ts';
import type { SectionContext } from './section-context.ts';
import { shortSpanText } from './times.ts';

const ROWS_MAX = 40;

const STAGES: readonly (readonly [keyof Latency, string])[] = [
  ['forMs', 'for'],
  ['deferredMs', 'deferred'],
  ['groupMs', 'group'],
  ['mutedMs', 'muted'],
  ['routingMs', 'routing'],
  ['queueMs', 'queue'],
  ['receiverMs', 'receiver'],
  ['leaderMs', 'no leader'],
];

interface Row {
  readonly fingerprint: string;
  readonly receiver: string;
  readonly at: number;
  readonly latency: Latency;
  readonly totalMs: number;
}

function rowsOf(stories: Stories['stories']): readonly Row[] {
  return stories.flatMap(({ fingerprint, lines }) =>
    lines.flatMap(({ at, latency, receiver }) => {
      if (latency === null) return [];
      const totalMs = STAGES.reduce((sum, [stage]) => sum + latency[stage], 0);
      return [{ fingerprint, receiver, at: Date.parse(at), latency, totalMs }];
    }),
  );
}

/** Returns the longest delay of a first notification, or 0 if there was none. */
export function longestMs(stories: Stories['stories']): number {
  return rowsOf(stories).reduce((max, { totalMs }) => Math.max(max, totalMs), 0);
}

export function latencySection({ names, report, times }: SectionContext): readonly Section[] {
  const all = rowsOf(report.stories).toSorted((a, b) => b.totalMs - a.totalMs || a.at - b.at);
  const [longest] = all;
  if (longest === undefined) return [];
  const together = new Map<string, { readonly row: Row; readonly alerts: string[] }>();
  for (const row of all) {
    // Alerts of one group have the same latency, so they share a row.
    const key = JSON.stringify([row.at, row.receiver, row.latency]);
    const same = together.get(key);
    if (same === undefined) together.set(key, { row, alerts: [row.fingerprint] });
    else same.alerts.push(row.fingerprint);
  }
  const shown = [...together.values()].slice(0, ROWS_MAX);
  const rows = shown.map(({ alerts, row }) => {
    const { at, latency, receiver, totalMs } = row;
    const parts = STAGES.flatMap(([stage, name]) =>
      latency[stage] === 0 ? [] : [{ name, ms: latency[stage] }],
    );
    const text = parts.map(({ ms, name }) => `${name} ${shortSpanText(ms)}`).join(', ');
    const shares = parts.map(({ ms, name }) => ({ name, fraction: ms / longest.totalMs }));
    const where: Cell = { text, shares: { title: text, parts: shares } };
    return [times.time(at), names.all(alerts), receiver, shortSpanText(totalMs), where];
  });
  const more = together.size - rows.length;
  const notes = [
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
