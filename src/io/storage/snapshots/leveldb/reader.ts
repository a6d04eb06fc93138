/**
 * Reads a LevelDB database in place, even while another process is writing to it. LevelDB itself cannot do that: it has
 * no read-only mode, takes a lock, and rewrites files when it opens.
 *
 * Guarantees:
 * - Nothing is written, created or locked.
 * - The reader sees one consistent moment. It opens all files of that moment before it returns a key, and an open file
 *   stays readable after it is deleted.
 * - Damage is reported once per file, and everything else is still read.
 * - If the list of files is itself damaged, every file is read and the newest entry of each key wins.
 */

import { open, readdir, readFile, type FileHandle } from 'node:fs/promises';
import path from 'node:path';
import { unlessMissing } from '#base/lib/missing-files.ts';
import { Cursor, keyText, LevelDamage, MalformedBytes } from './bytes.ts';
import { logRecords } from './log-records.ts';
import { BlockCache, Table, type Entry, type KeyRange } from './table.ts';
import { versionOf, type TableFile, type Version } from './version.ts';

/** How often to list the files again because LevelDB replaced one of them while we were opening the others. */
const ATTEMPTS_MAX = 50;

/** A larger log file counts as damaged. LevelDB starts a new log after 8 MiB plus one batch. */
const LOG_BYTES_MAX = 1024 * 1024 * 1024;

export class LevelReader {
  /** One message for each damaged or missing file. Keys may have been lost with these files. */
  readonly problems: readonly string[];
  /** The tables in the order in which a key is looked up. */
  readonly #tables: readonly RangedTable[];
  readonly #recent: ReadonlyMap<string, Entry>;
  /** False if the order of the tables says nothing about the age of their contents. */
  readonly #isOrdered: boolean;

  constructor(files: OpenFiles, recent: Recent) {
    this.problems = [...files.problems, ...recent.problems];
    this.#tables = files.tables;
    this.#recent = recent.entries;
    this.#isOrdered = files.isOrdered;
  }

