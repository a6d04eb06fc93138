/** Every curl command that the manual or the program offers survives the restart of a node. */

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { toolNamed } from '../../../src/io/web/views/definitions/intakes/tools.ts';
import { freePort } from '../../support/ports.ts';
import { hasTool } from '../../support/tools.ts';

/** Returns the lines with a curl command below these paths, each after the name of its file. */
function curlLinesIn(...paths: readonly string[]): readonly string[] {
  const command = '(^|[|;`] *|^ +)curl +[-"$h]';
  const found = execFileSync('git', ['grep', '--untracked', '-E', command, '--', ...paths]);
  // In a sentence, such as "so `curl -d` works", the command has no address.
  return found
    .toString()
    .split('\n')
    .filter((line) => /http|\$|\\$/.test(line));
}

it('each command of the manual that calls Tocsin retries a refused connection', () => {
  const lines = curlLinesIn('README.md', 'docs').filter((line) => !line.includes('telegram.org'));
  expect(lines.length).toBeGreaterThan(10);
  expect(lines.filter((line) => !line.includes('--retry 5 --retry-connrefused'))).toEqual([]);
});

it('the program builds its commands in one place', () => {
  expect(curlLinesIn('src')).toEqual([
    expect.stringMatching(/^src\/io\/base\/lib\/text\/curl-line\.ts:/),
  ]);
});

it.runIf(hasTool('curl'))(
  'the command for a script delivers its alert once the port opens',
  async () => {
    const port = await freePort();
    const [[, line] = ['', '']] =
      toolNamed('scripts')?.settings(`http://127.0.0.1:${port}`, 'k') ?? [];
    const bodies: string[] = [];
    const server = createServer((request, response) => {
      void text(request).then((body) => response.end(String(bodies.push(body))));
    });
    onTestFinished(() => void server.close());

    const curl = spawn('sh', ['-c', line]);
    const exit = once(curl, 'exit');
    // The port opens only after curl has reported its first failure.
    await once(curl.stderr, 'data');
    server.listen(port, '127.0.0.1');

    expect(await exit).toEqual([0, null]);
    expect(bodies).toEqual([expect.stringContaining('raid/db-1')]);
  },
);
