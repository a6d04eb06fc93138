/** What is watched, in a browser: the Checks view, its editor, and what the Alerts view says of checks, heartbeats and rules. */

import path from 'node:path';
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { longIt } from '../../support/long.ts';
import { CHROMIUM, hashOf, openBrowser, openPage, visit } from './browser.ts';
import { expectUsableOnScreens, textOf } from './expectations.ts';
import { MARKUP, PING_KEY, startWatch, type Watch } from './watch.ts';

describe.skipIf(CHROMIUM === '')('what is watched, in a browser', () => {
  let node: Watch;
  let browser: Browser;
  let page: Page;
  let complaints: readonly string[];
  beforeAll(async () => {
    browser = await openBrowser();
    node = await startWatch(path.resolve(import.meta.dirname, '../../..'));
    ({ page, complaints } = await openPage(browser, `${node.url}/`));
  });
  afterAll(async () => {
    await browser.close();
    await node.close();
  });

  const open = (hash: string): Promise<void> => visit(page, `${node.url}/${hash}`);
  const row = (text: string): Locator => page.locator('.watched > li', { hasText: text }).first();
  const titles = () => expect.poll(() => page.locator('.watched .title').allInnerTexts());

  it('names a mistyped pattern, a failing monitor and a failing rule on the first screen', async () => {
    const banner = page.locator('.banner');
    await textOf(banner).toMatch(
      /1 check matches nothing: DiskFull .*shop.* 1 rule fails: Mistyped/,
    );
    await page.getByRole('link', { name: /^Checks.*1 check matches nothing/ }).waitFor();
    await banner.getByRole('link', { name: 'DiskFull' }).click();
    await textOf(row('DiskFull')).toMatch(
      /No series matches servers\.\*\.dsik\. Correct the pattern in the configuration file.*servers\.web1\.disk/,
    );
  });

  it('lists firing checks before a mistyped check, in pages, and keeps their names as text', async () => {
    await open('#/checks');
    await textOf(row('HighLoad')).toContain(
      'max(series, 5m) above 8 (warning), 16 (critical) servers.*.load from the file 3 alerts firing 24 series',
    );
    await textOf(row('ErrorRatio')).toContain('1 alert firing');
    const names = await page.locator('.watched .title').allInnerTexts();
    expect(names.slice(0, 2)).toEqual(['ErrorRatio', 'HighLoad']);
    expect([names[2], names[3], names.length]).toEqual(['DiskFull', 'DiskFilling', 50]);
    await row('HighLoad').getByTitle('Severity: critical').waitFor();
    expect(names).toContain(MARKUP);
    expect(await page.locator('main img').count()).toBe(0);
    await page.getByRole('button', { name: 'Next' }).click();
    await page.getByText('51 to 62 of 62').waitFor();
    await open('#/checks?q=e+a+servers');
    await row(MARKUP).waitFor();
    await expectUsableOnScreens(page);
  });

  it('shows the series of a check by keys alone, with both levels in its plots', async () => {
    await open('#/checks');
    await page.getByText('1 to 50 of 62').waitFor();
    await page.keyboard.press('/');
    await page.keyboard.type('highload');
    await titles().toEqual(['HighLoad']);
    for (const key of ['Escape', 'j', 'o']) await page.keyboard.press(key);
    await textOf(row('servers.web1.load')).toMatch(/^firing servers\.web1\.load critical.* 21 /);
    await row('servers.web1.load').locator('.sparkline .limit.warn').waitFor({ state: 'attached' });
    for (const key of ['j', 'o']) await page.keyboard.press(key);
    await textOf(page.getByRole('list', { name: 'Levels' })).toMatch(
      /critical above 16.*warning above 8/,
    );
    await page.locator('.opened svg.graph').waitFor();
    expect(await hashOf(page)).toContain('#/checks/HighLoad?open=servers.web1.load');
    await textOf(page.locator('.definition pre')).toContain('above: {warning: 8, critical: 16}');
    await expectUsableOnScreens(page);
    await page.getByRole('link', { name: 'Show the alert' }).last().click();
    await textOf(page.getByRole('region', { name: 'Timeline' }).getByRole('heading')).toBe(
      'Inhibited by its higher level critical',
    );
  });

  it('tells two checks of one name apart, counts down, and follows new readings', async () => {
    await open('#/checks/DiskFilling?position=1');
    await textOf(page.locator('.definition pre')).toContain('above: 99');
    await page
      .locator('.namesakes')
      .getByRole('link', { name: /above 80 for 9m/ })
      .click();
    await textOf(row('servers.web1.disk')).toMatch(/^pending .* fires in \dm.* 97 /);
    await textOf(row('servers.web2.disk')).toMatch(/^ok .* 41 /);
    await fetch(`${node.url}/tocsin/v1/observations`, {
      method: 'POST',
      body: 'servers.web2.disk 42\n',
    });
    await textOf(row('servers.web2.disk')).toMatch(/^ok .* 42 /);
  });

  it('says why an alert is deferred, but does not repeat another state', async () => {
    const because = page.locator('.because').first();
    await open('#/checks/DiskFilling?open=servers.web1.disk');
    await textOf(because).toMatch(/^97 is above 80/);

    await page.route('**/instances?*', async (route) => {
      const answer = await (await route.fetch()).json();
      for (const level of answer.instances.flatMap(({ levels }) => levels))
        Object.assign(level, { state: 'deferred', text: `deferred: no capacity: ${level.reason}` });
      await route.fulfill({ json: answer });
    });

    await textOf(because).toMatch(/^deferred: no capacity: 97 is above 80/);
    await page.unrouteAll({ behavior: 'wait' });
  });

  it('lists pending alerts without counting them as firing', async () => {
    await open('#/alerts');
    await textOf(page.locator('.headline')).toMatch(/^5 active alerts .*2 pending/);
    await page.getByRole('combobox', { name: 'Filter' }).fill('@state=pe');
    await page.getByRole('option', { name: '@state="pending"' }).click();
    await textOf(page.getByRole('heading', { level: 1 })).toBe('2 pending alerts');
    await page.locator('button.open', { hasText: 'DiskFilling' }).click();
    await textOf(page.getByRole('region', { name: 'Why' })).toMatch(
      /nobody is notified yet\. It fires in \dm/,
    );
    await expectUsableOnScreens(page);
  });

  it('explains an alert of named inputs by each value, and those of heartbeats and rules by their source', async () => {
    const detail = async (name: string): Promise<Locator> => {
      await open('#/alerts');
      await page.locator('button.open', { hasText: name }).click();
      return page.locator('.detail');
    };
    await textOf(await detail('ErrorRatio')).toMatch(
      /errors \/ total 0\.08 .*web\.eu\.errors .*80 .*web\.eu\.requests .*1,000/,
    );
    expect(await page.locator('.readings').count()).toBe(0);
    await textOf(await detail('NodeDown')).toMatch(/node-7 is down .*rule NodeDown/);
    await textOf(await detail('backup')).toMatch(
      /no space left on <b>.*heartbeat backup last ping/,
    );
  });

  it('says how a job pings, and never its key', async () => {
    await page.locator('.detail').getByRole('link', { name: 'backup' }).click();
    await textOf(row('backup')).toMatch(/^down .*the job reported a failure.*\/ping\/KEY\/start/);
    await textOf(row('backup')).toMatch(/Last pings failure .*no space left on <b>\/backup<\/b>/);
    expect(await page.content()).not.toContain(PING_KEY);
    await open('#/checks?show=heartbeats&open=sync');
    await textOf(row('sync')).toMatch(
      /^up sync every 10m, grace 2m from the file last ping .* due in .*\/ping\/sync\/\$\?/,
    );
    await expectUsableOnScreens(page);
  });

  it('says why a monitor and a rule fail', async () => {
    await open('#/checks?show=monitors');
    await textOf(row('shop')).toMatch(/^failing shop http .*502 began to fail/);
    await open('#/checks?show=rules&open=NodeSlow');
    await titles().toEqual(['Mistyped', 'NodeDown', 'NodeSlow']);
    await textOf(row('Mistyped')).toContain('expected type range vector');
    await textOf(row('NodeSlow')).toMatch(/instance=node-7 .*fires in 5\dm/);
    await expectUsableOnScreens(page);
  });

  it('searches series, with the checks on each', async () => {
    await open('#/checks?show=series&q=servers.*.disk');
    await textOf(page.locator('.watched.series')).toBe(
      'servers.web1.disk DiskFilling servers.web2.disk DiskFilling',
    );
    await page.getByRole('searchbox').fill('app9.');
    await textOf(page.locator('.watched.series')).toMatch(
      /^servers\.app9\.load [^.]+\.title=1"> HighLoad$/,
    );
    await page.getByRole('link', { name: 'HighLoad' }).click();
    await titles().toEqual(['servers.app9.load']);
    await open('#/checks?show=series&q=TEMPER');
    await textOf(page.locator('.watched.series')).toBe(
      'unwatched.temperature no check Add a check',
    );
    await page.getByRole('searchbox').fill('web.*.erors');
    await textOf(page.locator('.empty')).toMatch(
      /No series matches Nearest names: web\.eu\.errors/,
    );
    expect(complaints).toEqual([]);
  });

  it('shows an edited check as not evaluated, and no series as ok before its next reading', async () => {
    const url = `${node.url}/tocsin/v1/checks/Edited`;
    const save = (above: number) =>
      fetch(url, { method: 'PUT', body: JSON.stringify({ series: 'edited.*', above }) });
    const send = (body: string) =>
      fetch(`${node.url}/tocsin/v1/observations`, { method: 'POST', body });
    await save(95);
    await send('edited.a 90.95\nedited.b 1\n');
    await save(89);
    await open('#/checks/Edited');
    await textOf(row('edited.a')).toMatch(
      /^unknown edited\.a not evaluated since the check was edited .*90\.95, is above 89/,
    );
    await textOf(page.locator('.unmatched')).toContain('Every instance is unknown');
    await open('#/alerts');
    await textOf(page.locator('.banner')).toContain('1 check has no value: Edited');
    await send('edited.b 1\n');
    await open('#/checks?q=Edited');
    await textOf(row('Edited')).toMatch(/^partly unknown .* 1 unknown 2 series/);
    await fetch(url, { method: 'DELETE' });
  });

  it('says what it cannot show of the past, and of a check that does not exist', async () => {
    await open('#/checks/Gone');
    await textOf(page.getByRole('alert')).toContain('Gone');
    await open(`?at=${new Date().toISOString()}#/checks`);
    await page.getByText('Only known for the present').waitFor();
    await page.getByRole('link', { name: 'firing and pending alerts' }).click();
    await textOf(page.locator('.headline')).toContain('2 pending');
  });

  describe('the editor', () => {
    const button = (name: string): Locator => page.getByRole('button', { name, exact: true });
    const field = (name: string): Locator => page.getByRole('textbox', { name, exact: true });
    const put = async (item: string, definition: object): Promise<void> => {
      const body = JSON.stringify(definition);
      const headers = { 'Content-Type': 'application/json' };
      const answer = await fetch(`${node.url}/tocsin/v1/${item}`, { method: 'PUT', headers, body });
      if (!answer.ok) throw new Error(await answer.text());
    };
    const stored = async (item: string): Promise<unknown> => {
      const answer = await fetch(`${node.url}/tocsin/v1/${item}`);
      return answer.ok ? ((await answer.json()) as { definition: unknown }).definition : null;
    };

    it('leads from a series without a check, by a drag, to a check that pages', async () => {
      await open('#/checks?show=series&q=temper');
      await page.getByRole('link', { name: 'Add a check on unwatched.temperature' }).click();
      const slider = page.getByRole('slider');
      // Just above the only reading, 21.
      await expect.poll(() => slider.getAttribute('aria-valuenow')).toBe('23');
      await textOf(page.locator('.outcome')).toBe('Would not have fired');
      const area = await page.locator('.area').boundingBox();
      await slider.hover();
      await page.mouse.down();
      await page.mouse.move(600, (area?.y ?? 0) + (area?.height ?? 0) - 10, { steps: 3 });
      await page.mouse.up();
      const dragged = Number(await field('Threshold above').inputValue());
      expect(dragged).toBeLessThan(21);
      await slider.press('ArrowDown');
      const above = Number(await field('Threshold above').inputValue());
      expect(above).toBeLessThan(dragged);
      await textOf(page.locator('.outcome')).toBe('Would have fired once and notified team once');
      await page.locator('.fired .strip').waitFor({ state: 'attached' });
      await expectUsableOnScreens(page);
      await button('Save').click();
      await page.getByText('Definition', { exact: true }).waitFor();
      const name = 'UnwatchedTemperatureHigh';
      expect(await stored(`checks/${name}`)).toEqual({
        name,
        series: 'unwatched.temperature',
        above,
      });
      const body = 'unwatched.temperature 21\n';
      await fetch(`${node.url}/tocsin/v1/observations`, { method: 'POST', body });
      await expect.poll(() => node.pages.join()).toContain(name);
    });

    it('keeps a typed threshold that equals the default of the form', async () => {
      await open('#/checks?edit=checks');
      await field('Threshold above').clear();
      await field('Threshold above').fill('90');
      await page.getByRole('combobox', { name: 'Series' }).fill('servers.*.load');
      await page.locator('.outcome[aria-busy=false]', { hasText: 'fired' }).waitFor();
      await page.getByRole('slider').waitFor();
      await field('Name').fill('TypedThreshold');
      await button('Save').click();
      await page.getByText('Definition', { exact: true }).waitFor();
      const saved = await stored('checks/TypedThreshold');
      await fetch(`${node.url}/tocsin/v1/checks/TypedThreshold`, { method: 'DELETE' });
      expect(saved).toMatchObject({ above: 90 });
    });

    it('trims a pasted name and series', async () => {
      await open('#/checks?edit=checks');
      await page.getByRole('combobox', { name: 'Series' }).fill('servers.*.load ');
      await field('Name').fill(' Pasted name ');
      await button('Save').click();
      await page.getByText('Definition', { exact: true }).waitFor();
      const saved = await stored('checks/Pasted%20name');
      await fetch(`${node.url}/tocsin/v1/checks/Pasted%20name`, { method: 'DELETE' });
      expect(saved).toMatchObject({ name: 'Pasted name', series: 'servers.*.load' });
    });

    it('warns of a rate of statsd before saving, even without series', async () => {
      const graphite = { url: node.url, targets: ['stats_counts.*'], from: '-10min' };
      await put('monitors/stats', { graphite });
      await put('checks/Errors', { series: 'stats_counts.errors', value: 'series', above: 1 });
      await open('#/checks?edit=checks&name=Errors');
      const warnings = () => expect.poll(() => page.locator('.trial .tone-warn').allInnerTexts());

      await page.locator('summary', { hasText: /^More/ }).click();
      await field('Value to judge').fill('rate(series, 1h)');

      await warnings().toEqual([
        expect.stringMatching(/statsd's count for each flush.*Write sum\(series, 1h\)/),
      ]);
      await textOf(page.locator('.outcome')).toBe('Preview');
      await field('Value to judge').fill('sum(series, 10m)');
      await warnings().toEqual([]);
      await button('Save').click();
      await page.getByText('Definition', { exact: true }).waitFor();
      for (const item of ['checks/Errors', 'monitors/stats'])
        await fetch(`${node.url}/tocsin/v1/${item}`, { method: 'DELETE' });
    });

    it('never overwrites what another has saved, and keeps keys that have no field', async () => {
      const check = {
        name: 'Shared',
        series: 'servers.*.disk',
        above: 98,
        cooldown: '1h',
        annotations: { summary: `${MARKUP}\nsecond line` },
        routes: [{ receiver: 'team', routes: [{ matchers: ['a="b"'], group_wait: '1s' }] }],
      };
      await put('checks/Shared', check);
      await open('#/checks?edit=checks&name=Shared');
      await field('For at least').fill('soon');
      await textOf(page.locator('.field', { has: field('For at least') })).toContain('for: "soon"');
      // A preview that is still unanswered at the next change is aborted.
      await page.route('**/preview', () => undefined, { times: 1 });
      const [outdated] = await Promise.all([
        page.waitForRequest('**/preview'),
        field('For at least').fill('4m'),
      ]);
      await field('For at least').fill('5m');
      await expect.poll(() => outdated.failure()).not.toBeNull();
      await put('checks/Shared', { ...check, above: 99 });
      const conflict = page.getByRole('region', { name: 'Conflict' });
      await textOf(conflict.locator('.diff').first()).toContain('− above: 98 + above: 99');
      await button('Save').click();
      await page.locator('.conflict:focus').waitFor();
      expect(await stored('checks/Shared')).toEqual({ ...check, above: 99 });
      await expectUsableOnScreens(page);
      await page.getByRole('link', { name: 'Silences' }).click();
      await page.getByRole('dialog').getByRole('button', { name: 'Cancel' }).click();
      await button('Take theirs').click();
      expect(await field('Threshold above').inputValue()).toBe('99');
      await button('Undo').click();
      await button('Save mine over theirs').click();
      await page.getByText('Definition', { exact: true }).waitFor();
      expect(await stored('checks/Shared')).toEqual({ ...check, for: '5m' });
      expect(await page.locator('main img').count()).toBe(0);
    });

    it('completes series by keys, and gives YAML for a check of the file', async () => {
      await open('#/checks?edit=checks&name=DiskFull');
      const series = page.getByRole('combobox', { name: 'Series' });
      await series.fill('disk serv');
      await page.getByRole('option', { name: 'servers.*.disk' }).waitFor();
      await series.press('ArrowDown');
      await series.press('Enter');
      await page.getByText('2 series match').waitFor();
      expect(await button('Save').count()).toBe(0);
      await button('Copy YAML').click();
      expect(parse(await field('YAML to copy').inputValue())).toEqual({
        checks: [{ name: 'DiskFull', series: 'servers.*.disk', above: 90 }],
      });
      await page.keyboard.press('ControlOrMeta+c');
      await page.getByText('Copied.').waitFor();
      await page.keyboard.press('Escape');
    });

    longIt('creates, changes and deletes a heartbeat as text, and keeps its key', async () => {
      await open('#/checks?show=heartbeats');
      await page.getByRole('link', { name: 'New heartbeat' }).click();
      const text = field('Definition as YAML');
      const key = 'another-key-that-nobody-may-read';
      await text.fill(`name: export\ninterval: 1h\ngrace: soon\nkey: ${key}`);
      await button('Save').click();
      await textOf(page.locator('.faults').last()).toContain('grace: "soon"');
      await text.fill((await text.inputValue()).replace('soon', '5m'));
      await button('Save').click();
      await page.getByRole('link', { name: 'Edit' }).click();
      expect(await text.inputValue()).toContain("key: '<secret>'");
      await text.fill((await text.inputValue()).replace('5m', '9m'));
      await text.press('Control+Enter');
      await textOf(page.locator('.opened .halves > .definition')).toContain('grace: 9m');
      expect((await fetch(`${node.url}/ping/${key}`)).status).toBe(200);
      await page.getByRole('link', { name: 'Edit' }).click();
      await button('Delete').click();
      await page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click();
      await page.getByRole('heading', { name: 'Heartbeats', exact: true }).waitFor();
      expect(await stored('heartbeats/export')).toBeNull();
      await open('#/incidents?show=events&kind=changes');
      await textOf(page.locator('.chronicle')).toMatch(
        /deleted heartbeat export.*changed heartbeat export/,
      );
      await open('#/cluster');
      await textOf(page.locator('.audit')).toContain('deleted the heartbeat export');
    });
  });
});
