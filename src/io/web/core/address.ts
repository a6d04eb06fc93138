/** Builds URLs of the server. Its root, including any path prefix, is always two folders above the scripts. */

const ROOT = new URL(/* @vite-ignore */ '../../', import.meta.url);

/** Returns the URL for a path of the server, such as `api/v2/alerts`. The path has no leading slash. */
export function serverUrl(path: string): string {
  return new URL(path, ROOT).href;
}

/** Appends a query string to a path. Null and empty values are omitted, and a list becomes a repeated parameter. */
export function withQuery(
  path: string,
  query: Readonly<Record<string, string | number | readonly string[] | null | undefined>>,
): string {
  const parameters = new URLSearchParams();
  for (const [name, value] of Object.entries(query)) {
    for (const each of Array.isArray(value) ? (value as readonly string[]) : [value]) {
      if (each !== null && each !== undefined && each !== '') parameters.append(name, String(each));
    }
  }
  const text = parameters.toString();
  return text === '' ? path : `${path}?${text}`;
}

/**
 * Returns the URL if it is http or https, and otherwise null. Annotations are untrusted, and may hold a `javascript:`
 * URL.
 */
export function safeUrl(text: string): string | null {
  if (!/^https?:\/\//i.test(text) || !URL.canParse(text)) return null;
  return new URL(text).href;
}
