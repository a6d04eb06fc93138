/**
 * A team is a set of users who own definitions together. Only its members and admins may change these definitions.
 *
 * The team of a definition is stored beside the definition's model, and never inside it. So code that compares models,
 * for example to reload a check or to recognize a rename, cannot notice a change of the team.
 */

import { LIMITS } from '../limits.ts';
import { list, oneOf, record, text, type TypeOf } from '../schema.ts';
import { DEFINITION_KINDS } from './kinds.ts';

/** The most people of one team. A larger team lists the group that its members have at sign-in. */
export const TEAM_PEOPLE_MAX = 2_000;
/** The most groups of one team. */
export const TEAM_GROUPS_MAX = 64;

const name = text(LIMITS.name);

export const teamSchema = record({
  name,
  /** The names of the people who are members. */
  people: list(name, TEAM_PEOPLE_MAX),
  /** Whoever signs in with one of these groups is a member too. */
  groups: list(text(LIMITS.actorName), TEAM_GROUPS_MAX),
});

export type Team = TypeOf<typeof teamSchema>;

/** Says which team owns one definition of the configuration file. */
export const ownershipSchema = record({
  kind: oneOf(DEFINITION_KINDS),
  name: text(LIMITS.labelValue),
  team: name,
});

export type Ownership = TypeOf<typeof ownershipSchema>;
