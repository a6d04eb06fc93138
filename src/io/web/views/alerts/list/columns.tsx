/** The dialog for choosing which labels get a separate column. */

import type { Signal } from '@preact/signals';
import { Dialog } from '../../../components/dialog.tsx';

interface ColumnsProps {
  readonly names: readonly string[];
  /** The chosen label names, separated by commas, in the order of the columns. */
  readonly chosen: Signal<string>;
  readonly onClose: () => void;
}

/** The maximum number of label columns. More would not fit next to the alert's name. */
const COLUMNS_MAX = 6;

export function Columns({ names, chosen, onClose }: ColumnsProps) {
  const now = chosen.value.split(',').filter((name) => name !== '');
  const toggle = (name: string): void => {
    const next = now.includes(name) ? now.filter((each) => each !== name) : [...now, name];
    chosen.value = next.join();
  };
  return (
    <Dialog title="Columns" onClose={onClose}>
      <p class="soft">
        Each label that you choose gets its own column, and you can sort the list by that column.
      </p>
      <ul class="choices">
        {names
          .filter((name) => name !== 'alertname')
          .sort()
          .map((name) => (
            <li key={name}>
              <label>
                <input
                  type="checkbox"
                  checked={now.includes(name)}
                  disabled={!now.includes(name) && now.length >= COLUMNS_MAX}
                  onChange={() => toggle(name)}
                />
                {name}
              </label>
            </li>
          ))}
      </ul>
    </Dialog>
  );
}
