/** Debian's Alertmanager notifies an intake of a real node, as it would notify PagerDuty, Opsgenie or a webhook. */

import { describe, expect, it } from 'vitest';
import { Alertmanager, hasAlertmanager } from './alertmanager.ts';
import { acknowledgeAll, acknowledgers, firingAlerts, KEYS, teamWithNode } from './team.ts';

const key = KEYS.alertmanager;
const WEB_1 = { alertname: 'HostDown', host: 'web-1', severity: 'warning' };
const WEB_2 = { ...WEB_1, host: 'web-2' };
const ABOUT = { summary: 'No answer to ping' };

describe.runIf(hasAlertmanager)('Alertmanager', () => {
  it.for([
    // Without a setting, Alertmanager gives PagerDuty the severity `error`, whatever the labels say.
    ['pagerduty_configs', 'pagerduty', {}, 'error'],
    ['opsgenie_configs', 'opsgenie', {}, 'warning'],
    ['opsgenie_configs and update_alerts', 'opsgenie', { update_alerts: true }, 'warning'],
  ] as const)(
    'with %s has one alert for a group, which pages for a second host, and stays open until the whole group has resolved',
    async ([, channel, settings, severity]) => {
      const { team, node } = await teamWithNode();
      const alertmanager = await Alertmanager.start(channel, { node, key }, settings);

      await alertmanager.fire(WEB_1, ABOUT);
      const [first] = await firingAlerts(node);
      expect(first).toMatchObject({
        labels: { intake: 'alertmanager', severity },
        annotations: { summary: expect.stringMatching(/^\[FIRING:1\] HostDown .*web-1/) },
      });
      await team.sms(1);

      await alertmanager.fire(WEB_2, ABOUT);
      expect(await firingAlerts(node)).toMatchObject([
        { labels: first?.labels, annotations: { summary: expect.stringContaining('[FIRING:2]') } },
      ]);

      await team.sms(2);

      await alertmanager.resolve(WEB_1);
      expect(await firingAlerts(node)).toHaveLength(1);

      await alertmanager.resolve(WEB_2);
      expect(await firingAlerts(node)).toEqual([]);
      expect(await team.sms(3)).toEqual([
        expect.stringMatching(/^FIRING .*HostDown/),
        expect.stringMatching(/^FIRING .*HostDown.*web-2/),
        expect.stringMatching(/^RESOLVED /),
      ]);
    },
  );

  it.for(['pagerduty', 'opsgenie'] as const)(
    'with %s_configs pages for a host that fails just as the acknowledged hosts recover',
    async (channel) => {
      const { team, node } = await teamWithNode();
      const alertmanager = await Alertmanager.start(channel, { node, key });
      for (const host of ['web-1', 'web-2', 'web-3']) await alertmanager.fire({ ...WEB_1, host });
      await expect.poll(async () => (await team.sms(1)).at(-1)).toContain('web-3');
      await acknowledgeAll(node);

      await alertmanager.resolve({ ...WEB_1, host: 'web-3' });
      expect(await acknowledgers(node)).toEqual(['ana']);

      await alertmanager.replace([WEB_1, WEB_2], { ...WEB_1, host: 'db-1' });
      expect(await acknowledgers(node)).toEqual([]);
      await expect.poll(async () => (await team.sms(1)).at(-1)).toMatch(/^FIRING .*db-1/);
    },
  );

  it('with webhook_configs has one alert for each of its alerts, and a second host pages too', async () => {
    const { team, node } = await teamWithNode();
    const alertmanager = await Alertmanager.start('webhook', { node, key });

    await alertmanager.fire(WEB_1, ABOUT);
    expect(await firingAlerts(node)).toMatchObject([
      {
        labels: { ...WEB_1, intake: 'alertmanager' },
        annotations: { ...ABOUT, url: 'https://prometheus.example.com/graph' },
      },
    ]);
    await team.sms(1);

    await alertmanager.fire(WEB_2, ABOUT);
    await team.sms(2);

    await alertmanager.resolve(WEB_1);
    expect(await firingAlerts(node)).toMatchObject([{ labels: WEB_2 }]);
    await team.sms(3);

    await alertmanager.resolve(WEB_2);
    expect(await firingAlerts(node)).toEqual([]);
    expect(await team.sms(4)).toEqual([
      expect.stringMatching(/^FIRING HostDown on web-1 .*No answer to ping/),
      expect.stringMatching(/^FIRING \(2\) HostDown on web-2 .*No answer to ping/),
      expect.stringMatching(/^UPDATE HostDown on web-1 .*is resolved/),
      expect.stringMatching(/^RESOLVED HostDown on web-2/),
    ]);
  });

  it('with max_alerts closes no alert that it leaves out of a webhook', async () => {
    const { node } = await teamWithNode();
    const alertmanager = await Alertmanager.start('webhook', { node, key }, { max_alerts: 1 });
    await alertmanager.fire(WEB_2);

    // Alertmanager sorts by labels, so the next two webhooks have only web-1. The last has the status `resolved`.
    await alertmanager.fire(WEB_1);
    await alertmanager.resolve(WEB_1);

    expect(await firingAlerts(node)).toMatchObject([{ labels: WEB_2 }]);
  });
});
