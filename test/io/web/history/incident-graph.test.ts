/** The graph on the page of an incident, in a browser in front of a real node. */

import path from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { incidentAddress } from '../../../../src/io/base/lib/text/incident-id.ts';
import type { IncidentDocument } from '../../../../src/io/service/api/incident.ts';
import { fingerprintOf } from '../../../projections/on-call/scenario.ts';
import { until } from '../../../system/blackbox/program.ts';
import { CHROMIUM, openBrowser, openPage } from '../browser.ts';
import { expectUsableOnScreens, textOf } from '../expectations.ts';
import { startNode, type Night } from '../night.ts';

const FILE = `
route: {receiver: chat, group_by: [alertname]}
receivers: [{name: chat}]
checks: [{name: Hot, series: 'cpu.*', above: 90}]
`;
const SERIES = 'cpu.<b>a';
const READINGS = '**/v1/readings?*';

describe.skipIf(CHROMIUM === '')('the graph of an incident', () => {
  let node: Night;
  let browser: Browser;
  let pageUrl = '';
  let documentUrl = '';

  beforeAll(async () => {
    const root = path.resolve(import.meta.dirname, '../../../..');
    [browser, node] = await Promise.all([openBrowser(), startNode(root, { 'tocsin.yml': FILE })]);
    await fetch(`${node.url}/tocsin/v1/observations`, { method: 'POST', body: `${SERIES} 95\n` });
    const address = incidentAddress(
      Date.now(),
      fingerprintOf({ alertname: 'Hot', series: SERIES }),
    );
    pageUrl = `${node.url}/#/incidents/${address}`;
    documentUrl = `${node.url}/tocsin/v1/history/incidents/${address}`;
    await until(async () => (await fetch(documentUrl)).ok);
  });
  afterAll(async () => {
    await browser.close();
    await node.close();
  });

  it('says that the node is busy, and then draws the series with its threshold', async () => {
    const { page } = await openPage(browser, 'about:blank');
    const busy = { status: 429, json: 'too many history queries' };
    await page.route(READINGS, (route) => route.fulfill(busy));
    const figure = page.locator('.incident-graph');

    await page.goto(pageUrl);
    await textOf(figure).toContain('Too many history queries');
    await page.unroute(READINGS);
    await figure.getByRole('button').click();

    expect(await figure.getByRole('img').textContent()).toMatch(
      /fired.*breach above 90.*cpu\.<b>a/s,
    );
    await expectUsableOnScreens(page);
  });

  it('reads the readings of a week again only when the graph can have a new point', async () => {
    const incident = (await (await fetch(documentUrl)).json()) as IncidentDocument;
    const graph = { ...incident.graph, from: new Date(Date.now() - 7 * 86_400_000).toISOString() };
    const { page } = await openPage(browser, 'about:blank');
    await page.clock.install();
    let requests = 0;
    await page.route(READINGS, (route) => (requests++, route.continue()));
    await page.route('**/v1/history/incidents/*', (route) =>
      route.fulfill({ json: { ...incident, graph } }),
    );
    await page.goto(pageUrl);
    await page.locator('.incident-graph').getByRole('img').waitFor();

    await page.clock.fastForward('10:00');
    await page.clock.runFor(1_000);
    await textOf(page.locator('.titled')).toContain('firing for 10m');
    expect(requests).toBe(1);

    await page.clock.fastForward('30:00');
    await expect.poll(() => requests).toBe(2);
    await page.close();
  });

  it('shows the value at the firing, and asks for no readings, once they have expired', async () => {
    const incident = (await (await fetch(documentUrl)).json()) as IncidentDocument;
    const graph = { ...incident.graph, to: incident.startedAt, keptFrom: '2100-01-01T00:00:00Z' };
    const { page } = await openPage(browser, 'about:blank');
    const asked: string[] = [];
    page.on('request', (request) => asked.push(request.url()));
    await page.route('**/v1/history/incidents/*', (route) =>
      route.fulfill({ json: { ...incident, graph } }),
    );

    await page.goto(pageUrl);

    await textOf(page.locator('.incident-graph')).toMatch(/a fired at 95\..*There is no graph/s);
    expect(asked.filter((url) => url.includes('/readings'))).toEqual([]);
  });
});
