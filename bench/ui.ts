/**
 * Measures the web interface in Chromium, served by a real node with 10,000 alerts in 2,000 groups. The same run
 * measures a bare table of the same alerts (`ui/bare-table.ts`) as a baseline, because the load of the machine varies.
 *
 * `--share=10` uses a tenth of the alerts. `--release=COMMIT` measures a release. Prints each figure with its target, and
 * one JSON line.
 */

import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser } from 'playwright-core';
import { openBrowser } from '../test/io/web/browser.ts';
import { Cluster } from './cluster/members.ts';
import { cpuSeconds, inScratch, pause, percentile } from './cluster/process.ts';
import { programToMeasure } from './cluster/program.ts';
import { onThisMachine } from './cluster/yardstick.ts';
import { pushAlerts, scaled } from './storm/load.ts';
import { stallsSince } from './storm/stalls.ts';
import { serveBareTable } from './ui/bare-table.ts';
import { MeasuredPage } from './ui/measured-page.ts';
import { OpenPages } from './ui/open-pages.ts';

const CONFIG = `
route: {receiver: nobody, group_by: [alertname], group_wait: 30s}
receivers: [{name: nobody}]
`;
const ALERTS = { count: scaled(10_000), groups: scaled(2_000) };
const VISITS = 5;
const OPEN_PAGES = 200;
const CHANGES_PER_SECOND = 10;
const MEASURE_MS = 10_000;
const UPDATE_MS = 3_000;
const ROUNDS = 3;
/** A page has work to do after its first rows: it counts labels, and prepares to search. */
const SETTLE_MS = 5_000;
/** Alerts that one update changes. */
const UPDATED = 100;

const main = await programToMeasure();
const figures: Record<string, number> = {};
let updates = 0;
let failed = 0;

row('WHAT', 'MEASURED', 'TARGET', 'BARE TABLE', 'RATIO', '');
await inScratch(async (folder) => {
  const notes = path.join(folder, 'stalls');
  await mkdir(notes);
  process.env['TOCSIN_BENCH_WATCH'] = notes;
  const watch = pathToFileURL(path.resolve('dist-bench/bench/storm/watch.js')).href;
  const cluster = await Cluster.start(folder, CONFIG, [`--import=${watch}`], 1, main);
  const browser = await openBrowser();
  try {
    const url = cluster.members[0]?.url ?? '';
    await pushAlerts([url], ALERTS);
    await update(url, UPDATED);
    await pause(2_000);
    const beganAt = Date.now();
    await measurePages(browser, url);
    await measureServer(cluster, url);
    const { longestMs, longestGcMs, stack } = stallsSince(notes, beganAt);
    report('longest stall of the event loop', longestMs, 100);
    for (const frame of longestMs > 100 ? stack : []) console.log(`    ${frame}`);
    figures['longestCollectionMs'] = longestGcMs;
  } finally {
    await browser.close();
    await cluster.stop();
  }
});
console.log(JSON.stringify({ bench: 'ui', ...ALERTS, ...figures }));
if (failed > 0) process.exitCode = 1;

async function measurePages(browser: Browser, url: string): Promise<void> {
  const bare = await serveBareTable(url);
  const ours = await firstRows(browser, `${url}/`);
  const theirs = await firstRows(browser, bare.url);
  report('first rows of a first visit', ours, 1_500, theirs);

  const page = await MeasuredPage.open(browser, `${url}/`);
  const table = await MeasuredPage.open(browser, bare.url);
  await pause(2_000);
  const keys = await page.type('web-99');
  const bareKeys = await table.type('web-99');
  await table.close();
  bare.close();
  report('a key to its rows, slowest of 6', keys.ms, 50, bareKeys.ms);
  report('the same, time of the main thread', keys.threadMs, 50, bareKeys.threadMs);
  report("a filter to the server's rows", await page.filter('instance=~"web-1.*"'), 150);
  await page.close();

  const fresh = await MeasuredPage.open(browser, `${url}/`);
  await pause(SETTLE_MS);
  const idle: number[] = [];
  const updated: number[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    idle.push(await mainThreadMsOf(fresh, async () => undefined));
    updated.push(await mainThreadMsOf(fresh, () => update(url, UPDATED)));
  }
  const idleMs = percentile(idle, 0.5);
  report(`main thread for ${UPDATED} changed alerts`, percentile(updated, 0.5) - idleMs, 16);
  report('main thread of an idle page, a second', (idleMs * 1_000) / UPDATE_MS, 10);
  await fresh.close();
}

