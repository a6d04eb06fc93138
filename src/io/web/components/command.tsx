/** A command or a piece of configuration, with a button that copies it. */

import { Button } from './button.tsx';
import './command.css';
import { copyText } from './copy-text.ts';

interface CommandProps {
  /** What the text is, such as `the curl line`. */
  readonly name: string;
  readonly text: string;
  /** If set, long lines scroll sideways instead of wrapping, which keeps indentation and columns readable. */
  readonly isScrolled?: boolean;
}

export function Command({ name, text, isScrolled = false }: CommandProps) {
  return (
    <div class="command">
      <pre {...(isScrolled && { class: 'scrolled', tabIndex: 0 })}>
        {/* The odd parts are flags. A line must not break after their dashes. */}
        {text
          .split(/(?<=\s)(--?[a-z][\w.-]*)/)
          .map((part, i) => (i % 2 === 0 ? part : <span key={i}>{part}</span>))}
      </pre>
      <Button
        kind="quiet"
        icon="copy"
        name={`Copy ${name}`}
        onClick={() => void copyText(name, text)}
      />
    </div>
  );
}
