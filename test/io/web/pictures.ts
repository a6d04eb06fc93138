/** Takes the pictures of the manual in a browser, most of them from two scenes of the tests. `npm run pictures` calls it. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import type { Page } from 'playwright-core';
import { stagedReport } from '../../support/staged-report.ts';
import { openBrowser, openPage, show, type Screen } from './browser.ts';
import { startCrowd } from './crowd/scene.ts';
import { startNight, type Night } from './night.ts';

interface Picture {
  readonly file: string;
  readonly address: string;
  readonly screen: Screen;
  /** What is done before it is taken. */
  readonly prepare: (page: Page) => Promise<void>;
}

/** The banners and the status of each row arrive after the rows. */
async function waitForStatuses(page: Page): Promise<void> {
  for (const text of ['then jonas', 'alerts reach nobody', 'has failed for', 'reaches nobody'])
    await page.getByText(text).first().waitFor();
  await page.waitForTimeout(3_000);
}

const OF_CROWD: readonly Picture[] = [
  {
    file: 'alerts.png',
    address: '#/alerts',
    screen: { width: 1280, colorScheme: 'dark' },
    prepare: waitForStatuses,
  },
  {
    file: 'phone.png',
    address: '#/alerts',
    screen: { width: 360, colorScheme: 'light' },
    prepare: waitForStatuses,
  },
  {
    file: 'subscription.png',
    address: '#/on-call?edit=subscriptions&escalation=platform-urgent&matchers={team="data"}',
    screen: { width: 1280, colorScheme: 'light' },
    prepare: async (page) => {
      await page.getByText('Notified first').waitFor();
      await page.getByText('Reading the history').waitFor({ state: 'detached' });
    },
  },
];

const OF_NIGHT: readonly Picture[] = [
  {
    file: 'alert.png',
    address: '#/alerts/2ce10c860f6ccedb',
    screen: { width: 1280, colorScheme: 'dark' },
    prepare: async (page) => {
      await page.getByText('was notified').first().waitFor();
      await page.locator('.readings svg.graph').waitFor();
    },
  },
  {
    file: 'silence.png',
    address: '#/silences/new?filter=%7Balertname%3D%22PaymentErrorsHigh%22%7D',
    screen: { width: 1280, colorScheme: 'light' },
    prepare: async (page) => {
      await page.getByLabel('Reason').fill('The provider repairs its gateway, OPS-1190');
      await page.getByLabel('Author').fill('mira');
      await page.getByText('firing alerts match').waitFor();
    },
  },
  {
    file: 'schedule.png',
    address: '#/on-call?edit=schedules',
    screen: { width: 1280, colorScheme: 'light' },
    prepare: async (page) => {
      await page.getByLabel('Name', { exact: true }).fill('primary');
      for (const [i, name] of ['mira', 'jonas', 'nina'].entries()) {
        const person = new URL(`/tocsin/v1/definitions/people/${name}`, page.url());
        const body = JSON.stringify({ webhook_configs: [{ url: 'http://127.0.0.1:1/' }] });
        await fetch(person, { method: 'PUT', body });
        if (i > 0) await page.getByRole('button', { name: 'Add person' }).click();
        await page.getByLabel(`Person ${i + 1}`, { exact: true }).selectOption(name);
      }
      await page.getByText('nina from').waitFor();
    },
  },
];

/** So long are readings sent one by one, as a plot shows when each arrived. */
const READING_SECONDS = 40;

/** Writes the files into `docs/img` below `root`, where the program is built. */
export async function takePictures(root: string): Promise<void> {
  await takeOfDocuments(root);
  const sample = await startSample(root);
  await takeOf(sample, [await incidentOf(sample)], root);
  await takeOf(await startCrowd(root, ['--name', 'n1']), OF_CROWD, root);
  await takeOf(await startNight(root, ['--name', 'n1'], READING_SECONDS), OF_NIGHT, root);
}

/** Runs `tocsin demo --sample` in a temporary folder. */
async function startSample(root: string): Promise<Night> {
  const cwd = await mkdtemp(path.join(tmpdir(), 'tocsin-pictures-'));
  const ports = ['http', 'peer', 'carbon'].map((name) => `--${name}=127.0.0.1:0`);
  const main = path.join(root, 'dist/io/bundle/main.js');
  const demo = spawn(process.execPath, [main, 'demo', '--sample', ...ports], { cwd });
  const ended = once(demo, 'close');
  const url = await new Promise<string>((resolve, reject) => {
    for (const input of [demo.stdout, demo.stderr]) {
      createInterface({ input }).on('line', (line) => {
        const [, found] = /look +(http:\/\/[^/]+)/.exec(line) ?? [];
        if (found !== undefined) resolve(found);
      });
    }
    void ended.then(([code]) => reject(new Error(`the sample ended with ${code}`)));
  });
  const close = async (): Promise<void> => {
    demo.kill('SIGINT');
    await ended;
    await rm(cwd, { recursive: true });
  };
  return { url, close };
}

/** The README shows an incident of a check, because it has a graph, and one that reached the backup. */
async function incidentOf({ url }: Night): Promise<Picture> {
  const query = 'by=incident&filter=storage-backlog&person=raj&limit=1';
  const response = await fetch(`${url}/tocsin/v1/history/incidents?${query}`);
  const { incidents } = (await response.json()) as { incidents: readonly { id: string }[] };
  return {
    file: 'incident.png',
    address: `#/incidents/${incidents[0]?.id}`,
    screen: { width: 1280, colorScheme: 'light' },
    prepare: async (page) => {
      await page.setViewportSize({ width: 1280, height: 900 });
      await page.locator('svg.graph').waitFor();
    },
  };
}

async function takeOf(night: Night, pictures: readonly Picture[], root: string): Promise<void> {
  const browser = await openBrowser();
  try {
    for (const { address, file, prepare, screen } of pictures) {
      const { page } = await openPage(browser, `${night.url}/${address}`);
      await show(page, screen);
      await prepare(page);
      await page.screenshot({ path: path.join(root, 'docs/img', file) });
      await page.context().close();
    }
  } finally {
    await browser.close();
    await night.close();
  }
}

/** Takes the pictures that need no node: the diagram, and the output of `tocsin report` for a fixed incident. */
async function takeOfDocuments(root: string): Promise<void> {
  const browser = await openBrowser();
  try {
    const diagram = await browser.newPage({ deviceScaleFactor: 1.5 });
    await diagram.setContent(
      await readFile(path.join(root, 'scripts/manual/how-it-works.svg'), 'utf8'),
    );
    await diagram.locator('svg').screenshot({ path: path.join(root, 'docs/img/how-it-works.png') });

    const report = await browser.newPage({ viewport: { width: 1240, height: 850 } });
    await report.setContent(await stagedReport('Shop slow, databases paged the wrong team'));
    await report.screenshot({ path: path.join(root, 'docs/img/report.png') });
  } finally {
    await browser.close();
  }
}