/** The median of some visits. */
async function firstRows(browser: Browser, url: string): Promise<number> {
  const times: number[] = [];
  for (let visit = 0; visit < VISITS; visit++) {
    const page = await MeasuredPage.open(browser, url);
    times.push(await page.firstRowsMs());
    await page.close();
  }
  return percentile(times, 0.5);
}

async function mainThreadMsOf(page: MeasuredPage, what: () => Promise<void>): Promise<number> {
  const before = await page.mainThreadMs();
  await what();
  await pause(UPDATE_MS);
  return (await page.mainThreadMs()) - before;
}

async function measureServer(cluster: Cluster, url: string): Promise<void> {
  const alone = await serverShare(cluster, url);
  const pages = await OpenPages.open(url, OPEN_PAGES);
  const followed = await serverShare(cluster, url);
  await pages.close();
  const { bytes, events, reads } = pages;
  Object.assign(figures, { events, reads, megabytes: bytes / 1e6, aloneShare: alone });
  const what = `${OPEN_PAGES} open pages, ${CHANGES_PER_SECOND} changes/s`;
  report(what, (followed - alone) * 100, 10, null, '% of a core');
}

/** The median of some rounds, because the snapshot of each minute falls into one of them. */
async function serverShare(cluster: Cluster, url: string): Promise<number> {
  const shares: number[] = [];
  for (let round = 0; round < ROUNDS; round++) shares.push(await shareOfRound(cluster, url));
  return percentile(shares, 0.5);
}

/** The share of a core that the node uses while alerts change. */
async function shareOfRound({ members }: Cluster, url: string): Promise<number> {
  const used = (): number => members.reduce((sum, { child }) => sum + cpuSeconds(child), 0);
  const beganAt = performance.now();
  const before = used();
  for (let change = 0; performance.now() - beganAt < MEASURE_MS; change++) {
    await update(url, 1);
    await pause(beganAt + ((change + 1) * 1_000) / CHANGES_PER_SECOND - performance.now());
  }
  return ((used() - before) * 1_000) / (performance.now() - beganAt);
}

/** Other texts for some alerts that fire already. */
async function update(url: string, count: number): Promise<void> {
  updates += 1;
  const alerts = Array.from({ length: count }, (_, n) => ({
    labels: {
      alertname: `Changing${n}`,
      instance: `web-${n}:9100`,
      service: 'changing',
      severity: 'info',
    },
    annotations: { summary: `update ${updates} of web-${n}` },
  }));
  const headers = { 'Content-Type': 'application/json' };
  const init = { method: 'POST', headers, body: JSON.stringify(alerts) };
  const answer = await fetch(`${url}/api/v2/alerts`, init);
  if (!answer.ok) throw new Error(await answer.text());
}

function report(
  what: string,
  measured: number,
  referenceTarget: number,
  bare: number | null = null,
  unit = 'ms',
): void {
  const target = onThisMachine(referenceTarget);
  const text = (value: number): string => `${value.toFixed(value < 10 ? 1 : 0)} ${unit}`;
  const ratio = bare === null ? '' : `${(measured / bare).toFixed(2)} ×`;
  const verdict = measured <= target ? 'met' : 'MISSED';
  row(what, text(measured), `≤ ${text(target)}`, bare === null ? '' : text(bare), ratio, verdict);
  figures[what] = measured;
  if (bare !== null) figures[`${what}, bare table`] = bare;
  if (measured > target) failed += 1;
}

function row(...cells: readonly string[]): void {
  const widths = [40, 18, 20, 12, 8, 0];
  console.log(
    cells
      .map((cell, index) => cell.padEnd(widths[index] ?? 0))
      .join('')
      .trimEnd(),
  );
}
