/** The Incidents view. It chooses between its tabs and the page of one incident. */

import { lazy } from '../../components/lazy.tsx';
import type { Route } from '../../core/router.ts';

const History = lazy(async () => (await import('./events/history.tsx')).History);
const IncidentPage = lazy(async () => (await import('./page/page.tsx')).IncidentPage);
const Review = lazy(async () => (await import('./review/review.tsx')).Review);

export function Incidents({ path, query }: Route) {
  if (path[0] !== undefined) return <IncidentPage address={path[0]} />;
  const Tab = query.get('show') === 'review' ? Review : History;
  return <Tab path={path} query={query} />;
}
