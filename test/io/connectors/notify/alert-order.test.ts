/** The order of the alerts in a message, and the links of those that checks raise. */

import { describe, expect, it } from 'vitest';
import { timeZones } from '../../../../src/io/base/lib/time/template-zones.ts';
import { previewMessage } from '../../../../src/io/connectors/notify/message-preview.ts';
import { createNotifiers } from '../../../../src/io/connectors/notify/notifiers.ts';
import { withSortedAlerts } from '../../../../src/io/connectors/notify/template-data.ts';
import type { NotifiedAlert } from '../../../../src/projections/fold/state/state.ts';
import { runToCompletion } from '../../../../src/projections/fold/state/store/interruptible.ts';
import { entries } from '../../../../src/projections/fold/state/store/table.ts';
import { patientClock as clock } from '../../../support/patient-clock.ts';
import { Scenario } from '../../../support/scenario.ts';
import { configOf } from '../../config/reading.ts';
import { alert, notification } from './notifications.ts';
import { sendThrough } from './send-through.ts';

async function sent(keys: string, alerts: readonly NotifiedAlert[], externalUrl = 'http://t') {
  const item = `{${keys}, url: 'http://hooks.example/'}`;
  const delivery = { notification: notification({ alerts }), externalUrl };
  const { requests } = await sendThrough(
    'webhook',
    item,
    () => ({ status: 200, body: '' }),
    delivery,
  );
  return JSON.parse(requests[0]?.body ?? '') as unknown;
}

describe('the alerts of a message', () => {
  const decided = [
    alert({ host: 'c' }),
    alert({ host: 'd' }),
    alert({ host: 'b' }),
    alert({ host: 'a' }, { resolved: true }),
  ];

  it('are ordered by job, instance, number of labels, names and values', () => {
    const ordered = [
      { job: 'a', instance: 'z', x: '1' },
      { job: 'a' },
      { job: 'b', instance: 'a:10' },
      { job: 'b', instance: 'a:9' },
      { instance: 'a', x: '1', y: '1' },
      { z: 'Z' },
      { z: 'a' },
      { z: '\uFFFD' },
      { z: '🔥' },
      { a: '1' },
      { a: '1', c: '1' },
      { a: '1', b: '1' },
      { a: '2', c: '1' },
    ].map((labels) => alert(labels));
    for (const alerts of [ordered, ordered.toReversed()]) {
      expect(runToCompletion(withSortedAlerts(notification({ alerts }))).alerts).toEqual(ordered);
    }
  });

  it('have that order in templates, whether they fire or not', async () => {
    const payload = `payload: {text: '{{ range .Alerts }}{{ .Labels.host }}{{ end }}'}`;
    expect(await sent(payload, decided)).toEqual({ text: 'abcd' });
  });

  it('are sorted before max_alerts takes the first', async () => {
    expect(await sent('max_alerts: 2', decided)).toMatchObject({
      alerts: [{ labels: { host: 'a' } }, { labels: { host: 'b' } }],
      truncatedAlerts: 2,
    });
  });

  it('have that order in a preview', async () => {
    const config = configOf(`
route: {receiver: team, group_wait: 10s}
receivers: [{name: team, webhook_configs: [{url: 'http://hooks.example/'}]}]
`);
    const scenario = new Scenario({ config });
    for (const host of 'cadb') scenario.push({ alertname: 'Down', host }).wait('1s');
    const { state } = scenario.wait('10s');
    const [[id = ''] = []] = entries(state.notifications);
    const notifiers = createNotifiers({ version: '1' }, { clock, zones: timeZones }).byType;
    const options = { id, clusterId: 'c', externalUrl: '' };
    const preview = await previewMessage(options, { state, notifiers });
    expect(preview?.messages[0]?.text.match(/(?<="host": ")./g)?.join('')).toBe('abcd');
  });

  it('are sorted in steps when they are many', () => {
    const alerts = Array.from({ length: 20_000 }, (_, i) => alert({ host: `h${i % 977}-${i}` }));
    expect([...withSortedAlerts(notification({ alerts }))].length).toBeGreaterThan(10);
  });
});

describe('the generatorURL', () => {
  const alerts = [
    alert({ host: 'a' }, { value: 0, fingerprint: '00000000000000aa' }),
    alert({ host: 'b' }, { generatorUrl: 'http://prometheus/graph' }),
    alert({ host: 'c' }),
  ];
  const links = ['https://ops.example/tocsin/#/alerts/00000000000000aa', 'http://prometheus/graph'];

  it.each(['https://ops.example/tocsin', 'https://ops.example/tocsin/'])(
    'of a check opens its alert under %s, and a pushed one stays',
    async (externalUrl) => {
      expect(await sent('max_alerts: 0', alerts, externalUrl)).toMatchObject({
        alerts: [...links, ''].map((generatorURL) => ({ generatorURL })),
      });
      const payload = `payload: {text: '{{ range .Alerts }}{{ .GeneratorURL }},{{ end }}'}`;
      expect(await sent(payload, alerts, externalUrl)).toEqual({ text: `${links.join()},,` });
    },
  );
});
