/** Signals of a command that stops in order, where a tool simply exits. */

export function replaceSignalHandlers(
  signals: readonly NodeJS.Signals[],
  handler: () => void,
): void {
  for (const signal of signals) {
    const before = process.listeners(signal);
    process.on(signal, handler);
    // In this order: Node forgets a signal that waits for a listener when the last one is removed.
    for (const listener of before) process.off(signal, listener);
  }
}
