/** The plain fields of a form: a text and a choice, each with its label. */

import { useId } from 'preact/hooks';

interface TextFieldProps {
  readonly label: string;
  readonly value: string;
  readonly onInput: (value: string) => void;
  readonly type?: 'text' | 'time' | 'password' | 'email' | 'tel';
  readonly help?: string | undefined;
  readonly placeholder?: string;
  readonly isOptional?: boolean;
}

export function TextField({ help, isOptional, label, onInput, ...input }: TextFieldProps) {
  const id = useId();
  // Preact's types accept only a literal as the type of an input.
  const kind: object = { type: input.type ?? 'text' };
  return (
    <div>
      <label class="field">
        <span>{label}</span>
        <input
          class="input"
          {...kind}
          value={input.value}
          placeholder={input.placeholder}
          required={isOptional !== true}
          autocomplete="off"
          autocapitalize="none"
          spellcheck={false}
          aria-describedby={help === undefined ? undefined : id}
          onInput={(event) => onInput(event.currentTarget.value)}
        />
      </label>
      {help !== undefined && (
        <p id={id} class="soft small">
          {help}
        </p>
      )}
    </div>
  );
}

interface SelectFieldProps<Value> {
  readonly label: string;
  readonly value: Value;
  readonly options: readonly (readonly [value: Value, title: string])[];
  readonly onInput: (value: Value) => void;
}

export function SelectField<Value extends string>({
  label,
  onInput,
  options,
  value,
}: SelectFieldProps<Value>) {
  return (
    <label class="field">
      <span>{label}</span>
      <select
        class="input"
        value={value}
        onChange={(event) => onInput(event.currentTarget.value as Value)}
      >
        {options.map(([each, title]) => (
          <option key={each} value={each}>
            {title}
          </option>
        ))}
      </select>
    </label>
  );
}
