/**
 * The frame of the web interface: the navigation, the banners about the connection and the cluster, and the view that
 * the URL selects.
 */

import type { ComponentType } from 'preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { Identity } from './components/account/identity.tsx';
import { SignedOutBanner, SignedOutPage } from './components/account/signed-out.tsx';
import { lazy } from './components/lazy.tsx';
import { Messages } from './components/messages.tsx';
import { Loading, Problem } from './components/notices.tsx';
import { SampleBanner, SetupBanner } from './components/setup-banner.tsx';
import { TroubleBanners } from './components/trouble-banners.tsx';
import { credentials } from './core/credentials.ts';
import { closing, openDialog } from './core/dialogs.ts';
import { useKeys } from './core/keys.ts';
import { applied, connection, lastHeard } from './core/live.ts';
import { pastPoint } from './core/past.ts';
import { viewOfTab } from './core/places.ts';
import { prefetch, hasAnswered } from './core/request.ts';
import { go, linkTo, route, type Route } from './core/router.ts';
import { now, spanText } from './core/time.ts';
import { Header, opener } from './header.tsx';
import { VIEWS, type View } from './views.ts';
import { Palette } from './views/palette/palette.tsx';

// Most visits show none of these components, so their code is loaded on first use.
const Account = lazy(async () => (await import('./components/account/account.tsx')).Account);
const CloseDialog = lazy(
  async () => (await import('./components/notifications/close-dialog.tsx')).CloseDialog,
);
const KeysSheet = lazy(async () => (await import('./components/keys-sheet.tsx')).KeysSheet);
const PastBanner = lazy(async () => (await import('./components/time/time-travel.tsx')).PastBanner);
const ShardBanner = lazy(async () => (await import('./components/shard-banner.tsx')).ShardBanner);
const TravelDialog = lazy(
  async () => (await import('./components/time/time-travel.tsx')).TravelDialog,
);

/** The views that replace pages of Alertmanager's web interface and of earlier releases, so that existing links keep working. */
const REPLACING_VIEWS: Readonly<Record<string, string>> = {
  receivers: 'notifications',
  status: 'cluster',
  history: 'incidents',
  review: 'incidents',
};

function viewNameOf({ path: [first = ''], query }: Route): string {
  // All lists and editors of definitions were once below `#/checks`, and a past firing was below `#/alerts`.
  if (first === 'checks') return viewOfTab(query.get('edit') ?? query.get('show'));
  if (first === 'alerts' && query.has('to')) return 'incidents';
  return REPLACING_VIEWS[first] ?? first;
}

export function App() {
  const { path, query } = route.value;
  const name = viewNameOf(route.value);
  const view = VIEWS.find((each) => each.name === name) ?? VIEWS[0];
  useKeys('Everywhere', [
    { keys: 'Ctrl+K', does: 'Go to anything', run: opener('palette') },
    ...VIEWS.map(({ key, name, title }) => ({
      keys: `g ${key ?? name[0]}`,
      does: `Go to ${title}`,
      run: () => go(linkTo([name])),
    })),
    { keys: 't', does: 'Look at the past', run: opener('past') },
    { keys: '?', does: 'Show this sheet', run: opener('keys') },
  ]);
  const tab = view?.tab ?? view?.name ?? '';
  const isMe = view?.name === 'on-call' && query.get('show') === 'me';
  // Each key that is typed into a search changes the route, but not the header.
  const header = useMemo(() => <Header current={tab} isMe={isMe} />, [tab, isMe]);
  if (view === undefined) return null;
  if (name === 'invitation' || (credentials.value !== 'good' && !hasAnswered.value))
    return <SignedOutPage />;
  return (
    <>
      {header}
      {pastPoint !== null && <PastBanner />}
      <StaleBanner />
      <BannerIfShard />
      <SampleBanner />
      <SetupBanner view={view.name} />
      <Identity />
      <ViewOf key={view.name} view={view} path={path.slice(1)} query={query} />
      <Messages />
      {openDialog.value === 'account' && <Account onClose={opener(null)} />}
      {openDialog.value === 'keys' && <KeysSheet onClose={opener(null)} />}
      {openDialog.value === 'past' && <TravelDialog onClose={opener(null)} />}
      {openDialog.value === 'palette' && <Palette onClose={opener(null)} />}
      {closing.value !== null && <CloseDialog alerts={closing.value} />}
    </>
  );
}

/**
 * The banner that warns when the data may be outdated. It spans the whole page, because outdated data leads to wrong
 * decisions.
 */
function StaleBanner() {
  if (credentials.value !== 'good') return <SignedOutBanner />;
  if (connection.value !== 'broken') return <TroubleBanners />;
  const heard = lastHeard.value;
  const age = heard === 0 ? '' : ` What you see is ${spanText(now.value - heard)} old.`;
  return (
    <p class="stale" role="alert">
      The server does not answer.{age} This page connects again by itself.
    </p>
  );
}

/** This is a component of its own, so that an event from the server does not draw the whole page again. */
function BannerIfShard() {
  return applied.value?.shard === undefined ? null : <ShardBanner />;
}

function ViewOf({ view, ...props }: Route & { readonly view: View }) {
  const [Loaded, setLoaded] = useState<ComponentType<Route> | null>(null);
  const [hasFailed, setFailed] = useState(false);
  useEffect(() => {
    document.title = `${view.title} · Tocsin`;
    if (view.reads !== undefined && !props.query.has('filter')) prefetch(view.reads);
    view.load().then(
      (component) => setLoaded(() => component),
      () => setFailed(true),
    );
  }, [view]);
  return (
    <main>
      {hasFailed && (
        <Problem message="This part of the page could not be loaded: reload the page." />
      )}
      {Loaded === null ? !hasFailed && <Loading /> : <Loaded {...props} />}
    </main>
  );
}
