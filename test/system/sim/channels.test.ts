/** Each connection between members keeps its order, and the one for large frames is slower than the other. */

import { expect, test } from 'vitest';
import type { Effect } from '../../../src/raft/types.ts';
import { observed } from '../../io/daemon/node/world.ts';
import { check, config } from '../../support/scenario-config.ts';
import { threeMembers } from './cluster-by-hand.ts';

const WEATHER = { delayMsMin: 1, delayMsMax: 1, lossShare: 0, doubledShare: 0, bulkDelayMs: 10 };
const CALM = Object.fromEntries(Array.from({ length: 500 }, (_, i) => [`web${i}.cpu`, 1]));

test.each([
  ['the leader', 0],
  ['a follower', 1],
] as const)(
  '%s gets a good reading among many, then a bad one alone: it is in breach, and no entry is refused',
  async (_, place) => {
    // given
    const effects: Effect[] = [];
    const { cluster, hosts } = await threeMembers(
      { seed: 1, config: config({ checks: [check({ series: '*.cpu', above: 90, for: '1h' })] }) },
      { effect: (__, effect) => void effects.push(effect) },
    );
    const node = hosts[place].process?.node;
    if (node === undefined) throw new Error('the member has ended');
    cluster.network.weather = WEATHER;
    await cluster.time.until(node.propose([observed(node, CALM)]));
    await cluster.time.run(1_000);
    effects.length = 0;
    // when
    node.offer(observed(node, CALM), () => undefined);
    await cluster.time.run(2);
    node.offer(observed(node, { 'web7.cpu': 99 }), () => undefined);
    await cluster.time.run(1_000);
    // then
    const sent = effects.flatMap((effect) => (effect.type === 'send' ? effect.messages : []));
    expect(node.view().state.breaches).not.toEqual({});
    expect(sent.filter((each) => each.type === 'appendReply' && !each.ok)).toEqual([]);
  },
);
