/**
 * Sorts history queries into lanes. A query waits only for queries of its own lane, so a long fold never holds up a
 * view or a plot.
 */

import { NOTED_FIRINGS_PATH } from '#base/ports/noted-firings.ts';
import {
  HISTORY_PATHS,
  INCIDENT_ALERTS_PATH,
  INCIDENT_PATH,
  RECENT_READINGS_PATH,
} from '#service/api/history.ts';
import type { HistoryQuery } from '../../http/history-port.ts';

/** How many queries of each lane run at once. Each fold holds a whole state in memory, so few folds may run. */
export const LANE_WIDTHS = {
  /** Queries that the journal answers. */
  view: 4,
  plot: 3,
  /** Questions about one alert or the configuration. They read the journal, and fold at most the end of their range. */
  story: 2,
  /** `noise`, `report` and the review, which read every event of their range. */
  summary: 2,
  /** The other command-line tools, and timelines that may fold the log. */
  tool: 2,
  /** `what-if` and `tune`, which hold several states and may run for hours. */
  whatIf: 1,
  /** This must be 1, because all previews share one cached reader. */
  preview: 1,
  /** Earlier states. This must be 1, because all such queries share one `PastNode`. */
  past: 1,
  background: 1,
} as const;

export type Lane = keyof typeof LANE_WIDTHS;

const LANE_BY_TOOL: ReadonlyMap<string | null, Lane> = new Map([
  ['explain', 'story'],
  ['config', 'story'],
  ['incidents', 'summary'],
  ['noise', 'summary'],
  ['report', 'summary'],
  ['review', 'summary'],
]);

export function laneOf({ isBackground, preview, url }: HistoryQuery): Lane {
  if (isBackground === true) return 'background';
  if (preview !== undefined) return 'preview';
  const { pathname, searchParams } = new URL(url, 'http://past');
  const isQuick = searchParams.get('quick') === 'true';
  switch (pathname) {
    case HISTORY_PATHS.readings:
    case RECENT_READINGS_PATH:
      return 'plot';
    case HISTORY_PATHS.incidents:
    case INCIDENT_PATH:
    case INCIDENT_ALERTS_PATH:
    case NOTED_FIRINGS_PATH:
    case HISTORY_PATHS.shifts:
    case HISTORY_PATHS.pages:
      return 'view';
    case HISTORY_PATHS.review:
      return 'summary';
    case HISTORY_PATHS.timeline:
      return isQuick ? 'view' : 'tool';
    case HISTORY_PATHS.explain:
      return isQuick ? 'view' : 'story';
    case HISTORY_PATHS.output:
      return LANE_BY_TOOL.get(searchParams.get('arg')) ?? 'tool';
    case HISTORY_PATHS.whatIf:
      return 'whatIf';
    default:
      return 'past';
  }
}
