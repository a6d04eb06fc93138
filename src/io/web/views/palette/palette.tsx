/**
 * The palette, which finds any view, alert, definition, silence or action. Only its field is part of the first load.
 * Keys that the user types while the rest is loading then land in the field, and do not run as shortcuts.
 */

import { useRef, useState } from 'preact/hooks';
import { Dialog } from '../../components/dialog.tsx';
import { lazy } from '../../components/lazy.tsx';

const Results = lazy(async () => (await import('./results.tsx')).Results);

export function Palette({ onClose }: { readonly onClose: () => void }) {
  const [text, setText] = useState('');
  const field = useRef<HTMLInputElement>(null);
  return (
    <Dialog title="Go to anything" onClose={onClose}>
      <input
        ref={field}
        class="input palette-field"
        aria-label="Go to anything"
        placeholder="An alert, a person, a view, an action…"
        autofocus
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
        value={text}
        onInput={({ currentTarget }) => setText(currentTarget.value)}
      />
      <Results text={text} field={field} onClose={onClose} />
    </Dialog>
  );
}
