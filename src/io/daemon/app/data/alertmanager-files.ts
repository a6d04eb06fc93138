/**
 * Reads the files `silences` and `nflog` that Alertmanager stores in its `--storage.path`. They hold length-delimited
 * protocol buffers (`silence/silencepb` and `nflog/nflogpb` of prometheus/alertmanager).
 *
 * Either every record is read, or the file is refused with the position of the first unreadable record.
 */

import { readFile } from 'node:fs/promises';
import path from 'node:path';
import protobuf from 'protobufjs/light.js';
import { unlessMissing } from '#base/lib/missing-files.ts';
import type { ImportedNotification, ImportedSilence, ImportRequest } from '#service/api/import.ts';

const timestamp = {
  fields: { seconds: { type: 'int64', id: 1 }, nanos: { type: 'int32', id: 2 } },
};

/** The schema has only the fields that Tocsin uses. The decoder skips the other fields. */
const root = protobuf.Root.fromJSON({
  nested: {
    Timestamp: timestamp,
    Matcher: {
      fields: {
        type: { type: 'uint32', id: 1 },
        name: { type: 'string', id: 2 },
        pattern: { type: 'string', id: 3 },
      },
    },
    MatcherSet: { fields: { matchers: { rule: 'repeated', type: 'Matcher', id: 1 } } },
    Silence: {
      fields: {
        id: { type: 'string', id: 1 },
        matchers: { rule: 'repeated', type: 'Matcher', id: 2 },
        startsAt: { type: 'Timestamp', id: 3 },
        endsAt: { type: 'Timestamp', id: 4 },
        updatedAt: { type: 'Timestamp', id: 5 },
        createdBy: { type: 'string', id: 8 },
        comment: { type: 'string', id: 9 },
        annotations: { keyType: 'string', type: 'string', id: 10 } as protobuf.IMapField,
        matcherSets: { rule: 'repeated', type: 'MatcherSet', id: 11 },
      },
    },
    MeshSilence: { fields: { silence: { type: 'Silence', id: 1 } } },
    Receiver: {
      fields: {
        groupName: { type: 'string', id: 1 },
        integration: { type: 'string', id: 2 },
        idx: { type: 'uint32', id: 3 },
      },
    },
    Entry: {
      fields: {
        groupKey: { type: 'string', id: 1 },
        receiver: { type: 'Receiver', id: 2 },
        timestamp: { type: 'Timestamp', id: 5 },
        firingAlerts: { rule: 'repeated', type: 'uint64', id: 6 },
        resolvedAlerts: { rule: 'repeated', type: 'uint64', id: 7 },
      },
    },
    MeshEntry: {
      fields: { entry: { type: 'Entry', id: 1 }, expiresAt: { type: 'Timestamp', id: 2 } },
    },
  },
});

interface StoredTime {
  readonly seconds: string;
  readonly nanos: number;
}

interface StoredMatcher {
  readonly type: number;
  readonly name: string;
  readonly pattern: string;
}

interface StoredSilence {
  readonly id: string;
  readonly matchers: readonly StoredMatcher[];
  readonly matcherSets: readonly { readonly matchers: readonly StoredMatcher[] }[];
  readonly startsAt: StoredTime | null;
  readonly endsAt: StoredTime | null;
  readonly updatedAt: StoredTime | null;
  readonly createdBy: string;
  readonly comment: string;
  readonly annotations: Readonly<Record<string, string>>;
}

interface StoredEntry {
  readonly groupKey: string;
  readonly receiver: {
    readonly groupName: string;
    readonly integration: string;
    readonly idx: number;
  } | null;
  readonly timestamp: StoredTime | null;
  readonly firingAlerts: readonly string[];
  readonly resolvedAlerts: readonly string[];
}

/** The matcher types, indexed by their number in the file. */
const OPERATORS = [
  { isEqual: true, isRegex: false },
  { isEqual: true, isRegex: true },
  { isEqual: false, isRegex: false },
  { isEqual: false, isRegex: true },
] as const;

/**
 * Reads Alertmanager's `--storage.path`. Returns null if both files are missing. Rejects with a message for the
 * operator.
 */
