/** `tocsin snapshot verify` reads every chunk of every snapshot, and reports the damaged chunks. */

import { EXIT, type ExitCode } from '#base/exit.ts';
import { timeTextIn } from '#base/lib/time/time-text.ts';
import type { ListRow } from '../shared/documents.ts';
import { listLines, type Column, type Format } from '../shared/render-table.ts';
import { printedZone, type ZoneFlag } from '../shared/time-flags.ts';
import { stateText, inSession, type Session, type SnapshotIo } from './snapshot-session.ts';
import { surveyOf } from './snapshot-survey.ts';

export function verifyCommand(
  dataDir: string,
  flags: ZoneFlag & { readonly output: Format },
  io: SnapshotIo,
): Promise<ExitCode> {
  return inSession(dataDir, io, async (session) => {
    const columns = columnsIn(printedZone(flags));
    await session.out.lines(
      listLines('verified', columns, await rowsOf(session), flags.output, session.out.columns),
    );
    return EXIT.ok;
  });
}

type Row = ListRow<'verified'>;

const columnsIn = (zone: string | null): readonly Column<Row>[] => [
  { title: 'INDEX', text: (row) => String(row.index) },
  { title: 'AT', text: (row) => timeTextIn(row.at ?? 0, zone) },
  { title: 'CHUNKS', text: (row) => String(row.chunks ?? '') },
  { title: 'STATE', text: stateText },
];

async function rowsOf(session: Session): Promise<readonly Row[]> {
  const { snapshots } = await surveyOf(session);
  return snapshots.map(({ manifest, ...found }) => ({
    ...found,
    at: manifest?.at ?? null,
    chunks: manifest?.chunks.length ?? null,
  }));
}
