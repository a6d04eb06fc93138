/**
 * Lays a review out as tables, for a terminal and as CSV. A terminal shows a figure and the figure of the period before
 * in one cell. CSV has a column for each, with plain numbers.
 */

import { csvHead, csvLine } from '#base/lib/text/csv.ts';
import { durationText, HOUR_MS, SECOND_MS } from '#base/lib/time/durations.ts';
import { spanText } from '#base/lib/time/time-text.ts';
import { WEEKDAYS } from '#base/lib/time/weekdays.ts';
import type {
  AlertFigures,
  Compared,
  LoadFigures,
  Review,
  ReviewTable,
  Totals,
} from '#service/api/review.ts';

/** The cells of a table. The first row has the titles. */
export type Cells = readonly (readonly string[])[];

interface Figure<Figures> {
  readonly title: string;
  /** The title in a terminal, if it is shorter than the title in CSV. */
  readonly shortTitle?: string;
  /** `seconds` and `hours` are given in milliseconds, and `percent` as a share of 1. */
  readonly unit: 'count' | 'seconds' | 'hours' | 'percent';
  /** Returns undefined if there is nothing to measure, such as a median without incidents. */
  readonly of: (figures: Figures) => number | undefined;
}

const UNKNOWN = 'unknown';

const count = <Key extends string>(key: Key): Figure<Readonly<Record<Key, number>>> => ({
  title: key,
  unit: 'count',
  of: (figures) => figures[key],
});

const percentiles = (
  title: string,
  key: 'toAcknowledge' | 'toResolve' | 'toResolveUnacknowledged',
  shortTitle = title,
): readonly Figure<Totals>[] =>
  (['median', 'p90'] as const).map((name) => ({
    title: `${title} ${name}`,
    shortTitle: `${shortTitle} ${name}`,
    unit: 'seconds',
    of: (totals) => totals[key]?.[`${name}Ms`],
  }));

const ON_CALL: Figure<{ onCallMs: number }> = {
  title: 'on call',
  unit: 'hours',
  of: ({ onCallMs }) => onCallMs,
};

const LOAD: readonly Figure<LoadFigures>[] = [
  ...(['interruptions', 'working', 'sleep', 'other', 'unconfirmed'] as const).map(count),
  ON_CALL,
];

const ANSWERS = ['acknowledged', 'held', 'unanswered', 'unresolved'] as const;

const TIMES: readonly Figure<Totals>[] = [
  // `noise` and `incidents` call this time TO-ACK.
  ...percentiles('to acknowledge', 'toAcknowledge', 'to-ack'),
  ...percentiles('to resolve', 'toResolve'),
  ...percentiles('to resolve unacknowledged', 'toResolveUnacknowledged'),
];

/** The figures of the summary and of each team. */
const TOTALS: readonly Figure<Totals>[] = [
  ...(['incidents', 'firings', ...ANSWERS, 'expired'] as const).map(count),
  ...TIMES,
  ...LOAD,
];

const OF_ALERT: readonly Figure<AlertFigures>[] = [
  ...(['sleep', 'interruptions', 'incidents'] as const).map(count),
  {
    title: 'healed',
    unit: 'percent',
    of: ({ healed, incidents }) => (incidents === 0 ? undefined : healed / incidents),
  },
];

/** Decides how the figures of both periods become cells. */
interface Layout {
  readonly isCsv: boolean;
  titles(figure: Figure<never>): readonly string[];
  cells<Figures>(figure: Figure<Figures>, row: Compared<Figures>): readonly string[];
  /** The titles and cells that end each row of figures. */
  readonly endTitles: readonly string[];
  readonly endCells: readonly string[];
}

/** Returns the lines of one table as CSV. */
export function csvLines(review: Review, table: ReviewTable): readonly string[] {
  const { current, previous } = review.periods;
  const [titles = [], ...rows] = cellsOf(review, table, {
    isCsv: true,
    titles: (figure) => [csvTitle(figure), `${csvTitle(figure)} before`],
    cells: (figure, row) => [csvCell(figure, row.current), csvCell(figure, row.previous)],
    endTitles: ['complete', 'complete before'],
    endCells: [current, previous].map(({ unknown }) => String(unknown.length === 0)),
  });
  return [csvHead(titles), ...rows.map(csvLine)];
}

/** Returns the cells of one table for a terminal. A `+` marks a sum that lacks a part of its period. */
export function terminalCells(review: Review, table: ReviewTable): Cells {
  const { current, previous } = review.periods;
  return cellsOf(review, table, {
    isCsv: false,
    titles: ({ shortTitle, title }) => [shortTitle ?? title],
    cells(figure, row) {
      const cell = terminalCell(figure, row.current, current.unknown.length === 0);
      // If nothing is known about the period before, one line above all tables says so.
      if (review.summary.previous === null) return [cell];
      return [`${cell} (${terminalCell(figure, row.previous, previous.unknown.length === 0)})`];
    },
    endTitles: [],
    endCells: [],
  });
}

