/**
 * The input field for searching and filtering a list. Plain words search all text as they are typed. Typing
 * `name="value"` and Enter adds a filter, also beside words. Names and values are completed from the existing alerts.
 */

import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { faultOf, filterText, isSame, parseFilters, type Filter } from '../core/filters.ts';
import { useKeys } from '../core/keys.ts';
import { mostFrequent, type Counts } from '../core/lists.ts';
import { Icon } from './icon.tsx';

interface FilterBarProps {
  readonly filters: readonly Filter[];
  /** The words of the full-text search. */
  readonly text: string;
  readonly onChange: (filters: readonly Filter[], text: string) => void;
  /** The values that occur for each label name, with their counts. They are used for completion. */
  readonly known: ReadonlyMap<string, Counts>;
  /** Why the filters cannot be applied, or null if they can. */
  readonly problem: string | null;
  /** The text of the filter that the server has rejected. Its chip is highlighted. */
  readonly refusedFilter: string | undefined;
  readonly placeholder: string;
}

/** Matches a filter that is being typed at the end of the input. */
const PARTIAL = /(?<!\S)(@?[^\s"'=!~]+)\s*(=~|!~|!=|=)\s*"?([^"]*)$/;
/** Matches each part of the input that is a filter, or the beginning of one. All other parts are search text. */
const LIKE_FILTER =
  /\{.*\}|\{.*|(?:"[^"]*"|[^\s=!]*)\s*(?:[=!]~|!?=)\s*(?:"(?:[^"\\]|\\.)*"?|\S*),?|(?<!\S)@\S*/g;
const OFFERED_MAX = 8;

export function FilterBar({
  filters,
  text,
  onChange,
  known,
  problem,
  refusedFilter,
  placeholder,
}: FilterBarProps) {
  const input = useRef<HTMLInputElement>(null);
  const [typed, setTyped] = useState(text);
  const [chosen, setChosen] = useState(-1);
  const [isOpen, setOpen] = useState(false);
  /** Why the typed text could not be parsed as a filter. */
  const [fault, setFault] = useState<string | null>(null);
  const list = useId();
  const hint = useId();
  useKeys('Filter', [{ keys: '/', does: 'Filter', run: () => input.current?.focus() }]);
  // Update the field when the search text changes from outside, through a link or the browser's history.
  useLayoutEffect(() => setTyped((now) => (searchIn(now) === text ? now : text)), [text]);

  const offers = isOpen ? offersFor(typed, known) : [];
  const change = (value: string): void => {
    setTyped(value);
    setChosen(-1);
    setOpen(true);
    setFault(null);
    const search = searchIn(value);
    if (search !== text) onChange(filters, search);
  };
  const add = (value: string): void => {
    const parts = value.match(LIKE_FILTER) ?? [];
    const list = parts.map((part) => part.replace(/^\{(.*)\}$|,$/, '$1')).join(', ');
    const parsed = parseFilters(list);
    if (!parsed.ok) {
      setFault(parsed.message);
      input.current?.setSelectionRange(value.lastIndexOf(list.slice(parsed.at)), value.length);
      return;
    }
    // The search for the words is already running.
    if (parsed.filters.length === 0) return;
    const added = parsed.filters.filter((each) => !filters.some((other) => isSame(each, other)));
    const words = searchIn(value);
    setTyped(words);
    setChosen(-1);
    setOpen(false);
    onChange([...filters, ...added], words);
  };
  const take = (offer: string): void => {
    if (offer.endsWith('=')) change(offer);
    else add(PARTIAL.test(typed) ? typed.replace(PARTIAL, () => offer) : offer);
    input.current?.focus();
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const last = filters.at(-1);
    if (event.key === 'ArrowDown' || event.key === 'ArrowUp') {
      if (offers.length === 0) return;
      const step = event.key === 'ArrowDown' ? 1 : -1;
      setChosen((chosen + step + offers.length) % offers.length);
    } else if (event.key === 'Enter') {
      const offer = offers[chosen];
      if (offer === undefined) add(typed);
      else take(offer);
    } else if (event.key === 'Escape') {
      if (isOpen && offers.length > 0) setOpen(false);
      else input.current?.blur();
    } else if (event.key === 'Backspace' && typed === '' && last !== undefined) {
      onChange(filters.slice(0, -1), '');
      setTyped(filterText(last));
    } else return;
    event.preventDefault();
  };
  const wrong = fault ?? problem;
  const isBlamed = (filter: Filter): boolean =>
    problem !== null && (filterText(filter) === refusedFilter || faultOf(filter) === problem);
  return (
    <search class="filter-bar">
      <Icon name="search" />
      {filters.map((filter) => (
        <button
          key={filterText(filter)}
          type="button"
          class={isBlamed(filter) ? 'label chosen wrong' : 'label chosen'}
          aria-label={`Remove the filter ${filterText(filter)}`}
          onClick={() =>
            onChange(
              filters.filter((each) => each !== filter),
              text,
            )
          }
        >
          <span class="name">
            {filter.name}
            {filter.operator}
          </span>
          <bdi>{filter.value}</bdi>
          <Icon name="cross" />
        </button>
      ))}
      <input
        ref={input}
        type="text"
        role="combobox"
        aria-label="Filter"
        aria-expanded={offers.length > 0}
        aria-controls={list}
        aria-activedescendant={chosen < 0 ? undefined : `${list}-${chosen}`}
        aria-describedby={wrong === null ? undefined : hint}
        aria-invalid={wrong !== null}
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
        placeholder={filters.length === 0 ? placeholder : ''}
        value={typed}
        onInput={(event) => change(event.currentTarget.value)}
        onKeyDown={onKeyDown}
        onFocus={() => setOpen(true)}
        onBlur={() => setOpen(false)}
      />
      <ul id={list} role="listbox" aria-label="Filters to choose from" hidden={offers.length === 0}>
        {offers.map((offer, index) => (
          <li
            key={offer}
            id={`${list}-${index}`}
            role="option"
            aria-selected={index === chosen}
            onPointerDown={(event) => {
              // This keeps the focus in the field.
              event.preventDefault();
              take(offer);
            }}
          >
            {offer}
          </li>
        ))}
      </ul>
      {wrong !== null && (
        <p id={hint} class="filter-problem" role="alert">
          {wrong}
        </p>
      )}
    </search>
  );
}

/** Returns the input without its filters. A filter is not searched for, even while it is incomplete. */
function searchIn(typed: string): string {
  const words = typed.replace(LIKE_FILTER, '');
  return words === typed ? typed : words.trim();
}

function offersFor(typed: string, known: ReadonlyMap<string, Counts>): readonly string[] {
  const [, name = '', operator = '=', begun = ''] = PARTIAL.exec(typed) ?? [];
  if (name !== '') {
    return mostFrequent(known.get(name) ?? new Map(), OFFERED_MAX, containing(begun)).map(
      ([value]) => filterText({ name, operator: operator as Filter['operator'], value }),
    );
  }
  const word = typed.trim();
  if (word === '') return [];
  const names = [...known.keys()].filter(containing(word)).map((each) => `${each}=`);
  const pairs: string[] = [];
  for (const [each, values] of known) {
    const found = mostFrequent(values, 1, containing(word))[0]?.[0];
    if (found !== undefined) pairs.push(filterText({ name: each, operator: '=', value: found }));
  }
  return [...names, ...pairs].slice(0, OFFERED_MAX);
}

function containing(part: string): (whole: string) => boolean {
  const lower = part.toLowerCase();
  return (whole) => whole.toLowerCase().includes(lower);
}
