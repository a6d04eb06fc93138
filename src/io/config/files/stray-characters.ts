/**
 * Finds characters that get into YAML when it is copied from a web page or a word processor, such as typographic
 * quotes. The result is often valid YAML with a different meaning: `severity=“page”` matches no alert.
 *
 * Such characters are not reported in comments, in block scalars, or in the middle of prose.
 */

import { Scalar, visit, type Document } from 'yaml';
import { characterHint, characterName, codePointText } from '#base/lib/text/characters.ts';

interface StrayCharacter {
  /** The offset of the character in the text. */
  readonly at: number;
  readonly message: string;
  readonly hint: string;
}

const SPACE = String.raw`[^\P{Zs} ]`;
const QUOTE = String.raw`[\u2018-\u201f]`;

interface CharacterRule {
  readonly pattern: RegExp;
  readonly effect: string;
  readonly isOnlyPlain: boolean;
}

const CHARACTER_RULES: readonly CharacterRule[] = [
  rule(String.raw`(?<=^ *|^-|\w:)${SPACE}|${SPACE}$`, 'separates nothing in YAML', true),
  rule(`^${QUOTE}`, 'quotes nothing in YAML', true),
  rule(String.raw`^[\u2010-\u2015](?=\s)`, 'begins no item of a list', true),
  rule(`(?<=[=~] ?)${QUOTE}`, 'becomes part of the value', false),
  // Emoji and many scripts need invisible joiners and direction marks. So report these only between ASCII characters.
  rule(String.raw`(?<!\P{ASCII})\p{Cf}(?!\P{ASCII})`, 'becomes part of the text', false),
];

function rule(source: string, effect: string, isOnlyPlain: boolean): CharacterRule {
  // The look-ahead is for speed: it keeps the look-behinds from running at every ASCII character.
  return { pattern: new RegExp(`(?=\\P{ASCII})(?:${source})`, 'mu'), effect, isOnlyPlain };
}

/** Returns the stray characters of a document, at most one for each scalar. */
export function strayCharacters(text: string, document: Document): StrayCharacter[] {
  const found: StrayCharacter[] = [];
  if (!/\P{ASCII}/u.test(text)) return found;
  visit(document, {
    Scalar: (_, { range, type }) => {
      if (type === Scalar.BLOCK_LITERAL || type === Scalar.BLOCK_FOLDED) return;
      const [start = 0, end = 0] = range ?? [];
      for (const { effect, isOnlyPlain, pattern } of CHARACTER_RULES) {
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
