/**
 * The shared frame of the `tocsin snapshot` subcommands. It opens the store read-only, collects the damage that is
 * found, and derives the exit code from it.
 */

import { EXIT, type ExitCode } from '#base/exit.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import type { Manifest } from '#base/ports/snapshots.ts';
import { snapshotsWithCheckpoints, type Checkpoint } from '#replay/recording/checkpoints.ts';
import { directoriesIn } from '#replay/recording/directories.ts';
import { exportNotesOf } from '#replay/recording/export-note.ts';
import { openSnapshotsOf, openSnapshotsOrNone } from '#replay/recording/joined-snapshots.ts';
import { copiesIn } from '#replay/recording/older-log.ts';
import { openRecording } from '#replay/recording/recording.ts';
import type { State } from '#state/state.ts';
import { stateFrom, tableOf } from '#state/tables/snapshot-pages.ts';
import type { OpenedReadOnlySnapshots, ReadOnlySnapshots } from '#storage/snapshots/read-only.ts';
import type { BarStream } from '../shared/progress-bar.ts';
import { Output, type Streams } from '../shared/render-output.ts';
import { cellText } from '../shared/render-table.ts';
import { DamageReport, type LostPage } from './snapshot-damage.ts';
import { NAMING_TABLES } from './snapshot-names.ts';
import type { Redact } from './snapshot-redact.ts';

export interface SnapshotIo extends Streams {
  /** Returns the current time in epoch milliseconds. */
  now(): number;
  readonly redact: Redact;
  /** The index of the last log entry that may be shown. If undefined, the whole log may be shown. */
  readonly lastIndex?: number | undefined;
  readonly checkpoint?: Checkpoint | undefined;
  /** Whether to say on stderr what is read, even if nothing is unknown. */
  readonly isVerbose?: boolean | undefined;
}

/** Opens the snapshots of a data directory and of its copies of the older log, calls `run`, and returns the exit code. */
export async function inSession(
  dataDir: string,
  io: SnapshotIo,
  run: (session: Session) => Promise<ExitCode>,
): Promise<ExitCode> {
  const found = { opened: await openWithCopies(dataDir), lacks: null };
  return inOpened({ ...found, directories: directoriesIn(dataDir) }, io, run);
}

async function openWithCopies(dataDir: string): Promise<OpenedReadOnlySnapshots> {
  const copies = await Promise.all(directoriesIn(dataDir).map(copiesIn));
  const opened = copies.flat().length > 0 ? await openRecording(dataDir) : null;
  // Closing a recording closes nothing but its snapshots.
  const snapshots = opened?.ok === true ? opened.recording.snapshots : null;
  return snapshots === null ? openSnapshotsOf(dataDir) : { ok: true, snapshots };
}

/**
 * Like {@link inSession}, for subcommands that can also answer from the log, and reach the copies through it. It tolerates a missing or unreadable store
 * if the directory has a log.
 */
export async function inSessionOrLog(
  dataDir: string,
  io: SnapshotIo,
  run: (session: Session) => Promise<ExitCode>,
): Promise<ExitCode> {
  const found = await openSnapshotsOrNone(dataDir);
  return inOpened({ ...found, directories: directoriesIn(dataDir) }, io, run);
}

