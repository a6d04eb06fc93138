/** Renders labels as chips. With `onPick`, each chip is a button, for example to filter by that label. */

interface LabelsProps {
  readonly labels: Readonly<Record<string, string>>;
  /** The names of labels to omit, because they are already shown elsewhere. */
  readonly without?: readonly string[];
  /** The names of the labels to show, in order. By default, all labels are shown in the order of `labels`. */
  readonly order?: readonly string[];
  readonly onPick?: (name: string, value: string) => void;
}

/** The maximum length of a value in a chip. A value may have 10 kB; the tooltip and the opened row show all of it. */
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
