/** What a restored node decides at its first start, from the answers of the nodes that its flags and etcd name. */

import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { confirmRestore } from '../../../../src/io/daemon/app/cluster/restored-start.ts';
import { HandClock } from '../../../support/hand-clock.ts';

const SELF = { nodeId: 'm', name: 'm', peerAddress: 'm:1', httpAddress: 'm:2', clusterId: 'c~1' };
const SILENT = { ok: false, problem: 'ECONNREFUSED' };
const answering = (answer: object) => ({
  ok: true,
  answer: { nodeId: 'z', hasData: true, clusterId: '', hasLeader: false, list: {}, ...answer },
});

/** Starts a restored node whose flags name itself and one other node. `world` can be changed later. */
function restored(other: object, etcd: (() => Promise<unknown>) | null = null, hasWorked = false) {
  const clock = new HandClock(0);
  const world = { other, outcome: 'undecided' };
  const stop = new AbortController();
  const network = {
    resolve: async () => null,
    survey: async (address: string) => (address === 'm:1' ? answering(SELF) : world.other),
  };
  const logger = { warn: () => undefined };
  const start = {
    dataDirectory: 'data',
    hasWorked,
    join: etcd ? [] : ['m:1', 'other:1'],
    self: SELF,
  };
  confirmRestore(
    start,
    { clock, logger, network, discovery: etcd && { addresses: etcd } },
    stop.signal,
  ).then(
    () => (world.outcome = 'founds'),
    (error) => (world.outcome = `exit ${error.exit}: ${error.message}`),
  );
  const after = async (seconds: number) => {
    await setImmediate();
    for (let i = 0; i < 2 * seconds; i++) {
      clock.advance(500);
      await setImmediate();
    }
    return world.outcome;
  };
  return { after, world };
}

it.each([
  ['a working member', answering({ clusterId: 'c', hasLeader: true }), /^exit 2: .*empty data,/],
  ['a member without a leader', answering({ clusterId: 'c' }), /^exit 2: .*majority is lost/],
  ['a node that has founded from the same backup', answering({ clusterId: 'c~1' }), /^exit 2/],
  ['a restored node with a lower id', answering({ nodeId: 'a' }), /^exit 2: .*restored too/],
  ['a node with another secret', { ...SILENT, isRefused: true }, /^exit 2: .*refuses to answer/],
  ['a node that is starting', answering({ nodeId: 'a', list: null }), /^undecided/],
  ['an empty node', answering({ hasData: false }), /^founds/],
])('decides beside %s', async (_, other, outcome) => {
  expect(await restored(other).after(0)).toMatch(outcome);
});

it.each([false, true])(
  'never advises giving up its data for an unrelated cluster (has worked: %s)',
  async (hasWorked) => {
    const outcome = await restored(
      answering({ clusterId: 'other', hasLeader: true }),
      null,
      hasWorked,
    ).after(0);
    expect(outcome).toMatch(/^exit 2: .*has none of this data. Do not empty data/);
    expect(outcome).not.toContain('needs no backup');
    expect(outcome.includes('has been in use since then')).toBe(hasWorked);
  },
);

it.each([
  ['a member of its old cluster', answering({ clusterId: 'c', hasLeader: true })],
  ['another restored node', answering({ nodeId: 'a' })],
])('says beside %s that it has the only copy of its work since the restore', async (_, other) => {
  const outcome = await restored(other, null, true).after(0);
  expect(outcome).toContain('the only copy of everything since the restore');
  expect(outcome).not.toMatch(/needs no backup|empty data,/);
});

it('goes on only once a restored node with a higher id has left', async () => {
  const { after, world } = restored(answering({ nodeId: 'z' }));
  expect(await after(60)).toBe('undecided');

  world.other = SILENT;

  expect(await after(1)).toBe('founds');
});

it('notices a member that was restarting', async () => {
  const { after, world } = restored(SILENT);
  expect(await after(3)).toBe('undecided');

  world.other = answering({ clusterId: 'c' });

  expect(await after(1)).toMatch(/^exit 2/);
});

it('waits for etcd, and then ignores the key of a lost member', async () => {
  let isUp = false;
  const { after } = restored(SILENT, async () => {
    if (!isUp) throw new Error('etcd is down');
    return [SELF, { nodeId: 'lost', peerAddress: 'other:1' }];
  });
  expect(await after(60)).toBe('undecided');

  isUp = true;

  expect(await after(1)).toBe('undecided');
  expect(await after(5)).toBe('founds');
});
