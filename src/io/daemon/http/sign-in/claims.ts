/** Reads a user's address, groups and name from the claims of an OpenID Connect provider. */

import { isObject } from '#base/lib/text/json-values.ts';
import type { OidcSettings } from '#base/ports/sign-in.ts';
import { SESSION_GROUPS_MAX } from '#commands/actor.ts';
import { LIMITS } from '#commands/limits.ts';
import { grantedGroups, isEmailAddress, type User } from './users.ts';

/** The most characters that the groups of one session have together, which bounds the size of the table. */
const GROUP_CHARACTERS_MAX = 4_096;
/** The claims that can name a user without a verified address, best first. AD FS sends `upn` and `unique_name`. */
const NAME_CLAIMS = ['preferred_username', 'upn', 'unique_name', 'email', 'name'];

export type Claims = Readonly<Record<string, unknown>>;

/** What the provider has said about a user. */
export interface Identity {
  readonly subject: string;
  /** The claims, by the name of their source, such as `ID token`. The ID token comes first. */
  readonly sources: Readonly<Record<string, Claims>>;
  /** The OAuth scopes that Tocsin has asked for. */
  readonly scopes: readonly string[];
  /** Why the request for the user info has failed. Null if it has succeeded, or if it was not needed. */
  readonly userInfoProblem: string | null;
}

/**
 * What the provider says about an address. It `vouches` for the address, `denies` that the address is verified, or is
 * `silent`. `private` means a Google account that no organization manages, with an address outside of Gmail.
 */
type Verdict = 'vouches' | 'denies' | 'silent' | 'private';

export interface Address {
  readonly email: string;
  readonly verdict: Verdict;
}

export function userOf({ sources, subject }: Identity, settings: OidcSettings): User {
  const all = Object.values(sources);
  const address = addressOf(all, settings);
  const isTrusted = settings.trustEmail && address?.verdict !== 'denies';
  const email = address?.verdict === 'vouches' || isTrusted ? (address?.email ?? null) : null;
  const groups = all.flatMap((claims) => groupsIn(claims, settings.groupsClaim));
  // Users can often choose their own user name, so the name also has the subject, which the provider assigns.
  const names = NAME_CLAIMS.flatMap((claim) => all.map((claims) => claims[claim]));
  const chosen = names.find(isStorable) ?? subject;
  const name = email ?? (chosen === subject ? subject : `${chosen.slice(0, 64)} (${subject})`);
  return {
    name: name.slice(0, LIMITS.actorName).toWellFormed(),
    email,
    groups: storedGroups(groups, settings),
  };
}

/** Returns the address for which the provider vouches, or else the first address. Undefined if no source has one. */
export function addressOf(sources: readonly Claims[], settings: OidcSettings): Address | undefined {
  const addresses = sources.flatMap((claims) => {
    const { email } = claims;
    if (!isStorable(email) || !isEmailAddress(email)) return [];
    return [{ email, verdict: verdictOf(email, claims, settings) }];
  });
  const vouched = addresses.find(({ verdict }) => verdict === 'vouches');
  const [first] = addresses;
  if (vouched !== undefined || first === undefined) return vouched;
  // Okta has the address in the ID token, but says only in the user info whether the address is verified.
  const isDenied = sources.some((claims) => isVerified(claims) === false);
  return isDenied ? { ...first, verdict: 'denies' } : first;
}

function verdictOf(email: string, claims: Claims, settings: OidcSettings): Verdict {
  if (isVerified(claims) !== true) return 'silent';
  // A private Google account keeps a company's address, as verified, after its owner has left the company.
  const isManaged = isStorable(claims['hd']) || /@gmail\.com$/i.test(email);
  return isGoogle(settings) && !isManaged ? 'private' : 'vouches';
}

/**
 * Returns undefined if the claims do not say whether their address is verified. Entra ID says it in `xms_edov`. Both
 * Entra ID and Amazon Cognito sometimes send the boolean as a string.
 */
function isVerified(claims: Claims): boolean | undefined {
  const said = claims['email_verified'] ?? claims['xms_edov'] ?? undefined;
  if (said === undefined) return undefined;
  return said === true || said === 1 || (typeof said === 'string' && /^(true|1)$/i.test(said));
}

export function isGoogle({ issuer }: OidcSettings): boolean {
  return new URL(issuer).hostname === 'accounts.google.com';
}

/** Whether Entra ID has left the claim of the groups out of the ID token, because the user is in more than 200 groups. */
export function hasTooManyGroups({ sources }: Identity, claim: string): boolean {
  return Object.values(sources).some(
    (claims) =>
      (claim === 'groups' && claims['hasgroups'] !== undefined) ||
      find(claims['_claim_names'], claim).length > 0,
  );
}

/**
 * Returns the groups in the claim `name`. The claim is one group or a list of groups. It can also be a map from each
 * group to its details, as the roles of Zitadel are.
 */
export function groupsIn(claims: Claims, name: string): readonly string[] {
  return find(claims, name)
    .flatMap((value) =>
      isObject(value) ? Object.keys(value).filter((key) => isObject(value[key])) : value,
    )
    .map((group) => (Number.isSafeInteger(group) ? String(group) : group))
    .filter(isStorable);
}

/**
 * Returns the values at a path such as `realm_access.roles`. A key can have dots itself, as `https://example.com/groups`
 * has, and the longest key wins. In a list of maps, the path continues in each map.
 */
function find(value: unknown, path: string): readonly unknown[] {
  return [value]
    .flat()
    .filter(isObject)
    .flatMap((map) => {
      if (Object.hasOwn(map, path)) return [map[path]];
      for (let dot = path.lastIndexOf('.'); dot > 0; dot = path.lastIndexOf('.', dot - 1)) {
        const key = path.slice(0, dot);
        const found = Object.hasOwn(map, key) ? find(map[key], path.slice(dot + 1)) : [];
        if (found.length > 0) return found;
      }
      return [];
    });
}

function isStorable(value: unknown): value is string {
  return (
    typeof value === 'string' &&
    value !== '' &&
    value.length <= LIMITS.actorName &&
    value.isWellFormed()
  );
}

/** Returns as many groups as a session can store. The groups that have a grant come first, then the groups of teams. */
function storedGroups(groups: readonly string[], settings: OidcSettings): readonly string[] {
  const among = (wanted: ReadonlySet<string>): string[] =>
    groups.filter((each) => wanted.has(each));
  const granted = grantedGroups(settings.grants);
  const ofTeams = new Set(settings.teamGroups);
  const ordered = new Set([...among(granted), ...among(ofTeams), ...groups]);
  let characters = 0;
  return [...ordered]
    .slice(0, SESSION_GROUPS_MAX)
    .filter((group) => (characters += group.length) <= GROUP_CHARACTERS_MAX);
}
