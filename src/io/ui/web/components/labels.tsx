/** Labels as chips. With `onPick` each is a button, for example to filter by it. */

interface LabelsProps {
  readonly labels: Readonly<Record<string, string>>;
  /** Names that are shown elsewhere already. */
  readonly without?: readonly string[];
  /** The names to show, in this order; all in their own order when left out. */
  readonly order?: readonly string[];
  readonly onPick?: (name: string, value: string) => void;
}

/** A value may have 10 kB; the opened row and the tooltip show it completely. */
const SHOWN_MAX = 120;

export function Labels({ labels, without = [], order, onPick }: LabelsProps) {
  const all = order?.filter((name) => Object.hasOwn(labels, name)) ?? Object.keys(labels);
  const names = all.filter((name) => !without.includes(name));
  return (
    <span class="labels">
      {names.map((name) => (
        <Label key={name} name={name} value={labels[name] ?? ''} onPick={onPick} />
      ))}
    </span>
  );
}

interface LabelProps {
  readonly name: string;
  readonly value: string;
  readonly onPick?: LabelsProps['onPick'] | undefined;
}

export function Label({ name, value, onPick }: LabelProps) {
  const short = value.length > SHOWN_MAX ? `${value.slice(0, SHOWN_MAX).toWellFormed()}…` : value;
  const content = (
    <>
      <span class="name">{name}=</span>
      <bdi>{short}</bdi>
    </>
  );
  const title = short === value ? undefined : value;
  if (onPick === undefined) {
    return (
      <span class="label" title={title}>
        {content}
      </span>
    );
  }
  return (
    <button type="button" class="label" title={title} onClick={() => onPick(name, value)}>
      {content}
    </button>
  );
}
