/** What the views with tabs share: the heading with the tabs, and the way into the editor. */

import type { ComponentChildren } from 'preact';
import { useEffect } from 'preact/hooks';
import type { DefinitionKind } from '#service/api/definitions.ts';
import { ButtonLink } from '../../components/button.tsx';
import { lazy } from '../../components/lazy.tsx';
import { Empty } from '../../components/notices.tsx';
import { TroubleCount } from '../../components/trouble-count.tsx';
import { combineTroubles, troubles, watchedLink } from '../../core/attention.ts';
import { useKeys } from '../../core/keys.ts';
import { pastUrl } from '../../core/past.ts';
import { go, linkTo } from '../../core/router.ts';
import './list/list.css';
import { editLink, isKind, KINDS, teamLink, teamToReturnTo } from './kinds.ts';
import { TABS } from './tabs.ts';

const Editor = lazy(async () => (await import('./editor/editor.tsx')).Editor);

/** Returns the editor that the URL asks for with `edit=KIND`, or null if it asks for none. */
export function editorOf(query: URLSearchParams) {
  const kind = query.get('edit');
  return isKind(kind) ? <Editor key={query.toString()} kind={kind} query={query} /> : null;
}

/** On a phone, the single tab Advanced stands for these tabs until one of them is open. */
const ADVANCED_TABS = new Set(['schedules', 'escalations', 'subscriptions']);

interface SectionHeadProps {
  readonly view: keyof typeof TABS;
  /** The name of the current tab. */
  readonly tab: string;
  /** What stands beside the heading, such as the main button of the tab. */
  readonly children?: ComponentChildren;
}

export function SectionHead({ children, tab, view }: SectionHeadProps) {
  const current = TABS[view].find(({ name }) => name === tab);
  const heading = current?.heading ?? current?.title ?? view;
  const isFolded = view === 'On call' && !ADVANCED_TABS.has(tab);
  const team = teamToReturnTo();
  useEffect(() => {
    document.title = `${heading} · Tocsin`;
  }, [heading]);
  return (
    <>
      {team !== null && (
        <a class="way-back" href={teamLink(team)}>
          ← Team <bdi>{team}</bdi>
        </a>
      )}
      <div class="bar heading">
        <h1>{heading}</h1>
        {children}
      </div>
      <nav class={isFolded ? 'kinds folded' : 'kinds'} aria-label={view}>
        {TABS[view].map(({ link, name, title }) => (
          <a
            key={name}
            href={link}
            class={ADVANCED_TABS.has(name) ? 'advanced' : undefined}
            aria-current={name === tab ? 'page' : undefined}
            onClick={() => scrollTo({ top: 0 })}
          >
            {title}
            <TroubleCount
              {...combineTroubles(troubles.value.filter((each) => each.tab === name))}
            />
          </a>
        ))}
        {isFolded && (
          <a class="unfold" href={watchedLink('schedules')}>
            Advanced
          </a>
        )}
      </nav>
    </>
  );
}

interface NewButtonProps {
  readonly kind: DefinitionKind;
  /** What the new definition starts with, as for {@link editLink}. */
  readonly start?: Readonly<Record<string, string>>;
  /** Whether the heading beside the button names the kind. If so, the button says only "New" on a phone. */
  readonly isNamedByHeading?: boolean;
}

export function NewButton({ kind, start, isNamedByHeading = true }: NewButtonProps) {
  const link = editLink(kind, start);
  const title = `New ${KINDS[kind].noun}`;
  useKeys(KINDS[kind].title, [{ keys: 'n', does: title, run: () => go(link) }]);
  return (
    <span class="end">
      <ButtonLink kind="primary" icon="plus" href={link}>
        <span>
          New<span class={isNamedByHeading ? 'noun' : undefined}> {KINDS[kind].noun}</span>
        </span>
      </ButtonLink>
    </span>
  );
}

/** Takes the place of a list of definitions on a page that shows the past. */
export function OnlyNow() {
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
