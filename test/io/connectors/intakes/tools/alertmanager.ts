/** Runs Debian's Alertmanager with one receiver, which is an intake of a node. */

import { expect } from 'vitest';
import { hasTool } from '../../../../support/tools.ts';
import { until, type Daemon } from '../../../../system/blackbox/program.ts';
import { startAlertmanager } from '../../../daemon/http/alertmanager/oracle.ts';

export const hasAlertmanager = hasTool('prometheus-alertmanager');

/**
 * The ways in which Alertmanager can reach an intake. PagerDuty's `service_key` must never be among them: Alertmanager
 * then ignores `url`, and posts to PagerDuty itself.
 */
const CHANNELS = {
  pagerduty: (node: Daemon, key: string) => ({
    url: node.url('/in/pagerduty/v2/enqueue'),
    routing_key: key,
  }),
  opsgenie: (node: Daemon, key: string) => ({ api_url: node.url('/in/opsgenie/'), api_key: key }),
  webhook: (node: Daemon, key: string) => ({ url: node.url(`/in/webhook/${key}`) }),
};

type Labels = Readonly<Record<string, string>>;

function firing(labels: Labels, annotations: Labels): object {
  const endsAt = new Date(Date.now() + 3_600_000).toISOString();
  return { labels, annotations, startsAt: new Date().toISOString(), endsAt };
}

function resolved(labels: Labels): object {
  return { labels, endsAt: new Date().toISOString() };
}

export class Alertmanager {
  readonly #url: string;

  private constructor(address: string) {
    this.#url = `http://${address}`;
  }

  /** `settings` are further keys of the channel. Alerts are grouped by `alertname`. */
  static start(
    channel: keyof typeof CHANNELS,
    to: { readonly node: Daemon; readonly key: string },
    settings: { readonly update_alerts?: true; readonly max_alerts?: number } = {},
  ): Promise<Alertmanager> {
    const configs = [{ ...settings, ...CHANNELS[channel](to.node, to.key) }];
    return Alertmanager.startWith([{ name: 'tocsin', [`${channel}_configs`]: configs }]);
  }

  /** Starts it with these receivers, and routes every alert to the receiver `tocsin`. */
  static async startWith(receivers: readonly object[]): Promise<Alertmanager> {
    const timing = { group_wait: '0s', group_interval: '1s' };
    const route = { receiver: 'tocsin', group_by: ['alertname'], ...timing };
    const address = await startAlertmanager(JSON.stringify({ route, receivers }));
    if (address === null) throw new Error('Alertmanager did not start');
    return new Alertmanager(address);
  }

  /** Fires an alert, and waits until the intake has accepted the notification. */
  fire(labels: Labels, annotations: Labels = {}): Promise<void> {
    return this.#push([firing(labels, annotations)]);
  }

  /** Resolves an alert, and waits until the intake has accepted the notification. */
  resolve(labels: Labels): Promise<void> {
    return this.#push([resolved(labels)]);
  }

  /** Resolves alerts and fires another alert at once, and waits until the intake has accepted the notification. */
  replace(ended: readonly Labels[], labels: Labels): Promise<void> {
    return this.#push([firing(labels, {}), ...ended.map(resolved)]);
  }

  async #push(alerts: readonly object[]): Promise<void> {
    const before = await this.#accepted();
    const generatorURL = 'https://prometheus.example.com/graph';
    const response = await fetch(`${this.#url}/api/v2/alerts`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(alerts.map((alert) => ({ ...alert, generatorURL }))),
    });
    expect(response.status).toBe(200);
    await until(async () => (await this.#accepted()) > before);
  }

  /** Returns the number of notifications that have succeeded. */
  async #accepted(): Promise<number> {
    const metrics = await (await fetch(`${this.#url}/metrics`)).text();
    const sum = (name: string): number =>
      [...metrics.matchAll(new RegExp(`^alertmanager_${name}\\{.*\\} (\\d+)$`, 'gm'))].reduce(
        (total, [, value]) => total + Number(value),
        0,
      );
    return sum('notification_requests_total') - sum('notification_requests_failed_total');
  }
}
