/**
 * Splits the server's error message about a definition into one problem for each key, so that each field can show its
 * problems.
 */

import { capitalized } from '../../../../base/lib/text/capitalized.ts';

export interface KeyProblem {
  /** The top-level key of the definition that the problem concerns, or '' if the message names none. */
  readonly key: string;
  readonly text: string;
}

const PATH = String.raw`([A-Za-z_]\w*)(?:\.[\w-]+|\[[^\]]*\])*: `;

/** Matches the start of an error about the definition as a whole, such as `the person: `. */
const WHOLE = '[Tt]he [a-z ]+: ';

/** Stands in place of a key for an error about the channels of a person, which are spread over several keys. */
export const CHANNELS_KEY = '(channels)';

export function problemsOf(message: string): readonly KeyProblem[] {
  // Errors of a preview start with `check: `, the key of the draft in the request.
  const named = message.replace(/^check: /i, '');
  const next = new RegExp(`(?:\\n|; )(?=${PATH.replace('(', '(?:')}|${WHOLE})`);
  return named.split(next).map((line) => {
    const key = new RegExp(`^${PATH}`).exec(line)?.[1];
    if (key === undefined) return keylessProblem(line);
    // Undo the capital letter that request.ts gave the message, because keys are in lower case.
    const small = (text: string): string => text.charAt(0).toLowerCase() + text.slice(1);
    return { key: small(key), text: small(line) };
  });
}

/** Finds the field for an error that does not begin with a key. */
function keylessProblem(message: string): KeyProblem {
  // `the check: has no condition` becomes one sentence. Any other message has a subject of its own.
  const whole = message.replace(new RegExp(`^${WHOLE}(?:(has|is|must|needs) )?`), (start, verb) =>
    verb === undefined ? '' : start.replace(': ', ' '),
  );
  const text = sentence(withoutBrackets(whole));
  const need = /^the person ".*" (needs a channel.*)/is.exec(text)?.[1];
  if (need !== undefined) {
    return { key: CHANNELS_KEY, text: `A person ${need}` };
  }
  const keyed = /^the (heartbeat|intake)s .* have the same key/is.exec(text)?.[1];
  if (keyed !== undefined)
    return { key: 'key', text: `key: another ${keyed} has this key. Choose another key.` };
  // The server asks to rename one of two definitions if their names clash.
  if (text.endsWith(': rename one.')) return { key: 'name', text: `name: ${text}` };
  return { key: '', text };
}

/** Turns the hint of an error, which is in brackets at its end, into a second sentence. */
export function withoutBrackets(message: string): string {
  const [, problem = message, hint] = /^([^]*) \(hint: ([^]*)\)\.?$/.exec(message) ?? [];
  return hint === undefined ? problem : `${problem}. ${sentence(hint)}`;
}

export function sentence(text: string): string {
  // A key, such as `api_url`, keeps its spelling at the start of a sentence.
  const first = /^\w*_/.test(text) ? text : capitalized(text);
  return /[.?]$/.test(first) ? first : `${first}.`;
}
