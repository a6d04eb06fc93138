/**
 * The navigation between the views, and the tools that belong to no view. A wide screen has both in its header. A phone
 * has a bar with what the person on call needs, and everything else under More.
 */

import { Button, ButtonLink } from './components/button.tsx';
import { Dialog } from './components/dialog.tsx';
import { Icon } from './components/icon.tsx';
import { TroubleCount, type TroubleCountProps } from './components/trouble-count.tsx';
import { signedInName } from './core/access.ts';
import { combineTroubles, failedReloads, troubles, useAttention } from './core/attention.ts';
import { counted } from './core/counted.ts';
import { credentials } from './core/credentials.ts';
import { openDialog } from './core/dialogs.ts';
import { applied, connection } from './core/live.ts';
import { pastPoint } from './core/past.ts';
import { linkTo } from './core/router.ts';
import { theme, zone } from './core/settings.ts';
import { zoneName } from './core/time.ts';
import { usePhone } from './core/use-phone.ts';
import { VIEWS } from './views.ts';

export const opener = (dialog: typeof openDialog.value) => () => (openDialog.value = dialog);

const TABS = VIEWS.filter(({ tab }) => tab === undefined);
const PHONE_TABS = TABS.filter(({ name }) => name === 'alerts' || name === 'on-call');
const MORE_TABS = TABS.filter((view) => !PHONE_TABS.includes(view));

/** `current` is the name of the view's tab. `isMe` says that the view On call shows its page Me. */
export function Header({ current, isMe }: { readonly current: string; readonly isMe: boolean }) {
  useAttention();
  const isPhone = usePhone();
  const marked = isPhone && isMe ? null : current;
  const linksTo = (views: typeof VIEWS) =>
    views.map(({ name, title }) => (
      <a key={name} href={linkTo([name])} aria-current={name === marked ? 'page' : undefined}>
        <Icon name={name} />
        {title}
        {name in BADGES && <Badge views={[name]} />}
      </a>
    ));
  if (!isPhone)
    return (
      <header class="header">
        <a class="brand" href={linkTo(['alerts'])}>
          <Icon name="alerts" />
          Tocsin
        </a>
        <nav class="tabs" aria-label="Views">
          {linksTo(TABS)}
        </nav>
        <Tools isPhone={false} />
      </header>
    );
  const isUnderMore = PHONE_TABS.every(({ name }) => name !== current);
  return (
    <>
      <nav class="tabs" aria-label="Views">
        {linksTo(PHONE_TABS)}
        <a href={linkTo(['on-call'], { show: 'me' })} aria-current={isMe ? 'page' : undefined}>
          <Icon name="person" />
          Me
        </a>
        <button
          type="button"
          aria-haspopup="dialog"
          aria-current={isUnderMore || undefined}
          onClick={opener('more')}
        >
          <Icon name="list" />
          More
          <Badge views={Object.keys(BADGES)} />
        </button>
      </nav>
      {openDialog.value === 'more' && (
        <Dialog title="More" isMenu onClose={opener(null)}>
          <nav aria-label="More views">{linksTo(MORE_TABS)}</nav>
          <Tools isPhone />
        </Dialog>
      )}
    </>
  );
}

/** The header shows most tools as icons. A phone has no tooltips, so it labels each tool. */
function Tools({ isPhone }: { readonly isPhone: boolean }) {
  const user = credentials.value === 'good' ? signedInName() : null;
  const zoneText = zoneName().replaceAll('_', ' ');
  const labelled = (name: string, inHeader?: preact.ComponentChild) =>
    ({ kind: 'quiet', name, children: isPhone ? name : inHeader }) as const;
  return (
    <div class="tools">
      {pastPoint === null && <ConnectionStatus isPhone={isPhone} />}
      <span class="finder">
        <Button
          icon="search"
          {...labelled(
            isPhone ? 'Search' : 'Search Ctrl+K',
            <span>
              Search <kbd>Ctrl+K</kbd>
            </span>,
          )}
          onClick={opener('palette')}
        />
      </span>
      <Button icon="history" {...labelled('Look at the past')} onClick={opener('past')} />
      <Button
        {...(isPhone && { icon: 'pending' })}
        {...labelled(
          `Times are in ${zoneText}`,
          <span class="zone">{zoneText.replace(/.*\//, '')}</span>,
        )}
        onClick={() => (zone.value = zone.value === 'utc' ? 'local' : 'utc')}
      />
      <Button
        icon={THEME_ICONS[theme.value]}
        {...labelled(`Colours: ${theme.value}`)}
        onClick={() => (theme.value = NEXT_THEME[theme.value])}
      />
      <ButtonLink icon="manual" {...labelled('Manual')} href={linkTo(['manual'])} />
      <span class="for-keys">
        <Button icon="keyboard" {...labelled('Keyboard')} onClick={opener('keys')} />
      </span>
      {user !== null && (
        <span class="account">
          <Button
            icon="person"
            {...labelled(`Signed in as ${user}`, <bdi>{user}</bdi>)}
            onClick={opener('account')}
          />
        </span>
      )}
    </div>
  );
}

const THEME_ICONS = { auto: 'auto', light: 'sun', dark: 'moon' } as const;
const NEXT_THEME = { auto: 'dark', dark: 'light', light: 'auto' } as const;

/** For each view that has a badge, counts the problems that raise no alert. The user must notice them from any view. */
const BADGES: Readonly<Record<string, () => TroubleCountProps>> = {
  notifications: () => {
    const count = applied.value?.failing ?? 0;
    return { count, isUrgent: true, words: counted(count, 'channel fails', 'channels fail') };
  },
  checks: () => combineTroubles(troubles.value),
  cluster: () => ({ count: failedReloads.value, words: 'a reload has failed' }),
};

/** Adds up the problems of these views. */
function Badge({ views }: { readonly views: readonly string[] }) {
  const found = views.flatMap((name) => BADGES[name]?.() ?? []).filter(({ count }) => count > 0);
  return (
    <TroubleCount {...combineTroubles(found)} isUrgent={found.some((each) => each.isUrgent)} />
  );
}

/** Shows which member this page is connected to, and whether that member still answers. */
function ConnectionStatus({ isPhone }: { readonly isPhone: boolean }) {
  const isBroken = connection.value === 'broken';
  const member = applied.value?.member ?? location.host;
  const trouble = credentials.value === 'good' ? 'no answer' : 'signed out';
  return (
    <span class={isBroken ? 'reading broken' : 'reading'} title={`This page reads ${member}`}>
      <span class="dot" aria-hidden="true" />
      <span class="words">{isBroken ? trouble : isPhone ? `Connected to ${member}` : member}</span>
    </span>
  );
}
