/** Verifies a file of the journal that has come from a member or from a backup, and stores it. */

import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import { z } from 'zod';
import { replaceFile } from '#base/lib/durable-files.ts';
import { isLaterEpoch } from '#log/epoch.ts';
import {
  decodeHead,
  fileNameOf,
  JOURNAL_FOLDER,
  loadChunks,
  type Head,
} from '#replay/journal/files.ts';
import { DETAILS } from '#replay/journal/sections.ts';

/** The journal of a running node, from which files are copied. */
export interface CopiedJournal {
  readonly dataDirectory: string;
  /** Waits briefly until the applied entries are recorded. Never rejects. */
  readonly flush: (waitMs?: number) => Promise<void>;
}

const reachSchema = z.object({ index: z.int().min(0), at: z.number(), chain: z.string() });

/** The file's name is built from its head, so the head must not be able to name a path. */
const headSchema = z.object({
  day: z.string().regex(/^\d{4}-\d\d-\d\d$/),
  detail: z.enum(DETAILS),
  base: reachSchema,
  reach: reachSchema,
});

/**
 * Stores a closed file in the journal of a data directory. Returns why the file is refused, or null if it is stored.
 * Rejects only with an error of the file system.
 */
export async function storeCopy(
  dataDirectory: string,
  clusterId: string,
  bytes: Buffer,
): Promise<string | null> {
  const head = await verifiedHead(bytes, clusterId).catch((error: Error) => error.message);
  if (typeof head === 'string') return head;
  const file = path.join(dataDirectory, JOURNAL_FOLDER, fileNameOf(head, false));
  await mkdir(path.dirname(file), { recursive: true, mode: 0o700 });
  await replaceFile(file, bytes, `${file}.copy.tmp`);
  return null;
}

async function verifiedHead(bytes: Buffer, clusterId: string): Promise<Head> {
  const head = decodeHead(bytes);
  if (!headSchema.safeParse(head).success) throw new Error('its head is malformed');
  if (head.clusterId !== clusterId && !isLaterEpoch(clusterId, head.clusterId))
    throw new Error(`it belongs to the cluster ${head.clusterId}`);
  if (head.bytes !== bytes.length)
    throw new Error(`it has ${bytes.length} bytes instead of ${head.bytes}`);
  await loadChunks({ ...head, path: '', openBytes: bytes }, () => true);
  return head;
}
