/**
 * Debounces a value: the result changes only after the input has stayed the same for a short time. This keeps typing
 * from sending a request for each key.
 */

import { useEffect, useState } from 'preact/hooks';

const DEBOUNCE_MS = 150;

export function useDebounced<T>(value: T): T {
  const [debounced, setDebounced] = useState(value);
  useEffect(() => {
    const timer = setTimeout(() => setDebounced(() => value), DEBOUNCE_MS);
    return () => clearTimeout(timer);
  }, [value]);
  return debounced;
}
