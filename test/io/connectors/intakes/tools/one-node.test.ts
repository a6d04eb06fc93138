/** Each real sender opens an alert on a real node, which pages the person on call, and closes the alert again. */

import { expect, it } from 'vitest';
import { Alertmanager, hasAlertmanager } from './alertmanager.ts';
import { opsgenieClient } from './opsgenie-sdk.ts';
import { firingAlerts, KEYS, teamWithNode } from './team.ts';
import { sendFromZabbix } from './zabbix.ts';

it.runIf(hasAlertmanager)(
  "Alertmanager, Zabbix and Opsgenie's SDK each page once, and each close their alert",
  async () => {
    const { team, node } = await teamWithNode();
    const alertmanager = await Alertmanager.start('pagerduty', { node, key: KEYS.alertmanager });
    const zabbix = { node, key: KEYS.zabbix };
    const sdk = opsgenieClient(node, KEYS.scripts);

    await alertmanager.fire({ alertname: 'HostDown', host: 'web-1' });
    await team.sms(1);
    await sendFromZabbix('Opsgenie', zabbix, 'problem');
    await team.sms(2);
    await sdk.create({ alias: 'backup', message: 'The backup has failed' });

    expect(await team.sms(3)).toEqual([
      expect.stringMatching(/^FIRING HostDown on web-1 /),
      expect.stringMatching(/^FIRING .*MySQL: Service is down .*db-1/),
      expect.stringMatching(/^FIRING The backup has failed/),
    ]);

    await alertmanager.resolve({ alertname: 'HostDown', host: 'web-1' });
    await sendFromZabbix('Opsgenie', zabbix, 'recovery');
    await sdk.act('close', 'backup');

    expect(await firingAlerts(node)).toEqual([]);
    expect((await team.sms(6)).slice(3)).toEqual(
      Array(3).fill(expect.stringMatching(/^RESOLVED /)),
    );
  },
);
