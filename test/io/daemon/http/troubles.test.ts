/** How the server shows the troubles of its node. */

import { expect, test } from 'vitest';
import {
  TROUBLE_KINDS,
  type Trouble,
  type TroubleKind,
} from '../../../../src/io/base/ports/troubles.ts';
import { NOON, openHarness } from './harness.ts';

const WORDS = {
  problem: 'It is <b>broken</b>.',
  consequence: 'Pages are lost.',
  remedy: 'Repair it.',
};
const trouble = (kind: TroubleKind): Trouble => ({ kind, since: NOON, ...WORDS });

test('a trouble shows in the status, /attention, the event stream, the status page and the metrics', async () => {
  // given
  const harness = await openHarness();
  expect((await harness.get('/tocsin/v1/status')).json()).not.toHaveProperty('troubles');
  expect((await harness.get('/status')).text).toContain('All quiet');
  // when
  harness.node.ownTroubles = [trouble('etcd-unreachable')];
  // then
  const member = harness.node.status().name;
  const troubles = [{ ...trouble('etcd-unreachable'), member, since: '2024-03-05T12:00:00.000Z' }];
  expect((await harness.get('/tocsin/v1/status')).json()).toMatchObject({ troubles });
  expect((await harness.get('/tocsin/v1/attention')).json()).toMatchObject({ troubles });
  let events = '';
  for await (const bytes of (await fetch(`${harness.url}/tocsin/v1/events`)).body ?? []) {
    events += Buffer.from(bytes).toString();
    if (/data: .*\n/.test(events)) break;
  }
  expect(JSON.parse(/data: (.*)/.exec(events)?.[1] ?? '')).toMatchObject({ troubles });
  const page = (await harness.get('/status')).text;
  expect(page).toMatch(/It is &[#\w]+;b&[#\w]+;broken[^]*Pages are lost\. Repair it\./);
  expect(page).not.toContain('All quiet');
  expect((await harness.get('/metrics')).text.match(/^tocsin_trouble.*/gm)).toEqual(
    TROUBLE_KINDS.map(
      (kind) => `tocsin_trouble{kind="${kind}"} ${Number(kind === 'etcd-unreachable')}`,
    ),
  );
});

test('a node without a leader stays healthy, and its 503 names the command for the last known state', async () => {
  // given
  const harness = await openHarness();
  const status = harness.node.status();
  harness.node.status = () => ({ ...status, leader: null });
  harness.node.isReady = false;
  expect((await harness.get('/api/v2/silences')).text).toMatch(
    /no leader.*tocsin snapshot show now/,
  );
  // when
  harness.node.ownTroubles = [trouble('no-leader')];
  // then
  const { status: code, text } = await harness.get('/api/v2/alerts');
  expect([code, text]).toEqual([503, expect.stringMatching(/Pages are lost.*snapshot show now/)]);
  expect((await harness.get('/-/healthy')).status).toBe(200);
  expect((await harness.get('/tocsin/v1/status')).json()).toMatchObject({
    ready: false,
    failureTolerance: null,
    troubles: [{ kind: 'no-leader' }],
  });
});

test('a removed member gives its reason to probes, reads, pushes and changes', async () => {
  // given
  const harness = await openHarness();
  harness.node.isReady = false;
  harness.node.ownTroubles = [trouble('removed')];
  // when
  const answers = [
    await harness.get('/-/healthy'),
    await harness.get('/api/v2/alerts'),
    await harness.get('/ping/backup'),
    await harness.post('/api/v2/alerts', [{ labels: { alertname: 'Down' } }]),
    await harness.post('/tocsin/v1/observations', 'a.b 1 -1\n'),
    await harness.post('/api/v2/silences', {}),
  ];
  // then
  for (const { status, text } of answers) {
    expect([status, text]).toEqual([503, expect.stringContaining('Pages are lost. Repair it.')]);
  }
  expect((await harness.get('/tocsin/v1/status')).status).toBe(200);
});
