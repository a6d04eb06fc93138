/** Reads the application's own tables of views and tabs, so that the walk needs no list of them. */

import path from 'node:path';
import type { Browser } from 'playwright-core';
import { build, type Rolldown } from 'vite';

const WEB = path.resolve(import.meta.dirname, '../../../../src/io/web');

/** Returns the address of each view and of each tab. */
export async function addressesInTables(browser: Browser, url: string): Promise<readonly string[]> {
  // The tables import modules that run only in a browser, so a page of the node evaluates them.
  const page = await browser.newPage();
  await page.goto(`${url}/-/ready`);
  await page.evaluate(await bundleOf('views.ts', 'views'));
  await page.evaluate(await bundleOf('views/definitions/tabs.ts', 'tabs'));
  const addresses = await page.evaluate<readonly string[]>(`[
    ...views.VIEWS.map(({ name }) => '#/' + name),
    ...Object.values(tabs.TABS).flat().map(({ link }) => link),
  ]`);
  await page.close();
  return [...new Set(addresses)];
}

/** Returns a script that puts the exports of `file` into the global variable `name`. It leaves out the components. */
async function bundleOf(file: string, name: string): Promise<string> {
  const [{ output }] = (await build({
    configFile: false,
    logLevel: 'error',
    define: { 'import.meta.url': 'location.href' },
    build: {
      write: false,
      minify: false,
      lib: { entry: path.join(WEB, file), name, formats: ['iife'] },
      rolldownOptions: { external: /\.tsx$/ },
    },
  })) as [Rolldown.RolldownOutput];
  return output[0].code;
}
