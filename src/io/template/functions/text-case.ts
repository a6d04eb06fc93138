/**
 * Upper, lower and title case, character by character as Go and its `cases.Title` have them. Pure:
 * the same texts on every machine with the same Unicode tables.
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
  // Go looks at one character at a time: Σ has no special form at the end of a word, and İ is one
  // character.
  return lowerCase(text.replaceAll('İ', 'i').replaceAll('Σ', 'σ'));
}

/** In ASCII each case mapping replaces one character by one. */
function isPlain(text: string): boolean {
  // oxlint-disable-next-line no-control-regex -- ASCII.
  return /^[\x00-\x7f]*$/.test(text);
}

/** Scripts that have no spaces between words: each of their characters is one. */
const UNSPACED = ['Hani', 'Hira', 'Kana', 'Thai', 'Laoo', 'Khmr', 'Mymr']
  .map((script) => `\\p{scx=${script}}`)
  .join('');

const IN_WORD = `(?:(?![${UNSPACED}\u200b])[\\p{Alphabetic}\\p{M}\\p{Nd}\\p{Pc}\\p{Cf}])`;

/** Points and quotes that belong to a word when a single one is inside it. */
const INSIDE =
  "['.:\xb7\u0387\u055f\u05f4\u2018\u2019\u2024\u2027\ufe13\ufe52\ufe55\uff07\uff0e\uff1a]";

/** A word as defined by Unicode Standard Annex 29. */
const WORD = new RegExp(`${IN_WORD}+(?:${INSIDE}${IN_WORD}+)*`, 'gu');

/** The first letter of each word in title case; the rest in lower case, unless it is kept. */
export function title(text: string, keepsRest = false): string {
  return text.replace(WORD, (word) => {
    const first = /\p{Cased}/u.exec(word);
    if (first === null) return word;
    const [letter] = first;
    const rest = word.slice(first.index + letter.length);
    // Σ has a special form at the end of a word, which depends on the letters before it.
    const lowered = lowerCase(letter + rest).slice(lowerCase(letter).length);
    return word.slice(0, first.index) + titleCase(letter) + (keepsRest ? rest : lowered);
  });
}

/** Digraph letters have a special form at the start of a word. */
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
 * The large form of a small Greek letter with an iota below it, or undefined for other letters. In
 * upper case alone the iota would be a letter of its own.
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
