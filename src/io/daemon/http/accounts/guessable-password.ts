/**
 * Recognizes the passwords that anybody would try first. Few common passwords reach the minimum length, and most of these
 * passwords are patterns. So this counts the pieces of a password, and needs no large list.
 */

import { nameKey } from '#base/lib/text/name-key.ts';

/** A password needs this many pieces. A piece is a common word, a year, a run, a repetition, or else a single character. */
const PIECES_MIN = 8;
/** A shorter run or repetition is chance, and counts as single characters. */
const RUN_LENGTH_MIN = 3;
/** Matches a password that only repeats a text which would be too short by itself. */
const REPEATED = /^(.{1,14})\1+$/u;

const COMMON_WORDS: readonly string[] = [
  'password passw0rd p@ssword p@ssw0rd passphrase secret changeme letmein welcome iloveyou default',
  'tocsin alertmanager prometheus oncall admin administrator correcthorsebatterystaple',
].flatMap((line) => line.split(' ').map(simplified));

/** The digits, the alphabet, and the rows and columns of common keyboards, in both directions. */
const RUNS: readonly string[] = [
  '01234567890123456789',
  'abcdefghijklmnopqrstuvwxyz',
  'qwertyuiopasdfghjklzxcvbnm',
  'qwertzuiopasdfghjklyxcvbnm',
  'azertyuiopqsdfghjklmwxcvbn',
  '!@#$%^&*()',
  '1q2w3e4r5t6y7u8i9o0p',
  '1qaz2wsx3edc4rfv5tgb6yhn',
  'qazwsxedcrfvtgbyhnujm',
].flatMap((run) => [run, Array.from(run).reverse().join('')]);

/** `ownNames` has the name and the e-mail address of the person, which count as common words. */
export function isGuessable(password: string, ownNames: readonly string[]): boolean {
  const text = simplified(password);
  if (REPEATED.test(text.replace(/[^\p{L}\p{N}]/gu, ''))) return true;
  const words = [...COMMON_WORDS, ...ownNames.map(simplified)];
  let position = 0;
  for (let pieces = 1; pieces < PIECES_MIN; pieces++)
    position += pieceLength(text, position, words);
  return position >= text.length;
}

/** Removes what adds little to a guess: capitals, spaces, and a character that follows itself. */
function simplified(text: string): string {
  return nameKey(text)
    .replace(/\s/g, '')
    .replace(/(.)\1+/gu, '$1');
}

/** Returns the length of the longest piece that begins at `position`, which is at least 1. */
function pieceLength(text: string, position: number, words: readonly string[]): number {
  const isRunOrRepetition = (part: string): boolean =>
    text.indexOf(part) < position || RUNS.some((run) => run.includes(part));
  let end = position;
  while (end < text.length && isRunOrRepetition(text.slice(position, end + 1))) end++;
  return Math.max(
    end - position >= RUN_LENGTH_MIN ? end - position : 1,
    /^(?:19|20)\d\d/.exec(text.slice(position))?.[0].length ?? 0,
    ...words.map((word) => (text.startsWith(word, position) ? word.length : 0)),
  );
}
