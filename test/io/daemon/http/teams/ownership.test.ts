/** Who is a member of a team, and what ownership allows and refuses. `access.test.ts` tries every route. */

import { describe, expect, it } from 'vitest';
import { alertmanagerConfig } from '../../../../../src/io/config/alertmanager-text.ts';
import { readConfig } from '../../../../../src/io/config/read.ts';
import { readOwnPart } from '../../../../../src/io/config/sharding/own-part.ts';
import { readWebFile } from '../../../../../src/io/config/web.ts';
import { changesBetween } from '../../../../../src/io/replay/timeline/configuration-changes.ts';
import { withSentences } from '../../../../support/warnings.ts';
import { openVendorSite } from '../auth/vendor.ts';
import { openHarness } from '../harness.ts';
import { FILE, openCompany, type Client } from './company.ts';

const CHECK = { series: 'load.*', above: 5 };
const OWNED = { ...CHECK, team: 'payments' };
const ROTATIONS = [{ people: ['gita'], start: '2020-01-06T09:00', shift: '1w' }];
const OF_PAYMENTS = 'belongs to the team "payments"';

interface Item {
  readonly name: string;
  readonly team?: string;
  readonly definition: Readonly<Record<string, unknown>>;
}

describe('membership', () => {
  it.each<[Client, readonly string[]]>([
    ['gita', ['payments']],
    ['sam', ['search']],
    ['bob', ['payments']],
    ['newcomer', ['payments']],
    ['proxied', ['payments']],
    ['bothToken', ['payments', 'search']],
    ['plainToken', []],
  ])('of %s is %j', async (client, teams) => {
    const { ok, send } = await openCompany();
    expect(await ok(client, 'GET /tocsin/v1/me')).toMatchObject({ teams });
    expect(await ok(client, 'GET /tocsin/v1/access')).toMatchObject({ teams });
    const { status } = await send(client, 'PUT checks/Load', OWNED);
    expect(status).toBe(teams.includes('payments') ? 201 : 403);
  });

  it('ends at once when the team no longer lists the person', async () => {
    const { ok, refused } = await openCompany();
    await ok('gita', 'PUT checks/Load', OWNED);
    await ok('admin', 'PUT teams/payments', { people: ['hugo'] });
    expect(await refused('gita', 'DELETE checks/Load')).toBe(
      `403 the check "Load" ${OF_PAYMENTS}, so only members of that team and admins can change it; user gita@example.com is a member of no team`,
    );
  });

  it('of a token comes from the web configuration file', () => {
    const token = `{name: ci, scopes: [define], teams: [payments], sha256: ${'a'.repeat(64)}}`;
    expect(readWebFile(`tokens: [${token}]`, 'web.yml')).toMatchObject({
      value: { tokens: [{ name: 'ci', teams: ['payments'] }] },
    });
  });

  it('by a group works if no grant names a group, and among hundreds of groups', async () => {
    const { harness, signIn, vendor } = await openVendorSite(
      "oidc: {issuer: 'https://login.example.com', client_id: toc-sin, client_secret_file: oidc.secret, grants: [{domain: example.com, scopes: [read]}]}",
      { metadata: { scopes_supported: ['openid', 'email', 'profile', 'groups'] } },
    );
    const read = readConfig(`${FILE}teams: [{name: payments, groups: [sre]}]`, { file: 'f' });
    if (read.ok) harness.node.fold([{ kind: 'config', ...read.command }]);
    const groups = [...Array.from({ length: 500 }, (_, i) => `group-${i}`), 'sre'];

    const idToken = { email: 'ana@example.com', email_verified: true };
    const { me } = await signIn({ idToken, userInfo: { groups } });

    expect(vendor.scopes).toEqual(['openid email profile groups']);
    expect(me).toMatchObject({ teams: ['payments'] });
  });
});

