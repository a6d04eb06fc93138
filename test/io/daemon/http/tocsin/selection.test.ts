/** An action names a group or an incident, and the server finds its present alerts. */

import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { fingerprint, labelsFrom } from '../../../../../src/commands/labels.ts';
import { incidentAddress } from '../../../../../src/io/base/lib/text/incident-id.ts';
import { OPEN } from '../../../../../src/io/daemon/http/auth/web-settings.ts';
import type { AckAnswer } from '../../../../../src/io/service/api/acks.ts';
import type { AlertAnswer } from '../../../../../src/io/service/api/alertmanager.ts';
import { PhoneHarness } from '../../answers/phone/phone-harness.ts';
import { NOON, type ApiHarness, type ApiResponse } from '../harness.ts';

const HOUR = 3_600_000;
const GROUP = { by: 'alertname', value: 'HostDown', owner: 'policies: ops' };

const labelsOf = (host: string, more = {}) => ({ alertname: 'HostDown', host, ...more });
const INCIDENT = incidentAddress(NOON, fingerprint(labelsFrom(Object.entries(labelsOf('web-1')))));

const push = (harness: ApiHarness, all: readonly object[], lastsMs = 100 * HOUR) =>
  harness.post(
    '/api/v2/alerts',
    all.map((labels) => ({
      labels,
      endsAt: new Date(harness.clock.now() + lastsMs).toISOString(),
    })),
  );

/** Three hosts of the policy `ops` are down. So is a host of the policy `data`, and another alert fires too. */
async function outage(): Promise<ApiHarness> {
  const phone = await PhoneHarness.open();
  phone.configure('', (source) =>
    source
      .replace(
        'escalation: ops}',
        `escalation: ops, routes: [{matchers: ['team="data"'], escalation: data}]}`,
      )
      .replace(
        'escalations: [',
        'escalations: [{name: data, steps: [{notify: [ben], wait: 1d}]}, ',
      ),
  );
  await push(phone.harness, [
    ...['web-1', 'web-2', 'db-1'].map((host) => labelsOf(host)),
    labelsOf('lake-1', { team: 'data' }),
    labelsOf('web-9', { alertname: 'DiskFull' }),
  ]);
  await phone.notify();
  return phone.harness;
}

const hostsIn = (answer: ApiResponse): readonly string[] =>
  (answer.json() as (AckAnswer | AlertAnswer)[]).map(({ labels }) => labels['host'] ?? '').sort();
const act = (harness: ApiHarness, route: string, body: object) =>
  harness.post(`/tocsin/v1/${route}`, { author: 'ana', ...body });
const where = (name: string, operator: string, value: string) => ({
  where: [{ name, operator, value }],
});

describe.for([{ group: GROUP }, { incident: INCIDENT }])('an action with %o', (selection) => {
  it('covers these alerts, and no alert of another name or owner', async () => {
    const harness = await outage();
    harness.node.takesRequestedSteps(['twilio']);
    const hosts = ['db-1', 'web-1', 'web-2'];
    const three = hosts.map(() => expect.any(String));
    const answerTo = (route: string, body = {}) => act(harness, route, { ...selection, ...body });

    expect(hostsIn(await answerTo('alerts/preview'))).toEqual(hosts);
    expect(hostsIn(await answerTo('acks'))).toEqual(hosts);
    expect(hostsIn(await harness.get('/tocsin/v1/acks'))).toEqual(hosts);
    expect(hostsIn(await answerTo('acks/withdraw', { acknowledgedBy: 'ana' }))).toEqual(hosts);
    expect((await answerTo('alerts/notes', { text: 'Power' })).json()).toEqual({ noted: three });
    expect((await answerTo('escalations/next')).json()).toMatchObject([{ alerts: three }]);
    expect((await answerTo('alerts/close')).jsonOrDetail()).toContain('the first of 3 alerts');
    expect((await answerTo('alerts/reassign', { to: 'data' })).json()).toMatchObject({
      reassigned: three,
    });
  });

  it('is narrowed by each condition', async () => {
    const harness = await outage();
    await act(harness, 'acks', { filter: '{host="web-2"}', author: 'ben' });
    const hostsWhere = async (...condition: Parameters<typeof where>) =>
      hostsIn(await act(harness, 'alerts/preview', { ...selection, ...where(...condition) }));

    expect(await hostsWhere('host', '=~', 'web-.*')).toEqual(['web-1', 'web-2']);
    expect(await hostsWhere('@acked', '=', 'ben')).toEqual(['web-2']);
    expect(await hostsWhere('@acked', '!~', 'true|held')).toEqual(['db-1', 'web-1']);
    expect(await hostsWhere('@receiver', '=', 'team')).toHaveLength(3);
    const none = await act(harness, 'acks', { ...selection, ...where('@state', '=', 'silenced') });
    expect([none.status, none.json()]).toMatchObject([404, { code: 'not-firing' }]);
    const misspelt = await act(harness, 'acks', { ...selection, ...where('@ackd', '!=', 'true') });
    expect(misspelt.status).toBe(400);
  });
});

