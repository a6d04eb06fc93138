/** A person who leaves, and the end of a user's sessions. `projections/definitions/leavers.test.ts` has who is paged. */

import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { TEST_PAGE_SUMMARY } from '../../../../../src/io/base/lib/text/test-page.ts';
import { OPEN } from '../../../../../src/io/daemon/http/auth/web-settings.ts';
import type { LeaveAnswer } from '../../../../../src/io/service/api/people/absences.ts';
import { pairingSince } from '../../../../../src/projections/fold/alerting/reload/renames.ts';
import { runToCompletion } from '../../../../../src/projections/fold/state/store/interruptible.ts';
import { entries } from '../../../../../src/projections/fold/state/store/table.ts';
import { faultsOfDefinitions } from '../../../../support/invariants/definitions.ts';
import { warningsIn } from '../../../../support/warnings.ts';
import { NOON } from '../harness.ts';
import { Company, day, person, shiftsText, weekly } from './company.ts';

const leave = (company: Company, more: object = {}) =>
  company.ok<LeaveAnswer>('POST', 'people/ben/leave', { successor: 'dan', ...more });

function signIn({ harness }: Company, id: string, name: string): void {
  const user = { name, email: name.includes('@') ? name : null, groups: ['sre'] };
  harness.node.fold([
    { kind: 'signIn', id, issuer: 'http://127.0.0.1:1', ...user, endsAt: NOON + 1e6 },
  ]);
}

const sessionsOf = ({ harness }: Company): readonly string[] =>
  [...entries(harness.node.view().state.sessions)].map(([id]) => id).sort();

