/** A refusal of the server, split by the keys of the definition that it names. It has no markup. */

export interface KeyProblem {
  /** The key at the top of the definition; empty if the message names none. */
  readonly key: string;
  readonly text: string;
}

const PATH = String.raw`([A-Za-z_]\w*)(?:\.[\w-]+|\[[^\]]*\])*: `;

export function problemsOf(message: string): readonly KeyProblem[] {
  // The preview names the key of its request first.
  const named = message.replace(/^check: /i, '');
  return named.split(new RegExp(`(?:\\n|; )(?=${PATH.replace('(', '(?:')})`)).map((line) => {
    const key = new RegExp(`^${PATH}`).exec(line)?.[1];
    if (key === undefined) return { key: '', text: line };
    // Messages arrive as sentences, with a capital letter that the key does not have.
    const small = (text: string): string => text.charAt(0).toLowerCase() + text.slice(1);
    return { key: small(key), text: small(line) };
  });
}
