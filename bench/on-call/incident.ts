/**
 * Measures how long it takes to acknowledge an incident of 10,000 alerts by its id. It also measures in Chromium what the page
 * of another incident loads from the API, before and after these 10,000 acknowledgements.
 */

import type { Browser } from 'playwright-core';
import { fingerprint, labelsFrom } from '../../src/commands/labels.ts';
import { incidentAddress } from '../../src/io/base/lib/text/incident-id.ts';
import { openBrowser } from '../../test/io/web/browser.ts';
import { startChannel } from '../../test/io/web/team.ts';
import { Cluster } from '../cluster/members.ts';
import { inScratch, pause, until } from '../cluster/process.ts';
import { onThisMachine } from '../cluster/yardstick.ts';

const ALERTS = 10_000;
const ALERTS_PER_PUSH = 500;
const ACK_MS_MAX = onThisMachine(2_000);
/** The page and the node get this long to finish their work. */
const SETTLE_MS = 3_000;

const configuration = (url: string): string => `global: {resolve_timeout: 1h}
receivers: [{name: nobody}]
people: [{name: ana, webhook_configs: [{url: '${url}/ana'}]}]
escalations: [{name: ops, ack_hold: 1h, steps: [{notify: [ana], wait: 1h}]}]
route: {receiver: nobody, escalation: ops, group_by: [alertname], group_wait: 3s}
`;

async function post(url: string, body: unknown): Promise<string> {
  const answer = await fetch(url, { method: 'POST', body: JSON.stringify(body) });
  const text = await answer.text();
  if (!answer.ok) throw new Error(`${url} answered ${answer.status}: ${text}`);
  return text;
}

/** Fires a group of alerts, and returns the address of its incident. */
async function fire(url: string, alertname: string, count: number): Promise<string> {
  const labelsOf = (i: number) => ({ alertname, host: `web-${i}` });
  const alerts = Array.from({ length: count }, (_, i) => ({ labels: labelsOf(i) }));
  for (let first = 0; first < count; first += ALERTS_PER_PUSH)
    await post(`${url}/api/v2/alerts`, alerts.slice(first, first + ALERTS_PER_PUSH));
  return incidentAddress(Date.now(), fingerprint(labelsFrom(Object.entries(labelsOf(0)))));
}

/** Returns the bytes of the API's answers to a page. A URL counts once, because the number of polls varies with the time. */
async function bytesOfPage(browser: Browser, address: string): Promise<number> {
  const page = await browser.newPage();
  const sizes = new Map<string, Promise<number>>();
  page.on('requestfinished', (request) => {
    if (!/\/(?:api\/v2|tocsin\/v1)\//.test(request.url())) return;
    sizes.set(
      request.url(),
      request.response().then(async (each) => (await each?.body())?.length ?? 0),
    );
  });
  await page.goto(address);
  await page.getByRole('region', { name: 'Timeline' }).waitFor();
  await pause(SETTLE_MS);
  page.removeAllListeners('requestfinished');
  const bytes = (await Promise.all(sizes.values())).reduce((sum, size) => sum + size);
  await page.close();
  return bytes;
}

/** Measures the build `main`. Returns whether both figures meet their targets. */
export function measureIncident(main: string): Promise<boolean> {
  return inScratch(async (folder) => {
    const [browser, channel] = await Promise.all([openBrowser(), startChannel()]);
    const cluster = await Cluster.start(folder, configuration(channel.url), [], 1, main);
    try {
      const { url } = await cluster.leader();
      const page = `${url}/#/incidents/${await fire(url, 'DiskFull', 1)}`;
      const incident = await fire(url, 'HostDown', ALERTS);
      await until(() => channel.ledger.length >= 2);
      await pause(SETTLE_MS);
      const bytesBefore = await bytesOfPage(browser, page);
      const beganMs = performance.now();
      const where = [{ name: '@acked', operator: '!=', value: 'ana' }];
      const answer = await post(`${url}/tocsin/v1/acks`, { incident, where, author: 'ana' });
      const ackMs = Math.round(performance.now() - beganMs);
      const acknowledged = (JSON.parse(answer) as readonly unknown[]).length;
      const bytesAfter = await bytesOfPage(browser, page);
      console.log(`acknowledging an incident: ${acknowledged} of ${ALERTS} alerts in ${ackMs} ms`);
      console.log(
        `the page of another incident: ${bytesBefore} bytes before, ${bytesAfter} bytes after`,
      );
      console.log(
        JSON.stringify({
          bench: 'on-call',
          incident: { acknowledged, ackMs, bytesBefore, bytesAfter },
        }),
      );
      return acknowledged === ALERTS && ackMs <= ACK_MS_MAX && bytesAfter <= bytesBefore;
    } finally {
      channel.close();
      await Promise.all([browser.close(), cluster.stop()]);
    }
  });
}
