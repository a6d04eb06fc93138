/** What the sections of the review share: the card with its download, and a figure beside the period before. */

import type { ComponentChildren } from 'preact';
import type { Compared, Review, ReviewTable } from '#service/api/review.ts';
import { DownloadLink } from '../../../components/download.tsx';
import { spanText } from '../../../core/time.ts';
import { csvPath, incidentsLink, type Selection } from './links.ts';

export interface ReviewProps {
  readonly review: Review;
}

interface SectionProps extends ReviewProps {
  readonly title: string;
  /** A sentence that says what the section counts. */
  readonly about: ComponentChildren;
  /** The tables to offer as CSV, with the text of each link. */
  readonly tables: Readonly<Partial<Record<ReviewTable, string>>>;
  readonly children: ComponentChildren;
}

export function Section({ about, children, review, tables, title }: SectionProps) {
  return (
    <section class="card" aria-label={title}>
      <div class="bar">
        <h2>{title}</h2>
        <span class="end">
          {Object.entries(tables).map(([table, text]) => {
            const path = csvPath(review, table as ReviewTable);
            const file = `review-${review.periods.current.days[0]?.day}-${table}.csv`;
            return (
              <DownloadLink key={table} path={path} file={file}>
                {text}
                <span class="hidden-text"> of {title}</span>
              </DownloadLink>
            );
          })}
        </span>
      </div>
      <p class="soft small about">{about}</p>
      {children}
    </section>
  );
}

const UNITS = {
  count: (count: number) => count.toLocaleString('en'),
  hours: (ms: number) => `${(ms / 3_600_000).toLocaleString('en', { maximumFractionDigits: 1 })}h`,
  duration: spanText,
  /** The server has rounded this percentage down. */
  availability: (percent: number) => `${percent}%`,
  percent: (share: number) => `${Math.round(100 * share)}%`,
} as const;

interface FigureProps<Figures> extends ReviewProps {
  readonly row: Compared<Figures>;
  /** Returns undefined if there is nothing to measure, such as a median without incidents. */
  readonly of: (figures: Figures) => number | undefined;
  readonly unit?: keyof typeof UNITS;
  /** If present, the figures of both periods link to these incidents. */
  readonly selection?: Selection | undefined;
}

/** Shows a figure, and the figure of the period before. A `+` marks a sum that lacks a part of its period. */
export function Figure<Figures>({
  of,
  review,
  row,
  selection,
  unit = 'count',
}: FigureProps<Figures>) {
  const shown = (which: keyof Compared<Figures>): ComponentChildren => {
    const figures = row[which];
    const period = review.periods[which];
    if (figures === null) return 'unknown';
    const value = of(figures);
    if (value === undefined) return '–';
    const isPartialSum = period.unknown.length > 0 && (unit === 'count' || unit === 'hours');
    const text = `${UNITS[unit](value)}${isPartialSum ? '+' : ''}`;
    if (selection === undefined || (value === 0 && unit === 'count')) return text;
    return <a href={incidentsLink(review, period, selection)}>{text}</a>;
  };
  // If nothing is known about the period before, one note above all figures says so.
  return (
    <span class="figure">
      <b>{shown('current')}</b> {row.previous !== null && <small>was {shown('previous')}</small>}
    </span>
  );
}
