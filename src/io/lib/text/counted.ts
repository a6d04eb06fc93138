/** A number with its noun. */

/** `1 check`, `2 checks`. `plural` is for a noun or phrase that does not add an s. */
export function counted(count: number, singular: string, plural = `${singular}s`): string {
  return `${count} ${count === 1 ? singular : plural}`;
}
