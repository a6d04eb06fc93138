/** The default texts of the notices that say who has acknowledged or reassigned an alert. */

import { expect, onTestFinished, test } from 'vitest';
import { timeZones } from '../../../../src/io/base/lib/time/template-zones.ts';
import { createNotifiers } from '../../../../src/io/connectors/notify/notifiers.ts';
import { integrationAt } from '../../../../src/io/daemon/node/delivery/integrations.ts';
import { entries } from '../../../../src/projections/fold/state/store/table.ts';
import { configOf } from '../../config/reading.ts';
import { openHarness } from '../../daemon/http/harness.ts';

/** The messages are only rendered, and nothing is sent. */
const URL = "'http://127.0.0.1:1/'";

const SOURCE = `route: {receiver: nobody, group_wait: 0s, escalation: ops}
receivers:
  - name: nobody
  - {name: chat, slack_configs: [{api_url: ${URL}, channel: ops, send_acknowledged: true}]}
  - {name: hook, webhook_configs: [{url: ${URL}, send_acknowledged: true}]}
people:
  - {name: omar, ntfy_configs: [{api_url: ${URL}, topic: omar, priority: '5'}]}
  - name: nina
    twilio_configs:
      - {api_url: ${URL}, account_sid: AC${'0'.repeat(32)}, auth_token: s, from: '+15005550100', to: '+15005550101'}
escalations:
  - {name: ops, steps: [{notify: [omar, nina, chat, hook], wait: 1h}]}
  - {name: search, steps: [{notify: [hook], wait: 1h}]}`;

/** Pages everybody, makes one request as gita, and returns the body of each notice by its receiver. */
async function noticesAfter(path: string, more: object): Promise<Record<string, string>> {
  const harness = await openHarness({}, configOf(SOURCE));
  const state = () => harness.node.view().state;
  const notifiers = createNotifiers({ version: '1' }, { clock: harness.clock, zones: timeZones });
  onTestFinished(() => notifiers.close());
  await harness.post('/api/v2/alerts', [{ labels: { alertname: 'HostDown', instance: 'node-1' } }]);
  harness.node.decide(['ntfy', 'twilio', 'slack', 'webhook']);
  const pages = [...entries(state().notifications)].map(([id]) => id);
  harness.node.fold(pages.map((id) => ({ kind: 'attempt', notification: id, try: 1, node: 'n1' })));

  const request = { filter: 'alertname="HostDown"', author: 'gita', ...more };
  expect((await harness.post(`/tocsin/v1/${path}`, request)).status).toBe(200);

  const bodies: Record<string, string> = {};
  for (const [id, notification] of entries(state().notifications)) {
    if (pages.includes(id)) continue;
    const { settings = '', type = '' } = integrationAt(state(), notification.integration) ?? {};
    const messages = await notifiers.byType.get(type)?.render?.({
      id,
      notification,
      settings,
      state,
      try: 1,
      idempotencyKey: id,
      externalUrl: 'http://n1',
      confirm: () => Promise.resolve({ isFresh: () => true }),
    });
    bodies[notification.receiver] = [messages?.[0]?.readable?.text, messages?.[0]?.text].join('\n');
  }
  return bodies;
}

test('a woken person reads who has the alert, in a silent message without a button', async () => {
  const { nina, omar } = await noticesAfter('acks', { comment: 'rebooting' });

  expect(omar).toContain('"title": "[ACKNOWLEDGED] gita has it: HostDown on node-1"');
  expect(omar).toContain('Comment: rebooting');
  expect(omar).toContain('"priority": 2');
  expect(omar).not.toContain('"actions"');
  expect(nina).toMatch(/^ACKNOWLEDGED: gita has it: HostDown on node-1\nTo=/);
});

test('a reassignment names its author and the new policy, and never reads as firing', async () => {
  const { chat, hook, nina, omar } = await noticesAfter('alerts/reassign', { to: 'search' });

  for (const body of [chat, nina, omar]) {
    expect(body).toMatch(/REASSIGNED[\]:] gita reassigned HostDown on node-1 to search/);
    expect(body).not.toMatch(/firing|danger/i);
  }
  expect(omar).toContain('"priority": 2');
  expect(hook).toContain('"notification_reason": "reassigned"');
  expect(hook).toMatch(/"reassignedBy": "gita",\s+"reassignedTo": "search"/);
});
