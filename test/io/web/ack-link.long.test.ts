/** The link in a real mail, on a phone: it stops the escalation, and no tool shows its token or key. */

import path from 'node:path';
import type { Route } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import {
  configFile,
  isReady,
  scratch,
  start,
  tocsin,
  until,
} from '../../system/blackbox/program.ts';
import { hasSmtpServer, startSmtpServer } from '../connectors/notify/smtp-server.ts';
import { CHROMIUM, openBrowser, openPage, show } from './browser.ts';
import { expectUsable } from './expectations.ts';

const configOf = (port: number): string => `
global: {smtp_smarthost: '127.0.0.1:${port}', smtp_from: tocsin@example.com, smtp_require_tls: false}
people: [{name: ana, email_configs: [{to: ana@example.com}]}]
escalations: [{name: ops, steps: [{notify: [ana], wait: 1h}]}]
route: {receiver: nobody, escalation: ops, group_wait: 0s}
receivers: [{name: nobody}]
`;

it.skipIf(CHROMIUM === '' || !hasSmtpServer)(
  'the link in a mail stops the escalation',
  { timeout: 120_000 },
  async () => {
    const [folder, smtp, browser] = await Promise.all([
      scratch(),
      startSmtpServer({ tls: 'none' }),
      openBrowser(),
    ]);
    onTestFinished(() => browser.close());
    const dataDir = path.join(folder, 'data');
    const daemon = await start({ config: await configFile(folder, configOf(smtp.port)), dataDir });
    await until(() => isReady(daemon));
    const labels = { alertname: 'DiskFull', instance: `db-${'1'.repeat(80)}` };
    await daemon.post('/api/v2/alerts', [{ labels, annotations: { summary: '<b>Disk</b> full' } }]);
    await until(() => smtp.mails.length > 0);
    const [link = ''] = /\/ack\/\w+/.exec(smtp.mails[0]?.parts['text/html'] ?? '') ?? [];

    const { complaints, page } = await openPage(browser, daemon.url(link));
    await show(page, { width: 360, colorScheme: 'dark' });
    await expectUsable(page);
    await expect
      .poll(() => daemon.get('/tocsin/v1/escalations'))
      .toMatchObject([{ notified: ['ana'] }]);
    await show(page, { width: 360, colorScheme: 'light' });
    await page.getByText('More actions').click();
    await page.getByLabel('Comment').fill('on it');
    await page.getByRole('button', { name: 'Acknowledge as ana' }).click();
    await page.getByRole('heading', { name: 'Acknowledged by ana' }).waitFor();
    await expectUsable(page);
    expect(complaints).toEqual([]);
    expect(await daemon.get('/tocsin/v1/escalations')).toEqual([]);

    const url = ['--url', daemon.url('')];
    const listed = await tocsin('alert', 'ls', '--acked', ...url);
    expect(listed.stdout).toMatch(/DiskFull +active +ana .*on it/);
    const second = await tocsin('alert', 'ack', 'DiskFull', '-a', 'ben', ...url);
    expect(second).toMatchObject({
      code: 0,
      stderr: expect.stringMatching(
        /^1 alert already acknowledged by "ana"; add --take to take over\n/,
      ),
    });
    expect(await tocsin('alert', 'unack', 'DiskFull', ...url)).toEqual({ ...second, stderr: '' });

    const [{ id = '' } = {}] = (await daemon.get('/tocsin/v1/notifications')) as { id?: string }[];
    const preview = JSON.stringify(await daemon.get(`/tocsin/v1/notifications/${id}/message`));
    expect(preview).toContain('/ack/TOKEN');
    expect(preview + daemon.log.join('\n')).not.toContain(link.slice(-54));
    await daemon.kill('SIGTERM');
    const { stdout } = await tocsin('snapshot', 'show', dataDir, '-o', 'json');
    expect(JSON.parse(stdout)).toMatchObject({
      state: { secrets: { links: { value: '<secret>' } } },
    });
  },
);

it.skipIf(CHROMIUM === '' || !hasSmtpServer)(
  'the graph on the page of a link arrives without moving anything',
  { timeout: 120_000 },
  async () => {
    const [folder, smtp, browser] = await Promise.all([
      scratch(),
      startSmtpServer({ tls: 'none' }),
      openBrowser(),
    ]);
    onTestFinished(() => browser.close());
    const file = `${configOf(smtp.port)}checks: [{name: Hot, series: 'cpu.*', above: 90}]`;
    const dataDir = path.join(folder, 'data');
    const daemon = await start({ config: await configFile(folder, file), dataDir });
    await until(() => isReady(daemon));
    await daemon.carbon('cpu.a 95 -1\ncpu.b 97 -1\n');
    await until(() => smtp.mails.length > 0);
    const [link = ''] = /\/ack\/\w+/.exec(smtp.mails[0]?.parts['text/html'] ?? '') ?? [];
    const { complaints, page } = await openPage(browser, 'about:blank');
    await show(page, { width: 390, colorScheme: 'dark' });
    const heldImage = new Promise<Route>((hold) => void page.route(/\?graph=/, hold));
    const places = () =>
      Promise.all(['button.go', 'main ul'].map((each) => page.locator(each).boundingBox()));

    await page.goto(daemon.url(link), { waitUntil: 'domcontentloaded' });
    const before = await places();
    await (await heldImage).continue();
    await page.evaluate('document.querySelector("img").decode()');

    expect(await places()).toEqual(before);
    await expectUsable(page);
    expect(complaints).toEqual([]);
    await page.unroute(/\?graph=/);
    await page.goto(daemon.url(link + (await page.locator('img').getAttribute('src'))));
    expect(await page.locator('.graph').getAttribute('aria-label')).toContain(
      'cpu.a: from 95 to 95, last 95',
    );
  },
);
