/** Derives ids and display forms from the URLs of a `prometheus` monitor. Each URL is one replica of Prometheus. */

import { fingerprint } from '#commands/labels.ts';

/** Returns the parsed URLs by the ids that they have in the state, in the order of `texts`. */
export function urlsById(texts: readonly string[]): ReadonlyMap<string, URL> {
  const urls = new Map<string, URL>();
  for (const text of texts) {
    const url = new URL(text);
    // The id ignores the password, so that a replica keeps its id when its password changes.
    let id = fingerprint([url.origin, pathOf(url), url.search, url.username]);
    while (urls.has(id)) id = fingerprint([id, '']);
    urls.set(id, url);
  }
  return urls;
}

/** Returns the URL without credentials, query and trailing slash. */
export function linkOf(url: URL): string {
  return url.origin + pathOf(url);
}

export function pathOf({ pathname }: URL): string {
  return pathname.replace(/\/+$/, '');
}
