/** `/tocsin/v1/silences`: what silences match and withhold, and what a new one would match. */

import { describe, expect, it } from 'vitest';
import type {
  ListedSilence,
  SilenceDetails,
  SilencePreview,
} from '../../../../../src/io/service/api/silences.ts';
import { NOON, openHarness, type ApiResponse, type ApiHarness } from '../harness.ts';

const at = (minutes: number): string => new Date(NOON + minutes * 60_000).toISOString();

async function silence(
  harness: ApiHarness,
  name: string,
  value: string,
  from = 0,
): Promise<string> {
  const answer = await harness.post('/api/v2/silences', {
    matchers: [{ name, value, isRegex: false }],
    startsAt: at(from),
    endsAt: at(from + 60),
    createdBy: 'ann',
    comment: 'planned',
  });
  return (answer.json() as { silenceID: string }).silenceID;
}

const push = (harness: ApiHarness, ...hosts: readonly string[]): Promise<ApiResponse> =>
  harness.post(
    '/api/v2/alerts',
    hosts.map((host) => ({ labels: { alertname: 'Down', host } })),
  );

async function listed(harness: ApiHarness): Promise<readonly ListedSilence[]> {
  return (await harness.get('/tocsin/v1/silences')).json() as readonly ListedSilence[];
}

async function preview(
  harness: ApiHarness,
  ...filters: readonly string[]
): Promise<SilencePreview> {
  const query = filters.map((each) => `filter=${encodeURIComponent(each)}`).join('&');
  const answer = await harness.get(`/tocsin/v1/silences/preview?${query}`);
  expect(answer.status).toBe(200);
  return answer.json() as SilencePreview;
}

describe('the list of silences', () => {
  it('says which silence withholds alerts, and which one matches nothing', async () => {
    const harness = await openHarness();
    const useful = await silence(harness, 'host', 'a');
    const useless = await silence(harness, 'host', 'x');
    const later = await silence(harness, 'alertname', 'Down', 30);
    await push(harness, 'a', 'b');
    harness.clock.advance(30_000);
    harness.node.decide();

    const rows = (await listed(harness)).map(({ id, matching, withheld }) => [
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
    const harness = await openHarness();
    const id = await silence(harness, 'host', 'a');
    await push(harness, 'a');
    harness.clock.advance(30_000);
    harness.node.decide();
    await harness.request(`/api/v2/silence/${id}`, { method: 'DELETE' });

    const decidedAt = new Date(NOON + 30_000).toISOString();
    const details = (await harness.get(`/tocsin/v1/silences/${id}`)).json() as SilenceDetails;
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

  it('says that nothing is counted in a past state from before reducer version 5', async () => {
    const harness = await openHarness({}, {}, 4);
    await silence(harness, 'host', 'a');
    expect(await listed(harness)).toMatchObject([{ matching: 0, withheld: null }]);
  });

  it('answers 404 for an unknown id', async () => {
    const harness = await openHarness();
    expect(await harness.get('/tocsin/v1/silences/nope')).toMatchObject({ status: 404 });
  });
});

describe('the preview of a silence', () => {
  it('has the alerts that the silence will mute, and the receivers that would no longer be notified', async () => {
    const harness = await openHarness();
    const before = await silence(harness, 'host', 'a');
    await push(harness, 'a', 'b', 'c');
    const found = await preview(harness, 'host=~"a|b"', 'alertname="Down"');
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
    const harness = await openHarness();
    expect(await preview(harness, 'host=~".*"')).toMatchObject({ problem: expect.any(String) });
  });

  it.each([
    ['', 'is required'],
    ['?filter=host', 'bad matcher format'],
    ['?filter=host%3D~%22(%22', 'bad matcher format'],
  ])('refuses %j', async (query, why) => {
    const harness = await openHarness();
    const answer = await harness.get(`/tocsin/v1/silences/preview${query}`);
    expect(answer.status).toBe(400);
    expect(answer.jsonOrDetail()).toContain(why);
  });
});
