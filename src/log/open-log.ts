/** Opens a log: recovers it from its directory, or creates its first segment. */

import type { LogRefusal } from './damage.ts';
import type { LogModules } from './disk.ts';
import { FRESH_HARD_STATE, GENESIS, type LogIdentity } from './entry.ts';
import type { Log } from './log.ts';
import { listQuarantined } from './quarantine.ts';
import { recover, type CutTail } from './recovery.ts';
import { createSegment, sortSegments } from './segment-file.ts';
import { encodeId } from './segment-header.ts';
import { SegmentedLog } from './segmented-log.ts';
import { VOTE_RECORD_FILE, isSameVote } from './vote-record.ts';

export interface LogOptions extends LogIdentity {
  /** Whether an empty directory may become a new log. */
  readonly create: boolean;
  /** A segment is closed before it grows beyond this size. Defaults to 16 MiB. */
  readonly segmentBytesMax?: number;
  /**
   * The entries from this index on are verified while opening. Older segments are verified when they are read. The
   * default of 1 verifies everything. A node passes the index after its snapshot.
   */
  readonly verifyFrom?: number;
}

export type OpenLogResult =
  | {
      readonly ok: true;
      readonly log: Log;
      readonly cut: CutTail | undefined;
      /** A message for users if the second copy of the vote was damaged and has been restored from the log. */
      readonly repaired: string | undefined;
    }
  | { readonly ok: false; readonly refusal: LogRefusal };

/** The default size of a segment. At full speed one fills in a second, and it is cheap to hold in memory. */
const SEGMENT_BYTES = 16 * 1024 * 1024;

/**
 * The largest allowed segment size. A segment is read whole, so this size plus one append must stay below
 * IMAGE_BYTES_MAX.
 */
const SEGMENT_BYTES_LIMIT = 64 * 1024 * 1024;

/** Opens the log of this node, or returns why it is refused. A refused log is left unchanged. */
export async function openLog(options: LogOptions, modules: LogModules): Promise<OpenLogResult> {
  checkId('cluster', options.clusterId);
  checkId('node', options.nodeId);
  const segmentBytesMax = options.segmentBytesMax ?? SEGMENT_BYTES;
  if (!(segmentBytesMax <= SEGMENT_BYTES_LIMIT)) {
    throw new RangeError(`segments of ${segmentBytesMax} bytes; at most ${SEGMENT_BYTES_LIMIT}`);
  }
  const identity = { clusterId: options.clusterId, nodeId: options.nodeId };
  const recovery = { ...identity, verifyFrom: options.verifyFrom ?? 1 };
  let result = await recover(recovery, modules);
  const isNew = !result.ok && result.refusal.code === 'empty' && options.create;
  if (isNew) {
    await createFirstSegment(identity, modules);
    result = await recover(recovery, modules);
  }
  if (!result.ok) return result;
  const quarantined = await listQuarantined(modules.disk);
  const log = new SegmentedLog(result, { ...identity, segmentBytesMax, quarantined }, modules);
  if (!isSameVote(result.vote, log.hardState)) {
    // The process crashed after writing the vote record and before the append, which was never acknowledged. Bring the
    // log up to date.
    await log.append({ hardState: { ...log.hardState, ...result.vote }, entries: [] });
  }
  const { cut, voteRecordProblem } = result;
  const isRepaired = voteRecordProblem !== undefined && !isNew;
  const repaired = isRepaired
    ? repairedMessage(voteRecordProblem, modules.disk.directory)
    : undefined;
  return { ok: true, log, cut, repaired };
}

function repairedMessage(problem: string, directory: string): string {
  return (
    `${directory}/${VOTE_RECORD_FILE}, the second copy of term and vote, was not as it should be: ` +
    `${problem}. The log is intact, so it was rewritten.`
  );
}

function checkId(what: string, id: string): void {
  if (encodeId(id).length === 0) throw new RangeError(`the ${what} id is empty`);
}

async function createFirstSegment(identity: LogIdentity, modules: LogModules): Promise<void> {
  // Remove the files of an earlier attempt that was interrupted.
  const { leftovers } = sortSegments(await modules.disk.list());
  for (const leftover of leftovers) await modules.disk.remove(leftover);
  const file = await createSegment(
    {
      ...identity,
      sequence: 1,
      begunBy: 'creation',
      previous: GENESIS,
      keptFrom: 1,
      hardState: FRESH_HARD_STATE,
      isHealing: false,
    },
    modules,
  );
  await file.close();
}
