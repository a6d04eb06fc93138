/** The channels whose default text is no summary carry the newest note too, and who has reassigned the alert. */

import { expect, onTestFinished, test } from 'vitest';
import { timeZones } from '../../../../src/io/base/lib/time/template-zones.ts';
import { createNotifiers } from '../../../../src/io/connectors/notify/notifiers.ts';
import { integrationAt } from '../../../../src/io/daemon/node/delivery/integrations.ts';
import { entries } from '../../../../src/projections/fold/state/store/table.ts';
import { configOf } from '../../config/reading.ts';
import { openHarness } from '../../daemon/http/harness.ts';

/** The messages are only rendered, and nothing is sent. */
const URL = "'http://127.0.0.1:1/'";
const NOTE = 'lag of {{ 5 }} [s]';

const SOURCE = `route: {receiver: nobody, group_wait: 0s, escalation: ops}
receivers:
  - name: nobody
  - name: tools
    webhook_configs:
      - url: ${URL}
      - url: ${URL}
        payload: {text: '{{ .Tocsin.ReassignedBy }}, {{ .Tocsin.Note.Text }}'}
    pagerduty_configs: [{url: ${URL}, routing_key: secret}]
    opsgenie_configs: [{api_url: ${URL}, api_key: secret}]
    victorops_configs: [{api_url: ${URL}, api_key: secret, routing_key: r}]
    incidentio_configs: [{url: ${URL}, alert_source_token: secret}]
people: [{name: ana, webhook_configs: [{url: ${URL}}]}]
escalations:
  - {name: ops, steps: [{notify: [ana], wait: 1h}]}
  - {name: db, steps: [{notify: [tools], wait: 1h}]}`;

test('the page after a reassignment has the comment and its author on each channel', async () => {
  const config = configOf(SOURCE);
  const types = config.receivers.flatMap(({ integrations }) =>
    integrations.map((each) => each.type),
  );
  const harness = await openHarness({}, config);
  const state = () => harness.node.view().state;
  const notifiers = createNotifiers({ version: '1' }, { clock: harness.clock, zones: timeZones });
  onTestFinished(() => notifiers.close());
  await harness.post('/api/v2/alerts', [{ labels: { alertname: 'Slow' } }]);
  harness.node.decide(types);

  const request = { filter: 'alertname="Slow"', to: 'db', author: 'ben', comment: NOTE };
  expect((await harness.post('/tocsin/v1/alerts/reassign', request)).status).toBe(200);
  harness.node.decide(types);

  const bodies: Record<string, string> = {};
  for (const [id, notification] of entries(state().notifications)) {
    if (notification.receiver !== 'tools') continue;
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
    bodies[notification.integration] = JSON.stringify(JSON.parse(messages?.[0]?.text ?? ''));
  }
  const inWords = `ben has reassigned this to you.\\nNote from ben: ${NOTE}\\n`;
  const inJson = `"reassignedBy":"ben","note":{"text":"${NOTE}","author":"ben"}`;
  expect(bodies).toEqual({
    'tools/webhook[0]': expect.stringContaining(inJson),
    'tools/webhook[1]': expect.stringContaining(`"text":"ben, ${NOTE}"`),
    'tools/incidentio[0]': expect.stringContaining(inJson),
    'tools/opsgenie[0]': expect.stringContaining(inWords),
    'tools/victorops[0]': expect.stringContaining(inWords),
    'tools/pagerduty[0]': expect.stringContaining(`"note":"ben: ${NOTE}"`),
  });
});
