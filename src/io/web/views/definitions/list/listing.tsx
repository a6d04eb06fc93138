/**
 * The parts that all lists of definitions share: search, pagination, keyboard shortcuts, and rows that expand. All
 * their state is kept in the URL.
 */

import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import { Button } from '../../../components/button.tsx';
import { Icon } from '../../../components/icon.tsx';
import { Empty, Loading, Problem } from '../../../components/notices.tsx';
import type { Owned } from '../../../components/teams/by-team.tsx';
import {
  myTeams,
  MyTeamsSwitch,
  showAllTeams,
  showsOnlyMyTeams,
} from '../../../components/teams/my-teams.tsx';
import type { Data } from '../../../core/data.ts';
import { useKeys } from '../../../core/keys.ts';
import { plainText } from '../../../core/plain-text.ts';
import { route, setQuery } from '../../../core/router.ts';
import './list.css';

export interface TabProps {
  readonly query: URLSearchParams;
}

const PAGE_ROWS = 50;

interface ListingProps<Item> extends TabProps {
  /** The plural noun for the items, such as `checks`. */
  readonly noun: string;
  readonly data: Pick<Data<unknown>, 'problem' | 'refresh'>;
  /** The items, or null before the first answer. */
  readonly items: readonly Item[] | null;
  /** Returns the sort rank of an item. Lower ranks come first, and equal ranks keep their order. */
  readonly rankOf: (item: Item) => number;
  readonly textOf: (item: Item) => string;
  /** Returns the counts that are shown next to the search field. Empty strings are omitted. */
  readonly summary: (items: readonly Item[]) => readonly string[];
  /** Explains what the list is for. It is shown while the list is empty. */
  readonly none: ComponentChildren;
  /** Renders the items of one page. */
  readonly children: (items: readonly Item[]) => ComponentChildren;
}

export function Listing<Item>(props: ListingProps<Item>) {
  const { children, data, items, none, noun, query, rankOf, summary, textOf } = props;
  const search = query.get('q') ?? '';
  const sorted = useMemo(
    () =>
      (items ?? [])
        .map((item) => ({ item, rank: rankOf(item), text: '' }))
        .sort((a, b) => a.rank - b.rank),
    [items],
  );
  const mark = query.get('mark');
  const mine = showsOnlyMyTeams() ? myTeams() : null;
  const linked = [mark, query.get('open')];
  const found = useMemo(() => {
    const words = plainText(search).split(/\s+/).filter(Boolean);
    return sorted
      .filter(({ item }) => {
        // An item without a team is never hidden, and neither is the item that a link has led to.
        const { name = '', team } = item as Partial<Owned>;
        return mine === null || team === undefined || mine.includes(team) || linked.includes(name);
      })
      .filter((row) =>
        words.every((word) => (row.text ||= plainText(textOf(row.item))).includes(word)),
      )
      .map(({ item }) => item);
  }, [sorted, search, mine && [...mine, ...linked].join('\n')]);
  // The list opens at the page of the marked item.
  const marked =
    mark === null ? -1 : found.findIndex((item) => (item as { name?: string }).name === mark);
  const offset =
    marked >= 0
      ? marked - (marked % PAGE_ROWS)
      : Math.min(offsetOf(query, PAGE_ROWS), lastOffset(found.length, PAGE_ROWS));
  const problem = <Problem message={data.problem} onRetry={data.refresh} />;
  if (items === null) return data.problem === null ? <Loading /> : problem;
  if (items.length === 0) {
    return (
      <>
        {problem}
        <Empty title={`No ${noun}`}>
          <p>{none}</p>
        </Empty>
      </>
    );
  }
  return (
    <>
      <div class="bar">
        <Search name={`Search ${noun}`} text={search} />
        {items.some((item) => (item as Partial<Owned>).team !== undefined) && <MyTeamsSwitch />}
        <p class="soft">{summary(found).filter(Boolean).join(' · ')}</p>
      </div>
      {problem}
      {found.length === 0 ? (
        <NoneFound noun={noun} />
      ) : (
        children(found.slice(offset, offset + PAGE_ROWS))
      )}
      <Pager count={found.length} offset={offset} size={PAGE_ROWS} />
    </>
  );
}

/** Counts the items that satisfy `is`, and returns a phrase such as `3 firing`. Returns '' if there are none. */
export function countPhrase<Item>(
  items: readonly Item[],
  words: string,
  is: (item: Item) => boolean,
): string {
  const count = items.filter(is).length;
  return count === 0 ? '' : `${count.toLocaleString('en')} ${words}`;
}

export function NoneFound({ noun }: { readonly noun: string }) {
  return (
    <Empty title={`No ${noun} found`}>
      <Button
        onClick={() => {
          showAllTeams();
          setQuery({ q: null, page: null });
        }}
      >
        Show all
      </Button>
    </Empty>
  );
}

