/**
 * The manual: `#/manual` is the table of contents, `#/manual/PAGE?section=ANCHOR` is a page, and `#/manual?q=TEXT` is a
 * search.
 */

import { useLayoutEffect, useRef } from 'preact/hooks';
import { ButtonLink } from '../../components/button.tsx';
import { Icon } from '../../components/icon.tsx';
import { lazy } from '../../components/lazy.tsx';
import { useKeys } from '../../core/keys.ts';
import { go, linkTo, type Route } from '../../core/router.ts';
import { Article } from './article.tsx';
import { Contents, PageList } from './contents.tsx';
import './manual.css';

// A reader who follows a link to a page needs no search library.
const Results = lazy(async () => (await import('./results.tsx')).Results);

export function Manual({ path, query }: Route) {
  // Messages of the program name a page by its file, such as `docs/guides/security.md`.
  const name = path.join('/').replace(/^docs\/(guides\/|reference\/)?|\.md$/g, '');
  const typed = name === '' ? (query.get('q') ?? '') : '';
  const isSearch = typed.trim() !== '';
  useLayoutEffect(() => {
    if (name === '') scrollTo(0, 0);
  }, [name, typed]);
  return (
    <div class={name === '' ? 'manual' : 'manual with-page'}>
      <div class="bar">
        <ButtonLink kind="quiet" icon="manual" href={linkTo(['manual'])}>
          Manual
        </ButtonLink>
        <SearchField typed={typed} />
      </div>
      {name !== '' && <PageList current={name} />}
      {name !== '' && <Article name={name} section={query.get('section')} />}
      {name === '' && (isSearch ? <Results query={typed} /> : <Contents />)}
    </div>
  );
}

function SearchField({ typed }: { readonly typed: string }) {
  const field = useRef<HTMLInputElement>(null);
  useKeys('Manual', [{ keys: '/', does: 'Search the manual', run: () => field.current?.select() }]);
  return (
    <label class="search">
      <Icon name="search" />
      <input
        ref={field}
        type="search"
        aria-label="Search the manual"
        placeholder="Key, flag or question"
        autocapitalize="off"
        spellcheck={false}
        value={typed}
        onInput={({ currentTarget: { value } }) =>
          // A whole search is one entry in the browser's history.
          go(linkTo(['manual'], value === '' ? {} : { q: value }), { replace: typed !== '' })
        }
        onKeyDown={({ key }) => {
          if (key === 'Enter') document.querySelector<HTMLElement>('.manual-results li a')?.focus();
        }}
      />
    </label>
  );
}
