/** The commands and configurations of the manual, run as they are written, on free ports in a scratch folder. */

import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { longIt } from '../../support/long.ts';
import { Page } from './manual-page.ts';
import { Receiver, until } from './program.ts';

it('getting-started.md leads from `tocsin init` to a notification and a service', async () => {
  const inbox = await Receiver.listen();
  const page = await Page.open('guides/getting-started.md', { 9095: new URL(inbox.url).port });
  await page.follow('Start a node');
  await page.follow('Fire an alert');
  page.showsHeaderOf(await page.lists('servers.web1.cpu is at 97', 'BackupFailed'));
  await page.follow('Add a receiver');
  const names = inbox.notifications.map(({ alerts }) => alerts[0]?.labels['alertname']);
  expect(names).toContain('TocsinTest');
  expect(await page.follow('Silence it, and ask why')).toMatch(/silenced it.*load test/);

  expect(await page.nodes[0]?.kill('SIGINT')).toBe(0);
  const [, service = ''] = /^ExecStart=\S*\/(tocsin .*)/m.exec(page.text) ?? [];
  await page.run(service.replaceAll(/\/(etc|var\/lib)\/tocsin/g, '.'));
  expect(page.nodes).toHaveLength(2);
});

longIt(
  'definitions.md defines a check in the node of `tocsin init`, and moves it into the file',
  async () => {
    const inbox = await Receiver.listen();
    const page = await Page.open('guides/definitions.md', { 9095: new URL(inbox.url).port });
    const [, web = ''] = /^```yaml\n(# web\.yml\n.*?)```/ms.exec(page.text) ?? [];
    await writeFile(path.join(page.folder, 'web.yml'), web);
    await page.run('tocsin init');
    await page.run('tocsin start --config tocsin.yml');
    const output = await page.follow('From the command line');
    page.showsHeaderOf(output.slice(output.indexOf('KIND')));
    await until(() => inbox.notifications.length > 0);
    expect(await page.follow('Over HTTP')).toMatch(/"owner":"api".*"ok":true/s);
    expect(await page.follow('Preview')).toMatch(/HighLoad: 1 series, 2 alerts.*"series":1,/s);
    await page.follow('Move definitions into the file');
    expect(await page.run('tocsin definition apply - < definitions.yml')).toBe(
      'receivers/web-team unchanged\nchecks/HighLoad unchanged\n',
    );

    const exported = await readFile(path.join(page.folder, 'definitions.yml'), 'utf8');
    const file = {
      route: { receiver: 'web-team' },
      ...parse(exported.replace('<secret>', inbox.url)),
    };
    await writeFile(path.join(page.folder, 'tocsin.yml'), JSON.stringify(file));
    await page.run('curl -fsS -X POST $TOCSIN_URL/-/reload');
    expect(await page.run('tocsin definition ls checks')).toMatch(/HighLoad +file +\d+ +firing/);
  },
);
