/** What is watched: checks, heartbeats, monitors, the rules of Prometheus, and series. */

import { useEffect } from 'preact/hooks';
import { Empty } from '../../components/notices.tsx';
import { TroubleCount } from '../../components/trouble-count.tsx';
import { troubles, watchedLink } from '../../core/attention.ts';
import { asked, pastUrl } from '../../core/past.ts';
import { linkTo, type Route } from '../../core/router.ts';
import { CheckList } from './check-list.tsx';
import { CheckPage } from './check-page.tsx';
import './checks.css';
import { Heartbeats } from './heartbeats.tsx';
import { Monitors } from './monitors.tsx';
import { Rules } from './rules.tsx';
import { SeriesSearch } from './series.tsx';

const TABS = [
  { name: 'checks', title: 'Checks', Content: CheckList },
  { name: 'heartbeats', title: 'Heartbeats', Content: Heartbeats },
  { name: 'monitors', title: 'Monitors', Content: Monitors },
  { name: 'rules', title: 'Rules', Content: Rules, hasPast: true },
  { name: 'series', title: 'Series', Content: SeriesSearch, hasPast: true },
] as const;

export function Checks({ path: [check], query }: Route) {
  const tab = TABS.find(({ name }) => name === query.get('show')) ?? TABS[0];
  const position = Math.max(0, Math.trunc(Number(query.get('position'))) || 0);
  useEffect(() => {
    document.title = `${check ?? tab.title} · Tocsin`;
    scrollTo({ top: 0 });
  }, [check, tab]);
  if (check !== undefined && asked === null) {
    return (
      <CheckPage key={`${position} ${check}`} name={check} position={position} query={query} />
    );
  }
  return (
    <div class="page">
      <div class="bar">
        <h1>{tab.title}</h1>
        <nav class="kinds end" aria-label="What is watched">
          {TABS.map(({ name, title }) => {
            const trouble = troubles.value.find((each) => each.tab === name);
            return (
              <a
                key={name}
                href={watchedLink(name)}
                aria-current={name === tab.name ? 'page' : undefined}
              >
                {title}
                {trouble !== undefined && <TroubleCount {...trouble} />}
              </a>
            );
          })}
        </nav>
      </div>
      {asked !== null && !('hasPast' in tab) ? <OnlyNow /> : <tab.Content query={query} />}
    </div>
  );
}

function OnlyNow() {
  return (
    <Empty title="Only known for the present">
      <p>
        For that time, see the <a href={linkTo(['alerts'])}>firing and pending alerts</a>, the{' '}
        <a href={watchedLink('rules')}>rules</a>, the <a href={watchedLink('series')}>series</a> and
        the <a href={linkTo(['cluster'], { show: 'file' })}>configuration</a>.
      </p>
      <a class="button plain" href={pastUrl(null)}>
        Show it as it is now
      </a>
    </Empty>
  );
}
