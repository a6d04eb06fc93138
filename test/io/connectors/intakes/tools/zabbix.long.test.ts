/** Zabbix's own scripts for Opsgenie and PagerDuty report the life of a problem to a real node. */

import { describe, expect, it } from 'vitest';
import { intakeOf } from './manual-blocks.ts';
import { acknowledgers, firingAlerts, KEYS, teamWithNode } from './team.ts';
import { sendFromZabbix, ZABBIX_URL } from './zabbix.ts';

const EVENT_URL = `${ZABBIX_URL}/tr_events.php?triggerid=22391&eventid=4711`;
const SUMMARY = 'Problem: MySQL: Service is down';
/** A page says what is wrong, and where, although Zabbix's subject does not name the host. */
const PAGE = /^FIRING .*MySQL: Service is down.*db-1/;

describe("Zabbix's script for Opsgenie", () => {
  it('opens an alert, acknowledges it, comments on it, withdraws the acknowledgement, and closes it', async () => {
    const { team, node } = await teamWithNode();
    const to = { node, key: KEYS.zabbix };

    expect(await sendFromZabbix('Opsgenie', to, 'problem')).toContain(
      '"__zbx_ops_issuekey":"4711"',
    );
    const opened = await firingAlerts(node);
    expect(opened.map(({ labels }) => labels)).toEqual([
      {
        alertname: 'zabbix',
        intake: 'zabbix',
        intake_id: '4711',
        priority: 'P2',
        severity: 'error',
        tags: 'class:database,scope:availability',
      },
    ]);
    expect(opened[0]?.annotations).toMatchObject({
      summary: SUMMARY,
      description: expect.stringContaining('Host: db-1'),
      source: 'Zabbix',
      url: EVENT_URL,
    });
    expect(opened[0]?.generatorURL).toBe(EVENT_URL);
    expect(await team.sms(1)).toEqual([expect.stringMatching(PAGE)]);

    await sendFromZabbix('Opsgenie', to, 'acknowledgement');
    expect(await acknowledgers(node)).toEqual(['Mia Chen (mia)']);

    await sendFromZabbix('Opsgenie', to, 'comment');
    expect(await acknowledgers(node)).toEqual(['Mia Chen (mia)']);
    expect((await firingAlerts(node))[0]?.annotations).toEqual(opened[0]?.annotations);

    await sendFromZabbix('Opsgenie', to, 'unacknowledgement');
    expect(await acknowledgers(node)).toEqual([]);

    await sendFromZabbix('Opsgenie', to, 'recovery');
    expect(await firingAlerts(node)).toEqual([]);
    await expect.poll(async () => (await team.sms(2)).at(-1)).toMatch(/^RESOLVED /);
  });

  it('gives the six severities of Zabbix the severities that the manual names', async () => {
    const { node } = await teamWithNode();

    // From Not classified to Disaster.
    for (const level of [0, 1, 2, 3, 4, 5]) {
      const macros = { '{EVENT.ID}': `10${level}`, '{EVENT.NSEVERITY}': `${level}` };
      await sendFromZabbix('Opsgenie', { node, key: KEYS.zabbix }, 'problem', macros);
    }

    const alerts = await firingAlerts(node);
    expect(
      alerts.map(({ labels }) => `${labels['intake_id']} ${labels['severity']}`).toSorted(),
    ).toEqual(['100 info', '101 info', '102 info', '103 warning', '104 error', '105 critical']);
  });
});

describe("Zabbix's script for PagerDuty", () => {
  it('opens an alert, acknowledges it, and closes it; a comment alone fails in the script', async () => {
    const { team, node } = await teamWithNode();
    const to = { node, key: KEYS.zabbix };

    expect(await sendFromZabbix('PagerDuty', to, 'problem')).toContain('OK');
    expect(await firingAlerts(node)).toMatchObject([
      {
        labels: { intake: 'zabbix', intake_id: '4711', severity: 'error' },
        annotations: { summary: SUMMARY, source: 'db-1 : 192.0.2.7', url: EVENT_URL },
      },
    ]);
    expect(await team.sms(1)).toEqual([expect.stringMatching(PAGE)]);

    await expect(sendFromZabbix('PagerDuty', to, 'comment')).rejects.toThrow(
      'Update message without ack will not be sent',
    );

    await sendFromZabbix('PagerDuty', to, 'acknowledgement');
    expect(await acknowledgers(node)).toEqual(['zabbix']);

    await sendFromZabbix('PagerDuty', to, 'recovery');
    expect(await firingAlerts(node)).toEqual([]);
    await expect.poll(async () => (await team.sms(2)).at(-1)).toMatch(/^RESOLVED /);
  });
});

describe.for(['Opsgenie', 'PagerDuty'] as const)('with %s, Zabbix', (media) => {
  it('names the host and the problem, also when a trigger flaps, if set up by the recipe', async () => {
    const { team, node } = await teamWithNode();
    const key = 'c'.repeat(32);
    const { labels } = intakeOf('Zabbix', key);
    await node.define('intakes/recipe', { key, labels, routes: [{ escalation: 'urgent' }] });
    const to = { node, key };

    await sendFromZabbix(media, to, 'problem');
    const [first] = await firingAlerts(node);
    expect(first?.labels).toMatchObject({
      host: 'db-1',
      problem: 'MySQL: Service is down',
      intake_id: '4711',
    });
    expect(first?.generatorURL).toBe(EVENT_URL);
    expect(await team.sms(1)).toEqual([expect.stringMatching(PAGE)]);

    await sendFromZabbix(media, to, 'acknowledgement');
    expect(await acknowledgers(node)).toHaveLength(1);
    await sendFromZabbix(media, to, 'recovery');
    expect(await firingAlerts(node)).toEqual([]);

    // A silence by `host` and `problem` also matches the next problem of the trigger.
    await sendFromZabbix(media, to, 'problem', { '{EVENT.ID}': '4712' });
    const [second] = await firingAlerts(node);
    expect(second?.labels).toEqual({ ...first?.labels, intake_id: '4712' });
  });

  it('reports no failure for the recovery of a problem that Tocsin has never seen', async () => {
    const { node } = await teamWithNode();

    await sendFromZabbix(media, { node, key: KEYS.zabbix }, 'recovery');

    expect(await firingAlerts(node)).toEqual([]);
  });

  it('shows its user that the key is wrong', async () => {
    const { node } = await teamWithNode();

    const sent = sendFromZabbix(media, { node, key: 'f'.repeat(32) }, 'problem');

    await expect(sent).rejects.toThrow(/\bkey\b/);
    expect(await firingAlerts(node)).toEqual([]);
  });
});
