/** Postpones the building of a costly value, so that a process that never uses the value does not pay for it. */

/** Returns a function that calls `build` at its first call, and returns that result at every call. */
export function onFirstUse<Value extends object>(build: () => Value): () => Value {
  let value: Value | undefined;
  return () => (value ??= build());
}
