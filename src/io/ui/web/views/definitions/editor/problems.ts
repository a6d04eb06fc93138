/**
 * Splits the server's error message about a definition into one problem for each key, so that each field can show its
 * problems.
 */

export interface KeyProblem {
  /** The top-level key of the definition that the problem concerns, or '' if the message names none. */
  readonly key: string;
  readonly text: string;
}

const PATH = String.raw`([A-Za-z_]\w*)(?:\.[\w-]+|\[[^\]]*\])*: `;

export function problemsOf(message: string): readonly KeyProblem[] {
  // Errors of a preview start with `check: `, the key of the draft in the request.
  const named = message.replace(/^check: /i, '');
  return named.split(new RegExp(`(?:\\n|; )(?=${PATH.replace('(', '(?:')})`)).map((line) => {
    const key = new RegExp(`^${PATH}`).exec(line)?.[1];
    if (key === undefined) return { key: '', text: line };
    // Undo the capital letter that request.ts gave the message, because keys are in lower case.
    const small = (text: string): string => text.charAt(0).toLowerCase() + text.slice(1);
    return { key: small(key), text: small(line) };
  });
}
