/** A real node starts with its clock nine hours ahead. After the correction, the history has the right times. */

import { describe, expect, it, onTestFinished } from 'vitest';
import { HOUR_MS, MINUTE_MS } from '../../../../src/io/base/lib/time/durations.ts';
import type { ReadingsAnswer } from '../../../../src/io/service/api/history.ts';
import { CHROMIUM, openBrowser, openPage } from '../../../io/web/browser.ts';
import { textOf } from '../../../io/web/expectations.ts';
import { isJournalWhole } from '../../../support/journal-files.ts';
import { Leaping } from '../../../support/leaping-clock.ts';
import { thorough } from '../../../support/thorough.ts';
import { hasTool } from '../../../support/tools.ts';
import { inProcess } from '../in-process.ts';
import { configFile, isReady, Receiver, scratch, start, until } from '../program.ts';
import { ask, onCallConfig } from './questions.ts';

const iso = (at: number): string => new Date(at).toISOString();

describe.skipIf(!hasTool('faketime'))('without libfaketime no clock can be wrong here', () => {
  it.for(thorough(['a restart', 'SIGUSR2'], ['a restart']))(
    'after a correction by %s, every answer has the times of the wall clock',
    { timeout: 180_000 },
    async (correction) => {
      const folder = await scratch();
      const receiver = await Receiver.listen();
      const beganAt = Date.now();
      const clock = new Leaping(folder, 'n1');
      const config = await configFile(folder, onCallConfig(receiver.url));
      const options = { config, dataDir: `${folder}/data`, env: await clock.env() };
      clock.leap(9 * 3_600);
      let node = await start(options);
      await until(() => isReady(node));
      clock.leap(0);
      if (correction === 'SIGUSR2') node.process.kill('SIGUSR2');
      else {
        await node.kill('SIGTERM');
        node = await start(options);
      }
      const audit = async () => JSON.stringify(await node.get('/tocsin/v1/audit'));
      await until(async () => (await audit()).includes('acceptClock'));
      const { appliedIndex } = (await node.get('/tocsin/v1/status')) as { appliedIndex: number };
      await until(() => isJournalWhole(options.dataDir, appliedIndex));

      await node.carbon('web.cpu 95\n');
      await node.post('/api/v2/alerts', [
        { labels: { alertname: 'Down' }, startsAt: iso(beganAt) },
      ]);
      const matchers = [{ name: 'alertname', value: 'Other', isRegex: false }];
      const period = { startsAt: iso(Date.now()), endsAt: iso(Date.now() + HOUR_MS) };
      await node.post('/api/v2/silences', { matchers, ...period, createdBy: 'ana', comment: '' });
      await until(async () => (await ask(node, '/history/pages')).text.includes('"Down"'));
      await until(async () => (await ask(node, '/history/pages')).text.includes('"Busy"'));

      const from = iso(beganAt - MINUTE_MS);
      const to = iso(Date.now() + MINUTE_MS);
      const query = `from=${from}&to=${to}`;
      const flags = `--from ${from} --to ${to}`;
      for (const [question, expected] of [
        [`/history/timeline?texts=true&${query}`, period.endsAt],
        [`/history/timeline?newest=true&${query}`, iso(beganAt)],
        [`/history/incidents?${query}`, '"count":2'],
        [`/history/pages?${query}`, 'Busy'],
        [`/history/explain?alert=Busy&${query}`, '"firings":1'],
        [`/history/shifts?${query}`, 'ana'],
        [`/history/review?${query}&csv=summary`, '\n2,'],
        [`replay ${flags}`, 'Busy'],
        [`replay ${flags} -o json`, 'Busy'],
        [`explain Down ${flags} -o json`, iso(beganAt)],
        [`report ${flags} -o json --what-if`, 'Busy'],
        [`incidents ${flags} -o csv`, 'Busy'],
        [`noise ${flags} --group-by hour -o csv`, ':00,2,'],
        ['config log', 'first'],
      ] as const) {
        const { text } = await ask(node, question);
        const times = text.match(/\d{4}-\d\d-\d\dT\d\d:\d\d/g) ?? [];
        const isWrong = (time: string) => Math.abs(Date.parse(`${time}Z`) - beganAt) > 3 * HOUR_MS;
        expect({ question, text, wrong: times.filter(isWrong) }).toEqual({
          question,
          text: expect.stringContaining(expected),
          wrong: [],
        });
      }
      const readings = await ask(node, `/readings?series=web.cpu&step=1s&${query}`);
      const [readAt = 0] = (JSON.parse(readings.text) as { at: number[] }).at;
      expect(Math.abs(readAt - beganAt)).toBeLessThan(HOUR_MS);
      const plot = (await node.get('/tocsin/v1/readings?series=web.cpu')) as ReadingsAnswer;
      expect(Math.round((plot.to - plot.from) / MINUTE_MS)).toBe(180);
      const past = await fetch(node.url('/api/v2/alerts?at=now'));
      expect(await past.text()).toContain('Busy');
      expect(Date.parse(past.headers.get('Tocsin-At') ?? '')).toBeLessThan(beganAt + HOUR_MS);

      expect((await inProcess('status', '--url', node.url(''))).stderr).toMatch(
        /warning: log time is (8h59m\w*|9h\w*) ahead of the wall clock/,
      );

      // The page of an alert asks the history about the alert's start, which the present state has in log time.
      if (CHROMIUM === '') return;
      const [busy] = (await node.get('/api/v2/alerts?filter=alertname=Busy')) as {
        fingerprint: string;
      }[];
      const browser = await openBrowser();
      onTestFinished(() => browser.close());
      const { page } = await openPage(browser, node.url(`/#/alerts/${busy?.fingerprint}`));
      const timeline = page.getByRole('region', { name: 'Timeline' });
      await textOf(timeline).toMatch(/it fired/i);
      await textOf(page.locator('.readings figcaption')).toContain('latest 95');
      await timeline.getByRole('button', { name: 'Details' }).click();
      await page.getByLabel('Person or receiver').selectOption('ana');
      await textOf(page.locator('.why-not [role=status]')).toMatch(/ana was (paged|notified)/);
    },
  );
});
