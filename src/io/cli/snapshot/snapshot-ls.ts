/** `tocsin snapshot ls` lists the snapshots with their sizes, and shows how many bytes each one added to the store. */

import { EXIT, type ExitCode } from '#base/exit.ts';
import { bytesText } from '#base/lib/text/counted.ts';
import { timeTextIn } from '#base/lib/time/time-text.ts';
import type { Manifest } from '#base/ports/snapshots.ts';
import type { ListRow } from '../shared/documents.ts';
import { listLines, type Column, type Format } from '../shared/render-table.ts';
import { printedZone, type ZoneFlag } from '../shared/time-flags.ts';
import { stateText, inSession, type Session, type SnapshotIo } from './snapshot-session.ts';
import { surveyOf } from './snapshot-survey.ts';

export function listCommand(
  dataDir: string,
  flags: ZoneFlag & { readonly output: Format },
  io: SnapshotIo,
): Promise<ExitCode> {
  return inSession(dataDir, io, async (session) => {
    const columns = columnsIn(printedZone(flags));
    await session.out.lines(
      listLines('snapshots', columns, await rowsOf(session), flags.output, session.out.columns),
    );
    return EXIT.ok;
  });
}

/**
 * One snapshot in the list. The fields that come from the manifest are null if the manifest cannot be read. `bytes`
 * leaves out the damaged chunks. `newBytes` is the size of the chunks that the previous snapshot does not have, or null
 * if the previous snapshot cannot be read.
 */
type Row = ListRow<'snapshots'>;

/** The number of digits of a root hash shown in the table, enough to tell two apart. JSON output has the whole hash. */
const ROOT_DIGITS = 16;

const columnsIn = (zone: string | null): readonly Column<Row>[] => [
  { title: 'INDEX', text: (row) => String(row.index) },
  { title: 'TERM', text: (row) => String(row.term ?? '') },
  { title: 'AT', text: (row) => timeTextIn(row.at ?? 0, zone) },
  { title: 'CHUNKS', text: (row) => String(row.chunks ?? '') },
  { title: 'BYTES', text: (row) => atLeast(row, row.bytes) },
  { title: 'NEW-BYTES', text: (row) => atLeast(row, row.newBytes) },
  { title: 'ROOT', text: (row) => row.root?.slice(0, ROOT_DIGITS) ?? '' },
  { title: 'STATE', text: stateText },
];

/** Formats a size. Appends `+ ?` if some chunks are damaged, because their sizes are unknown. */
function atLeast({ damagedChunks }: Row, bytes: number | null): string {
  if (bytes === null) return '';
  return damagedChunks === 0 ? bytesText(bytes) : `${bytesText(bytes)} + ?`;
}

async function rowsOf(session: Session): Promise<readonly Row[]> {
  const { snapshots, sizes } = await surveyOf(session);
  const bytesOf = (hashes: Iterable<string>): number =>
    [...hashes].reduce((sum, hash) => sum + (sizes.get(hash) ?? 0), 0);
  return snapshots.map(({ index, state, manifest, damagedChunks, damage }, i) => {
    const found = { index, state, damagedChunks, damage };
    if (manifest === null) return { ...found, ...NO_MANIFEST };
    const { term, at, root, chunks } = manifest;
    const hashes = hashesOf(manifest);
    const before = snapshots[i + 1];
    const known = before === undefined ? new Set<string>() : hashesOf(before.manifest);
    const isKnown = before === undefined || before.manifest !== null;
    const newBytes = isKnown ? bytesOf([...hashes].filter((hash) => !known.has(hash))) : null;
    return { ...found, term, at, chunks: chunks.length, bytes: bytesOf(hashes), newBytes, root };
  });
}

const NO_MANIFEST = {
  term: null,
  at: null,
  chunks: null,
  bytes: null,
  newBytes: null,
  root: null,
} as const;

function hashesOf(manifest: Manifest | null): ReadonlySet<string> {
  return new Set(manifest?.chunks.map(([, hash]) => hash));
}
