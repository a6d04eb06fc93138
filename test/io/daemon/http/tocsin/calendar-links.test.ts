/** Secret links to calendars: who may create them, what they read, and where their tokens never appear. */

import { createHash } from 'node:crypto';
import { describe, expect, it, vi } from 'vitest';
import { CALENDAR_LINKS_MAX } from '../../../../../src/commands/on-call/schedules.ts';
import { calendarLinkId } from '../../../../../src/io/base/lib/calendar-tokens.ts';
import { OPEN, type Scope } from '../../../../../src/io/daemon/http/auth/web-settings.ts';
import type { CreatedCalendarLink } from '../../../../../src/io/service/api/calendar-links.ts';
import { config } from '../../../../support/scenario-config.ts';
import { calendarLink, PEOPLE, rotation } from '../../../../support/schedules.ts';
import { NOON, openHarness, type ApiHarness } from '../harness.ts';

const LINKS = '/tocsin/v1/calendar-links';
const BODY = { schedule: 'primary', person: 'ben', author: 'ana' };
const SCHEDULES = ['primary', 'other'].map((name) => ({
  name,
  zone: 'UTC',
  rotations: [rotation({ start: NOON })],
}));
const MODEL = { receivers: PEOPLE, schedules: SCHEDULES };

async function create(harness: ApiHarness, body: object = BODY) {
  const { id, url } = (await harness.post(LINKS, body)).json() as CreatedCalendarLink;
  const [path = '', token = ''] = /\/calendar\/(\w+)\.ics$/.exec(url) ?? [];
  return { id, path, token };
}

/** Each token is the list of its scopes, such as `read,silence`. */
function requireTokens(harness: ApiHarness, ...tokens: readonly string[]): void {
  const entries = tokens.map((name) => {
    const digest = createHash('sha256').update(name).digest('hex');
    return [digest, { name, scopes: name.split(',') as Scope[] }] as const;
  });
  harness.use({ ...OPEN, tokens: new Map(entries) });
}

describe('a calendar link', () => {
  it('reads its calendar without a credential, and nothing else', async () => {
    const harness = await openHarness({}, MODEL);
    const { path, token } = await create(harness);
    const { text } = await harness.get('/tocsin/v1/schedules/primary/calendar.ics?person=ben');
    expect(text).toContain('SUMMARY:ben on call (primary)');
    requireTokens(harness, 'admin');
    expect(await harness.get(path)).toMatchObject({ status: 200, text });
    expect(
      (await harness.get(`${path}?person=ana&schedule=other&from=2020-01-01T00:00:00Z`)).text,
    ).toBe(text);
    expect((await harness.request(path, { method: 'HEAD' })).status).toBe(200);
    const headers = { authorization: `Bearer ${token}` };
    expect((await harness.request('/tocsin/v1/schedules', { headers })).status).toBe(401);
  });

  it('is revoked by itself, and its id does not read the calendar', async () => {
    const harness = await openHarness({}, MODEL);
    const first = await create(harness);
    const second = await create(harness);
    const revoke = async () =>
      (await harness.request(`${LINKS}/${first.id}`, { method: 'DELETE' })).status;
    expect([await revoke(), await revoke()]).toEqual([200, 404]);
    const paths = [second.path, first.path, `/calendar/${second.id}.ics`, '/calendar/x'];
    const answers = await Promise.all(paths.map(harness.get));
    expect(answers.map(({ status }) => status)).toEqual([200, 404, 404, 404]);
    expect((await harness.get(LINKS)).json()).toMatchObject([{ id: second.id, ...BODY }]);
  });

  it('has its token in no state, list, audit event, metric or log line', async () => {
    const harness = await openHarness({}, MODEL);
    const { id, path, token } = await create(harness);
    await harness.get(path);
    const answers = await Promise.all([LINKS, '/tocsin/v1/audit', '/metrics'].map(harness.get));
    const all = JSON.stringify([
      harness.node.view().state,
      harness.logged,
      answers.map(({ text }) => text),
    ]);
    expect(all).toContain(id);
    expect(all).not.toContain(token);
  });

  it('is judged after the member has caught up; without a leader, only a known link is served', async () => {
    const harness = await openHarness({}, MODEL);
    const { id, path } = await create(harness);
    const catchUp = vi.spyOn(harness.node, 'linearizableRead');
    catchUp.mockResolvedValue({ ok: false, code: 'not-leader', message: 'no leader' });
    expect((await harness.get(path)).status).toBe(200);
    expect((await harness.get('/calendar/new.ics')).status).toBe(503);
    catchUp.mockImplementation(() => {
      harness.node.fold([calendarLink(calendarLinkId('new')), { kind: 'revokeCalendarLink', id }]);
      return Promise.resolve(null);
    });
    expect((await harness.get('/calendar/new.ics')).status).toBe(200);
    expect((await harness.get(path)).status).toBe(404);
  });

  it('names no other schedule when its own schedule has left the configuration', async () => {
    const harness = await openHarness({}, MODEL);
    const { path } = await create(harness);
    const file = { origin: 'tocsin.yml', source: '', externalUrl: null };
    const schedules = SCHEDULES.slice(1);
    harness.node.fold([{ kind: 'config', ...file, config: config({ ...MODEL, schedules }) }]);
    expect(await harness.get(path)).toMatchObject({
      status: 404,
      text: '"the schedule of this link is no longer in the configuration"',
    });
  });
});

describe('the creation of a calendar link', () => {
  it('needs the scopes silence and read', async () => {
    const harness = await openHarness({}, MODEL);
    const tokens = ['read', 'silence', 'read,silence', 'admin'];
    requireTokens(harness, ...tokens);
    const answers = await Promise.all(
      tokens.map((token) => {
        const headers = { authorization: `Bearer ${token}` };
        return harness.request(LINKS, { method: 'POST', headers, body: JSON.stringify(BODY) });
      }),
    );
    expect(answers.map(({ status }) => status)).toEqual([403, 403, 200, 200]);
  });

  it('is refused with the reason', async () => {
    const harness = await openHarness({}, MODEL);
    const expectRefusal = async (body: object, status: number, reason: string) =>
      expect(await harness.post(LINKS, body)).toMatchObject({
        status,
        text: expect.stringContaining(reason) as string,
      });
    await expectRefusal({ ...BODY, schedule: 'none' }, 404, 'schedules: primary, other');
    await expectRefusal({ ...BODY, person: 'team' }, 400, 'people: ana, ben, cy');
    await expectRefusal({ ...BODY, people: 'ben' }, 400, 'unknown key');
    await expectRefusal({ ...BODY, author: ' ' }, 400, 'author is empty');
    await expectRefusal({ ...BODY, comment: 'x'.repeat(257) }, 400, 'comment is too long');
    for (let first = 0; first < CALENDAR_LINKS_MAX; first += 1_000) {
      harness.node.fold(Array.from({ length: 1_000 }, (_, i) => calendarLink(`l${first + i}`)));
    }
    await expectRefusal(BODY, 429, 'revoke some');
  });
});
