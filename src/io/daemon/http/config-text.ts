/**
 * Caches values that are derived from the text of the applied configuration. Dashboards request them every few seconds,
 * and the file may be long.
 */

import type { State } from '#state/state.ts';

/**
 * Returns a function that gives the configuration of a state as `render` formats it, or the empty string if the state
 * has none.
 */
export function configText(
  render: (source: string) => string | Promise<string>,
): (state: State) => Promise<string> {
  return fromSource((source) => (source === '' ? '' : render(source)));
}

/**
 * Returns a function that applies `read` to the configuration file of a state, and caches the last result. If the state
 * has no configuration, `read` gets the empty string.
 */
export function fromSource<Result>(
  read: (source: string) => Result | Promise<Result>,
): (state: State) => Promise<Result> {
  let entry: { readonly source: string; readonly result: Promise<Result> } | null = null;
  return ({ config }) => {
    const source = config?.command.source ?? '';
    if (source === entry?.source) return entry.result;
    const next = { source, result: Promise.resolve(read(source)) };
    entry = next;
    // Do not cache a failure, so that the next request tries again.
    next.result.catch(() => {
      if (entry === next) entry = null;
    });
    return next.result;
  };
}
