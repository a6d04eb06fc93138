/** Holds back a change of the list's layout while the user works, so that no row moves under a finger or the cursor. */

import { useEffect, useRef, useState } from 'preact/hooks';

/** When the user last touched the page, on the clock of `performance.now()`. */
let touchedAt = -Infinity;

for (const type of ['pointerdown', 'pointermove', 'keydown', 'wheel', 'touchmove']) {
  addEventListener(type, () => (touchedAt = performance.now()), { capture: true, passive: true });
}
// Whoever returns to the page has not aimed at a row yet, and wants to see the present.
document.addEventListener('visibilitychange', () => (touchedAt = -Infinity));

/**
 * Returns `value` once the user has left the page alone for `quietMs`, and the previous result until then. A new
 * `occasion`, such as another filter, lets the value through at once, because the list then changes anyway.
 */
export function useSettled<T>(value: T, quietMs: number, occasion: string): T {
  const [draws, draw] = useState(0);
  const settled = useRef({ value, occasion });
  const waitMs = touchedAt + quietMs - performance.now();
  if (waitMs <= 0 || settled.current.occasion !== occasion) settled.current = { value, occasion };
  const isWaiting = settled.current.value !== value;
  useEffect(() => {
    if (!isWaiting) return undefined;
    const timer = setTimeout(() => draw(draws + 1), waitMs);
    return () => clearTimeout(timer);
  }, [isWaiting, draws]);
  return settled.current.value;
}
