/** `tocsin verify --url`. Each member is a small server that runs the real tools on a real data directory. */

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { runTool } from '../../../src/io/cli/node-tools.ts';
import { DOCUMENTS } from '../../../src/io/cli/shared/documents.ts';
import { Scenario } from '../../support/scenario.ts';
import { inProcess } from '../../system/blackbox/in-process.ts';
import { record, temporaryFolder } from './recording.ts';

function logWith(host: string): readonly Uint8Array[] {
  const scenario = new Scenario();
  for (let i = 0; i < 12; i++)
    scenario.push({ alertname: 'Down', host: i === 10 ? host : `h${i}` }).at(`${i + 1}:00`);
  return scenario.log;
}

const LOG = logWith('a');

type Sketch = Partial<Parameters<typeof record>[1]> & {
  readonly appliedIndex?: number;
  /** The log is pruned up to this index. */
  readonly prunedTo?: number;
};

/** Starts the members n1, n2 and so on, which list each other. */
async function cluster(...sketches: readonly Sketch[]) {
  const members: { name: string; nodeId: string; httpAddress: string }[] = [];
  const stops: (() => void)[] = [];
  for (const { batches = LOG, appliedIndex = batches.length, prunedTo, ...sketch } of sketches) {
    const directory = await temporaryFolder();
    const name = `n${members.length + 1}`;
    const log = await record(directory, { batches, segmentBytesMax: 1_000, ...sketch });
    if (prunedTo !== undefined) await log.prune(prunedTo);
    const { clusterId = 'c' } = sketch;
    const status = {
      name,
      nodeId: name,
      clusterId,
      firstIndex: log.firstIndex,
      appliedIndex,
      members,
    };
    const server = createServer((request, response) => {
      const args = new URL(request.url ?? '', 'http://node').searchParams.getAll('arg');
      const answer =
        args.length === 0
          ? Response.json(status)
          : runTool(args, { directory, lastIndex: appliedIndex });
      response.setHeaders(answer.headers);
      void answer.text().then((text) => response.end(text));
    }).listen(0, '127.0.0.1');
    const stop = (): void => server.close().closeAllConnections();
    onTestFinished(stop);
    stops.push(stop);
    await once(server, 'listening');
    members.push({
      name,
      nodeId: name,
      httpAddress: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    });
  }
  return { stops, urls: members.map(({ httpAddress }) => httpAddress) };
}

async function verified(...urls: readonly string[]) {
  const { code, stderr, stdout } = await inProcess('verify', '--url', urls.join(), '-o', 'json');
  const document = DOCUMENTS['replicas']?.parse(JSON.parse(stdout));
  const { replicas } = document as { replicas: { state: string; firstIndex?: number }[] };
  return { code, stderr, replicas, states: replicas.map(({ state }) => state) };
}

it('finds all members from one URL, and compares logs that begin and end at different entries', async () => {
  const last = LOG.length;
  const pruned = { snapshotsAt: [last - 4], prunedTo: last - 4, appliedIndex: last - 1 };
  const { urls } = await cluster({}, pruned, { appliedIndex: last - 2 });
  const { code, replicas, states, stderr } = await verified(...urls.slice(0, 1));
  expect([code, states]).toEqual([0, ['good', 'good', 'good']]);
  expect(replicas[1]?.firstIndex).toBeGreaterThan(1);
  expect(stderr).toBe(`up to entry ${last - 2}, n1, n2, n3 have the same log and state\n`);
});

const LAST = LOG.length;
const ENDS_WITH_MEMBERSHIP = { membershipAt: [LAST - 1, LAST] };

it.each([
  ['neither member has a snapshot there', {}],
  ['one member has a snapshot there', { snapshotsAt: [LAST] }],
])('compares logs that end with changes of the membership, if %s', async (_, second) => {
  const { urls } = await cluster(ENDS_WITH_MEMBERSHIP, { ...ENDS_WITH_MEMBERSHIP, ...second });
  const { code, states } = await verified(...urls);
  expect([code, states]).toEqual([0, ['good', 'good']]);
});

it('finds a difference before a change of the membership', async () => {
  const other = { ...ENDS_WITH_MEMBERSHIP, batches: logWith('b').with(3, logWith('b')[4]) };
  const { urls } = await cluster(ENDS_WITH_MEMBERSHIP, other);
  expect((await verified(...urls)).states).toEqual(['differs', 'differs']);
});

it('names the member whose log differs', async () => {
  const { urls } = await cluster({}, { batches: logWith('b') }, {});
  const { code, states, stderr } = await verified(...urls);
  expect([code, states]).toEqual([1, ['good', 'differs', 'good']]);
  expect(stderr).toContain('n2: its log at entry');
});

it('names the member whose state differs although its log is the same', async () => {
  const disturb: Sketch['disturb'] = (state) => ({ ...state, alerts: new Scenario().state.alerts });
  const { urls } = await cluster({}, {}, { snapshotsAt: [LOG.length], disturb });
  const { code, states, stderr } = await verified(...urls);
  expect([code, states]).toEqual([1, ['good', 'good', 'differs']]);
  expect(stderr).toContain('n3: its state at entry');
});

it('a member that lags hides no later difference of the other members', async () => {
  const { urls } = await cluster({ appliedIndex: 3 }, {}, { batches: logWith('b') });
  expect(await verified(...urls)).toMatchObject({
    code: 1,
    states: ['good', 'differs', 'differs'],
  });
});

it('a member that is down is not good', async () => {
  const { stops, urls } = await cluster({}, {}, {});
  stops[2]?.();
  const { code, states, stderr } = await verified(...urls.slice(0, 1));
  expect([code, states]).toEqual([4, ['good', 'good', 'no answer']]);
  expect(stderr).toMatch(/^n3: .*REFUSED.*\n.*the other members are not verified/);
});

it('compares nothing with one member, with two addresses of one member, or with two clusters', async () => {
  const [one = ''] = (await cluster({})).urls;
  const { urls } = await cluster({}, { clusterId: 'other' });
  for (const list of [[one], [one, `${one}/.`], urls]) {
    const { code, stderr } = await verified(...list);
    expect([code, stderr]).toEqual([3, expect.stringContaining('nothing was compared')]);
  }
});

it('refuses directories together with --url', async () => {
  expect(await inProcess('verify', 'data', '--url', 'a:1')).toMatchObject({ code: 2 });
});
