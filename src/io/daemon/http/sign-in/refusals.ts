/**
 * Explains why no grant matches a user: what the provider or the proxy has said, which grants were tried, and which key
 * would help. Only the values of the claims about the address and the groups are shown, because other claims can hold
 * tokens.
 */

import { isObject } from '#base/lib/text/json-values.ts';
import type { Grant, OidcSettings, ProxyAuthSettings } from '#base/ports/sign-in.ts';
import type { LogFields } from '#base/ports/system.ts';
import {
  addressOf,
  groupsIn,
  hasTooManyGroups,
  isGoogle,
  type Claims,
  type Identity,
} from './claims.ts';
import { domainOf, grantedGroups, type User } from './users.ts';

/** The most groups, grants or claims in one list. Further items are only counted, to keep a log line readable. */
const ITEMS_MAX = 40;
/** The most characters of one item of a list. */
const ITEM_LENGTH_MAX = 120;
/** The most claims, nested claims included, that are searched for a group that has a grant. */
const CLAIMS_SEARCHED_MAX = 100;
/** The claims whose values are shown. */
const SHOWN_CLAIMS = new Set(['email', 'email_verified', 'xms_edov', 'hd']);

const OBJECT_ID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i;

/** The message of the log line about a refused user. */
export const NO_GRANT = 'sign-in refused: no grant matches the user';

export const TOO_MANY_GROUPS =
  'Entra ID has left the groups out, because the user is in too many. In its token configuration, send only the groups that are assigned to the application, or use app roles and oidc.groups_claim: roles.';

export interface Refusal {
  readonly summary: string;
  /** What the provider or the proxy has sent, as one line for each source. */
  readonly claims: readonly string[];
  /** The grants that were tried, for the log. */
  readonly grants: string;
  /** The grants that were tried, for the refused user. Addresses at other domains than the user's are only counted. */
  readonly shownGrants: string;
  readonly advice: readonly string[];
}

export function oidcRefusal(user: User, identity: Identity, settings: OidcSettings): Refusal {
  const { scopes, sources, userInfoProblem } = identity;
  const claimed = addressOf(Object.values(sources), settings)?.email ?? null;
  const isCutOff = hasTooManyGroups(identity, settings.groupsClaim);
  const traits = traitsOf(user, isCutOff ? 'too many groups to list them' : undefined);
  return {
    summary: `No grant matches ${user.name}, for whom the provider reports ${traits}.`,
    claims: [
      ...Object.entries(sources).map(([source, claims]) => `${source}: ${claimsText(claims)}`),
      ...(userInfoProblem === null ? [] : [`no user info, because ${userInfoProblem}`]),
      `OAuth scopes that Tocsin asked for: ${scopes.join(', ')}`,
    ],
    ...grantsTexts(settings.grants, claimed),
    advice: [
      ...(user.email === null ? [addressAdvice(identity, settings)] : []),
      ...claimAdvice(user, identity, settings),
      ...spellingAdvice(user, settings.grants),
      'To admit this user, add a grant to oidc.grants in the file of --web-config.',
    ],
  };
}

/** `otherHeaders` are the names of the request's headers that look like a user's name or groups, but are not read. */
export function proxyRefusal(
  user: User,
  settings: ProxyAuthSettings,
  otherHeaders: readonly string[],
): Refusal {
  const { grants, groupsHeader, groupsSeparator, userHeader } = settings;
  const advice: string[] = [];
  if (user.email === null && grants.some(({ by }) => by !== 'group')) {
    advice.push(
      `${userHeader} holds no e-mail address, so name the header with the address in proxy_auth.user_header.`,
    );
  }
  const granted = grantedGroups(grants);
  if (granted.size > 0 && user.groups.length === 0) {
    const why =
      groupsHeader === null
        ? 'No header is read for groups'
        : `${groupsHeader} is missing or empty`;
    advice.push(`${why}, so check proxy_auth.groups_header, and that the proxy sends the groups.`);
  }
  const separator = [',', '|', ';', ' '].find(
    (each) =>
      each !== groupsSeparator &&
      user.groups.some((group) => group.split(each).some((part) => granted.has(part.trim()))),
  );
  if (separator !== undefined) {
    advice.push(
      `If "${separator}" separates the groups, write proxy_auth.groups_separator: "${separator}".`,
    );
  }
  return {
    summary: `The proxy reports ${traitsOf(user)}.`,
    claims:
      otherHeaders.length === 0
        ? []
        : [`Headers that Tocsin does not read: ${listText(otherHeaders)}`],
    ...grantsTexts(grants, user.email),
    advice: [
      ...advice,
      ...spellingAdvice(user, grants),
      'To admit this user, add a grant to proxy_auth.grants in the file of --web-config.',
    ],
  };
}

export function refusalFields({ advice, claims, grants }: Refusal): LogFields {
  return { claims: claims.join('; '), grants, advice: advice.join(' ') };
}

