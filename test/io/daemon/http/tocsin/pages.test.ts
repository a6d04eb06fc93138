/** Escalating and paging by hand over HTTP. */

import { describe, expect, it } from 'vitest';
import type { Config } from '../../../../../src/commands/config/config.ts';
import { fingerprint } from '../../../../../src/commands/labels.ts';
import { incidentAddress } from '../../../../../src/io/base/lib/text/incident-id.ts';
import { TEST_PAGE_SUMMARY } from '../../../../../src/io/base/lib/text/test-page.ts';
import {
  PAGES_MAX,
  type OpenedPage,
  type PageList,
} from '../../../../../src/io/service/api/pages.ts';
import { onCall } from '../../../../projections/on-call/scenario.ts';
import { receiver } from '../../../../support/scenario-config.ts';
import { NOON, openHarness, type ApiHarness } from '../harness.ts';

const NEXT = '/tocsin/v1/escalations/next';
const PAGES = '/tocsin/v1/pages';
const A = fingerprint(['alertname', 'A']);
const PAGE = { to: 'ben', summary: 'help', author: 'dee' };

/** The schedule `primary` has nobody, because its rotation starts after the time of the harness. */
const MODEL = onCall({
  escalations: [
    { name: 'ops', steps: ['ana', 'ben'].map((name) => ({ notify: [name], waitMs: 600_000 })) },
  ],
});

async function firing(model: Partial<Config> = MODEL): Promise<ApiHarness> {
  const harness = await openHarness({}, model);
  await harness.post('/api/v2/alerts', [{ labels: { alertname: 'A' } }]);
  harness.node.decide();
  harness.node.takesRequestedSteps();
  return harness;
}

const silence = (harness: ApiHarness) =>
  harness.post('/api/v2/silences', {
    matchers: [{ name: 'alertname', value: '.+', isRegex: true }],
    startsAt: new Date(NOON).toISOString(),
    endsAt: new Date(NOON + 600_000).toISOString(),
    createdBy: 'ana',
    comment: 'planned',
  });

it.each([
  [TEST_PAGE_SUMMARY, 10],
  ['test', 10],
  ['Test cluster is down', 24 * 60],
])('a page with the text "%s" expires after %i minutes', async (summary, minutes) => {
  const harness = await firing();
  await harness.post(PAGES, { ...PAGE, summary });
  const { pages } = (await harness.get(PAGES)).json() as PageList;
  expect(pages.map(({ expiresAt }) => Date.parse(expiresAt))).toEqual([NOON + minutes * 60_000]);
});

it('a repeated request opens no second page, unless its id or its text differs', async () => {
  const harness = await firing();
  const open = async (body: object) =>
    ((await harness.post(PAGES, { ...PAGE, requestId: 'one', ...body })).json() as OpenedPage)
      .fingerprint;

  expect(await open({})).toBe(await open({}));
  await open({ requestId: 'two' });
  await open({ summary: 'help, corrected' });

  expect(((await harness.get(PAGES)).json() as PageList).pages).toHaveLength(3);
});

it('a request that is repeated after its page was closed does not claim to page', async () => {
  const harness = await firing();
  const body = { ...PAGE, requestId: 'one' };
  const { fingerprint: key } = (await harness.post(PAGES, body)).json() as OpenedPage;
  await harness.post('/tocsin/v1/alerts/close', { alerts: [key], author: 'dee' });

  expect((await harness.post(PAGES, body)).status).toBe(409);
});

describe('POST /escalations/next', () => {
  it('ends the acknowledgement, and answers with the step that was taken', async () => {
    const harness = await firing();
    await harness.post('/tocsin/v1/acks', { alerts: [A], author: 'ana' });
    const answer = await harness.post(NEXT, { filter: '{alertname="A"}', author: 'ana' });
    expect(answer.json()).toMatchObject([{ escalation: 'ops', round: 1, step: 2 }]);
    expect(answer.json()).toEqual((await harness.get('/tocsin/v1/escalations')).json());
    expect((await harness.get('/tocsin/v1/acks')).json()).toEqual([]);
    expect((await harness.get('/tocsin/v1/audit?limit=1')).json()).toMatchObject({
      events: [{ action: 'escalate', createdBy: 'ana' }],
    });
  });

  it('says why it does not escalate', async () => {
    const muted = await firing();
    await silence(muted);
    const good = { alerts: [A], author: 'ana' };
    for (const [harness, body, status, text] of [
      [muted, { alerts: [A] }, 400, 'author'],
      [muted, { ...good, filter: '{a="b"}' }, 400, 'exactly one'],
      [muted, { ...good, alerts: ['0'.repeat(16)] }, 404, 'is firing'],
      [muted, good, 409, 'muted'],
      [await firing({ receivers: [receiver('team')] }), good, 404, 'policy'],
    ] as const) {
      const answer = await harness.post(NEXT, body);
      expect([answer.status, answer.jsonOrDetail()]).toEqual([
        status,
        expect.stringContaining(text),
      ]);
    }
  });
});

