/** Subscriptions as definitions of the API: what is refused, what is warned of, and what the other routes show. */

import { describe, expect, test } from 'vitest';
import { readConfig } from '../../../../../src/io/config/read.ts';
import { warningsIn, withSentences } from '../../../../support/warnings.ts';
import { problemsOf, warningsOf } from '../../../config/reading.ts';
import { openHarness, type ApiResponse } from '../harness.ts';

const FILE = `
route: {receiver: team, routes: [{matchers: ['team="db"'], escalation: slow, receiver: chat}]}
receivers: [{name: team}, {name: chat, webhook_configs: [{url: 'http://127.0.0.1:1/chat'}]}]
people: [{name: fay, webhook_configs: [{url: 'http://127.0.0.1:1/fay'}]}]
escalations: [{name: slow, steps: [{notify: [fay]}]}, {name: urgent, steps: [{notify: [fay]}]}]
`;
const PATH = 'definitions/subscriptions/production';
const CRITICAL = { matchers: ['severity="critical"'], escalation: 'urgent' };

async function open(file = FILE) {
  const harness = await openHarness();
  const read = readConfig(file, { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  harness.node.fold([{ kind: 'config', ...read.command }]);
  const send =
    (method: string) =>
    (path: string, body?: unknown): Promise<ApiResponse> =>
      harness.request(path.startsWith('/') ? path : `/tocsin/v1/${path}`, {
        method,
        body: JSON.stringify(body),
      });
  return { get: send('GET'), put: send('PUT'), remove: send('DELETE'), post: send('POST') };
}

const outcome = (answer: ApiResponse): unknown => [answer.status, answer.jsonOrDetail()];
const refusal = (status: number, text: string): unknown => [status, expect.stringContaining(text)];

describe('a subscription of the API', () => {
  test.each([
    [{ escalation: 'urgent' }, 'matchers: '],
    [{ ...CRITICAL, matchers: [] }, 'matchers: a subscription needs at least one matcher'],
    [{ ...CRITICAL, matchers: ['severity=~"("'] }, 'matchers[0]: '],
    [{ matchers: CRITICAL.matchers }, 'escalation: the subscription notifies nobody'],
    [{ ...CRITICAL, escalation: 'urgnt' }, 'escalation: there is no policy "urgnt"'],
    [{ ...CRITICAL, receiver: 'fay' }, 'receiver: "fay" is a person'],
    [
      { ...CRITICAL, mute_time_intervals: ['nights'] },
      'mute_time_intervals[0]: there is no time interval',
    ],
    [{ ...CRITICAL, group_interval: '0s' }, 'group_interval: cannot be zero'],
    [{ ...CRITICAL, continue: false }, 'continue'],
  ])('%j is refused at its field', async (body, message) => {
    const { put } = await open();
    expect(outcome(await put(PATH, body))).toEqual(refusal(400, message));
  });

  test('appears in API v2, in the routing and in the export', async () => {
    const { get, post, put } = await open();
    await post('/api/v2/alerts', [{ labels: { alertname: 'Down', severity: 'critical' } }]);
    expect(outcome(await put(PATH, CRITICAL))).toEqual([
      201,
      expect.not.objectContaining({ warningParts: expect.anything() }),
    ]);
    expect((await get('/api/v2/alerts')).json()).toMatchObject([
      { receivers: [{ name: 'team' }, { name: '(subscription production)' }] },
    ]);
    expect((await get('routing/match?label=severity=critical')).json()).toMatchObject([
      { receiver: 'team' },
      { subscription: 'production', escalation: 'urgent', ownRouteOf: null },
    ]);
    expect((await get('setup')).json()).toMatchObject({ canNotify: true });
    expect((await get('definitions')).text).toContain('subscriptions:');
  });

  test('keeps its policy from being deleted, and follows a rename of that policy', async () => {
    const { get, post, put, remove } = await open();
    await put('definitions/escalations/own', { steps: [{ notify: ['fay'] }] });
    await put(PATH, { ...CRITICAL, escalation: 'own' });
    expect(outcome(await remove('definitions/escalations/own'))).toEqual(
      refusal(409, 'the subscription "production"'),
    );
    expect((await post('definitions/escalations/own/rename', { name: 'new' })).status).toBe(200);
    expect((await get(PATH)).json()).toMatchObject({ definition: { escalation: 'new' } });
  });

  test('says before and after its deletion which alerts will reach nobody', async () => {
    const { get, post, put, remove } = await open(
      'route: {receiver: team}\nreceivers: [{name: team}]',
    );
    await put('definitions/people/ann', { webhook_configs: [{ url: 'http://127.0.0.1:1/' }] });
    for (const name of ['urgent', 'spare'])
      await put(`definitions/escalations/${name}`, { steps: [{ notify: ['ann'] }] });
    await put(PATH, CRITICAL);
    await post(
      '/api/v2/alerts',
      ['critical', 'warning'].map((severity) => ({ labels: { alertname: 'Down', severity } })),
    );
    const warnings = [
      '1 firing alert will reach nobody: Down',
      'no alert will lead to the policy "urgent" any more',
    ];
    const warningParts = warnings.map((detail) => ({
      detail,
      path: '',
      message: detail,
      hint: '',
    }));
    expect((await get(`${PATH}/dependents`)).json()).toEqual({
      count: 0,
      usedBy: [],
      consequenceParts: warningParts,
    });
    expect((await remove(PATH)).json()).toEqual({ ok: true, warningParts });
    expect((await get(`${PATH}/dependents`)).status).toBe(404);
    expect(outcome(await remove('definitions/people/ann'))).toEqual(
      refusal(409, 'the policy "spare", the policy "urgent"'),
    );
  });

  test('gets a warning if it duplicates a route or another subscription', async () => {
    const { put } = await open();
    expect((await put(PATH, { ...CRITICAL, escalation: 'slow' })).json()).toMatchObject({
      warningParts: withSentences([
        expect.stringContaining(
          '{severity="critical", team="db"} pages twice through the policy "slow": by the route {team="db"}',
        ),
      ]),
    });
    expect((await put(PATH, CRITICAL)).json()).not.toHaveProperty('warningParts');
    expect((await put(`${PATH}2`, { ...CRITICAL, matchers: ['env="prod"'] })).json()).toMatchObject(
      {
        warningParts: withSentences([expect.stringContaining('by the subscription "production"')]),
      },
    );
  });
});

describe('the preview of a subscription, before any alert has fired,', () => {
  const previewWith = async (route: string, subscription: object = CRITICAL): Promise<unknown> => {
    const file = FILE.replace('routes: [', `routes: [${route}, `).replace(
      'receivers: [',
      "receivers: [{name: 'null'}, ",
    );
    const { post } = await open(file);
    return (await post('subscription-preview', { subscription, onlyFiring: true })).json();
  };

  test.each([
    ['env="staging"', [{ route: '{env="staging"}', exclusion: 'env!="staging"' }]],
    [
      'env=~"dev|test", severity="critical"',
      [expect.objectContaining({ exclusion: 'env!~"dev|test"' })],
    ],
    ['env="staging", job="batch"', [expect.objectContaining({ exclusion: null })]],
    ['severity="critical"', [expect.objectContaining({ exclusion: null })]],
    ['severity="info"', []],
    ['alertname="Watchdog"', []],
  ])('knows whether a route that drops %s concerns it', async (matchers, dropped) => {
    expect(await previewWith(`{matchers: ['${matchers}'], receiver: 'null'}`)).toMatchObject({
      dropped,
    });
  });

  test('offers no exclusion that would also leave out critical alerts which the file does not drop', async () => {
    const aboveWarning = { ...CRITICAL, matchers: ['severity!~"warning|info"'] };
    const staging = "{matchers: ['env=staging'], receiver: 'null'}";
    expect(await previewWith(staging, aboveWarning)).toMatchObject({
      dropped: [{ exclusion: 'env!="staging"' }],
    });
    const routes = `{matchers: ['severity=critical'], receiver: chat}, ${staging}`;
    expect(await previewWith(routes, aboveWarning)).toMatchObject({
      dropped: [{ exclusion: null }],
    });
  });

  test('counts no alert as dropped that goes on to a channel', async () => {
    const routes =
      "{matchers: ['env=a'], receiver: 'null', continue: true}, {matchers: ['env=a'], receiver: chat}";
    expect(await previewWith(routes)).toMatchObject({ dropped: [] });
  });

  test('names the other policies that its alerts can page', async () => {
    expect(await previewWith("{matchers: ['env=a']}")).toMatchObject({
      alsoPaged: [
        { policy: 'slow', subscription: null, example: { severity: 'critical', team: 'db' } },
      ],
    });
    const ofWeb = { ...CRITICAL, matchers: ['team="web"'] };
    expect(await previewWith("{matchers: ['env=a']}", ofWeb)).toMatchObject({ alsoPaged: [] });
  });
});

describe('an edit of a subscription, while its alerts fire,', () => {
  const TYPO = { ...CRITICAL, matchers: ['severity="critcal"'] };
  async function openWithAlerts() {
    const harness = await open();
    await harness.put(PATH, CRITICAL);
    await harness.post('/api/v2/alerts', [
      { labels: { alertname: 'Down', severity: 'critical' } },
      { labels: { alertname: 'Slow', severity: 'critical', team: 'db' } },
    ]);
    return harness;
  }

  test.each([
    [CRITICAL, []],
    [{ ...CRITICAL, matchers: ['severity=~"critical|page"'] }, []],
    [{ ...CRITICAL, matchers: ['team="db"'] }, ['1 firing alert will reach nobody: Down']],
    [
      TYPO,
      [
        '1 firing alert will no longer escalate by the policy "urgent": Slow',
        '1 firing alert will reach nobody: Down',
      ],
    ],
  ])('is previewed with what they lose: %j', async (draft, expected) => {
    const { post } = await openWithAlerts();
    const body = { subscription: { ...draft, name: 'production' }, onlyFiring: true };
    const { losses } = (await post('subscription-preview', body)).json() as { losses: string[] };
    expect(losses.toSorted()).toEqual(expected);
  });

  test('is blamed on the subscriptions, and not on the routes of the file', async () => {
    const { get, put } = await openWithAlerts();
    const { text } = await put(PATH, TYPO);
    expect(text).toContain('no subscription');
    expect(text).not.toContain('check routes');
    expect((await get('attention')).json()).toMatchObject({
      reachingNobody: { count: 1, matchesNoSubscription: true },
    });
  });
});

describe('a subscription of the file', () => {
  const withItems = (...items: object[]): string =>
    `${FILE}subscriptions: ${JSON.stringify(items)}`;

  test('needs a name of its own', () => {
    expect(problemsOf(withItems({ name: 'a', ...CRITICAL }, { name: 'a', ...CRITICAL }))).toEqual([
      expect.stringContaining('subscriptions[1].name: a subscription "a" is already on line'),
    ]);
  });

  test.each([
    [{ receiver: 'team' }, 'has no channel, so this subscription notifies nobody'],
    [{ receiver: 'chat' }, 'is sent twice to the receiver "chat"'],
    [{ escalation: 'slow' }, 'pages twice through the policy "slow"'],
  ])('%j gets a warning', (recipients, text) => {
    expect(warningsOf(withItems({ name: 'a', matchers: ['x="y"'], ...recipients }))).toEqual([
      expect.stringContaining(text),
    ]);
  });

  test('gets no warning if no alert can take both ways', () => {
    expect(
      warningsOf(withItems({ name: 'a', matchers: ['team="web"'], escalation: 'slow' })),
    ).toEqual([]);
  });
});

describe('otherwise', () => {
  const TEAMS = `
route: {receiver: nobody}
receivers: [{name: nobody}, {name: room, webhook_configs: [{url: 'http://127.0.0.1:1/room'}]}]
people:
  - {name: fay, webhook_configs: [{url: 'http://127.0.0.1:1/fay'}]}
  - {name: gus, webhook_configs: [{url: 'http://127.0.0.1:1/gus'}]}
time_intervals: [{name: days, time_intervals: [{times: [{start_time: '08:00', end_time: '20:00'}]}]}]
schedules:
  - {name: day, rotations: [{people: [gus], start: 2020-01-06T00:00, shift: 1w, active_time_intervals: [days]}]}
  - {name: night, rotations: [{people: [gus], start: 2020-01-06T00:00, shift: 1w, mute_time_intervals: [days]}]}
  - {name: former, rotations: [{people: [gus], start: 2020-01-06T00:00, end: 2020-02-03T00:00, shift: 1w}]}
escalations:
  - {name: urgent, steps: [{notify: [fay]}]}
  - {name: ended, steps: [{notify: [former, room]}]}
  - {name: backed-up, steps: [{notify: [former, room], wait: 5m}, {notify: [gus]}]}
  - {name: always, steps: [{notify: [day], wait: 5m}, {notify: [night]}]}
`;
  const OWN = 'definitions/subscriptions/payments';
  const PAYMENTS = { matchers: ['team="payments"'], escalation: 'always' };
  const YIELDS = expect.stringMatching(/"production" has "otherwise".*team="payments"/);

  async function openWithCatchAll() {
    const api = await open(TEAMS);
    await api.put(PATH, { ...CRITICAL, otherwise: true });
    const labels = { alertname: 'Down', severity: 'critical', team: 'payments' };
    await api.post('/api/v2/alerts', [{ labels }]);
    return api;
  }

  test('saving a subscription that takes alerts from a catch-all warns of that', async () => {
    const { put } = await openWithCatchAll();
    const warnings = warningsIn((await put(OWN, PAYMENTS)).json());
    expect(warnings).toEqual([YIELDS]);
  });

  test('the warning names the team of the catch-all, and counts the firing alerts that move', async () => {
    const { post, put } = await openWithCatchAll();
    await put('definitions/teams/platform', { people: ['fay'] });
    await put(PATH, { ...CRITICAL, otherwise: true, team: 'platform' });
    await put(OWN, PAYMENTS);
    const labels = { alertname: 'Down', severity: 'critical', team: 'platform' };
    await post('/api/v2/alerts', [{ labels }, { labels: { ...labels, severity: 'info' } }]);
    const wider = { ...PAYMENTS, matchers: ['team=~"payments|platform"'] };
    const subscription = { ...wider, name: 'payments' };
    const warnings = [
      expect.stringMatching(
        /"production" of the team "platform" has .*; this moves 1 firing alert /,
      ),
    ];
    const preview = await post('subscription-preview', { subscription, onlyFiring: true });
    expect(preview.json()).toMatchObject({ takenOver: 1, warningParts: withSentences(warnings) });
    expect((await put(OWN, wider)).json()).toMatchObject({ warningParts: withSentences(warnings) });
    expect((await put(OWN, wider)).json()).toMatchObject({
      warningParts: withSentences([expect.not.stringContaining('firing')]),
    });
  });

  test('the preview says that an alert will page only if saving begins its escalation', async () => {
    const { post, put } = await openWithCatchAll();
    await put(OWN, PAYMENTS);
    await post('/api/v2/alerts', [
      { labels: { alertname: 'Paging', severity: 'critical' } },
      { labels: { alertname: 'Yielded', severity: 'error', team: 'payments' } },
      { labels: { alertname: 'Silenced', severity: 'error' } },
      { labels: { alertname: 'New', severity: 'error' } },
    ]);
    await post('/api/v2/silences', {
      matchers: [{ name: 'alertname', value: 'Silenced', isRegex: false }],
      startsAt: '2020-01-01T00:00:00Z',
      endsAt: '2100-01-01T00:00:00Z',
      createdBy: 'fay',
      comment: 'known',
    });
    const preview = async (keys: object) => {
      const subscription = { ...CRITICAL, name: 'production', otherwise: true, ...keys };
      return (await post('subscription-preview', { subscription, onlyFiring: true })).json();
    };
    expect(await preview({})).not.toHaveProperty('newlyPaging');
    expect(await preview({ matchers: ['severity=~"critical|error"'] })).toMatchObject({
      newlyPaging: ['New'],
    });
    expect(await preview({ escalation: 'always' })).toMatchObject({ newlyPaging: ['Paging'] });
  });

  test('the views show the catch-all beside a team that can wake nobody', async () => {
    const { get, post, put } = await openWithCatchAll();
    await put(OWN, { ...PAYMENTS, escalation: 'ended' });
    const match = await get('routing/match?label=severity=critical&label=team=payments');
    expect(match.json()).toMatchObject([
      {},
      { subscription: 'payments' },
      { subscription: 'production', isBesideTeam: true },
    ]);
    expect(match.text).not.toContain('yieldedBy');
    expect((await get('alerts/details')).text).not.toContain('reachesNobody');
    const subscription = { ...CRITICAL, name: 'production', otherwise: true };
    const preview = await post('subscription-preview', { subscription, onlyFiring: true });
    expect(preview.json()).toMatchObject({ matching: 1 });
  });

  test('an alert cannot be reassigned to a policy that has only its chat room left', async () => {
    const { post } = await openWithCatchAll();
    const reassign = (to: string) =>
      post('alerts/reassign', { filter: 'alertname="Down"', to, author: 'fay' });
    expect(outcome(await reassign('ended'))).toEqual(refusal(409, 'reaches nobody now'));
    expect((await reassign('backed-up')).json()).toMatchObject({ notifies: ['room', 'gus'] });
  });

  test('the routing and the previews show the yield', async () => {
    const { get, post, put } = await openWithCatchAll();
    const preview = async (subscription: object) =>
      (await post('subscription-preview', { subscription, onlyFiring: true })).json();
    expect(await preview(PAYMENTS)).toMatchObject({
      matching: 1,
      alsoPaged: [],
      warningParts: withSentences([YIELDS]),
    });
    await put(OWN, PAYMENTS);
    expect(await preview({ ...CRITICAL, name: 'production', otherwise: true })).toMatchObject({
      matching: 0,
      yielded: 1,
      ownRouted: [],
      alsoPaged: [],
    });
    expect(await preview({ ...CRITICAL, name: 'production' })).toMatchObject({
      matching: 1,
      alsoPaged: [{ policy: 'always' }],
    });
    const match = await get('routing/match?label=severity=critical&label=team=payments');
    expect(match.json()).toMatchObject([
      {},
      { subscription: 'payments', yieldedBy: ['production'] },
    ]);
  });

  test('deleting the subscription does not say that its alerts will reach nobody', async () => {
    const { put, remove } = await openWithCatchAll();
    await put(OWN, PAYMENTS);
    expect((await remove(OWN)).json()).toMatchObject({
      warningParts: withSentences([
        expect.stringContaining('will no longer escalate by'),
        expect.anything(),
      ]),
    });
  });
});
