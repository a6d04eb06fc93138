/**
 * Commands of one request that are committed one after the other, because together they could be
 * larger than one log entry may be.
 */

import type { Command } from '../../commands/command.ts';
import type { Ingest, Proposed } from '../ports/ingest.ts';
import { counted } from '../lib/text/counted.ts';

/**
 * Proposes each command in turn; each is generated after the previous one is committed. The result
 * is that of the last one, or of the first refused one, with a message about how much was committed
 * before. A limit that refuses only new rows does not stop the later commands, which may have known
 * ones. `committed` is called with each command that is committed, except for such rows. Null if there
 * was no command.
 */
export async function proposeInTurn<Each extends Command>(
  ingest: Ingest,
  commands: Iterable<Each>,
  committed: (command: Each, result: Proposed) => void = () => undefined,
): Promise<Proposed | null> {
  let last: Proposed | null = null;
  let limited: Proposed | null = null;
  let leftOut = 0;
  const done = new Map<string, number>();
  for (const command of commands) {
    last = await ingest.propose([command]);
    const [noun, count] = itemsOf(command);
    if (!last.ok) {
      if (last.leftOut === undefined) return withCounts(last, done);
      leftOut += last.leftOut;
      const message = `${last.message}: ${counted(leftOut, noun)} rejected, any others were committed`;
      limited = { ...last, leftOut, message };
    }
    committed(command, last);
    const stored = last.ok ? count : count - (last.leftOut ?? 0);
    if (stored > 0) done.set(noun, (done.get(noun) ?? 0) + stored);
  }
  return limited ?? last;
}

/** What a command is to the client, which knows nothing of commands. */
function itemsOf(command: Command): readonly [noun: string, count: number] {
  if (command.kind === 'alerts' || command.kind === 'ack') return ['alert', command.alerts.length];
  if (command.kind === 'observe') return ['reading', command.ids.length];
  return [command.kind === 'imported' ? 'notified group' : command.kind, 1];
}

function withCounts(
  refused: Extract<Proposed, { readonly ok: false }>,
  done: ReadonlyMap<string, number>,
): Proposed {
  if (done.size === 0) return refused;
  const items = Array.from(done, ([noun, count]) => counted(count, noun)).join(' and ');
  return {
    ...refused,
    message: `${refused.message} (already committed: ${items} of this request)`,
  };
}
