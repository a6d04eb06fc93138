/**
 * Modal dialogs, built on the native `dialog` element. It keeps the focus inside, closes on Escape, and then restores
 * the focus.
 */

import type { ComponentChildren } from 'preact';
import { useId, useLayoutEffect, useRef } from 'preact/hooks';
import { Button } from './button.tsx';

interface DialogProps {
  readonly title: string;
  /** Whether the dialog is a list of links and buttons. A phone shows a menu at its lower edge, and a link closes it. */
  readonly isMenu?: boolean;
  /** The position of the button that has opened the menu. A wide screen shows the menu next to that button. */
  readonly anchor?: DOMRect;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
}

/** A modal dialog that is open for as long as it is rendered. */
export function Dialog({ title, isMenu, anchor, onClose, children }: DialogProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  const heading = useId();
  // A layout effect opens the dialog at once. A key pressed before the next frame would otherwise run as a shortcut.
  useLayoutEffect(() => {
    const opened = dialog.current;
    opened?.showModal();
    return () => opened?.close();
  }, []);
  return (
    <dialog
      ref={dialog}
      class={isMenu ? 'dialog menu' : 'dialog'}
      style={anchor && { '--x': `${anchor.right}px`, '--y': `${anchor.bottom}px` }}
      aria-labelledby={heading}
      onCancel={(event) => {
        event.preventDefault();
        onClose();
      }}
      onKeyDown={isMenu ? moveFocus : undefined}
      onClick={(event) => {
        // A click on the backdrop has the dialog element itself as its target.
        if (event.target === dialog.current) onClose();
        else if (isMenu && (event.target as Element).closest('a')) onClose();
      }}
    >
      {/* Without the role, a screen reader would take this for the banner of the page. */}
      <header role="none">
        <h2 id={heading}>{title}</h2>
        <Button kind="quiet" icon="cross" name="Close" onClick={onClose} />
      </header>
      <div>{children}</div>
    </dialog>
  );
}

/** Lets the arrow keys move the focus through a menu, as Tab does. */
function moveFocus(event: KeyboardEvent): void {
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (step === undefined) return;
  event.preventDefault();
  const all = (event.currentTarget as Element).querySelectorAll<HTMLElement>('a, button');
  const shown = [...all].filter(({ offsetWidth }) => offsetWidth > 0);
  shown.at((shown.indexOf(event.target as HTMLElement) + step) % shown.length)?.focus();
}
