/** How many nodes a list of peers names, when it has several addresses of one node. */

import { expect, it } from 'vitest';
import { ClusterJoiner } from '../../src/io/daemon/cluster/cluster-joiner.ts';
import { realClock, realRandom } from '../../src/io/daemon/process/system-ports.ts';
import { NO_VOTE, voteOn, type BootstrapRecord } from '../../src/io/node/peer-list/bootstrap.ts';
import type { Logger } from '../../src/io/ports/system.ts';

/** The nodes that run, by address; `a` is the one that asks. */
const NODES: Readonly<Record<string, string>> = {
  '10.0.0.1:1': 'a',
  'a:1': 'a',
  '10.0.0.2:1': 'b',
  'b:1': 'b',
};

/** Whether the node creates the cluster in its first round. */
async function creates(join: readonly string[]): Promise<boolean> {
  const records = new Map<string, BootstrapRecord>();
  const waiting = new AbortController();
  const ignore = (): void => undefined;
  const logger: Logger = { debug: ignore, info: ignore, warn: ignore, error: ignore };
  const self = {
    nodeId: 'a',
    name: 'a',
    peerAddress: '10.0.0.1:1',
    httpAddress: '',
    clusterId: '',
  };
  const joiner = new ClusterJoiner(
    { join, remembered: [], self: () => self, isShadow: false, bootstrapExpect: 'listed' },
    {
      clock: {
        ...realClock,
        after: () => {
          queueMicrotask(() => waiting.abort());
          return ignore;
        },
      },
      random: realRandom,
      logger,
      discovery: null,
      votes: {
        read: () => records.get('a'),
        write: (record) => Promise.resolve(void records.set('a', record)),
      },
      transport: {
        onBootstrap: ignore,
        askToJoin: () => Promise.resolve({ ok: false, code: 'retry', message: 'no cluster' }),
        askToBootstrap: (address, request) => {
          const nodeId = NODES[address];
          if (nodeId === undefined) return Promise.resolve(null);
          const record = voteOn(records.get(nodeId) ?? NO_VOTE, request);
          records.set(nodeId, record);
          return Promise.resolve({ nodeId, ...record });
        },
      },
    },
  );
  try {
    return (await joiner.find(waiting.signal)).founds;
  } catch (error) {
    if (waiting.signal.aborted) return false;
    throw error;
  }
}

it.each([
  ['10.0.0.1:1', true],
  ['10.0.0.1:1 10.0.0.1:1 a:1', true],
  ['10.0.0.1:1 b:1 down:1', true],
  ['a:1 10.0.0.2:1 b:1 down:1', true],
  ['10.0.0.1:1 a:1 down:1', false],
  ['a:1 10.0.0.2:1 b:1 down:1 gone:1', false],
])('the nodes that run are a majority of %s: %s', async (list, expected) => {
  expect(await creates(list.split(' '))).toBe(expected);
});
