/**
 * Assigns each sample of a profile to a stage on the path of a pushed alert. Each sample of work counts once, so the
 * shares add up to all the work of the main thread.
 */

import type { Profiler } from 'node:inspector';

/** No stage of the path: its samples are left out. */
const PROFILER = 'the profiler itself';

/** A call belongs to the first stage that its function or its file names, else to that of its caller. */
const STAGES: readonly (readonly [stage: string, calls: RegExp])[] = [
  ['garbage collection', /^\(garbage collector\)/],
  ['event loop and kernel', /^\(program\)/],
  [PROFILER, /bench\/push\/profiler|node:inspector/],
  ['snapshots', /dist\/io\/storage\/snapshots\//],
  [
    'read JSON and check it',
    /dist\/io\/daemon\/http\/(alertmanager\/posted|body\/(request-body|small-list|json-))/,
  ],
  ['decode', /^(decodeBatch|decodeCommands) /],
  ['encode', /^(encodeBatch|encodeCommands|joinBatch) /],
  ['log and disk', /dist\/(log|io\/storage\/disk)\//],
  ['fold', /dist\/projections\/fold\/projection\./],
  ['decide', /dist\/(io\/daemon\/node\/delivery\/decider|projections\/decisions\/next-commands)\./],
  ['events for the web interface', /dist\/io\/daemon\/http\/tocsin\/event-feed\./],
  [
    'HTTP',
    /dist\/io\/daemon\/http\/|node_modules\/(hono|@hono)\/|node:_http|dist\/(hono-base|index)\./,
  ],
  ['connections between members', /dist\/io\/daemon\/net\//],
  ['consensus and the rest of the node', /dist\/(raft|io\/daemon\/node)\//],
  ['other', /^\(root\)/],
];

/** The share of each stage of the time in which the main thread was not idle. */
export function stageShares(profile: Profiler.Profile): ReadonlyMap<string, number> {
  const nodes = new Map(profile.nodes.map((node) => [node.id, node]));
  const stages = new Map<number, string>();
  const root = profile.nodes[0];
  const left = root === undefined ? [] : [{ node: root, caller: 'other' }];
  for (let next = left.pop(); next !== undefined; next = left.pop()) {
    const { node, caller } = next;
    const stage = stageOf(node) ?? caller;
    stages.set(node.id, stage);
    for (const id of node.children ?? []) {
      const child = nodes.get(id);
      if (child !== undefined) left.push({ node: child, caller: stage });
    }
  }
  const us = new Map<string, number>();
  let allUs = 0;
  for (const [i, id] of (profile.samples ?? []).entries()) {
    const stage = stages.get(id) ?? 'other';
    if (stage === PROFILER || nodes.get(id)?.callFrame.functionName === '(idle)') continue;
    const tookUs = profile.timeDeltas?.[i] ?? 0;
    allUs += tookUs;
    us.set(stage, (us.get(stage) ?? 0) + tookUs);
  }
  return new Map([...us].map(([stage, each]) => [stage, each / allUs]));
}

function stageOf({ callFrame }: Profiler.ProfileNode): string | undefined {
  const call = `${callFrame.functionName} ${callFrame.url}`;
  return STAGES.find(([, calls]) => calls.test(call))?.[0];
}
