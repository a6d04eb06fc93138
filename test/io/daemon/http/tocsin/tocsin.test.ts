/** Tocsin's own API: readings and explanations. */

import { describe, expect, it } from 'vitest';
import { entries } from '../../../../../src/projections/fold/state/store/table.ts';
import { check, config, receiver } from '../../../../support/scenario-config.ts';
import { NOON, openHarness, type ApiHarness } from '../harness.ts';

function at(ms: number): string {
  return new Date(NOON + ms).toISOString();
}

describe('POST /tocsin/v1/observations', () => {
  it.each([
    ['an object', '{"readings":[{"series":"a.b","value":1},{"series":"a.c","value":-2.5}]}'],
    ['a list', '[{"series":"a.b","value":1},{"series":"a.c","value":-2.5}]'],
    ['carbon lines', 'a.b 1\na.c -2.5 1700000000\n'],
    ['carbon lines of Windows', '\r\na.b\t1.0 -1\r\na.c -25e-1\r\n\r\n'],
  ])('%s of readings is committed before the answer', async (_, body) => {
    const harness = await openHarness();
    const answer = await harness.post('/tocsin/v1/observations', body);
    expect(answer.json()).toEqual({ index: 2, at: NOON, count: 2 });
    expect(harness.node.seriesId('a.b')).toBe(0);
    expect(harness.node.seriesId('a.c')).toBe(1);
  });

  it('a reading that breaches a check causes an alert that every API shows', async () => {
    const harness = await openHarness({}, config({ checks: [check({ series: 'servers.*.cpu' })] }));
    await harness.post('/tocsin/v1/observations', 'servers.a.cpu 99');
    await harness.post('/tocsin/v1/observations', 'servers.b.cpu 5');
    expect((await harness.get('/api/v2/alerts')).json()).toMatchObject([
      { labels: { alertname: 'HighCpu', series: 'servers.a.cpu' } },
    ]);
  });

  it('the same new series twice in one body is one series', async () => {
    const harness = await openHarness();
    await harness.post('/tocsin/v1/observations', 'a;y=2;x=1 1\na;x=1;y=2 2\nb 3\na;x=1;y=2 4');
    expect(harness.node.seriesId('a;x=1;y=2')).toBe(0);
    expect(harness.node.seriesId('b')).toBe(1);
    expect(harness.node.view().state.facts.seriesCount).toBe(2);
  });

  it.each([
    ['[{"series":"a","value":1e999}]', 'readings[0]: value is not finite'],
    ['[{"series":"a","value":1},{"series":"b"}]', 'readings[1]: value is not a number'],
    ['[{"series":"a","value":"1"}]', 'readings[0]: value is not a number'],
    ['[{"series":7,"value":1}]', 'readings[0]: series is not a string'],
    ['[{"series":"","value":1}]', 'readings[0]: invalid series name ""'],
    ['[null]', 'readings[0]: value is not a number'],
    ['{"values":[]}', 'the body is neither a list nor {"readings": […]}'],
    ['{"readings":', 'the body is not JSON: Unexpected end of JSON input'],
    ['[]', 'the body has no readings'],
    ['', 'the body has no readings'],
    [
      'a 1\nb nan\nc',
      'line 2: value "nan" is not a finite number; line 3: is not "name value" or "name value time"',
    ],
    ['a 1 2 3', 'line 1: is not "name value" or "name value time"'],
    ['a 0x10', 'line 1: value "0x10" is not a finite number'],
    ['a 1 soon', 'line 1: time "soon" is not a number'],
    ['a 1 -7', 'line 1: time "-7" is invalid: use seconds since 1970, or -1 for now'],
    ['[{"series":"a","value":1,"time":true}]', 'readings[0]: time is not a number'],
    [
      '[{"series":"a","value":1,"time":"soon"}]',
      'readings[0]: time "soon" is invalid: use seconds since 1970, or -1 for now',
    ],
    ['[{"series":"...","value":1}]', 'readings[0]: invalid series name "..."'],
    ['\u0000 1', 'line 1: invalid series name "\\u0000"'],
  ])('%j is refused as a whole: %s', async (body, message) => {
    const harness = await openHarness();
    const answer = await harness.post('/tocsin/v1/observations', body);
    expect(answer.status).toBe(400);
    expect(answer.jsonOrDetail()).toBe(message);
    expect(harness.node.view().index).toBe(1);
  });

  it('a reading that is too old is not judged, is counted, and its series is known', async () => {
    const harness = await openHarness({}, config({ checks: [check({ series: 'servers.*.cpu' })] }));
    harness.lateAfterMs = 600_000;
    const now = NOON / 1_000;
    const lines = `servers.a.cpu 99 ${now - 601}\nservers.b.cpu 99 ${now - 599}\nservers.c.cpu 99 N`;
    const answer = await harness.post('/tocsin/v1/observations', lines);
    expect(answer.json()).toEqual({ index: 2, at: NOON, count: 2, late: 1 });
    const json = [
      { series: 'servers.d.cpu', value: 99, time: now - 3_600 },
      { series: 'servers.e.cpu', value: 99, time: (now - 3_600) * 1_000 },
      { series: 'servers.f.cpu', value: 99, time: at(-3_600_000) },
      { series: 'servers.g.cpu', value: 99, time: at(3_600_000) },
    ];
    expect((await harness.post('/tocsin/v1/observations', json)).json()).toMatchObject({ late: 3 });
    const alerts = (await harness.get('/api/v2/alerts')).json() as {
      labels: Record<string, string>;
    }[];
    expect(alerts.map(({ labels }) => labels['series'] ?? '').toSorted()).toEqual([
      'servers.b.cpu',
      'servers.c.cpu',
      'servers.g.cpu',
    ]);
    expect(harness.node.seriesId('servers.a.cpu')).toBeGreaterThanOrEqual(0);
    const { text } = await harness.get('/metrics');
    expect(text).toContain('tocsin_observations_dropped_total{reason="late"} 4');
  });

  it('a series is the same whatever number of dots its sender writes', async () => {
    const harness = await openHarness();
    await harness.post('/tocsin/v1/observations', 'n2..a.b 1\n.n2.a.b. 2');
    await harness.post('/tocsin/v1/observations', [{ series: 'n2.a...b', value: 3 }]);
    expect(harness.node.view().state.facts.seriesCount).toBe(1);
    expect(harness.node.seriesId('n2.a.b')).toBe(0);
  });

  it('readings that could not be committed are counted as lost', async () => {
    const harness = await openHarness();
    harness.node.refusal = { ok: false, code: 'busy', message: 'the queue is full' };
    expect(await harness.post('/tocsin/v1/observations', 'a 1\nb 2')).toMatchObject({
      status: 503,
    });
    await harness.post('/tocsin/v1/observations', 'a 1\nb nan');
    const { text } = await harness.get('/metrics');
    expect(text).toContain('tocsin_observations_dropped_total{reason="not-committed"} 2');
    expect(text).toContain('tocsin_observations_dropped_total{reason="refused"} 2');
  });
});