describe('the key team', () => {
  it('can be changed only by a member of the stored and of the new team', async () => {
    const { ok, refused } = await openCompany();
    await ok('gita', 'PUT checks/Load', OWNED);
    const moved = { ...CHECK, team: 'search' };
    expect(await refused('gita', 'PUT checks/Load', moved)).toMatch(/^403 team: .*team "search"/);
    expect(await refused('sam', 'PUT checks/Load', moved)).toContain(OF_PAYMENTS);
    expect(await refused('sam', 'PUT checks/Load', CHECK)).toContain(OF_PAYMENTS);
    expect(await ok('bothToken', 'PUT checks/Load', moved)).toMatchObject({ team: 'search' });
    expect(await ok('sam', 'PUT checks/Load', CHECK)).not.toHaveProperty('team');
    await ok('plainToken', 'DELETE checks/Load');
  });

  it('is checked if it is a number, and explained if it is wrong', async () => {
    const { ok, refused } = await openCompany();
    await ok('admin', 'PUT teams/2024', {});
    const put = (team: unknown) => refused('gita', 'PUT checks/Load', { ...CHECK, team });
    expect(await put(2024)).toMatch(/^403 .*"2024"/);
    expect(await put('paymnts')).toMatch(/^400 team: .*did you mean "payments"/);
    expect(await put(['payments'])).toMatch(/^400 team: /);
    expect(await put('')).toMatch(/^400 team: /);
    expect(await refused('admin', 'PUT receivers/chat', { team: 'payments' })).toMatch(
      /^400 team: unknown key/,
    );
  });

  it('is checked again if the definition goes to another team before the commit', async () => {
    const { harness, ok, send } = await openCompany();
    const { node } = harness;
    await ok('admin', 'PUT checks/Load', OWNED);
    const propose = node.propose.bind(node);
    let giving: Parameters<typeof propose>[0] = [];
    node.propose = (commands) => propose((giving = commands));
    await ok('admin', 'PUT checks/Load', { ...CHECK, team: 'search' });
    const [command] = giving;
    await ok('admin', 'PUT checks/Load', OWNED);
    node.propose = (commands) => {
      node.propose = propose;
      // Another member commits its change first.
      if (command?.kind === 'define')
        node.fold([
          { ...command, changes: command.changes.map((each) => ({ ...each, expected: null })) },
        ]);
      return propose(commands);
    };

    const answer = await send('gita', 'PUT checks/Load', { ...OWNED, above: 9 });

    expect([answer.status, answer.jsonOrDetail()]).toEqual([
      403,
      expect.stringContaining('"search"'),
    ]);
    expect(await ok('gita', 'GET checks/Load')).toMatchObject({ definition: { above: 5 } });
  });

  it('gives 503 and not 403 on a member that cannot catch up', async () => {
    const { harness, ok, refused } = await openCompany();
    await ok('admin', 'PUT checks/Load', OWNED);
    const noLeader = { ok: false, code: 'not-leader', message: 'no leader' } as const;
    harness.node.linearizableRead = () => Promise.resolve(noLeader);
    expect(await refused('plainToken', 'PUT checks/Load', OWNED)).toMatch(/^503/);
  });

  it('is in the lists, for the file and for the API', async () => {
    const { ok, reload } = await openCompany();
    reload(`${FILE}teams: [{name: data}]\nchecks: [{name: Disk, series: d, above: 1, team: data}]`);
    await ok('gita', 'PUT schedules/week', { team: 'payments', rotations: ROTATIONS });
    expect(await ok('rita', 'GET checks')).toMatchObject([{ owner: 'file', team: 'data' }]);
    const owned = [{ name: 'week', team: 'payments' }];
    expect(await ok('rita', 'GET schedules')).toMatchObject(owned);
    expect(await ok('rita', 'GET /tocsin/v1/schedules')).toMatchObject(owned);
    expect(await ok('rita', 'GET /tocsin/v1/forms/schedules')).toMatchObject({
      fields: expect.arrayContaining([
        expect.objectContaining({ key: 'team', refersTo: ['teams'] }),
      ]) as unknown,
    });
  });

  it('is ignored by a shard, whose part of the shared file does not change with it', () => {
    const sharding = {
      file: 'shard.yml',
      text: 'shard: {name: a, of: [a, b]}\nroute: {receiver: up}\nreceivers: [{name: up}]',
    };
    const partWith = (team: string): unknown => {
      const shared = `${FILE}teams: [{name: one}, {name: two}]\nchecks: [{name: Load, series: 'load.*', above: 5, team: ${team}}]`;
      const read = readOwnPart(shared, sharding, { file: 'tocsin.yml' });
      return read.ok ? read.command : new Error(JSON.stringify(read.problems));
    };
    expect(partWith('one')).toMatchObject({ config: { checks: [{ name: 'Load' }] } });
    expect(partWith('one')).toEqual(partWith('two'));
    const own = `${sharding.text}\nchecks: [{name: Load, series: 'load.*', above: 5, team: one}]`;
    expect(readConfig(own, { file: 'tocsin.yml' }).ok).toBe(true);
  });

  it('is hidden from amtool, and named in the history of the file', () => {
    const fileWith = (team: string): string =>
      `${FILE}teams: [{name: one}, {name: two}]\ntime_intervals: [{name: night, team: ${team}}]`;
    expect(alertmanagerConfig(fileWith('one'))).not.toContain('team');
    const [before, after] = ['one', 'two'].map((team) => readConfig(fileWith(team), { file: 'f' }));
    expect(before?.ok && after?.ok && changesBetween(before.command, after.command)).toEqual([
      expect.stringMatching(/^time interval night: team.*one.*two/),
    ]);
  });
});

