/** The report's section on the cluster itself: its outages, its forced recoveries, and the members that came and went. */

import { spanText } from '#base/lib/time/time-text.ts';
import { OUTAGE_REASONS, outageMs } from '../reader/outages.ts';
import type { Cell, Section } from './blocks.ts';
import type { SectionContext } from './section-context.ts';
import { nothingBlock, ROWS_MAX, table } from './tables.ts';

export function clusterSection({ report, times }: SectionContext): Section {
  const { facts, outages } = report;
  const all: { readonly at: number; readonly cells: readonly Cell[] }[] = [
    ...outages.map((outage) => {
      const at = Date.parse(outage.from);
      const to = Date.parse(outage.to);
      const text = `Tocsin had an outage of up to ${spanText(outageMs(outage))}: ${OUTAGE_REASONS[outage.kind]}`;
      // An outage may begin before the range, and even on another day.
      const isInside = at >= facts.beganAt && to <= facts.endedAt;
      const when = isInside ? times.span(at, to) : `${times.full(at)} – ${times.full(to)}`;
      return { at, cells: [when, { text, tone: 'bad' } as const] };
    }),
    ...[...facts.memberChanges.values()].map(({ at, text }) => ({
      at,
      cells: [times.time(at), text],
    })),
  ];
  const rows = all
    .toSorted((a, b) => a.at - b.at)
    .slice(0, ROWS_MAX)
    .map(({ cells }) => cells);
  const block =
    rows.length === 0
      ? nothingBlock(report, 'Tocsin had no outage, and no member came or went.')
      : table(['When', 'What'], rows, all.length - rows.length, facts.moreMemberChanges);
  return { id: 'cluster', title: 'The cluster', blocks: [block] };
}