describe('a person who leaves', () => {
  it('gives their turns and overrides to the successor in one entry, and nobody else moves', async () => {
    const company = await Company.open();
    await company.override('filed', ['ben', 'cem'], 2, 4);
    const { index } = company;
    const before = company.harness.node.view().state;
    const answer = await leave(company);
    const { state } = company.harness.node.view();
    expect([company.index, [...faultsOfDefinitions(state)]]).toEqual([index + 1, []]);
    expect(await company.shifts('primary', 28)).toBe('0 ana, 7 dan, 14 cem, 21 ana');
    expect(await company.shifts('secondary', 28)).toBe('0 dan, 7 cem, 14 ana, 21 dan');
    expect(await company.shifts('filed')).toBe('0 fay, 2 cem+dan, 4 fay');
    expect((await company.send('GET', 'definitions/people/ben'))[0]).toBe(404);
    expect(answer).toMatchObject({ handedOver: { overrides: 1 } });
    expect(warningsIn(answer)).toEqual([]);
    // The journal and the timeline take their renames from this pairing.
    const { receivers, schedules } = runToCompletion(
      pairingSince(state, before.config?.command.config),
    );
    expect([...receivers, ...schedules]).toEqual([]);
  });

  it('is no rename, even if the successor has the same channels', async () => {
    const company = await Company.open();
    await company.put('people/dan', person('ben', { email: 'dan@example.com' }));
    const { config } = company.harness.node.view().state;
    await leave(company);
    const pairing = pairingSince(company.harness.node.view().state, config?.command.config);
    expect([...runToCompletion(pairing).receivers]).toEqual([]);
  });

  it('leaves an override that has ended as it was', async () => {
    const company = await Company.open();
    await company.override('filed', ['ben'], -3, -2);
    await leave(company);
    expect(await company.ok('GET', 'on-call?schedule=filed')).toMatchObject({
      schedules: [{ overrides: [{ people: ['ben'] }] }],
    });
  });

  it('is in no step or shared turn twice afterwards, and every turn stays', async () => {
    const company = await Company.open();
    await company.put('schedules/shared', weekly(['ben', 'dan'], 'ben', 'dan', 'ana'));
    await company.put('escalations/all', { steps: [{ notify: ['ben', 'ana', 'dan'] }] });
    await leave(company);
    expect(await company.definition('schedules/shared')).toMatchObject(
      weekly(['dan'], 'dan', 'dan', 'ana'),
    );
    expect(await company.definition('escalations/all')).toMatchObject({
      steps: [{ notify: ['dan', 'ana'] }],
    });
  });

  it('needs no successor without duties, and still loses acknowledgements and sessions', async () => {
    const company = await Company.open();
    const { harness } = company;
    await company.put('people/gus', person('gus', { email: 'gus@example.com' }));
    await company.put('teams/search', { people: ['ana', 'gus'] });
    signIn(company, 'of-gus', 'gus@example.com');
    await company.ok('POST', 'pages', { to: 'ana', summary: 'Help', author: 'ben' });
    await company.ok('POST', 'acks', { filter: 'alertname="TocsinPage"', author: 'gus' });
    const answer = await company.ok('POST', 'people/gus/leave', {});
    expect(answer).toMatchObject({ ended: { acknowledgements: 1, sessions: 1 } });
    expect(await company.definition('teams/search')).toMatchObject({ people: ['ana'] });
    expect([harness.node.view().state.acks.size, sessionsOf(company)]).toEqual([0, []]);
  });

  it('leaves their teams, which the successor does not join', async () => {
    const company = await Company.open();
    await company.put('teams/search', { people: ['ana', 'ben'] });
    await company.put('teams/alone', { people: ['ben'] });
    await company.put('schedules/owned', { ...weekly('ben'), team: 'search' });
    await leave(company);
    expect(await company.definition('teams/search')).toMatchObject({ people: ['ana'] });
    expect(await company.definition('teams/alone')).toMatchObject({ people: [] });
    expect(await company.definition('schedules/owned')).toMatchObject({
      ...weekly('dan'),
      team: 'search',
    });
  });

  it('loses their sessions and calendar links, and other people keep theirs', async () => {
    const company = await Company.open();
    signIn(company, 'laptop', 'Ben@example.com');
    signIn(company, 'other', 'ana@example.com');
    for (const [comment, author, own] of [
      ['his shifts', 'ana', 'ben'],
      ['all, by him', 'ben', undefined],
      ['her shifts', 'ben', 'ana'],
      ['all, by her', 'ana', undefined],
    ])
      await company.ok('POST', 'calendar-links', {
        schedule: 'primary',
        person: own,
        author,
        comment,
      });
    expect((await leave(company)).ended).toEqual({
      acknowledgements: 0,
      sessions: 1,
      calendarLinks: 2,
    });
    const links = await company.ok<{ comment: string }[]>('GET', 'calendar-links');
    expect(links.map(({ comment }) => comment).sort()).toEqual(['all, by her', 'her shifts']);
    expect(sessionsOf(company)).toEqual(['other']);
  });

  it('causes a warning that names their silences', async () => {
    const company = await Company.open();
    for (const [createdBy, value] of [
      ['Ben', 'Disk'],
      ['ana', 'Load'],
    ]) {
      const matchers = [{ name: 'alertname', value, isRegex: false }];
      const times = { startsAt: day(0), endsAt: day(90) };
      await company.harness.post('/api/v2/silences', {
        matchers,
        ...times,
        createdBy,
        comment: 'x',
      });
    }
    expect(warningsIn(await leave(company))).toEqual([
      expect.stringMatching(
        /^the silences of "ben" stay.*: \S+ for \{alertname="Disk"\} until \S+ \(/,
      ),
    ]);
  });

  it('gets the same answer in a dry run, which changes nothing', async () => {
    const company = await Company.open();
    const { index } = company;
    const preview = await leave(company, { successor: 'ana', dryRun: true });
    expect(company.index).toBe(index);
    expect(shiftsText(preview.schedules[0]?.shifts.slice(0, 3) ?? [])).toBe(
      '0 ana, 14 cem, 21 ana',
    );
    expect(warningsIn(preview)).toEqual([
      expect.stringMatching(/^"ana" is their own backup, first on 2024-03-05/),
    ]);
    expect(await leave(company, { successor: 'ana' })).toEqual(preview);
  });

  it('causes a warning if the successor is away, also if the leaver was their cover', async () => {
    const company = await Company.open();
    const holiday = { startsAt: day(21), endsAt: day(28), cover: 'ben', author: 'ana' };
    await company.ok('POST', 'people/ana/away', holiday);
    const warnings = warningsIn(await leave(company, { successor: 'ana' }));
    expect(warnings.join()).not.toContain('their own cover takes');
    expect(warnings).toContainEqual(
      expect.stringMatching(
        /^"ana" is away from 2024-03-26T12:00\+00:00 until 2024-04-02T12:00\+00:00, .*no cover is left/,
      ),
    );
  });

  it.each([{ successor: 'cem' }, { successor: undefined }])(
    'says that their own cover ends, with %j',
    async (body) => {
      const company = await Company.open();
      await company.ok('POST', 'people/ben/away', { endsAt: day(14), cover: 'dan', author: 'ben' });
      expect(await company.shifts('primary')).toContain('dan');

      const warnings = warningsIn(await leave(company, body));

      expect(warnings).toContainEqual(
        expect.stringMatching(/^"ben" is away .* cover "dan" no longer/),
      );
      expect(await company.shifts('primary')).not.toContain('dan');
    },
  );

  /** Lets ben leave a cluster with single sign-on, in which the user `login` has a password. */
  async function warningsWithSignIn(company: Company, login: string): Promise<readonly string[]> {
    const scopes = ['read'] as const;
    const client = { clientId: 'a', clientSecret: 'b', groupsClaim: 'groups', trustEmail: false };
    company.harness.use({
      ...OPEN,
      tokens: new Map([
        [createHash('sha256').update('secret').digest('hex'), { name: 'root', scopes: ['admin'] }],
      ]),
      users: new Map([[login, { hash: '', scopes }]]),
      oidc: {
        issuer: 'http://127.0.0.1:1',
        ...client,
        scopes: null,
        grants: [
          { by: 'domain', value: 'example.com', scopes },
          { by: 'group', value: 'sre', scopes },
          { by: 'group', value: 'sales', scopes },
          { by: 'email', value: 'ana@example.com', scopes },
        ],
      },
    });
    const answer = await company.harness.request('/tocsin/v1/people/ben/leave', {
      method: 'POST',
      headers: { authorization: 'Bearer secret' },
      body: '{"successor": "dan"}',
    });
    return warningsIn(answer.json());
  }

  it('causes warnings about sessions and a password, even without an address and a login', async () => {
    const company = await Company.open();
    await company.put('people/ben', person('ben', { email: undefined }));
    signIn(company, 'laptop', 'ben@example.com');
    expect(await warningsWithSignIn(company, 'ben')).toEqual([
      expect.stringContaining('the password of the user "ben" still lets "ben" in'),
      expect.stringMatching(/^"ben" has no email, so .* their sessions.*tocsin session end/),
    ]);
  });

  it('causes a warning for each grant and password that still lets them in', async () => {
    const company = await Company.open();
    await company.put('people/ben', person('ben', { login: 'bob' }));
    signIn(company, 'laptop', 'ben@example.com');
    expect(await warningsWithSignIn(company, 'bob')).toEqual([
      expect.stringContaining('the password of the user "bob" still lets "ben" in'),
      expect.stringContaining('the grant for the domain "example.com" in oidc.grants'),
      expect.stringContaining('the grant for the group "sre" in oidc.grants'),
    ]);
  });

  it.each([
    [
      'fay',
      { successor: 'dan' },
      409,
      `write the successor's name in the schedule "filed" of the file`,
    ],
    ['eve', { successor: 'dan' }, 404, 'unknown person "eve"'],
    ['ben', { successor: 'ben' }, 400, 'successor is the person who leaves'],
    ['ben', { successor: 'primary' }, 400, 'successor: unknown person "primary"'],
    ['ben', { successor: 'dan', dry_run: true }, 400, 'unknown key "dry_run"'],
    ['ben', { successor: 'dan', dryRun: 'yes' }, 400, 'dryRun must be true or false'],
  ])('%s with %j is refused', async (name, body, status, text) => {
    const company = await Company.open();
    const { index } = company;
    const answer = await company.send('POST', `people/${name}/leave`, body);
    expect([...answer, company.index]).toEqual([status, expect.stringContaining(text), index]);
  });
});

describe('a person who leaves without a successor', () => {
  const leaveAlone = (company: Company, name = 'ben', dryRun = false) =>
    company.ok<LeaveAnswer>('POST', `people/${name}/leave`, { dryRun });

  /** Four people take turns since `start`. In the running week, ana is primary and ben is secondary. */
  async function teamOfFour(start: string, weeksPassed: number): Promise<Company> {
    const company = await Company.open();
    const names = ['ana', 'ben', 'cem', 'dan'];
    for (const [ahead, schedule] of ['primary', 'secondary'].entries()) {
      const people = names.map((_, i) => names[(i + ahead + 8 - weeksPassed) % 4]);
      await company.put(`schedules/${schedule}`, { rotations: [{ people, start, shift: '1w' }] });
    }
    return company;
  }

  describe.each([
    ['2024-03-05T12:00', 0],
    ['2024-01-30T12:00', 5],
  ])('from turns that began at %s', (start, weeksPassed) => {
    it.each([
      ['ana', '0 dan, 7 ben, 14 cem, 21 dan', '0 ben, 7 cem, 14 dan, 21 ben'],
      ['ben', '0 ana, 7 cem, 14 dan, 21 ana', '0 cem, 7 dan, 14 ana, 21 cem'],
      ['cem', '0 ana, 7 ben, 14 dan, 21 ana', '0 ben, 7 dan, 14 ana, 21 ben'],
      ['dan', '0 ana, 7 ben, 14 cem, 21 ana', '0 ben, 7 cem, 14 ana, 21 ben'],
    ])(
      '%s moves no running shift of others, and the next person stays the backup',
      async (name, ...expected) => {
        const company = await teamOfFour(start, weeksPassed);
        const { schedules, warningParts } = await leaveAlone(company, name, true);
        expect(schedules.map(({ shifts }) => shiftsText(shifts.slice(0, 4)))).toEqual(expected);
        expect(warningParts).toBeUndefined();
        await leaveAlone(company, name);
        expect([
          await company.shifts('primary', 28),
          await company.shifts('secondary', 28),
        ]).toEqual(expected);
      },
    );
  });

  it('leaves shared turns and steps, and rotations that have ended or not yet begun', async () => {
    const company = await Company.open();
    const rotations = [
      { people: ['ben'], start: '2024-01-02T12:00', end: '2024-03-05T12:00', shift: '1w' },
      { people: [['ben', 'dan']], start: '2024-03-05T12:00', end: '2024-03-12T12:00', shift: '1w' },
      { people: ['ben', 'dan', 'ana'], start: '2024-03-12T12:00', shift: '2w' },
    ];
    await company.put('schedules/shared', { rotations });
    await company.put('escalations/all', { steps: [{ notify: ['ben', 'ana'] }] });
    await leaveAlone(company);
    expect(await company.shifts('shared', 28)).toBe('0 dan, 21 ana');
    expect(await company.definition('escalations/all')).toMatchObject({
      steps: [{ notify: ['ana'] }],
    });
  });

  it('leaves their overrides, and their absences end', async () => {
    const company = await Company.open();
    await company.override('filed', ['ben'], 1, 2);
    await company.override('filed', ['ben', 'cem'], 3, 4);
    const holiday = { startsAt: day(7), endsAt: day(14), cover: 'dan', author: 'ben' };
    await company.ok('POST', 'people/ben/away', holiday);
    expect(await leaveAlone(company)).toMatchObject({
      handedOver: { overrides: 0 },
      ended: { overrides: 2 },
    });
    expect(await company.shifts('filed')).toBe('0 fay, 3 cem, 4 fay');
    const stored = [...entries(company.harness.node.view().state.overrides)];
    expect(stored.flatMap(([, { list }]) => list.map(({ people }) => people))).toEqual([
      ['ben', 'cem'],
    ]);
  });

  it('is refused if the other person of an override that fills a gap has left before', async () => {
    const company = await Company.open();
    await company.put('schedules/sparse', weekly('ana', []));
    await company.override('sparse', ['ben', 'dan'], 8, 9);
    await leaveAlone(company);
    expect(await company.send('POST', 'people/dan/leave', {})).toEqual([
      400,
      expect.stringContaining('fills a gap of the schedule "sparse"'),
    ]);
  });

  it('is refused where nobody would be left, and the refusal names each place', async () => {
    const company = await Company.open();
    await company.put('schedules/alone', weekly('ben'));
    await company.put('schedules/sparse', weekly('ana', [], 'ben'));
    await company.put('escalations/all', {
      steps: [{ notify: ['ana'], wait: '5m' }, { notify: ['ben', 'team'] }],
    });
    await company.override('sparse', ['ben'], 8, 9);
    await company.ok('POST', 'people/cem/away', {
      startsAt: day(14),
      endsAt: day(21),
      cover: 'ben',
      author: 'cem',
    });
    await company.ok('POST', 'pages', { to: 'ben', summary: 'Help', author: 'ana' });
    const { index } = company;
    const [status, refusal] = await company.send<string>('POST', 'people/ben/leave', {});
    expect([status, company.index]).toEqual([400, index]);
    for (const place of [
      'a gap in rotation 1 of the schedule "alone"',
      'a gap in rotation 1 of the schedule "sparse"',
      'the only person in step 2 of the',
      'fills a gap of the schedule "sparse"',
      'the cover of "cem"',
      'an open page by hand',
      'name a successor',
    ])
      expect(refusal).toContain(place);
  });
});

it.each([{}, { successor: 'dan' }])(
  'a test page ends when its person leaves with %j',
  async (body) => {
    const company = await Company.open();
    await company.ok('POST', 'pages', { to: 'ben', summary: TEST_PAGE_SUMMARY, author: 'ben' });
    expect(await company.ok('POST', 'people/ben/leave', body)).toMatchObject({
      handedOver: { pages: 0 },
    });
    expect(await company.ok('GET', 'pages')).toMatchObject({ pages: [] });
  },
);

describe('sessions', () => {
  it('end with a plain deletion too', async () => {
    const company = await Company.open();
    signIn(company, 'laptop', 'dan@example.com');
    await company.ok('DELETE', 'definitions/people/dan');
    expect(sessionsOf(company)).toEqual([]);
  });

  it('outlast the rename of their person', async () => {
    const company = await Company.open();
    signIn(company, 'laptop', 'dan@example.com');
    await company.ok('POST', 'definitions/people/dan/rename', { name: 'daniel' });
    expect(sessionsOf(company)).toEqual(['laptop']);
  });

  it.each(['Ana@example.com', 'ana@example.com', 'ana'])(
    'of one user end by the name %s',
    async (name) => {
      const company = await Company.open();
      signIn(company, 'laptop', 'Ana@example.com');
      signIn(company, 'phone', 'Ana@example.com');
      signIn(company, 'guest', 'ida (42)');
      expect(await company.ok('GET', 'sessions')).toMatchObject([
        { user: 'Ana@example.com', person: 'ana', sessions: 2 },
        { user: 'ida (42)', person: null, sessions: 1 },
      ]);
      expect(await company.ok('DELETE', `sessions/${name}`)).toEqual({ ended: 2 });
      expect(sessionsOf(company)).toEqual(['guest']);
      expect(await company.ok('GET', 'audit?limit=1')).toMatchObject({
        events: [{ action: 'endSessions', subject: 'Ana@example.com' }],
      });
      expect((await company.send('DELETE', `sessions/${name}`))[0]).toBe(404);
    },
  );
});
