/** The ways in which providers and proxies differ, and what a refused user and the log are told. */

import { describe, expect, it } from 'vitest';
import { CLIENT_SECRET } from '../../../../support/provider.ts';
import { openVendorSite, type Habits, type Said } from './vendor.ts';

const ISSUER = 'https://login.example.com';
const GOOGLE = 'https://accounts.google.com';
const BY_DOMAIN = 'grants: [{domain: example.com, scopes: [read]}]';
const BY_GROUP = 'grants: [{group: sre, scopes: [read]}]';
const EMAIL = { email: 'ana@example.com' };
const VERIFIED = { ...EMAIL, email_verified: true };
const ANA = { name: 'ana@example.com', person: 'ana', scopes: ['read'] };

const open = (keys: string, habits: Habits = {}, issuer = ISSUER) =>
  openVendorSite(
    `oidc: {issuer: '${issuer}', client_id: toc-sin, client_secret_file: oidc.secret, ${keys}}`,
    habits,
  );

describe('an address', () => {
  it.each<[string, Said, boolean, boolean]>([
    ['no word on it', { idToken: EMAIL, userInfo: EMAIL }, false, true],
    ['xms_edov', { idToken: { ...EMAIL, xms_edov: true } }, true, true],
    ['xms_edov as a string', { idToken: { ...EMAIL, xms_edov: '1' } }, true, true],
    ['a false xms_edov', { idToken: { ...EMAIL, xms_edov: false }, userInfo: EMAIL }, false, false],
    [
      'xms_edov against email_verified',
      { idToken: { ...EMAIL, email_verified: false, xms_edov: true } },
      false,
      false,
    ],
    [
      'a denial in the user info',
      { idToken: EMAIL, userInfo: { ...EMAIL, email_verified: 'false' } },
      false,
      false,
    ],
    [
      'a word on another address',
      { idToken: EMAIL, userInfo: { ...VERIFIED, email: 'eve@other.example' } },
      false,
      false,
    ],
    [
      'only a user name of that form',
      { idToken: { preferred_username: EMAIL.email } },
      false,
      false,
    ],
  ])(
    'with %s counts only as the provider and trust_email say',
    async (_, said, byDefault, ifTrusted) => {
      const plain = await open(BY_DOMAIN);
      const trusting = await open(`trust_email: true, ${BY_DOMAIN}`);
      expect((await plain.signIn(said)).me).toEqual(byDefault ? ANA : null);
      expect((await trusting.signIn(said)).me).toEqual(ifTrusted ? ANA : null);
    },
  );

  it('of a private Google account counts only at gmail.com, or with trust_email', async () => {
    const grants =
      'grants: [{domain: example.com, scopes: [read]}, {email: ben@gmail.com, scopes: [read]}]';
    const { signIn } = await open(grants, {}, GOOGLE);
    const { me, text } = await signIn({ idToken: VERIFIED, userInfo: VERIFIED });
    expect([me, text]).toEqual([null, expect.stringContaining('a private Google account')]);
    expect((await signIn({ idToken: { ...VERIFIED, iss: 'accounts.google.com' } })).status).toBe(
      403,
    );
    expect((await signIn({ idToken: { ...VERIFIED, email: 'ben@gmail.com' } })).status).toBe(302);
    const trusting = await open(`trust_email: true, ${grants}`, {}, GOOGLE);
    expect((await trusting.signIn({ idToken: VERIFIED })).me).toEqual(ANA);
  });

  it('that does not count still names the user, and the log says why they are no person', async () => {
    const { harness, signIn } = await open(BY_GROUP);
    const { me } = await signIn({ idToken: { ...EMAIL, groups: ['sre'] } });
    expect(me).toEqual({ name: 'ana@example.com (Zq81xKd)', person: null, scopes: ['read'] });
    expect(harness.logLines[0]).toMatch(/without a verified address.*oidc\.trust_email/);
  });
});

