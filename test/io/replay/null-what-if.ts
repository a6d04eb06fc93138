/**
 * A what-if without a change, over the entries of a log: the second fold must do what the first one did, and
 * nothing else.
 */

import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import { Fold } from '../../../src/io/replay/recording/fold.ts';
import { NO_CHANGE } from '../../../src/io/replay/what-if/change.ts';
import { delivering } from '../../../src/io/replay/what-if/outcome-models.ts';
import { SecondFold } from '../../../src/io/replay/what-if/second-fold/second-fold.ts';
import { nodeDigest } from '../../../src/io/storage/disk/digest.ts';
import type { LogEntry } from '../../../src/log/entry.ts';
import { INITIAL_STATE } from '../../../src/projections/fold/state/initial.ts';
import { stateChecksum } from '../../support/simulator/end-state.ts';

/** Entries between two comparisons of the whole states. */
const COMPARE_EVERY = 500;

export interface NullResult {
  readonly entries: number;
  readonly decisions: number;
  readonly rootsCompared: number;
  /** What was not the same, one sentence each; the first few. */
  readonly differences: readonly string[];
}

export function nullWhatIf(
  log: readonly LogEntry[],
  integrationTypes: ReadonlySet<string>,
): NullResult {
  const differences: string[] = [];
  let decisions = 0;
  let rootsCompared = 0;
  const fold = new Fold();
  const second = new SecondFold(
    { index: 0, at: 0, state: INITIAL_STATE },
    { integrationTypes, change: NO_CHANGE },
    {
      localTimeIn,
      receivers: { keeps: () => true, outcomes: delivering() },
      onEntry: ({ transitions }) => {
        decisions += transitions.filter(({ kind }) => kind === 'decision').length;
      },
      onChange: () => undefined,
      onDifference: ({ at, group, index, why }) => {
        if (differences.length < 5) differences.push(`${index} (${at}) ${group}: ${why}`);
      },
    },
  );
  for (const [i, entry] of log.entries()) {
    const folded = fold.entry(entry);
    if (folded === null) continue;
    second.entry(folded);
    if (i % COMPARE_EVERY !== 0 && i < log.length - 1) continue;
    rootsCompared++;
    if (
      fold.state === null ||
      stateChecksum(fold.state, nodeDigest) !== stateChecksum(second.state, nodeDigest)
    ) {
      if (differences.length < 5) differences.push(`the states differ after ${entry.index}`);
    }
  }
  return { entries: log.length, decisions, rootsCompared, differences };
}