/** Says why a user has no verified address. */
export function addressAdvice({ sources }: Identity, settings: OidcSettings): string {
  const address = addressOf(Object.values(sources), settings);
  if (address === undefined) {
    return 'The provider has sent no address in the claim email. Give the account an address, and let the provider send that claim. If it needs another OAuth scope, write oidc.scopes.';
  }
  if (address.verdict === 'denies') {
    return `The provider says that ${address.email} is not verified, and oidc.trust_email does not overrule that. Mark the address as verified at the provider.`;
  }
  if (address.verdict === 'private') {
    return `${address.email} belongs to a private Google account, which keeps its address when its owner leaves a company. Sign in with an account of Google Workspace or Gmail. oidc.trust_email: true would admit all such accounts, also of former employees.`;
  }
  return `The provider does not say whether ${address.email} is verified. Let it send email_verified, or xms_edov if it is Entra ID. Or, if users cannot choose their own address there, write oidc.trust_email: true.`;
}

/** Says why a user has no groups, or names the claim that has a group with a grant. */
function claimAdvice(user: User, identity: Identity, settings: OidcSettings): readonly string[] {
  const granted = grantedGroups(settings.grants);
  if (granted.size === 0) return [];
  if (hasTooManyGroups(identity, settings.groupsClaim)) return [TOO_MANY_GROUPS];
  if (isGoogle(settings)) return ['Google sends no groups, so grant by domain or by email.'];
  for (const claims of Object.values(identity.sources)) {
    for (const name of listClaims(claims)) {
      const group = groupsIn(claims, name).find((each) => granted.has(each));
      if (group === undefined) continue;
      return [
        `The claim ${name} has ${group}. If that claim lists groups or roles, write oidc.groups_claim: ${name}.`,
      ];
    }
  }
  if (user.groups.length > 0) return [];
  return [
    `The claim ${settings.groupsClaim} is missing or empty. Let the provider send it, or name another claim in oidc.groups_claim. If the claim needs another OAuth scope, write oidc.scopes.`,
  ];
}

/** Returns the names of the claims that can hold groups, with nested claims as in `realm_access.roles`. */
function listClaims(claims: Claims): readonly string[] {
  const queue = Object.entries(claims).slice(0, CLAIMS_SEARCHED_MAX);
  for (const [name, value] of queue) {
    const inner = isObject(value) ? Object.entries(value) : [];
    for (const [key, each] of inner.slice(0, CLAIMS_SEARCHED_MAX - queue.length)) {
      queue.push([`${name}.${key}`, each]);
    }
  }
  return queue
    .filter(
      ([name, value]) =>
        name.length <= ITEM_LENGTH_MAX && (typeof value === 'object' || /group|role/i.test(name)),
    )
    .map(([name]) => name);
}

/** Points out a group that the provider spells differently than its grant does. */
function spellingAdvice({ groups }: User, grants: readonly Grant[]): readonly string[] {
  const granted = [...grantedGroups(grants)];
  // Keycloak sends `/team/sre`, and Dex sends `org:sre` for a team at GitHub.
  const lastName = (group: string): string =>
    group
      .split(/[/:\\]/)
      .at(-1)
      ?.toLowerCase() ?? '';
  const byLastName = new Map(granted.map((group) => [lastName(group), group]));
  const similar = groups.find((group) => byLastName.has(lastName(group)));
  if (similar !== undefined) {
    return [
      `The group ${similar} is not ${byLastName.get(lastName(similar))}: a grant must spell a group exactly as it arrives.`,
    ];
  }
  const hasIds = (names: readonly string[]): boolean => names.some((name) => OBJECT_ID.test(name));
  return granted.length > 0 && hasIds(groups) && !hasIds(granted)
    ? ["The groups arrive as ids, so write a group's object id in its grant, and not its name."]
    : [];
}

/** `withoutGroups` is what to say if no group has arrived. */
function traitsOf({ email, groups }: User, withoutGroups = 'no groups'): string {
  const address = email === null ? 'no verified e-mail address' : `the address ${email}`;
  return `${address} and ${groups.length === 0 ? withoutGroups : `the groups ${listText(groups)}`}`;
}

function claimsText(claims: Claims): string {
  const items = Object.entries(claims).map(([name, value]) =>
    SHOWN_CLAIMS.has(name) && typeof value !== 'object' ? `${name}=${JSON.stringify(value)}` : name,
  );
  return listText(items);
}

/** Anybody with an account at the provider can be refused, and should not learn the addresses of the team. */
function grantsTexts(
  grants: readonly Grant[],
  email: string | null,
): Pick<Refusal, 'grants' | 'shownGrants'> {
  const isShown = ({ by, value }: Grant): boolean =>
    by !== 'email' || (email !== null && domainOf(value) === domainOf(email));
  const texts = (some: readonly Grant[]): string[] => some.map(({ by, value }) => `${by} ${value}`);
  const hidden = grants.filter((grant) => !isShown(grant)).length;
  const others = hidden === 0 ? [] : [`and ${hidden} more for addresses at other domains`];
  return {
    grants: listText(texts(grants)),
    shownGrants: listText([...texts(grants.filter(isShown)), ...others]),
  };
}

export function listText(items: readonly string[]): string {
  if (items.length === 0) return 'none';
  const shown = items
    .slice(0, ITEMS_MAX)
    .map((item) => item.slice(0, ITEM_LENGTH_MAX).toWellFormed());
  return (
    shown.join(', ') + (items.length > ITEMS_MAX ? ` and ${items.length - ITEMS_MAX} more` : '')
  );
}