describe('groups_claim', () => {
  it.each([
    ['realm_access.roles', { realm_access: { roles: ['sre'] } }],
    ['resource_access.my.app.roles', { resource_access: { 'my.app': { roles: ['sre'] } } }],
    ['https://example.com/groups', { 'https://example.com/groups': ['sre'] }],
    ['teams.name', { teams: [{ name: 'dev' }, { name: 'sre' }] }],
    [
      'urn:zitadel:iam:org:project:roles',
      { 'urn:zitadel:iam:org:project:roles': { sre: { 1: 'org' } } },
    ],
    ['role', { role: 'sre' }],
  ])('%s finds the groups', async (claim, idToken) => {
    const { signIn } = await open(`groups_claim: '${claim}', ${BY_GROUP}`);
    expect((await signIn({ idToken })).me).toMatchObject({ scopes: ['read'] });
  });

  it.each<[string, Said]>([
    ['groups', { idToken: { groups: { sre: false } } }],
    ['groups', { accessToken: { groups: ['sre'] } }],
    ['a.b', { idToken: { 'a.b': ['dev'], a: { b: ['sre'] } } }],
    ['realm_access.roles', { accessToken: { sub: 'other', realm_access: { roles: ['sre'] } } }],
  ])('%s admits nobody for %j', async (claim, said) => {
    const { signIn } = await open(`groups_claim: '${claim}', ${BY_GROUP}`);
    expect((await signIn(said)).status).toBe(403);
  });
});

describe("the client's secret", () => {
  const WAYS = ['post', 'basic', 'raw-basic'] as const;

  it.each(WAYS)('is sent as %s, and the member remembers that', async (secretWay) => {
    const { signIn, vendor } = await open(BY_DOMAIN, { secretWay });
    expect((await signIn({ idToken: VERIFIED })).me).toEqual(ANA);
    vendor.requests.length = 0;
    expect((await signIn({ idToken: VERIFIED })).me).toEqual(ANA);
    expect([vendor.requests, vendor.scopes.length]).toEqual([['token', 'keys'], 2]);
  });

  it.each(WAYS)(
    'is sent as %s if a refusal spends the code, with each callback at a new member',
    async (secretWay) => {
      const { openMember, signIn } = await open(BY_DOMAIN, { secretWay, spendsCode: true });
      expect((await signIn({ idToken: VERIFIED }, openMember)).me).toEqual(ANA);
    },
  );

  it.each([false, true])(
    'is named if it is wrong (a refusal spends the code: %s)',
    async (spendsCode) => {
      const { signIn } = await open(BY_DOMAIN, { secret: 'another', spendsCode });
      const { status, text } = await signIn({ idToken: VERIFIED });
      expect(status).toBe(401);
      expect(text).toMatch(
        /token refused the client toc-sin: status 401: invalid_client.*oidc\.client_secret_file/,
      );
    },
  );
});

describe('the OAuth scopes', () => {
  const metadata = { scopes_supported: ['openid', 'email', 'profile', 'groups'] };
  const said = { idToken: { ...VERIFIED, groups: ['sre'] } };

  it.each([
    [BY_DOMAIN, 'openid email profile'],
    [BY_GROUP, 'openid email profile groups'],
    [`scopes: [email, allatclaims], ${BY_GROUP}`, 'openid email allatclaims'],
  ])('for %s are %s', async (keys, scopes) => {
    const { signIn, vendor } = await open(keys, { metadata });
    expect([(await signIn(said)).me, vendor.scopes]).toEqual([ANA, [scopes]]);
  });

  it.each([BY_GROUP, `scopes: [groups], ${BY_GROUP}`])(
    'are named if the provider keeps refusing them (%s)',
    async (keys) => {
      const { signIn } = await open(keys, { metadata, allowedScopes: ['openid'] });
      const { status, text } = await signIn(said);
      expect([status, text]).toEqual([
        401,
        expect.stringMatching(/scopes openid, .*invalid_scope.*oidc\.scopes/),
      ]);
    },
  );
});