interface SearchProps {
  readonly name: string;
  readonly text: string;
  readonly placeholder?: string;
}

/**
 * The search field, which edits the URL parameter `q`. It also registers the keyboard shortcuts for the list below it.
 */
export function Search({ name, placeholder = name, text }: SearchProps) {
  const field = useRef<HTMLInputElement>(null);
  useKeys('List', [
    { keys: '/', does: 'Search', run: () => field.current?.focus() },
    { keys: 'j', does: 'Next', run: () => move(1) },
    { keys: 'k', does: 'Previous', run: () => move(-1) },
    {
      keys: 'o',
      does: 'Open or close',
      run: () => document.querySelector<HTMLElement>('.opener:focus')?.click(),
    },
  ]);
  return (
    <label class="search">
      <Icon name="search" />
      <span class="hidden-text">{name}</span>
      <input
        ref={field}
        type="search"
        placeholder={placeholder}
        autocapitalize="off"
        spellcheck={false}
        value={text}
        onInput={({ currentTarget }) =>
          setQuery({ q: currentTarget.value, page: null, mark: null }, { replace: true })
        }
        onKeyDown={(event) => {
          if (event.key !== 'Escape') return;
          // By default, the browser would also clear a search field on Escape.
          event.preventDefault();
          event.currentTarget.blur();
        }}
      />
    </label>
  );
}

function move(step: number): void {
  const all = [...document.querySelectorAll<HTMLElement>('.opener, .worded .tools > :last-child')];
  const at = all.findIndex((each) => each.closest('li')?.contains(document.activeElement));
  all[at < 0 ? 0 : at + step]?.focus();
}

export function offsetOf(query: URLSearchParams, size: number): number {
  const page = Number(query.get('page'));
  return Number.isSafeInteger(page) && page > 1 ? (page - 1) * size : 0;
}

function lastOffset(count: number, size: number): number {
  return Math.max(0, Math.ceil(count / size) - 1) * size;
}

interface PagerProps {
  readonly count: number;
  readonly offset: number;
  readonly size: number;
  readonly offsetMax?: number;
}

export function Pager({ count, offset, offsetMax = Infinity, size }: PagerProps) {
  if (count <= size) return null;
  const turn = (to: number): void => {
    setQuery({ page: to <= 0 ? null : String(to / size + 1), mark: null });
    scrollTo({ top: 0 });
  };
  const [from, to, all] = [offset + 1, Math.min(count, offset + size), count].map((each) =>
    each.toLocaleString('en'),
  );
  return (
    <nav class="pager" aria-label="Pages">
      <Button disabled={offset === 0} onClick={() => turn(offset - size)}>
        Previous
      </Button>
      <span class="soft" role="status">
        {from} to {to} of {all}
      </span>
      <Button
        disabled={offset + size >= count || offset >= offsetMax}
        onClick={() => turn(offset + size)}
      >
        Next
      </Button>
    </nav>
  );
}

interface ListItemProps {
  /** The item is marked while the URL parameter `mark` has this value, as it has after the item was saved. */
  readonly id: string;
  readonly isBad?: boolean;
  readonly children: ComponentChildren;
}

/** An item of a list. A marked item is highlighted, and is scrolled into view. */
export function ListItem({ children, id, isBad = false }: ListItemProps) {
  const item = useRef<HTMLLIElement>(null);
  const isMarked = route.value.query.get('mark') === id;
  useLayoutEffect(() => {
    if (isMarked) item.current?.scrollIntoView({ block: 'nearest' });
  }, [isMarked]);
  return (
    <li ref={item} class={isBad ? 'troubled' : undefined} aria-current={isMarked || undefined}>
      {children}
    </li>
  );
}

interface EntryProps {
  /** The value of the URL parameter `open` while this entry is expanded. */
  readonly id: string;
  /** Whether this is the only entry. It is then expanded unless the URL has an `open` parameter. */
  readonly isOnly?: boolean;
  readonly isBad?: boolean;
  /** The content of the collapsed line, such as the state and the name. */
  readonly line: ComponentChildren;
  readonly children: ComponentChildren;
}

/** A list entry that expands to show its details. */
export function Entry({ children, id, isBad = false, isOnly = false, line }: EntryProps) {
  const open = route.value.query.get('open');
  const isOpen = open === null ? isOnly : open === id;
  // To collapse the only entry, `open` must name something else. No entry has a space as its id.
  const closed = isOnly ? ' ' : null;
  return (
    <ListItem id={id} isBad={isBad}>
      <button
        type="button"
        class="opener"
        aria-expanded={isOpen}
        onClick={() => setQuery({ open: isOpen ? closed : id }, { replace: true })}
      >
        {line}
        <Icon name={isOpen ? 'up' : 'down'} />
      </button>
      {isOpen && <div class="opened">{children}</div>}
    </ListItem>
  );
}
