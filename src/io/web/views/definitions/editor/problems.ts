/** Turns the parts of the server's error about a definition into one problem for each key, so that each field can show its problems. */

import { capitalized } from '#base/lib/text/capitalized.ts';
import type { FormMessage, ProblemParts } from '#service/api/problems.ts';

export interface KeyProblem {
  /** The top-level key of the definition that the problem concerns, or '' if it concerns the whole definition. */
  readonly key: string;
  readonly text: string;
  /** With the parts, a form can show the problem at a field below `key`. */
  readonly parts?: FormMessage;
}

/** Stands in place of a key for an error about the channels of a person, which are spread over several keys. */
export const CHANNELS_KEY = '(channels)';

/** If an error has no parts, its whole message becomes one problem without a key. */
export function problemsOf(error: {
  readonly message: string;
  readonly parts: ProblemParts;
}): readonly KeyProblem[] {
  const { problems } = error.parts;
  if (problems === undefined) return [{ key: '', text: error.message }];
  return problems.map((parts, i) => {
    const { code, hint, message, path } = parts;
    const key = /^[\w-]*/.exec(path)?.[0] ?? '';
    if (path === '')
      return { key: code === 'needs-channel' ? CHANNELS_KEY : '', text: sentencesOf(parts) };
    // A form has no field for a key that needs quotes.
    if (key === '') return { key, text: `${path}: ${sentencesOf(parts)}` };
    // Beside the YAML, the problems read as one sentence, which the last problem ends.
    const detail = `${path}: ${message}${hint && ` (hint: ${hint})`}`;
    const isOpen = i === problems.length - 1 && !/[.!?]$/.test(detail);
    return { key, text: isOpen ? `${detail}.` : detail, parts };
  });
}

/** Returns the message as one sentence, and the hint as a second sentence. */
export function sentencesOf({ hint, message }: FormMessage): string {
  return hint === '' ? sentence(message) : `${sentence(message)} ${sentence(hint)}`;
}

export function sentence(text: string): string {
  // A key, such as `api_url`, keeps its spelling at the start of a sentence.
  const first = /^\w*_/.test(text) ? text : capitalized(text);
  return /[.?]$/.test(first) ? first : `${first}.`;
}
