/** Fills a hole of the journal with files of the other members, newest first. */

import {
  JOURNAL_COPY_BYTES_MAX,
  type JournalPeers,
  type JournalPiece,
} from '#base/ports/journal-copies.ts';
import type { Logger } from '#base/ports/system.ts';
import type { Stretch } from '#replay/journal/stretches.ts';
import { storeCopy } from './copies.ts';
import { checkFreeSpace } from './limits.ts';

export interface FetchOptions {
  readonly dataDirectory: string;
  readonly clusterId: string;
  /** One call begins no further file once it has copied this much, so that retention gets its turn. */
  readonly bytesMax: number;
  readonly peers: JournalPeers;
  readonly logger: Logger;
}

/**
 * Copies the files of the first member that has an intact part of the hole, and returns whether there was such a member.
 * The repair calls again for what is still missing. Rejects if the disk is nearly full, or cannot be written.
 */
export async function fetchHole(
  hole: Pick<Stretch, 'from' | 'fromAt' | 'to'>,
  { bytesMax, clusterId, dataDirectory, logger, peers }: FetchOptions,
): Promise<boolean> {
  const { from, fromAt: sinceAt } = hole;
  for (const member of peers.members()) {
    const copied = { files: 0, bytes: 0 };
    for (let { to } = hole; to >= from && copied.bytes < bytesMax;) {
      const file = await download((offset) => peers.ask(member, { from, to, sinceAt, offset }));
      if (file === null) break;
      to = Math.min(to, file.from) - 1;
      await checkFreeSpace(dataDirectory);
      const problem = await storeCopy(dataDirectory, clusterId, file.bytes);
      if (problem !== null) {
        logger.warn('journal file of a member refused', { member, problem });
        continue;
      }
      copied.files++;
      copied.bytes += file.bytes.length;
    }
    if (copied.files === 0) continue;
    logger.info('journal copied from a member', { member, ...copied });
    return true;
  }
  return false;
}

/** Asks for the pieces of one answer, and joins them. Returns null if the member has nothing, or stops answering. */
export async function download<Piece extends Pick<JournalPiece, 'bytes' | 'size'>>(
  ask: (offset: number) => Promise<Piece | null>,
): Promise<(Piece & { readonly bytes: Buffer }) | null> {
  const pieces: Uint8Array[] = [];
  for (let offset = 0; ;) {
    const piece = await ask(offset);
    if (!piece?.bytes.length || piece.size > JOURNAL_COPY_BYTES_MAX) return null;
    pieces.push(piece.bytes);
    offset += piece.bytes.length;
    if (offset >= piece.size) return { ...piece, bytes: Buffer.concat(pieces) };
  }
}
