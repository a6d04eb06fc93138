/**
 * Characters that come into YAML when it is copied from a web page or a word processor. The result
 * is often valid YAML with another meaning: `severity=“page”` matches no alert.
 *
 * Promise: comments, blocks of text, and such characters in the middle of prose are not reported.
 */

import { Scalar, visit, type Document } from 'yaml';
import { characterHint, characterName, codePointText } from '../../lib/text/characters.ts';

interface StrayCharacter {
  /** An offset into the text. */
  readonly at: number;
  readonly message: string;
  readonly hint: string;
}

const SPACE = String.raw`[^\P{Zs} ]`;
const QUOTE = String.raw`[\u2018-\u201f]`;

interface Rule {
  readonly pattern: RegExp;
  readonly effect: string;
  readonly isOnlyPlain: boolean;
}

const RULES: readonly Rule[] = [
  rule(String.raw`(?<=^ *|^-|\w:)${SPACE}|${SPACE}$`, 'separates nothing in YAML', true),
  rule(`^${QUOTE}`, 'quotes nothing in YAML', true),
  rule(String.raw`^[\u2010-\u2015](?=\s)`, 'begins no item of a list', true),
  rule(`(?<=[=~] ?)${QUOTE}`, 'becomes part of the value', false),
  // Emoji and many scripts need joiners and marks of direction; ASCII does not.
  rule(String.raw`(?<!\P{ASCII})\p{Cf}(?!\P{ASCII})`, 'becomes part of the text', false),
];

function rule(source: string, effect: string, isOnlyPlain: boolean): Rule {
  // The look-ahead keeps the look-behinds from running at each ASCII character.
  return { pattern: new RegExp(`(?=\\P{ASCII})(?:${source})`, 'mu'), effect, isOnlyPlain };
}

/** At most one for each key and value. */
export function strayCharacters(text: string, document: Document): StrayCharacter[] {
  const found: StrayCharacter[] = [];
  if (!/\P{ASCII}/u.test(text)) return found;
  visit(document, {
    Scalar: (_, { range, type }) => {
      if (type === Scalar.BLOCK_LITERAL || type === Scalar.BLOCK_FOLDED) return;
      const [start = 0, end = 0] = range ?? [];
      for (const { effect, isOnlyPlain, pattern } of RULES) {
        if (isOnlyPlain && type !== Scalar.PLAIN) continue;
        const match = pattern.exec(text.slice(start, end));
        if (match === null) continue;
        const [char] = match;
        const message = `found a ${characterName(char)}, ${codePointText(char)}, which ${effect}`;
        found.push({ at: start + match.index, message, hint: characterHint(char) });
        return;
      }
    },
  });
  return found;
}
