/** The Checks view. It has a tab for each kind of thing that is watched, such as checks and heartbeats. */

import { useLayoutEffect } from 'preact/hooks';
import { pastPoint } from '../../core/past.ts';
import type { Route } from '../../core/router.ts';
import { isKind } from '../definitions/kinds.ts';
import { editorOf, NewButton, OnlyNow, SectionHead } from '../definitions/section.tsx';
import { CheckList } from './check-list.tsx';
import { CheckPage } from './check-page.tsx';
import './checks.css';
import { Heartbeats } from './heartbeats.tsx';
import { Intakes } from './intakes.tsx';
import { Monitors } from './monitors.tsx';
import { Rules } from './rules.tsx';
import { LIKE_PATTERN, SeriesSearch } from './series.tsx';

const TABS = [
  { name: 'checks', Content: CheckList },
  { name: 'heartbeats', Content: Heartbeats },
  { name: 'intakes', Content: Intakes },
  { name: 'monitors', Content: Monitors },
  { name: 'rules', Content: Rules, hasPast: true },
  { name: 'series', Content: SeriesSearch, hasPast: true },
] as const;

export function Checks(route: Route) {
  return editorOf(route.query) ?? <Watched {...route} />;
}

function Watched({ path: [check], query }: Route) {
  const tab = TABS.find(({ name }) => name === query.get('show')) ?? TABS[0];
  const position = Math.max(0, Math.trunc(Number(query.get('position'))) || 0);
  useLayoutEffect(() => {
    if (check !== undefined) document.title = `${check} · Tocsin`;
    scrollTo({ top: 0 });
  }, [check, tab]);
  if (check !== undefined && pastPoint === null) {
    return (
      <CheckPage key={`${position} ${check}`} name={check} position={position} query={query} />
    );
  }
  // On the Series tab, a new check starts with the pattern that the user searched for.
  const pattern = tab.name === 'series' ? (query.get('q') ?? '').trim() : '';
  return (
    <div class="page">
      <SectionHead view="Checks" tab={tab.name}>
        <NewButton
          kind={isKind(tab.name) ? tab.name : tab.name === 'rules' ? 'monitors' : 'checks'}
          isNamedByHeading={isKind(tab.name)}
          start={LIKE_PATTERN.test(pattern) ? { pattern } : {}}
        />
      </SectionHead>
      {pastPoint !== null && !('hasPast' in tab) ? <OnlyNow /> : <tab.Content query={query} />}
    </div>
  );
}
