/** The fields for single values: text, secrets, numbers, times, choices, and names of other definitions. */

import { useId, useRef, useState } from 'preact/hooks';
import type { FormField } from '#service/api/forms.ts';
import { Button } from '../../../components/button.tsx';
import { TeamOptions } from '../../../components/teams/by-team.tsx';
import { fieldText } from '../editor/draft.ts';
import { FieldErrors } from '../editor/fields.tsx';
import { isMask } from '../editor/masks.ts';
import { editLink, KINDS } from '../kinds.ts';
import { isOtherTeam } from '../ownership.ts';
import { durationWords } from '../sentences.ts';
import { useField, type FieldProps } from './draft-context.ts';
import { randomKey } from './values.ts';

/** The attributes that connect a control to its title, its help and its errors. */
interface Wiring {
  readonly id: string;
  readonly class: string;
  readonly 'aria-label': string | undefined;
  readonly 'aria-invalid': boolean;
  readonly 'aria-describedby': string;
}

interface ControlProps {
  readonly field: FormField;
  readonly wiring: Wiring;
  readonly value: unknown;
  /** Called with the new value, or with '' if the user has emptied the control. */
  readonly onChange: (value: unknown) => void;
}

export function SingleField({ field, label, path }: FieldProps) {
  const id = useId();
  const { own, set, value } = useField(path);
  const { help, isRequired, key, title, type } = field;
  const wiring: Wiring = {
    id,
    class: 'input',
    'aria-label': label,
    'aria-invalid': own.length > 0,
    'aria-describedby': `${id}-faults ${id}-help`,
  };
  // An item of a list keeps its row while it is empty. An optional key is removed, so that its default applies.
  const onChange = (next: unknown): void =>
    set(next === '' && key !== undefined && !isRequired ? undefined : next);
  const props = { field, wiring, value, onChange };
  return (
    <div class={`field is-${type}`}>
      {label === undefined && <label for={id}>{title}</label>}
      {type === 'name' ? (
        <NameControl {...props} path={path} />
      ) : type === 'flag' || type === 'choice' ? (
        <ChoiceControl {...props} />
      ) : (
        <TextControl {...props} />
      )}
      <FieldErrors id={`${id}-faults`} texts={own} />
      <p id={`${id}-help`} class="soft small help">
        {help}
        {field.isSecret && !isMask(value) && fieldText(value) !== '' && ' Hidden once it is saved.'}
      </p>
    </div>
  );
}

/** The checkbox that joins a rotation to the rotation before it. The first rotation has it only to correct that error. */
export function TogetherField({ field: { help, title }, path }: FieldProps) {
  const id = useId();
  const { own, set, value } = useField(path);
  if (path.at(-2) === 0 && value !== true && own.length === 0) return null;
  return (
    <div class="together">
      <label>
        <input
          type="checkbox"
          checked={value === true}
          aria-invalid={own.length > 0}
          aria-describedby={`${id}-faults ${id}-help`}
          onChange={({ currentTarget }) => set(currentTarget.checked || undefined)}
        />
        {title}
      </label>
      <FieldErrors id={`${id}-faults`} texts={own} />
      <p id={`${id}-help`} class="soft small">
        {value === true && help}
      </p>
    </div>
  );
}

const DURATIONS = ['1m', '5m', '10m', '30m', '1h', '12h', '1d', '1w', '2w'];

function numberOf(text: string): number | string {
  return /^-?\d+(?:\.\d+)?$/.test(text) && String(Number(text)) === text ? Number(text) : text;
}

/** A `datetime-local` input shows any other text as empty. */
const LOCAL_TIME = /^(?:\d{4}-\d\d-\d\d[T ]\d\d:\d\d(?::\d\d)?)?$/;

/** Names the zone of a time in a schedule. The calendar next to the form is in the page's zone, which may differ. */
function ScheduleZone() {
  return <span class="soft">in {fieldText(useField(['location']).value) || 'UTC'}</span>;
}

function TextControl({ field, onChange, value, wiring }: ControlProps) {
  const { canGenerate, isMultiline, placeholder, title, type } = field;
  const { isReadOnly } = useField([]);
  const isStored = isMask(value);
  const text = isStored ? '' : fieldText(value);
  // The mask of the stored secret that the draft had here. Emptying the input keeps that secret; only Remove drops it.
  const mask = useRef<string | undefined>(undefined);
  if (isStored || value === undefined) mask.current = value;
  // An input would drop line breaks. The text area then stays, because swapping the two would lose the focus.
  const isArea = useRef(isMultiline === true);
  isArea.current ||= text.includes('\n');
  const [isOffering, setOffering] = useState(false);
  const offered = type === 'duration' ? DURATIONS : type === 'zone' && isOffering ? zones() : [];
  const attributes = {
    ...wiring,
    autocomplete: 'off',
    autocapitalize: 'off',
    spellcheck: false,
    placeholder: isStored ? (isReadOnly ? 'Hidden' : 'Stored; type to replace') : placeholder,
    value: text,
    onInput: ({ currentTarget }: { readonly currentTarget: { readonly value: string } }) => {
      const typed = currentTarget.value;
      if (typed === '' && mask.current !== undefined) onChange(mask.current);
      else onChange(type === 'number' ? numberOf(typed) : typed);
    },
  } as const;
  const focus = (): void => document.getElementById(wiring.id)?.focus();
  return (
    <div class="control">
      {isArea.current ? (
        <textarea {...attributes} rows={1} />
      ) : type === 'local-time' && LOCAL_TIME.test(text) ? (
        // Without a step of one second, the browser refuses to submit a time that has seconds.
        <input
          {...attributes}
          type="datetime-local"
          max="9999-12-31T23:59"
          step={/:\d\d:\d\d$/.test(text) ? 1 : 60}
        />
      ) : (
        <input {...attributes} list={`${wiring.id}-offers`} onFocus={() => setOffering(true)} />
      )}
      <datalist id={`${wiring.id}-offers`}>
        {offered.map((each) => (
          <option key={each} value={each}>
            {durationWords(each)}
          </option>
        ))}
      </datalist>
      {type === 'duration' && <span class="soft">{durationWords(text)}</span>}
      {type === 'local-time' && <ScheduleZone />}
      {(isStored || (canGenerate && text === '')) && (
        <Button
          name={`${isStored ? 'Remove' : 'Generate'} ${title ?? wiring['aria-label'] ?? ''}`}
          onClick={() => {
            mask.current = undefined;
            onChange(isStored ? '' : randomKey());
            focus();
          }}
        >
          {isStored ? 'Remove' : 'Generate'}
        </Button>
      )}
    </div>
  );
}

