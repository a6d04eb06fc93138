/**
 * The vote record is a second copy of the term and the vote, outside the segments.
 *
 * The leader can resend lost entries, but a lost vote cannot be recovered, and a node that votes twice in a term can
 * elect two leaders. So the vote record is written before the append that carries a new term or vote, and holds the
 * position of that append in the log. It also names the log's owner, because the segment headers may be damaged.
 *
 * The file has two equal records in different disk pages, and is replaced by one rename. So a power cut leaves the old
 * or the new file, and a single fault leaves one record. It is never older than what was acknowledged, and never more
 * than one append ahead of the log.
 */

import type { Digest, Disk, ReadableDisk } from './disk.ts';
import type { HardState, LogIdentity } from './entry.ts';
import { readOrNothing, UNFINISHED, withFile } from './segment-file.ts';
import { getId, putId, storedVote } from './segment-header.ts';
import { viewOf } from './segment.ts';
import { getUint64, putUint64 } from './uint64.ts';

/** A term, and the candidate that got this node's vote in it. */
export type Vote = Pick<HardState, 'term' | 'vote'>;

/** The position at which the log's next group was about to be written. */
export interface LogPosition {
  readonly sequence: number;
  readonly offset: number;
}

export interface VoteRecord extends LogIdentity, Vote {
  /** Everything before this position was synced when the record was written. The append with this vote begins there. */
  readonly position: LogPosition;
}

/** The result of reading the file. */
export interface FoundVoteRecord {
  /** Undefined if neither record is readable, or the two records disagree. */
  readonly voteRecord: VoteRecord | undefined;
  /** What is wrong with the file, if anything. With one good record left, the vote is still known. */
  readonly problem: string | undefined;
}

/** The result of comparing the vote record with an intact log. */
export interface VoteRecordCheck {
  /** The later of the vote in the vote record and the vote in the log. */
  readonly vote: Vote;
  /** Why the file must be rewritten, if it must. */
  readonly problem: string | undefined;
}

interface Modules {
  readonly disk: ReadableDisk;
  readonly digest: Digest;
}

export const VOTE_RECORD_FILE = 'ballot.copy';

const RECORD_BYTES = 256;
/** The size of a disk page. One bad page destroys this many bytes. */
const PAGE_BYTES = 4096;
const RECORDS_AT = [0, PAGE_BYTES] as const;

const VERSION = 1;
const MAGIC = new TextEncoder().encode('TOCSINBC');
const AT = {
  version: 8,
  term: 16,
  sequence: 24,
  offset: 32,
  vote: 48,
  clusterId: 96,
  nodeId: 144,
  crc: RECORD_BYTES - 4,
} as const;

/** Reads the vote record. Returns undefined if the file is missing. */
export async function readVoteRecord({
  disk,
  digest,
}: Modules): Promise<FoundVoteRecord | undefined> {
  // Read the records separately, so that one unreadable page does not hide the other record.
  const records = await withFile(disk, VOTE_RECORD_FILE, async (file) => [
    await readOrNothing(file, RECORDS_AT[0], RECORD_BYTES),
    await readOrNothing(file, RECORDS_AT[1], RECORD_BYTES),
  ]);
  if (records === undefined) return undefined;
  const [first, second] = records.map((record) => decodeRecord(record, digest));
  const voteRecord = first ?? second;
  if (voteRecord === undefined)
    return { voteRecord, problem: 'neither of its records is readable' };
  if (first === undefined || second === undefined) {
    return { voteRecord, problem: 'one of its two records is not readable' };
  }
  if (isSameRecord(records)) return { voteRecord, problem: undefined };
  return { voteRecord: undefined, problem: 'its two records disagree' };
}

/** Replaces the vote record. It is durable when this resolves. */
export async function writeVoteRecord(
  voteRecord: VoteRecord,
  { disk, digest }: Modules & { readonly disk: Disk },
): Promise<void> {
  const record = encodeRecord(voteRecord, digest);
  const file = await disk.create(VOTE_RECORD_FILE + UNFINISHED);
  try {
    for (const offset of RECORDS_AT) await file.write(offset, record);
    await file.sync();
  } finally {
    await file.close();
  }
  await disk.rename(VOTE_RECORD_FILE + UNFINISHED, VOTE_RECORD_FILE);
  await disk.syncDirectory();
}

/**
 * Compares the vote record with a log that looks intact and ends at `end`. Returns a string if the log is damaged,
 * which means that the vote record refers to something that the log no longer holds.
 */
