/** The schemas of `oidc` and `proxy_auth` in the web configuration file, and of the scopes that the file grants. */

import { isHttpsOrLoopback } from '#base/lib/net/loopback.ts';
import { bad, good } from '#base/lib/parsed.ts';
import { SCOPES, type Grant, type ProxyAuthSettings } from '#base/ports/sign-in.ts';
import { exclusive, fields, flag, leaf, list, maybe, name, refuse } from '#base/schema/fields.ts';
import { writtenAs } from '#base/schema/json-schema.ts';
import { parseHttpUrl } from '#base/schema/urls.ts';
import { LIMITS } from '#commands/limits.ts';
import { parseNetwork } from './networks.ts';

/** The most grants in one list. Each request of a signed-in user is compared with all of them. */
const GRANTS_MAX = 1_000;

export function oneOf<T extends string>(words: readonly T[]) {
  const known = leaf<T>((value) => {
    const word = words.find((each) => each === value);
    return word === undefined
      ? bad(`"${value}" is not known here`, `write one of ${words.join(', ')}`)
      : good(word);
  });
  return writtenAs(known, () => ({ enum: words }));
}

export const scopes = list(oneOf(SCOPES)).refine((all) => all.length > 0, {
  error: `is empty; write one or more of ${SCOPES.join(', ')}`,
});

function matching(pattern: RegExp, message: string, hint: string) {
  return leaf((value) => (pattern.test(value) ? good(value) : bad(message, hint)));
}

const GRANTED_BY = ['group', 'email', 'domain'] as const;

const grant = fields({
  group: maybe(name(LIMITS.actorName)),
  email: maybe(
    matching(
      /^[^\s@*,]+@[^\s@*,]+$/,
      'is not one e-mail address',
      'write for example ana@example.com, or use the key domain',
    ),
  ),
  domain: maybe(
    matching(
      /^[^\s@*,./][^\s@*,/]*$/,
      'is not a domain',
      'write what follows the @, such as example.com; each subdomain needs its own grant',
    ),
  ),
  scopes,
}).superRefine((given, context) => {
  exclusive(context, given, GRANTED_BY);
  if (GRANTED_BY.every((key) => given[key] === undefined)) {
    refuse(context, [], 'does not say who gets the scopes', 'add group, email or domain');
  }
});

const grants = maybe(
  list(grant).refine((all) => all.length <= GRANTS_MAX, {
    error: `has over ${GRANTS_MAX} grants; grant scopes to groups instead`,
  }),
);

const issuer = leaf((value) => {
  const parsed = parseHttpUrl(value);
  if (!parsed.ok) return parsed;
  if (value.length > LIMITS.name) return bad(`has over ${LIMITS.name} characters`);
  const url = new URL(value);
  if (!isHttpsOrLoopback(url)) {
    return bad('uses plain HTTP, which is allowed only on loopback', 'write https://');
  }
  if (/[?#]|\/\.well-known\//.test(value) || url.username + url.password !== '') {
    const hint = 'leave out the user, the query and /.well-known/openid-configuration';
    return bad('is not the URL of an issuer', hint);
  }
  return parsed;
});

const oauthScope = matching(
  /^[!#-[\]-~]{1,256}$/,
  'is not one OAuth scope',
  'write a list, such as [openid, email, profile]',
);

export const oidcSection = fields({
  issuer,
  client_id: name(LIMITS.name),
  client_secret_file: name(LIMITS.labelValue),
  groups_claim: maybe(name(LIMITS.name)),
  trust_email: maybe(flag),
  scopes: maybe(list(oauthScope)),
  grants,
});

const network = leaf((value) => {
  const parsed = parseNetwork(value);
  return parsed === null
    ? bad('is not an IP address or a network', 'write for example 10.0.0.7 or 10.0.0.0/24')
    : good(parsed);
});

const headerName = matching(
  /^[\w!#$%&'*+.^`|~-]+$/,
  'is not the name of a header',
  'write for example X-Forwarded-Email',
);

export const proxyAuthSection = fields({
  from: list(network).refine((all) => all.length > 0, {
    error: 'is empty; write the address of the proxy',
  }),
  user_header: headerName,
  groups_header: maybe(headerName),
  groups_separator: maybe(
    matching(
      /^[ -~]{1,8}$/,
      'is not a separator',
      'write one to eight characters in quotes, such as "|"',
    ),
  ),
  grants,
});

type ProxyAuthSection = ReturnType<(typeof proxyAuthSection)['parse']>;

export function grantsOf(written: ProxyAuthSection['grants'] = []): readonly Grant[] {
  return written.flatMap((each) =>
    GRANTED_BY.flatMap((by) => {
      const value = each[by];
      return value === undefined ? [] : [{ by, value, scopes: each.scopes }];
    }),
  );
}

export function proxyAuthOf(written: ProxyAuthSection): ProxyAuthSettings {
  const isAuthentik = written.groups_header?.toLowerCase() === 'x-authentik-groups';
  return {
    from: written.from,
    userHeader: written.user_header,
    groupsHeader: written.groups_header ?? null,
    groupsSeparator: written.groups_separator ?? (isAuthentik ? '|' : ','),
    grants: grantsOf(written.grants),
  };
}

/** Returns why the proxy can never name this group, with the fix. Returns undefined if it can. */
export function whyGroupNeverArrives(
  group: string,
  { groupsHeader, groupsSeparator }: ProxyAuthSettings,
): string | undefined {
  if (groupsHeader === null)
    return 'no header is read for groups: name that header in proxy_auth.groups_header';
  if (group.includes(groupsSeparator))
    return `${groupsHeader} is split at "${groupsSeparator}": let the proxy send short names, or another separator that you write in proxy_auth.groups_separator`;
  return group === group.trim() ? undefined : 'it begins or ends with a space: remove that space';
}

/** Returns a warning for each group in `proxy_auth.grants` that can never arrive from the proxy. */
export function proxyGrantWarnings(proxyAuth: ProxyAuthSettings): readonly string[] {
  return proxyAuth.grants.flatMap(({ by, value }) => {
    const reason = by === 'group' ? whyGroupNeverArrives(value, proxyAuth) : undefined;
    return reason === undefined
      ? []
      : `the group "${value}" in proxy_auth.grants never matches, because ${reason}`;
  });
}
