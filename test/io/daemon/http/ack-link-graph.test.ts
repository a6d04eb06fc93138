/** The graph on the page of an acknowledgement link, and what the holder of a link can read through it. */

import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import { ackUrlOf } from '../../../../src/io/base/lib/ack-links.ts';
import { entries } from '../../../../src/projections/fold/state/store/table.ts';
import { configOf } from '../../replay/incident.ts';
import { NOON, openHarness } from './harness.ts';

const MINUTE = 60_000;
const HOUR = 3_600_000;
const FILE = `
global: {resolve_timeout: 100h}
route: {receiver: team, escalation: ops, group_by: [alertname], group_wait: 0s}
receivers: [{name: team}]
people: [{name: ana, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}]
schedules: [{name: duty, location: Asia/Tokyo, rotations: [{people: [ana], start: 2020-01-06T09:00, shift: 1w}]}]
escalations: [{name: ops, steps: [{notify: [duty], wait: 1h}]}]
checks:
  - {name: Hot, series: 'cpu.*', above: 90}
  - {name: Rich, series: 'salary.*', above: 90}
`;

/** Hot fires for cpu.a, Rich for salary.ben, and a sender has pushed an alert that names a series. */
async function paged() {
  const harness = await openHarness({}, configOf(FILE));
  const { node } = harness;
  const observe = (name: string) =>
    node.fold([
      {
        kind: 'observe',
        source: 'carbon',
        names: [name],
        ids: Int32Array.of(-1),
        values: Float64Array.of(95),
      },
    ]);
  node.fold([{ kind: 'linkKey', key: 'the key' }]);
  observe('cpu.a');
  observe('salary.ben');
  await harness.post('/api/v2/alerts', [{ labels: { alertname: 'Pushed', series: 'salary.ben' } }]);
  node.decide();
  const asked: Record<string, string>[] = [];
  harness.askHistory = ({ url }) => {
    asked.push(Object.fromEntries(new URL(url, 'http://history').searchParams));
    const { body } = Response.json({ at: [NOON], min: [95], max: [95], last: [95] });
    return Promise.resolve({ ok: true, status: 200, headers: {}, body: body! });
  };
  const fingerprintOf = (text: string) =>
    [...entries(node.view().state.alerts)].find(([, { labels }]) => labels.includes(text))![0];
  const { state } = node.view();
  const linkOf = (name: string) => {
    const [id, row] = [...entries(state.notifications)].find(
      ([, { firing, receiver }]) => receiver === 'ana' && firing.includes(fingerprintOf(name)),
    )!;
    return ackUrlOf(state, '', id, row)!;
  };
  const image = `${linkOf('Hot')}?graph=${fingerprintOf('Hot')}`;
  return { harness, asked, fingerprintOf, image, linkOf, observe };
}

it('puts the image below the button, and reads no history for the page or for an answer', async () => {
  const { asked, fingerprintOf, harness, linkOf } = await paged();

  const page = await harness.get(linkOf('Hot'));
  const answered = await harness.request(linkOf('Hot'), { method: 'POST' });

  const [above, below] = page.text.split('Acknowledge as ana');
  expect(above).not.toContain('<img');
  expect(below).toContain(`<img src="?graph=${fingerprintOf('Hot')}" height="270"`);
  expect(page.headers.get('content-security-policy')).toContain("img-src 'self'");
  expect([answered.status, asked]).toEqual([200, []]);
});

it("draws the alert's series in the reader's zone, under a policy that allows only its style", async () => {
  const { harness, image } = await paged();

  const { headers, status, text } = await harness.get(image);

  expect(status).toBe(200);
  for (const part of ['>cpu.a<', '>breach above 90<', 'Asia/Tokyo']) expect(text).toContain(part);
  const style = /<style>(.*)<\/style>/s.exec(text)![1]!;
  const hash = createHash('sha256').update(style).digest('base64');
  expect(Object.fromEntries(headers)).toMatchObject({
    'content-type': 'image/svg+xml; charset=utf-8',
    'cache-control': 'no-store',
    'x-content-type-options': 'nosniff',
    'content-security-policy': `default-src 'none'; style-src 'sha256-${hash}'; frame-ancestors 'none'; sandbox`,
  });
});

it('takes no series and no range from the request', async () => {
  const { asked, harness, image } = await paged();

  await harness.get(`${image}&series=salary.ben&id=1&from=2020-01-01T00:00:00Z&step=1ms`);

  const from = new Date(NOON - 15 * MINUTE).toISOString();
  expect(asked).toEqual([{ series: 'cpu.a', id: '0', reused: '0', from, step: '3s' }]);
});

it('reads nothing for an alert of another message, a later alert, or a pushed alert', async () => {
  const { asked, fingerprintOf, harness, linkOf, observe } = await paged();
  observe('cpu.later');

  for (const [link, alert] of [
    ['Hot', 'Rich'],
    ['Hot', 'cpu.later'],
    ['Pushed', 'Pushed'],
  ] as const) {
    const { text } = await harness.get(`${linkOf(link)}?graph=${fingerprintOf(alert)}`);
    expect(text).toContain('This link has no readings to show.');
  }

  expect(asked).toEqual([]);
  expect((await harness.get(linkOf('Pushed'))).text).not.toContain('<img');
});

it('refuses a mistyped link and an expired link, as the page does', async () => {
  const { asked, harness, image } = await paged();
  const mistyped = image.replace(/.(?=.{4}\?)/, (letter) => (letter === 'a' ? 'b' : 'a'));

  expect((await harness.get(mistyped)).status).toBe(404);
  harness.clock.advance(25 * HOUR);
  expect((await harness.get(image)).status).toBe(410);
  expect(asked).toEqual([]);
});

it('shows a notice while the queue of plots is full', async () => {
  const { harness, image } = await paged();
  harness.askHistory = () => Promise.resolve({ ok: false, status: 429, message: 'busy' });

  const { status, text } = await harness.get(image);

  expect([status, text]).toEqual([200, expect.stringContaining('The graph is not available now.')]);
});
