/** Formats a list of matchers as one string, to compare two lists or to write a list into a test file. */

import { matcherText, type Matcher } from '../../../commands/matchers.ts';

/** Returns a string that is equal for the same matchers in any order. */
export function matchersText(matchers: readonly Matcher[]): string {
  return matchers.map(matcherText).sort().join(', ');
}

const PLAIN_NAME = /^[a-zA-Z_:][a-zA-Z0-9_:]*$/;

/** Formats matchers so that they can be parsed again. A label name with special characters is quoted. */
export function matcherLine(matchers: readonly Matcher[]): string {
  return matchers
    .map((matcher) => {
      const { name, op, value } = matcher;
      return PLAIN_NAME.test(name)
        ? matcherText(matcher)
        : `${JSON.stringify(name)}${op}${JSON.stringify(value)}`;
    })
    .join(', ');
}
