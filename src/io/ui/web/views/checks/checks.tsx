/**
 * The Checks view. It has tabs for what is watched, such as checks and heartbeats, and for who is notified, such as
 * receivers and schedules.
 */

import { useEffect, useState } from 'preact/hooks';
import { ButtonLink } from '../../components/button.tsx';
import { Empty, Loading, Problem } from '../../components/notices.tsx';
import { TroubleCount } from '../../components/trouble-count.tsx';
import { combineTroubles, troubles, watchedLink } from '../../core/attention.ts';
import { useKeys } from '../../core/keys.ts';
import { pastPoint, pastUrl } from '../../core/past.ts';
import { go, linkTo, type Route } from '../../core/router.ts';
import { CheckList } from './check-list.tsx';
import { CheckPage } from './check-page.tsx';
import './checks.css';
import type { Editor, EditorProps } from '../definitions/editor/editor.tsx';
import { Heartbeats } from './heartbeats.tsx';
import { editLink, isKind, KINDS } from '../definitions/kinds.ts';
import { Monitors } from './monitors.tsx';
import { plainListOf } from './plain-list.tsx';
import { Rules } from './rules.tsx';
import { LIKE_PATTERN, SeriesSearch } from './series.tsx';

const WATCHED_TABS = [
  { name: 'checks', title: 'Checks', Content: CheckList },
  { name: 'heartbeats', title: 'Heartbeats', Content: Heartbeats },
  { name: 'monitors', title: 'Monitors', Content: Monitors },
  { name: 'rules', title: 'Rules', Content: Rules, hasPast: true },
  { name: 'series', title: 'Series', Content: SeriesSearch, hasPast: true },
] as const;

const NOTIFIED_TABS = (
  ['receivers', 'people', 'schedules', 'escalations', 'time_intervals'] as const
).map((name) => ({ name, title: KINDS[name].title, Content: plainListOf(name) }));

const TAB_GROUPS = [
  ['What is watched', WATCHED_TABS],
  ['Who is notified', NOTIFIED_TABS],
] as const;

const TABS = [...WATCHED_TABS, ...NOTIFIED_TABS] as const;

export function Checks({ path, query }: Route) {
  const kind = query.get('edit');
  if (isKind(kind)) return <LazyEditor key={query.toString()} kind={kind} query={query} />;
  return <Watched path={path} query={query} />;
}

function LazyEditor(props: EditorProps) {
  const [Loaded, setLoaded] = useState<typeof Editor | null>(null);
  const [hasFailed, setFailed] = useState(false);
  useEffect(() => {
    scrollTo({ top: 0 });
    import('../definitions/editor/editor.tsx').then(
      (module) => setLoaded(() => module.Editor),
      () => setFailed(true),
    );
  }, []);
  if (hasFailed) return <Problem message="The editor could not be loaded: reload the page." />;
  return Loaded === null ? <Loading /> : <Loaded {...props} />;
}

/**
 * The button that creates a definition. On the Series tab, the new check starts with the pattern that the user searched
 * for.
 */
function New({ query, tab }: { readonly tab: string; readonly query: URLSearchParams }) {
  const kind = isKind(tab) ? tab : 'checks';
  const pattern = tab === 'series' ? (query.get('q') ?? '').trim() : '';
  const link = editLink(kind, LIKE_PATTERN.test(pattern) ? { pattern } : {});
  const title = `New ${KINDS[kind].noun}`;
  useKeys('Definitions', [{ keys: 'n', does: title, run: () => go(link) }]);
  return (
    <ButtonLink kind="primary" icon="plus" href={link}>
      {title}
    </ButtonLink>
  );
}

function Watched({ path: [check], query }: Route) {
  const tab = TABS.find(({ name }) => name === query.get('show')) ?? TABS[0];
  const position = Math.max(0, Math.trunc(Number(query.get('position'))) || 0);
  useEffect(() => {
    document.title = `${check ?? tab.title} · Tocsin`;
    scrollTo({ top: 0 });
  }, [check, tab]);
  if (check !== undefined && pastPoint === null) {
    return (
      <CheckPage key={`${position} ${check}`} name={check} position={position} query={query} />
    );
  }
  return (
    <div class="page">
      <div class="bar">
        <h1>{tab.title}</h1>
        <span class="end">
          <New key={tab.name} tab={tab.name} query={query} />
        </span>
      </div>
      <div class="bar">
        {TAB_GROUPS.map(([label, tabs]) => (
          <nav key={label} class="kinds" aria-label={label}>
            {tabs.map(({ name, title }) => {
              const own = troubles.value.filter((each) => each.tab === name);
              return (
                <a
                  key={name}
                  href={watchedLink(name)}
                  aria-current={name === tab.name ? 'page' : undefined}
                >
                  {title}
                  <TroubleCount {...combineTroubles(own)} />
                </a>
              );
            })}
          </nav>
        ))}
      </div>
      {pastPoint !== null && !('hasPast' in tab) ? <OnlyNow /> : <tab.Content query={query} />}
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
