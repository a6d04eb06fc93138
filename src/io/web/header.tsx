/** The navigation between the views, and the tools that belong to no view. */

import { Button, ButtonLink } from './components/button.tsx';
import { Icon } from './components/icon.tsx';
import { lazy } from './components/lazy.tsx';
import { TroubleCount } from './components/trouble-count.tsx';
import { access } from './core/access.ts';
import { combineTroubles, failedReloads, troubles, useAttention } from './core/attention.ts';
import { counted } from './core/counted.ts';
import { credentials } from './core/credentials.ts';
import { openDialog } from './core/dialogs.ts';
import { applied, connection } from './core/live.ts';
import { pastPoint } from './core/past.ts';
import { linkTo } from './core/router.ts';
import { theme, zone } from './core/settings.ts';
import { zoneName } from './core/time.ts';
import { VIEWS } from './views.ts';

const Account = lazy(async () => (await import('./components/account/account.tsx')).Account);

export const opener = (dialog: typeof openDialog.value) => () => (openDialog.value = dialog);

export function Header({ current }: { readonly current: string }) {
  return (
    <header class="header">
      <a class="brand" href={linkTo(['alerts'])}>
        <Icon name="alerts" />
        <span>Tocsin</span>
      </a>
      <nav class="tabs" aria-label="Views">
        {VIEWS.filter(({ tab }) => tab === undefined).map(({ name, title }) => (
          <a key={name} href={linkTo([name])} aria-current={name === current ? 'page' : undefined}>
            <Icon name={name} />
            {title}
            {name === 'checks' && <ProblemsBadge />}
            {name === 'notifications' && <FailingBadge />}
            {name === 'cluster' && (
              <TroubleCount count={failedReloads.value} words="a reload has failed" />
            )}
          </a>
        ))}
      </nav>
      <div class="tools">
        {pastPoint === null && <ConnectionStatus />}
        <span class="finder">
          <Button kind="quiet" icon="search" name="Search Ctrl+K" onClick={opener('palette')}>
            <span>Search</span> <kbd>Ctrl+K</kbd>
          </Button>
        </span>
        <Button kind="quiet" icon="history" name="Look at the past" onClick={opener('past')} />
        <Button
          kind="quiet"
          onClick={() => (zone.value = zone.value === 'utc' ? 'local' : 'utc')}
          name={`Times are in ${zoneName().replaceAll('_', ' ')}`}
        >
          <span class="zone">{zoneName().replace(/.*\//, '').replaceAll('_', ' ')}</span>
        </Button>
        <Button
          kind="quiet"
          icon={THEME_ICONS[theme.value]}
          name={`Colours: ${theme.value}`}
          onClick={() => (theme.value = NEXT_THEME[theme.value])}
        />
        <ButtonLink kind="quiet" icon="manual" name="Manual" href={linkTo(['manual'])} />
        <span class="for-keys">
          <Button kind="quiet" icon="keyboard" name="Keyboard" onClick={opener('keys')} />
        </span>
        {access.value?.signedIn !== undefined && <Account />}
      </div>
    </header>
  );
}

const THEME_ICONS = { auto: 'auto', light: 'sun', dark: 'moon' } as const;
const NEXT_THEME = { auto: 'dark', dark: 'light', light: 'auto' } as const;

/** The badge on the Notifications tab. It counts failing receivers, which the user must notice from any view. */
function FailingBadge() {
  const count = applied.value?.failing ?? 0;
  return (
    <TroubleCount isUrgent count={count} words={counted(count, 'channel fails', 'channels fail')} />
  );
}

/** The badge on the Checks tab. It counts problems that raise no alert, such as a check that matches no series. */
function ProblemsBadge() {
  useAttention();
  return <TroubleCount {...combineTroubles(troubles.value)} />;
}

/** Shows which member this page is connected to, and whether that member still answers. */
function ConnectionStatus() {
  const isBroken = connection.value === 'broken';
  const member = applied.value?.member ?? location.host;
  const trouble = credentials.value === 'good' ? 'no answer' : 'signed out';
  return (
    <span class={isBroken ? 'reading broken' : 'reading'} title={`This page reads ${member}`}>
      <span class="dot" aria-hidden="true" />
      <span class="words">{isBroken ? trouble : member}</span>
    </span>
  );
}
