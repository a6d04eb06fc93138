/** Builds URLs of the server. Its root, including any path prefix, is always two folders above the scripts. */

const ROOT = new URL(/* @vite-ignore */ '../../', import.meta.url);

/** Returns the URL for a path of the server, such as `ping/backup`. The path has no leading slash. */
export function serverUrl(path: string): string {
  return new URL(path, ROOT).href;
}

/**
 * Returns the URL if it is http or https, and otherwise null. Annotations are untrusted, and may hold a `javascript:`
 * URL.
 */
export function safeUrl(text: string): string | null {
  if (!/^https?:\/\//i.test(text) || !URL.canParse(text)) return null;
  return new URL(text).href;
}