describe('references', () => {
  it('may lead to any team, and follow a rename whichever team owns them', async () => {
    const { ok } = await openCompany();
    await ok('gita', 'PUT schedules/week', { team: 'payments', rotations: ROTATIONS });
    await ok('sam', 'PUT escalations/ops', { team: 'search', steps: [{ notify: ['week'] }] });

    await ok('gita', 'POST schedules/week/rename', { name: 'primary' });

    expect(await ok('sam', 'GET schedules/primary')).toMatchObject({ team: 'payments' });
    expect(await ok('sam', 'GET escalations/ops')).toMatchObject({
      team: 'search',
      definition: { steps: [{ notify: ['primary'] }] },
    });
  });

  it('follow the rename of a team and of a member', async () => {
    const { ok } = await openCompany();
    await ok('sam', 'PUT checks/Load', { ...CHECK, team: 'search' });
    expect(await ok('admin', 'POST teams/search/rename', { name: 'find' })).toMatchObject({
      warningParts: withSentences([
        expect.stringContaining('these tokens still list it: "bothToken"'),
      ]),
    });
    await ok('admin', 'POST people/sam/rename', { name: 'samuel' });
    expect(await ok('sam', 'GET checks/Load')).toMatchObject({ definition: { team: 'find' } });
    expect(await ok('sam', 'GET teams/find')).toMatchObject({ definition: { people: ['samuel'] } });
    await ok('sam', 'DELETE checks/Load');
  });

  it('keep a team that owns something from being deleted, also by a reload', async () => {
    const { ok, refused, reload } = await openCompany();
    await ok('gita', 'PUT checks/Load', OWNED);
    expect(await refused('admin', 'DELETE teams/payments')).toMatch(/^409 .*the check "Load"/);
    reload(`${FILE}teams: [{name: data}]`);
    await ok('admin', 'PUT checks/Load', { ...CHECK, team: 'data' });
    await ok('admin', 'DELETE teams/payments');
    reload(FILE);
    const teams = await ok<readonly Item[]>('admin', 'GET teams');
    expect(teams.map(({ name }) => name)).toEqual(['data', 'search']);
  });
});