function cellsOf(review: Review, table: ReviewTable, layout: Layout): Cells {
  const { alerts, people, summary, teams = [] } = review;
  const titles = (figures: readonly Figure<never>[]): readonly string[] => [
    ...figures.flatMap((figure) => layout.titles(figure)),
    ...layout.endTitles,
  ];
  const cells = <Figures>(
    figures: readonly Figure<Figures>[],
    row: Compared<Figures>,
  ): readonly string[] => [
    ...figures.flatMap((figure) => layout.cells(figure, row)),
    ...layout.endCells,
  ];
  switch (table) {
    case 'summary':
      return [titles(TOTALS), cells(TOTALS, summary)];
    case 'teams':
      return [
        ['team', ...titles(TOTALS)],
        ...teams.map((row) => [row.team ?? '', ...cells(TOTALS, row)]),
      ];
    case 'people':
      return [
        ['person', ...titles(LOAD)],
        ...people.map((row) => [row.person, ...cells(LOAD, row)]),
      ];
    case 'schedules':
      return [
        ['person', 'schedule', ...titles([ON_CALL])],
        ...people.flatMap(({ person, schedules }) =>
          schedules.map((row) => [person, row.schedule, ...cells([ON_CALL], row)]),
        ),
      ];
    case 'alerts':
      return [
        ['alert', ...titles(OF_ALERT), 'flaps', 'quiet for'],
        ...alerts.map((row) => [
          row.alertname,
          ...cells(OF_ALERT, row),
          String(row.flaps),
          row.quietForMs === null ? '' : durationText(row.quietForMs),
        ]),
      ];
    case 'days':
      return dayCells(review);
    case 'hours':
      return hourCells(review, titles, cells);
    case 'availability':
      return availabilityCells(review, layout);
  }
}

function availabilityCells({ periods, summary }: Review, { isCsv }: Layout): Cells {
  const timeCell = (ms: number): string => {
    if (isCsv) return String(ms / SECOND_MS);
    return ms === 0 ? '' : spanText(ms);
  };
  const rows = (['current', 'previous'] as const).flatMap((period) => {
    const { availability } = periods[period];
    const isLeftOut = !isCsv && period === 'previous' && summary.previous === null;
    if (isLeftOut) return [];
    const { downMs, percent, unknownMs, upMs } = availability;
    const share = percent === null ? UNKNOWN : `${percent}${isCsv ? '' : '%'}`;
    return [[period, share, ...[upMs, downMs, unknownMs].map(timeCell)]];
  });
  const times = ['up', 'down', UNKNOWN].map((title) => (isCsv ? `${title} seconds` : title));
  return [['period', isCsv ? 'available percent' : 'available', ...times], ...rows];
}

/** Lists the days of both periods in the order of time. */
function dayCells({ periods }: Review): Cells {
  const rows = (['previous', 'current'] as const).flatMap((period) =>
    periods[period].days.map(({ day, incidents, isComplete }) =>
      [day, period, incidents ?? UNKNOWN, isComplete].map(String),
    ),
  );
  return [['day', 'period', 'incidents', 'complete'], ...rows];
}

function hourCells(
  { periods }: Review,
  titles: (figures: readonly Figure<never>[]) => readonly string[],
  cells: (figures: readonly Figure<number>[], row: Compared<number>) => readonly string[],
): Cells {
  const figure: Figure<number> = { title: 'interruptions', unit: 'count', of: (value) => value };
  const rows = Array.from({ length: 7 * 24 }, (_, i) => {
    const weekday = Math.floor(i / 24);
    const hour = i % 24;
    const [current = null, previous = null] = [periods.current, periods.previous].map(
      ({ hours }) => hours?.[weekday]?.[hour],
    );
    const name = WEEKDAYS[(weekday + 1) % 7] ?? '';
    return [name, String(hour), ...cells([figure], { current, previous })];
  });
  return [['weekday', 'hour', ...titles([figure])], ...rows];
}

function csvTitle({ title, unit }: Figure<never>): string {
  return unit === 'count' ? title : `${title} ${unit}`;
}

const PER_UNIT = { count: 1, seconds: SECOND_MS, hours: HOUR_MS, percent: 0.01 } as const;

/** Converts a value to its unit, with at most two decimals. */
function inUnit(value: number, unit: Figure<never>['unit']): number {
  return Math.round((100 * value) / PER_UNIT[unit]) / 100;
}

function csvCell<Figures>({ of, unit }: Figure<Figures>, figures: Figures | null): string {
  if (figures === null) return UNKNOWN;
  const value = of(figures);
  return value === undefined ? '' : String(inUnit(value, unit));
}

function terminalCell<Figures>(
  { of, unit }: Figure<Figures>,
  figures: Figures | null,
  isComplete: boolean,
): string {
  if (figures === null) return UNKNOWN;
  const value = of(figures);
  if (value === undefined) return '-';
  if (unit === 'seconds') return spanText(value);
  if (unit === 'percent') return `${Math.round(100 * value)}%`;
  return `${inUnit(value, unit)}${unit === 'hours' ? 'h' : ''}${isComplete ? '' : '+'}`;
}
