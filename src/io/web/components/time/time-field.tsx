/** A field for a date and a time, in the time zone that the user has chosen. */

import { useState } from 'preact/hooks';
import { inputText, inputTime } from '../../core/time-input.ts';

interface TimeFieldProps {
  readonly at: number;
  readonly onChange: (at: number) => void;
  readonly step?: number;
  readonly max?: string;
  readonly 'aria-describedby'?: string;
  readonly 'aria-invalid'?: boolean;
}

export function TimeField({ at, onChange, ...attributes }: TimeFieldProps) {
  // A half-typed date is invalid, or lies in a year such as 0002. Keep the typed text as it is until the user leaves
  // the field.
  const [typed, setTyped] = useState<string | null>(null);
  return (
    <input
      {...attributes}
      class="input"
      type="datetime-local"
      required
      value={typed ?? inputText(at)}
      onInput={({ currentTarget }) => {
        setTyped(currentTarget.value);
        onChange(inputTime(currentTarget.value) ?? at);
      }}
      onBlur={() => setTyped(null)}
    />
  );
}