function zones(): readonly string[] {
  return [...new Set(['UTC', ...Intl.supportedValuesOf('timeZone')])];
}

const FLAG_WORDS: Readonly<Record<string, string>> = { true: 'yes', false: 'no' };

function ChoiceControl({ field, onChange, value, wiring }: ControlProps) {
  const { options = Object.keys(FLAG_WORDS), placeholder, type } = field;
  const text = fieldText(value);
  const wordOf = (option: string): string => (type === 'flag' && FLAG_WORDS[option]) || option;
  return (
    <select
      {...wiring}
      value={text}
      onChange={({ currentTarget: { value: chosen } }) =>
        onChange(type === 'flag' && chosen in FLAG_WORDS ? chosen === 'true' : chosen)
      }
    >
      <option value="">{placeholder ? `Default: ${wordOf(placeholder)}` : 'Default'}</option>
      {[...new Set([...options, text])].filter(Boolean).map((option) => (
        <option key={option} value={option}>
          {wordOf(option)}
        </option>
      ))}
    </select>
  );
}

/** The value of the option for an empty turn. No name has a line break. */
const EMPTY_TURN = '\n';
/** With more names than this, a list gets its options only when it is used. Hundreds of full lists would freeze the page. */
const EAGER_NAMES_MAX = 50;

/** Chooses a name from the existing definitions. A turn of a rotation can also have several names, or none. */
function NameControl({ field, onChange, path, value, wiring }: ControlProps & FieldProps) {
  const { editing, isReadOnly, names } = useField(path);
  const { canShare, isRequired, key, refersTo = [] } = field;
  const isEmptyTurn = Array.isArray(value) && value.length === 0;
  const chosen = isEmptyTurn ? [EMPTY_TURN] : [value].flat().map(fieldText);
  const [isUsed, setUsed] = useState(false);
  const groups = refersTo.map((kind) => ({
    kind,
    offered: (names[kind] ?? [])
      .filter(({ name }) => kind !== editing.kind || name !== editing.name)
      .filter(({ name }) => kind !== 'teams' || !isOtherTeam(name) || chosen.includes(name)),
  }));
  const isLoaded = refersTo.every((kind) => kind in names);
  const known = new Set(groups.flatMap(({ offered }) => offered.map(({ name }) => name)));
  const change = (next: readonly string[]): void =>
    onChange(next[0] === EMPTY_TURN ? [] : next.length > 1 ? next : next[0]);
  const hasAllOptions = isUsed || !canShare || (known.size <= EAGER_NAMES_MAX && !isReadOnly);
  const label = wiring['aria-label'] ?? '';
  return (
    <>
      <div class="control">
        {chosen.map((name, i) => (
          <select
            key={i}
            {...wiring}
            {...(i > 0 && { id: `${wiring.id}-${i}`, 'aria-label': `${label}, together with` })}
            value={name}
            onFocus={() => setUsed(true)}
            onPointerDown={() => setUsed(true)}
            onChange={({ currentTarget: { value: next } }) =>
              change(next === '' && i > 0 ? chosen.toSpliced(i, 1) : chosen.with(i, next))
            }
          >
            <option value="">
              {i > 0 ? 'Nobody else' : key === undefined || isRequired ? 'Choose…' : 'None'}
            </option>
            {name !== '' && !isEmptyTurn && !known.has(name) && (
              <option value={name}>{isLoaded ? `${name} (does not exist)` : name}</option>
            )}
            {groups.map(({ kind, offered }) => (
              <TeamOptions
                key={kind}
                title={KINDS[kind].title}
                isOnlyKind={groups.length === 1}
                items={
                  hasAllOptions ? offered : offered.filter((each) => chosen.includes(each.name))
                }
              />
            ))}
            {canShare && i === 0 && <option value={EMPTY_TURN}>Nobody (empty turn)</option>}
          </select>
        ))}
        {canShare && chosen[0] !== '' && !isEmptyTurn && chosen.length < known.size && (
          <Button
            kind="quiet"
            icon="person"
            name={`Share the shift of ${label} with another person`}
            onClick={() => change([...chosen, [...known].find((it) => !chosen.includes(it)) ?? ''])}
          />
        )}
      </div>
      {isLoaded &&
        known.size === 0 &&
        !isReadOnly &&
        key !== 'team' &&
        refersTo[0] !== undefined && (
          <p class="soft small help">
            There is nothing to choose yet.{' '}
            <a href={editLink(refersTo[0])} target="_blank" rel="noreferrer">
              Add a {KINDS[refersTo[0]].noun} in a new tab
            </a>
            , and it appears here.
          </p>
        )}
    </>
  );
}
