/** Replaces the program's default signal handlers, which exit at once, for commands that shut down gracefully. */

export function replaceSignalHandlers(
  signals: readonly NodeJS.Signals[],
  handler: () => void,
): void {
  for (const signal of signals) {
    const before = process.listeners(signal);
    process.on(signal, handler);
    // Remove the old listeners only after adding the new one. Node drops a pending signal when its last listener is
    // removed.
    for (const listener of before) process.off(signal, listener);
  }
}
