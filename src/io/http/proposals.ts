/**
 * Commands of one request that are committed one after the other, because together they could be
 * larger than one log entry may be.
 */

import type { Command } from '../../commands/command.ts';
import type { Ingest, Proposed } from '../ports.ts';

/**
 * Proposes each command in turn; each is generated after the previous one is committed. The result
 * is that of the last one, or of the first refused one, with a message about how much was committed
 * before. A limit that refuses only new rows does not stop the later commands, which may have known
 * ones. `committed` is called with each command that is committed, except for such rows. Null if there
 * was no command.
 */
export async function proposeInTurn<Each extends Command>(
  intake: Ingest,
  commands: Iterable<Each>,
  committed: (command: Each, result: Proposed) => void = () => undefined,
): Promise<Proposed | null> {
  let last: Proposed | null = null;
  let limited: Proposed | null = null;
  let leftOut = 0;
  let doneCount = 0;
  for (const command of commands) {
    last = await intake.propose([command]);
    if (!last.ok) {
      if (last.leftOut === undefined) return withCount(last, doneCount);
      leftOut += last.leftOut;
      const message = `${last.message}: ${leftOut} left out, any others were committed`;
      limited = { ...last, leftOut, message };
    }
    committed(command, last);
    doneCount++;
  }
  return limited ?? last;
}

function withCount(
  refused: Extract<Proposed, { readonly ok: false }>,
  doneCount: number,
): Proposed {
  if (doneCount === 0) return refused;
  const parts = doneCount === 1 ? 'the first part was' : `the first ${doneCount} parts were`;
  return { ...refused, message: `${refused.message} (${parts} committed before)` };
}
