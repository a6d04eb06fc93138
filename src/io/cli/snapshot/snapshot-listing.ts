/** Prints one row for each snapshot of a store, in the format that the command line names. */

import type { ListName, ListRow } from '../shared/documents.ts';
import { EXIT, type ExitCode } from '../../daemon/process/exit.ts';
import { listLines, type Column, type Format } from '../shared/render-table.ts';
import { inSession, type Session, type SnapshotIo } from './snapshot-session.ts';

export interface ListingArgs {
  readonly dataDir: string;
  readonly format: Format;
}

export interface Listing<Name extends ListName, Row> {
  /** The name of the JSON document. */
  readonly name: Name;
  readonly columns: readonly Column<Row>[];
  /** Returns one row for each snapshot, newest first. */
  readonly rowsOf: (session: Session) => Promise<readonly Row[]>;
}

/** Prints the listing for the store in `args.dataDir`, and returns the exit code. */
export function printListing<Name extends ListName, Row extends ListRow<Name>>(
  args: ListingArgs,
  io: SnapshotIo,
  { columns, name, rowsOf }: Listing<Name, Row>,
): Promise<ExitCode> {
  return inSession(args.dataDir, io, async (session) => {
    const rows = await rowsOf(session);
    await session.out.lines(listLines(name, columns, rows, args.format));
    return EXIT.ok;
  });
}