async function inOpened(
  {
    directories,
    lacks,
    opened,
  }: Awaited<ReturnType<typeof openSnapshotsOrNone>> & { readonly directories: readonly string[] },
  io: SnapshotIo,
  run: (session: Session) => Promise<ExitCode>,
): Promise<ExitCode> {
  const diagnostics = new Output(io.stderr);
  if (!opened.ok) {
    return diagnostics.fail(
      opened.code === 'damaged' ? EXIT.corrupt : EXIT.refused,
      opened.message,
    );
  }
  const snapshots = snapshotsWithCheckpoints(opened.snapshots, io.checkpoint);
  try {
    const session = new Session(
      { snapshots, lastIndex: io.lastIndex, checkpoint: io.checkpoint, isVerbose: io.isVerbose },
      new Output(io.stdout),
      io.stderr,
    );
    await diagnostics.lines(await exportNotesOf(directories));
    if (lacks?.isDamage === true) session.damage.addSentence(lacks.message);
    await (lacks === null
      ? session.printDetail(`reading ${snapshots.folder} as of ${timeText(io.now())}`)
      : session.printNotice(`${lacks.message}: states are computed from the log alone`));
    const code = await run(session);
    await diagnostics.lines(session.damage.lines());
    return !session.damage.isEmpty && code !== EXIT.usage ? EXIT.corrupt : code;
  } finally {
    await snapshots.close();
  }
}

/**
 * The condition of a snapshot. `damaged` means that some pages cannot be read, and `unreadable` that the manifest
 * cannot. `newer` means that it has a newer format, and `lost` that the latest snapshot is missing.
 */
export type SnapshotState = 'good' | 'damaged' | 'unreadable' | 'newer' | 'lost';

/** Returns the STATE column of a snapshot, such as `good`, `3 damaged` or `unreadable`. */
export function stateText(row: {
  readonly state: SnapshotState;
  readonly damagedChunks: number;
}): string {
  return row.state === 'damaged' ? `${row.damagedChunks} damaged` : row.state;
}

/** A snapshot in the list of a store. It is not `ok` if it is missing or its manifest cannot be read. */
export type ListedSnapshot =
  | { readonly ok: true; readonly index: number; readonly manifest: Manifest }
  | {
      readonly ok: false;
      readonly index: number;
      readonly state: Exclude<SnapshotState, 'good' | 'damaged'>;
      readonly problem: string;
    };

export class Session {
  readonly snapshots: ReadOnlySnapshots;
  readonly lastIndex: SnapshotIo['lastIndex'];
  readonly checkpoint: SnapshotIo['checkpoint'];
  readonly isVerbose: SnapshotIo['isVerbose'];
  readonly out: Output;
  /** The stream for the progress bar. */
  readonly stderr: BarStream;
  /** The damage that was found; it is printed at the end of the command. */
  readonly damage = new DamageReport();
  readonly #diagnostics: Output;
  /** The pages that {@link namingState} has read, by hash. Two snapshots share most of these pages. */
  readonly #namingPages = new Map<string, object>();

  constructor(
    {
      checkpoint,
      isVerbose,
      lastIndex,
      snapshots,
    }: Pick<Session, 'checkpoint' | 'isVerbose' | 'lastIndex' | 'snapshots'>,
    out: Output,
    stderr: BarStream,
  ) {
    this.snapshots = snapshots;
    this.lastIndex = lastIndex;
    this.checkpoint = checkpoint;
    this.isVerbose = isVerbose;
    this.out = out;
    this.stderr = stderr;
    this.#diagnostics = new Output(stderr);
  }

  /** Returns the width at which the lines of an output format wrap, or undefined if they do not wrap. */
  widthFor(format: string): number | undefined {
    return format === 'table' ? this.out.columns : undefined;
  }

  /** Prints a line on stderr. Null prints nothing. */
  printNotice(sentence: string | null): Promise<void> {
    return this.#diagnostics.lines(sentence === null ? [] : [sentence]);
  }

  /** Prints a line on stderr, but only with `--verbose`. */
  async printDetail(sentence: string): Promise<void> {
    if (this.isVerbose === true) await this.printNotice(sentence);
  }

