/** Reads and matches the warnings of an answer of the API by their sentences. */

import { expect } from 'vitest';
import { warningSentences } from '../../src/io/base/lib/text/form-messages.ts';

/** Returns the sentence of each warning of an answer. */
export function warningsIn(answer: unknown): readonly string[] {
  return warningSentences(answer as object);
}

/** Returns a matcher for each warning. Each item of `sentences` is a sentence, or a matcher of a sentence. */
export function withSentences(sentences: readonly unknown[]): unknown[] {
  return sentences.map((detail) => expect.objectContaining({ detail }) as unknown);
}
