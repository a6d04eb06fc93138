/** What an import brings, in a browser: empty turns, rotations that are on call together, and overrides of shared shifts. */

import path from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { ListedShift } from '../../../../src/io/service/api/schedules.ts';
import { longIt } from '../../../support/long.ts';
import { CHROMIUM, openBrowser, openPage, visit } from '../browser.ts';
import { expectMessage, expectUsableOnScreens, textOf } from '../expectations.ts';
import { startNode, type Night } from '../night.ts';
import { controlsOf, EMPTY_NODE, startChannel, type Channel } from '../team.ts';

const NAMES = ['mia', 'raj', 'noa', 'zoe', ...Array.from({ length: 60 }, (_, i) => `p${i}`)];
const NOW = Date.now();
const day = (days: number): string => new Date(NOW + days * 86_400_000).toISOString().slice(0, 16);
const turns = (people: readonly unknown[], more = {}) => ({
  people,
  start: day(-1),
  shift: '1w',
  ...more,
});
/** Mia is always on call. Raj is on call with her for six more days, and then Noa for a week. */
const SHARED = { rotations: [turns(['mia']), turns(['raj', 'noa'], { together: true })] };

describe.skipIf(CHROMIUM === '')('imported definitions, in a browser', { timeout: 240_000 }, () => {
  let channel: Channel;
  let node: Night;
  let browser: Browser;
  let page: Page;
  let complaints: readonly string[];

  const button = (name: string) => controlsOf(page).button(name);
  const field = (name: string) => controlsOf(page).field(name);
  const open = (hash: string) => visit(page, `${node.url}/#/${hash}`);
  const shiftToday = (hasText: string) =>
    page.locator('[aria-current=date] button.shift', { hasText });
  const get = async <T>(route: string): Promise<T> =>
    (await (await fetch(`${node.url}/tocsin/v1/${route}`)).json()) as T;
  const put = async (item: string, definition: object): Promise<void> => {
    const init = { method: 'PUT', body: JSON.stringify(definition) };
    const answer = await fetch(`${node.url}/tocsin/v1/definitions/${item}`, init);
    if (!answer.ok) throw new Error(await answer.text());
  };
  const stored = async (item: string): Promise<unknown> =>
    (await get<{ definition: unknown }>(`definitions/${item}`)).definition;
  const save = async (name: string): Promise<void> => {
    await button('Save').click();
    await expectMessage(page, `${name} is saved.`);
  };
  /** Who is on call in each of the next shifts. An asterisk marks an override. */
  const nextShifts = (schedule: string, count: number) =>
    expect.poll(async () =>
      (await get<ListedShift[]>(`schedules/${schedule}/shifts`))
        .slice(0, count)
        .map(({ override, people }) => `${people.toSorted().join(' ')}${override ? '*' : ''}`),
    );

  beforeAll(async () => {
    channel = await startChannel();
    const people = NAMES.map((name) => ({ name, webhook_configs: [{ url: channel.url }] }));
    const files = { 'tocsin.yml': `${EMPTY_NODE}people: ${JSON.stringify(people)}\n` };
    [browser, node] = await Promise.all([
      openBrowser(),
      startNode(path.resolve(import.meta.dirname, '../../../..'), files),
    ]);
    ({ page, complaints } = await openPage(browser, `${node.url}/`, { timezoneId: 'UTC' }));
  });
  afterEach(() => expect(complaints).toEqual([]));
  afterAll(async () => {
    await browser.close();
    await node.close();
    channel.close();
  });

  it('replaces one person by default, and keeps each colleague on call', async () => {
    await put('schedules/shared', SHARED);
    await open('on-call/shared');
    await shiftToday('mia, raj').click();
    await page.getByText('raj stays on call.').waitFor();
    await page.getByText('Other times').click();
    await field('End').fill(day(8));
    await page.getByText('raj and noa stay on call.').waitFor();
    await expectUsableOnScreens(page);
    await field('Find a person').fill('zo');
    await button('zoe').click();
    await field('Your name').fill('nina');
    await button('Continue').click();
    await nextShifts('shared', 3).toEqual(['raj zoe*', 'noa zoe*', 'mia noa']);
    await button('Undo').click();
    await nextShifts('shared', 2).toEqual(['mia raj', 'mia noa']);
  });

  it('gives a shift to several people or to nobody, and cancels that', async () => {
    await open('on-call/shared');
    await shiftToday('mia, raj').click();
    for (const name of ['Everybody', 'Several people', 'noa', 'zoe', 'Create the override'])
      await button(name).click();
    await nextShifts('shared', 1).toEqual(['noa zoe*']);
    await open('on-call?show=people&open=zoe');
    await textOf(page.locator('.my-shifts')).toContain('shared on call now until');
    await open('on-call/shared');
    await button('Cancel override').click();
    await shiftToday('mia, raj').click();
    for (const name of ['Everybody', 'Nobody']) await button(name).click();
    await page.getByText('this schedule pages nobody').waitFor();
    await expectUsableOnScreens(page);
    await button('Leave nobody on call').click();
    await nextShifts('shared', 1).toEqual(['*']);
    await textOf(page.locator('div.overrides')).toContain('Nobody on call');
    await shiftToday('nobody').click();
    await page.getByRole('dialog').getByRole('button', { name: 'Cancel override' }).click();
    await nextShifts('shared', 1).toEqual(['mia raj']);
  });

  it('does not offer a shift that is over, although the clock of the browser is behind', async () => {
    await put('schedules/late', { rotations: [turns(['mia'])] });
    const late = (await openPage(browser, `${node.url}/`, { timezoneId: 'UTC' })).page;
    await late.clock.setFixedTime(Date.now() - 2_000);
    await put('schedules/late', { rotations: [turns(['raj'])] });
    await visit(late, `${node.url}/#/on-call/late`);
    const served = late.locator('.calendar .shift', { hasText: 'mia' }).last();
    expect(await served.evaluate((element) => element.tagName)).toBe('P');
    await late.close();
  });

  it('edits empty turns, and keeps rotations together when others end or move', async () => {
    const ended = turns(['p0'], { start: day(-30), end: day(-2) });
    const later = { start: day(2) };
    const rotations = [turns(['mia'], later), ended, turns(['raj', []], { together: true })];
    await put('schedules/edited', { rotations: [...rotations, turns(['noa'], later)] });
    await open('on-call?edit=schedules&name=edited');
    const rotation = (n: number) => page.getByRole('group', { name: `Rotation ${n}`, exact: true });
    // Raj's rotation was joined to the ended rotation, so Mia's rotation replaces it.
    await textOf(page.getByRole('region', { name: 'Calendar' })).toMatch(
      /raj is on.*until.* mia from/,
    );
    await rotation(1).getByRole('button', { name: 'Add empty turn' }).click();
    await rotation(1).getByRole('button', { name: 'Move person 2 up' }).click();
    await rotation(3).getByRole('checkbox').check();
    await button('Move rotation 3 up').click();
    await button('Move rotation 2 up').click();
    await rotation(2).getByRole('button', { name: 'Add person' }).click();
    await rotation(2).getByLabel('Person 3', { exact: true }).selectOption('Nobody (empty turn)');
    await expectUsableOnScreens(page);
    await button('Save').click();
    await textOf(page.getByRole('dialog')).toContain('Rotation 3: This rotation of');
    await button('Save anyway').click();
    await expectMessage(page, 'edited is saved.');
    expect(await stored('schedules/edited')).toEqual({
      name: 'edited',
      rotations: [
        turns(['noa'], later),
        turns(['raj', [], []], { together: true }),
        turns([[], 'mia'], later),
      ],
    });
  });

  it('leaves everybody in the running shift when the first of two joined rotations changes', async () => {
    await put('schedules/running', SHARED);
    await open('on-call?edit=schedules&name=running');
    await field('Person 1').first().focus();
    await field('Person 1').first().selectOption('zoe');
    await page.getByRole('checkbox', { name: /from the next change of shifts/ }).waitFor();
    await save('running');
    await nextShifts('running', 2).toEqual(['mia raj', 'noa zoe']);
    await open('on-call?show=schedules');
    await page.getByText('Together with the rotation above: raj, noa').first().waitFor();
  });

  it('saves a dozen rotations with hundreds of turns as they are', async () => {
    const rotations = Array.from({ length: 12 }, (_, r) => {
      const people = Array.from({ length: 300 }, (__, i) =>
        i % 7 > 4 ? [] : i % 7 === 4 ? ['mia', `p${r}`] : `p${(i + r) % 60}`,
      );
      return turns(people, { start: `${day(-1)}:30`, shift: '1d', together: r % 3 > 0 });
    });
    await put('schedules/large', { rotations });
    await open('on-call?edit=schedules&name=large');
    await button('Show all 300 turns').first().click();
    await field('Person 300').waitFor();
    await field('Time zone').fill('Etc/UTC');
    await save('large');
    expect(await stored('schedules/large')).toEqual({
      name: 'large',
      location: 'Etc/UTC',
      rotations,
    });
    await open('on-call?show=schedules');
    await page.getByText('in 300 turns, 85 of them empty').first().waitFor();
  });

  longIt('keeps low urgency, and a route that switches the policy off', async () => {
    const policy = { steps: [{ notify: ['mia'], wait: '5m' }], urgency: 'low', ack_hold: '1h' };
    await put('escalations/quiet', policy);
    await open('on-call?edit=escalations&name=quiet');
    await field('Hold similar alerts for').fill('2h');
    await save('quiet');
    expect(await stored('escalations/quiet')).toEqual({ name: 'quiet', ...policy, ack_hold: '2h' });
    const quiet = { matchers: ['severity="info"'], escalation: '' };
    for (const [name, routes] of Object.entries({
      off: [{ escalation: '' }],
      lesser: [quiet, { escalation: 'quiet' }],
    })) {
      await put(`intakes/${name}`, { key: name.padEnd(32, '0'), routes });
      await open(`checks?edit=intakes&name=${name}`);
      await page.locator('summary', { hasText: 'More' }).click();
      await field('Close after').fill('7d');
      await save(name);
      const intake = { name, key: '<secret>', routes, close_after: '7d' };
      expect(await stored(`intakes/${name}`)).toEqual(intake);
    }
  });

  longIt('leaves such a schedule to its own form in the guided setup', async () => {
    await put('schedules/gaps', { rotations: [turns(['mia', []])] });
    // The name and the hold mark a policy that the setup has made.
    await put('escalations/on-call', {
      steps: [{ notify: ['gaps'], wait: '15m' }],
      ack_hold: '1h',
    });
    await open('setup/team');
    await textOf(page.locator('main')).toMatch(
      /notifies gaps \(now mia\).*its schedules have settings/,
    );
    expect(await button('Save the rotation').count()).toBe(0);
  });
});
