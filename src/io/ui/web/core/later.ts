/** Defers work until after the next frame, so that a typed key has a visible effect at once. */

import { useEffect, useRef, useState } from 'preact/hooks';

/** Longer than the time between two keys of a word. */
const PAUSE_MS = 250;

/**
 * The result of `compute` for `input`. A small input is computed at once; for a large one the last
 * result remains until the user pauses, and is null at first.
 */
export function useLater<Input extends readonly unknown[], Result>(
  input: Input,
  smallMax: number,
  compute: (input: Input) => Result,
): Result | null {
  const [, draw] = useState(0);
  const done = useRef<{ input: Input | null; result: Result | null }>({
    input: null,
    result: null,
  });
  if (done.current.input !== input && input.length <= smallMax) {
    done.current = { input, result: compute(input) };
  }
  const isDone = done.current.input === input;
  useEffect(() => {
    if (isDone) return undefined;
    const timer = setTimeout(() => {
      done.current = { input, result: compute(input) };
      draw((count) => count + 1);
    }, PAUSE_MS);
    return () => clearTimeout(timer);
  }, [input, isDone]);
  return done.current.result;
}
