/** The lower case in which Tocsin compares words. */

/**
 * Converts only the letters A to Z to lower case. `toLowerCase` depends on the version of Unicode, can change the length
 * of a text, and turns the Kelvin sign into `k`, which would make two different e-mail addresses equal.
 */
export function lowerAscii(text: string): string {
  return text.replace(/[A-Z]/g, (letter) => String.fromCharCode(letter.charCodeAt(0) + 32));
}
