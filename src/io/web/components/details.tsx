/** The button at the end of a banner's sentence, which shows the cause and the remedy. */

import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';

/** `children` is rendered only on request, so a lazy component in it is not loaded earlier. */
export function Details({ children }: { readonly children: ComponentChildren }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      {' '}
      <button
        type="button"
        class="disclose"
        aria-expanded={isOpen}
        onClick={() => setOpen(!isOpen)}
      >
        Details
      </button>
      {isOpen && <div class="disclosed">{children}</div>}
    </>
  );
}
