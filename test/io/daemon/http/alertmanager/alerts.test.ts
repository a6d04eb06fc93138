/** `POST` and `GET /api/v2/alerts`: what Prometheus, amtool and scripts send and read. */

import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { HTTP_LIMITS } from '../../../../../src/io/daemon/http/limits.ts';
import { check, matchers, receiver, route } from '../../../../support/scenario-config.ts';
import { NOON, openHarness, type ApiResponse, type ApiHarness } from '../harness.ts';

interface GettableAlert {
  readonly labels: Record<string, string>;
  readonly annotations: Record<string, string>;
  readonly fingerprint: string;
  readonly startsAt: string;
  readonly endsAt: string;
  readonly updatedAt: string;
  readonly generatorURL: string;
  readonly receivers: readonly { readonly name: string }[];
  readonly status: Record<string, unknown>;
}

async function alertsOf(harness: ApiHarness, query = ''): Promise<readonly GettableAlert[]> {
  const answer = await harness.get(`/api/v2/alerts${query}`);
  expect(answer).toMatchObject({ status: 200 });
  return answer.json() as readonly GettableAlert[];
}

async function namesOf(harness: ApiHarness, query: string): Promise<readonly string[]> {
  const alerts = await alertsOf(harness, query);
  return alerts.map(({ labels }) => labels['alertname'] ?? '?').sort();
}

function at(ms: number): string {
  return new Date(NOON + ms).toISOString();
}

