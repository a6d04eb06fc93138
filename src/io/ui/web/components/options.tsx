/** The options of a `select` that offers names. */

interface OptionsProps {
  readonly names: readonly string[];
}

export function Options({ names }: OptionsProps) {
  return names.map((name) => (
    <option key={name} value={name}>
      {name}
    </option>
  ));
}

/** Options below a heading. Without names, the heading is left out too. */
export function OptionGroup({ label, names }: OptionsProps & { readonly label: string }) {
  if (names.length === 0) return null;
  return (
    <optgroup label={label}>
      <Options names={names} />
    </optgroup>
  );
}
