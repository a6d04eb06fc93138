/**
 * The address as state: `#/alerts?filter=…`. These are Alertmanager's links, which messages and
 * dashboards contain, and they work below any prefix.
 */

import { computed, signal } from '@preact/signals';

/** The parameters of a view: the address after the view's own part. */
export interface Route {
  /** Parts of the path: `['silences', 'new']`. */
  readonly path: readonly string[];
  readonly query: URLSearchParams;
}

/** The address from its `#`. Change it with {@link go}. */
export const hash = signal(location.hash);

/** While a form has unsaved changes, `holds` gets each link in place of the page, to ask the user. */
export const leaving: { holds: ((link: string) => void) | null } = { holds: null };

addEventListener('hashchange', () => {
  const link = location.hash;
  if (leaving.holds === null || link === hash.peek()) hash.value = link;
  else {
    history.pushState(null, '', hash.peek());
    leaving.holds(link || '#/');
  }
});

/** The current address. */
export const route = computed<Route>(() => readRoute(hash.value));

export function readRoute(text: string): Route {
  const [path, query] = splitOnce(text.replace(/^#\/?/, ''), '?');
  const parts = path.split('/').filter((part) => part !== '');
  return { path: parts.map(decoded), query: new URLSearchParams(query) };
}

/** The link to a view: `linkTo(['silences', 'new'], { filter: '{a="b"}' })`. */
export function linkTo(
  path: readonly string[],
  query: Readonly<Record<string, string>> | URLSearchParams = {},
): string {
  const text = new URLSearchParams(query).toString();
  return `#/${path.map(encodeURIComponent).join('/')}${text === '' ? '' : `?${text}`}`;
}

/**
 * Goes to a link of {@link linkTo}. `replace` adds no entry to the browser history, for example for
 * each typed key.
 */
export function go(link: string, { replace = false } = {}): void {
  if (link === hash.peek()) return;
  if (leaving.holds !== null) return leaving.holds(link);
  if (replace) history.replaceState(null, '', link);
  else history.pushState(null, '', link);
  hash.value = link;
}

/** Changes parameters of the address and keeps the others; null removes one. */
export function setQuery(
  changes: Readonly<Record<string, string | null>>,
  options?: { readonly replace: boolean },
): void {
  const { path, query } = route.peek();
  const next = new URLSearchParams(query);
  for (const [name, value] of Object.entries(changes)) {
    if (value === null || value === '') next.delete(name);
    else next.set(name, value);
  }
  go(linkTo(path, next), options);
}

function splitOnce(text: string, separator: string): readonly [string, string] {
  const at = text.indexOf(separator);
  return at < 0 ? [text, ''] : [text.slice(0, at), text.slice(at + 1)];
}

function decoded(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}
