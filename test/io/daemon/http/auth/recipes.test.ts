/**
 * The recipes of docs/guides/sign-in-recipes.md, each against a provider that sends what its vendor sends after the steps of the
 * recipe. Ana is in the team sre, Ben only works at the company, and Eve is a stranger.
 */

import { expect, it } from 'vitest';
import { CLIENT_SECRET } from '../../../../support/provider.ts';
import { recipeBlocks } from '../../../../support/sign-in-recipes.ts';
import { openVendorSite, type Habits, type Said } from './vendor.ts';

interface Member {
  readonly name: string;
  readonly email: string;
  readonly groups: readonly string[];
}

const ANA: Member = { name: 'ana', email: 'ana@example.com', groups: ['staff', 'sre'] };
const BEN: Member = { name: 'ben', email: 'ben@example.com', groups: ['staff'] };
const EVE: Member = { name: 'eve', email: 'eve@other.example', groups: ['guests'] };

const DUE = [
  { name: ANA.email, person: 'ana', scopes: ['read', 'silence', 'define'] },
  { name: BEN.email, person: 'ben', scopes: ['read'] },
  null,
];

const STANDARD = ['openid', 'email', 'profile'];
const WITH_GROUPS = { scopes_supported: [...STANDARD, 'groups', 'offline_access'] };

interface Recipe {
  readonly heading: string;
  /** Which of the section's blocks for web.yml is meant, from 0. */
  readonly block?: number;
  readonly habits: Habits;
  readonly says: (member: Member, scopes: readonly string[]) => Said;
}

const objectId = (group: string): string =>
  '00000000-0000-0000-0000-000000000000'.replaceAll('0', group === 'sre' ? '3' : '4');

function entraId({ email }: Member, more: object): Said {
  return {
    idToken: { email, preferred_username: email, xms_edov: true, ...more },
    userInfo: { email },
  };
}

function google({ email }: Member, more: object = {}): Said {
  const claims = { email, email_verified: true, hd: email.split('@')[1] };
  return { idToken: { ...claims, ...more }, userInfo: claims };
}

function standardClaims({ email, groups, name }: Member, hasGroups: boolean) {
  return {
    email,
    email_verified: true,
    preferred_username: name,
    ...(hasGroups ? { groups } : {}),
  };
}

const everywhere = (claims: Said['idToken'] = {}): Said => ({ idToken: claims, userInfo: claims });

/** Another client of the realm has brought the scope `groups`, which our client may not ask for. */
const KEYCLOAK: Habits = { metadata: WITH_GROUPS, allowedScopes: STANDARD };

const RECIPES: Readonly<Record<string, Recipe>> = {
  'Entra ID with groups': {
    heading: 'Entra ID',
    habits: {},
    says: (member) => entraId(member, { groups: member.groups.map(objectId) }),
  },
  'Entra ID with app roles': {
    heading: 'Entra ID',
    block: 1,
    habits: {},
    says: (member) => entraId(member, member === ANA ? { roles: ['sre'] } : {}),
  },
  Google: {
    heading: 'Google',
    habits: { allowedScopes: STANDARD },
    says: (member) => google(member),
  },
  'Google, which leaves the scheme out of its issuer': {
    heading: 'Google',
    habits: { metadata: { authorization_response_iss_parameter_supported: true } },
    says: (member) => google(member, { iss: 'accounts.google.com' }),
  },
  'Okta with its thin ID token': {
    heading: 'Okta',
    habits: { metadata: WITH_GROUPS, secretWay: 'basic' },
    says: (member, scopes) => ({
      idToken: { email: member.email, preferred_username: member.email },
      userInfo: standardClaims(member, scopes.includes('groups')),
    }),
  },
  'Keycloak with roles, which are only in the access token': {
    heading: 'Keycloak',
    habits: KEYCLOAK,
    says: (member) => ({
      ...everywhere(standardClaims(member, false)),
      accessToken: { realm_access: { roles: ['offline_access', ...member.groups] } },
    }),
  },
  'Keycloak with the paths of groups': {
    heading: 'Keycloak',
    block: 1,
    habits: KEYCLOAK,
    says: (member) =>
      everywhere({
        ...standardClaims(member, false),
        groups: member.groups.map((group) => `/engineering/${group}`),
      }),
  },
  'authentik with a signing key': {
    heading: 'authentik',
    habits: {},
    says: (member) => everywhere(standardClaims(member, true)),
  },
  'authentik without a signing key': {
    heading: 'authentik',
    habits: { signsWith: CLIENT_SECRET },
    says: (member) => everywhere(standardClaims(member, true)),
  },
  'Authelia, whose claims are only in the user info': {
    heading: 'Authelia',
    habits: { metadata: WITH_GROUPS, secretWay: 'basic' },
    says: (member, scopes) => ({ userInfo: standardClaims(member, scopes.includes('groups')) }),
  },
  Dex: {
    heading: 'Dex',
    habits: { metadata: WITH_GROUPS, allowedScopes: WITH_GROUPS.scopes_supported },
    says: (member, scopes) => everywhere(standardClaims(member, scopes.includes('groups'))),
  },
  Glewlwyd: {
    heading: 'Glewlwyd',
    habits: { metadata: { scopes_supported: ['openid'] }, secretWay: 'raw-basic' },
    says: ({ email }) => everywhere({ email }),
  },
};

it.each(Object.entries(RECIPES))(
  'with the recipe for %s, each user is their person, and a stranger is refused',
  async (_, { block = 0, habits, heading, says }) => {
    const { signIn } = await openVendorSite(recipeBlocks(heading)[block] ?? '', habits);
    const outcomes = [];
    for (const member of [ANA, BEN, EVE])
      outcomes.push(await signIn((scopes) => says(member, scopes)));
    expect(outcomes.map(({ me }) => me)).toEqual(DUE);
    expect(outcomes.map(({ status }) => status)).toEqual([302, 302, 403]);
  },
);

it.each([
  ['authentik', 1, 'x-authentik', '|'],
  ['oauth2-proxy', 0, 'x-forwarded', ','],
])(
  'with the recipe for the proxy of %s, each user is their person, and a stranger is refused',
  async (heading, block, prefix, separator) => {
    const yaml = recipeBlocks(heading)[block]?.replace('10.0.0.7', '127.0.0.1');
    const { harness } = await openVendorSite(yaml ?? '');
    const users = [ANA, BEN, EVE].map(async ({ email, groups }) => {
      const headers = { [`${prefix}-email`]: email, [`${prefix}-groups`]: groups.join(separator) };
      const { json, status } = await harness.request('/tocsin/v1/me', { headers });
      return status === 403 ? null : json();
    });
    expect(await Promise.all(users)).toEqual(DUE);
  },
);
