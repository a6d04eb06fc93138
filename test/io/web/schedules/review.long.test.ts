/** The view Review, its route and `tocsin review --url`, on a node that has two generated quarters. */

import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { DAY_MS } from '../../../../src/io/base/lib/time/durations.ts';
import { reviewSchema } from '../../../../src/io/service/api/review.ts';
import { DataWriter } from '../../../../src/io/tools/sample/data-writer.ts';
import { decodeBatch } from '../../../../src/log/codec.ts';
import {
  configFile,
  isReady,
  Receiver,
  scratch,
  start,
  tocsin,
  until,
} from '../../../system/blackbox/program.ts';
import { Company } from '../../replay/review/quarters.ts';
import { CHROMIUM, openBrowser, openPage, SCREENS, show, visit } from '../browser.ts';
import { expectUsable, textOf } from '../expectations.ts';

const QUARTER = 'from=2026-01-01&to=2026-04-01';

async function startCompany() {
  const { scenario } = new Company(1, 0.3, (await Receiver.listen()).url);
  const folder = await scratch();
  const batches = scenario.log.slice(1).map((bytes) => decodeBatch(bytes));
  const dataDir = path.join(folder, 'data');
  const writer = await DataWriter.open({
    directory: dataDir,
    identity: { clusterId: crypto.randomUUID(), nodeId: crypto.randomUUID() },
    beginsAt: batches[0]!.at,
    endsAt: scenario.now,
    busyFrom: scenario.now,
    retentionMs: DAY_MS,
  });
  for (const { at, commands } of batches) {
    writer.append(at, commands);
    if (writer.isFull) await writer.flush();
  }
  await writer.close();
  const config = await configFile(folder, scenario.state.config!.command.source);
  const node = await start({ config, dataDir, flags: ['--journal-retention', '36500d'] });
  await until(() => isReady(node));
  return node;
}

it('the route and the command give the same review, and the route refuses bad parameters', async () => {
  const node = await startCompany();
  const ask = (query: string) => fetch(node.url(`/tocsin/v1/history/review?${query}`));
  const flags = [
    '--url',
    node.url(''),
    '--from',
    '2026-01-01',
    '--to',
    '2026-04-01',
    '--tz',
    'Europe/Berlin',
  ];

  const review = reviewSchema.parse(
    await (await ask(`${QUARTER}&tz=Europe/Berlin&team=east`)).json(),
  );
  const printed = await tocsin('review', ...flags, '--team', 'east', '-o', 'json');

  expect(review.summary.current?.incidents).toBeGreaterThan(50);
  expect(JSON.parse(printed.stdout)).toEqual(review);
  expect(await (await ask(`${QUARTER}&tz=Europe/Berlin&csv=people`)).text()).toBe(
    (await tocsin('review', ...flags, '-o', 'csv')).stdout,
  );
  expect((await tocsin('review', '--url', node.url(''), '--to', 'now')).code).toBe(0);
  for (const query of [
    'tz=Mars',
    'days_tz=Mars',
    'csv=all',
    'team=west',
    'from=soon',
    'from=-1d&to=-2d',
  ])
    expect([query, (await ask(query)).status]).toEqual([query, 400]);
}, 200_000);

it.skipIf(CHROMIUM === '')(
  'a manager finds the review, and each figure leads to as many incidents',
  async () => {
    const node = await startCompany();
    const browser = await openBrowser();
    onTestFinished(() => browser.close());
    const { complaints, page } = await openPage(browser, node.url('/#/alerts'));
    const section = (name: string) => page.getByRole('region', { name });

    await page
      .getByRole('navigation', { name: 'Views' })
      .getByRole('link', { name: 'Incidents' })
      .click();
    await page.getByRole('link', { name: 'Review' }).click();
    await page.getByLabel('First day').fill('2026-01-01');
    await page.getByLabel('Last day').fill('2026-03-31');
    await page.getByRole('button', { name: 'Show', exact: true }).click();
    await page.getByText('compared with Wed 1 Oct 2025 to Wed 31 Dec 2025').waitFor();
    for (const screen of SCREENS) {
      await show(page, screen);
      await expectUsable(page, true);
    }

    const download = page.waitForEvent('download');
    await section('The load of each person').getByRole('link', { name: 'CSV by schedule' }).click();
    expect(await readFile(await (await download).path(), 'utf8')).toContain('\ngus,east-first,');

    for (const [name, cell] of [
      ['Summary', 'dd'],
      ['Teams', '[data-name="Unanswered"]'],
      ['The alerts that woke people most', '[data-name="Incidents"]'],
    ] as const) {
      await visit(page, node.url(`/#/incidents?show=review&${QUARTER}`));
      const figure = section(name).locator(cell).getByRole('link').first();
      const count = await figure.innerText();
      await figure.click();
      await textOf(page.locator('.incidents-found')).toMatch(new RegExp(`^${count} incidents`));
    }

    await visit(page, node.url('/#/incidents?show=review&from=2025-09-20&to=2025-10-10&team=ops'));
    await page.getByText('A figure with a + lacks this time').waitFor();
    await visit(page, node.url('/#/incidents?show=review&from=2024-01-01&to=2024-02-01'));
    await page.getByRole('heading', { name: 'This period is unknown' }).waitFor();
    expect(complaints).toEqual([]);
  },
  200_000,
);
