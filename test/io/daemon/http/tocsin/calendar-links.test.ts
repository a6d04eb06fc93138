/** Secret links to calendars: who may create them, what they read, and where their tokens never appear. */

import { createHash } from 'node:crypto';
import { describe, expect, it, vi } from 'vitest';
import { CALENDAR_LINKS_MAX } from '../../../../../src/commands/on-call/schedules.ts';
import type { CreatedCalendarLink } from '../../../../../src/io/service/api/calendar-links.ts';
import { OPEN, type Scope } from '../../../../../src/io/daemon/http/auth/web-settings.ts';
import { calendarLinkId } from '../../../../../src/io/base/lib/calendar-tokens.ts';
import { config } from '../../../../support/scenario-config.ts';
import { calendarLink, PEOPLE, rotation } from '../../../../support/schedules.ts';
import { NOON, openDesk, type Desk } from '../harness.ts';

const LINKS = '/tocsin/v1/calendar-links';
const BODY = { schedule: 'primary', person: 'ben', author: 'ana' };
const SCHEDULES = ['primary', 'other'].map((name) => ({
  name,
  zone: 'UTC',
  rotations: [rotation({ start: NOON })],
}));
const MODEL = { receivers: PEOPLE, schedules: SCHEDULES };

async function create(desk: Desk, body: object = BODY) {
  const { id, url } = (await desk.post(LINKS, body)).json() as CreatedCalendarLink;
  const [path = '', token = ''] = /\/calendar\/(\w+)\.ics$/.exec(url) ?? [];
  return { id, path, token };
}

/** Each token is the list of its scopes, such as `read,silence`. */
function requireTokens(desk: Desk, ...tokens: readonly string[]): void {
  const entries = tokens.map((name) => {
    const digest = createHash('sha256').update(name).digest('hex');
    return [digest, { name, scopes: name.split(',') as Scope[] }] as const;
  });
  desk.use({ ...OPEN, tokens: new Map(entries) });
}

describe('a calendar link', () => {
  it('reads its calendar without a credential, and nothing else', async () => {
    const desk = await openDesk({}, MODEL);
    const { path, token } = await create(desk);
    const { text } = await desk.get('/tocsin/v1/schedules/primary/calendar.ics?person=ben');
    expect(text).toContain('SUMMARY:ben on call (primary)');
    requireTokens(desk, 'admin');
    expect(await desk.get(path)).toMatchObject({ status: 200, text });
    expect(
      (await desk.get(`${path}?person=ana&schedule=other&from=2020-01-01T00:00:00Z`)).text,
    ).toBe(text);
    expect((await desk.request(path, { method: 'HEAD' })).status).toBe(200);
    const headers = { authorization: `Bearer ${token}` };
    expect((await desk.request('/tocsin/v1/schedules', { headers })).status).toBe(401);
  });

  it('is revoked by itself, and its id does not read the calendar', async () => {
    const desk = await openDesk({}, MODEL);
    const [first, second] = [await create(desk), await create(desk)];
    const revoke = async () =>
      (await desk.request(`${LINKS}/${first.id}`, { method: 'DELETE' })).status;
    expect([await revoke(), await revoke()]).toEqual([200, 404]);
    const paths = [second.path, first.path, `/calendar/${second.id}.ics`, '/calendar/x'];
    const answers = await Promise.all(paths.map(desk.get));
    expect(answers.map(({ status }) => status)).toEqual([200, 404, 404, 404]);
    expect((await desk.get(LINKS)).json()).toMatchObject([{ id: second.id, ...BODY }]);
  });

  it('has its token in no state, list, audit event, metric or log line', async () => {
    const desk = await openDesk({}, MODEL);
    const { id, path, token } = await create(desk);
    await desk.get(path);
    const answers = await Promise.all([LINKS, '/tocsin/v1/audit', '/metrics'].map(desk.get));
    const all = JSON.stringify([
      desk.node.view().state,
      desk.logged,
      answers.map(({ text }) => text),
    ]);
    expect(all).toContain(id);
    expect(all).not.toContain(token);
  });

  it('is judged after the member has caught up; without a leader, only a known link is served', async () => {
    const desk = await openDesk({}, MODEL);
    const { id, path } = await create(desk);
    const catchUp = vi.spyOn(desk.node, 'linearizableRead');
    catchUp.mockResolvedValue({ ok: false, code: 'not-leader', message: 'no leader' });
    expect((await desk.get(path)).status).toBe(200);
    expect((await desk.get('/calendar/new.ics')).status).toBe(503);
    catchUp.mockImplementation(() => {
      desk.node.fold([calendarLink(calendarLinkId('new')), { kind: 'revokeCalendarLink', id }]);
      return Promise.resolve(null);
    });
    expect((await desk.get('/calendar/new.ics')).status).toBe(200);
    expect((await desk.get(path)).status).toBe(404);
  });

  it('names no other schedule when its own schedule has left the configuration', async () => {
    const desk = await openDesk({}, MODEL);
    const { path } = await create(desk);
    const file = { origin: 'tocsin.yml', source: '', externalUrl: null };
    const schedules = SCHEDULES.slice(1);
    desk.node.fold([{ kind: 'config', ...file, config: config({ ...MODEL, schedules }) }]);
    expect(await desk.get(path)).toMatchObject({
      status: 404,
      text: '"the schedule of this link is no longer in the configuration"',
    });
  });
});

describe('the creation of a calendar link', () => {
  it('needs the scopes silence and read', async () => {
    const desk = await openDesk({}, MODEL);
    const tokens = ['read', 'silence', 'read,silence', 'admin'];
    requireTokens(desk, ...tokens);
    const answers = await Promise.all(
      tokens.map((token) => {
        const headers = { authorization: `Bearer ${token}` };
        return desk.request(LINKS, { method: 'POST', headers, body: JSON.stringify(BODY) });
      }),
    );
    expect(answers.map(({ status }) => status)).toEqual([403, 403, 200, 200]);
  });

  it('is refused with the reason', async () => {
    const desk = await openDesk({}, MODEL);
    const expectRefusal = async (body: object, status: number, reason: string, at = desk) =>
      expect(await at.post(LINKS, body)).toMatchObject({
        status,
        text: expect.stringContaining(reason) as string,
      });
    await expectRefusal({ ...BODY, schedule: 'none' }, 404, 'schedules: primary, other');
    await expectRefusal({ ...BODY, person: 'team' }, 400, 'people: ana, ben, cy');
    await expectRefusal({ ...BODY, people: 'ben' }, 400, 'unknown key');
    await expectRefusal({ ...BODY, author: ' ' }, 400, 'author is empty');
    await expectRefusal({ ...BODY, comment: 'x'.repeat(257) }, 400, 'comment is too long');
    await expectRefusal(BODY, 409, 'tocsin members finalize', await openDesk({}, MODEL, 8));
    for (let first = 0; first < CALENDAR_LINKS_MAX; first += 1_000) {
      desk.node.fold(Array.from({ length: 1_000 }, (_, i) => calendarLink(`l${first + i}`)));
    }
    await expectRefusal(BODY, 429, 'revoke some');
  });
});
