/**
 * Guards against hostile frames of peers, each taken away. Those that only one made-up message shows are
 * mutants of the core: `test/raft/scenarios/absurd.txt` has the messages.
 */

import type { Mutant } from './mutants.ts';

const GUARD = 'src/raft/guard.ts';

function without(name: string, file: string, was: string, becomes: string): Mutant {
  return { name, attack: 'frames', edits: [{ file, was, becomes }] };
}

export const FRAME_MUTANTS: readonly Mutant[] = [
  without(
    'a node that is not a member is heard as one',
    GUARD,
    'if (isStranger(state, message.from)) {',
    'if (TERM_LIMIT < 0) {',
  ),
  without(
    'a term beyond the last one is followed',
    GUARD,
    'if (term < TERM_LIMIT || term <= state.term + TERMS_PAST_LIMIT) return null;',
    'if (term >= 0) return null;',
  ),
  without(
    'a frame that cannot be read makes its receiver throw',
    'src/io/daemon/node/consensus/peers.ts',
    'return this.refuse(error.message, true);',
    'throw error;',
  ),
];