describe('the user info', () => {
  /** As AD FS answers, but this provider also quotes the token. */
  const userInfo = (token: string): Response =>
    new Response(null, {
      status: 401,
      headers: {
        'www-authenticate': `Bearer error="invalid_token", error_description="MSIS9921: ${token}"`,
      },
    });

  it('takes nothing away if it fails, and the log has a warning', async () => {
    const { harness, signIn } = await open(BY_GROUP);
    const { me } = await signIn({ idToken: { groups: 'sre', upn: 'ana@corp' }, userInfo });
    expect(me).toEqual({ name: 'ana@corp (Zq81xKd)', person: null, scopes: ['read'] });
    expect(harness.logLines[0]).toMatch(/without the user info.*status 401: invalid_token/);
  });

  it("gives the provider's reason, without the token, if the ID token matches no grant", async () => {
    const { harness, signIn, vendor } = await open(BY_GROUP);
    const { status, text } = await signIn({ userInfo });
    expect(status).toBe(403);
    expect(text).toContain(`${ISSUER}/userinfo failed: status 401: invalid_token: MSIS9921`);
    for (const secret of vendor.issued)
      expect(text + harness.logLines.join()).not.toContain(secret);
  });
});

describe('the issuer', () => {
  it('may lack the slash at its end', async () => {
    const { signIn } = await open(
      BY_DOMAIN,
      { issuer: `${ISSUER}/o/tocsin/` },
      `${ISSUER}/o/tocsin`,
    );
    expect((await signIn({ idToken: VERIFIED })).me).toEqual(ANA);
  });

  it.each([
    [ISSUER, 'https://internal.example.com', 'calls itself https://internal.example.com'],
    [
      'https://login.microsoftonline.com/common/v2.0',
      'https://login.microsoftonline.com/{tenantid}/v2.0',
      'Directory (tenant) ID',
    ],
  ])('%s is refused if the provider calls itself %s', async (written, issuer, reason) => {
    const { status, text } = await (await open(BY_DOMAIN, { issuer }, written)).signIn({});
    expect([status, text]).toEqual([503, expect.stringContaining(reason)]);
  });
});

it.each<[string, Habits, object, string, string]>([
  ["Google's issuer from another provider", {}, { iss: 'accounts.google.com' }, ISSUER, '"iss"'],
  [
    "Google's other issuer and a wrong audience",
    {},
    { iss: 'accounts.google.com', aud: 'x' },
    GOOGLE,
    '"aud"',
  ],
  ['the signature of another secret', { signsWith: 'another' }, {}, ISSUER, 'choose a signing key'],
  [
    "the secret's signature and a wrong nonce",
    { signsWith: CLIENT_SECRET },
    { nonce: 'x' },
    ISSUER,
    '"nonce"',
  ],
  ['an end in the past', {}, { exp: 1 }, ISSUER, 'Check the clocks'],
])('an ID token with %s is refused', async (_, habits, claims, issuer, reason) => {
  const { signIn } = await open(BY_DOMAIN, habits, issuer);
  const { me, status, text } = await signIn({
    idToken: { ...VERIFIED, hd: 'example.com', ...claims },
  });
  expect([status, me, text]).toEqual([401, null, expect.stringContaining(reason)]);
});

it('the log has each different cause of a failure and each refused user, but no repetition', async () => {
  const { harness, signIn } = await open(BY_GROUP);
  const accounts = [
    { ...VERIFIED, exp: 1 },
    { ...VERIFIED, aud: 'x' },
    { ...VERIFIED, groups: ['sales'] },
    { ...VERIFIED, groups: ['support'] },
    { ...VERIFIED, email: 'ben@example.com', groups: ['sales'] },
  ];
  for (const idToken of [...accounts, ...accounts]) await signIn({ idToken });
  await harness.request('/login/callback?code=late&state=unknown');
  expect(harness.logLines.filter((line) => /sign-in (failed|refused)/.test(line))).toEqual(
    ['exp', 'aud', 'sales', 'support', 'ben@', 'has expired'].map((fact): unknown =>
      expect.stringContaining(fact),
    ),
  );
});

