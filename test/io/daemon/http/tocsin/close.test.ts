/** A person closes the alerts of intakes, and pages by hand, over HTTP. */

import { expect, test } from 'vitest';
import { fingerprint } from '../../../../../src/commands/labels.ts';
import { CLOSED_MAX } from '../../../../../src/io/service/actions/close.ts';
import type { AlertDetails } from '../../../../../src/io/service/api/alert-details.ts';
import type { CloseAnswer } from '../../../../../src/io/service/api/pages.ts';
import type { ApiHarness } from '../harness.ts';
import { harnessWithIntakes, event, KEY } from './intake-harness.ts';

const CLOSE = '/tocsin/v1/alerts/close';
const PUSHED = fingerprint(['alertname', 'Pushed']);

async function withThreeKinds(): Promise<ApiHarness> {
  const harness = await harnessWithIntakes();
  harness.node.fold([event('trigger', '4711')]);
  await harness.post('/api/v2/alerts', [{ labels: { alertname: 'Pushed' } }]);
  await harness.post('/tocsin/v1/pages', { to: 'ana', summary: 'help', author: 'ben' });
  return harness;
}

const firing = async (harness: ApiHarness) =>
  (await harness.get('/tocsin/v1/alerts/details')).json() as readonly AlertDetails[];

test('closes what the details call closable, and says which alerts go on firing', async () => {
  const harness = await withThreeKinds();
  const closable = (await firing(harness)).filter(({ canClose }) => canClose);
  expect(new Set(closable.map(({ intake }) => intake))).toEqual(new Set(['zabbix', undefined]));

  const answer = await harness.post(CLOSE, { filter: '{alertname=~".+"}', author: 'ana' });

  expect(answer.json()).toEqual({
    closed: closable.map((each) => each.fingerprint),
    notClosed: [{ fingerprint: PUSHED, reason: expect.stringContaining('its sender resolves it') }],
    notClosedCount: 1,
  });
  expect(await firing(harness)).toMatchObject([{ fingerprint: PUSHED }]);
  const { events } = (await harness.get('/tocsin/v1/audit')).json() as { events: unknown[] };
  expect(events).toContainEqual(
    expect.objectContaining({ action: 'closeAlert', createdBy: 'ana' }),
  );
});

test('says why it closes nothing', async () => {
  const harness = await withThreeKinds();
  for (const [body, status, text] of [
    [{ alerts: [PUSHED], author: 'ana' }, 409, 'acknowledge or silence the alert'],
    [{ alerts: ['0'.repeat(16)], author: 'ana' }, 404, 'is firing'],
    [{ filter: '{intake="zabbix"}' }, 400, 'author is required'],
    [{ filter: '{}', author: 'ana' }, 400, 'no matcher'],
    [{ author: 'ana' }, 400, 'exactly one'],
  ] as const)
    expect(await harness.post(CLOSE, body)).toMatchObject({
      status,
      text: expect.stringContaining(text),
    });
  expect(await firing(harness)).toHaveLength(3);
});

test('closes more alerts than one entry holds, but nothing of a request beyond the limit', async () => {
  const harness = await harnessWithIntakes(`{name: zabbix, key: ${KEY}, max_open: 20000}`);
  const ids = Array.from({ length: CLOSED_MAX + 1 }, (_, i) => String(i));
  harness.node.fold([
    { ...event('trigger', ''), events: ids.flatMap((id) => event('trigger', id).events) },
  ]);

  const all = await harness.post(CLOSE, { filter: '{intake="zabbix"}', author: 'ana' });
  const some = await harness.post(CLOSE, { filter: '{intake_id=~"..."}', author: 'ana' });

  expect(all).toMatchObject({ status: 400, text: expect.stringContaining('add a matcher') });
  expect((some.json() as CloseAnswer).closed).toHaveLength(900);
  const intake = await harness.get('/tocsin/v1/intakes/zabbix');
  expect(intake.json()).toMatchObject({ status: { open: ids.length - 900 } });
});
