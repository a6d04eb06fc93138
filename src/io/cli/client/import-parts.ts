/** Splits an import into requests that are small enough for a node, and sends them to `POST /tocsin/v1/import`. */

import { EXIT, type ExitCode } from '#base/exit.ts';
import { IMPORT_OPERATIONS, type ImportRequest } from '#service/api/import.ts';
import { ask, printFailure, type NodeFlags } from '../shared/ask-node.ts';
import type { Terminals } from '../shared/command-io.ts';

/** The maximum number of items and of bytes in one request. Both are below the limits of a node. */
const ITEMS_PER_REQUEST = 200;
const BYTES_PER_REQUEST = 256 * 1024;

/** The result of an import: a summary line about silences, a summary line about notified groups, and the exit code. */
export interface Imported {
  readonly silences: string;
  readonly groups: string;
  readonly exit: ExitCode;
}

/**
 * Sends the parts in order, and prints an error for each rejected silence. If a whole request fails, stops and returns
 * only an exit code.
 */
export async function importParts(
  parts: Iterable<ImportRequest>,
  flags: NodeFlags,
  io: Terminals,
  nameOf = (id: string): string => id,
): Promise<Imported | ExitCode> {
  let exit: ExitCode = EXIT.ok;
  const total = { silences: 0, known: 0, ended: 0, groups: 0 };
  for (const body of parts) {
    const asked = await ask(IMPORT_OPERATIONS.create, { body }, flags);
    if (!asked.ok) return printFailure(asked, io);
    for (const kind of ['silences', 'known', 'ended', 'groups'] as const) {
      total[kind] += asked.value[kind];
    }
    for (const { id, reason } of asked.value.refused) {
      exit = await printFailure(
        { exit: EXIT.refused, message: `silence ${nameOf(id)}: ${reason}` },
        io,
      );
    }
  }
  const { ended, groups, known, silences } = total;
  return {
    silences: `${silences} silences imported, ${known} already present, ${ended} expired`,
    groups: `${groups} notified groups imported`,
    exit,
  };
}

/**
 * Splits an import into requests. All notifications of a group stay in one request, because a later request would
 * replace what an earlier one recorded for the group.
 */
export function* partsOf({ notifications, silences }: ImportRequest): Generator<ImportRequest> {
  for (const part of packItems(silences)) yield { silences: part, notifications: [] };
  const byGroup = Map.groupBy(notifications, ({ group, receiver }) =>
    JSON.stringify([receiver, group]),
  );
  for (const part of packItems(byGroup.values()))
    yield { silences: [], notifications: part.flat() };
}

/** Packs items into lists that fit into one request. An item that exceeds `BYTES_PER_REQUEST` gets a list to itself. */
function* packItems<Item>(items: Iterable<Item>): Generator<Item[]> {
  let part: Item[] = [];
  let bytes = 0;
  for (const item of items) {
    const more = Buffer.byteLength(JSON.stringify(item));
    if (part.length === ITEMS_PER_REQUEST || (bytes > 0 && bytes + more > BYTES_PER_REQUEST)) {
      yield part;
      [part, bytes] = [[], 0];
    }
    part.push(item);
    bytes += more;
  }
  if (part.length > 0) yield part;
}
