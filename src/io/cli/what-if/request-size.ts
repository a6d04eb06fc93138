/**
 * Limits the number of values in the request for a what-if. A limit on bytes is not enough: validating needs some
 * kilobytes for each wrong value, so a few megabytes of wrong values would exhaust the thread that all history queries share.
 */

import { Lexer } from 'yaml';
import type { SentFiles } from '#config/files/sent-files.ts';

/** The most JSON values in a request. That is enough for thousands of files and keys. A larger request gets 400. */
const JSON_VALUES_MAX = 65_536;

/**
 * The most words and signs in all files of a request together, as YAML splits them. An ordinary configuration of a
 * megabyte has about half as many. A larger request gets 400.
 */
const YAML_TOKENS_MAX = 250_000;

/** Returns an error message if the JSON text has too many values, and otherwise null. It does not parse the text. */
export function whyBodyIsTooLarge(json: string): string | null {
  let values = 0;
  let isInString = false;
  for (const [sign] of json.matchAll(/\\.|["[{,]/gs)) {
    if (sign === '"') isInString = !isInString;
    else if (!isInString && ++values > JSON_VALUES_MAX)
      return `the body has more than ${JSON_VALUES_MAX} values`;
  }
  return null;
}

/** Returns an error message if the files have too many words and signs, and otherwise null. */
export function whyFilesAreTooLarge({ files }: SentFiles): string | null {
  let tokens = 0;
  for (const { text } of files) {
    for (const token of new Lexer().lex(text)) {
      // The lexer also yields white space, and a control character before each unquoted value.
      if (token.trim() >= ' ' && ++tokens > YAML_TOKENS_MAX)
        return `config: the files have more than ${YAML_TOKENS_MAX} words and signs: run the command on a data directory`;
    }
  }
  return null;
}
