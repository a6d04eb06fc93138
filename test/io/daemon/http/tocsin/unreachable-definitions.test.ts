/** The API warns when a saved person or schedule would leave messages without a channel. */

import { expect, test } from 'vitest';
import { configOf } from '../../../config/reading.ts';
import { openHarness } from '../harness.ts';

const URL = 'http://127.0.0.1:1/';
const rotations = [{ people: ['ana'], start: '2026-01-05T09:00', shift: '1w' }];

async function open() {
  const harness = await openHarness();
  const file = `route: {receiver: desk}
receivers: [{name: desk, pagerduty_configs: [{routing_key: k, url: '${URL}'}]}]`;
  harness.node.fold([
    {
      kind: 'config',
      origin: 'tocsin.yml',
      source: file,
      externalUrl: null,
      config: configOf(file),
    },
  ]);
  return async (path: string, definition: object) => {
    const body = JSON.stringify(definition);
    const saved = await harness.request(`/tocsin/v1/definitions/${path}`, { method: 'PUT', body });
    expect(saved.status).toBeLessThan(300);
    return saved.text;
  };
}

test.for(['ana', 'duty'])(
  'a person loses the last channel for quiet messages, and a policy of low urgency names %s',
  async (name) => {
    const put = await open();
    const urgent = { url: URL, urgency: 'high' };
    expect(await put('people/ana', { webhook_configs: [urgent] })).not.toContain('quiet');
    await put('schedules/duty', { rotations });
    await put('escalations/can-wait', { urgency: 'low', steps: [{ notify: [name] }] });
    expect(await put('people/ana', { webhook_configs: [{ url: URL }] })).not.toContain('quiet');
    expect(await put('people/ana', { webhook_configs: [urgent] })).toMatch(/can-wait.*quiet/);
  },
);

test('a schedule announces its shifts to a receiver that takes no notices', async () => {
  const put = await open();
  await put('people/ana', { webhook_configs: [{ url: URL }] });
  expect(await put('schedules/duty', { rotations, announce: { receiver: 'desk' } })).toContain(
    'gets no shift notice',
  );
});
