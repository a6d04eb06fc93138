/**
 * Limits how much of the bundle `alert ls` and a node load. One import can pull in a megabyte, which costs time at every
 * start. To see what a change has added, compare the files that a failed test prints.
 */

import { readdir, readFile, stat } from 'node:fs/promises';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { command, configFile, isReady, PROGRAM, scratch, start, until } from './program.ts';

/** Returns what the coverage reports in this folder name. Node.js writes one report for each thread that has ended. */
async function loadedIn(coverage: string) {
  const reports = await readdir(coverage);
  const urls: string[] = [];
  for (const report of reports) {
    const { result } = JSON.parse(await readFile(path.join(coverage, report), 'utf8'));
    urls.push(...result.map(({ url }: { url: string }) => url));
  }
  const files = urls.filter((url) => url.includes('/io/bundle/')).map((url) => fileURLToPath(url));
  const sizes = await Promise.all(files.map(async (file) => (await stat(file)).size));
  return {
    threads: reports.length,
    urls,
    bytes: sizes.reduce((sum, size) => sum + size, 0),
    listing: files.map((file, i) => `${sizes[i]} ${path.basename(file)}`).join('\n'),
  };
}

it('alert ls loads under 600 kB of the bundle, no other package, and neither TLS nor undici', async () => {
  const coverage = await scratch();
  const args = ['alert', 'ls', '--url', 'http://127.0.0.1:1'];
  const { stderr } = await command('env', `NODE_V8_COVERAGE=${coverage}`, ...PROGRAM, ...args);
  expect(stderr).toContain('ECONNREFUSED');
  const { bytes, listing, urls } = await loadedIn(coverage);
  expect(urls).toContain('node:http');
  expect(urls.filter((url) => /node_modules|undici|^node:tls$/.test(url))).toEqual([]);
  expect(bytes).toBeGreaterThan(0);
  expect(bytes, `loaded:\n${listing}`).toBeLessThan(600_000);
});

it('a node with a long file loads under 4.5 MB of the bundle, and starts no worker thread', async () => {
  const comments = '# A comment makes the file long.\n'.repeat(300);
  const text = `${comments}route: {receiver: team}\nreceivers: [{name: team}]\n`;
  const config = await configFile(await scratch(), text);
  const coverage = await scratch();
  const env = { NODE_V8_COVERAGE: coverage };
  const daemon = await start({ config, dataDir: `${await scratch()}/data`, env });
  await until(() => isReady(daemon));
  expect(await daemon.kill('SIGTERM')).toBe(0);
  const { bytes, listing, threads } = await loadedIn(coverage);
  expect(threads).toBe(1);
  expect(bytes).toBeGreaterThan(0);
  expect(bytes, `loaded:\n${listing}`).toBeLessThan(4_500_000);
});
