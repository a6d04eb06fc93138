/** Unacknowledge and Escalate over HTTP during a dip, in which an alert is resolved before it fires again. */

import { expect, it } from 'vitest';
import { fingerprint } from '../../../../../src/commands/labels.ts';
import { ackUrlOf } from '../../../../../src/io/base/lib/ack-links.ts';
import { entries } from '../../../../../src/projections/fold/state/store/table.ts';
import { onCall } from '../../../../projections/on-call/scenario.ts';
import { NOON, openHarness, type ApiHarness } from '../harness.ts';

const ACKS = '/tocsin/v1/acks';
const NEXT = '/tocsin/v1/escalations/next';
const A = fingerprint(['alertname', 'A']);
const time = (afterMs: number) => new Date(NOON + afterMs).toISOString();

async function push(harness: ApiHarness, more: object = {}): Promise<void> {
  await harness.post('/api/v2/alerts', [{ labels: { alertname: 'A' }, ...more }]);
  harness.node.decide();
}

/** Step 1 is taken, ana acknowledges A for eight hours, and A resolves. */
async function inDip(): Promise<ApiHarness> {
  const harness = await openHarness({}, onCall());
  harness.node.fold([{ kind: 'linkKey', key: 'the key' }]);
  await push(harness);
  await harness.post(ACKS, { alerts: [A], author: 'ana', duration: '8h' });
  await push(harness, { startsAt: time(-60_000), endsAt: time(0) });
  return harness;
}

async function expectStepOnReturn(harness: ApiHarness, step: number): Promise<void> {
  await push(harness);
  expect((await harness.get(ACKS)).json()).toEqual([]);
  expect((await harness.get('/tocsin/v1/escalations')).json()).toMatchObject([{ step }]);
}

it('lists a suspended acknowledgement on request, and deletes it', async () => {
  const harness = await inDip();
  const suspended = [{ fingerprint: A, author: 'ana', suspended: true }];
  expect((await harness.get(ACKS)).json()).toEqual([]);
  expect((await harness.get(`${ACKS}?suspended=true`)).json()).toMatchObject(suspended);
  const remove = () => harness.request(`${ACKS}/${A}`, { method: 'DELETE' });
  expect((await remove()).json()).toMatchObject(suspended);
  expect((await remove()).status).toBe(404);
  await push(harness);
  expect((await harness.get(ACKS)).json()).toEqual([]);
});

it.for([{ alerts: [A] }, { filter: '{alertname="A"}' }])('escalates %j', async (selection) => {
  const harness = await inDip();
  const answer = await harness.post(NEXT, { ...selection, author: 'ana' });
  expect([answer.status, answer.json()]).toEqual([200, []]);
  await expectStepOnReturn(harness, 2);
});

it('does not escalate a silenced alert, which keeps its acknowledgement', async () => {
  const harness = await inDip();
  const matchers = [{ name: 'alertname', value: 'A', isRegex: false }];
  const terms = { startsAt: time(0), endsAt: time(60_000), createdBy: 'ana', comment: 'wait' };
  await harness.post('/api/v2/silences', { matchers, ...terms });
  expect((await harness.post(NEXT, { alerts: [A], author: 'ana' })).status).toBe(409);
  expect((await harness.get(`${ACKS}?suspended=true`)).json()).toHaveLength(1);
});

it('escalates through a link, whose page says when the step is taken', async () => {
  const harness = await inDip();
  const { state } = harness.node.view();
  const [link = ''] = [...entries(state.notifications)].flatMap(
    ([id, row]) => ackUrlOf(state, '', id, row) ?? [],
  );
  const body = new URLSearchParams({ action: 'escalate' });
  const { text } = await harness.request(link, { method: 'POST', body });
  expect(text).toContain('If it fires again within 30m, it escalates at once.');
  expect(text).not.toContain('still covers a return');
  await expectStepOnReturn(harness, 2);
});
