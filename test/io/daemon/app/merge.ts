/** Runs the carry-over of a merge between two scenarios. */

import type { Proposed } from '../../../../src/io/base/ports/ingest.ts';
import { carryState } from '../../../../src/io/daemon/app/merge/carry-over.ts';
import { realClock } from '../../../../src/io/daemon/app/process/system-ports.ts';
import { decodeBatch } from '../../../../src/log/codec.ts';
import { readableCommands } from '../../../../src/projections/decisions/readable-commands.ts';
import { InstantNode } from '../../../support/instant-node.ts';
import type { Scenario } from '../../../support/scenario.ts';

/** Another epoch of the cluster of {@link InstantNode}. */
export const EPOCH = 'cluster-1~0';

interface Circumstances {
  readonly from?: string;
  /** The refusal of a proposal, by the ids of its silences. */
  readonly refuses?: (ids: readonly string[]) => Proposed | null;
}

export async function merge(
  old: Scenario,
  present: Scenario,
  { from = 'other', refuses }: Circumstances = {},
) {
  const node = new InstantNode(realClock);
  node.view = () => ({ state: present.state, index: present.log.length, term: 1, at: present.now });
  node.time = () => ({ at: present.now, offsetMs: 0 });
  node.propose = (commands) => {
    const refusal = refuses?.(commands.flatMap((each) => ('freshId' in each ? each.freshId : [])));
    if (refusal) return Promise.resolve(refusal);
    present.append(...readableCommands(present.state, commands));
    return Promise.resolve({ ok: true, index: present.log.length, at: present.now });
  };
  const errors: unknown[] = [];
  const quiet = () => undefined;
  const error = (_: string, fields?: object) => void errors.push(fields);
  const logger = { debug: quiet, info: quiet, warn: quiet, error };
  const oldAt = decodeBatch(old.log.at(-1) ?? new Uint8Array()).at;
  const modules = { node, logger, clock: realClock, signal: new AbortController().signal };
  return { ...(await carryState({ old: old.state, oldAt }, from, modules)), errors };
}
