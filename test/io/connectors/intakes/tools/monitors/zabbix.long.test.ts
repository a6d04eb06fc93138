/** A real Zabbix server follows the manual's recipe. Whatever the order of its messages, an open problem is an open alert. */

import { describe, expect, it } from 'vitest';
import { filtersOf } from '../../../../../../src/io/web/core/filters.ts';
import { zabbixParameters } from '../manual-blocks.ts';
import { follow } from '../recipe.ts';
import { digestOf, fromSender } from '../recorded-senders.ts';
import { startZabbix, type Zabbix } from './zabbix-server.ts';

/** A value of the item `load`, and its age in seconds. */
type Value = readonly [value: number, ageSeconds: number];

/** Starts a node, and a Zabbix server with the recipe's parameters. `changed` replaces some of the parameters. */
async function followZabbix() {
  const recipe = await follow('Zabbix');
  const parameters = JSON.stringify(zabbixParameters());
  let server: Zabbix;
  await fromSender(recipe.node, `start with the settings ${digestOf(parameters)}`, async (url) => {
    server = await startZabbix(JSON.parse(recipe.aimed(parameters, url)));
  });
  const zabbix = {
    /** Sends values in one request, and waits until Zabbix has delivered `total` messages since its start. */
    send: (values: readonly Value[], total: number) =>
      fromSender(recipe.node, `get the values ${JSON.stringify(values)}`, async () => {
        await server.send(...values);
        await server.delivered(total);
      }),
    query: (sql: string) => fromSender(recipe.node, sql, async () => server.query(sql)),
  };
  return { recipe, zabbix };
}

describe('a Zabbix server', () => {
  it('pages for a problem that begins just as the last problem recovers', async () => {
    const { recipe, zabbix } = await followZabbix();
    await zabbix.send([[8, 10]], 1);
    await recipe.pagedFor('Load is 8');

    await zabbix.send(
      [
        [0, 1],
        [9, 0],
      ],
      3,
    );

    expect(await recipe.summaries()).toEqual(['Problem: Load is 9']);
    await recipe.pagedFor('Load is 9');
    expect(await recipe.warning()).toBeUndefined();
  });

  it('pages for the open problem of a backlog, links to its alert, and closes it', async () => {
    const { recipe, zabbix } = await followZabbix();

    await zabbix.send(
      [
        [8, 600],
        [0, 420],
        [9, 120],
      ],
      3,
    );

    expect(await recipe.summaries()).toEqual(['Problem: Load is 9']);
    await recipe.pagedFor('Load is 9');
    const [alert] = await recipe.alerts();
    expect(alert?.labels).toMatchObject({
      host: 'db-1',
      problem: 'Load is 9',
      severity: 'critical',
    });
    const link = await zabbix.query(
      "SELECT value FROM event_tag WHERE tag = '__zbx_ops_issuelink' ORDER BY eventid DESC LIMIT 1",
    );
    const [page, query] = link.split('?');
    expect(page).toBe('/#/alerts');
    expect(filtersOf(new URLSearchParams(query))).toMatchObject({
      filters: [{ name: 'intake_id', value: alert?.labels['intake_id'] }],
    });

    await zabbix.send([[0, 0]], 4);
    expect(await recipe.alerts()).toEqual([]);
  });
});
