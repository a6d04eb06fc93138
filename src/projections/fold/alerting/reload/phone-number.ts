/**
 * Converts phone numbers as people write them to the E.164 format. The result reaches the same phone as the written
 * number.
 */

const E_164 = /^\+[1-9]\d{1,14}$/;

/**
 * Matches the country code. No code is a prefix of another, and all codes that are not listed here have three digits.
 */
const COUNTRY_CODE = /^\+(?:[17]|2[07]|3[0-469]|4[013-9]|5[1-8]|6[0-6]|8[1246]|9[0-58]|\d{3})/;

/**
 * The country codes after which a leading 0 can be part of the number: Italy, San Marino, the Vatican, Côte d'Ivoire,
 * Burkina Faso, Niger, Benin, Gabon, Congo, Eswatini, Belize, Tonga, Fiji, Tajikistan, and the services that belong to
 * no country.
 */
const KEEPS_ZERO = /^\+(?:39|37[89]|22[5679]|24[12]|268|501|67[69]|992|80[08]|87\d|88[1238]|979)$/;

/** Trunk prefixes other than 0. They are dropped only in brackets, because a number can begin with the same digit. */
const OTHER_TRUNK_PREFIX = /^\+(?:(1) ?\(1\)|(7|370|375) ?\(8\))/;

/**
 * Returns the number in E.164 format, or null if `text` is not a valid international number. Separators are removed,
 * and so is a trunk prefix such as the 0 in `+44 (0)20`.
 */
export function phoneNumber(text: string): string | null {
  const written = text.trim().replace(OTHER_TRUNK_PREFIX, '+$1$2');
  // Reject digits in brackets at the end: they are an extension or a note, not part of the number.
  if (/\d\s*\(\s*\d+\s*\)$/.test(written)) return null;
  const digits = written.replace(/[\s().-]/g, '');
  const code = COUNTRY_CODE.exec(digits)?.[0] ?? '';
  const national = digits.slice(code.length);
  // Hungary's trunk prefix is 06.
  const trunkPrefix = code === '+36' ? /^06|^0/ : /^0/;
  const number = code + (KEEPS_ZERO.test(code) ? national : national.replace(trunkPrefix, ''));
  return code !== '' && E_164.test(number) ? number : null;
}
