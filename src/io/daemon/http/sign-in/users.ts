/** Describes a user who has signed in, and looks up the user's scopes and person. */

import { SCOPES, type Grant, type OidcSettings, type Scope } from '#base/ports/sign-in.ts';
import type { State } from '#state/state.ts';
import { lowerAscii } from '#state/store/lower-ascii.ts';
import { get } from '#state/store/table.ts';

export interface User {
  /** The name under which the audit records the user. */
  readonly name: string;
  /** The user's e-mail address, or null if no address is verified. */
  readonly email: string | null;
  readonly groups: readonly string[];
  /** As in a session. Absent for the user of a proxy. */
  readonly issuer?: string;
}

/** Returns the scopes of all grants that match the user. */
export function grantedScopes({ email, groups }: User, grants: readonly Grant[]): readonly Scope[] {
  const address = email === null ? null : lowerAscii(email);
  const own = { email: address, domain: address === null ? null : domainOf(address) };
  const memberOf = new Set(groups);
  const matching = grants.filter(({ by, value }) =>
    by === 'group' ? memberOf.has(value) : own[by] === lowerAscii(value),
  );
  return SCOPES.filter((scope) => matching.some(({ scopes }) => scopes.includes(scope)));
}

/** Returns the name of the person whose `login` is this user of `basic_auth_users`, or null if there is no such person. */
export function personWithLogin({ config }: State, login: string): string | null {
  return config?.command.config.receivers.find((each) => each.login === login)?.name ?? null;
}

/**
 * Returns the only person whose name or e-mail address equals this user name of `basic_auth_users`, or null. A person who
 * has a `login`, or the password of an account, is known to sign in otherwise, and so matches no user.
 */
export function personMatchingUser({ accounts, config }: State, user: string): string | null {
  const address = lowerAscii(user);
  const [person, rival] = (config?.command.config.receivers ?? []).filter(
    ({ email, isPerson, name }) => isPerson === true && (name === user || email === address),
  );
  if (person === undefined || rival !== undefined) return null;
  return (person.login ?? get(accounts, person.name)?.password) === undefined ? person.name : null;
}

/** Returns the groups that have a grant. */
export function grantedGroups(grants: readonly Grant[]): ReadonlySet<string> {
  return new Set(grants.filter(({ by }) => by === 'group').map(({ value }) => value));
}

/** Whether a user's groups matter, because a grant or a team names a group. */
export function needsGroups({ grants, teamGroups = [] }: OidcSettings): boolean {
  return teamGroups.length > 0 || grantedGroups(grants).size > 0;
}

export function domainOf(address: string): string {
  return lowerAscii(address.slice(address.lastIndexOf('@') + 1));
}

export function isEmailAddress(text: string): boolean {
  return /^[^\s@,]+@[^\s@,]+$/.test(text);
}
