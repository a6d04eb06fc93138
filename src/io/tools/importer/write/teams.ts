/** Writes the teams of an account, and decides which team owns each of its items. */

import { TEAM_PEOPLE_MAX } from '#commands/config/teams.ts';
import { addToList } from '#state/store/collections.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import type { Account } from '../account.ts';
import type { Definition } from '../conversion.ts';
import { notesAbout, subjectOf, type Note, type SubjectKind } from '../notes.ts';
import type { Item, NameMap } from './names.ts';

const NO_MEMBERS =
  'The vendor showed no member of these teams whom Tocsin can page. Only admins can change what such a team owns, until you add people or groups to it.';
const TOO_MANY_MEMBERS = `A team lists at most ${TEAM_PEOPLE_MAX} people, so these teams list nobody. Give each of them the group that its members have at sign-in.`;
const SHARED =
  'Several teams own these items at the vendor. A definition has at most one team, so these items have none, and everybody with the scope "define" can change them.';

interface TeamContext {
  /** The names in Tocsin of the teams, and of the people who are written. */
  readonly names: Readonly<Record<'team' | 'person', NameMap>>;
  readonly notes: Note[];
}

interface WrittenTeams {
  readonly definitions: readonly Definition[];
  /** Returns `definition`, which was written for `item`, with the key `team` if exactly one team owns that item. */
  readonly withTeam: (kind: SubjectKind, item: Item, definition: Definition) => Definition;
}

export function writeTeams({ teams = [] }: Account, { names, notes }: TeamContext): WrittenTeams {
  const ownersByItem = new Map<string, string[]>();
  const definitions = teams.map((team): Definition => {
    const name = names.team.get(team.id) ?? '';
    for (const { id, kind } of team.items) addToList(ownersByItem, `${kind} ${id}`, name);
    const members = team.items.filter(({ kind }) => kind === 'person');
    const people = [...new Set(members.flatMap(({ id }) => names.person.get(id) ?? []))];
    if (people.length > 0 && people.length <= TEAM_PEOPLE_MAX)
      return { name, people: people.sort(compareStrings) };
    const note = notesAbout(notes, subjectOf('team', team));
    note('approximated', people.length === 0 ? NO_MEMBERS : TOO_MANY_MEMBERS);
    return { name };
  });
  const withTeam: WrittenTeams['withTeam'] = (kind, item, definition) => {
    const owners = [...new Set(ownersByItem.get(`${kind} ${item.id}`))].sort(compareStrings);
    if (owners.length > 1)
      notesAbout(notes, subjectOf(kind, item))('approximated', SHARED, owners.join(', '));
    const { name, ...keys } = definition;
    return owners.length === 1 ? { name, team: owners[0], ...keys } : definition;
  };
  return { definitions, withTeam };
}
