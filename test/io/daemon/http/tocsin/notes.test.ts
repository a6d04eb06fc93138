/** Notes and reassignments over HTTP. */

import { expect, it } from 'vitest';
import { fingerprint } from '../../../../../src/commands/labels.ts';
import { MINUTE, onCall } from '../../../../projections/on-call/scenario.ts';
import { NOON, openHarness } from '../harness.ts';

const NOTES = '/tocsin/v1/alerts/notes';
const REASSIGN = '/tocsin/v1/alerts/reassign';
const ABOUT = { alerts: [fingerprint(['alertname', 'A'])], author: 'ana' };
const to = (name: string) => [{ notify: [name], waitMs: 10 * MINUTE }];

async function firing() {
  const base = onCall();
  const harness = await openHarness(
    {},
    {
      ...base,
      schedules: [...base.schedules!, { name: 'empty', zone: 'UTC', rotations: [] }],
      escalations: [
        ...base.escalations!,
        { name: 'pay', steps: to('ben') },
        { name: 'quiet', urgency: 'low', steps: to('ben') },
        { name: 'nobody', steps: to('empty') },
      ],
    },
  );
  await harness.post('/api/v2/alerts', [{ labels: { alertname: 'A' } }]);
  harness.node.decide();
  return {
    harness,
    details: async () => (await harness.get('/tocsin/v1/alerts/details')).json()[0],
  };
}

it('shows notes and the reassignment in the details, and leaves the annotations alone', async () => {
  const { harness, details } = await firing();
  expect((await harness.post(NOTES, { ...ABOUT, text: '<b>first</b>' })).json()).toEqual({
    noted: ABOUT.alerts,
  });
  const answer = await harness.post(REASSIGN, {
    filter: 'alertname=A',
    author: 'cy',
    to: 'pay',
    comment: 'yours',
  });
  expect(answer.json()).toEqual({ reassigned: ABOUT.alerts, to: 'pay', notifies: ['ben'] });
  harness.node.decide();
  expect(await details()).toMatchObject({
    notes: [
      { author: 'ana', text: '<b>first</b>' },
      { author: 'cy', text: 'yours' },
    ],
    reassigned: { to: 'pay', author: 'cy' },
    policies: ['pay'],
    escalation: { name: 'pay', step: 1, paging: ['ben'] },
  });
  expect((await harness.get('/api/v2/alerts')).json()[0].annotations).toEqual({});
});

it('reassigns an inhibited alert only together with its inhibitor', async () => {
  const base = onCall();
  const severity = (value: string) => [{ name: 'severity', op: '=' as const, value }];
  const rule = { sourceMatchers: severity('critical'), targetMatchers: severity('warning') };
  const harness = await openHarness(
    {},
    {
      ...base,
      escalations: [...base.escalations!, { name: 'pay', steps: to('ben') }],
      inhibitRules: [{ ...rule, equal: ['alertname'] }],
    },
  );
  const alerts = ['warning', 'critical'].map((each) => ({
    labels: { alertname: 'A', severity: each },
  }));
  await harness.post('/api/v2/alerts', alerts);
  const reassign = (filter: string) => harness.post(REASSIGN, { filter, author: 'ana', to: 'pay' });
  expect((await reassign('severity=warning')).status).toBe(409);
  expect((await reassign('alertname=A')).json().reassigned).toHaveLength(2);
});

it.for([
  [NOTES, { text: ' ' }, 400, 'text is empty'],
  [NOTES, { text: 'x'.repeat(1_025) }, 400, '1024'],
  [NOTES, { text: 'x', alerts: ['0'.repeat(16)] }, 404, 'none of these alerts'],
  [REASSIGN, { to: 'pey' }, 400, 'pay'],
  [REASSIGN, { to: 'ben' }, 400, 'there is no policy'],
  [REASSIGN, { to: 'quiet' }, 409, 'low urgency'],
  [REASSIGN, { to: 'nobody' }, 409, 'reaches nobody'],
] as const)('refuses %s with %j, and changes nothing', async ([path, body, status, words]) => {
  const { harness } = await firing();
  const { index } = harness.node.view();
  const answer = await harness.post(path, { ...ABOUT, comment: 'lost?', ...body });
  expect([answer.status, answer.text]).toEqual([status, expect.stringContaining(words)]);
  expect(harness.node.view().index).toBe(index);
});

it('takes a note on an alert that has just resolved, although nothing waits for its return', async () => {
  const { harness } = await firing();
  await harness.post('/tocsin/v1/acks', ABOUT);
  await harness.post('/api/v2/alerts', [
    { labels: { alertname: 'A' }, endsAt: new Date(NOON).toISOString() },
  ]);
  const answer = await harness.post(NOTES, {
    filter: 'alertname=A',
    author: 'ana',
    text: 'a restart',
  });
  expect(answer.json()).toEqual({ noted: ABOUT.alerts });
});

it('does not reassign a silenced alert', async () => {
  const { harness } = await firing();
  const matchers = [{ name: 'alertname', value: 'A', isRegex: false }];
  const [startsAt, endsAt] = [NOON, NOON + MINUTE].map((at) => new Date(at).toISOString());
  await harness.post('/api/v2/silences', {
    matchers,
    startsAt,
    endsAt,
    createdBy: 'ana',
    comment: 'wait',
  });
  const answer = await harness.post(REASSIGN, { ...ABOUT, to: 'pay' });
  expect([answer.status, answer.text]).toEqual([409, expect.stringContaining('is silenced')]);
});
