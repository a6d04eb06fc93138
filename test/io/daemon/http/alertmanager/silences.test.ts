/** Silences over API v2, as amtool, karma and Grafana use them. */

import { describe, expect, it } from 'vitest';
import { NOON, openHarness, type ApiHarness } from '../harness.ts';

function at(ms: number): string {
  return new Date(NOON + ms).toISOString();
}

function silence(fields: Record<string, unknown> = {}): Record<string, unknown> {
  return {
    matchers: [{ name: 'job', value: 'db', isRegex: false }],
    startsAt: at(0),
    endsAt: at(60_000),
    createdBy: 'ann',
    comment: 'maintenance',
    ...fields,
  };
}

async function post(harness: ApiHarness, fields: Record<string, unknown> = {}): Promise<string> {
  const answer = await harness.post('/api/v2/silences', silence(fields));
  expect(answer).toMatchObject({ status: 200 });
  return (answer.json() as { silenceID: string }).silenceID;
}

async function list(harness: ApiHarness, query = ''): Promise<readonly Record<string, unknown>[]> {
  const answer = await harness.get(`/api/v2/silences${query}`);
  expect(answer).toMatchObject({ status: 200 });
  return answer.json() as readonly Record<string, unknown>[];
}

async function idsOf(harness: ApiHarness, query = ''): Promise<readonly unknown[]> {
  return (await list(harness, query)).map(({ id }) => id);
}

describe('a member that has not caught up', () => {
  /** After a call of the result, the member is not ready and shows the state of now. */
  function keepState({ node }: ApiHarness): () => void {
    const view = node.view.bind(node);
    const old = node.view();
    return () => {
      node.isReady = false;
      node.view = () => (node.isReady ? view() : old);
    };
  }

  it('does not say that an acknowledged silence does not exist', async () => {
    const harness = await openHarness();
    const restart = keepState(harness);
    const id = await post(harness);
    restart();
    const expired = await harness.request(`/api/v2/silence/${id}`, { method: 'DELETE' });
    const edited = await harness.post('/api/v2/silences', silence({ id }));
    expect([expired.status, edited.status]).toEqual([503, 503]);
  });

  it('does not confirm the end of a silence that was extended', async () => {
    const harness = await openHarness();
    const id = await post(harness);
    const restart = keepState(harness);
    await post(harness, { id, endsAt: at(3_600_000) });
    harness.clock.advance(61_000);
    restart();
    const answer = await harness.request(`/api/v2/silence/${id}`, { method: 'DELETE' });
    expect(answer).toMatchObject({ status: 503 });
  });

  it('does not import a silence again that was expired', async () => {
    const harness = await openHarness();
    const restart = keepState(harness);
    const request = { silences: [silence({ id: 'old' })] };
    await harness.post('/tocsin/v1/import', request);
    await harness.request('/api/v2/silence/old', { method: 'DELETE' });
    restart();
    await harness.post('/tocsin/v1/import', request);
    harness.node.isReady = true;
    expect(await list(harness)).toMatchObject([{ status: { state: 'expired' } }]);
  });
});

