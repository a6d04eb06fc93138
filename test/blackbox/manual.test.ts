/** The commands and configurations of the manual, run as they are written, on free ports in a scratch folder. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { freePort } from '../support/ports.ts';
import { command, listening, PROGRAM, Receiver, scratch, until, type Daemon } from './program.ts';

const ROOT = path.resolve(import.meta.dirname, '../..');

it('getting-started.md leads from `tocsin init` to a notification and a service', async () => {
  const inbox = await Receiver.listen();
  const page = await Page.open('getting-started.md', { 9095: new URL(inbox.url).port });
  await page.follow('Start a node');
  await page.follow('Fire an alert');
  await page.lists('servers.web1.cpu is at 97', 'BackupFailed');
  page.showsHeaderOf(await page.run('tocsin alert ls'));
  await page.follow('Add a receiver');
  const names = inbox.notifications.map(({ alerts }) => alerts[0]?.labels['alertname']);
  expect(names).toContain('TocsinTest');
  expect(await page.follow('Silence it, and ask why')).toMatch(/silence \w+ .*load test/);

  expect(await page.nodes[0]?.kill('SIGINT')).toBe(0);
  const [, service = ''] = /^ExecStart=\S*\/(tocsin .*)/m.exec(page.text) ?? [];
  await page.run(service.replaceAll(/\/(etc|var\/lib)\/tocsin/g, '.'));
  expect(page.nodes).toHaveLength(2);
});

it('from-graphite.md fires alerts from carbon, from HTTP and from a poll', async () => {
  const graphite = createServer((_, response) => {
    const now = Math.floor(Date.now() / 60_000) * 60;
    const datapoints = [40, 40, 1].map((value, step) => [value, now + (step - 2) * 60]);
    response.end(JSON.stringify([{ target: 'web.rps', datapoints }]));
  });
  const port = await freePort();
  await once(graphite.listen(port, '127.0.0.1'), 'listening');
  onTestFinished(() => void graphite.close());
  const inbox = await Receiver.listen();
  const page = await Page.open('from-graphite.md', {
    8080: String(port),
    9095: new URL(inbox.url).port,
  });
  await page.follow('Write checks');
  await page.follow('Send the carbon stream');
  await page.lists(
    'root.free_percent is down to 4 %',
    'data.free_percent is down to 7 %',
    '8% of requests fail in eu',
  );
  expect(await page.follow('Poll Graphite')).not.toContain('warning');
  await page.lists('TrafficLow');
});

it('definitions.md defines a check in the node of `tocsin init`, and moves it into the file', async () => {
  const inbox = await Receiver.listen();
  const page = await Page.open('definitions.md', { 9095: new URL(inbox.url).port });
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
});

it('cluster.md makes a cluster of three that `tocsin status` shows', async () => {
  const page = await Page.open('cluster.md');
  // The example's receiver is a fixed port, which may be another program's.
  const inbox = await Receiver.listen();
  const example = await readFile(path.join(ROOT, 'examples/quickstart.yml'), 'utf8');
  await mkdir(path.join(page.folder, 'examples'));
  await writeFile(
    path.join(page.folder, 'examples/quickstart.yml'),
    example.replace('http://127.0.0.1:9095/', inbox.url),
  );
  await page.follow('Three members on one machine');
  expect(page.nodes).toHaveLength(3);
  await until(async () => {
    const { stdout } = await page.attempt('tocsin status');
    return stdout.match(/^n\d +(leader|follower) +n1 +yes /gm)?.length === 3;
  });
  page.showsHeaderOf(await page.run('tocsin status'));
});

/** A page of the manual and the folder of its reader. */
class Page {
  readonly text: string;
  readonly folder: string;
  readonly nodes: Daemon[] = [];

  /** What precedes each command: the folder and the default addresses. */
  readonly #prelude: string;

  private constructor(text: string, folder: string, prelude: string) {
    this.text = text;
    this.folder = folder;
    this.#prelude = prelude;
  }

  /** Each loopback port of the page becomes that of `servers`, or a free one. */
  static async open(name: string, servers: Readonly<Record<string, string>> = {}): Promise<Page> {
    const folder = await scratch();
    const text = await readFile(path.join(ROOT, 'docs', name), 'utf8');
    const prelude = `set -e; cd '${folder}'
      export TOCSIN_HTTP=127.0.0.1:9093 TOCSIN_PEER=127.0.0.1:9094 TOCSIN_CARBON=127.0.0.1:2003
      export TOCSIN_URL=http://$TOCSIN_HTTP TOCSIN_TIMEOUT=1m\n`;
    const address = /(?<=127\.0\.0\.1[:/])\d+/g;
    const ports = { ...servers };
    for (const [port] of (prelude + text).matchAll(address)) ports[port] ??= `${await freePort()}`;
    const moved = (written: string) => written.replaceAll(address, (port) => ports[port] ?? port);
    return new Page(moved(text), folder, moved(prelude));
  }

  /** Runs the `sh` blocks of a section and puts its `yaml` blocks into tocsin.yml. Returns the output. */
  async follow(heading: string): Promise<string> {
    const section = this.text.split(/^## /m).find((text) => text.startsWith(`${heading}\n`)) ?? '';
    const blocks = [...section.matchAll(/^```(sh|yaml)\n(.*?)\n```/gms)];
    if (blocks.length === 0) throw new Error(`no section "${heading}" with code`);
    let output = '';
    for (const [, language, code = ''] of blocks) {
      if (language === 'yaml') await this.#configure(code);
      else for (const line of code.split(/(?<!\\)\n/)) output += await this.run(line);
    }
    return output;
  }

  /** Runs a command that must succeed; a node stays running. */
  async run(line: string): Promise<string> {
    if (line.startsWith('tocsin start')) {
      const child = spawn('bash', ['-c', this.#script(line)]);
      onTestFinished(() => void child.kill('SIGKILL'));
      this.nodes.push(await listening(child, line));
      return '';
    }
    const { code, stdout, stderr } = await this.attempt(line);
    expect(code, `${line}\n${stdout}${stderr}`).toBe(0);
    return stdout + stderr;
  }

  attempt(line: string) {
    return command('bash', '-c', this.#script(line));
  }

  /** Waits until the list of alerts has all these texts. */
  async lists(...texts: readonly string[]): Promise<void> {
    await until(async () => {
      const alerts = await this.run('tocsin alert ls');
      return texts.every((text) => alerts.includes(text));
    });
  }

  showsHeaderOf(table: string): void {
    const [header = ''] = table.split('\n');
    expect(this.text.replaceAll(/ +/g, ' ')).toContain(`\n${header.replaceAll(/ +/g, ' ')}\n`);
  }

  #script(line: string): string {
    return this.#prelude + line.replace(/^tocsin /, () => `exec '${PROGRAM.join("' '")}' `);
  }

  /** Replaces the top-level keys that the block has. A block that begins by naming a file is another program's. */
  async #configure(block: string): Promise<void> {
    if (/^# \S+\.yml\n/.test(block)) return;
    const file = path.join(this.folder, 'tocsin.yml');
    const before = await readFile(file, 'utf8').catch(() => '');
    const merged = { ...parse(before), ...parse(block) };
    await writeFile(file, JSON.stringify(merged));
  }
}
