/**
 * Two sizes of a test: `npm test` and `npm run test:all` try every kind of case. `npm run test:long` tries every case
 * of each kind, and the files named `*.long.test.ts`.
 */

const isLong = process.env['TOCSIN_TEST_LONG'] === '1';

export function thorough<Size>(long: Size, short: Size): Size {
  return isLong ? long : short;
}

/** All cases in the long run; otherwise the one at index `first` and every `nth` after it. */
export function sampled<Case>(cases: Iterable<Case>, nth: number, first = 0): readonly Case[] {
  return [...cases].filter((_, i) => isLong || i % nth === first % nth);
}
