/**
 * Gives the items of an account their names in Tocsin. A name has only lower-case letters, digits, `_` and `-`, so it is
 * easy to type, and valid in a URL and in a topic of ntfy.
 *
 * A name never depends on the order of the vendor's lists. If two items want the same name, neither gets it. An item
 * keeps the name that an earlier import has saved, and no other item ever gets that name.
 */

import { createHash } from 'node:crypto';
import { compareStrings } from '#state/store/compare-strings.ts';
import type { Account, Person } from '../account.ts';
import { subjectOf, type Note, type Subject, type SubjectKind } from '../notes.ts';

/** A longer name is cut to this many characters, before it gets a suffix that makes it unique. */
const NAME_LENGTH_MAX = 40;

/** The receivers of the file that `tocsin init` writes. People and schedules cannot have the name of a receiver. */
export const STARTER_RECEIVERS: readonly string[] = ['nobody', 'default'];

/** The Latin letters that Unicode does not split into a basic letter and an accent. */
const SPELLINGS: ReadonlyMap<string, string> = new Map(
  Object.entries({ ß: 'ss', æ: 'ae', œ: 'oe', ø: 'o', ł: 'l', đ: 'd', ð: 'd', þ: 'th', ı: 'i' }),
);

/** The names by the vendor's id. */
export type NameMap = ReadonlyMap<string, string>;

/** The names that earlier imports gave, or that a user chose. They include the names of items that have left. */
export interface SavedNames {
  of(kind: SubjectKind): NameMap;
  /** Saves the name of an item for later imports. */
  keep(item: Subject, name: string): void;
}

export const NO_SAVED_NAMES: SavedNames = { of: () => new Map(), keep: () => {} };

/** An item of the account, with the vendor's id and name. */
export interface Item {
  readonly id: string;
  readonly name: string;
}

/** The names that one item would like, the best first. */
interface Wish {
  readonly id: string;
  readonly choices: readonly [string, ...string[]];
}

/**
 * Returns the names of people, schedules, policies, intakes and teams. Appends a note for each name that the import chose and
 * that is not obvious.
 */
export function nameAccount(
  account: Account,
  saved: SavedNames,
  notes: Note[],
): Readonly<Record<Exclude<SubjectKind, 'heartbeat'>, NameMap>> {
  const name = <T extends Item>(
    kind: SubjectKind,
    items: readonly T[],
    taken: Set<string>,
    wishOf: (item: T) => { readonly text: string; readonly choices: Wish['choices'] },
  ): NameMap => {
    const wishes = items.map((item) => ({ id: item.id, name: item.name, ...wishOf(item) }));
    const names = savedOrNewNames(kind, wishes, saved, taken);
    const own = new Set(names.values());
    const ifNoneWereSaved = grantNames(
      wishes,
      new Set([...taken].filter((each) => !own.has(each))),
    );
    for (const wish of wishes) {
      const { choices, id, text } = wish;
      const given = names.get(id);
      const firstFree = [...choices, withSuffix(choices[0], id)].find(
        (choice) => choice === given || !taken.has(choice),
      );
      // The import would not choose this name today. So a user chose it, or the item was renamed at the vendor.
      if (given !== firstFree && given !== ifNoneWereSaved.get(id)) continue;
      const note = { level: 'approximated', subject: subjectOf(kind, wish) } as const;
      if (given !== choices[0]) notes.push({ ...note, text: SHARED, detail: choices[0] });
      else if (plainWords(text) !== plainWords(choices[0])) notes.push({ ...note, text: INVALID });
    }
    return names;
  };
  const byName = (kind: SubjectKind) => (item: Item) => {
    const plain = nameFrom(item.name);
    // Without its other letters, a name such as "決済 API" would say only "api".
    const isWhole =
      plain !== null && !/(?!\p{Script=Latin}|\p{Script=Common})\p{L}/u.test(item.name);
    const wanted = isWhole ? plain : withSuffix(plain ?? kind, item.id);
    const others = kind === 'schedule' ? [`${wanted}-schedule`] : [];
    return { text: item.name, choices: [wanted, ...others] as const };
  };
  const notified = notifiedNames(saved);
  return {
    person: name('person', account.people, notified, wishOfPerson),
    schedule: name('schedule', account.schedules, notified, byName('schedule')),
    policy: name('policy', account.policies, new Set(), byName('policy')),
    intake: name('intake', account.intakes, new Set(), byName('intake')),
    team: name('team', account.teams ?? [], new Set(), byName('team')),
  };
}

/** Returns the names that no new person or schedule can get. */
export function notifiedNames(saved: SavedNames): Set<string> {
  return new Set([
    ...STARTER_RECEIVERS,
    ...saved.of('person').values(),
    ...saved.of('schedule').values(),
  ]);
}