describe('POST /api/v2/alerts: valid and invalid alerts', () => {
  it('an alert with nothing but labels fires from now on, until resolve_timeout', async () => {
    const harness = await openHarness();
    const posted = await harness.post('/api/v2/alerts', [{ labels: { alertname: 'Down' } }]);
    expect(posted).toMatchObject({ status: 200, text: '' });
    expect(await alertsOf(harness)).toEqual([
      {
        labels: { alertname: 'Down' },
        annotations: {},
        fingerprint: expect.stringMatching(/^[0-9a-f]{16}$/),
        startsAt: at(0),
        endsAt: at(300_000),
        updatedAt: at(0),
        generatorURL: '',
        receivers: [{ name: 'team' }],
        status: { state: 'active', silencedBy: [], inhibitedBy: [], mutedBy: [] },
      },
    ]);
  });

  it.each([
    ['absent', {}],
    ['null', { startsAt: null, endsAt: null }],
    ['the zero time of Go', { startsAt: '0001-01-01T00:00:00Z', endsAt: '0001-01-01T00:00:00Z' }],
    ['the zero time of amtool', { startsAt: '0001-01-01T00:00:00.000Z' }],
  ])('times that are %s are not set', async (_, times) => {
    const harness = await openHarness();
    await harness.post('/api/v2/alerts', [{ labels: { alertname: 'Down' }, ...times }]);
    expect(await alertsOf(harness)).toMatchObject([{ startsAt: at(0), endsAt: at(300_000) }]);
  });

  it.each([
    ['nanoseconds', '2024-03-05T11:59:59.123456789Z', '2024-03-05T11:59:59.123Z'],
    ['another zone', '2024-03-05T13:00:00+02:00', '2024-03-05T11:00:00.000Z'],
    ['a moment before 1970', '1969-07-20T20:17:40Z', '1970-01-01T00:00:00.001Z'],
  ])('a time with %s is read', async (_, startsAt, shown) => {
    const harness = await openHarness();
    await harness.post('/api/v2/alerts', [{ labels: { alertname: 'Down' }, startsAt }]);
    expect(await alertsOf(harness)).toMatchObject([{ startsAt: shown }]);
  });

  // Vectors of prometheus/common's LabelSet.Fingerprint.
  it.each([
    [{ alertname: 'alert1', severity: 'critical' }, '0223b772b51c29e1'],
    [{ severity: 'critical', alertname: 'alert1' }, '0223b772b51c29e1'],
    [{ foo: 'bar', empty: '' }, '3fff2c2d7595e046'],
  ])('the fingerprint of %o is %s', async (labels, fingerprint) => {
    const harness = await openHarness();
    await harness.post('/api/v2/alerts', [{ labels }]);
    expect(await alertsOf(harness)).toMatchObject([{ fingerprint }]);
  });

  it('an empty label is dropped whatever its name, an empty annotation is kept', async () => {
    const harness = await openHarness();
    const alert = { labels: { a: '1', b: '', '': '' }, annotations: { d: '2', c: '', b: null } };
    expect(await harness.post('/api/v2/alerts', [alert])).toMatchObject({ status: 200 });
    const [shown] = await alertsOf(harness);
    expect(shown?.labels).toEqual({ a: '1' });
    expect(shown?.annotations).toEqual({ b: '', c: '', d: '2' });
  });

  it('null and the names of fields are read as Go reads them', async () => {
    const harness = await openHarness();
    expect(await harness.post('/api/v2/alerts', 'null')).toMatchObject({ status: 200 });
    const alert = {
      Labels: { a: '1', b: null },
      ANNOTATIONS: null,
      startsAt: null,
      endsat: null,
      generatorURL: null,
    };
    expect(await harness.post('/api/v2/alerts', [alert])).toMatchObject({ status: 200 });
    expect((await alertsOf(harness))[0]?.labels).toEqual({ a: '1' });
  });

  it('text that has no UTF-8 form is read with U+FFFD in its place', async () => {
    const harness = await openHarness();
    const half = '[{"labels":{"a\\udc00":"x\\ud800y"}}]';
    expect(await harness.post('/api/v2/alerts', half)).toMatchObject({ status: 200 });
    expect((await alertsOf(harness))[0]?.labels).toEqual({ 'a\ufffd': 'x\ufffdy' });
    const bytes = Buffer.concat([Buffer.from('[{"labels":{"b":"'), Buffer.from([0xff, 0x22])]);
    const body = Buffer.concat([bytes, Buffer.from('}}]')]);
    expect(await harness.post('/api/v2/alerts', body)).toMatchObject({ status: 200 });
  });

  it.each([
    ['2024-03-05T12:00:00.123456', '2024-03-05T12:00:00.123Z'],
    ['2024-03-05T12:00:00', '2024-03-05T12:00:00.000Z'],
    ['2024-03-05 12:00:00.5', '2024-03-05T12:00:00.500Z'],
    ['2024-03-05T12:00', '2024-03-05T12:00:00.000Z'],
    ['2024-03-05T12:00Z', '2024-03-05T12:00:00.000Z'],
    ['2024-03-05T12:00:00,25Z', '2024-03-05T12:00:00.250Z'],
    ['2024-03-05T9:00:00Z', '2024-03-05T09:00:00.000Z'],
    ['2024-03-05T14:00:00.123+0200', '2024-03-05T12:00:00.123Z'],
    ['2024-03-05T14:00:00+02:00', '2024-03-05T12:00:00.000Z'],
    ['2024-02-29T00:00:00Z', '2024-02-29T00:00:00.000Z'],
    ['1969-01-01T00:00:00Z', '1970-01-01T00:00:00.001Z'],
    ['0001-01-01T00:00:00', at(0)],
    ['0000-12-31T23:00:00-01:00', at(0)],
  ])('the start %s is read as %s', async (startsAt, shown) => {
    const harness = await openHarness();
    const answer = await harness.post('/api/v2/alerts', [{ labels: { a: '1' }, startsAt }]);
    expect(answer).toMatchObject({ status: 200 });
    expect(await alertsOf(harness)).toMatchObject([{ startsAt: shown }]);
  });

  it.each([
    '2024-03-05',
    '2024-03-05 12:00:00Z',
    '2024-03-05 12:00',
    '2024-03-05t12:00:00z',
    '2024-03-05T12:00:00+0100',
    '2024-03-05T12:00:00.5+0100',
    '2024-03-05T24:00:00Z',
    '2024-03-05T12:00:60Z',
    '2023-02-29T12:00:00Z',
    '1709640000',
  ])('the start %s is no time', async (startsAt) => {
    const harness = await openHarness();
    const answer = await harness.post('/api/v2/alerts', [{ labels: { a: '1' }, startsAt }]);
    expect(answer).toMatchObject({ status: 400 });
  });

  it('an end of before 1970 without a start is taken, since no start is no time', async () => {
    const harness = await openHarness();
    const alert = { labels: { alertname: 'Old' }, endsAt: '1969-12-31T00:00:00Z' };
    expect(await harness.post('/api/v2/alerts', [alert])).toMatchObject({ status: 200 });
    const inverted = { ...alert, startsAt: '1970-01-01T00:00:00Z' };
    expect(await harness.post('/api/v2/alerts', [inverted])).toMatchObject({ status: 400 });
  });

  it('the valid alerts of a batch are stored, and the answer names the invalid ones', async () => {
    const harness = await openHarness();
    const answer = await harness.post('/api/v2/alerts', [
      { labels: { alertname: 'Good' } },
      { labels: { empty: '' } },
      { labels: { alertname: 'Late' }, startsAt: at(10), endsAt: at(5) },
      { labels: { alertname: 'Odd', count: 3 } },
      'nonsense',
      { labels: { alertname: 'Soon' }, startsAt: at(300_001) },
      { labels: { alertname: 'When' }, startsAt: 'yesterday' },
      { labels: { alertname: 'Never' }, startsAt: '2024-02-30T00:00:00Z' },
    ]);
    expect(answer.status).toBe(400);
    expect(answer.json()).toBe(
      [
        'at least one label pair required (alerts[1])',
        'start time must be before end time (alerts[2])',
        'invalid label set: "count" is not a string (alerts[3])',
        'is not an object (alerts[4])',
        'start time must be before end time (alerts[5])',
        'startsAt is not a time such as 2024-01-31T12:00:00.000Z (alerts[6])',
        'startsAt is not a time such as 2024-01-31T12:00:00.000Z (alerts[7])',
      ].join('; '),
    );
    expect(await namesOf(harness, '')).toEqual(['Good']);
  });

  it('a thousand invalid alerts give a short answer', async () => {
    const harness = await openHarness();
    const answer = await harness.post(
      '/api/v2/alerts',
      Array.from({ length: 1000 }, () => ({})),
    );
    expect(answer.status).toBe(400);
    expect(answer.text).toMatch(/alerts\[19\].*; and 980 more"$/);
  });

  it.each([
    ['not JSON', '{'],
    ['not a list', '{"labels":{}}'],
    ['an object', '{}'],
    ['empty', ''],
    ['not UTF-8', Uint8Array.of(0x5b, 0xff, 0x5d)],
    ['a million brackets', '['.repeat(1_000_000)],
  ])('a body that is %s is a 400 with a JSON string', async (_, body) => {
    const harness = await openHarness();
    const answer = await harness.post('/api/v2/alerts', body);
    expect(answer.status).toBe(400);
    expect(answer.json()).toEqual(expect.any(String));
  });

  it('a name outside of ASCII is accepted, but not in classic mode', async () => {
    const labels = { 'service.name': 'größe', alertname: 'Down' };
    const modern = await openHarness();
    expect(await modern.post('/api/v2/alerts', [{ labels }])).toMatchObject({ status: 200 });
    const classic = await openHarness({ classicNames: true });
    const refused = await classic.post('/api/v2/alerts', [{ labels }]);
    expect(refused.json()).toContain(
      'invalid name "service.name": it has characters other than ASCII letters',
    );
  });

  it('a label called __proto__ is only a label', async () => {
    const harness = await openHarness();
    const body = '[{"labels":{"__proto__":"a","constructor":"b"},"annotations":{"__proto__":"c"}}]';
    expect(await harness.post('/api/v2/alerts', body)).toMatchObject({ status: 200 });
    const { text } = await harness.get('/api/v2/alerts');
    expect(text).toContain('"labels":{"__proto__":"a","constructor":"b"}');
  });

  it('gzip is accepted, other encodings are not', async () => {
    const harness = await openHarness();
    const body = gzipSync('[{"labels":{"alertname":"Packed"}}]');
    const post = (packing: string): Promise<ApiResponse> =>
      harness.request('/api/v2/alerts', {
        method: 'POST',
        headers: { 'content-encoding': packing },
        body: new Uint8Array(body),
      });
    expect(await post('gzip')).toMatchObject({ status: 200 });
    expect(await namesOf(harness, '')).toEqual(['Packed']);
    expect(await post('br')).toMatchObject({ status: 415 });
  });

  it('five thousand alerts in one body are processed in parts', async () => {
    const harness = await openHarness();
    const index = harness.node.view().index;
    const alerts = Array.from({ length: 5_000 }, (_, i) => ({ labels: { alertname: `A${i}` } }));
    expect(await harness.post('/api/v2/alerts', alerts)).toMatchObject({ status: 200 });
    expect(harness.node.view().index - index).toBe(Math.ceil(5_000 / HTTP_LIMITS.alertsPerCommand));
    expect(await alertsOf(harness)).toHaveLength(5_000);
  });

  it('the log records who pushed', async () => {
    const harness = await openHarness();
    let source = '';
    const propose = harness.node.propose.bind(harness.node);
    harness.node.propose = (commands) => {
      for (const command of commands) if (command.kind === 'alerts') source = command.source;
      return propose(commands);
    };
    await harness.request('/api/v2/alerts', {
      method: 'POST',
      headers: { 'user-agent': 'Prometheus/2.42.0 (linux)' },
      body: '[{"labels":{"a":"1"}}]',
    });
    expect(source).toBe('Prometheus/2.42.0');
  });
});

describe('POST /api/v2/alerts: life of an alert', () => {
  it('a push with an end in the past resolves the alert; a GET after it shows this at once', async () => {
    const harness = await openHarness();
    const labels = { alertname: 'Down' };
    await harness.post('/api/v2/alerts', [{ labels, startsAt: at(-60_000) }]);
    expect(await namesOf(harness, '')).toEqual(['Down']);
    await harness.post('/api/v2/alerts', [{ labels, endsAt: at(-1) }]);
    expect(await alertsOf(harness)).toEqual([]);
  });

  it('an alert whose end has passed is not shown, although no command resolved it', async () => {
    const harness = await openHarness();
    await harness.post('/api/v2/alerts', [{ labels: { alertname: 'Down' }, endsAt: at(60_000) }]);
    harness.clock.advance(59_999);
    expect(await namesOf(harness, '')).toEqual(['Down']);
    harness.clock.advance(1);
    expect(await alertsOf(harness)).toEqual([]);
  });

  it.each([
    ['busy', 503, 'not accepted, retry later: full'],
    ['stopping', 503, 'not accepted, retry later: full'],
    ['not-leader', 503, 'not accepted, retry later: full'],
    ['indeterminate', 503, 'outcome unknown: full'],
    ['failed', 500, 'not accepted: full'],
    ['malformed', 400, 'full'],
  ] as const)('a proposal that ends %s is a %i', async (code, status, message) => {
    const harness = await openHarness();
    harness.node.refusal = { ok: false, code, message: 'full' };
    const answer = await harness.post('/api/v2/alerts', [{ labels: { alertname: 'Down' } }]);
    expect(answer.status).toBe(status);
    expect(answer.json()).toBe(message);
    expect(answer.headers.get('retry-after')).toBe(status === 503 ? '1' : null);
  });
});

describe('GET /api/v2/alerts: filters', () => {
  /** One alert of each kind, and one that is silenced. */
  async function zoo(): Promise<ApiHarness> {
    const harness = await openHarness(
      {},
      {
        receivers: [receiver('team'), receiver('team-db')],
        route: route({ routes: [route({ to: 'team-db', when: ['job="db"'] })] }),
        inhibitRules: [
          {
            sourceMatchers: matchers('alertname="Source"'),
            targetMatchers: matchers('alertname="Target"'),
            equal: [],
          },
        ],
      },
    );
    await harness.post('/api/v2/silences', {
      matchers: [{ name: 'alertname', value: 'Quiet', isRegex: false }],
      startsAt: at(0),
      endsAt: at(60_000),
      createdBy: 'ann',
      comment: 'maintenance',
    });
    await harness.post('/api/v2/alerts', [
      { labels: { alertname: 'Source' } },
      { labels: { alertname: 'Target', 'service.name': 'a b' } },
      { labels: { alertname: 'Quiet', job: 'web' } },
      { labels: { alertname: 'Plain', job: 'db' } },
    ]);
    return harness;
  }

  it.each([
    ['', ['Plain', 'Quiet', 'Source', 'Target']],
    ['?active=false', ['Quiet', 'Target']],
    ['?silenced=false', ['Plain', 'Source', 'Target']],
    ['?inhibited=false', ['Plain', 'Quiet', 'Source']],
    ['?silenced=false&inhibited=false', ['Plain', 'Source']],
    ['?receiver=team', ['Quiet', 'Source', 'Target']],
    ['?receiver=team.*', ['Plain', 'Quiet', 'Source', 'Target']],
    ['?receiver=eam', []],
    ['?filter=alertname=Plain', ['Plain']],
  ])('%s', async (query, names) => {
    const harness = await zoo();
    expect(await namesOf(harness, query)).toEqual(names);
  });

  it.each([
    ['alertname=Plain', ['Plain']],
    ['alertname="Plain"', ['Plain']],
    ['{alertname="Plain"}', ['Plain']],
    ['{alertname="Plain",job="db",}', ['Plain']],
    ['alertname!=Plain', ['Quiet', 'Source', 'Target']],
    ['alertname=~"Pl.*|Qu.*"', ['Plain', 'Quiet']],
    ['alertname=~"Pl"', []],
    ['alertname!~"Pl.*"', ['Quiet', 'Source', 'Target']],
    ['job=""', ['Source', 'Target']],
    ['job!=""', ['Plain', 'Quiet']],
    ['{"service.name"="a b"}', ['Target']],
    ['"service.name"=~"a.b"', ['Target']],
    ['absent!=x', ['Plain', 'Quiet', 'Source', 'Target']],
  ])('the matcher %s', async (matcher, names) => {
    const harness = await zoo();
    expect(await namesOf(harness, `?filter=${encodeURIComponent(matcher)}`)).toEqual(names);
  });

  it.each([
    ['silenced=False&active=True', ['Plain', 'Source', 'Target']],
    ['silenced=no&inhibited=off&active=ON', ['Plain', 'Source']],
    ['active=', ['Plain', 'Quiet', 'Source', 'Target']],
    ['active', ['Plain', 'Quiet', 'Source', 'Target']],
    ['active=maybe&silenced=0&inhibited=f', []],
    ['active=false&active=selected', ['Plain', 'Quiet', 'Source', 'Target']],
    ['active=false;silenced=true', ['Plain', 'Quiet', 'Source', 'Target']],
    ['active=%zz', ['Plain', 'Quiet', 'Source', 'Target']],
    ['receiver=nobody&receiver=team', ['Quiet', 'Source', 'Target']],
    ['filter=alertname%3DPl%61in', ['Plain']],
    ['filter=alertname+=+Plain', ['Plain']],
    ['filter=alertname%3DPlain%ff', []],
  ])('the query %s is read as Go reads it', async (query, names) => {
    const harness = await zoo();
    expect(await namesOf(harness, `?${query}`)).toEqual(names);
  });

  it('a filter is one matcher, so commas and braces are part of its value', async () => {
    const harness = await openHarness();
    const values = ['a,b', 'a,b=c', 'a{1,2}', 'a}', '{a', 'a b', "'a'", 'é'];
    const alerts = values.map((path) => ({ labels: { alertname: path, path } }));
    await harness.post('/api/v2/alerts', alerts);
    for (const value of values) {
      expect(await namesOf(harness, `?filter=${encodeURIComponent(`path=${value}`)}`)).toEqual([
        value,
      ]);
    }
    const pattern = encodeURIComponent('path=~a.{1,2}');
    expect(await namesOf(harness, `?filter=${pattern}`)).toEqual(['a b', 'a,b', 'a}']);
  });

  it('several filters must all hold', async () => {
    const harness = await zoo();
    expect(await namesOf(harness, '?filter=job!=""&filter=alertname!=Plain')).toEqual(['Quiet']);
  });

  it.each([
    ['?filter=nonsense', 'bad matcher format'],
    ['?filter=a=~"("', 'bad matcher format'],
    ['?filter=a=~"(a{1000}){3}(b{1000}){3}"', 'bad matcher format'],
    ['?receiver=(', 'failed to parse receiver param'],
    [`?filter=a=~"${encodeURIComponent('(a?){1000}b')}"`, 'it takes over 2000000 steps'],
    [`?receiver=${encodeURIComponent('(a?){1000}b')}`, 'it takes over 2000000 steps'],
    [
      `?${Array.from({ length: 40 }, (_, i) => `filter=l${i}=~".*a[ab]{200}"`).join('&')}`,
      'bad matcher format: all filters: it takes over 2000000 steps',
    ],
    ['?filter={}', 'no matcher in the braces'],
    ['?filter={a=b', 'bad matcher format'],
    ['?filter=', 'bad matcher format'],
    ['?filter=a="b",c="d"', 'bad matcher format'],
  ])('%s is refused', async (query, message) => {
    const harness = await openHarness();
    const answer = await harness.get(`/api/v2/alerts${query}`);
    expect(answer.status).toBe(400);
    expect(answer.json()).toContain(message);
  });

  it('each alert names what mutes it, and arrays are never null', async () => {
    const harness = await zoo();
    const byName = new Map(
      (await alertsOf(harness)).map((alert) => [alert.labels['alertname'], alert]),
    );
    const source = byName.get('Source')?.fingerprint;
    expect(byName.get('Quiet')?.status).toEqual({
      state: 'suppressed',
      silencedBy: ['fresh-1'],
      inhibitedBy: [],
      mutedBy: [],
    });
    expect(byName.get('Target')?.status).toMatchObject({
      state: 'suppressed',
      inhibitedBy: [source],
    });
  });
});

it('the alert of a check shows its newest reading, and links to the web interface', async () => {
  const checks = [check({ annotations: { summary: 'is {{ $value }}' } })];
  const harness = await openHarness({}, { checks });
  for (const value of [92.5, 100]) {
    await harness.post('/tocsin/v1/observations', [{ series: 'servers.a.cpu', value }]);
    const [alert] = await alertsOf(harness);
    expect(alert).toMatchObject({
      annotations: { summary: `is ${value}` },
      generatorURL: `http://n1/#/alerts/${alert?.fingerprint}`,
    });
  }
});

describe('GET /api/v2/alerts/groups', () => {
  it('has the order of Alertmanager: groups with fewer labels first, alerts by job and labels', async () => {
    const harness = await openHarness({}, { route: route({ by: ['a', 'b'] }) });
    const sets = [
      { b: '1', n: '1', job: 'x' },
      { b: '1', n: '2', job: 'y' },
      { b: '1', n: '3' },
      { b: '1', n: '4' },
      { a: '1', n: '5' },
      { a: '1', b: '1', n: '6' },
    ];
    await harness.post(
      '/api/v2/alerts',
      sets.toReversed().map((labels) => ({ labels })),
    );
    const groups = (await harness.get('/api/v2/alerts/groups')).json() as {
      alerts: GettableAlert[];
    }[];
    expect(groups.flatMap(({ alerts }) => alerts.map(({ labels }) => labels))).toEqual(sets);
  });

  it('shows groups by labels and receiver, without those in which the filter leaves no alert', async () => {
    const harness = await openHarness(
      {},
      {
        receivers: [receiver('team'), receiver('boss')],
        route: route({
          routes: [
            route({ to: 'team', continue: true, by: ['alertname'] }),
            route({ to: 'boss', when: ['severity="page"'], by: ['alertname'] }),
          ],
        }),
      },
    );
    await harness.post('/api/v2/alerts', [
      { labels: { alertname: 'B', severity: 'page' } },
      { labels: { alertname: 'A', host: '1' } },
      { labels: { alertname: 'A', host: '2' } },
    ]);
    const groupsOf = async (query: string): Promise<unknown> => {
      const groups = (await harness.get(`/api/v2/alerts/groups${query}`)).json() as {
        labels: unknown;
        receiver: { name: string };
        alerts: GettableAlert[];
      }[];
      return groups.map(({ labels, receiver: { name }, alerts }) => [labels, name, alerts.length]);
    };
    expect(await groupsOf('')).toEqual([
      [{ alertname: 'A' }, 'team', 2],
      [{ alertname: 'B' }, 'boss', 1],
      [{ alertname: 'B' }, 'team', 1],
    ]);
    expect(await groupsOf('?filter=host=2')).toEqual([[{ alertname: 'A' }, 'team', 1]]);
    expect(await groupsOf('?receiver=boss')).toEqual([
      [{ alertname: 'B' }, 'boss', 1],
      [{ alertname: 'B' }, 'team', 1],
    ]);
  });

  it('a mute interval mutes the group of its route, and muted=false hides it', async () => {
    const harness = await openHarness(
      {},
      {
        timeIntervals: [
          {
            name: 'lunch',
            parts: [
              {
                times: [{ from: 720, to: 780 }],
                weekdays: [],
                daysOfMonth: [],
                months: [],
                years: [],
                zone: 'UTC',
              },
            ],
          },
        ],
        route: route({ routes: [route({ when: ['job="db"'], mute: ['lunch'] })] }),
      },
    );
    await harness.post('/api/v2/alerts', [{ labels: { alertname: 'Down', job: 'db' } }]);
    const muted = (await harness.get('/api/v2/alerts/groups')).json();
    expect(muted).toMatchObject([
      { alerts: [{ status: { state: 'suppressed', mutedBy: ['lunch'] } }] },
    ]);
    expect((await harness.get('/api/v2/alerts/groups?muted=false')).json()).toEqual([]);
  });
});

it('a node with a nearly full heap refuses a body before it collects its items', async () => {
  const harness = await openHarness();
  harness.node.refusal = { ok: false, code: 'memory', message: 'too little memory' };
  for (const path of ['/api/v2/alerts', '/tocsin/v1/observations']) {
    const { headers, status } = await harness.post(path, ['an item that would get 400']);
    expect([status, headers.get('retry-after')]).toEqual([429, '60']);
  }
});

describe('POST /api/v2/alerts: what exceeds a limit is cut', () => {
  const many = (count: number, value: string, prefix = 'l'): Record<string, string> =>
    Object.fromEntries(Array.from({ length: count }, (_, i) => [`${prefix}${i}`, value]));
  const line = 'x'.repeat(5_000);

  it.each<[string, (end: string) => Record<string, string>]>([
    ['a long value', (end) => ({ line: line + end })],
    ['a long value of emoji', (end) => ({ a: `a${'😀'.repeat(3e3)}${end}`, b: '😀'.repeat(3e3) })],
    ['a long name', (end) => ({ [line + end]: '1' })],
    ['thousands of labels', (end) => ({ ...many(3_000, '1'), the_last_of_all: end })],
    ['long labels together', (end) => ({ ...many(250, line, 'n'.repeat(999)), z: line + end })],
  ])('alerts with %s stay different, and each is found by its end', async (_, labelsWith) => {
    const harness = await openHarness({ classicNames: true });
    const labels = (end: string) => ({ alertname: 'Long', ...labelsWith(end) });
    const pushed = await harness.post('/api/v2/alerts', [
      { labels: labels('a'), annotations: { which: 'a', ...many(9, line.repeat(20)) } },
      { labels: labels('b'), annotations: { which: 'b' } },
    ]);
    expect(pushed).toMatchObject({ status: 200 });
    expect(await namesOf(harness, '')).toEqual(['Long', 'Long']);
    const reversed = Object.fromEntries(Object.entries(labels('a')).reverse());
    await harness.post('/api/v2/alerts', [{ labels: reversed, endsAt: at(0) }]);
    const [left, ...others] = await alertsOf(harness);
    expect([left?.annotations, others]).toEqual([{ which: 'b' }, []]);
    // A client that has read the alert names it by its stored labels.
    await harness.post('/api/v2/alerts', [{ labels: left?.labels, endsAt: at(0) }]);
    expect(await alertsOf(harness)).toEqual([]);
  });

  it('each text keeps its start and is marked; short ones stay whole', async () => {
    const harness = await openHarness();
    const long = 'y'.repeat(70_000);
    await harness.post('/api/v2/alerts', [
      {
        labels: { ...many(300, '1'), alertname: 'Long', a: line, b: line.slice(0, 4_096) },
        annotations: { ...many(40, long), summary: line },
        generatorURL: `http://prometheus/${long}`,
      },
    ]);
    const [alert] = await alertsOf(harness);
    expect(alert).toMatchObject({
      labels: {
        alertname: 'Long',
        a: expect.stringMatching(/^x{4072}… \[cut\] [\da-f]{16}$/),
        b: line.slice(0, 4_096),
        tocsin_left_out: expect.stringMatching(/^48 more \[cut\] [\da-f]{16}$/),
      },
      annotations: { summary: line, l39: expect.stringMatching(/^y{20000,}… \[cut\] /) },
      generatorURL: expect.stringMatching(/^http:\/\/prometheus\/y+… \[cut\] /),
    });
    const { text } = await harness.get('/metrics');
    expect(text).toContain('tocsin_over_limit_total{limit="label-value"} 2');
    expect(text).toContain('tocsin_over_limit_total{limit="label-count"} 1');
  });

  it('a filter and a silence that name the whole label find its alert alone', async () => {
    const harness = await openHarness();
    const name = 'n'.repeat(2_000);
    const value = 'v'.repeat(70_000);
    await harness.post('/api/v2/alerts', [
      { labels: { alertname: 'A', line: `${line}a`, [name]: `${value}a` } },
      { labels: { alertname: 'B', line: `${line}b`, [name]: `${value}b` } },
    ]);
    expect(await namesOf(harness, `?filter=line="${line}b"`)).toEqual(['B']);
    const silence = { startsAt: at(0), endsAt: at(60_000), comment: value, createdBy: value };
    const posted = await harness.post('/api/v2/silences', {
      ...silence,
      matchers: [{ name, value: `${value}a` }],
    });
    expect(posted).toMatchObject({ status: 200 });
    expect(await namesOf(harness, '?silenced=false')).toEqual(['B']);
  });
});
