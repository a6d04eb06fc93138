/** The results of the palette. They are a list box, which the user steers from the field with the arrow keys. */

import type { RefObject } from 'preact';
import { useEffect, useId, useLayoutEffect, useMemo, useState } from 'preact/hooks';
import { Icon } from '../../components/icon.tsx';
import { Problem } from '../../components/notices.tsx';
import { go } from '../../core/router.ts';
import { ACTIONS, furtherSearches, PLACES, SOURCES } from './entries.ts';
import './palette.css';
import { search, type Entry, type Found, type Group } from './search.ts';

interface ResultsProps {
  readonly text: string;
  readonly field: RefObject<HTMLInputElement | null>;
  readonly onClose: () => void;
}

/** The groups of a source once it has answered. */
type Loaded = readonly Group[] | 'loading' | 'failed';

/** Loads each source once. The results do not follow the server afterwards, so that they stay under the user's finger. */
function useSources(): readonly Loaded[] {
  const [loaded, setLoaded] = useState<readonly Loaded[]>(SOURCES.map(() => 'loading'));
  useEffect(() => {
    const abort = new AbortController();
    for (const [i, { load }] of SOURCES.entries()) {
      const set = (result: Loaded): void => setLoaded((before) => before.with(i, result));
      load(abort.signal).then(set, () => set('failed'));
    }
    return () => abort.abort();
  }, []);
  return loaded;
}

function whole(title: string, entries: readonly Entry[]): Found {
  return { title, entries, count: entries.length };
}

function resultsOf(text: string, loaded: readonly Loaded[]): readonly Found[] {
  const fixed = [whole('Views', PLACES), whole('Actions', ACTIONS)];
  if (text === '') return fixed;
  const groups = loaded.flatMap((each) => (typeof each === 'string' ? [] : each));
  return [...search([...fixed, ...groups], text), whole('Search further', furtherSearches(text))];
}

function keyOf(group: Group, { id, title }: Entry): string {
  return `${group.title}\n${id ?? title}`;
}

export function Results({ field, onClose, text }: ResultsProps) {
  const id = useId();
  const loaded = useSources();
  const found = useMemo(() => resultsOf(text.trim(), loaded), [text, loaded]);
  const options = found.flatMap((group) =>
    group.entries.map((entry) => ({ entry, key: keyOf(group, entry) })),
  );
  // The choice is kept by its key, so that a late answer of the server does not move it to another entry.
  const [chosen, setChosen] = useState({ text, key: '' });
  const active = Math.max(
    0,
    chosen.text === text ? options.findIndex(({ key }) => key === chosen.key) : 0,
  );
  const isLoading = loaded.includes('loading');
  /** The text at which Enter was pressed before anything was found. Enter then waits for the server's answers. */
  const [entered, setEntered] = useState<string | null>(null);
  const run = (entry: Entry | undefined): void => {
    onClose();
    if (typeof entry?.does === 'string') go(entry.does);
    else entry?.does();
  };
  // The browser's Back button changes the view behind the palette.
  useEffect(() => {
    addEventListener('hashchange', onClose);
    return () => removeEventListener('hashchange', onClose);
  }, []);
  useEffect(() => {
    if (entered !== text) setEntered(null);
    else if (!isLoading) run(options[active]?.entry);
  }, [entered, text, isLoading]);

  useLayoutEffect(() => {
    const input = field.current;
    const roles = {
      role: 'combobox',
      'aria-expanded': 'true',
      'aria-autocomplete': 'list',
      'aria-controls': id,
      'aria-activedescendant': `${id}-${active}`,
    };
    for (const [name, value] of Object.entries(roles)) input?.setAttribute(name, value);
    const onKey = (event: KeyboardEvent): void => {
      if ((event.ctrlKey || event.metaKey) && event.key === 'k') {
        event.preventDefault();
        onClose();
      }
      const step = { ArrowDown: 1, ArrowUp: -1, Enter: 0 }[event.key];
      if (step === undefined || event.isComposing) return;
      event.preventDefault();
      if (step !== 0)
        setChosen({ text, key: options.at((active + step) % options.length)?.key ?? '' });
      else if (isLoading && found.length === 1 && active === 0) setEntered(text);
      else run(options[active]?.entry);
    };
    input?.addEventListener('keydown', onKey);
    return () => input?.removeEventListener('keydown', onKey);
  });
  useLayoutEffect(() => {
    // The first option scrolls its whole group into view, so that the title of the group shows too.
    if (active === 0) document.getElementById(id)?.scrollTo({ top: 0 });
    else document.getElementById(`${id}-${active}`)?.scrollIntoView({ block: 'nearest' });
  }, [active, text]);

  const failed = SOURCES.filter((_, i) => loaded[i] === 'failed').map(({ name }) => name);
  const count = found.slice(0, -1).reduce((sum, group) => sum + group.count, 0);
  let position = 0;
  return (
    <>
      <div id={id} class="palette-results" role="listbox" aria-label="Results">
        {found.map((group) => (
          <div key={group.title} role="group" aria-label={group.title}>
            <p class="soft small" aria-hidden="true">
              {group.title}
              {group.count > group.entries.length &&
                ` · ${group.entries.length} of ${group.count.toLocaleString('en')}`}
            </p>
            {group.entries.map((entry) => {
              const own = position++;
              return (
                <div
                  key={keyOf(group, entry)}
                  id={`${id}-${own}`}
                  role="option"
                  aria-selected={own === active}
                  onClick={() => run(entry)}
                >
                  <Icon name={entry.icon} />
                  <bdi>{entry.title}</bdi> <bdi class="soft small">{entry.detail}</bdi>
                </div>
              );
            })}
          </div>
        ))}
      </div>
      <Problem
        message={failed.length === 0 ? null : `Could not be loaded: ${failed.join(', ')}.`}
      />
      <p class="soft small palette-status" role="status">
        {text.trim() === ''
          ? 'To act on something, begin with ack, silence, page or edit.'
          : isLoading
            ? 'Searching…'
            : `${count === 0 ? 'Nothing' : count.toLocaleString('en')} found`}
      </p>
    </>
  );
}
