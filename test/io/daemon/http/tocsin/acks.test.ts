/** Acknowledging over HTTP: the API, the list of escalations, and the links in messages. */

import { describe, expect, it } from 'vitest';
import type { Config } from '../../../../../src/commands/config/config.ts';
import { fingerprint, labelsFrom } from '../../../../../src/commands/labels.ts';
import { ackUrlOf, previewAckUrl, withoutToken } from '../../../../../src/io/base/lib/ack-links.ts';
import { localTimeIn } from '../../../../../src/io/base/lib/time/zone.ts';
import { stateChanges } from '../../../../../src/io/daemon/http/tocsin/state-changes.ts';
import { decide } from '../../../../../src/projections/decisions/decide.ts';
import { runToCompletion } from '../../../../../src/projections/fold/state/store/interruptible.ts';
import { entries } from '../../../../../src/projections/fold/state/store/table.ts';
import { check, config, inhibit, receiver, route } from '../../../../support/scenario-config.ts';
import { NOON, openHarness, type ApiHarness } from '../harness.ts';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const ACKS = '/tocsin/v1/acks';
const ESCALATIONS = '/tocsin/v1/escalations';

const print = (alertname: string) => fingerprint(labelsFrom([['alertname', alertname]]));
const time = (afterMs: number) => new Date(NOON + afterMs).toISOString();

const MODEL: Partial<Config> = {
  resolveTimeoutMs: 100 * HOUR,
  route: { ...route({ wait: '0s', interval: '3m', repeat: '2h' }), groupBy: [], escalation: 'ops' },
  receivers: [receiver('team'), { ...receiver('<ana>'), isPerson: true }],
  escalations: [{ name: 'ops', steps: [{ notify: ['<ana>'], waitMs: 10 * MINUTE }] }],
};

function push(harness: ApiHarness, alertname: string, more: object = {}) {
  return harness.post('/api/v2/alerts', [{ labels: { alertname }, ...more }]);
}

/** A and B fire, and step 1 is taken. */
async function escalating(
  options: Parameters<typeof openHarness>[0] = {},
  model = MODEL,
): Promise<ApiHarness> {
  const harness = await openHarness(options, model);
  harness.node.fold([{ kind: 'linkKey', key: 'the key' }]);
  const alerts = [
    { labels: { alertname: 'A' }, annotations: { summary: '<script>disk</script>' } },
    { labels: { alertname: 'B' } },
  ];
  await harness.post(`${options.prefix ?? ''}/api/v2/alerts`, alerts);
  harness.node.decide();
  return harness;
}

/** The path of the link that was sent to ana; `id` is that of a notification whose row is gone. */
function linkOf({ node }: ApiHarness, id = (sent: string) => sent): string {
  const { state } = node.view();
  const found = [...entries(state.notifications)].find(([, row]) => row.receiver === '<ana>');
  if (found === undefined) throw new Error('ana was not notified');
  return ackUrlOf(state, '', id(found[0]), found[1]) ?? '';
}

const rowless = (id: string) => id.replace(/\.\d+$/, '.999');

async function authors(harness: ApiHarness): Promise<Record<string, string>> {
  const acks = (await harness.get(ACKS)).json() as {
    labels: { alertname: string };
    author: string;
  }[];
  return Object.fromEntries(acks.map(({ author, labels }) => [labels.alertname, author]));
}

