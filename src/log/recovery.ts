/**
 * Recovers an existing log. It inspects the files, decides whether a crash explains every fault, and only then repairs
 * them.
 *
 * A crash can leave six things, each of which is repaired silently:
 * - an unfinished file ending in `.tmp`
 * - a compressed segment beside its plain form
 * - segments that were being dropped, quarantined, or renamed to former segments
 * - a durable mark that lags behind
 * - a vote record that is one append ahead
 * - a torn group at the very end
 *
 * Anything else is damage, and then no file is touched. No single fault of the files makes recovery drop an
 * acknowledged entry. Everything that recovery accepts is on disk when it returns.
 */

import { itemAt, lastIndexes, loadClosed, type SegmentRef } from './closed-segment.ts';
import type { LogDamage, LogRefusal } from './damage.ts';
import type { Disk, DiskFile, LogModules, ReadModules } from './disk.ts';
import {
  laterPosition,
  MARK_FILE,
  openMark,
  pairOf,
  readMark,
  type DurableMark,
  type DurablePosition,
} from './durable-mark.ts';
import type { LogIdentity, LogPoint, TermRun } from './entry.ts';
import { FORMER_PREFIX } from './former-segments.ts';
import type { Tail } from './group.ts';
import { checkMark } from './invariants.ts';
import { applyMask } from './mask.ts';
import { quarantineName } from './quarantine.ts';
import {
  checkOwner,
  corrupt,
  emptyRefusal,
  goneRefusal,
  missing,
  VOTE_RECORD_ALONE,
} from './refusals.ts';
import {
  loadImage,
  readOrNothing,
  segmentFileName,
  sortSegments,
  UNFINISHED,
  UNREADABLE,
  withFile,
  type SegmentName,
} from './segment-file.ts';
import { decodeHeader, HEADER_BYTES, type SegmentHeader } from './segment-header.ts';
import { findLaterGroup, looksTorn, noteTerm, scanSegment, type SegmentScan } from './segment.ts';
import {
  VOTE_RECORD_FILE,
  describeVote,
  isLaterVote,
  isSameVote,
  checkVoteRecord,
  readVoteRecord,
  writeVoteRecord,
  type VoteRecord,
  type VoteRecordCheck,
  type FoundVoteRecord,
  type Vote,
} from './vote-record.ts';

/** The unacknowledged end of a write that a crash interrupted, and that recovery has removed. */
export interface CutTail {
  readonly file: string;
  readonly offset: number;
  readonly bytes: number;
}

/** A recovered log, which is intact and durable. */
export interface OpenedLog {
  readonly ok: true;
  /** The segments in the order of writing. The last is open for appending. */
  readonly segments: readonly SegmentRef[];
  readonly active: {
    readonly header: SegmentHeader;
    readonly file: DiskFile;
    readonly frames: number[];
    readonly end: number;
  };
  readonly tail: Tail;
  /** The entries after `base` were verified, and `runs` has their terms. */
  readonly base: LogPoint;
  readonly runs: TermRun[];
  readonly mark: DurableMark;
  /** The term and vote from the vote record. If the log has different values, these must be appended to it. */
  readonly vote: Vote;
  /** What was wrong with the vote record beside the segments, if it had to be rewritten. */
  readonly voteRecordProblem: string | undefined;
  readonly cut: CutTail | undefined;
}

export interface RecoveryOptions extends LogIdentity {
  /** Segments that end before this index are verified only when they are read, not during recovery. */
  readonly verifyFrom: number;
}

export async function recover(
  options: RecoveryOptions,
  modules: LogModules,
): Promise<OpenedLog | { readonly ok: false; readonly refusal: LogRefusal }> {
  const inspection = await inspect(options, modules);
  if ('code' in inspection) return { ok: false, refusal: inspection };
  return repair(inspection, modules);
}

