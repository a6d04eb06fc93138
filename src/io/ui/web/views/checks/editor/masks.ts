/** The masks that stand for stored secrets in a draft. Sent back to the server, a mask keeps its secret. */

const MASK = /<secret(?: \w+)?>/;

/** Returns the first mask in a text, such as `<secret>` or `<secret 3f9a1c07>`. */
export function maskIn(text: string): string | undefined {
  return MASK.exec(text)?.[0];
}

export function isMask(value: unknown): value is string {
  return typeof value === 'string' && maskIn(value) === value;
}
