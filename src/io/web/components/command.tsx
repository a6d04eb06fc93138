/** A command or a piece of configuration, with a button that copies it. */

import { useRef } from 'preact/hooks';
import { Button } from './button.tsx';
import './command.css';
import { showMessage } from './messages.tsx';

interface CommandProps {
  /** What the text is, such as `the curl line`. */
  readonly name: string;
  readonly text: string;
  /** If set, long lines scroll sideways instead of wrapping, which keeps indentation and columns readable. */
  readonly isScrolled?: boolean;
}

export function Command({ name, text, isScrolled = false }: CommandProps) {
  const shown = useRef<HTMLPreElement>(null);
  const copy = async (): Promise<void> => {
    try {
      await navigator.clipboard.writeText(text);
      showMessage(`Copied ${name}.`);
    } catch {
      // Browsers allow clipboard access only over HTTPS.
      if (shown.current !== null) getSelection()?.selectAllChildren(shown.current);
      // oxlint-disable-next-line typescript/no-deprecated -- only this works over plain HTTP, and a phone has no Ctrl+C
      const isCopied = document.execCommand('copy');
      showMessage(isCopied ? `Copied ${name}.` : 'The text is selected: copy it with Ctrl+C.');
    }
  };
  return (
    <div class="command">
      <pre ref={shown} {...(isScrolled && { class: 'scrolled', tabIndex: 0 })}>
        {/* The odd parts are flags. A line must not break after their dashes. */}
        {text
          .split(/(?<=\s)(--?[a-z][\w.-]*)/)
          .map((part, i) => (i % 2 === 0 ? part : <span key={i}>{part}</span>))}
      </pre>
      <Button kind="quiet" icon="copy" name={`Copy ${name}`} onClick={() => void copy()} />
    </div>
  );
}
