/** `/tocsin/v1/silences`: what silences match and withhold, and what a new one would match. */

import { describe, expect, it } from 'vitest';
import type {
  ListedSilence,
  SilenceDetails,
  SilencePreview,
} from '../../../../../src/io/service/api/silences.ts';
import { NOON, openDesk, type Answer, type Desk } from '../harness.ts';

const at = (minutes: number): string => new Date(NOON + minutes * 60_000).toISOString();

async function silence(desk: Desk, name: string, value: string, from = 0): Promise<string> {
  const answer = await desk.post('/api/v2/silences', {
    matchers: [{ name, value, isRegex: false }],
    startsAt: at(from),
    endsAt: at(from + 60),
    createdBy: 'ann',
    comment: 'planned',
  });
  return (answer.json() as { silenceID: string }).silenceID;
}

const push = (desk: Desk, ...hosts: readonly string[]): Promise<Answer> =>
  desk.post(
    '/api/v2/alerts',
    hosts.map((host) => ({ labels: { alertname: 'Down', host } })),
  );

async function listed(desk: Desk): Promise<readonly ListedSilence[]> {
  return (await desk.get('/tocsin/v1/silences')).json() as readonly ListedSilence[];
}

async function preview(desk: Desk, ...filters: readonly string[]): Promise<SilencePreview> {
  const query = filters.map((each) => `filter=${encodeURIComponent(each)}`).join('&');
  const answer = await desk.get(`/tocsin/v1/silences/preview?${query}`);
  expect(answer.status).toBe(200);
  return answer.json() as SilencePreview;
}

describe('the list of silences', () => {
  it('says which silence withholds alerts, and which one matches nothing', async () => {
    const desk = await openDesk();
    const [useful, useless] = [await silence(desk, 'host', 'a'), await silence(desk, 'host', 'x')];
    const later = await silence(desk, 'alertname', 'Down', 30);
    await push(desk, 'a', 'b');
    desk.clock.advance(30_000);
    desk.node.decide();

    const rows = (await listed(desk)).map(({ id, matching, withheld }) => [
      id,
      matching,
      withheld?.alerts,
    ]);
    expect(rows).toEqual([
      [useful, 1, 1],
      [useless, 0, 0],
      // It has not begun, and it would match both.
      [later, 2, 0],
    ]);
  });

  it('keeps what a silence withheld after it has expired', async () => {
    const desk = await openDesk();
    const id = await silence(desk, 'host', 'a');
    await push(desk, 'a');
    desk.clock.advance(30_000);
    desk.node.decide();
    await desk.request(`/api/v2/silence/${id}`, { method: 'DELETE' });

    const decidedAt = new Date(NOON + 30_000).toISOString();
    const details = (await desk.get(`/tocsin/v1/silences/${id}`)).json() as SilenceDetails;
    expect(details).toMatchObject({ status: { state: 'expired' }, matching: null, alerts: [] });
    expect(details.withheld).toEqual({
      alerts: 1,
      decisions: 1,
      notifications: 1,
      firstAt: decidedAt,
      lastAt: decidedAt,
    });
    expect(details.latest).toMatchObject([{ labels: '{alertname="Down", host="a"}' }]);
  });

  it('says that nothing is counted while members of an earlier build may be in the cluster', async () => {
    const desk = await openDesk({}, {}, 4);
    await silence(desk, 'host', 'a');
    expect(await listed(desk)).toMatchObject([{ matching: 0, withheld: null }]);
  });

  it('answers 404 for an unknown id', async () => {
    const desk = await openDesk();
    expect(await desk.get('/tocsin/v1/silences/nope')).toMatchObject({ status: 404 });
  });
});

describe('the preview of a silence', () => {
  it('has the alerts that the silence will mute, and the receivers that would no longer be notified', async () => {
    const desk = await openDesk();
    const before = await silence(desk, 'host', 'a');
    await push(desk, 'a', 'b', 'c');
    const found = await preview(desk, 'host=~"a|b"', 'alertname="Down"');
    expect(found).toMatchObject({ firing: 3, matching: 2, silenced: 1, problem: null });
    expect(found.receivers).toEqual([{ name: 'team', alerts: 2 }]);
    expect(found.matchers).toEqual([
      { name: 'host', value: 'a|b', isRegex: true, isEqual: true },
      { name: 'alertname', value: 'Down', isRegex: false, isEqual: true },
    ]);
    const silencedBy = found.alerts.map(({ labels, silencedBy: by }) => [labels['host'], by]);
    expect(Object.fromEntries(silencedBy)).toEqual({ a: [before], b: [] });
  });

  it('says why Alertmanager would refuse the silence', async () => {
    const desk = await openDesk();
    expect(await preview(desk, 'host=~".*"')).toMatchObject({ problem: expect.any(String) });
  });

  it.each([
    ['', 'is required'],
    ['?filter=host', 'bad matcher format'],
    ['?filter=host%3D~%22(%22', 'bad matcher format'],
  ])('refuses %j', async (query, why) => {
    const desk = await openDesk();
    const answer = await desk.get(`/tocsin/v1/silences/preview${query}`);
    expect(answer.status).toBe(400);
    expect(answer.json()).toContain(why);
  });
});