describe("Hosted Graphite's API", () => {
  const ALERT = {
    name: 'Load',
    metric: 'sumSeries(load.*)',
    alert_criteria: { type: 'above', above_value: 5 },
  };

  async function withOwnedAlert(more: object = {}) {
    const company = await openCompany();
    const { ok } = company;
    const { id } = await ok<{ id: string }>('gita', 'POST /v2/alerts', { ...ALERT, ...more });
    const { definition } = await ok<Item>('gita', 'GET checks/Load');
    await ok('gita', 'PUT checks/Load', { ...definition, team: 'payments' });
    return { ...company, path: `/v2/alerts/${id}` };
  }

  it('keeps an alert that gets a team, and keeps the team in each change', async () => {
    const { ok, path } = await withOwnedAlert();
    await ok('gita', `PUT ${path}`, { ...ALERT, name: 'Busy', on_query_failure: 'notify' });
    await ok('admin', 'POST teams/payments/rename', { name: 'billing' });
    const checks = await ok<readonly Item[]>('gita', 'GET checks');
    expect(checks.map(({ team }) => team)).toEqual(['billing', 'billing']);
    expect(await ok('sam', `GET ${path}`)).toMatchObject({ name: 'Busy' });
  });

  it('moves no mute for a rename that it refuses', async () => {
    const { ok, path, refused } = await withOwnedAlert();
    await ok('sam', `POST ${path}/muted`, { duration: 30 });
    expect(await refused('sam', `PUT ${path}`, { ...ALERT, name: 'Mine' })).toContain(OF_PAYMENTS);
  });

  it("rewrites another team's reference to a renamed scheduled mute", async () => {
    const { ok } = await openCompany();
    const mute = { name: 'night', start_time: '22:00', duration: 60, repeat: ['mon'] };
    const { id } = await ok<{ id: string }>('sam', 'POST /v2/schedules', mute);
    await ok('gita', 'PUT checks/Load', { ...OWNED, routes: [{ mute_time_intervals: ['night'] }] });
    await ok('sam', `PUT /v2/schedules/${id}`, { name: 'late' });
    expect(await ok('gita', 'GET checks/Load')).toMatchObject({
      team: 'payments',
      definition: { routes: [{ mute_time_intervals: ['late'] }] },
    });
  });
});

describe('a cluster without teams', () => {
  it('says nothing of them', async () => {
    const harness = await openHarness();
    const body = JSON.stringify(CHECK);
    const put = await harness.request('/tocsin/v1/checks/Load', { method: 'PUT', body });
    for (const answer of [
      put,
      await harness.get('/tocsin/v1/me'),
      await harness.get('/tocsin/v1/access'),
    ])
      expect(answer.text).not.toContain('team');
  });
});

it('a name that can be paged is taken only with the right to change its holder', async () => {
  const { ok, refused } = await openCompany();
  const policy = { steps: [{ notify: ['sam'] }] };
  const schedule = { rotations: [{ people: ['hugo'], start: '2020-01-06T09:00', shift: '1w' }] };
  await ok('admin', 'PUT schedules/pay-primary', { ...schedule, team: 'payments' });
  await ok('admin', 'PUT escalations/pay', { ...policy, team: 'payments' });
  await ok('plainToken', 'PUT escalations/mine', policy);
  const ofTeam = /^403 name: pages by hand .* only members of the team "payments" and admins/;
  expect(await refused('plainToken', 'PUT escalations/pay-primary', policy)).toMatch(ofTeam);
  expect(await refused('plainToken', 'PUT schedules/pay', schedule)).toMatch(ofTeam);
  expect(await refused('sam', 'POST escalations/mine/rename', { name: 'pay-primary' })).toMatch(
    ofTeam,
  );
  expect(await refused('paymentsToken', 'PUT escalations/gita', policy)).toMatch(
    /^403 .* only admins/,
  );
  await ok('paymentsToken', 'PUT escalations/pay-primary', policy);
  await ok('admin', 'PUT escalations/gita', policy);
  await ok('plainToken', 'PUT escalations/gita', { steps: [{ notify: ['gita'] }] });
});
