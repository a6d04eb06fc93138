/** Serves the files of this node's journal to the other members. It holds one file in memory for each asking member. */

import {
  JOURNAL_PIECE_BYTES,
  type JournalPiece,
  type JournalRequest,
} from '#base/ports/journal-copies.ts';
import type { Clock } from '#base/ports/system.ts';
import { closedCopy, listJournal, type JournalFile } from '#replay/journal/files.ts';
import { stretchesOf } from '#replay/journal/stretches.ts';
import type { CopiedJournal } from './copies.ts';

/** A transfer is forgotten once its member has not asked for this long. */
const IDLE_MS = 10_000;
const NO_FILE: JournalPiece = { from: 0, size: 0, bytes: new Uint8Array(0) };

interface Transfer {
  /** The listing of the journal. Listing it again for each of a year's files would take longer than the copy. */
  readonly files: readonly JournalFile[];
  /** The first entry for which the current file was chosen. */
  readonly from: number;
  readonly bytes: Buffer;
}

export class JournalServer {
  readonly #journal: CopiedJournal;
  readonly #clock: Clock;
  readonly #transfers = new Map<string, Transfer & { readonly cancelExpiry: () => void }>();

  constructor(journal: CopiedJournal, clock: Clock) {
    this.#journal = journal;
    this.#clock = clock;
  }

  /** Never rejects. Calls for the same member must not overlap. */
  async serve(member: string, request: JournalRequest): Promise<JournalPiece> {
    const { offset } = request;
    const previous = this.#transfers.get(member);
    previous?.cancelExpiry();
    this.#transfers.delete(member);
    const transfer = offset === 0 ? await this.#begin(request, previous) : previous;
    if (transfer === undefined) return NO_FILE;
    const cancelExpiry = this.#clock.after(IDLE_MS, () => this.#transfers.delete(member));
    this.#transfers.set(member, { ...transfer, cancelExpiry });
    const { bytes, from } = transfer;
    return {
      from,
      size: bytes.length,
      bytes: bytes.subarray(offset, offset + JOURNAL_PIECE_BYTES),
    };
  }

  /** Loads the newest intact file that the request matches. Returns undefined if there is none. */
  async #begin(
    { from, sinceAt, to }: JournalRequest,
    previous: Transfer | undefined,
  ): Promise<Transfer | undefined> {
    let files = previous?.from === to + 1 ? previous.files : await this.#list();
    for (;;) {
      const found = stretchesOf(files).findLast((each) => each.file !== null && each.from <= to);
      if (!found?.file || found.to < from || found.file.reach.at < sinceAt) return undefined;
      // This node's own repair reports a damaged file.
      const copy = await closedCopy(found.file).catch(() => null);
      if (copy !== null) return { files, from: found.from, bytes: copy.bytes };
      files = files.filter((file) => file !== found.file);
    }
  }

  async #list(): Promise<readonly JournalFile[]> {
    await this.#journal.flush();
    return (await listJournal([this.#journal.dataDirectory])).files;
  }
}
