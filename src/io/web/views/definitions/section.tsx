/** What the views Checks, On call and Notifications share: the heading with the tabs, and the way into the editor. */

import type { ComponentChildren } from 'preact';
import { useEffect } from 'preact/hooks';
import type { DefinitionKind } from '../../../service/api/definitions.ts';
import { ButtonLink } from '../../components/button.tsx';
import { lazy } from '../../components/lazy.tsx';
import { Empty } from '../../components/notices.tsx';
import { TroubleCount } from '../../components/trouble-count.tsx';
import { access } from '../../core/access.ts';
import { combineTroubles, troubles, watchedLink } from '../../core/attention.ts';
import { useKeys } from '../../core/keys.ts';
import { pastUrl } from '../../core/past.ts';
import { go, linkTo } from '../../core/router.ts';
import './list/list.css';
import { editLink, isKind, KINDS } from './kinds.ts';
import { TABS } from './tabs.ts';

const Editor = lazy(async () => (await import('./editor/editor.tsx')).Editor);

/** Returns the editor that the URL asks for with `edit=KIND`, or null if it asks for none. */
export function editorOf(query: URLSearchParams) {
  const kind = query.get('edit');
  return isKind(kind) ? <Editor key={query.toString()} kind={kind} query={query} /> : null;
}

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
  const hasTeams = access.value?.teams !== undefined;
  const tabs = TABS[view].filter(({ name }) => name !== 'teams' || hasTeams || tab === name);
  useEffect(() => {
    document.title = `${heading} · Tocsin`;
  }, [heading]);
  return (
    <>
      <div class="bar heading">
        <h1>{heading}</h1>
        {children}
      </div>
      <nav class="kinds" aria-label={view}>
        {tabs.map(({ link, name, title }) => (
          <a
            key={name}
            href={link}
            aria-current={name === tab ? 'page' : undefined}
            onClick={() => scrollTo({ top: 0 })}
          >
            {title}
            <TroubleCount
              {...combineTroubles(troubles.value.filter((each) => each.tab === name))}
            />
          </a>
        ))}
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
