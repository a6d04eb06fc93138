/**
 * What the real Alertmanager sends for {@link CASES}: recorded when it is installed, else read from
 * a file.
 */

import { expect } from 'vitest';
import { startAlertmanager } from '../../daemon/http/alertmanager/oracle.ts';
import { caseOf, CASES, configWith } from './alertmanager-cases.ts';
import { startSink, type SunkRequest } from './sink.ts';

/** One notification that each integration got. */
export interface RecordedNotification {
  /** The body of a webhook, which has the data of the notification. */
  readonly webhook: string;
  /** By the name of the case, in the order in which they were sent. */
  readonly requests: Readonly<Record<string, readonly SunkRequest[]>>;
}

export const EXTERNAL_URL = 'http://alerts.example.com/x';

const COMMON = { alertname: 'HighCpu', team: 'web', severity: 'critical' };
const FIRST = {
  labels: { ...COMMON, instance: 'web-1:9100', path: '<a&b>' },
  annotations: { summary: 'Load é > 5\nnow 👍', description: 'x "y" \\ \'z\'' },
  generatorURL: 'http://prometheus.example.com/graph?g0.expr=up%3D0&g0.tab=1',
};
const SECOND = {
  labels: { ...COMMON, instance: 'db-1:9100' },
  annotations: { summary: 'Load é > 5\nnow 👍' },
  generatorURL: 'http://prometheus.example.com/b',
};

/**
 * Alertmanager notifies at once of alerts that began long ago; all alerts of one push must be in
 * one notification.
 */
const FIRING = { startsAt: '2099-03-29T00:58:07.123Z', endsAt: '2099-04-01T00:00:00Z' };
const RESOLVED = { startsAt: '2026-03-29T00:58:07.12Z', endsAt: '2026-03-29T03:08:37Z' };

const PUSHES = [
  [
    { ...FIRST, ...FIRING },
    { ...SECOND, ...FIRING },
  ],
  [{ ...SECOND, ...RESOLVED }],
  [{ ...FIRST, ...RESOLVED }],
];

/** Null where Alertmanager is not installed. */
export async function recordAlertmanager(): Promise<readonly RecordedNotification[] | null> {
  const { requests, proxyUrl } = await startSink();
  const flags = [`--web.external-url=${EXTERNAL_URL}/`, '--web.route-prefix=/'];
  const config = configWith(CASES, proxyUrl);
  const address = await startAlertmanager(config, 'alertmanager-later', flags);
  if (address === null) return null;
  const recorded: RecordedNotification[] = [];
  for (const alerts of PUSHES) {
    requests.length = 0;
    const pushed = await fetch(`http://${address}/api/v2/alerts`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(alerts),
    });
    if (!pushed.ok) throw new Error(await pushed.text());
    // A notification may take several requests, so only Alertmanager knows when it has ended.
    await expect
      .poll(() => attemptsEnded(address), { interval: 200 })
      .toBe(CASES.length * (recorded.length + 1));
    const names = new Set(requests.map(({ headers }) => caseOf(headers)));
    expect(CASES.filter(({ name }) => !names.has(name))).toEqual([]);
    recorded.push(notificationOf(requests));
  }
  return recorded;
}

async function attemptsEnded(address: string): Promise<number> {
  const text = await (await fetch(`http://${address}/metrics`)).text();
  const counts = text.matchAll(/^alertmanager_notification_latency_seconds_count\S* (\d+)$/gm);
  return [...counts].reduce((sum, [, count]) => sum + Number(count), 0);
}

function notificationOf(sunk: readonly SunkRequest[]): RecordedNotification {
  const requests: Record<string, SunkRequest[]> = {};
  for (const { headers, ...request } of sunk) {
    const { 'x-case': _, ...others } = headers;
    (requests[caseOf(headers)] ??= []).push({ ...request, headers: others });
  }
  const webhook = requests['webhook: defaults']?.[0]?.body;
  if (webhook === undefined) throw new Error('there is no webhook');
  return { webhook, requests };
}
