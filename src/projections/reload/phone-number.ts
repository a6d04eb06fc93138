/**
 * Phone numbers as people write them, turned into E.164.
 *
 * Promise: the result reaches the phone that the written number reaches.
 */

const E_164 = /^\+[1-9]\d{1,14}$/;

/** No country code is the beginning of another. Codes that are not listed here have three digits. */
const COUNTRY_CODE = /^\+(?:[17]|2[07]|3[0-469]|4[013-9]|5[1-8]|6[0-6]|8[1246]|9[0-58]|\d{3})/;

/**
 * Codes after which a 0 can be a part of the number: Italy, San Marino, the Vatican, Côte d'Ivoire, Burkina Faso, Niger,
 * Benin, Gabon, Congo, Eswatini, Belize, Tonga, Fiji, Tajikistan, and the services that belong to no country.
 */
const KEEPS_ZERO = /^\+(?:39|37[89]|22[5679]|24[12]|268|501|67[69]|992|80[08]|87\d|88[1238]|979)$/;

/** Trunk prefixes other than 0. They are dropped only in brackets, because a number can begin with the same digit. */
const OTHER_TRUNK_PREFIX = /^\+(?:(1) ?\(1\)|(7|370|375) ?\(8\))/;

/** Null for no number. E.164 has no signs between the digits, and no trunk prefix such as the 0 of `+44 (0)20`. */
export function phoneNumber(text: string): string | null {
  const written = text.trim().replace(OTHER_TRUNK_PREFIX, '+$1$2');
  // Digits in brackets at the end are an extension or a note.
  if (/\d\s*\(\s*\d+\s*\)$/.test(written)) return null;
  const digits = written.replace(/[\s().-]/g, '');
  const code = COUNTRY_CODE.exec(digits)?.[0] ?? '';
  const national = digits.slice(code.length);
  // Hungary's trunk prefix is 06.
  const trunkPrefix = code === '+36' ? /^06|^0/ : /^0/;
  const number = code + (KEEPS_ZERO.test(code) ? national : national.replace(trunkPrefix, ''));
  return code !== '' && E_164.test(number) ? number : null;
}