/**
 * Returns the cluster and node that the log belongs to, from the newest readable segment header or else from the vote
 * record. Undefined if there is no log, or none of it is readable.
 */
export async function readLogIdentity(
  modules: ReadModules & Pick<LogModules, 'witness'>,
): Promise<LogIdentity | undefined> {
  const { names } = sortSegments(await modules.disk.list());
  for (const name of names.toReversed()) {
    const segment = await readSegmentRef(name, modules);
    if ('header' in segment) {
      const { clusterId, nodeId } = segment.header;
      return { clusterId, nodeId };
    }
  }
  const found = await readVoteRecord(modules);
  const voteRecord = found?.voteRecord ?? (await readWitness(modules)).voteRecord?.voteRecord;
  if (voteRecord === undefined) return undefined;
  const { clusterId, nodeId } = voteRecord;
  return { clusterId, nodeId };
}

interface Inspection {
  readonly segments: readonly SegmentRef[];
  /** Files that a crash left behind and that are not needed. */
  readonly leftovers: readonly string[];
  /** The leftovers that are segments from before the first kept entry. */
  readonly dropped: readonly string[];
  readonly hasMark: boolean;
  /** The later of the log's own mark and the witness's mark. */
  readonly mark: DurablePosition | undefined;
  readonly ownVote: VoteRecordCheck;
  /** The result of comparing the witness's vote record with the log. */
  readonly witnessVote: VoteRecordCheck;
  readonly active: Active;
  readonly runs: TermRun[];
  readonly base: LogPoint;
}

interface Active {
  readonly segment: SegmentRef;
  readonly file: string;
  readonly image: Uint8Array;
  readonly scan: SegmentScan;
}

/** Reads and checks all files without changing any. */
async function inspect(
  options: RecoveryOptions,
  modules: LogModules,
): Promise<Inspection | LogRefusal> {
  const { directory } = modules.disk;
  const listed = await modules.disk.list();
  const { names, leftovers } = sortSegments(listed);
  const witness = await readWitness(modules);
  const mark = laterPosition(await readMark(modules), witness.mark);
  const voteRecord = await readVoteRecord(modules);
  const newest = names.at(-1);
  if (newest === undefined) {
    const isBlank =
      voteRecord === undefined && witness.voteRecord === undefined && mark === undefined;
    if (isBlank) return emptyRefusal(directory);
    if (listed.length === 0) return goneRefusal(directory);
    if (mark !== undefined) return corrupt(missing(mark), directory);
    return corrupt(VOTE_RECORD_ALONE, directory);
  }
  const active = await readActive(newest, options, mark, modules);
  if ('code' in active) return active;

  const { tail } = active.scan;
  const allLast = lastIndexes(
    names.map(({ firstIndex }) => firstIndex),
    tail.index,
  );
  const dropped = names.slice(0, -1).filter((_, i) => itemAt(allLast, i) < tail.keptFrom);
  const closed: SegmentRef[] = [];
  for (const name of names.slice(dropped.length, -1)) {
    const segment = await readSegmentRef(name, modules);
    if ('code' in segment) return segment;
    closed.push(segment);
  }
  const segments = [...closed, active.segment];
  const hole = findHole(names.slice(dropped.length), tail.keptFrom);
  if (hole !== undefined) return corrupt(hole, directory);
  const verified = await verify(segments, active, options, modules);
  if ('what' in verified) return corrupt(verified, directory);
  const log = {
    clusterId: options.clusterId,
    nodeId: options.nodeId,
    vote: tail.hardState,
    end: { sequence: newest.sequence, offset: active.scan.end },
  };
  const ownVote = checkVoteRecord(voteRecord, log);
  if (typeof ownVote === 'string') return corrupt(contradiction(ownVote, active), directory);
  const witnessVote = checkVoteRecord(witness.voteRecord, log);
  if (typeof witnessVote === 'string') {
    return corrupt(contradiction(witnessVote, active), modules.witness?.directory ?? directory);
  }
  if (isLaterVote(witnessVote.vote, ownVote.vote) && isLaterVote(ownVote.vote, witnessVote.vote)) {
    const what = `it has ${describeVote(ownVote.vote)}, and its copy has ${describeVote(witnessVote.vote)}`;
    return corrupt(contradiction(what, active), directory);
  }
  return {
    segments,
    leftovers: [...leftovers, ...dropped.map(segmentFileName)],
    dropped: dropped.map(segmentFileName),
    hasMark: listed.includes(MARK_FILE),
    mark,
    ownVote,
    witnessVote,
    active,
    ...verified,
  };
}

