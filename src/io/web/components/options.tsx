/** The options of a `select` that offers names. */

interface OptionsProps {
  readonly names: readonly string[];
  /** What stands before each name in the value of its option. */
  readonly prefix?: string;
}

export function Options({ names, prefix = '' }: OptionsProps) {
  return names.map((name) => (
    <option key={name} value={prefix + name}>
      {name}
    </option>
  ));
}

/** Options below a heading. Without names, the heading is left out too. */
export function OptionGroup({
  label,
  names,
  prefix = '',
}: OptionsProps & { readonly label: string }) {
  if (names.length === 0) return null;
  return (
    <optgroup label={label}>
      <Options names={names} prefix={prefix} />
    </optgroup>
  );
}
