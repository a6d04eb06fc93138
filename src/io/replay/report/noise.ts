/** The report's section on the noisiest alerts: alerts that fired repeatedly, or that caused needless notifications. */

import { countedWithCommas, withCommas } from '#base/lib/text/counted.ts';
import { durationText } from '#base/lib/time/durations.ts';
import { spanText } from '#base/lib/time/time-text.ts';
import type { Section } from './blocks.ts';
import type { SectionContext } from './section-context.ts';

const ROWS_MAX = 20;

export function noiseSection({ report: { noise } }: SectionContext): readonly Section[] {
  if (noise.length === 0) return [];
  const rows = noise
    .slice(0, ROWS_MAX)
    .map((row) => [
      row.by['alertname'] ?? '-',
      withCommas(row.firings),
      row.medianMs === null ? '-' : spanText(row.medianMs),
      row.flaps === 0 ? '-' : `${withCommas(row.flaps)}${quietText(row.quietForMs)}`,
      withCommas(row.notified),
      row.needless === 0 ? '-' : withCommas(row.needless),
    ]);
  const columns = [
    'Alert',
    'Fired',
    'Median length',
    'Flapped',
    'Notified',
    'Delivered after it resolved',
  ];
  const more = noise.length - rows.length;
  return [
    {
      id: 'noise',
      title: 'What made most noise',
      blocks: [
        {
          kind: 'table',
          columns,
          rows,
          more: more > 0 ? `Not shown: ${countedWithCommas(more, 'quieter alert')}.` : '',
        },
      ],
    },
  ];
}

/** Suggests the `for` duration with which the check would not have flapped. */
function quietText(quietForMs: number | null): string {
  return quietForMs === null ? '' : ` (0 with for: ${durationText(quietForMs)})`;
}