describe('the API', () => {
  it('marks a held alert, and lets another author take over the incident', async () => {
    const escalations = (MODEL.escalations ?? []).map((each) => ({ ...each, ackHoldMs: HOUR }));
    const harness = await escalating({}, { ...MODEL, escalations });
    const first = fingerprint(['alertname', 'A', 'host', 'db-1']);
    await push(harness, 'A', { labels: { alertname: 'A', host: 'db-1' } });
    await harness.post(ACKS, { alerts: [first], author: 'ben' });
    await push(harness, 'A', { labels: { alertname: 'A', host: 'db-2' } });
    harness.clock.advance(3 * MINUTE);
    harness.node.decide();
    const taken = await harness.post(ACKS, {
      alerts: [first, print('B')],
      author: 'cy',
      take: true,
    });
    expect(taken.json()).toMatchObject([{ author: 'cy' }, { author: 'cy' }]);
    expect((await harness.get(ACKS)).json()).toContainEqual(
      expect.objectContaining({ author: 'cy', held: true, expiresAt: time(HOUR) }),
    );
    expect(
      (await harness.post(ACKS, { alerts: [print('A')], author: 'cy', take: 'yes' })).status,
    ).toBe(400);
  });

  it("withdraws only one author's acknowledgements of the named alerts", async () => {
    const harness = await escalating();
    await push(harness, 'C');
    await harness.post(ACKS, { alerts: ['A', 'B', 'C'].map(print), author: 'ben' });
    await harness.post(ACKS, { alerts: [print('B')], author: 'cy', take: true });
    const body = { alerts: ['A', 'A', 'B', 'gone'].map(print), acknowledgedBy: 'ben' };
    const withdraw = (given: object) => harness.post(`${ACKS}/withdraw`, given);

    expect((await withdraw(body)).json()).toMatchObject([{ fingerprint: print('A') }]);

    expect(await authors(harness)).toEqual({ B: 'cy', C: 'ben' });
    expect((await withdraw(body)).json()).toEqual([]);
    for (const wrong of [{ alerts: body.alerts }, { ...body, alerts: ['A'] }])
      expect((await withdraw(wrong)).status).toBe(400);
  });

  it('keeps the first author, who may change comment and duration, until it is deleted', async () => {
    const harness = await escalating();
    const ack = { fingerprint: print('A'), labels: { alertname: 'A' }, author: 'ben', at: time(0) };
    const first = await harness.post(ACKS, { alerts: [print('A'), print('C')], author: 'ben' });
    expect(first.json()).toEqual([{ ...ack, comment: '', expiresAt: '2024-03-05T16:00:00.000Z' }]);
    const second = await harness.post(ACKS, { filter: '{alertname="A"}', author: 'cy' });
    expect(second.json()).toEqual(first.json());
    const change = { alerts: [print('A')], author: 'ben', comment: 'on it', duration: '2h' };
    const changed = [{ ...ack, comment: 'on it', expiresAt: time(2 * HOUR) }];
    expect((await harness.post(ACKS, change)).json()).toEqual(changed);
    expect((await harness.get(ACKS)).json()).toEqual(changed);
    expect((await harness.get('/metrics')).text).toContain('\ntocsin_alerts_acknowledged 1\n');
    const remove = () => harness.request(`${ACKS}/${print('A')}`, { method: 'DELETE' });
    expect([(await remove()).status, (await remove()).status]).toEqual([200, 404]);
    expect((await harness.get('/tocsin/v1/audit?limit=2')).json()).toMatchObject({
      events: [
        { action: 'unacknowledge', actor: { kind: 'address' } },
        { action: 'acknowledge', createdBy: 'ben', actor: { kind: 'address' } },
      ],
    });
  });

  it('refuses a bad body with the field at fault, and alerts that do not fire', async () => {
    const harness = await escalating();
    const good = { alerts: [print('A')], author: 'ben' };
    for (const [body, status, text] of [
      [[], 400, 'not an object'],
      [{ author: 'ben' }, 400, 'exactly one'],
      [{ ...good, filter: '{a="b"}' }, 400, 'exactly one'],
      [{ ...good, author: ' ' }, 400, 'author'],
      [{ ...good, alerts: [] }, 400, 'alerts'],
      [{ ...good, alerts: ['A'] }, 400, 'alerts[0]'],
      [{ ...good, comment: 'x'.repeat(1_025) }, 400, 'comment'],
      [{ ...good, duration: '0s' }, 400, 'duration'],
      [{ ...good, duration: 5 }, 400, 'duration'],
      [{ author: 'ben', filter: '{}' }, 400, 'filter'],
      [{ author: 'ben', filter: '{a=~"("}' }, 400, 'filter'],
      [{ author: 'ben', filter: '{alertname="C"}' }, 404, 'firing'],
    ] as const) {
      const answer = await harness.post(ACKS, body);
      expect([answer.status, answer.jsonOrDetail()]).toEqual([
        status,
        expect.stringContaining(text),
      ]);
    }
    expect(await authors(harness)).toEqual({});
  });

  it('lists an escalation until all its alerts are acknowledged or muted', async () => {
    const harness = await escalating();
    expect((await harness.get(ESCALATIONS)).json()).toEqual([
      {
        group: '{}:{}',
        groupLabels: {},
        escalation: 'ops',
        round: 1,
        step: 1,
        nextAt: time(10 * MINUTE),
        notified: [],
        tried: ['<ana>'],
      },
    ]);
    expect((await harness.get('/metrics')).text).toContain('\ntocsin_escalations_running 1\n');
    await harness.post(ACKS, { alerts: [print('A')], author: 'ben' });
    expect((await harness.get(ESCALATIONS)).json()).toHaveLength(1);
    const matchers = [{ name: 'alertname', value: 'B', isRegex: false }];
    const times = { startsAt: time(0), endsAt: time(HOUR) };
    await harness.post('/api/v2/silences', { matchers, ...times, createdBy: 'ben', comment: 'x' });
    expect((await harness.get(ESCALATIONS)).json()).toEqual([]);
  });

  it('tells the event stream of both', async () => {
    const harness = await escalating();
    const before = harness.node.view().state;
    await harness.post(ACKS, { filter: '{alertname=~".+"}', author: 'ben' });
    const after = harness.node.view().state;
    expect(stateChanges(before, after)).toMatchObject({ acks: true, escalations: true });
    expect(stateChanges(after, after)).toMatchObject({ acks: false, escalations: false });
  });

  it('tells the event stream of a change that is undone at once, because a page may have read it', async () => {
    const harness = await escalating();
    const changesBy = async (work) => {
      const before = harness.node.view().state;
      await work();
      return stateChanges(before, harness.node.view().state);
    };
    const ack = { alerts: [print('A')], author: 'ben' };

    const ofUndo = await changesBy(async () => {
      await harness.post(ACKS, ack);
      await harness.post(`${ACKS}/withdraw`, { alerts: ack.alerts, acknowledgedBy: 'ben' });
    });
    const ofOtherEntry = await changesBy(() =>
      harness.post('/api/v2/alerts', [{ labels: { alertname: 'Other' } }]),
    );

    expect(harness.node.view().state.acks.size).toBe(0);
    expect(ofUndo).toMatchObject({ acks: true, alerts: null });
    expect(ofOtherEntry).toMatchObject({ acks: false, overrides: false });
  });
});