export async function readStorage(folder: string): Promise<ImportRequest | null> {
  const read = (name: string) => readFile(path.join(folder, name)).catch(unlessMissing);
  const [silences, log] = await Promise.all([read('silences'), read('nflog')]);
  if (silences === null && log === null) return null;
  return {
    silences: silences === null ? [] : parsed(folder, 'silences', () => readSilences(silences)),
    notifications: log === null ? [] : parsed(folder, 'nflog', () => readNotificationLog(log)),
  };
}

function parsed<Content>(folder: string, name: string, parse: () => Content): Content {
  try {
    return parse();
  } catch (error) {
    throw new Error(`${path.join(folder, name)}: ${(error as Error).message}`, { cause: error });
  }
}

/**
 * Returns the silences in the file. A silence with several alternative sets of matchers becomes one silence per set.
 * Throws an `Error` that names the position of a bad record.
 */
function readSilences(bytes: Uint8Array): readonly ImportedSilence[] {
  return recordsOf<{ readonly silence: StoredSilence | null }>('MeshSilence', bytes).flatMap(
    ({ silence }) => {
      if (silence === null) return [];
      const { comment, createdBy, endsAt, id, matcherSets, matchers, startsAt } = silence;
      const sets = matcherSets.length > 0 ? matcherSets.map((set) => set.matchers) : [matchers];
      return sets.map((set, index) => ({
        // The first silence keeps the original id, because links in sent messages refer to it.
        id: index === 0 ? id : `${id.slice(0, 32)}-${index + 1}`,
        matchers: set.map(({ name, pattern, type }) => ({
          name,
          value: pattern,
          ...(OPERATORS[type] ?? unknownOperator(id, type)),
        })),
        startsAt: new Date(msOf(startsAt)).toISOString(),
        endsAt: new Date(msOf(endsAt)).toISOString(),
        ...(silence.updatedAt === null
          ? {}
          : { updatedAt: new Date(msOf(silence.updatedAt)).toISOString() }),
        createdBy,
        comment,
        annotations: silence.annotations,
      }));
    },
  );
}

/**
 * Returns the latest notification for each group and integration. Throws an `Error` that names the position of a bad
 * record.
 */
function readNotificationLog(bytes: Uint8Array): readonly ImportedNotification[] {
  const records = recordsOf<{
    readonly entry: StoredEntry | null;
    readonly expiresAt: StoredTime | null;
  }>('MeshEntry', bytes);
  return records.flatMap(({ entry, expiresAt }) => {
    if (entry === null || entry.receiver === null) return [];
    const { groupName, idx, integration } = entry.receiver;
    return [
      {
        group: entry.groupKey,
        receiver: groupName,
        integration,
        index: idx,
        at: msOf(entry.timestamp),
        expiresAt: msOf(expiresAt),
        firing: entry.firingAlerts.map(hashText),
        resolved: entry.resolvedAlerts.map(hashText),
      },
    ];
  });
}

function recordsOf<Content>(name: string, bytes: Uint8Array): readonly Content[] {
  const type = root.lookupType(name);
  const reader = protobuf.Reader.create(bytes);
  const records: Content[] = [];
  while (reader.pos < reader.len) {
    const start = reader.pos;
    try {
      const options = { longs: String, defaults: true, arrays: true };
      records.push(type.toObject(type.decodeDelimited(reader), options) as Content);
    } catch (error) {
      const problem = (error as Error).message;
      throw new Error(`record ${records.length + 1} at byte ${start} cannot be read: ${problem}`, {
        cause: error,
      });
    }
  }
  return records;
}

function unknownOperator(id: string, type: number): never {
  throw new Error(`silence ${id} has a matcher of unknown type ${type}`);
}

function msOf(time: StoredTime | null): number {
  return time === null ? 0 : Number(time.seconds) * 1_000 + Math.floor(time.nanos / 1e6);
}

/** Formats a decimal 64-bit hash as 16 hexadecimal digits. */
function hashText(hash: string): string {
  return BigInt(hash).toString(16).padStart(16, '0');
}
