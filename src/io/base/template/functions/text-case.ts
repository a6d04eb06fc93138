/**
 * Converts strings to upper, lower and title case, character by character, as Go and its `cases.Title` do. Pure:
 * machines with the same Unicode tables give the same results.
 */

export function upper(text: string): string {
  if (isPlain(text)) return upperCase(text);
  let result = '';
  for (const character of text) {
    const changed = withIota(character) ?? upperCase(character);
    // A character whose upper case has two characters, such as ß, is not changed.
    const isOne = changed.length === ((changed.codePointAt(0) ?? 0) > 0xffff ? 2 : 1);
    result += isOne ? changed : character;
  }
  return result;
}

export function lower(text: string): string {
  if (isPlain(text)) return lowerCase(text);
  // Go maps one character at a time. So Σ gets no special form at the end of a word, and İ becomes the single character
  // i.
  return lowerCase(text.replaceAll('İ', 'i').replaceAll('Σ', 'σ'));
}

/** Returns whether the string is ASCII, for which JavaScript's case mapping agrees with Go's. */
function isPlain(text: string): boolean {
  // oxlint-disable-next-line no-control-regex -- ASCII.
  return /^[\x00-\x7f]*$/.test(text);
}

/** The scripts that have no spaces between words. Their characters are never part of a longer word. */
const UNSPACED = ['Hani', 'Hira', 'Kana', 'Thai', 'Laoo', 'Khmr', 'Mymr']
  .map((script) => `\\p{scx=${script}}`)
  .join('');

const IN_WORD = `(?:(?![${UNSPACED}\u200b])[\\p{Alphabetic}\\p{M}\\p{Nd}\\p{Pc}\\p{Cf}])`;

/** Dots and apostrophes that belong to a word if a single one stands between two of its letters. */
const INSIDE =
  "['.:\xb7\u0387\u055f\u05f4\u2018\u2019\u2024\u2027\ufe13\ufe52\ufe55\uff07\uff0e\uff1a]";

/** Matches a word as Unicode Standard Annex 29 defines it. */
const WORD = new RegExp(`${IN_WORD}+(?:${INSIDE}${IN_WORD}+)*`, 'gu');

/**
 * Puts the first letter of each word in title case. The other letters are put in lower case, unless `keepsRest` is set.
 */
export function title(text: string, keepsRest = false): string {
  return text.replace(WORD, (word) => {
    const first = /\p{Cased}/u.exec(word);
    if (first === null) return word;
    const [letter] = first;
    const rest = word.slice(first.index + letter.length);
    // Lower the rest together with its first letter, because the form of a final Σ depends on the letters before it.
    const lowered = lowerCase(letter + rest).slice(lowerCase(letter).length);
    return word.slice(0, first.index) + titleCase(letter) + (keepsRest ? rest : lowered);
  });
}

/** The title case of digraph letters, which differs from their upper case. */
const DIGRAPHS: Readonly<Record<string, string>> = {
  Ǆ: 'ǅ',
  ǆ: 'ǅ',
  Ǉ: 'ǈ',
  ǉ: 'ǈ',
  Ǌ: 'ǋ',
  ǌ: 'ǋ',
  Ǳ: 'ǲ',
  ǳ: 'ǲ',
};

function titleCase(letter: string): string {
  // One letter can become two: ß is Ss, and ŉ is ʼN.
  const [, first = '', rest = ''] = /^(\P{Lu}*\p{Lu}?)(.*)$/su.exec(upperCase(letter)) ?? [];
  return DIGRAPHS[letter] ?? withIota(letter) ?? first + lowerCase(rest);
}

/**
 * Returns the capital form of a Greek letter with an iota subscript, or undefined for any other letter. JavaScript's
 * `toUpperCase` would turn the iota into a separate letter.
 */
function withIota(letter: string): string | undefined {
  const code = letter.codePointAt(0) ?? 0;
  if (code < 0x1f80 || code > 0x1ff3) return undefined;
  if (code < 0x1fb0) return String.fromCodePoint(code | 8);
  return [0x1fb3, 0x1fc3, 0x1ff3].includes(code) ? String.fromCodePoint(code + 9) : undefined;
}

function upperCase(text: string): string {
  // oxlint-disable-next-line pure/no-world -- Shown to people and never folded.
  return text.toUpperCase();
}

function lowerCase(text: string): string {
  // oxlint-disable-next-line pure/no-world -- Shown to people and never folded.
  return text.toLowerCase();
}