  /** Returns the value of `key`, or undefined. Throws {@link LevelDamage} if the key may be in a damaged part. */
  async get(key: string): Promise<Uint8Array | undefined> {
    const text = keyText(Buffer.from(key));
    let newest = this.#recent.get(text);
    let damage: LevelDamage | null = null;
    for (const { table, smallest, largest } of this.#tables) {
      if (newest !== undefined && this.#isOrdered) break;
      if (text < smallest || text > largest) continue;
      try {
        newest = newer(newest, await table.get(text));
      } catch (error) {
        if (!(error instanceof LevelDamage)) throw error;
        damage ??= error;
      }
    }
    // A value that is found despite damage may be outdated, but the caller verifies every value anyway.
    if (newest === undefined && damage !== null) throw damage;
    return newest?.value ?? undefined;
  }

  /**
   * Yields the keys of a range in order. If part of the range is damaged, it yields all readable keys and then throws
   * {@link LevelDamage}.
   */
  async *keys(range: KeyRange & { readonly reverse?: boolean }): AsyncGenerator<string> {
    const { gt, lt, reverse = false } = range;
    const found = new Map<string, Entry>();
    const note = (entry: Entry): void => {
      found.set(
        entry.key,
        newer(found.get(entry.key), { ...entry, value: entry.value && NOTHING }),
      );
    };
    for (const entry of this.#recent.values()) if (entry.key > gt && entry.key < lt) note(entry);
    let damage: LevelDamage | null = null;
    for (const { table, smallest, largest } of this.#tables) {
      if (largest <= gt || smallest >= lt) continue;
      try {
        for await (const entry of table.scan(range)) {
          if (entry instanceof LevelDamage) damage ??= entry;
          else note(entry);
        }
      } catch (error) {
        if (!(error instanceof LevelDamage)) throw error;
        damage ??= error;
      }
    }
    const keys = [...found.values()].filter(({ value }) => value !== null).map(({ key }) => key);
    keys.sort();
    if (reverse) keys.reverse();
    for (const key of keys) yield Buffer.from(key, 'latin1').toString();
    if (damage !== null) throw damage;
  }

  async close(): Promise<void> {
    await Promise.all(this.#tables.map(({ table }) => table.close()));
  }
}

/** Replaces the values during a scan, which needs only the keys. */
const NOTHING = Buffer.alloc(0);

function newer(known: Entry | undefined, entry: Entry): Entry;
function newer(known: Entry | undefined, entry: Entry | null): Entry | undefined;
function newer(known: Entry | undefined, entry: Entry | null): Entry | undefined {
  return entry !== null && (known === undefined || entry.sequence > known.sequence) ? entry : known;
}

/**
 * Opens a database for reading. Returns null if the folder holds none. Throws the file system's errors, except for
 * files that vanish meanwhile.
 */
export async function readLevel(folder: string): Promise<LevelReader | null> {
  if ((await databaseFiles(folder)).all.length === 0) return null;
  let files = await openFiles(folder);
  try {
    const recent = await recentEntries(files.logs);
    const closing = files.logs.map(({ handle }) => handle.close());
    files = { ...files, logs: [] };
    await Promise.all(closing);
    return new LevelReader(files, recent);
  } catch (error) {
    await closeAll(files);
    throw error;
  }
}

/**
 * Checks a database that no process has open. Returns a message about the first damage, or null if none is found. It
 * checks the list of files, the logs and the index of every table, and all blocks of as many tables as fit into
 * `bytesMax`.
 */
export async function findDamage(folder: string, bytesMax: number): Promise<string | null> {
  const listed = await listedFiles(folder);
  if (typeof listed === 'string') return listed;
  const files = await openListed(folder, listed.version);
  try {
    // This also detects a truncated manifest, which names files that LevelDB has since deleted.
    if (files.missing.length > 0) return `${files.missing[0]} is missing`;
    let bytes = 0;
    for (const { table } of files.tables) {
      bytes += table.size;
      await table.check(bytes <= bytesMax ? 'everything' : 'index');
    }
    return (await recentEntries(files.logs)).problems[0] ?? null;
  } catch (error) {
    if (error instanceof LevelDamage) return error.message;
    throw error;
  } finally {
    await closeAll(files);
  }
}

/**
 * Yields all intact entries of all tables and logs, including files that the manifest does not name. A key may appear
 * several times.
 */
export async function* intactEntries(folder: string): AsyncGenerator<Entry> {
  const files = await openAll(folder, 'manifest is not used');
  try {
    yield* (await recentEntries(files.logs)).entries.values();
    for (const { table } of files.tables) {
      try {
        for await (const entry of table.scan({ gt: EVERY_KEY.smallest, lt: EVERY_KEY.largest })) {
          if (!(entry instanceof LevelDamage)) yield entry;
        }
      } catch (error) {
        if (!(error instanceof LevelDamage)) throw error;
      }
    }
  } finally {
    await closeAll(files);
  }
}

interface RangedTable {
  readonly table: Table;
  readonly smallest: string;
  readonly largest: string;
}

interface OpenLog {
  readonly file: string;
  readonly handle: FileHandle;
}

/** The open files of one consistent moment. */
interface OpenFiles {
  readonly tables: readonly RangedTable[];
  /** The logs in the order in which they were written. */
  readonly logs: readonly OpenLog[];
  readonly problems: readonly string[];
  readonly isOrdered: boolean;
}

/**
 * Opens the files that the manifest names. If a file is missing and the manifest has changed meanwhile, the file was
 * replaced, so we try again. Otherwise the file is lost.
 */
async function openFiles(folder: string): Promise<OpenFiles> {
  for (let attempt = 1; ; attempt++) {
    const listed = await listedFiles(folder);
    if (typeof listed === 'string') return openAll(folder, listed);
    const opened = await openListed(folder, listed.version);
    if (opened.missing.length === 0) return opened;
    const after = await listedFiles(folder);
    const isSame = typeof after !== 'string' && after.mark === listed.mark;
    if (isSame || attempt === ATTEMPTS_MAX) {
      return { ...opened, problems: missingProblems(opened.missing) };
    }
    await closeAll(opened);
  }
}

/**
 * Returns a message about missing tables. A missing log is not reported: LevelDB accepts that too, and many copies
 * leave out an empty log. If the log held data, the store's note reveals the loss.
 */
function missingProblems(files: readonly string[]): readonly string[] {
  const missing = files.filter((file) => !file.endsWith('.log'));
  if (missing.length === 0) return [];
  const named = missing.slice(0, FILES_NAMED_MAX).join(', ');
  const more = missing.length - FILES_NAMED_MAX;
  const what = more > 0 ? `${named} and ${more} more` : named;
  return [`LevelDB's ${what} ${missing.length === 1 ? 'is' : 'are'} missing`];
}

const FILES_NAMED_MAX = 5;

/**
 * Returns the manifest's list of files, and a mark that changes whenever the manifest does. Returns a message if the
 * manifest is damaged.
 */
async function listedFiles(
  folder: string,
): Promise<{ readonly version: Version; readonly mark: string } | string> {
  for (let attempt = 1; ; attempt++) {
    const current = await readFile(path.join(folder, 'CURRENT')).catch(unlessMissing);
    if (current === null) return 'CURRENT is missing';
    const name = /^(MANIFEST-\d+)\n$/.exec(current.toString('latin1'))?.[1];
    if (name === undefined) return 'CURRENT is damaged: it names no manifest';
    const manifest = await readFile(path.join(folder, name)).catch(unlessMissing);
    if (manifest !== null) {
      try {
        return { version: versionOf(name, manifest), mark: `${name} ${manifest.length}` };
      } catch (error) {
        if (error instanceof LevelDamage) return error.message;
        throw error;
      }
    }
    // Try again, because a process that opens the database starts a new manifest and deletes the old one.
    if (attempt === ATTEMPTS_MAX) return `${name} is missing`;
  }
}

async function openListed(
  folder: string,
  { tables, logNumber, previousLogNumber }: Version,
): Promise<OpenFiles & { readonly missing: readonly string[] }> {
  const opening = new Opening(folder);
  return opening.orClose(async () => {
    for (const table of tables) await opening.table(namesOf(table), table);
    const logs = (await databaseFiles(folder)).logs.filter(
      ({ number }) => number >= logNumber || number === previousLogNumber,
    );
    if (logNumber !== 0 && logs.every(({ number }) => number !== logNumber)) {
      opening.missing.push(fileName(logNumber, 'log'));
    }
    for (const { file } of logs) await opening.log(file);
    return { ...opening.files(), problems: [], isOrdered: true, missing: opening.missing };
  });
}

/** Opens every table and log, for when there is no usable manifest. That includes obsolete files. */
async function openAll(folder: string, why: string): Promise<OpenFiles> {
  const opening = new Opening(folder);
  return opening.orClose(async () => {
    const { tables, logs } = await databaseFiles(folder);
    for (const { file } of tables) await opening.table([file], EVERY_KEY);
    for (const { file } of logs) await opening.log(file);
    const problems = [`LevelDB's ${why}; showing the contents of its tables and logs`];
    return { ...opening.files(), problems, isOrdered: false };
  });
}

const EVERY_KEY = { smallest: '', largest: '\u{ffff}' };

/**
 * Returns the possible file names of a table. Old LevelDB versions wrote `.sst`, and LevelDB still reads such files.
 */
function namesOf({ number }: TableFile): readonly string[] {
  return [fileName(number, 'ldb'), fileName(number, 'sst')];
}

function fileName(number: number, ending: string): string {
  return `${String(number).padStart(6, '0')}.${ending}`;
}

/** Collects files as they are opened, so that all can be closed if opening one of them fails. */
class Opening {
  readonly missing: string[] = [];
  readonly #folder: string;
  readonly #tables: RangedTable[] = [];
  readonly #kept = new BlockCache();
  readonly #logs: OpenLog[] = [];

  constructor(folder: string) {
    this.#folder = folder;
  }

  files(): Pick<OpenFiles, 'tables' | 'logs'> {
    return { tables: this.#tables, logs: this.#logs };
  }

  /** Opens a table under the first of `names` that exists. */
  async table(
    names: readonly string[],
    { smallest, largest }: { readonly smallest: string; readonly largest: string },
  ): Promise<void> {
    for (const file of names) {
      const handle = await this.#open(file);
      if (handle === null) continue;
      const { size } = await handle.stat();
      this.#tables.push({
        table: new Table({ file, handle, size }, this.#kept),
        smallest,
        largest,
      });
      return;
    }
    this.missing.push(names[0] ?? '');
  }

  async log(file: string): Promise<void> {
    const handle = await this.#open(file);
    if (handle === null) this.missing.push(file);
    else this.#logs.push({ file, handle });
  }

  async orClose<T>(run: () => Promise<T>): Promise<T> {
    try {
      return await run();
    } catch (error) {
      await closeAll(this.files());
      throw error;
    }
  }

  async #open(file: string): Promise<FileHandle | null> {
    return open(path.join(this.#folder, file)).catch(unlessMissing);
  }
}

async function closeAll({ tables, logs }: Pick<OpenFiles, 'tables' | 'logs'>): Promise<void> {
  await Promise.all([
    ...tables.map(({ table }) => table.close()),
    ...logs.map(({ handle }) => handle.close()),
  ]);
}

interface NumberedFile {
  readonly file: string;
  readonly number: number;
}

/** Lists the database files in a folder, with tables and logs sorted by number. */
async function databaseFiles(folder: string): Promise<{
  readonly all: readonly string[];
  readonly tables: readonly NumberedFile[];
  readonly logs: readonly NumberedFile[];
}> {
  const names = await readdir(folder);
  const numbered = (kind: RegExp): readonly NumberedFile[] =>
    names
      .filter((file) => kind.test(file))
      .map((file) => ({ file, number: Number.parseInt(file, 10) }))
      .sort((a, b) => a.number - b.number);
  const all = names.filter((name) => /^(CURRENT|MANIFEST-\d+|\d+\.(ldb|sst|log))$/.test(name));
  return { all, tables: numbered(/^\d+\.(ldb|sst)$/), logs: numbered(/^\d+\.log$/) };
}

interface Recent {
  readonly entries: ReadonlyMap<string, Entry>;
  readonly problems: readonly string[];
}

/** Reads the entries of the logs. All logs are opened before any is read, so a log that has a successor is complete. */
async function recentEntries(logs: readonly OpenLog[]): Promise<Recent> {
  const entries = new Map<string, Entry>();
  const problems: string[] = [];
  for (const { file, handle } of logs) {
    const damages = await readLogInto(entries, file, handle);
    const [first] = damages;
    if (first === undefined) continue;
    const more = damages.length > 1 ? `, and at ${damages.length - 1} more offsets` : '';
    problems.push(`LevelDB's ${first.message}${more}: the latest writes may be lost`);
  }
  return { entries, problems };
}

async function readLogInto(
  entries: Map<string, Entry>,
  file: string,
  handle: FileHandle,
): Promise<readonly LevelDamage[]> {
  const { size } = await handle.stat();
  if (size > LOG_BYTES_MAX) return [new LevelDamage(file, `it has ${size} bytes`)];
  const bytes = await handle
    .readFile()
    .catch((error: Error) => new LevelDamage(file, error.message));
  if (bytes instanceof LevelDamage) return [bytes];
  const damages: LevelDamage[] = [];
  for (const piece of logRecords(bytes)) {
    if (!piece.ok) {
      damages.push(new LevelDamage(file, piece.what, piece.at));
      continue;
    }
    try {
      for (const entry of entriesOfBatch(piece.record)) {
        entries.set(entry.key, newer(entries.get(entry.key), entry));
      }
    } catch (error) {
      if (!(error instanceof MalformedBytes)) throw error;
      damages.push(new LevelDamage(file, error.message, piece.at));
    }
  }
  return damages;
}

/** Parses a batch: the sequence number of its first entry, the number of entries, and the entries. */
function* entriesOfBatch(record: Buffer): Generator<Entry> {
  const cursor = new Cursor(record);
  const sequence = Number(cursor.take(8).readBigUInt64LE());
  const count = cursor.take(4).readUInt32LE();
  for (let i = 0; i < count; i++) {
    const type = cursor.take(1)[0];
    if (type !== 0 && type !== 1) throw new MalformedBytes(`unknown entry type ${type}`);
    const key = keyText(cursor.slice());
    yield { key, sequence: sequence + i, value: type === 1 ? cursor.slice() : null };
  }
}
