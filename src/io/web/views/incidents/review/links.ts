/** Builds the links from the figures of a review to their incidents, and to its tables as CSV. */

import { withQuery } from '#base/lib/text/request-path.ts';
import type { Review, ReviewPeriod, ReviewTable } from '#service/api/review.ts';
import { resource, type Resource } from '../../../core/api.ts';
import { linkTo } from '../../../core/router.ts';

/** Parameters of the tab List, such as `person`. */
export type Selection = Readonly<Record<string, string | readonly string[]>>;

/** The endings of the incidents that a review counts as not resolved. */
export const UNRESOLVED = ['none', 'expired', 'unknown'];

export function incidentsLink(
  { team, teams }: Review,
  { from, to }: Pick<ReviewPeriod, 'from' | 'to'>,
  selection: Selection,
): string {
  // A period ends just before `to`, whereas the range of the list includes its end.
  const range = { from, to: new Date(Date.parse(to) - 1).toISOString() };
  const policy = teams?.find((row) => row.team === team)?.policies;
  // A page may belong to an incident that the period does not count, such as an incident that began on the day before.
  const urgency = 'hour' in selection ? undefined : 'high';
  const query = { ...range, urgency, policy, ...selection };
  return withQuery(linkTo(['incidents']), query);
}

/** Returns the path of a table. It names the exact period, so that the file has the figures that the page shows. */
export function csvPath({ periods, team, zone }: Review, csv: ReviewTable): Resource<unknown> {
  const { from, to } = periods.current;
  const query = { by: 'incident', from, to, team, days_tz: zone, csv, bom: true };
  return resource('/history/review', { query });
}
