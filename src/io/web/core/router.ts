/**
 * Keeps the state of the navigation in the URL's fragment, as in `#/alerts?filter=…`. Alertmanager's links have this
 * form, so the links in existing messages and dashboards keep working. Fragments also work under any path prefix.
 */

import { computed, signal } from '@preact/signals';

/** A parsed fragment. A view receives the route without its own name at the start of `path`. */
export interface Route {
  /** The segments of the path, such as `['silences', 'new']`. */
  readonly path: readonly string[];
  readonly query: URLSearchParams;
}

/** The fragment of the URL, including its `#`. Change it with {@link go}. */
export const hash = signal(location.hash);

/**
 * A form with unsaved changes sets `intercept`. Navigation then calls it with the link instead of following the link, so
 * that the form can ask the user first.
 */
export const leaving: { intercept: ((link: string) => void) | null } = { intercept: null };

addEventListener('hashchange', () => {
  const link = location.hash;
  if (leaving.intercept === null || link === hash.peek()) hash.value = link;
  else {
    history.pushState(null, '', hash.peek());
    leaving.intercept(link || '#/');
  }
});

/** The current route. */
export const route = computed<Route>(() => readRoute(hash.value));

export function readRoute(text: string): Route {
  const [path, query] = splitOnce(text.replace(/^#\/?/, ''), '?');
  const parts = path.split('/').filter((part) => part !== '');
  return { path: parts.map(decoded), query: new URLSearchParams(query) };
}

/** Returns the link to a view, as in `linkTo(['silences', 'new'], { filter: '{a="b"}' })`. */
export function linkTo(
  path: readonly string[],
  query: Readonly<Record<string, string>> | URLSearchParams = {},
): string {
  const text = new URLSearchParams(query).toString();
  return `#/${path.map(encodeURIComponent).join('/')}${text === '' ? '' : `?${text}`}`;
}

/**
 * Navigates to a link from {@link linkTo}. With `replace`, no entry is added to the browser's history; use that for
 * each typed key, for example.
 */
export function go(link: string, { replace = false } = {}): void {
  if (link === hash.peek()) return;
  if (leaving.intercept !== null) return leaving.intercept(link);
  if (replace) history.replaceState(null, '', link);
  else history.pushState(null, '', link);
  hash.value = link;
}

/** Changes some query parameters of the route and keeps the others. A null or empty value removes a parameter. */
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
