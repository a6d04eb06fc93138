/** Postpones an expensive computation until the user stops typing, so that each typed key appears at once. */

import { useEffect, useRef, useState } from 'preact/hooks';

/** How long the input must stay unchanged. This is longer than the time between two keys of a word. */
const PAUSE_MS = 250;

/**
 * Returns the result of `compute(input)`. An input of at most `smallMax` items is computed at once. For a larger input,
 * the previous result is returned until the user pauses; the first such result is null.
 */
export function useDeferredResult<Input extends readonly unknown[], Result>(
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
