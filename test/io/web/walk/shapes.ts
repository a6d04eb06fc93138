/**
 * Says which screens and controls are alike. The editors of two checks have the same shape, and so have the buttons
 * "Edit ana" and "Edit ben". The walk tries only a few of each shape, and therefore ends.
 */

import type { Stored } from './sample.ts';

export class Shapes {
  /** For the name of each definition, a placeholder such as `<checks of api>`. */
  readonly #placeholders = new Map<string, string>();

  constructor(stored: Stored) {
    for (const [key, value] of Object.entries(stored)) {
      const [kind, name = ''] = key.split('/');
      const { owner } = value as { readonly owner?: string };
      if (owner !== undefined) this.#placeholders.set(name, `<${kind} of ${owner}>`);
    }
  }

  /**
   * Returns a shape for each parameter of an address, or a single shape if it has none. Placeholders stand for names,
   * ids, times and filters. A combination of parameters is no shape of its own, because there are too many of them.
   */
  ofAddress(address: string): readonly string[] {
    const { path, query } = partsOf(address);
    if (isPast(address)) return [`${path[0]} ${query.get('show')} in the past`];
    // All pages of the manual are drawn by the same code.
    if (path[0] === 'manual') return [path.length === 1 ? 'manual' : 'manual/*'];
    const page = [
      ...path.map((each) => this.#ofValue(each)),
      query.get('show'),
      query.get('edit'),
    ].join('/');
    const parameters = [...query].filter(([key]) => key !== 'show' && key !== 'edit');
    if (parameters.length === 0) return [page];
    return parameters.map(([key, value]) => `${page} ${key}=${this.#ofValue(value)}`);
  }

  /** Returns the name of a control or of a dialog, with `*` for each run of words that are data. */
  ofName(name: string): string {
    const words = name.split(/[\s,:]+/);
    const isData = (word: string, at: number): boolean =>
      this.#placeholders.has(word) || !(at === 0 ? /^[A-Za-z][a-z]*…?$/ : /^[a-z]+…?$/).test(word);
    return words
      .map((word, at) => (isData(word, at) ? '*' : word))
      .join(' ')
      .replaceAll(/\*( \*)+/g, '*');
  }

  /** The application's own words, such as `time_intervals`, are kept. */
  #ofValue(value: string): string {
    return this.#placeholders.get(value) ?? (/^[a-z][a-z_-]*$/.test(value) ? value : '*');
  }
}

/** Whether the address shows the state at an earlier time. */
export function isPast(address: string): boolean {
  return address.startsWith('?');
}

export function partsOf(address: string): { path: readonly string[]; query: URLSearchParams } {
  const { pathname, searchParams } = new URL(address.replace(/^[^#]*#?/, ''), 'http://localhost');
  return { path: pathname.slice(1).split('/').map(decodeURIComponent), query: searchParams };
}

/** Admits a limited number of items of each shape. */
export class Quota {
  readonly #taken = new Map<string, Set<string>>();
  readonly #max: number;

  constructor(max: number) {
    this.#max = max;
  }

  /** Returns whether `item` is new, and is among the first items of its shape. */
  take(shape: string, item: string): boolean {
    const taken = this.#taken.get(shape) ?? new Set();
    if (taken.has(item) || taken.size >= this.#max) return false;
    this.#taken.set(shape, taken.add(item));
    return true;
  }
}
