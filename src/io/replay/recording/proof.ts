/**
 * Proves that a replay is correct. At the index of every snapshot that the replay passes, the root hash of the folded
 * state and the hash chain of the log must equal the recorded hashes.
 *
 * The first difference is narrowed down: to the entries between two snapshots, to the rows that differ, and to the
 * first of these entries that writes such a row in the replay.
 */

import { isSameData } from '#log/codec.ts';
import type { KeptState, State } from '#state/state.ts';
import { rowsOfPage } from '#state/store/page-rows.ts';
import { pagesOf } from '#state/tables/snapshot-pages.ts';
import { rootOf, type PageHashes } from '#storage/snapshots/root.ts';
import { isOpenTable, redactedKey } from '#views/table-access.ts';
import { Fold } from './fold.ts';
import type { ManifestHead, Recording } from './recording.ts';

/** A snapshot that differs from the replayed state. */
export interface Difference {
  readonly index: number;
  readonly at: number;
  readonly what: 'root' | 'chain';
  readonly recorded: string;
  readonly replayed: string;
  /** The reducer version with which the snapshot was taken. */
  readonly reducerVersion: number;
  /** Set only for the first root hash that differs, because later differences follow from it. */
  readonly origin: Origin | null;
}

/** Where a difference came from, as far as that can be determined. */
export interface Origin {
  /** The last index at which the root hashes were equal; 0 is the start of the log. */
  readonly provenUpTo: number;
  /** The first entry after `provenUpTo` that writes a differing row in the replay; 0 if no entry does. */
  readonly firstWriter: number;
  /** Up to {@link ROWS_SHOWN} rows. */
  readonly rows: readonly RowDifference[];
  /** The number of differing rows in the pages that were examined. */
  readonly rowCount: number;
}

/** A row as it was recorded and as it was replayed. A side on which the row does not exist is null. */
export interface RowDifference {
  readonly table: string;
  readonly key: string;
  readonly recorded: unknown;
  readonly replayed: unknown;
}

/** The most rows shown, enough to see a pattern. `tocsin snapshot show` prints whole tables. */
const ROWS_SHOWN = 10;

/** The most pages that are searched for differing rows. A fault that spreads would change every page. */
const PAGES_READ = 10;

/** A state that is known to equal the recorded state, and the index of its last entry. */
interface Proven {
  readonly index: number;
  readonly state: KeptState;
}

/** The result of the replay at the index of a snapshot. */
interface Replayed {
  readonly state: KeptState | null;
  readonly proven: Proven | null;
  readonly chain: Uint8Array;
}

export class Proof {
  /** The number of snapshots whose root hash was compared; `matched` counts the equal ones. */
  compared = 0;
  matched = 0;
  readonly differences: Difference[] = [];
  readonly #recording: Recording;
  readonly #hashes: PageHashes;
  #next = 0;
  #proven: Proven | null;

  constructor(recording: Recording, hashes: PageHashes, start: Proven) {
    this.#recording = recording;
    this.#hashes = hashes;
    this.#proven = start;
  }

  /** The index of the next snapshot to compare with; Infinity when there is none. */
  get nextIndex(): number {
    return this.#recording.manifests[this.#next]?.index ?? Infinity;
  }

  /** Continues from the state of a snapshot. Loading it proves nothing, but later states can be compared again. */
  resumeFrom(index: number, state: KeptState): void {
    this.#proven = { index, state };
  }

  /** Marks the state as unknown from here on. */
  invalidate(): void {
    this.#proven = null;
  }

  /**
   * Compares the replay with the snapshots at `index`. `state` is null if it is unknown; then only the chain is
   * compared.
   */
  async check(index: number, state: KeptState | null, chain: Uint8Array): Promise<void> {
    while (this.nextIndex < index) this.#next++;
    // There may be several snapshots at this index, if the members disagree.
    const proven = this.#proven;
    for (; this.nextIndex === index; this.#next++) {
      const manifest = this.#recording.manifests[this.#next];
      if (manifest !== undefined) await this.#compare(manifest, { state, proven, chain });
    }
  }

  async #compare(manifest: ManifestHead, { chain, proven, state }: Replayed): Promise<void> {
    const { index } = manifest;
    const replayedChain = Buffer.from(chain).toString('hex');
    if (replayedChain !== manifest.chain)
      this.#noteDifference(manifest, 'chain', replayedChain, null);
    if (state === null || proven === null || proven.index === index) return;
    this.compared++;
    const replayed = rootOf(state, this.#hashes, manifest.reducerVersion);
    if (replayed === manifest.root) {
      this.matched++;
      this.#proven = { index, state };
      return;
    }
    const isFirst = !this.differences.some(({ what }) => what === 'root');
    const origin = isFirst ? await this.#originOf(manifest, state, proven) : null;
    this.#noteDifference(manifest, 'root', replayed, origin);
  }

