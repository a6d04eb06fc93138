/** Reads the section `teams`, and the key `team` of the definitions that a team can own. */

import { fields, list, maybe, name } from '#base/schema/fields.ts';
import { isFields, Scalar, scalarText, type Value } from '#base/schema/tree.ts';
import type { Config } from '#commands/config/config.ts';
import { DEFINITION_KINDS, isOwnable, TEAMS_MAX } from '#commands/config/kinds.ts';
import { TEAM_GROUPS_MAX, TEAM_PEOPLE_MAX, type Ownership } from '#commands/config/teams.ts';
import { LIMITS } from '#commands/limits.ts';
import type { Reader } from '../reader.ts';
import type { Names } from './names.ts';

/** The schema of the key `team`. {@link readOwnerships} reads the key for all kinds. */
export const teamKey = maybe(name(LIMITS.name));

function namesUpTo(countMax: number, lengthMax: number) {
  const error = `has over ${countMax} items`;
  return maybe(list(name(lengthMax)).refine((all) => all.length <= countMax, { error }));
}

export const teamFields = fields({
  name: name(LIMITS.name),
  people: namesUpTo(TEAM_PEOPLE_MAX, LIMITS.name),
  groups: namesUpTo(TEAM_GROUPS_MAX, LIMITS.actorName),
});

export function readTeams(reader: Reader, names: Names): Pick<Config, 'teams'> {
  const items = reader.presentItems(reader.sections['teams'], ['teams']);
  if (items.length > TEAMS_MAX) {
    reader.problem(['teams'], `has ${items.length} items; the limit is ${TEAMS_MAX}`);
    return {};
  }
  names.requireUnique(['teams']);
  const teams = items.flatMap(([value, path]) => {
    const given = reader.read(teamFields, value, path);
    if (given === undefined) return [];
    const { groups = [], people = [] } = given;
    for (const [i, person] of people.entries())
      names.require(['people'], person, [...path, 'people', i]);
    return [{ name: given.name, people: [...new Set(people)], groups: [...new Set(groups)] }];
  });
  return teams.length === 0 ? {} : { teams };
}

/**
 * Returns the team of each definition that has the key `team`. A shard ignores the key, because it gets the same checks
 * as its notifying cluster, but not that cluster's teams.
 */
export function readOwnerships(
  reader: Reader,
  names: Names,
  { shard }: Pick<Config, 'shard'>,
): Pick<Config, 'ownerships'> {
  if (shard !== undefined) return {};
  const ownerships: Ownership[] = [];
  for (const kind of DEFINITION_KINDS.filter(isOwnable)) {
    for (const section of kind === 'time_intervals' ? [kind, 'mute_time_intervals'] : [kind]) {
      const items = reader.sections[section];
      // The reader of the section reports a value of the wrong type.
      if (!Array.isArray(items)) continue;
      for (const [i, item] of (items as readonly Value[]).entries()) {
        if (!isFields(item) || !(item['team'] instanceof Scalar)) continue;
        const team = item['team'].text;
        if (team !== '') names.require(['teams'], team, [section, i, 'team']);
        ownerships.push({ kind, name: scalarText(item['name']), team });
      }
    }
  }
  return ownerships.length === 0 ? {} : { ownerships };
}