describe('GET /tocsin/v1/status and members', () => {
  it('show the node and the sizes of its tables', async () => {
    const harness = await openHarness();
    await harness.post('/tocsin/v1/observations', 'a 1');
    expect((await harness.get('/tocsin/v1/status')).json()).toMatchObject({
      name: 'n1',
      role: 'leader',
      leader: 'n1',
      ready: true,
      appliedIndex: 2,
      appliedAt: at(0),
      configIndex: 1,
      deliveries: [],
      tables: { series: 1, alerts: 0, groups: 0, silences: 0, notifications: 0 },
    });
    expect((await harness.get('/tocsin/v1/members')).json()).toMatchObject([
      { name: 'n1', role: 'leader', httpAddress: expect.stringMatching(/^127\.0\.0\.1:\d+$/) },
    ]);
  });
});

/** One alert that was notified and one that is silenced, each in its own group. */
async function toldAndHeldBack(): Promise<ApiHarness> {
  const harness = await openHarness({}, { receivers: [receiver('team', true, false)] });
  await harness.post('/api/v2/silences', {
    matchers: [{ name: 'alertname', value: 'Quiet', isRegex: false }],
    startsAt: at(0),
    endsAt: at(600_000),
    createdBy: 'ann',
    comment: '',
  });
  await harness.post('/api/v2/alerts', [{ labels: { alertname: 'Loud' } }]);
  await harness.post('/api/v2/alerts', [{ labels: { alertname: 'Quiet' } }]);
  harness.clock.advance(30_000);
  harness.node.decide();
  const notification = `${harness.node.view().index}.0`;
  harness.node.fold([{ kind: 'attempt', notification, try: 1, node: 'n1' }]);
  const outcome = { result: 'delivered', status: 200, detail: '', tookMs: 12 } as const;
  harness.node.fold([{ kind: 'outcome', notification, try: 1, ...outcome }]);
  return harness;
}

