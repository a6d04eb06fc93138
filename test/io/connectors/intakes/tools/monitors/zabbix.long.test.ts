/** A real Zabbix server follows the manual's recipe. Whatever the order of its messages, an open problem is an open alert. */

import { describe, expect, it } from 'vitest';
import { filtersOf } from '../../../../../../src/io/web/core/filters.ts';
import { hasTool } from '../../../../../support/tools.ts';
import { zabbixParameters } from '../manual-blocks.ts';
import { follow, type Recipe } from '../recipe.ts';
import { startZabbix, type Zabbix } from './zabbix-server.ts';

async function followZabbix(
  changed: Readonly<Record<string, string>> = {},
): Promise<{ readonly recipe: Recipe; readonly zabbix: Zabbix }> {
  const recipe = await follow('Zabbix');
  const parameters = JSON.parse(recipe.aimed(JSON.stringify(zabbixParameters())));
  return { recipe, zabbix: await startZabbix({ ...parameters, ...changed }) };
}

describe.runIf(hasTool('zabbix_server') && hasTool('postgres'))('a Zabbix server', () => {
  it('pages for a problem that begins just as the last problem recovers', async () => {
    const { recipe, zabbix } = await followZabbix();
    await zabbix.send([8, 10]);
    await recipe.pagedFor('Load is 8');

    await zabbix.send([0, 1], [9, 0]);
    await zabbix.delivered(3);

    expect(await recipe.summaries()).toEqual(['Problem: Load is 9']);
    await recipe.pagedFor('Load is 9');
    expect(await recipe.warning()).toBeUndefined();
  });

  it('pages for the open problem of a backlog, links to its alert, and closes it', async () => {
    const { recipe, zabbix } = await followZabbix();

    await zabbix.send([8, 600], [0, 420], [9, 120]);
    await zabbix.delivered(3);

    expect(await recipe.summaries()).toEqual(['Problem: Load is 9']);
    await recipe.pagedFor('Load is 9');
    const [alert] = await recipe.alerts();
    expect(alert?.labels).toMatchObject({
      host: 'db-1',
      problem: 'Load is 9',
      severity: 'critical',
    });
    const link = zabbix.query(
      "SELECT value FROM event_tag WHERE tag = '__zbx_ops_issuelink' ORDER BY eventid DESC LIMIT 1",
    );
    const [page, query] = link.split('?');
    expect(page).toBe(recipe.node.url('/#/alerts'));
    expect(filtersOf(new URLSearchParams(query))).toMatchObject({
      filters: [{ name: 'intake_id', value: alert?.labels['intake_id'] }],
    });

    await zabbix.send([0, 0]);
    await zabbix.delivered(4);
    expect(await recipe.alerts()).toEqual([]);
  });

  it("causes a warning if it sends the id of its trigger in place of the problem's id", async () => {
    const { recipe, zabbix } = await followZabbix({
      event_id: '{TRIGGER.ID}',
      trigger_id: '{TRIGGER.ID}&eventid={EVENT.ID}#',
    });

    await zabbix.send([9, 0]);
    await zabbix.delivered(1);

    expect(await recipe.warning()).toContain('Set event_id to {EVENT.ID}');
  });
});