describe('POST /api/v2/silences', () => {
  it('a new silence exists at once, with its defaults', async () => {
    const harness = await openHarness();
    const id = await post(harness, { startsAt: at(-60_000) });
    expect((await harness.get(`/api/v2/silence/${id}`)).json()).toEqual({
      id,
      status: { state: 'active' },
      updatedAt: at(0),
      comment: 'maintenance',
      createdBy: 'ann',
      startsAt: at(0),
      endsAt: at(60_000),
      matchers: [{ name: 'job', value: 'db', isRegex: false, isEqual: true }],
    });
  });

  it('all four operators and annotations are returned as they were posted', async () => {
    const harness = await openHarness();
    const matchers = [
      { name: 'a', value: '1', isRegex: false, isEqual: true },
      { name: 'b', value: '2', isRegex: false, isEqual: false },
      { name: 'c', value: '3|4', isRegex: true, isEqual: true },
      { name: 'd.e', value: '5.*', isRegex: true, isEqual: false },
    ];
    await post(harness, { matchers, annotations: { ticket: 'OPS-1' } });
    expect(await list(harness)).toMatchObject([{ matchers, annotations: { ticket: 'OPS-1' } }]);
  });

  it('a later end keeps the id; other matchers give a new one', async () => {
    const harness = await openHarness();
    const id = await post(harness);
    expect(await post(harness, { id, endsAt: at(120_000) })).toBe(id);
    const matchers = [{ name: 'job', value: 'web', isRegex: false }];
    const other = await post(harness, { id, matchers });
    expect(other).not.toBe(id);
    const states = (await list(harness)).map(({ id: each, status }) => [each, status]);
    expect(states).toEqual([
      [other, { state: 'active' }],
      [id, { state: 'expired' }],
    ]);
  });

  it('an expired silence is restored under a new id', async () => {
    const harness = await openHarness();
    const id = await post(harness);
    await harness.request(`/api/v2/silence/${id}`, { method: 'DELETE' });
    expect(await post(harness, { id })).not.toBe(id);
  });

  it.each([
    ['ends before it starts', { endsAt: at(-1) }, 'start time must be before end time'],
    ['ends when it starts', { endsAt: at(0) }, 'start time must be before end time'],
    ['is over already', { startsAt: at(-2), endsAt: at(-1) }, "end time can't be in the past"],
    ['has no end', { endsAt: undefined }, 'endsAt is missing or not a time'],
    ['has a zero start', { startsAt: '0001-01-01T00:00:00Z' }, 'startsAt is missing'],
    ['has no matcher', { matchers: [] }, 'at least one matcher required'],
    ['has matchers that are no list', { matchers: 'job=db' }, 'at least one matcher required'],
    [
      'matches what is absent',
      {
        matchers: [
          { name: 'a', value: '', isRegex: false },
          { name: 'b', value: '.*', isRegex: true },
          { name: 'c', value: 'x|', isRegex: true },
        ],
      },
      'must not match the empty string',
    ],
    [
      'has a wrong expression',
      { matchers: [{ name: 'a', value: '(', isRegex: true }] },
      'invalid silence: invalid label matcher 0: invalid regular expression',
    ],
    [
      'has a look-ahead',
      { matchers: [{ name: 'a', value: '(?=b)', isRegex: true }] },
      'invalid regular expression',
    ],
    [
      'has an expression that takes long to compile',
      { matchers: [{ name: 'a', value: '\\pL{1000}'.repeat(400), isRegex: true }] },
      'it compiles to over 16384 instructions',
    ],
    [
      'has an expression that takes long on a long value',
      { matchers: [{ name: 'a', value: '(a?){1000}b', isRegex: true }] },
      'it takes over 2000000 steps on a value of 4096',
    ],
    [
      'has many expressions that take long together',
      {
        matchers: Array.from({ length: 40 }, (_, i) => ({
          name: `l${i}`,
          value: '.*a[ab]{200}',
          isRegex: true,
        })),
      },
      'the expressions of all matchers: it takes over 2000000 steps',
    ],
    [
      'has a nameless matcher',
      { matchers: [{ name: '', value: 'b' }] },
      'invalid silence: invalid label matcher 0: invalid label name ""',
    ],
    ['has a number for a value', { matchers: [{ name: 'a', value: 1 }] }, '"a" is not a string'],
    ['has an author who is no text', { createdBy: {} }, '"createdBy" is not a string'],
  ])('one that %s is refused', async (_, fields, message) => {
    const harness = await openHarness();
    const answer = await harness.post('/api/v2/silences', silence(fields));
    expect(answer.status).toBe(400);
    expect(answer.json()).toContain(message);
    expect(await list(harness)).toEqual([]);
  });

  it.each([
    ['what is not of a team', [{ name: 'team', value: 'web', isRegex: false, isEqual: false }]],
    ['a pattern turned round', [{ name: 'team', value: '.*', isRegex: true, isEqual: false }]],
    ['a matcher of letters of any case', [{ Name: 'a', VALUE: 'b', isregex: null, isEqual: null }]],
  ])('one for %s is taken', async (_, matchers) => {
    const harness = await openHarness();
    await post(harness, { matchers, startsAt: '', annotations: { why: '', where: 'x' } });
    expect(await list(harness)).toMatchObject([{ annotations: { why: '', where: 'x' } }]);
  });

  it('an unknown id is a 404', async () => {
    const harness = await openHarness();
    const answer = await harness.post('/api/v2/silences', silence({ id: 'nobody' }));
    expect(answer).toMatchObject({ status: 404 });
    expect(answer.json()).toBe(
      'silence not found: nobody (silences are deleted 120 hours after they end)',
    );
  });

  it('classic mode refuses a matcher on a name outside of ASCII', async () => {
    const harness = await openHarness({ classicNames: true });
    const matchers = [{ name: 'a.b', value: 'c', isRegex: false }];
    expect(await harness.post('/api/v2/silences', silence({ matchers }))).toMatchObject({
      status: 400,
    });
  });
});

describe('DELETE and GET /api/v2/silence/{id}', () => {
  it('expires it, also when it is repeated', async () => {
    const harness = await openHarness();
    const id = await post(harness);
    const path = `/api/v2/silence/${id}`;
    expect(await harness.request(path, { method: 'DELETE' })).toMatchObject({
      status: 200,
      text: '',
    });
    expect(await harness.request(path, { method: 'DELETE' })).toMatchObject({ status: 200 });
    expect((await harness.get(path)).json()).toMatchObject({ status: { state: 'expired' } });
  });

  it.each(['GET', 'DELETE'])('%s of an unknown one is a 404', async (method) => {
    const harness = await openHarness();
    for (const id of ['nobody', 'constructor', '%00']) {
      const answer = await harness.request(`/api/v2/silence/${id}`, { method });
      expect(answer.status).toBe(404);
    }
  });
});

describe('GET /api/v2/silences', () => {
  it('lists active ones by end, pending ones by start, expired ones latest first', async () => {
    const harness = await openHarness();
    const late = await post(harness, { endsAt: at(90_000) });
    const soon = await post(harness, { endsAt: at(80_000) });
    const second = await post(harness, { startsAt: at(70_000), endsAt: at(200_000) });
    const first = await post(harness, { startsAt: at(65_000), endsAt: at(300_000) });
    const older = await post(harness, { endsAt: at(10_000) });
    const newer = await post(harness, { endsAt: at(20_000) });
    harness.clock.advance(30_000);
    expect(await idsOf(harness)).toEqual([soon, late, first, second, newer, older]);
    expect(await idsOf(harness, '?expired=false&pending=false')).toEqual([soon, late]);
    expect(await idsOf(harness, '?active=false&expired=false')).toEqual([first, second]);
  });

  it('a filter selects silences with exactly this matcher, not by alerts that match', async () => {
    const harness = await openHarness();
    const exact = await post(harness);
    await post(harness, { matchers: [{ name: 'job', value: 'db', isRegex: true }] });
    expect(await idsOf(harness, '?filter=job=db')).toEqual([exact]);
    expect(await idsOf(harness, '?filter=job%3D~db')).not.toContain(exact);
    expect(await idsOf(harness, '?filter=job=web')).toEqual([]);
  });
});