describe('GET /tocsin/v1/explain', () => {
  interface Explained {
    readonly alerts: readonly Record<string, unknown>[];
    readonly pending: readonly Record<string, unknown>[];
    readonly truncated: boolean;
    readonly memory: Readonly<
      Record<'alertsSince' | 'notificationsSince' | 'notKnown' | 'ask', string>
    >;
  }
  async function explain(harness: ApiHarness, alert: string): Promise<Explained> {
    const answer = await harness.get(`/tocsin/v1/explain?alert=${encodeURIComponent(alert)}`);
    expect(answer).toMatchObject({ status: 200 });
    return answer.json() as Explained;
  }

  it('why a notification was sent: the decision, its log index, and the result', async () => {
    const harness = await toldAndHeldBack();
    const { alerts } = await explain(harness, 'alertname=Loud');
    expect(alerts).toMatchObject([
      {
        state: 'firing',
        silencedBy: [],
        groups: [
          {
            group: '{}:{alertname="Loud"}',
            receiver: 'team',
            nextFlush: at(330_000),
            last: {
              index: 6,
              at: at(30_000),
              mutedBy: [],
              verdicts: [
                { integration: 'team/webhook[0]', notify: true, reason: 'first notification' },
                { integration: 'team/webhook[1]', notify: true, reason: 'first notification' },
              ],
            },
            told: [
              {
                integration: 'team/webhook[0]',
                at: at(30_000),
                notification: '6.0',
                asFiring: true,
                asResolved: false,
              },
            ],
            owed: [{ integration: 'team/webhook[1]', notification: '6.1' }],
          },
        ],
        notifications: [
          { id: '6.0', status: 'delivered', tries: 1, lastResult: 'delivered 200', index: 6 },
          { id: '6.1', status: 'owed', tries: 0, nextTryAt: at(30_000) },
        ],
      },
    ]);
  });

  it('why no notification was sent: the id of the silence', async () => {
    const harness = await toldAndHeldBack();
    const { alerts } = await explain(harness, '{alertname="Quiet"}');
    expect(alerts).toMatchObject([
      {
        state: 'firing',
        silencedBy: ['fresh-1'],
        groups: [
          {
            last: {
              mutedBy: ['silence:fresh-1'],
              verdicts: [
                { notify: false, reason: 'every alert is muted' },
                { notify: false, reason: 'every alert is muted' },
              ],
            },
            told: [],
            owed: [],
          },
        ],
        notifications: [],
      },
    ]);
  });

  it('a fingerprint finds one alert, an unknown one none', async () => {
    const harness = await toldAndHeldBack();
    const [alert] = (await explain(harness, 'alertname=Loud')).alerts;
    const found = await explain(harness, String(alert?.['fingerprint']));
    expect(found.alerts).toHaveLength(1);
    expect(await explain(harness, '0000000000000000')).toMatchObject({ alerts: [], pending: [] });
  });

  it('the status counts what fires, not the resolved alerts that are still kept', async () => {
    const harness = await toldAndHeldBack();
    await harness.post('/api/v2/alerts', [{ labels: { alertname: 'Loud' }, endsAt: at(30_000) }]);
    const firing = (await harness.get('/api/v2/alerts')).json() as readonly unknown[];
    expect((await harness.get('/tocsin/v1/status')).json()).toMatchObject({
      active: { alerts: firing.length, silences: 1 },
      tables: { alerts: firing.length + 1 },
    });
  });

  it('a breach that has not lasted yet is pending, with the time at which it fires', async () => {
    const harness = await openHarness({}, config({ checks: [check({ for: '5m' })] }));
    await harness.post('/tocsin/v1/observations', 'servers.a.cpu 99');
    const { alerts, pending } = await explain(harness, 'series="servers.a.cpu"');
    expect(alerts).toEqual([]);
    expect(pending).toMatchObject([
      { check: 'HighCpu', state: 'pending', value: 99, since: at(0), firesAt: at(300_000) },
    ]);
    expect(pending[0]?.['text']).toBe(`pending, fires at ${at(300_000)} if the breach lasts`);
    expect(pending[0]?.['limits']).toMatchObject({ high: 90 });
    expect(await explain(harness, String(pending[0]?.['fingerprint']))).toMatchObject({ pending });
  });

  it('a breach whose alert has no room is deferred, without a time at which it fires', async () => {
    const harness = await openHarness({}, config({ checks: [check()] }));
    await harness.node.propose([{ kind: 'room', rows: 0 }]);
    await harness.post('/tocsin/v1/observations', 'servers.a.cpu 99');
    const { pending } = await explain(harness, 'series="servers.a.cpu"');
    expect(pending).toMatchObject([{ state: 'deferred', limit: 'memory', firesAt: null }]);
    expect((await harness.get('/metrics')).text).toContain('tocsin_alerts{state="deferred"} 1');
  });

  it('an alert that may have been removed is not denied: the answer says so, and names the command that can find it', async () => {
    const harness = await toldAndHeldBack();
    await harness.post('/api/v2/alerts', [{ labels: { alertname: 'Loud' }, endsAt: at(30_000) }]);
    for (let minute = 1; minute < 26 * 60; minute++) {
      harness.clock.advance(60_000);
      harness.node.decide();
      for (const [id, row] of entries(harness.node.view().state.notifications)) {
        if (row.status !== 'owed') continue;
        harness.node.fold([{ kind: 'attempt', notification: id, try: row.tries + 1, node: 'n1' }]);
        const outcome = { result: 'delivered', status: 200, detail: '', tookMs: 12 } as const;
        harness.node.fold([{ kind: 'outcome', notification: id, try: row.tries + 1, ...outcome }]);
      }
    }
    const { alerts, memory } = await explain(harness, 'alertname="Loud",team=~"it\'s.*"');
    expect(alerts).toEqual([]);
    const now = 30_000 + (26 * 60 - 1) * 60_000;
    expect(memory).toMatchObject({
      alertsSince: at(now - 15 * 60_000),
      notificationsSince: at(now - 24 * 3_600_000),
      ask: String.raw`tocsin replay /var/lib/tocsin --alert '{alertname="Loud", team=~"it'\''s.*"}'`,
    });
    expect(memory.notKnown).toContain(
      `An alert that ended before ${at(now - 15 * 60_000)} may have fired, and notifications may have been`,
    );
    // The list of notifications says since when it is complete.
    const listed = await harness.get('/tocsin/v1/notifications');
    expect(listed.headers.get('tocsin-known-since')).toBe(at(now - 24 * 3_600_000));
  });

  it('for a known alert the answer also does not deny earlier firings', async () => {
    const harness = await toldAndHeldBack();
    const { memory } = await explain(harness, 'alertname=Loud');
    expect(memory.notKnown).toMatch(/^Earlier firings that ended before .* are not shown\./);
    expect(memory.notKnown).toContain('all but the last decision of each group');
    expect(memory.ask).toBe(`tocsin replay /var/lib/tocsin --alert '{alertname="Loud"}'`);
  });

  it.each([
    ['', 'alert=… is required'],
    ['?alert=nonsense', 'bad matcher format'],
  ])('%s is refused', async (query, message) => {
    const harness = await openHarness();
    const answer = await harness.get(`/tocsin/v1/explain${query}`);
    expect(answer.status).toBe(400);
    expect(answer.jsonOrDetail()).toContain(message);
  });
});

