/** Copies a text to the clipboard, also over plain HTTP, and tells the user the result. */

import { showMessage } from './messages.tsx';

/** `name` says what the text is, such as `the link`. Rejects if `text` is a promise that rejects. */
export async function copyText(name: string, text: string | Promise<string>): Promise<void> {
  try {
    // Safari allows a copy only during the press, so a text that is still loading is handed over as a promise.
    if (typeof text === 'string') await navigator.clipboard.writeText(text);
    else await navigator.clipboard.write([new ClipboardItem({ 'text/plain': text })]);
  } catch {
    // Browsers offer `navigator.clipboard` only over HTTPS.
    if (!copyBySelection(await text))
      return showMessage(`The browser has refused to copy ${name}.`, { isProblem: true });
  }
  showMessage(`Copied ${name}.`);
}

function copyBySelection(text: string): boolean {
  const focused = document.activeElement as HTMLElement | null;
  const field = Object.assign(document.createElement('textarea'), { value: text, readOnly: true });
  field.className = 'hidden-text';
  field.style.position = 'fixed';
  // Outside an open dialog, nothing can be selected.
  (document.querySelector('dialog[open]') ?? document.body).append(field);
  field.select();
  // oxlint-disable-next-line typescript/no-deprecated -- only this works over plain HTTP, and a phone has no Ctrl+C
  const isCopied = document.execCommand('copy');
  field.remove();
  focused?.focus();
  return isCopied;
}