/** Returns the saved name of each item, or else gives the item a name and saves that name. Adds the names to `taken`. */
export function savedOrNewNames(
  kind: SubjectKind,
  wishes: readonly (Item & Wish)[],
  saved: SavedNames,
  taken: Set<string>,
): NameMap {
  const known = saved.of(kind);
  for (const name of known.values()) taken.add(name);
  const granted = grantNames(
    wishes.filter(({ id }) => !known.has(id)),
    taken,
  );
  const nameOf = ({ id }: Item): string => known.get(id) ?? granted.get(id) ?? '';
  for (const wish of wishes.toSorted((a, b) => compareStrings(nameOf(a), nameOf(b))))
    saved.keep(subjectOf(kind, wish), nameOf(wish));
  return new Map(wishes.map((wish) => [wish.id, nameOf(wish)]));
}

const SHARED =
  'The obvious name would not be unique in Tocsin, so the import chose another name. To change the name, edit names.yml and convert again.';
const INVALID =
  'The name is too long, or has characters that imported names do not have, so the import chose a simpler name. To change the name, edit names.yml and convert again.';

/** Returns the text without the differences that deserve no note: case, and the kind of separator between words. */
function plainWords(text: string): string {
  return text
    .toLowerCase()
    .replace(/[ ._-]+/g, ' ')
    .trim();
}

function wishOfPerson(person: Person): { text: string; choices: Wish['choices'] } {
  const [user = '', domain = ''] = person.login.split('@');
  const fullName = nameFrom(person.name);
  const wanted =
    nameFrom(user) ??
    fullName ??
    nameFrom(person.email?.split('@')[0] ?? '') ??
    withSuffix('person', person.id);
  const company = nameFrom(domain.split('.')[0] ?? '');
  const withCompany = company === null ? wanted : `${wanted}-${company}`;
  return { text: user, choices: [wanted, fullName ?? wanted, withCompany] };
}

/** Returns the name for a text of the vendor, or null if nothing recognisable is left of the text. */
function nameFrom(text: string): string | null {
  const name = simplified(text);
  return name === '' || (/\p{L}/u.test(text) && !/[a-z]/.test(name)) ? null : name;
}

function simplified(text: string): string {
  const whole = text
    .normalize('NFKD')
    .toLowerCase()
    .replace(/[\p{M}'’]/gu, '')
    .replace(/\P{ASCII}/gu, (letter) => SPELLINGS.get(letter) ?? '-')
    .replace(/[^a-z0-9]+/g, (between) => (between === '_' ? '_' : '-'))
    .replace(/^[-_]|[-_]$/g, '');
  if (whole.length <= NAME_LENGTH_MAX) return whole;
  // The cut is after a word, unless less than half of the allowed length would be left.
  const words = whole.slice(0, NAME_LENGTH_MAX + 1).replace(/[-_][^-_]*$/, '');
  return (words.length < NAME_LENGTH_MAX / 2 ? whole : words).slice(0, NAME_LENGTH_MAX);
}

/** Returns four characters that are the same for an id in every import. */
function tagOf(id: string): string {
  return createHash('sha256').update(id).digest('hex').slice(0, 4);
}

/**
 * Gives each item its first choice that is free, and that no other item asks for at the same time. An item without such
 * a choice gets a suffix. Adds the names to `taken`.
 */
function grantNames(wishes: readonly Wish[], taken: Set<string>): NameMap {
  const names = new Map<string, string>();
  const contested = new Set<string>();
  let waiting = wishes;
  for (let round = 0; waiting.some(({ choices }) => round < choices.length); round++) {
    const asked = new Set<string | undefined>();
    for (const { choices } of waiting) {
      const choice = choices[round];
      if (choice !== undefined && asked.has(choice)) contested.add(choice);
      asked.add(choice);
    }
    for (const { choices, id } of waiting) {
      const choice = choices[round];
      if (choice === undefined || contested.has(choice) || taken.has(choice)) continue;
      names.set(id, choice);
      taken.add(choice);
    }
    waiting = waiting.filter(({ id }) => !names.has(id));
  }
  for (const { choices, id } of waiting.toSorted((a, b) => compareStrings(a.id, b.id))) {
    names.set(id, takeWithSuffix(choices[0], id, taken));
  }
  return names;
}

/** Returns a name such as `schedule-3f9a`. */
export function withSuffix(stem: string, id: string): string {
  return `${stem}-${tagOf(id)}`;
}

/** Returns a free name that consists of `stem` and a suffix made from `id`, and adds the name to `taken`. */
export function takeWithSuffix(stem: string, id: string, taken: Set<string>): string {
  const tagged = withSuffix(stem, id);
  let name = tagged;
  for (let count = 2; taken.has(name); count++) name = `${tagged}-${count}`;
  taken.add(name);
  return name;
}