  /** Reads the tables of a snapshot that give names to ids. A damaged page only costs its names, and is not reported. */
  async namingState(manifest: Manifest): Promise<State> {
    const wanted = manifest.chunks.filter(([path]) => NAMING_TABLES.includes(tableOf(path)));
    const chunks = wanted.filter(([, hash]) => !this.#namingPages.has(hash));
    for await (const read of this.snapshots.pages({ ...manifest, chunks }))
      if (read.ok) this.#namingPages.set(read.hash, read.page);
    return stateFrom(
      wanted.flatMap(([path, hash]) => {
        const page = this.#namingPages.get(hash);
        return page === undefined ? [] : [{ path, page }];
      }),
    );
  }

  /** Records an unreadable page, which also affects the exit code. */
  lostPage(index: number, page: LostPage): void {
    this.damage.addPage(index, page);
  }

  /** Returns all snapshots, newest first. Unreadable snapshots are included, and are also recorded as damage. */
  async listed(): Promise<readonly ListedSnapshot[]> {
    const { indexes, problems, lost } = await this.snapshots.list();
    for (const problem of problems) this.damage.addSentence(problem);
    const listed: ListedSnapshot[] = [];
    if (lost !== null) {
      const problem = `snapshot ${lost}: it is the latest one and is missing`;
      listed.push({ ok: false, index: lost, state: 'lost', problem });
    }
    for (const index of indexes) {
      const read = await this.snapshots.manifest(index);
      if (read.ok) {
        listed.push({ ok: true, index, manifest: read.manifest });
        continue;
      }
      this.damage.addManifest(index, read.problem);
      const state = read.code === 'newer-format' ? 'newer' : 'unreadable';
      listed.push({ ok: false, index, state, problem: read.problem });
    }
    return listed.sort((a, b) => b.index - a.index);
  }

  /**
   * Returns the manifest of the snapshot that the user named by an index, `latest` or `previous`. On failure, prints
   * the reason and returns an exit code. `latest` and `previous` skip unreadable snapshots, and a notice says so.
   */
  async choose(listed: readonly ListedSnapshot[], name: string): Promise<Manifest | ExitCode> {
    const readable = listed.flatMap((each) => (each.ok ? [each.manifest] : []));
    const position = ['latest', 'previous'].indexOf(name);
    if (position < 0 && !/^\d{1,16}$/.test(name)) {
      await this.printNotice(
        `error: ${cellText(name)} is neither an index nor latest nor previous`,
      );
      return EXIT.usage;
    }
    const manifest =
      position < 0 ? readable.find(({ index }) => index === Number(name)) : readable[position];
    const passed =
      position < 0 ? undefined : listed.slice(0, position + 1).find((each) => !each.ok);
    if (manifest === undefined) {
      await this.printNotice(`error: ${this.#whyNone(listed, name)}`);
      return this.damage.isEmpty ? EXIT.refused : EXIT.corrupt;
    }
    if (passed !== undefined) {
      const instead = `${name} is interpreted as ${manifest.index}`;
      await this.printNotice(`snapshot ${passed.index} is newer and cannot be read: ${instead}`);
    }
    return manifest;
  }

  #whyNone(listed: readonly ListedSnapshot[], name: string): string {
    const named = listed.find(({ index }) => index === Number(name));
    if (named !== undefined && !named.ok) return named.problem;
    const indexes = listed.filter(({ ok }) => ok).map(({ index }) => index);
    if (this.damage.isEmpty && listed.length < 2 && !/^\d/.test(name)) {
      const { folder } = this.snapshots;
      return listed.length === 0
        ? `no snapshot has been saved in ${folder}`
        : `${folder} has one snapshot, ${indexes.join()}, and none before it (hint: give two points of the log, or two backup files)`;
    }
    const some = indexes.slice(0, INDEXES_NAMED_MAX).join(', ') || 'none';
    const more = indexes.length - INDEXES_NAMED_MAX;
    const readable = more > 0 ? `${some} and ${more} older ones` : some;
    return this.damage.isEmpty
      ? `there is no snapshot ${name}; readable snapshots: ${readable}`
      : `snapshot ${name} is not found, and the store is damaged, so it may have been lost; readable snapshots: ${readable}`;
  }
}

const INDEXES_NAMED_MAX = 10;