export function checkVoteRecord(
  found: FoundVoteRecord | undefined,
  log: LogIdentity & { readonly vote: Vote; readonly end: LogPosition },
): VoteRecordCheck | string {
  if (found === undefined) return { vote: log.vote, problem: 'it is missing' };
  const { voteRecord, problem } = found;
  if (voteRecord === undefined) return { vote: log.vote, problem };
  if (voteRecord.clusterId !== log.clusterId || voteRecord.nodeId !== log.nodeId) {
    return { vote: log.vote, problem: `it belongs to ${ownerOf(voteRecord)}` };
  }
  const ahead = comparePositions(voteRecord.position, log.end);
  if (ahead > 0) {
    const { sequence, offset } = voteRecord.position;
    return `the log was synced up to byte ${offset} of segment ${sequence} and is shorter now`;
  }
  if (isSameVote(voteRecord, log.vote)) return { vote: log.vote, problem };
  if (!isLaterVote(voteRecord, log.vote)) {
    return { vote: log.vote, problem: `it is older than the log: ${describeVote(voteRecord)}` };
  }
  // The process crashed between the two writes: the append would have begun exactly at the end of the log.
  if (ahead === 0 && !isLaterVote(log.vote, voteRecord)) {
    return { vote: { term: voteRecord.term, vote: voteRecord.vote }, problem };
  }
  return `it has ${describeVote(voteRecord)}, and the log goes on and has ${describeVote(log.vote)}`;
}

/** Whether `vote` adds to `known`, so that a node that knew only `known` might vote twice or return to an old term. */
export function isLaterVote(vote: Vote, known: Vote): boolean {
  if (vote.term !== known.term) return vote.term > known.term;
  return vote.vote !== null && vote.vote !== known.vote;
}

export function isSameVote(a: Vote, b: Vote): boolean {
  return a.term === b.term && a.vote === b.vote;
}

export function describeVote({ term, vote }: Vote): string {
  return `term ${term} with ${vote === null ? 'no vote' : `a vote for ${vote}`}`;
}

export function ownerOf({ clusterId, nodeId }: LogIdentity): string {
  return `node ${nodeId} of cluster ${clusterId}`;
}

function comparePositions(a: LogPosition, b: LogPosition): number {
  return a.sequence === b.sequence ? a.offset - b.offset : a.sequence - b.sequence;
}

function isSameRecord([a, b]: readonly Uint8Array[]): boolean {
  return a !== undefined && b !== undefined && a.every((byte, i) => byte === b[i]);
}

function encodeRecord(voteRecord: VoteRecord, digest: Digest): Uint8Array {
  const bytes = new Uint8Array(RECORD_BYTES);
  const view = viewOf(bytes);
  bytes.set(MAGIC);
  view.setUint16(AT.version, VERSION, true);
  putUint64(view, AT.term, voteRecord.term);
  putUint64(view, AT.sequence, voteRecord.position.sequence);
  putUint64(view, AT.offset, voteRecord.position.offset);
  putId(bytes, AT.vote, storedVote(voteRecord.vote));
  putId(bytes, AT.clusterId, voteRecord.clusterId);
  putId(bytes, AT.nodeId, voteRecord.nodeId);
  view.setUint32(AT.crc, digest.crc32(bytes.subarray(0, AT.crc)), true);
  return bytes;
}

function decodeRecord(bytes: Uint8Array, digest: Digest): VoteRecord | undefined {
  if (bytes.length < RECORD_BYTES || MAGIC.some((byte, i) => bytes[i] !== byte)) return undefined;
  const view = viewOf(bytes);
  if (view.getUint32(AT.crc, true) !== digest.crc32(bytes.subarray(0, AT.crc))) return undefined;
  if (view.getUint16(AT.version, true) !== VERSION) return undefined;
  const term = getUint64(view, AT.term);
  const sequence = getUint64(view, AT.sequence);
  const offset = getUint64(view, AT.offset);
  const vote = getId(bytes, AT.vote);
  const clusterId = getId(bytes, AT.clusterId);
  const nodeId = getId(bytes, AT.nodeId);
  if (term === undefined || sequence === undefined || offset === undefined) return undefined;
  if (vote === undefined || clusterId === undefined || nodeId === undefined) return undefined;
  return {
    clusterId,
    nodeId,
    term,
    vote: vote === '' ? null : vote,
    position: { sequence, offset },
  };
}