  #noteDifference(
    manifest: ManifestHead,
    what: Difference['what'],
    replayed: string,
    origin: Origin | null,
  ): void {
    const { index, at, reducerVersion, [what]: recorded } = manifest;
    this.differences.push({ index, at, what, recorded, replayed, reducerVersion, origin });
  }

  async #originOf(manifest: ManifestHead, state: State, proven: Proven): Promise<Origin> {
    const paths = await this.#differingPaths(manifest, state);
    const recorded = await this.#recordedRows(manifest, paths);
    const replayed = rowsAt(state, paths);
    const differing = [...new Set([...recorded.keys(), ...replayed.keys()])]
      .filter((id) => !isSameData(recorded.get(id), replayed.get(id)))
      .sort();
    return {
      provenUpTo: proven.index,
      firstWriter: await this.#firstWriter(manifest.index, proven, paths, differing),
      rows: differing
        .slice(0, ROWS_SHOWN)
        .map((id) => rowDifference(id, recorded.get(id), replayed.get(id))),
      rowCount: differing.length,
    };
  }

  async #differingPaths({ index }: ManifestHead, state: State): Promise<ReadonlySet<string>> {
    const read = await this.#recording.snapshots?.manifest(index);
    const recorded = new Map(read?.ok === true ? read.manifest.chunks : []);
    const paths: string[] = [];
    for (const { path, page } of pagesOf(state)) {
      if (recorded.get(path) !== this.#hashes.get(page)) paths.push(path);
      recorded.delete(path);
    }
    // The paths left in `recorded` are pages that the replayed state does not have.
    return new Set([...paths, ...recorded.keys()].slice(0, PAGES_READ));
  }

  async #recordedRows(
    { index }: ManifestHead,
    paths: ReadonlySet<string>,
  ): Promise<ReadonlyMap<string, unknown>> {
    const { snapshots } = this.#recording;
    const rows = new Map<string, unknown>();
    const read = await snapshots?.manifest(index);
    if (snapshots === null || read?.ok !== true) return rows;
    const chunks = read.manifest.chunks.filter(([path]) => paths.has(path));
    for await (const page of snapshots.pages({ ...read.manifest, chunks })) {
      if (page.ok) addRows(rows, page.path, page.page);
    }
    return rows;
  }

  /**
   * Folds again from the last proven state, and returns the index of the first entry that changes a differing row, or
   * 0.
   */
  async #firstWriter(
    to: number,
    { index, state }: Proven,
    paths: ReadonlySet<string>,
    differing: readonly string[],
  ): Promise<number> {
    const fold = new Fold();
    fold.resumeFrom(index, state);
    let before = rowsAt(state, paths);
    for await (const item of this.#recording.read({ from: index + 1, to })) {
      if (item.kind !== 'entry') continue;
      // A window that changes in place would not show as a changed page.
      fold.keep();
      const folded = fold.entry(item.entry);
      if (folded === null || folded.before === null || folded.after === null) continue;
      if (samePages(folded.before, folded.after, paths)) continue;
      const after = rowsAt(folded.after, paths);
      if (differing.some((id) => before.get(id) !== after.get(id))) return item.entry.index;
      before = after;
    }
    return 0;
  }
}

/** Returns the rows in the given pages of a state, keyed by table and row key. */
function rowsAt(state: State, paths: ReadonlySet<string>): ReadonlyMap<string, unknown> {
  const rows = new Map<string, unknown>();
  for (const path of paths) {
    const page = pageAt(state, path);
    if (page !== undefined) addRows(rows, path, page);
  }
  return rows;
}

function samePages(a: State, b: State, paths: ReadonlySet<string>): boolean {
  for (const path of paths) if (pageAt(a, path) !== pageAt(b, path)) return false;
  return true;
}

/** Returns the page at a path as `snapshot-pages.ts` writes it, such as `alerts/3/17`, `foldTimers/29` or `facts`. */
function pageAt(state: State, path: string): object | undefined {
  const [name = '', ...keys] = path.split('/');
  const part = (state as unknown as Tree)[name] as Tree | undefined;
  const top = (part?.['directories'] as Tree | undefined) ?? part;
  return keys.reduce((level, step) => level?.[step] as Tree | undefined, top);
}

type Tree = Readonly<Record<string, unknown>>;

function addRows(rows: Map<string, unknown>, path: string, page: object): void {
  for (const { table, key, row } of rowsOfPage(path, page)) rows.set(`${table} ${key}`, row);
}

/** Returns a differing row for display. Its content is hidden if the table may hold secrets, or is only for admins. */
function rowDifference(id: string, recorded: unknown, replayed: unknown): RowDifference {
  const [table = '', ...key] = id.split(' ');
  const hidden = (row: unknown): unknown =>
    row === undefined ? null : isOpenTable(table) ? row : '<not shown>';
  return {
    table,
    key: redactedKey(table, key.join(' ')),
    recorded: hidden(recorded),
    replayed: hidden(replayed),
  };
}