/** Reads the mark and the vote record in the witness directory. Both are undefined if there is no witness. */
export async function readWitness({
  digest,
  witness,
}: Pick<LogModules, 'digest' | 'witness'>): Promise<{
  readonly mark: DurablePosition | undefined;
  readonly voteRecord: FoundVoteRecord | undefined;
}> {
  if (witness === undefined) return { mark: undefined, voteRecord: undefined };
  const modules = { disk: witness, digest };
  return { mark: await readMark(modules), voteRecord: await readVoteRecord(modules) };
}

async function readSegmentRef(
  name: SegmentName,
  modules: ReadModules,
): Promise<SegmentRef | LogRefusal> {
  const { directory } = modules.disk;
  const file = segmentFileName(name);
  const intactUpTo = name.firstIndex - 1;
  const damage = { file, offset: 0, index: name.firstIndex, intactUpTo };
  const found = await readHead(file, modules);
  if (typeof found === 'string') return corrupt({ ...damage, what: found }, directory);
  const decoded = decodeHeader(found.head, modules.digest);
  if (!decoded.ok) {
    if (decoded.code === 'corrupt') return corrupt({ ...damage, what: decoded.what }, directory);
    const message = `${directory}/${file} was ${decoded.what}. Start the newer program again.`;
    return { code: 'newer-format', ...damage, message };
  }
  const { header } = decoded;
  if (header.sequence !== name.sequence || header.previous.index + 1 !== name.firstIndex) {
    const what = `it holds segment ${header.sequence}, which begins at entry ${header.previous.index + 1}`;
    return corrupt({ ...damage, what }, directory);
  }
  return { header, packed: name.packed, bytes: found.bytes, isBySeries: decoded.isBySeries };
}

/** Returns the header bytes of a segment and the size of its file, or a message if they cannot be read. */
async function readHead(
  file: string,
  { disk }: ReadModules,
): Promise<{ readonly bytes: number; readonly head: Uint8Array } | string> {
  const found = await withFile(disk, file, async (open) => {
    return { bytes: await open.size(), head: await readOrNothing(open, 0, HEADER_BYTES) };
  });
  if (found === undefined) return 'the file vanished';
  return found.head.length === 0 && found.bytes > 0 ? UNREADABLE : found;
}

/** Reads the newest segment, and decides whether a fault at its end is a torn write or damage. */
async function readActive(
  name: SegmentName,
  options: RecoveryOptions,
  mark: DurablePosition | undefined,
  modules: LogModules,
): Promise<Active | LogRefusal> {
  const { directory } = modules.disk;
  const file = segmentFileName(name);
  const segment = await readSegmentRef(name, modules);
  if ('code' in segment) return segment;
  const refusal = checkOwner(segment, file, options, directory);
  if (refusal !== undefined) return refusal;
  const loaded = await loadImage(file, modules);
  const image = loaded?.image ?? new Uint8Array(0);
  const scan = await scanSegment(image, segment.header, modules);
  const { index } = scan.tail;
  const damage = (offset: number, what: string): LogRefusal =>
    corrupt({ file, offset, index: index + 1, intactUpTo: index, what }, directory);

  if (mark !== undefined && mark.sequence > name.sequence) {
    return damage(image.length, `segment ${mark.sequence} comes after it and is missing`);
  }
  if (name.packed) return damage(image.length, 'the segment after it is missing');
  const fault = loaded?.fault ?? scan.fault;
  const durableEnd = mark?.sequence === name.sequence ? mark.offset : 0;
  if (fault === undefined) {
    if (durableEnd <= scan.end) return { segment, file, image, scan };
    return damage(scan.end, `the file was synced up to byte ${durableEnd} and is shorter now`);
  }
  const wasSynced =
    durableEnd > scan.end ||
    findLaterGroup(image, { sequence: name.sequence, offset: scan.end }, modules.digest) !==
      undefined;
  const isTorn = !wasSynced && scan.fault !== undefined && looksTorn(image, scan.end, scan.fault);
  return isTorn ? { segment, file, image, scan } : damage(fault.offset, fault.what);
}

