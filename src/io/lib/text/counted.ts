/** A number with its noun. It is here because `config/`, `http/` and `replay/` may all import this folder. */

/** `1 check`, `2 checks`; only for nouns whose plural adds an s. */
export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}
