/** Collects the lines of the banner. The Alerts view has more lines than the other views. */

import { useEffect, useState } from 'preact/hooks';
import { formerNameLines } from './components/account/identity.tsx';
import { SignedOutBanner } from './components/account/signed-out.tsx';
import { BannerLines, StaleBanner, type BannerLine } from './components/banner-lines.tsx';
import { sampleLines, useSetupLines } from './components/setup-banner.tsx';
import { memberLines, ownTroubleLines } from './components/trouble-banners.tsx';
import { downConnections, reachingNobody, unreachable } from './core/attention.ts';
import { credentials } from './core/credentials.ts';
import { applied, connection, lastHeard } from './core/live.ts';
import { hasAnswered } from './core/request.ts';
import { now, spanText } from './core/time.ts';

/** `view` is the name of the current view. */
export function Banner({ view }: { readonly view: string }) {
  const isAlerts = view === 'alerts';
  // Among lines of the same tone, the lines that cost the most pages come first.
  const lines = [
    ...ownTroubleLines(),
    ...useSetupLines(view),
    ...useLazyLines(
      reachingNobody.value !== undefined,
      async () => (await import('./components/nobody-banner.tsx')).nobodyLines,
    ),
    ...useLazyLines(
      isAlerts && unreachable.value !== undefined,
      async () => (await import('./components/notifications/unreachable.tsx')).unreachableLines,
    ),
    ...useLazyLines(
      isAlerts && hasAnswered.value,
      async () => (await import('./views/alerts/after-rows.ts')).warningLines,
    ),
    ...useLazyLines(
      isAlerts && downConnections.value.length > 0,
      async () => (await import('./views/alerts/down-connections.tsx')).downConnectionLines,
    ),
    ...memberLines(),
    ...formerNameLines(),
    ...useLazyLines(
      applied.value?.shard !== undefined,
      async () => (await import('./components/shard-banner.tsx')).shardLines,
    ),
    ...sampleLines(),
  ];
  if (credentials.value !== 'good') return <SignedOutBanner />;
  if (connection.value !== 'broken') return <BannerLines lines={lines} />;
  const heard = lastHeard.value;
  const age = heard === 0 ? '' : ` What you see is ${spanText(now.value - heard)} old.`;
  return (
    <StaleBanner>The server does not answer.{age} This page connects again by itself.</StaleBanner>
  );
}

type LinesOf = () => readonly BannerLine[];

/** Returns lines whose code is loaded only once `isNeeded` is true, which keeps that code out of the first load. */
function useLazyLines(isNeeded: boolean, load: () => Promise<LinesOf>): readonly BannerLine[] {
  const [linesOf, setLinesOf] = useState<LinesOf | null>(null);
  useEffect(() => {
    if (!isNeeded) return;
    const text = 'A warning could not be loaded: reload the page.';
    void load()
      .catch((): LinesOf => () => [{ key: text, tone: 'bad', text }])
      .then((loaded) => setLinesOf(() => loaded));
  }, [isNeeded]);
  return isNeeded && linesOf !== null ? linesOf() : [];
}
