/** Compares names as a person reads them, so that a user of a chat cannot pass for somebody else. */

/** Each Latin letter, with the Cyrillic, Greek and other characters that can pass for it in lower or upper case. */
const LOOKALIKES = {
  a: 'аαɑ',
  b: 'вβь',
  c: 'сςϲ',
  d: 'ԁ',
  e: 'еε',
  g: 'ɡ',
  h: 'нһ',
  i: 'l1|іιıӏ',
  j: 'јϳ',
  k: 'кκ',
  m: 'мμ',
  n: 'ηп',
  o: '0оοօ',
  p: 'рρ',
  q: 'ԛ',
  s: 'ѕ',
  t: 'тτ',
  u: 'υս',
  v: 'νѵ',
  w: 'ԝ',
  x: 'хχ',
  y: 'уγү',
  z: 'ζ',
};

/** These Greek capitals look like other Latin letters than their small forms do. */
const CAPITALS: Readonly<Record<string, string>> = { Η: 'h', Ν: 'n', Υ: 'y' };

const LATIN = new Map(
  Object.entries(LOOKALIKES).flatMap(([latin, all]) =>
    all.split('').map((each) => [each, latin] as const),
  ),
);

/**
 * Returns a text that is equal for names that look alike. It has no invisible characters, accents, spaces or
 * punctuation, and a letter of another alphabet or font becomes the Latin letter that it resembles.
 */
export function appearanceOf(name: string): string {
  return name
    .normalize('NFKD')
    .replace(/[ΗΝΥ]/g, (each) => CAPITALS[each] ?? each)
    .toLowerCase()
    .replace(/[^]/gu, (each) => LATIN.get(each) ?? each)
    .replace(/\p{DI}|[^\p{L}\p{N}]/gu, '')
    .replaceAll('rn', 'm');
}
