/** The Incidents view. It chooses between its tabs and the page of one incident, and redirects the addresses of earlier releases. */

import { useLayoutEffect } from 'preact/hooks';
import { lazy } from '../../components/lazy.tsx';
import { go, route, type Route } from '../../core/router.ts';
import { presentLinkOf } from './old-links.ts';

const History = lazy(async () => (await import('./events/history.tsx')).History);
const IncidentPage = lazy(async () => (await import('./page/page.tsx')).IncidentPage);
const Review = lazy(async () => (await import('./review/review.tsx')).Review);

export function Incidents({ path, query }: Route) {
  const redirect = presentLinkOf(route.value);
  useLayoutEffect(() => {
    if (redirect !== null) go(redirect, { replace: true });
  }, [redirect]);
  if (redirect !== null) return null;
  if (path[0] !== undefined) return <IncidentPage address={path[0]} />;
  const Tab = query.get('show') === 'review' ? Review : History;
  return <Tab path={path} query={query} />;
}