describe('a link', () => {
  it('changes nothing when it is fetched, and shows all text as text', async () => {
    const harness = await escalating({ prefix: '/am' });
    const link = `/am${linkOf(harness)}`;
    const { index } = harness.node.view();
    expect(link).toMatch(/^\/am\/ack\/[0-9A-Za-z]{54}$/);
    const page = await harness.get(link);
    expect((await harness.request(link, { method: 'HEAD' })).status).toBe(200);
    expect(harness.node.view().index).toBe(index);
    expect(page.text).toContain('Acknowledge as &#60;ana&#62;');
    expect(page.text).toContain('&#60;script&#62;disk');
    expect(page.text).not.toMatch(/<script|<ana>/);
    expect(page.text).not.toContain(link.slice(-54));
    expect(Object.fromEntries(page.headers)).toMatchObject({
      'cache-control': 'no-store',
      'referrer-policy': 'no-referrer',
      'content-security-policy': expect.stringContaining("default-src 'none'") as string,
    });
  });

  it.each([
    ['with', undefined],
    ['without', rowless],
  ])('covers what fired at its decision, %s the row of its notification', async (_, id) => {
    const harness = await escalating();
    const link = linkOf(harness, id);
    await push(harness, 'C');
    await push(harness, 'B', { startsAt: time(-MINUTE), endsAt: time(0) });
    await push(harness, 'B');
    const headers = { origin: 'https://ntfy.example.com', 'sec-fetch-site': 'cross-site' };
    const page = await harness.request(link, { method: 'POST', headers });
    expect([page.status, await authors(harness)]).toEqual([200, { A: '<ana>', B: '<ana>' }]);
    expect(page.text).toContain('&#60;ana&#62; acknowledged');
    expect(page.text).toContain('<h2 class="">1 newer alert not acknowledged</h2>');
  });

  it('covers an inhibited alert of its group, but no alert under a maintenance silence', async () => {
    const inhibitRules = [inhibit('alertname="A"', 'alertname="Inhibited"')];
    const harness = await openHarness({}, { ...MODEL, inhibitRules });
    harness.node.fold([{ kind: 'linkKey', key: 'the key' }]);
    const matchers = [{ name: 'alertname', value: 'Silenced', isRegex: false }];
    await harness.post('/api/v2/silences', {
      matchers,
      startsAt: time(0),
      endsAt: time(HOUR),
      createdBy: 'cy',
      comment: 'maintenance',
    });
    for (const name of ['A', 'Inhibited', 'Silenced']) await push(harness, name);
    harness.node.decide();
    const page = await harness.request(linkOf(harness), { method: 'POST' });
    expect(await authors(harness)).toEqual({ A: '<ana>', Inhibited: '<ana>' });
    expect(page.text).not.toContain('newer alert');
  });

  it('does not cover an alert that arrived between its decision and the commit of that decision', async () => {
    const harness = await openHarness({}, MODEL);
    harness.node.fold([{ kind: 'linkKey', key: 'the key' }]);
    await push(harness, 'A');
    const options = { localTimeIn, integrationTypes: new Set(['webhook']), groupsMax: 1 };
    const decisions = runToCompletion(decide(harness.node.view().state, NOON, options));
    await push(harness, 'B');
    harness.node.fold(decisions);
    const page = await harness.request(linkOf(harness), { method: 'POST' });
    expect(await authors(harness)).toEqual({ A: '<ana>' });
    expect(page.text).toContain('1 newer alert not acknowledged');
  });

  it('shows the age and the runbook of an alert, and links only to a web address', async () => {
    const harness = await escalating();
    await push(harness, 'A', { annotations: { runbook_url: 'https://wiki.example.com/a?x="y"' } });
    await push(harness, 'B', { annotations: { runbook: 'javascript:alert(1)' } });
    harness.clock.advance(7 * MINUTE);
    const { text } = await harness.get(linkOf(harness));
    expect(text).toMatch(/7m ago:<\/span> it fired/);
    expect(text).toContain('<a href="https://wiki.example.com/a?x=%22y%22" rel="noreferrer">');
    expect(text).toContain('<span>Runbook: javascript:alert(1)</span>');
  });

  it('leads into the web interface once for all alerts of the group', async () => {
    const harness = await escalating();
    await push(harness, 'A');
    await push(harness, 'B');
    const { text } = await harness.get(linkOf(harness));
    expect(text).toContain('2 alerts to acknowledge');
    expect(text.match(/Open in Tocsin/g)).toHaveLength(1);
  });

  it('shows the description and the dashboard, and leads into the web interface', async () => {
    const harness = await escalating();
    const annotations = { summary: 'full', description: '<i>97 %', dashboard_url: 'http://g/d' };
    await push(harness, 'A', { annotations });
    const { text } = await harness.get(linkOf(harness));
    expect(text).toContain('&#60;i&#62;97 %');
    expect(text).toContain('<a href="http://g/d" rel="noreferrer">Dashboard</a>');
    expect(text).toMatch(new RegExp(`<a href="../#/incidents/\\d{8}-\\d{4}-${print('A')}"`));
  });

  it.each(['acknowledge', 'take', 'escalate', 'silence', 'close', 'note'])(
    'keeps the comment that was typed before %s, and shows it once',
    async (action) => {
      const harness = await escalating();
      const body = new URLSearchParams({ action, comment: ' <b>ask cem ' });
      await harness.request(linkOf(harness), { method: 'POST', body });
      const noted = { notes: [{ author: '<ana>' }] };
      expect((await harness.get('/tocsin/v1/alerts/details')).json()).toMatchObject([noted, noted]);
      const { text } = await harness.get(linkOf(harness));
      expect(text.replace(/<input[^>]*>/g, '').match(/&#60;b&#62;ask cem/g)).toHaveLength(1);
      expect(text.match(/<form/g)).toHaveLength(1);
      const isAcknowledged = action === 'acknowledge' || action === 'take';
      expect(Object.keys(await authors(harness))).toHaveLength(isAcknowledged ? 2 : 0);
    },
  );

  it('gives a comment back if it was not saved', async () => {
    const harness = await escalating();
    const post = (fields: Record<string, string>) =>
      harness.request(linkOf(harness), { method: 'POST', body: new URLSearchParams(fields) });
    const kept = /value="ask cem"[^]*This comment is not saved/;
    expect((await post({ duration: 'soon', comment: 'ask cem' })).text).toMatch(kept);
    await post({ action: 'escalate', shown: '1' });
    expect((await post({ action: 'escalate', shown: '1', comment: 'ask cem' })).text).toMatch(kept);
  });

  it('keeps the comment of an acknowledgement whose duration is changed, and notes it once', async () => {
    const harness = await escalating();
    const post = (fields: Record<string, string>) =>
      harness.request(linkOf(harness), { method: 'POST', body: new URLSearchParams(fields) });
    const { text } = await post({ comment: 'on it' });
    expect(text).toContain('name="formerComment" value="on it"');
    await post({ action: 'note', comment: 'found it', formerComment: 'on it' });
    await post({ duration: '2h', formerComment: 'on it' });
    expect((await harness.get(ACKS)).json()).toMatchObject([{ comment: 'on it' }, {}]);
    expect((await harness.get('/tocsin/v1/alerts/details')).json()).toMatchObject([
      { notes: [{ text: 'on it' }, { text: 'found it' }] },
      {},
    ]);
  });

  it('shows no note of an earlier firing', async () => {
    const harness = await escalating();
    await harness.post('/tocsin/v1/alerts/notes', {
      alerts: [print('A')],
      author: 'cem',
      text: 'old',
    });
    expect((await harness.get(linkOf(harness))).text).toMatch(/cem wrote just now, about A/);
    await push(harness, 'A', { startsAt: time(-MINUTE), endsAt: time(0) });
    harness.clock.advance(2 * HOUR);
    await push(harness, 'A');
    expect((await harness.get(linkOf(harness))).text).not.toContain('cem wrote');
  });

  it('escalates once for each page that was shown, also after an acknowledgement', async () => {
    const harness = await escalating();
    const link = linkOf(harness);
    const shownIn = (text: string) => /name="shown" value="(\d+)"/.exec(text)?.[1] ?? '';
    const press = async (shown: string) => {
      const body = new URLSearchParams({ action: 'escalate', shown });
      const { text } = await harness.request(link, { method: 'POST', body });
      harness.node.decide();
      return text;
    };
    const { text } = await harness.request(link, { method: 'POST' });
    expect(text).toContain('Escalate: start a new round and page you again');
    const after = await press(shownIn(text));
    expect(after).toContain('Escalated to &#60;ana&#62;.');
    expect(await press(shownIn(text))).toContain('already taken');
    expect(await authors(harness)).toEqual({});
    expect((await harness.get(ESCALATIONS)).json()).toMatchObject([{ round: 2 }]);
    await press(shownIn(after));
    expect((await harness.get(ESCALATIONS)).json()).toMatchObject([{ round: 3 }]);
  });

  it('offers the step after the step that Escalate has just asked for', async () => {
    const harness = await escalating(
      {},
      {
        ...MODEL,
        receivers: ['team', '<ana>', 'ben', 'cem'].map((name) => receiver(name)),
        escalations: [
          {
            name: 'ops',
            steps: ['<ana>', 'ben', 'cem'].map((name) => ({ notify: [name], waitMs: HOUR })),
          },
        ],
      },
    );
    const body = new URLSearchParams({ action: 'escalate' });
    const { text } = await harness.request(linkOf(harness), { method: 'POST', body });
    expect(text.match(/Escalated? to \w+/g)).toEqual(['Escalated to ben', 'Escalate to cem']);
  });

  it('silences its alerts for an hour, and refuses an unknown action', async () => {
    const harness = await escalating();
    const press = (action: string) =>
      harness.request(linkOf(harness), { method: 'POST', body: new URLSearchParams({ action }) });
    expect([(await press('snooze')).status, await authors(harness)]).toEqual([400, {}]);
    const { text } = await press('silence');
    expect(text).toContain('Silenced for 1 hour.');
    expect(text).not.toContain('value="escalate"');
    const silence = { createdBy: '<ana>', endsAt: time(HOUR) };
    expect((await harness.get('/api/v2/silences')).json()).toMatchObject([silence, silence]);
    expect((await press('escalate')).status).toBe(409);
  });

  it('ends a paused escalation, and then says that its alert fires again', async () => {
    const harness = await escalating();
    const link = linkOf(harness);
    for (const name of ['A', 'B'])
      await push(harness, name, { startsAt: time(-MINUTE), endsAt: time(0) });
    const paused = await harness.get(link);
    expect([paused.status, paused.text]).toEqual([
      410,
      expect.stringContaining('Escalation paused'),
    ]);
    expect(await harness.request(link, { method: 'POST' })).toMatchObject({
      status: 200,
      text: expect.stringMatching(
        /has ended their paused escalation\. If they fire again, they are not acknowledged/,
      ),
    });
    await push(harness, 'A');
    const again = await harness.get(link);
    expect([again.status, again.text]).toEqual([410, expect.stringContaining('Firing again')]);
  });

  it.each(['escalate', 'silence'])('answers 200 if %s takes effect in a dip', async (action) => {
    const harness = await escalating();
    const link = linkOf(harness);
    for (const name of ['A', 'B'])
      await push(harness, name, { startsAt: time(-MINUTE), endsAt: time(0) });
    const body = new URLSearchParams({ action });
    expect((await harness.request(link, { method: 'POST', body })).status).toBe(200);
  });

  it('says that a duration which is given in a dip covers the return', async () => {
    const harness = await escalating();
    const link = linkOf(harness);
    for (const name of ['A', 'B'])
      await push(harness, name, { startsAt: time(-MINUTE), endsAt: time(0) });
    const post = () =>
      harness.request(link, { method: 'POST', body: new URLSearchParams({ duration: '8h' }) });
    expect((await post()).text).toContain('within 30m, they stay acknowledged until 8h from now');
    expect((await post()).text).toMatch(/still covers a return.*acknowledged, until 20:00 today/);
    await push(harness, 'A');
    expect(await authors(harness)).toEqual({ A: '<ana>' });
  });

  it('does not call an escalation paused that another acknowledgement has ended', async () => {
    const harness = await escalating();
    await push(harness, 'A', { startsAt: time(-MINUTE), endsAt: time(0) });
    await harness.post(ACKS, { alerts: [print('B')], author: 'ben' });
    await push(harness, 'B', { startsAt: time(-MINUTE), endsAt: time(0) });
    expect((await harness.get(linkOf(harness))).text).toContain('<h1>Nothing to acknowledge</h1>');
    expect((await harness.request(linkOf(harness), { method: 'POST' })).text).not.toContain(
      'paused',
    );
  });

  it('offers the duration of ack_timeout as a choice, which outlasts dips', async () => {
    const harness = await openHarness({}, { ...MODEL, ackTimeoutMs: 8 * HOUR });
    harness.node.fold([{ kind: 'linkKey', key: 'the key' }]);
    await push(harness, 'A');
    harness.node.decide();
    expect((await harness.get(linkOf(harness))).text).toMatch(
      /<option value="">until it resolves, at most 8h<[^]*<option>8h</,
    );
  });

  it("names the ack_timeout of the alert's policy in place of the timeout of the file", async () => {
    const escalations = (MODEL.escalations ?? []).map((each) => ({ ...each, ackTimeoutMs: HOUR }));
    const harness = await openHarness({}, { ...MODEL, escalations, ackTimeoutMs: 8 * HOUR });
    harness.node.fold([{ kind: 'linkKey', key: 'the key' }]);
    await push(harness, 'A');
    harness.node.decide();
    expect((await harness.get(linkOf(harness))).text).toContain('until it resolves, at most 1h<');
  });

  it("renders the annotations of a check's alert", async () => {
    const checks = [check({ annotations: { summary: '{{ $labels.series }} is at {{ $value }}' } })];
    const harness = await openHarness({}, { ...MODEL, checks });
    harness.node.fold([{ kind: 'linkKey', key: 'the key' }]);
    const readings = [{ series: 'servers.a.cpu', value: 99 }];
    await harness.post('/tocsin/v1/observations', { readings });
    harness.node.decide();
    const { text } = await harness.get(linkOf(harness));
    expect(text).toContain('servers.a.cpu is at 99');
    expect(text).not.toContain('{{');
  });

  it.each([
    ['with', undefined],
    ['without', rowless],
  ])(
    'acknowledges the successor of a replaced alert, %s the row of its notification',
    async (_, id) => {
      const model = (name: string) => ({
        ...MODEL,
        route: { ...route({ wait: '0s' }), escalation: 'ops' },
        checks: [check({ name })],
      });
      const harness = await openHarness({}, model('First'));
      harness.node.fold([{ kind: 'linkKey', key: 'the key' }]);
      const readings = [{ series: 'servers.a.cpu', value: 99 }];
      await harness.post('/tocsin/v1/observations', { readings });
      harness.node.decide();
      const link = linkOf(harness, id);
      for (const name of ['Second', 'Third']) {
        const file = { origin: 'tocsin.yml', source: '', externalUrl: null };
        harness.node.fold([{ kind: 'config', ...file, config: config(model(name)) }]);
      }
      expect((await harness.get(link)).text).toMatch(/An edit has replaced[^]*alertname=Third/);
      await harness.request(link, { method: 'POST' });
      expect(await authors(harness)).toEqual({ Third: '<ana>' });
    },
  );

  it('takes comment and duration from a form, and says who was first', async () => {
    const harness = await escalating();
    const post = (body: URLSearchParams | FormData) =>
      harness.request(linkOf(harness), { method: 'POST', body });
    expect((await post(new URLSearchParams({ duration: 'soon' }))).status).toBe(400);
    expect(await authors(harness)).toEqual({});
    await harness.post(ACKS, { alerts: [print('B')], author: 'ben' });
    const page = await post(new URLSearchParams({ comment: 'größer', duration: '1h' }));
    expect(page.text).toContain('ben acknowledged');
    const mine = (more: object) => expect.objectContaining({ author: '<ana>', ...more }) as object;
    const acks = async () => (await harness.get(ACKS)).json();
    expect(await acks()).toContainEqual(mine({ comment: 'größer', expiresAt: time(HOUR) }));
    const parts = new FormData();
    parts.set('comment', 'in parts');
    await post(parts);
    expect(await acks()).toContainEqual(
      mine({ comment: 'in parts', expiresAt: '2024-03-05T16:00:00.000Z' }),
    );
  });

  it('survives a reload that moves its alerts to another route', async () => {
    const harness = await escalating();
    const link = linkOf(harness);
    const moved = config({ ...MODEL, route: { ...route({}), groupBy: ['alertname'] } });
    harness.node.fold([
      { kind: 'config', origin: 'a', source: '', externalUrl: null, config: moved },
    ]);
    await harness.request(link, { method: 'POST' });
    expect(await authors(harness)).toEqual({ A: '<ana>', B: '<ana>' });
  });

  it('is unknown with any character changed, and gone after a day or the end of its alerts', async () => {
    const harness = await escalating();
    const link = linkOf(harness);
    const status = async (path: string) => (await harness.request(path, { method: 'POST' })).status;
    const altered = Array.from({ length: 54 }, (_, i) => {
      const at = link.length - 1 - i;
      return link.slice(0, at) + (link[at] === 'z' ? 'y' : 'z') + link.slice(at + 1);
    });
    for (const path of [...altered, link.slice(0, -1), `${link}0`, `${link}/x`]) {
      expect(await status(path)).toBe(404);
    }
    harness.clock.advance(24 * HOUR);
    expect((await harness.get(link)).status).toBe(200);
    harness.clock.advance(1);
    expect([await status(link), await authors(harness)]).toEqual([410, {}]);

    const other = await escalating();
    for (const name of ['A', 'B']) await push(other, name, { startsAt: time(-1), endsAt: time(0) });
    expect((await other.get(linkOf(other))).status).toBe(410);
  });

  it('is in no preview, and in no answer of a receiver that quotes it', async () => {
    const harness = await escalating();
    const [[, row] = []] = entries(harness.node.view().state.notifications);
    expect(row && previewAckUrl('http://am/', row)).toBe('http://am/ack/TOKEN');
    const link = linkOf(harness);
    const quoted = `bad: ${encodeURIComponent(link)} in ${link.slice(0, -9)}…`;
    expect(withoutToken(quoted, link)).toBe('bad: %2Fack%2F<secret> in /ack/<secret>…');
  });
});
