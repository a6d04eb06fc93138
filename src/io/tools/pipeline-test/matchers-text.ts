/** Formats a list of matchers as one string, to compare two lists or to write a list into a test file. */

import { matcherText, quotedMatcher, type Matcher } from '#commands/matchers.ts';

/** Returns a string that is equal for the same matchers in any order. */
export function matchersText(matchers: readonly Matcher[]): string {
  return matchers.map(matcherText).sort().join(', ');
}

const PLAIN_NAME = /^[a-zA-Z_:][a-zA-Z0-9_:]*$/;

/** Formats matchers so that they can be parsed again. A label name with special characters is quoted. */
export function matcherLine(matchers: readonly Matcher[]): string {
  return matchers
    .map((each) => (PLAIN_NAME.test(each.name) ? matcherText(each) : quotedMatcher(each)))
    .join(', ');
}
