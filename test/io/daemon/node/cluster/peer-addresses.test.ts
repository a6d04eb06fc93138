/** Which members a node connects to. */

import { expect, test } from 'vitest';
import { Membership } from '../../../../../src/io/daemon/node/cluster/membership.ts';
import { EMPTY_CONFIG } from '../../../../../src/raft/confchange.ts';
import { NEW_CLUSTER } from '../../../../support/scenario-fold.ts';

/** Returns the ids of the peers, when a new machine has got the address of the learner `old`. */
function peersWith({ isOldAway, isNewUp }) {
  const confState = { ...EMPTY_CONFIG, voters: ['a', 'b', 'new'], learners: ['old'] };
  let peers = [];
  const membership = new Membership(
    { incarnation: 1, name: 'a', nodeId: 'a' },
    {
      state: () => NEW_CLUSTER,
      raft: () => ({ config: { index: 1, confState } }),
      setPeers: (given) => (peers = given),
      onOthers: () => undefined,
      silent: { isAway: (node) => isOldAway && node === 'old' },
      isUp: (node) => node === 'b' || (isNewUp && node === 'new'),
    },
  );
  membership.hint('b', '127.0.0.2:9094');
  membership.hint('old', '127.0.0.3:9094');
  membership.hint('new', '127.0.0.3:9094');
  return new Set(peers.map(({ nodeId }) => nodeId));
}

test('a member that is away is not dialled while a running member has its address', () => {
  expect(peersWith({ isOldAway: true, isNewUp: true })).toEqual(new Set(['b', 'new']));
});

test.each([
  { isOldAway: false, isNewUp: true },
  { isOldAway: true, isNewUp: false },
])('a member whose address is taken is still dialled with %o', (given) => {
  expect(peersWith(given)).toEqual(new Set(['b', 'new', 'old']));
});
