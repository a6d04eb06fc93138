/** Names and escapes for characters that a terminal does not show or obeys, or that look like others. */

const NAMES: readonly (readonly [RegExp, string])[] = [
  [/\t/, 'tab'],
  [/[\r\n\u2028\u2029]/, 'line break'],
  [/\p{Cc}/u, 'control character'],
  [/[\u00a0\u2007\u202f]/, 'no-break space'],
  [/[^\P{Zs} ]/u, 'typographic space'],
  [/\u200b/, 'zero-width space'],
  [/\ufeff/, 'byte order mark'],
  [/\u00ad/, 'soft hyphen'],
  [/\p{Cf}/u, 'zero-width character'],
  [/[\u2018-\u201f]/, 'smart quote'],
  [/[\u2010-\u2015\u2212]/, 'typographic dash'],
];

/** Returns a name such as `no-break space` for an invisible or misleading character, and undefined for any other. */
export function characterName(character: string): string | undefined {
  return NAMES.find(([pattern]) => pattern.test(character))?.[1];
}

/** Formats the code point of a character, such as `U+00A0`. */
export function codePointText(character: string): string {
  return `U+${(character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')}`;
}

/** Returns a hint on how to correct a character that {@link characterName} has a name for. `noun` is how the hint refers to the character. */
export function characterHint(character: string, noun = 'it'): string {
  if (/\p{Zs}/u.test(character)) return 'type a normal space';
  if (/\p{Pi}|\p{Pf}|\p{Ps}/u.test(character)) return 'type a straight quote';
  return /\p{Pd}|\p{Sm}/u.test(character) ? 'type a hyphen' : `remove ${noun}`;
}

/** Returns the message as one line, with each invisible character replaced by its name, such as `<tab U+0009>`. */
export function printable(message: string): string {
  return message.replace(
    /(?! )[\p{Cc}\p{Cf}\p{Z}]/gu,
    (character) => `<${characterName(character)} ${codePointText(character)}>`,
  );
}

/** Matches control characters, line separators, and the characters that change the direction of text. */
const CONTROL = /[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu;
/** Like {@link CONTROL}, but without tabs and line ends. */
const CONTROL_IN_LINES = /(?![\t\n]|\r\n)[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu;

/** Returns the text on one line, with each character that a terminal would obey written as an escape such as `\u009b`. */
export function escapedLine(text: string): string {
  return text.replace(CONTROL, escapeOf);
}

/** Like {@link escapedLine}, but keeps tabs and line ends. The escapes are JSON's, so a JSON text keeps its value. */
export function escapedLines(text: string): string {
  return text.replace(CONTROL_IN_LINES, escapeOf);
}

function escapeOf(character: string): string {
  const code = character.charCodeAt(0);
  if (code < 0x20) return JSON.stringify(character).slice(1, -1);
  return `\\u${code.toString(16).padStart(4, '0')}`;
}
