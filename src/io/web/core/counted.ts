/**
 * Formats a number with its noun. The server has a similar function, but the web interface cannot import code of the
 * server.
 */

/** Returns a phrase such as `1 alert` or `4,000 alerts`. Pass `plural` if the plural is not formed by adding an s. */
export function counted(count: number, singular: string, plural = `${singular}s`): string {
  return `${count.toLocaleString('en')} ${count === 1 ? singular : plural}`;
}