/** Returns the damage if a segment is missing from `names`, otherwise undefined. */
function findHole(names: readonly SegmentName[], keptFrom: number): LogDamage | undefined {
  const [oldest] = names;
  if (oldest !== undefined && oldest.firstIndex > keptFrom) {
    const what = `the segments before it, from entry ${keptFrom} on, are missing`;
    return {
      file: segmentFileName(oldest),
      offset: 0,
      index: keptFrom,
      intactUpTo: keptFrom - 1,
      what,
    };
  }
  for (const [i, name] of names.entries()) {
    const next = names[i + 1];
    if (next === undefined || next.sequence === name.sequence + 1) continue;
    const what = `segment ${name.sequence + 1} should come before it`;
    const index = name.firstIndex;
    return { file: segmentFileName(next), offset: 0, index, intactUpTo: index - 1, what };
  }
  return undefined;
}

/** Verifies every closed segment that is authoritative for entries from `verifyFrom` on. */
async function verify(
  segments: readonly SegmentRef[],
  active: Active,
  options: RecoveryOptions,
  modules: LogModules,
): Promise<{ base: LogPoint; runs: TermRun[] } | LogDamage> {
  const firsts = segments.map(({ header }) => header.previous.index + 1);
  const lasts = lastIndexes(firsts, active.scan.tail.index);
  let base: LogPoint | undefined;
  const runs: TermRun[] = [];
  for (const [i, segment] of segments.slice(0, -1).entries()) {
    const upTo = itemAt(lasts, i);
    if (upTo < options.verifyFrom || upTo < itemAt(firsts, i)) continue;
    const loaded = await loadClosed(segment, upTo, segments.slice(i + 1), modules);
    if (loaded === undefined) throw new Error(`segment ${segment.header.sequence} vanished`);
    if ('what' in loaded) return loaded;
    base ??= segment.header.previous;
    for (const run of loaded.scan.runs) {
      if (run.from <= upTo) noteTerm(runs, { index: run.from, term: run.term });
    }
  }
  for (const run of active.scan.runs) noteTerm(runs, { index: run.from, term: run.term });
  return { base: base ?? active.segment.header.previous, runs };
}

