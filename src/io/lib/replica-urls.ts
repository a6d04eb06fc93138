/** The URLs of a `prometheus` monitor: their ids in the state, and how they are shown. */

import { fingerprint } from '../../commands/labels.ts';

/** In the order of `texts`. */
export function urlsById(texts: readonly string[]): ReadonlyMap<string, URL> {
  const urls = new Map<string, URL>();
  for (const text of texts) {
    const url = new URL(text);
    // Without the password, so that a new password leaves the replica the same.
    let id = fingerprint([url.origin, pathOf(url), url.search, url.username]);
    while (urls.has(id)) id = fingerprint([id, '']);
    urls.set(id, url);
  }
  return urls;
}

/** The URL without credentials, query and last slash. */
export function linkOf(url: URL): string {
  return url.origin + pathOf(url);
}

export function pathOf({ pathname }: URL): string {
  return pathname.replace(/\/+$/, '');
}
