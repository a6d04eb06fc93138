/**
 * Determines which files a LevelDB database consists of, by applying the edits in its manifest. If the manifest cannot
 * be read to its end, this throws {@link LevelDamage} and never returns a partial result.
 */

import { Cursor, MalformedBytes, keyText, LevelDamage } from './bytes.ts';
import { logRecords } from './log-records.ts';

export interface TableFile {
  readonly number: number;
  readonly level: number;
  /** The size of the file in bytes. */
  readonly size: number;
  /** The first and the last key, as Latin-1 strings. */
  readonly smallest: string;
  readonly largest: string;
}

export interface Version {
  /** The tables in the order in which a key is looked up, newest first. */
  readonly tables: readonly TableFile[];
  /** Logs with this number or higher hold the writes that are not in a table yet. 0 if no log was started. */
  readonly logNumber: number;
  /** The number of one older log that is also still needed, or 0. */
  readonly previousLogNumber: number;
}

/** Parses the `bytes` of the manifest named `file`. */
export function versionOf(file: string, bytes: Buffer): Version {
  const version = new VersionFold();
  for (const piece of logRecords(bytes)) {
    if (!piece.ok) throw new LevelDamage(file, piece.what, piece.at);
    try {
      version.apply(new Cursor(piece.record));
    } catch (error) {
      if (error instanceof MalformedBytes) throw new LevelDamage(file, error.message, piece.at);
      throw error;
    }
  }
  if (!version.hasComparator) throw new LevelDamage(file, 'it is empty');
  return version;
}

/** An internal key ends with eight bytes that hold its sequence number and type. */
export const TRAILER_BYTES = 8;

const COMPARATOR = 'leveldb.BytewiseComparator';

class VersionFold implements Version {
  hasComparator = false;
  logNumber = 0;
  previousLogNumber = 0;
  readonly #tables = new Map<string, TableFile>();

  get tables(): readonly TableFile[] {
    // Tables of level 0 overlap, and a higher number is newer.
    return [...this.#tables.values()].sort((a, b) => a.level - b.level || b.number - a.number);
  }

  /** Applies one edit. The tags are defined in LevelDB's version_edit.cc. */
  apply(edit: Cursor): void {
    while (!edit.isAtEnd) {
      const tag = edit.varint();
      switch (tag) {
        case 1: {
          const name = edit.slice().toString();
          if (name !== COMPARATOR) throw new MalformedBytes(`unsupported key comparator ${name}`);
          this.hasComparator = true;
          break;
        }
        case 2:
          this.logNumber = edit.varint();
          break;
        case 3:
        case 4:
          edit.varint();
          break;
        case 5:
          edit.varint();
          edit.slice();
          break;
        case 6:
          this.#tables.delete(`${edit.varint()}/${edit.varint()}`);
          break;
        case 7:
          this.#add(edit);
          break;
        case 9:
          this.previousLogNumber = edit.varint();
          break;
        default:
          throw new MalformedBytes(`unknown version edit tag ${tag}`);
      }
    }
  }

  #add(edit: Cursor): void {
    const level = edit.varint();
    const number = edit.varint();
    const size = edit.varint();
    const smallest = userKey(edit.slice());
    const largest = userKey(edit.slice());
    this.#tables.set(`${level}/${number}`, { level, number, size, smallest, largest });
  }
}

function userKey(internal: Buffer): string {
  return keyText(internal.subarray(0, -TRAILER_BYTES));
}
