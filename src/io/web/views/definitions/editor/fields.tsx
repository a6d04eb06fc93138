/**
 * The input fields of the check form, for strings, numbers, and maps such as labels. Each field shows the errors for
 * its key.
 */

import { useId, useState } from 'preact/hooks';
import { Button } from '../../../components/button.tsx';
import { isMap, type Definition } from '../words.ts';
import { fieldText, withKey } from './draft.ts';

/** What the fields share: the draft of the check, a way to change it, and the errors for each key. */
export interface Form {
  readonly check: Definition;
  readonly change: (edit: (before: Definition) => Definition) => void;
  readonly faultsOf: (key: string) => readonly string[];
}

export function FieldErrors({
  id,
  texts,
}: {
  readonly id: string;
  readonly texts: readonly string[];
}) {
  return (
    <div id={id} class="faults" aria-live="polite">
      {texts.map((text) => (
        <p key={text}>{text}</p>
      ))}
    </div>
  );
}

interface KeyFieldProps {
  readonly form: Form;
  /** The key of the definition that this field edits. */
  readonly name: string;
  readonly title: string;
  readonly placeholder?: string;
  /** If set, an empty field keeps its key with an empty value. Otherwise the key is removed. */
  readonly isRequired?: boolean;
  readonly isCode?: boolean;
}

export function KeyField({ form, isCode, isRequired, name, placeholder, title }: KeyFieldProps) {
  const id = useId();
  const faults = form.faultsOf(name);
  return (
    <div class="field">
      <label for={id}>{title}</label>
      <input
        id={id}
        class={isCode ? 'input code' : 'input'}
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
        placeholder={placeholder}
        aria-invalid={faults.length > 0}
        aria-describedby={`${id}-faults`}
        value={fieldText(form.check[name])}
        onInput={({ currentTarget: { value } }) =>
          form.change((check) => withKey(check, name, value || (isRequired ? '' : undefined)))
        }
      />
      <FieldErrors id={`${id}-faults`} texts={faults} />
    </div>
  );
}

interface NumberFieldProps {
  readonly title: string;
  readonly value: unknown;
  /** The id of the element that shows this field's errors, or undefined if it has none. */
  readonly faultsId: string | undefined;
  /**
   * Called with the number. Input that is not a number is passed as a string, so that the server can say what is wrong
   * with it.
   */
  readonly onChange: (value: number | string) => void;
}

function numberOf(text: string): number | string {
  return text.trim() !== '' && Number.isFinite(Number(text)) ? Number(text) : text;
}

export function NumberField({ faultsId, onChange, title, value }: NumberFieldProps) {
  // Keep the text as it was typed. Normalizing `0.` or `0.10` would prevent the user from typing further digits.
  const [typed, setTyped] = useState('');
  return (
    <label class="field number">
      <span>
        <bdi>{title}</bdi>
      </span>
      <input
        class="input"
        autocomplete="off"
        aria-invalid={faultsId !== undefined}
        aria-describedby={faultsId}
        value={numberOf(typed) === value ? typed : fieldText(value)}
        onInput={({ currentTarget }) => {
          setTyped(currentTarget.value);
          onChange(numberOf(currentTarget.value));
        }}
      />
    </label>
  );
}

type Pair = readonly [name: string, value: unknown];

function mapOf(rows: readonly Pair[]): Definition {
  return Object.fromEntries(rows.filter(([name, value]) => name !== '' || value !== ''));
}

interface PairsFieldProps {
  readonly form: Form;
  readonly name: 'labels' | 'annotations';
  readonly title: string;
  readonly example: readonly [string, string];
}

export function PairsField({ example, form, name, title }: PairsFieldProps) {
  const id = useId();
  const given = form.check[name];
  const map = isMap(given) ? given : {};
  // Keep the rows as they were typed, because a map cannot hold an empty row or two rows with the same name.
  const [typed, setTyped] = useState<readonly Pair[]>([]);
  const rows = JSON.stringify(mapOf(typed)) === JSON.stringify(map) ? typed : Object.entries(map);
  const set = (next: readonly Pair[]): void => {
    const pairs = mapOf(next);
    setTyped(next);
    form.change((check) => withKey(check, name, Object.keys(pairs).length > 0 ? pairs : undefined));
  };
  const noun = name.slice(0, -1);
  const faults = form.faultsOf(name);
  return (
    <fieldset class="field pairs">
      <legend>{title}</legend>
      {rows.map(([key, value], i) => (
        <div key={i} class="pair">
          <input
            ref={(input) =>
              input?.setCustomValidity(
                key !== '' && rows.findIndex(([each]) => each === key) < i
                  ? `Another ${noun} has this name.`
                  : '',
              )
            }
            class="input code"
            aria-label={`Name of ${noun} ${i + 1}`}
            aria-invalid={faults.length > 0}
            aria-describedby={id}
            placeholder={example[0]}
            autocapitalize="off"
            spellcheck={false}
            value={key}
            onInput={({ currentTarget }) => set(rows.with(i, [currentTarget.value, value]))}
          />
          <textarea
            class="input"
            rows={1}
            aria-label={`Value of ${noun} ${i + 1}`}
            placeholder={example[1]}
            value={fieldText(value)}
            onInput={({ currentTarget }) => set(rows.with(i, [key, currentTarget.value]))}
          />
          <Button
            kind="quiet"
            icon="cross"
            name={`Remove ${noun} ${i + 1}`}
            onClick={() => set(rows.toSpliced(i, 1))}
          />
        </div>
      ))}
      <FieldErrors id={id} texts={faults} />
      <Button
        kind="quiet"
        icon="plus"
        onClick={({ currentTarget }) => {
          const group = (currentTarget as HTMLElement).parentElement;
          setTyped([...rows, ['', '']]);
          requestAnimationFrame(() => group?.querySelectorAll('input')[rows.length]?.focus());
        }}
      >
        Add {noun}
      </Button>
    </fieldset>
  );
}
