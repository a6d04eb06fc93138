/** Commands whose `--url` lists several members, of which some fail. */

import { once } from 'node:events';
import { readdir } from 'node:fs/promises';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { parseUrl } from '../../../src/io/cli/shared/client.ts';
import { inProcess } from '../../system/blackbox/in-process.ts';
import { openHarness } from '../daemon/http/harness.ts';
import { temporaryFolder } from './recording.ts';

afterEach(() => void vi.unstubAllEnvs());

/** Starts a server that passes each request to `listener`. Its `requests` leave out the checks of its readiness. */
async function member(listener: RequestListener, onReady: RequestListener = answers(200, 'OK')) {
  const requests: string[] = [];
  const server = createServer((request, response) => {
    if (request.url === '/-/ready') return onReady(request, response);
    requests.push(`${request.method} ${request.url?.split('?')[0]}`);
    return listener(request, response);
  }).listen(0, '127.0.0.1');
  const stop = (): void => server.close().closeAllConnections();
  onTestFinished(stop);
  await once(server, 'listening');
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, requests, stop };
}

async function stopped(): Promise<string> {
  const { stop, url } = await member(hangs);
  stop();
  return url;
}

function answers(status: number, json: unknown): RequestListener {
  return (_, response) => response.writeHead(status).end(JSON.stringify(json));
}
const hangs: RequestListener = () => undefined;
const resets: RequestListener = ({ socket }) => socket.resetAndDestroy();
const prints: RequestListener = (_, response) => response.end('{"out":"all\\n"}\n{"exit":0}\n');

const SILENCE = ['silence', 'add', 'host=db1', '-c', 'upgrade', '-a', 'ana'];
/** Long enough for a healthy server on a busy machine. */
const SHORT = ['--timeout', '1s'];

it.each([
  ['a:1,b:2', ['http://a:1', 'http://b:2']],
  ['https://a,b', ['https://a', 'https://b']],
  ['http://a/x/, https://b/y,z', ['http://a/x', 'https://b/y,z']],
  ['http://ana:p,w@a,http://bo:p@w@[::1]:2', ['http://a', 'http://[::1]:2']],
  ['http://ana:p,w@a:1/x,y@z', 'http://a:1/x,y@z'],
  ['a:1,a:1', 'http://a:1'],
])('--url %s is read as %j', (text, urls) => {
  expect(parseUrl(text)).toEqual(typeof urls === 'string' ? urls : { all: urls });
});

it.each(['a,', ',a', 'a,,b', 'a,ftp://b', 'a:x,b', 'a,/x'])('--url %s is refused', (text) => {
  expect(() => parseUrl(text)).toThrow('or a list such as');
});

describe('a read', () => {
  it('passes members that are down, reset the connection or have no leader', async () => {
    const failing = [await member(resets), await member(answers(503, 'no leader'))];
    const urls = [await stopped(), ...failing.map(({ url }) => url), (await openHarness()).url];
    vi.stubEnv('TOCSIN_URL', urls.join());
    expect(await inProcess('silence', 'ls')).toMatchObject({ code: 0 });
    for (const { requests } of failing) expect(requests).toHaveLength(1);
  });

  it('shows the whole sentence of a member that does not know a flag of a history tool', async () => {
    const { url } = await member(
      answers(400, '--no-prove cannot be used with --url: it is unknown'),
    );
    expect(await inProcess('replay', '--no-prove', '--url', url)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('--no-prove cannot be used with --url: it is unknown'),
    });
  });

  it('takes a refusal as final', async () => {
    const a = await member(answers(403, 'no'));
    const b = await member(answers(200, []));
    expect(await inProcess('silence', 'ls', '--url', `${a.url},${b.url}`)).toMatchObject({
      code: 1,
    });
    expect(b.requests).toEqual([]);
  });

  it.each([['silence', 'ls'], ['status'], ['members', 'list'], ['noise'], ['backup', '-']])(
    'names each member with its reason, and no password, if all fail: %s',
    async (...args) => {
      const a = await stopped();
      const b = (await member(answers(503, 'no leader'))).url;
      const urls = `${a},${b}`.replaceAll('//', '//ana:hunter2@');
      const { code, stderr } = await inProcess(...args, '--url', urls);
      expect(code).toBe(4);
      expect(stderr).toMatch(RegExp(`\n  ${a} did not respond: .*REFUSED.*\n  ${b}/.*no leader`));
      expect(stderr).not.toContain('hunter2');
    },
  );
});

