/** The masks that stand for stored secrets in a draft. Sent back to the server, a mask keeps its secret. */

const MASK = /<secret(?: \w+)?>/;

/** Returns the first mask in a text, such as `<secret>` or `<secret 3f9a1c07>`. */
export function maskIn(text: string): string | undefined {
  return MASK.exec(text)?.[0];
}

export function isMask(value: unknown): value is string {
  return typeof value === 'string' && maskIn(value) === value;
}

/**
 * Returns the position in `stored` of the channel that the draft's `channel` continues: the channel that is equal, or else
 * the only channel with the same tagged masks. Returns -1 if there is no such channel.
 */
export function storedPosition(channel: unknown, stored: readonly unknown[]): number {
  const text = JSON.stringify(channel);
  const tagsOf = (json: string): string => (json.match(/<secret \w+>/g) ?? []).sort().join();
  const texts = stored.map((each) => JSON.stringify(each));
  const tags = texts.map(tagsOf);
  const only = (list: readonly string[], wanted: string): number =>
    wanted !== '' && list.indexOf(wanted) === list.lastIndexOf(wanted) ? list.indexOf(wanted) : -1;
  return texts.includes(text) ? only(texts, text) : only(tags, tagsOf(text));
}
