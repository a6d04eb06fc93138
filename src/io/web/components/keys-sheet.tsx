/** The list of the active keyboard shortcuts, opened with `?`. */

import { shortcutGroups } from '../core/keys.ts';
import { Dialog } from './dialog.tsx';
import './keys-sheet.css';

export function KeysSheet({ onClose }: { readonly onClose: () => void }) {
  return (
    <Dialog title="Keyboard" onClose={onClose}>
      {shortcutGroups.value.map(({ title, shortcuts }) => (
        <dl key={title} class="keys">
          <dt>{title}</dt>
          {shortcuts.map(({ keys, does }) => (
            <dd key={keys}>
              <span>{does}</span>
              <span>
                {keys.split(' ').map((key) => (
                  <kbd key={key}>{key}</kbd>
                ))}
              </span>
            </dd>
          ))}
        </dl>
      ))}
    </Dialog>
  );
}
