/** How the server shows the troubles of its node. */

import { expect, test } from 'vitest';
import {
  TROUBLE_KINDS,
  type Trouble,
  type TroubleKind,
} from '../../../../src/io/base/ports/troubles.ts';
import { NOON, openDesk } from './harness.ts';

const WORDS = {
  problem: 'It is <b>broken</b>.',
  consequence: 'Pages are lost.',
  remedy: 'Repair it.',
};
const trouble = (kind: TroubleKind): Trouble => ({ kind, since: NOON, ...WORDS });

test('a trouble shows in the status, /attention, the event stream, the status page and the metrics', async () => {
  // given
  const desk = await openDesk();
  expect((await desk.get('/tocsin/v1/status')).json()).not.toHaveProperty('troubles');
  expect((await desk.get('/status')).text).toContain('All quiet');
  // when
  desk.node.ownTroubles = [trouble('etcd-unreachable')];
  // then
  const member = desk.node.status().name;
  const troubles = [{ ...trouble('etcd-unreachable'), member, since: '2024-03-05T12:00:00.000Z' }];
  expect((await desk.get('/tocsin/v1/status')).json()).toMatchObject({ troubles });
  expect((await desk.get('/tocsin/v1/attention')).json()).toMatchObject({ troubles });
  let events = '';
  for await (const bytes of (await fetch(`${desk.url}/tocsin/v1/events`)).body ?? []) {
    events += Buffer.from(bytes).toString();
    if (/data: .*\n/.test(events)) break;
  }
  expect(JSON.parse(/data: (.*)/.exec(events)?.[1] ?? '')).toMatchObject({ troubles });
  const page = (await desk.get('/status')).text;
  expect(page).toMatch(/It is &[#\w]+;b&[#\w]+;broken[^]*Pages are lost\. Repair it\./);
  expect(page).not.toContain('All quiet');
  expect((await desk.get('/metrics')).text.match(/^tocsin_trouble.*/gm)).toEqual(
    TROUBLE_KINDS.map(
      (kind) => `tocsin_trouble{kind="${kind}"} ${Number(kind === 'etcd-unreachable')}`,
    ),
  );
});

test('a node without a leader stays healthy, and its 503 names the command for the last known state', async () => {
  // given
  const desk = await openDesk();
  const status = desk.node.status();
  desk.node.status = () => ({ ...status, leader: null });
  desk.node.isReady = false;
  expect((await desk.get('/api/v2/silences')).text).toMatch(/no leader.*tocsin snapshot show now/);
  // when
  desk.node.ownTroubles = [trouble('no-leader')];
  // then
  const { status: code, text } = await desk.get('/api/v2/alerts');
  expect([code, text]).toEqual([503, expect.stringMatching(/Pages are lost.*snapshot show now/)]);
  expect((await desk.get('/-/healthy')).status).toBe(200);
  expect((await desk.get('/tocsin/v1/status')).json()).toMatchObject({
    ready: false,
    failureTolerance: null,
    troubles: [{ kind: 'no-leader' }],
  });
});

test('a removed member gives its reason to probes, reads, pushes and changes', async () => {
  // given
  const desk = await openDesk();
  desk.node.isReady = false;
  desk.node.ownTroubles = [trouble('removed')];
  // when
  const answers = [
    await desk.get('/-/healthy'),
    await desk.get('/api/v2/alerts'),
    await desk.get('/ping/backup'),
    await desk.post('/api/v2/alerts', [{ labels: { alertname: 'Down' } }]),
    await desk.post('/tocsin/v1/observations', 'a.b 1 -1\n'),
    await desk.post('/api/v2/silences', {}),
  ];
  // then
  for (const { status, text } of answers) {
    expect([status, text]).toEqual([503, expect.stringContaining('Pages are lost. Repair it.')]);
  }
  expect((await desk.get('/tocsin/v1/status')).status).toBe(200);
});