describe('/pages', () => {
  it('opens, lists, explains and closes a page, and closes no other alert', async () => {
    const harness = await firing();
    const opened = (await harness.post(PAGES, PAGE)).json() as OpenedPage;
    expect(opened.course).toMatchObject({ notifies: ['ben'], next: null });
    harness.node.decide();
    expect((await harness.get(PAGES)).json()).toMatchObject({
      pages: [
        {
          ...PAGE,
          fingerprint: opened.fingerprint,
          labels: { alertname: 'TocsinPage', to: 'ben' },
        },
      ],
    });
    expect(
      (await harness.get(`/tocsin/v1/explain?alert=${opened.fingerprint}`)).json(),
    ).toMatchObject({
      alerts: [{ groups: [{ policy: 'ben', blocker: { kind: 'queued' } }] }],
    });
    const close = async (key: string) =>
      (await harness.request(`${PAGES}/${key}`, { method: 'DELETE' })).status;
    const { fingerprint: key } = opened;
    expect([await close(A), await close(key), await close(key)]).toEqual([404, 200, 404]);
  });

  it('pages a responder like anybody else, without asking the history', async () => {
    const harness = await firing();
    const incident = incidentAddress(NOON, A);
    await harness.post('/tocsin/v1/acks', { alerts: [A], author: 'ana' });
    harness.askHistory = () => expect.unreachable();

    const opened = (await harness.post(PAGES, { ...PAGE, incident })).json() as OpenedPage;
    harness.node.decide();

    expect(opened).toMatchObject({ incident, course: { notifies: ['ben'] } });
    expect(
      (await harness.get(`/tocsin/v1/explain?alert=${opened.fingerprint}`)).json(),
    ).toMatchObject({
      alerts: [{ labels: { incident }, groups: [{ policy: 'ben', blocker: { kind: 'queued' } }] }],
    });
  });

  it('says who is paged now and who next, before the page and in its answer', async () => {
    const steps = ['primary', 'ana', 'ana', 'ben'].map((name) => ({
      notify: [name],
      waitMs: 300_000,
    }));
    const escalations = [{ name: 'ops', steps }, { name: 'later', steps, urgency: 'low' } as const];
    const harness = await firing(onCall({ escalations }));

    const { targets } = (await harness.get(`${PAGES}?courses=true`)).json() as PageList;
    const opened = (await harness.post(PAGES, { ...PAGE, to: 'ops' })).json() as OpenedPage;

    expect(
      Object.fromEntries(targets.map(({ course, name }) => [name, course?.text])),
    ).toMatchObject({
      ops: 'Pages ana now, then ben after 10m without an answer.',
      later: 'Sends only a quiet message to ana now, then ben after 10m without an answer.',
      primary: 'Reaches nobody now.',
      ben: 'Pages ben now. Nobody else is next.',
    });
    expect(opened.course).toEqual(targets[0]?.course);
  });

  it('lists a page before a newer warning, with its owner', async () => {
    const harness = await firing();
    await harness.post(PAGES, PAGE);
    await harness.post('/api/v2/alerts', [{ labels: { alertname: 'B', severity: 'warning' } }]);

    const first = await harness.get('/tocsin/v1/alerts?first=1&owners=true');

    expect(first.json()).toMatchObject([{ labels: { to: 'ben' }, policies: ['ben'], teams: [] }]);
    expect((await harness.get('/api/v2/alerts')).text).not.toContain('policies');
  });

  it('warns if nobody is on call, or if the page is muted', async () => {
    const harness = await firing();
    expect((await harness.post(PAGES, { ...PAGE, to: 'primary' })).text).toContain(
      'nobody is on call',
    );
    await silence(harness);
    expect((await harness.post(PAGES, PAGE)).text).toContain('mutes the page');
  });

  it('refuses a bad body, a receiver, and a page beyond the limit', async () => {
    const harness = await firing();
    for (const [change, text] of [
      [{ to: 'team' }, 'use one of ops, primary, ana'],
      [{ to: '__proto__' }, 'not a person'],
      [{ summary: ' ' }, 'summary is empty'],
      [{ summary: 'x'.repeat(1_025) }, 'summary is too long'],
      [{ author: undefined }, 'author'],
      [{ incident: '412' }, 'write an id such as'],
    ] as const) {
      const answer = await harness.post(PAGES, { ...PAGE, ...change });
      expect([answer.status, answer.jsonOrDetail()]).toEqual([400, expect.stringContaining(text)]);
    }
    const ids = Array.from({ length: PAGES_MAX }, (_, id) => String(id));
    harness.node.fold(ids.map((id) => ({ kind: 'page', labels: ['id', id], ...PAGE })));
    expect((await harness.post(PAGES, PAGE)).status).toBe(429);
  });
});
