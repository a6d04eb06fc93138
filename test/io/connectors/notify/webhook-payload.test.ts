import { describe, expect, it } from 'vitest';
import { withSender, withVia } from '../../../../src/commands/input/senders.ts';
import { alertLink } from '../../../../src/io/base/lib/alert-link.ts';
import { templateData } from '../../../../src/io/connectors/notify/template-data.ts';
import { webhookPayload } from '../../../../src/io/connectors/notify/webhook/payload.ts';
import type { Notification } from '../../../../src/projections/fold/state/state.ts';
import { runToCompletion } from '../../../../src/projections/fold/state/store/interruptible.ts';
import { alert, notification, STARTED } from './notifications.ts';

function payload(others: Partial<Notification>, alertsMax = 0) {
  const sent = notification(others);
  const data = templateData(sent, 'http://tocsin.example.com');
  const text = runToCompletion(webhookPayload(sent, data, alertsMax)).toString();
  return JSON.parse(text) as Record<string, unknown> & {
    readonly alerts: readonly Record<string, unknown>[];
  };
}

describe('the body of a webhook', () => {
  it('of a large group is complete, and is held outside the heap', () => {
    const annotations = ['text', '€<'.repeat(5_000)];
    const alerts = Array.from({ length: 10 }, (_, i) => alert({ host: `h${i}` }, { annotations }));
    const sent = notification({ alerts });
    expect(Buffer.isBuffer(runToCompletion(webhookPayload(sent, templateData(sent, ''), 0)))).toBe(
      true,
    );
    expect(payload({ alerts }).alerts).toMatchObject(
      alerts.map((_, i) => ({ labels: { host: `h${i}` }, annotations: { text: annotations[1] } })),
    );
  });

  it("links a shard's alert to the notifying cluster, and leaves the link of a pushed alert", () => {
    const fingerprint = 'fedcba9876543210';
    const urls = [alertLink('http://shard', fingerprint), 'http://prometheus/graph'].map((url) =>
      withSender(withVia(url, 'cluster'), 'a'),
    );
    const alerts = urls.map((generatorUrl) => alert({}, { fingerprint, generatorUrl }));
    expect(payload({ alerts }).alerts.map((each) => each['generatorURL'])).toEqual([
      `http://tocsin.example.com/#/alerts/${fingerprint}`,
      urls[1],
    ]);
  });

  it('is what Alertmanager sends, key by key', () => {
    const annotations = ['summary', 'CPU of web'];
    const a = alert(
      { alertname: 'HighCpu', host: 'a', team: 'web' },
      { annotations, generatorUrl: 'http://g' },
    );
    const b = alert(
      { alertname: 'HighCpu', host: 'b', team: 'web' },
      { annotations, resolved: true, endsAt: STARTED + 60_000, fingerprint: 'fedcba9876543210' },
    );
    expect(payload({ alerts: [a, b], reason: 'new alerts added' })).toEqual({
      receiver: 'team-web',
      status: 'firing',
      alerts: [
        {
          status: 'firing',
          labels: { alertname: 'HighCpu', host: 'a', team: 'web' },
          annotations: { summary: 'CPU of web' },
          startsAt: '2024-01-02T03:04:05.006Z',
          endsAt: '0001-01-01T00:00:00Z',
          generatorURL: 'http://g',
          fingerprint: '0123456789abcdef',
        },
        {
          status: 'resolved',
          labels: { alertname: 'HighCpu', host: 'b', team: 'web' },
          annotations: { summary: 'CPU of web' },
          startsAt: '2024-01-02T03:04:05.006Z',
          endsAt: '2024-01-02T03:05:05.006Z',
          generatorURL: '',
          fingerprint: 'fedcba9876543210',
        },
      ],
      notification_reason: 'new alerts added',
      groupLabels: { alertname: 'HighCpu' },
      commonLabels: { alertname: 'HighCpu', team: 'web' },
      commonAnnotations: { summary: 'CPU of web' },
      routeLabels: {},
      externalURL: 'http://tocsin.example.com',
      version: '4',
      groupKey: '{}:{alertname="HighCpu"}',
      truncatedAlerts: 0,
    });
  });

  it('is resolved only when all its alerts are', () => {
    const gone = alert({ host: 'a' }, { resolved: true, endsAt: STARTED });
    expect(payload({ alerts: [gone] })['status']).toBe('resolved');
    expect(payload({ alerts: [gone, alert({ host: 'b' })] })['status']).toBe('firing');
  });

  it('does not show the end of a firing alert, which is only an assumption of its sender', () => {
    const [sent] = payload({ alerts: [alert({}, { endsAt: STARTED + 300_000 })] }).alerts;
    expect(sent?.['endsAt']).toBe('0001-01-01T00:00:00Z');
  });

  it('contains at most max_alerts alerts, and counts the others', () => {
    const alerts = ['a', 'b', 'c'].map((host) => alert({ host, team: host === 'c' ? 'x' : 'web' }));
    const sent = payload({ alerts }, 2);
    expect(sent.alerts).toHaveLength(2);
    expect(sent).toMatchObject({ truncatedAlerts: 1, commonLabels: { team: 'web' } });
  });

  it('renders the texts of Tocsin checks, and leaves those of a pushed alert unchanged', () => {
    const annotations = ['summary', '{{ $labels.host }} is at {{ $value }}'];
    const labels = { host: 'a' };
    const [own, pushed] = payload({
      alerts: [alert(labels, { annotations, value: 97.5 }), alert(labels, { annotations })],
    }).alerts;
    expect(own?.['annotations']).toEqual({ summary: 'a is at 97.5' });
    expect(pushed?.['annotations']).toEqual({ summary: '{{ $labels.host }} is at {{ $value }}' });
  });

  it('quotes the receiver as Alertmanager does', () => {
    expect(payload({ receiver: 'team.web (1)' })['receiver']).toBe('team\\.web \\(1\\)');
  });

  it('treats a label called __proto__ like any other', () => {
    const [sent] = payload({ alerts: [alert(Object.fromEntries([['__proto__', 'x']]))] }).alerts;
    expect(Object.entries(sent?.['labels'] ?? {})).toEqual([['__proto__', 'x']]);
  });
});