/** Makes the repairs that `inspect` found necessary. Only from here on is the directory changed. */
async function repair(inspection: Inspection, modules: LogModules): Promise<OpenedLog> {
  const { disk } = modules;
  const { segment, file: name, image, scan } = inspection.active;
  await removeLeftovers(inspection, modules);
  const file = await disk.open(name);
  const bytes = image.length - scan.end;
  if (bytes > 0) await file.truncate(scan.end);
  await rewriteLastGroup(file, inspection);
  await file.sync();
  const own = await openMark(inspection.hasMark, modules);
  await disk.syncDirectory();
  const { clusterId, nodeId, sequence } = segment.header;
  const position = { sequence, offset: scan.end };
  checkMark(inspection.mark, { ...position, index: scan.tail.index });
  await own.write({ ...position, index: scan.tail.index });
  // Use the later of the two votes, because either directory may have been restored from a copy.
  const isNews = isLaterVote(inspection.witnessVote.vote, inspection.ownVote.vote);
  const { term, vote } = isNews ? inspection.witnessVote.vote : inspection.ownVote.vote;
  const voteRecord = { clusterId, nodeId, term, vote, position };
  const { problem } = inspection.ownVote;
  if (problem !== undefined || isNews) await writeVoteRecord(voteRecord, modules);
  const { witness, digest } = modules;
  const mark =
    witness === undefined
      ? own
      : pairOf(own, await openWitness(witness, { digest, index: scan.tail.index, voteRecord }));
  return {
    ok: true,
    segments: inspection.segments,
    active: { header: segment.header, file, frames: scan.frames, end: scan.end },
    tail: { ...scan.tail, chain: scan.tail.chain.slice() },
    base: inspection.base,
    runs: inspection.runs,
    mark,
    vote: { term, vote },
    voteRecordProblem: problem,
    cut: bytes > 0 ? { file: name, offset: scan.end, bytes } : undefined,
  };
}

/** Durably writes the log's current vote and position to the witness, and returns the witness's mark. */
async function openWitness(
  disk: Disk,
  {
    digest,
    index,
    voteRecord,
  }: Pick<LogModules, 'digest'> & { index: number; voteRecord: VoteRecord },
): Promise<DurableMark> {
  const files = await disk.list();
  for (const file of files) if (file.endsWith(UNFINISHED)) await disk.remove(file);
  const { voteRecord: known, problem } = (await readVoteRecord({ disk, digest })) ?? NO_VOTE_RECORD;
  const isOther = known?.clusterId !== voteRecord.clusterId || known.nodeId !== voteRecord.nodeId;
  if (problem !== undefined || isOther || !isSameVote(known, voteRecord)) {
    await writeVoteRecord(voteRecord, { disk, digest });
  }
  const mark = await openMark(files.includes(MARK_FILE), { disk, digest });
  await disk.syncDirectory();
  await mark.write({ ...voteRecord.position, index });
  await mark.sync();
  return mark;
}

const NO_VOTE_RECORD: FoundVoteRecord = { voteRecord: undefined, problem: 'it is missing' };

/**
 * Deletes the files that a crash left behind. The segments of a salvaged log are quarantined instead, and the segments
 * that a snapshot has replaced become former segments.
 */
async function removeLeftovers(
  { leftovers, dropped, segments, active }: Inspection,
  { disk, keepsFormer }: LogModules,
): Promise<void> {
  const { begunBy, sequence } = active.segment.header;
  const former = new Set(keepsFormer && segments[0]?.header.begunBy === 'snapshot' ? dropped : []);
  for (const leftover of leftovers) {
    if (begunBy === 'salvage' && !leftover.endsWith(UNFINISHED)) {
      await disk.rename(leftover, quarantineName(leftover, sequence));
    } else if (former.has(leftover)) {
      await disk.rename(leftover, FORMER_PREFIX + leftover);
    } else {
      await disk.remove(leftover);
    }
  }
}

/**
 * Writes the last group again. After a failed sync, the kernel may mark pages as clean although they are not on disk.
 * Another sync alone would then report success and write nothing.
 */
async function rewriteLastGroup(file: DiskFile, { active, mark }: Inspection): Promise<void> {
  const { scan, image, segment } = active;
  const isKnownDurable = mark?.sequence === segment.header.sequence && mark.offset >= scan.end;
  if (isKnownDurable || scan.lastGroup === scan.end) return;
  const group = image.slice(scan.lastGroup, scan.end);
  applyMask(group, scan.lastGroup);
  await file.write(scan.lastGroup, group);
}

function contradiction(what: string, { scan }: Active): LogDamage {
  const { index } = scan.tail;
  return { file: VOTE_RECORD_FILE, offset: 0, index: index + 1, intactUpTo: index, what };
}