it('a search narrows a group, and needs the scope read', async () => {
  const harness = await outage();
  const body = { group: { ...GROUP, search: ' WEB  hostdown' }, author: 'ana' };
  expect(hostsIn(await act(harness, 'acks', body))).toEqual(['web-1', 'web-2']);

  const digest = createHash('sha256').update('secret').digest('hex');
  harness.use({ ...OPEN, tokens: new Map([[digest, { name: 'bot', scopes: ['silence'] }]]) });
  const headers = { authorization: 'Bearer secret' };
  const answer = await harness.request('/tocsin/v1/acks', {
    method: 'POST',
    headers,
    body: JSON.stringify(body),
  });
  expect([answer.status, answer.jsonOrDetail()]).toEqual([
    403,
    expect.stringContaining('scope read'),
  ]);
});

describe('an incident', () => {
  it('has the alerts that joined after its first alert, which has resolved, but not a later incident of its group', async () => {
    const harness = await outage();
    harness.clock.advance(HOUR / 2);
    await push(harness, [labelsOf('web-3')]);
    await push(harness, [labelsOf('web-1')], 0);
    harness.clock.advance(2 * HOUR);
    await push(harness, [labelsOf('web-4')]);

    expect(hostsIn(await act(harness, 'acks', { incident: INCIDENT }))).toEqual([
      'db-1',
      'web-2',
      'web-3',
    ]);
  });

  it('changes nothing if the history does not answer in time, and says so with a code', async () => {
    const harness = await outage();
    harness.askHistory = (_, gone) =>
      new Promise((resolve) => {
        gone.addEventListener('abort', () => resolve({ ok: false, status: 503, message: 'gone' }));
        harness.clock.advance(5_000);
      });

    const answer = await act(harness, 'acks', { incident: INCIDENT });

    expect([answer.status, answer.json()]).toMatchObject([503, { code: 'incident-not-read' }]);
    expect((await harness.get('/tocsin/v1/acks')).json()).toEqual([]);
  });
});

it("the escalations can be limited to the groups of one alert, so that an incident's page loads no other storm", async () => {
  const harness = await outage();
  const answer = await harness.get(
    `/tocsin/v1/escalations?alerts=true&fingerprint=${INCIDENT.slice(-16)}`,
  );
  expect(answer.json()).toMatchObject([
    { escalation: 'ops', groupLabels: { alertname: 'HostDown' } },
  ]);
});

it('refuses a selection that is ambiguous or malformed, and names the field', async () => {
  const harness = await outage();
  for (const [body, status, text] of [
    [{ group: GROUP, incident: INCIDENT }, 400, 'exactly one'],
    [{ filter: '{a="b"}', incident: INCIDENT }, 400, 'exactly one'],
    [{ filter: '{a="b"}', ...where('a', '=', 'c') }, 400, 'where narrows only'],
    [{ group: { by: 'alertname' } }, 400, 'group.value'],
    [{ group: GROUP, ...where('@acked', '=~', '(') }, 400, 'where[0]'],
    [{ incident: '20240305-1200' }, 400, 'incident: write an id'],
    [{ incident: '20240305-1200-0123456789abcdef' }, 404, 'has no incident'],
  ] as const) {
    const answer = await act(harness, 'acks', body);
    expect([answer.status, answer.jsonOrDetail()]).toEqual([status, expect.stringContaining(text)]);
  }
});
