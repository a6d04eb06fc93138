/**
 * Reads phone numbers as they are pasted from an address book or a web page: with invisible characters, typographic
 * separators or quotes.
 *
 * The fold reads only the forms that `phoneNumber` accepts. So a number in any other form is
 * rewritten to E.164 before it is stored.
 */

import { phoneNumber } from '#fold/alerting/reload/phone-number.ts';

/** Matches the full-width digits and both sets of Arabic digits. The last four bits of each code are its value. */
const OTHER_DIGITS = /[\uFF10-\uFF19\u0660-\u0669\u06F0-\u06F9]/g;

/** Returns the number in E.164 format, or null if `text` is not a valid international number. */
export function pastedNumber(text: string): string | null {
  const plain = text
    .replace(/\p{Default_Ignorable_Code_Point}/gu, '')
    .replace(OTHER_DIGITS, (digit) => String(digit.charCodeAt(0) % 16))
    // These are the full-width forms of ASCII characters, such as the plus sign and brackets.
    .replace(/[\uFF01-\uFF5E]/g, (each) => each.normalize('NFKC'))
    .replace(/[\p{Dash}·•・ー_]/gu, '-')
    .replace(/[\p{Quotation_Mark}<>]/gu, ' ')
    .trim()
    .replace(/^tel:|[,;]$/gi, '')
    // A slash after the area code is a separator. A later slash may begin a second number, so it stays and is refused.
    .replace(/^((?:[^\d/]*\d){3,8}[^\d/]*)\/(?=(?:\D*\d){4})/, '$1');
  return phoneNumber(plain);
}

/** Returns a pasted number in E.164 format. Any other text, and a number that needs no rewriting, stays as it is. */
export function storedNumber(text: string): string {
  return phoneNumber(text) === null ? (pastedNumber(text) ?? text) : text;
}

/** The lengths after the country code, for some large countries and ranges whose numbers vary little in length. */
const KNOWN_LENGTHS: readonly (readonly [code: string, range: RegExp, min: number, max: number])[] =
  [
    ['+1', /^\+1/, 10, 10],
    ['+33', /^\+33[1-6]/, 9, 9],
    ['+44', /^\+447/, 10, 10],
    ['+49', /^\+491[5-7]/, 10, 11],
    ['+61', /^\+614/, 9, 9],
    ['+91', /^\+91[6-9]/, 10, 10],
  ];

/** The shortest numbers in the world, in Niue and Tokelau, have this many digits with their country code. */
const DIGITS_MIN = 7;

/** Returns why a number in E.164 format cannot reach a phone, or null if its length is possible. The text has no part of the number except its country code. */
export function lengthProblem(number: string): string | null {
  const known = KNOWN_LENGTHS.find(([, range]) => range.test(number));
  if (known === undefined)
    return number.length - 1 < DIGITS_MIN ? 'has too few digits for a phone number' : null;
  const [code, , min, max] = known;
  const length = number.length - code.length;
  if (length >= min && length <= max) return null;
  return `has ${length} digits after ${code}, but such a number has ${min === max ? min : `${min} or ${max}`}`;
}
