/**
 * Debounces a value: the result changes only after the input has stayed the same for a short time. This keeps typing
 * from sending a request for each key.
 */

import { useEffect, useState } from 'preact/hooks';

const STILL_MS = 150;

export function useCalm<T>(value: T): T {
  const [calm, setCalm] = useState(value);
  useEffect(() => {
    const timer = setTimeout(() => setCalm(() => value), STILL_MS);
    return () => clearTimeout(timer);
  }, [value]);
  return calm;
}
