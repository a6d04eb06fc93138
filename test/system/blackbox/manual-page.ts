/** Runs the commands and configurations of a page of the manual. */

import { spawn } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { freePort } from '../../support/ports.ts';
import {
  command,
  listening,
  PROGRAM,
  scratch,
  until,
  type Daemon,
  type Finished,
} from './program.ts';

const ROOT = path.resolve(import.meta.dirname, '../../..');

/** A page of the manual and the folder of its reader. */
export class Page {
  readonly text: string;
  readonly folder: string;
  readonly nodes: Daemon[] = [];
  /** Runs a line without a shell. It returns null for a line that the shell must run. */
  shortcut: (line: string) => Promise<Finished> | null = () => null;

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

  /**
   * Runs the `sh` blocks of a section and puts its `yaml` blocks into tocsin.yml. Returns the output. `copied` has the
   * values that a reader copies from an earlier output, each under the value that the page shows.
   */
  async follow(heading: string, copied: Readonly<Record<string, string>> = {}): Promise<string> {
    let section = this.text.split(/^## /m).find((text) => text.startsWith(`${heading}\n`)) ?? '';
    for (const [shown, real] of Object.entries(copied)) section = section.replaceAll(shown, real);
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
    return this.shortcut(line) ?? command('bash', '-c', this.#script(line));
  }

  /** Waits until the first node has alerts with all these texts, and returns the list that shows them. */
  async lists(...texts: readonly string[]): Promise<string> {
    await until(async () => {
      const alerts = JSON.stringify(await this.nodes[0]?.get('/api/v2/alerts'));
      return texts.every((text) => alerts.includes(text));
    });
    const list = await this.run('tocsin alert ls');
    for (const text of texts) expect(list).toContain(text);
    return list;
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
