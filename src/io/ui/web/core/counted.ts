/** A number with its noun. The application imports no code of the server, so it has its own. */

/** `1 alert`, `4,000 alerts`. `plural` is for a noun or phrase that does not add an s. */
export function counted(count: number, singular: string, plural = `${singular}s`): string {
  return `${count.toLocaleString('en')} ${count === 1 ? singular : plural}`;
}