describe('a refusal', () => {
  const GRANTS = `grants: [{group: sre, scopes: [read]}, {domain: example.com, scopes: [read]},
    {email: boss@private.example, scopes: [admin]}]`;

  it.each([{ _claim_names: { groups: 'src1' } }, { hasgroups: true }])(
    'of %j begins by saying that the user has too many groups',
    async (idToken) => {
      const { signIn } = await open(GRANTS);
      const { text } = await signIn({ idToken });
      expect(text).toContain('and too many groups to list them');
      expect(text).not.toContain('no groups');
    },
  );

  it.each<[Said['idToken'], string]>([
    [EMAIL, 'oidc.trust_email: true'],
    [{ ...EMAIL, email_verified: false }, 'Mark the address as verified at the provider'],
    [{}, 'The claim groups is missing or empty'],
    [{ realm_access: { roles: ['sre'] } }, 'oidc.groups_claim: realm_access.roles'],
    [{ groups: ['/ops/SRE'] }, 'The group /ops/SRE is not sre'],
    [{ groups: ['33333333-3333-3333-3333-333333333333'] }, "a group's object id"],
    [
      {
        _claim_names: { groups: 'src1' },
        _claim_sources: { src1: { access_token: 'hidden-token' } },
      },
      'the user is in too many',
    ],
  ])('of %j says "%s", on the page and in the log', async (idToken = {}, advice) => {
    const { harness, signIn, vendor } = await open(GRANTS);
    const { status, text } = await signIn({ idToken });
    expect(status).toBe(403);
    for (const told of [text, harness.logLines.join()]) {
      for (const fact of [advice, 'group sre, domain example.com', ...Object.keys(idToken)])
        expect(told).toContain(fact);
      for (const secret of [...vendor.issued, CLIENT_SECRET, 'hidden-token'])
        expect(told).not.toContain(secret);
    }
    expect(text).not.toContain('boss@');
    expect(harness.logLines.join()).toContain('email boss@private.example');
  });
});

describe('a proxy', () => {
  const behind = (keys: string, from = '127.0.0.1') =>
    openVendorSite(`proxy_auth: {from: [${from}], user_header: X-User, ${keys}}`);

  it.each([
    ['X-Authentik-Groups', '', 'dev|sre', 200],
    ['X-Authentik-Groups', '', 'dev,sre', 403],
    ['X-Authentik-Groups', "groups_separator: ',',", 'dev,sre', 200],
    ['X-Groups', '', 'dev|sre', 403],
    ['X-Groups', "groups_separator: ' ',", 'dev sre', 200],
  ])('with %s and %j gets for %s the status %i', async (header, key, groups, status) => {
    const { harness } = await behind(`groups_header: ${header}, ${key} ${BY_GROUP}`);
    const headers = { 'x-user': 'ana', [header]: groups };
    expect((await harness.request('/tocsin/v1/me', { headers })).status).toBe(status);
  });

  it.each([
    [
      `groups_header: X-Groups, ${BY_GROUP}`,
      /the groups dev;sre.*group sre.*proxy_auth\.groups_separator/,
    ],
    [BY_GROUP, /no groups.*x-groups.*group sre.*proxy_auth\.groups_header/],
    [BY_DOMAIN, /no verified e-mail address.*domain example\.com.*proxy_auth\.user_header/],
  ])('with %s explains a refusal, in the response and in the log', async (keys, explanation) => {
    const { harness } = await behind(keys);
    const headers = { 'x-user': 'ana', 'x-groups': 'dev;sre', 'x-access-token': 'hidden-token' };
    const { status, text } = await harness.request('/tocsin/v1/me', { headers });
    expect(status).toBe(403);
    for (const told of [text, harness.logLines.join()]) {
      expect(told).toMatch(explanation);
      expect(told).not.toContain('hidden-token');
    }
  });

  it.each([
    ['10.0.0.7', 'x-user', 'comes from 127.0.0.1, which is not in proxy_auth.from'],
    ['127.0.0.1', 'remote-email', 'has sent remote-email, but proxy_auth.user_header is X-User'],
  ])('at %s is told why %s is not believed', async (from, header, reason) => {
    const { harness } = await behind(BY_DOMAIN, from);
    const headers = { [header]: 'ana@example.com' };
    const { status, text } = await harness.request('/tocsin/v1/me', { headers });
    const methods = await harness.request('/login/methods', { headers });
    expect(status).toBe(401);
    for (const told of [text, methods.text, harness.logLines.join()])
      expect(told).toContain(reason);
  });
});
