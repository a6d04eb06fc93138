/** The input field for a series pattern. It offers completions, and shows how many series match. */

import { useEffect, useId, useMemo, useRef, useState } from 'preact/hooks';
import type { SeriesSearchAnswer } from '#service/api/watched.ts';
import { resource } from '../../../core/api.ts';
import { counted } from '../../../core/counted.ts';
import { read } from '../../../core/request.ts';
import { completionsOf, fragmentsOf, literalPattern } from './completions.ts';
import { FieldErrors } from './fields.tsx';
import { useAnswer } from './use-answer.ts';

interface SeriesFieldProps {
  readonly title: string;
  readonly pattern: string;
  /** The series that match the pattern, or undefined while that is not known. */
  readonly matched: SeriesSearchAnswer | undefined;
  readonly faults: readonly string[];
  readonly onChange: (pattern: string) => void;
}

const PAUSE_MS = 120;
/** The maximum number of series names that the server returns. */
const SEARCHED_MAX = 1_000;

export function SeriesField({ faults, matched, onChange, pattern, title }: SeriesFieldProps) {
  const id = useId();
  const input = useRef<HTMLInputElement>(null);
  const [isWanted, setWanted] = useState(false);
  const [active, setActive] = useState(-1);
  const path = resource('/series', {
    query: {
      search: fragmentsOf(pattern)[0],
      limit: SEARCHED_MAX,
    },
  });
  const found = useAnswer(isWanted ? path : null, PAUSE_MS, (signal) => read(path, signal)).value;
  const options = useMemo(() => completionsOf(pattern, found?.series ?? []), [pattern, found]);
  const isOpen = isWanted && options.some(({ text }) => text !== pattern);
  useEffect(() => {
    if (pattern === '') input.current?.focus();
  }, []);
  useEffect(() => {
    document.getElementById(`${id}-${active}`)?.scrollIntoView({ block: 'nearest' });
  }, [active]);
  const show = (wanted: boolean): void => {
    setWanted(wanted);
    setActive(-1);
  };
  const pick = (text: string): void => {
    onChange(text.trim());
    show(false);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (step !== undefined) {
      event.preventDefault();
      setWanted(true);
      const from = active < 0 && step < 0 ? 0 : active;
      if (isOpen) setActive((from + step + options.length) % options.length);
    }
    if (event.key === 'Enter') pick((isOpen ? options[active]?.text : undefined) ?? pattern);
    if (event.key === 'Escape') show(false);
  };
  // Hide errors while completions are shown, because the user is still typing the name.
  const shownFaults = isOpen ? [] : faults;
  return (
    <div class="field series-field">
      <label for={id}>{title}</label>
      <span id={`${id}-count`} class="soft small matches" role="status">
        {matched !== undefined &&
          (matched.count === 0
            ? !isOpen && 'No series matches'
            : counted(matched.count, 'series matches', 'series match'))}
      </span>
      <div class="combo">
        <input
          ref={input}
          id={id}
          class="input code"
          role="combobox"
          aria-autocomplete="list"
          aria-expanded={isOpen}
          aria-controls={`${id}-list`}
          aria-activedescendant={isOpen && options[active] ? `${id}-${active}` : undefined}
          aria-invalid={shownFaults.length > 0}
          aria-describedby={`${id}-count ${id}-faults`}
          autocomplete="off"
          autocapitalize="off"
          spellcheck={false}
          placeholder="Parts of a name, or servers.*.cpu"
          value={pattern}
          onInput={({ currentTarget }) => {
            onChange(currentTarget.value);
            show(true);
          }}
          onClick={() => show(true)}
          // A space separates the parts of a name while the user types, so the field is trimmed only afterwards.
          onBlur={() => (pattern === pattern.trim() ? show(false) : pick(pattern))}
          onKeyDown={onKeyDown}
        />
        <ul
          id={`${id}-list`}
          role="listbox"
          aria-label="Series and patterns"
          tabIndex={-1}
          hidden={!isOpen}
          // Keep the focus in the input field.
          onMouseDown={(event) => event.preventDefault()}
        >
          {options.map(({ isPattern, text }, i) => (
            <li
              key={text}
              id={`${id}-${i}`}
              role="option"
              aria-selected={i === active}
              onClick={() => pick(text)}
            >
              <code>{text}</code>
              {isPattern && <span class="count">pattern</span>}
            </li>
          ))}
        </ul>
      </div>
      <FieldErrors id={`${id}-faults`} texts={shownFaults} />
      {!isOpen && matched !== undefined && matched.nearest.length > 0 && (
        <p class="similar soft small">
          Similar names:
          {matched.nearest.map((name) => (
            <button
              key={name}
              type="button"
              class="label"
              onClick={() => pick(literalPattern(name))}
            >
              {name}
            </button>
          ))}
        </p>
      )}
    </div>
  );
}
