/**
 * Replays the log of a member up to a given index, so that the report can check that all members reach the same state.
 */

import type { Folded } from '#replay/recording/fold.ts';
import { openOwnRecording } from '#replay/recording/recording.ts';
import { Replay } from '#replay/timeline/run.ts';
import type { Member } from './member.ts';

export interface ReplayResult {
  readonly name: string;
  /** The last index that was folded. */
  readonly index: number;
  /**
   * The root hash of the state at `index`, and the hash chain of the log there, as hex SHA-256. Each is null if it is
   * unknown.
   */
  readonly root: string | null;
  readonly chain: string | null;
  readonly entries: number;
  /** The number of snapshots whose root hash was compared with the replayed state, and the number that matched. */
  readonly compared: number;
  readonly matched: number;
  readonly problems: readonly string[];
}

/**
 * Replays the log of a stopped member to `index`. The log of a member that joined late begins at a snapshot. `onEntry` is
 * called with each entry that has commands.
 */
export async function replayTo(
  index: number,
  { name, dataDirectory }: Pick<Member, 'name' | 'dataDirectory'>,
  onEntry?: (folded: Folded, replay: Pick<Replay, 'chain' | 'seriesId'>) => void,
): Promise<ReplayResult> {
  const nothing = { name, index: 0, root: null, chain: null, entries: 0, compared: 0, matched: 0 };
  const opened = await openOwnRecording(dataDirectory);
  if (!opened.ok) return { ...nothing, problems: [opened.message] };
  const { recording } = opened;
  try {
    const range = { from: null, to: { kind: 'index', index } } as const;
    const run: Replay = new Replay(recording, {
      range,
      alertFilter: null,
      hasEvents: false,
      onEvents: (folded) => onEntry?.(folded, run),
      onProgress: () => undefined,
    });
    const moments = run.events();
    while ((await moments.next()).done !== true);
    const { proof, tally } = run;
    const short = tally.lastIndex < index ? [`it ends at ${tally.lastIndex} of ${index}`] : [];
    return {
      name,
      index: tally.lastIndex,
      root: run.root,
      chain: run.chain,
      entries: tally.entries,
      compared: proof.compared,
      matched: proof.matched,
      problems: [
        ...run.damages,
        ...run.unreadable,
        ...proof.differences.map(({ index: at, what }) => `snapshot ${at} has another ${what}`),
        ...(run.root === null ? ['its state is not known'] : []),
        ...short,
      ],
    };
  } finally {
    await recording.close();
  }
}
