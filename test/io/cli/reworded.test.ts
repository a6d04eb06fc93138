/** Commands decide by the fields of an answer, so a member may reword its sentences. */

import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { inProcess } from '../../system/blackbox/in-process.ts';
import { temporaryFolder } from './recording.ts';

const FILE = `checks:
  - name: Hot
    series: 'rack.*'
    above: 50
    routes:
      - receiver: team
`;

/** Runs `tocsin definition ARGS` against a member that lists `listed`, and answers all other requests alike. */
async function run(args, status, answer, listed: readonly object[] = []) {
  const server = createServer(({ method }, response) => {
    const isList = method === 'GET';
    response.writeHead(isList ? 200 : status).end(JSON.stringify(isList ? listed : answer));
  }).listen(0, '127.0.0.1');
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const file = `${await temporaryFolder()}/f.yml`;
  await writeFile(file, FILE);
  const words = args.split(' ').map((word) => (word === 'FILE' ? file : word));
  const { code, stderr, stdout } = await inProcess('definition', ...words, '--url', url);
  return { code, stdout, lines: stderr.replaceAll(file, 'f.yml').replace(url, 'URL').split('\n') };
}

const PROBLEMS = [
  { path: 'routes[0].receiver', detail: 'above: all, nobody has this name' },
  { path: 'above', detail: 'too low' },
];
const SENTENCE = PROBLEMS.map(({ detail }) => detail).join('; ');

it('a preview shows a problem of the check at its key', async () => {
  const answer = { detail: `this check is bad, as ${SENTENCE}`, problems: PROBLEMS };

  const { code, lines } = await run('preview FILE', 400, answer);

  expect([code, lines[0]]).toEqual([1, `f.yml:6:9: ${SENTENCE}`]);
});

it('apply shows each problem at its key', async () => {
  const { code, lines } = await run('apply FILE', 400, { detail: SENTENCE, problems: PROBLEMS });

  expect([code, ...lines.slice(0, 2)]).toEqual([
    1,
    'f.yml:6:9: above: all, nobody has this name',
    'f.yml:4:5: too low',
  ]);
});

it('apply shows a warning at its key', async () => {
  const answer = { version: 1, definition: {}, warningParts: [PROBLEMS[1]] };

  const { code, lines } = await run('apply FILE', 201, answer);

  expect([code, lines[0]]).toEqual([0, 'f.yml:4:5: warning: too low']);
});

it.each([
  ['preview FILE', 'error: URL/tocsin/v1/preview answered 400: check: above: bad; for: bad'],
  ['apply FILE', 'f.yml:2:5: check: above: bad; for: bad'],
])(
  '%s shows the whole sentence of an error without parts, and exits with 1',
  async (args, line) => {
    const { code, lines } = await run(args, 400, 'check: above: bad; for: bad');

    expect([code, lines[0]]).toEqual([1, line]);
  },
);

it.each([
  ['WARNING', { reason: 'taken, although it has no start', isWarning: true }],
  ['REFUSED', { reason: 'accepted, but then dropped' }],
])('the list of intakes says %s for %j', async (word, refusal) => {
  const lastRefusal = { at: '2026-01-05T00:00:00.000Z', ...refusal };
  const status = { open: 0, maxOpen: 9, lastEvent: null, lastRefusal };
  const intake = { kind: 'intakes', name: 'a', owner: 'api', version: 1, definition: {}, status };

  expect((await run('ls intakes', 200, null, [intake])).stdout).toContain(word);
});
