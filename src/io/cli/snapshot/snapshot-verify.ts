/** `tocsin snapshot verify` reads every chunk of every snapshot, and reports the damaged chunks. */

import { EXIT, type ExitCode } from '../../daemon/process/exit.ts';
import { listLines, type Column, type Format } from '../shared/render-table.ts';
import { timeText } from '../../lib/time/time-text.ts';
import { stateText, inSession, type Session, type SnapshotIo } from './snapshot-session.ts';
import { surveyOf } from './snapshot-survey.ts';
import type { ListRow } from '../shared/documents.ts';

export function verifyCommand(dataDir: string, format: Format, io: SnapshotIo): Promise<ExitCode> {
  return inSession(dataDir, io, async (session) => {
    await session.out.lines(listLines('verified', COLUMNS, await rowsOf(session), format));
    return EXIT.ok;
  });
}

type Row = ListRow<'verified'>;

const COLUMNS: readonly Column<Row>[] = [
  { title: 'INDEX', text: (row) => String(row.index) },
  { title: 'AT', text: (row) => timeText(row.at ?? 0) },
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
