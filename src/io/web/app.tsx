/**
 * The frame of the web interface: the navigation, the banner, and the view that
 * the URL selects.
 */

import type { ComponentType } from 'preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { Banner } from './banner.tsx';
import { Identity } from './components/account/identity.tsx';
import { SignedOutPage } from './components/account/signed-out.tsx';
import { lazy } from './components/lazy.tsx';
import { Messages } from './components/messages.tsx';
import { Loading, Problem } from './components/notices.tsx';
import { credentials } from './core/credentials.ts';
import { closing, openDialog } from './core/dialogs.ts';
import { useKeys } from './core/keys.ts';
import { pastPoint } from './core/past.ts';
import { prefetch, hasAnswered } from './core/request.ts';
import { go, linkTo, route, type Route } from './core/router.ts';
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
const TravelDialog = lazy(
  async () => (await import('./components/time/time-travel.tsx')).TravelDialog,
);

/** The views that replace pages of Alertmanager's web interface, so that links to those pages keep working. */
const REPLACING_VIEWS: Readonly<Record<string, string>> = {
  receivers: 'notifications',
  status: 'cluster',
};

export function App() {
  const { path, query } = route.value;
  const [first = ''] = path;
  const name = REPLACING_VIEWS[first] ?? first;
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
      <Banner view={view.name} />
      <Identity />
      <ViewOf key={view.name} view={view} path={path.slice(1)} query={query} />
      <Messages />
      {openDialog.value === 'account' && <Account onClose={opener(null)} />}
      {openDialog.value === 'keys' && <KeysSheet onClose={opener(null)} />}
      {openDialog.value === 'past' && <TravelDialog onClose={opener(null)} />}
      {openDialog.value === 'palette' && <Palette onClose={opener(null)} />}
      {closing.value !== null && <CloseDialog {...closing.value} />}
    </>
  );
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