describe('a change', () => {
  it('is not sent to a member that is down, hangs or is not ready', async () => {
    const skipped = [await member(hangs, hangs), await member(hangs, answers(503, 'not ready'))];
    const harness = await openHarness();
    const urls = [await stopped(), ...skipped.map(({ url }) => url), harness.url].join();
    const { code, stdout } = await inProcess(...SILENCE, ...SHORT, '--url', urls);
    expect(code).toBe(0);
    expect((await harness.request('/api/v2/silences')).text).toContain(stdout.trim());
    expect(skipped.flatMap(({ requests }) => requests)).toEqual([]);
  });

  it.each([
    ['hangs', hangs, true],
    ['resets the connection', resets, true],
    ['has a proxy that gives up', answers(504, 'gateway timeout'), true],
    ['sends the code not-applied', answers(503, { detail: 'busy', code: 'not-applied' }), false],
    ['sends parts without that code', answers(503, { detail: 'not accepted in time' }), true],
  ])('goes to no second member if the first gets it and %s', async (_, listener, isUnknown) => {
    const a = await member(listener);
    const b = await member(answers(200, {}));
    const { code, stderr } = await inProcess(...SILENCE, ...SHORT, '--url', `${a.url},${b.url}`);
    expect([code, a.requests, b.requests]).toEqual([4, ['POST /api/v2/silences'], []]);
    expect(stderr.includes('the outcome is unknown')).toBe(isUnknown);
  });

  it('has a known outcome if the only node refuses the connection', async () => {
    const { stderr } = await inProcess(...SILENCE, '--url', await stopped());
    expect(stderr).toMatch(/^error: .*ECONNREFUSED.*\n$/);
  });

  it('stays with the member that answered the first request of the command', async () => {
    const a = await member(resets);
    const b = await member(answers(200, {}));
    await inProcess('members', 'remove', 'n3', '--url', `${a.url},${b.url}`);
    expect(a.requests).toEqual(['GET /tocsin/v1/status']);
    expect(b.requests.at(-1)).toBe('DELETE /tocsin/v1/members/n3');
  });

  it('reload names the member that has reloaded', async () => {
    const { url } = await openHarness();
    const { stdout } = await inProcess('reload', '--url', `${await stopped()},${url}`);
    expect(stdout).toBe(`${url} has reloaded its configuration\n`);
  });
});

describe('a stream', () => {
  it('comes from the next member if the first is silent for --timeout', async () => {
    const a = await member(hangs);
    const b = await member(prints);
    expect(await inProcess('replay', ...SHORT, '--url', `${a.url},${b.url}`)).toEqual({
      code: 0,
      stdout: 'all\n',
      stderr: `note: the answer comes from ${b.url}\n`,
    });
  });

  it('comes from a member that is not ready only if no member is ready', async () => {
    const a = await member(prints, answers(503, 'no leader'));
    const b = await member(prints);
    await inProcess('replay', '--url', `${a.url},${b.url}`);
    expect(a.requests).toEqual([]);
    b.stop();
    expect((await inProcess('replay', '--url', `${a.url},${b.url}`)).stdout).toBe('all\n');
  });

  it.each([['replay'], ['backup', '-']])('is never printed twice: %s', async (...args) => {
    const a = await member((_, response) => response.end('{"out":"part\\n"}\n'));
    const b = await member(prints);
    const { code, stdout } = await inProcess(...args, '--url', `${a.url},${b.url}`);
    expect([code, b.requests]).toEqual([4, []]);
    expect(stdout).toContain('part');
  });

  it('into a file begins again with the next member', async () => {
    const a = await member(answers(200, 'part'));
    const b = await member(answers(200, 'part'));
    const folder = await temporaryFolder();
    const { code } = await inProcess('backup', `${folder}/file`, '--url', `${a.url},${b.url}`);
    expect([code, b.requests, await readdir(folder)]).toEqual([4, ['GET /tocsin/v1/backup'], []]);
  });
});

it('a history command does not quote the password of an invalid URL', async () => {
  const { code, stderr } = await inProcess('replay', '--url', 'http://ana:hunter2@a:x');
  expect([code, stderr]).toEqual([2, expect.stringContaining('--url "…@a:x"')]);
});

it.each([[[]], [['--url', 'a:1']]])('export says why it asks no node: %j', async (flags) => {
  const { code, stderr } = await inProcess('export', '--out', 'folder', ...flags);
  expect([code, stderr]).toEqual([2, expect.stringMatching(/contains secrets.*data-dir/)]);
});
