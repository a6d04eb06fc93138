/**
 * The applied configuration as text, worked out once for each configuration: dashboards ask for it
 * every few seconds, and a file may be long.
 */

import type { State } from '../../projections/state.ts';

/** Gives the text of a state's configuration as `render` has it; empty without one. */
export function configText(
  render: (source: string) => string | Promise<string>,
): (state: State) => Promise<string> {
  return fromSource((source) => (source === '' ? '' : render(source)));
}

/** Gives what `read` makes of the file of a state's configuration, which is empty without one. */
export function fromSource<Result>(
  read: (source: string) => Result | Promise<Result>,
): (state: State) => Promise<Result> {
  let entry: { readonly source: string; readonly result: Promise<Result> } | null = null;
  return ({ config }) => {
    const source = config?.command.source ?? '';
    if (source === entry?.source) return entry.result;
    const next = { source, result: Promise.resolve(read(source)) };
    entry = next;
    // The next request tries again.
    next.result.catch(() => {
      if (entry === next) entry = null;
    });
    return next.result;
  };
}