describe('GET /tocsin/v1/notifications', () => {
  it('newest first, by status, and as many as asked for', async () => {
    const harness = await toldAndHeldBack();
    const idsOf = async (query: string): Promise<readonly string[]> => {
      const rows = (await harness.get(`/tocsin/v1/notifications${query}`)).json() as {
        id: string;
      }[];
      return rows.map(({ id }) => id);
    };
    expect(await idsOf('')).toEqual(['6.1', '6.0']);
    expect(await idsOf('?status=delivered')).toEqual(['6.0']);
    expect(await idsOf('?status=owed,trying')).toEqual(['6.1']);
    expect(await idsOf('?limit=1')).toEqual(['6.1']);
  });

  it.each(['?status=lost', '?limit=0', '?limit=many', '?limit=100000'])(
    '%s is refused',
    async (query) => {
      const harness = await openHarness();
      expect(await harness.get(`/tocsin/v1/notifications${query}`)).toMatchObject({ status: 400 });
    },
  );
});

describe('GET /tocsin/v1/config', () => {
  it('is the whole file with all sections and comments, without secrets; API v2 has only the part of Alertmanager', async () => {
    const source = [
      '# ours',
      'checks: [{name: Hi, series: a.b, above: 1}]',
      'route: {receiver: team}',
      "receivers: [{name: team, slack_configs: [{api_url: 'http://hooks/abcdef'}]}]",
      '',
    ].join('\n');
    const harness = await openHarness({}, {}, 2, source);
    expect((await harness.get('/tocsin/v1/config')).json()).toEqual({
      index: 1,
      origin: 'tocsin.yml',
      original: source.replace("'http://hooks/abcdef'", '<secret>'),
    });
    const status = (await harness.get('/api/v2/status')).json() as { config: { original: string } };
    expect(status.config.original).toBe(
      'route:\n  receiver: team\nreceivers:\n  - name: team\n    slack_configs:\n      - api_url: <secret>\n',
    );
  });
});
