/**
 * Checks whether several stores hold the same history: the same entries at the same indexes, and the same state
 * wherever several of them have a snapshot.
 *
 * Two stores with equal chain hashes at an index have equal entries up to that index. The log of a member that was cut
 * off may end in entries that no majority had. Such entries are reported, but do not count as a difference.
 */

import { firstEntryIn } from '../recording/first-entry.ts';
import type { ManifestHead, Recording } from '../recording/recording.ts';
import { verifyJournal, type JournalReport } from './journal.ts';
import { hexOf, surveyOf, type Survey } from './survey.ts';

export interface NamedRecording {
  /** The directory as the user wrote it. */
  readonly directory: string;
  readonly recording: Recording;
}

export interface StoreReport extends Omit<Survey, 'marks'> {
  readonly directory: string;
  readonly snapshots: number;
  /** The store's chain hash at the last index that all stores share; null if the store does not have that entry. */
  readonly chain: string | null;
  /** The first index at which this store differs from the most up-to-date store; null if it does not differ. */
  readonly partsAt: number | null;
  /** Whether the entries from `partsAt` on were never committed. If so, they do not count as a difference. */
  readonly isUncommitted: boolean;
  /** Absent if the store has no journal. The journal's damage is also in `damages`. */
  readonly journal?: JournalReport;
}

/** The root hashes at an index at which at least one store has a snapshot. */
export interface SnapshotReport {
  readonly index: number;
  readonly at: number;
  readonly roots: readonly { readonly root: string; readonly directories: readonly string[] }[];
}

export interface Verification {
  readonly clusterIds: readonly string[];
  readonly stores: readonly StoreReport[];
  /** The range of entries that all stores share; null if they share none. */
  readonly common: { readonly from: number; readonly to: number; readonly chain: string } | null;
  readonly snapshots: readonly SnapshotReport[];
}

/**
 * Without `hasReplay`, the files of a journal are only checked for damage. `onProgress` gets the position in each pass
 * over a store.
 */
export async function verify(
  stores: readonly NamedRecording[],
  hasReplay = true,
  onProgress: (directory: string, pass: 'log' | 'journal', index: number) => void = () => undefined,
): Promise<Verification> {
  const surveyed: Surveyed[] = [];
  for (const store of stores) {
    const survey = await surveyOf(store.recording, (at) => onProgress(store.directory, 'log', at));
    surveyed.push({ ...store, survey });
  }
  const reference = surveyed.toSorted((a, b) => compareLogs(b.survey, a.survey))[0];
  if (reference === undefined) return { clusterIds: [], stores: [], common: null, snapshots: [] };
  const divergences = new Map<Surveyed, number | null>();
  for (const store of surveyed) {
    divergences.set(store, store === reference ? null : await divergenceOf(reference, store));
  }
  const good = (store: Surveyed): number => {
    const divergence = divergences.get(store) ?? null;
    return divergence === null ? store.survey.lastIndex : divergence - 1;
  };
  const from = Math.max(...surveyed.map(({ survey }) => survey.firstIndex));
  const to = Math.min(...surveyed.map(good));
  const reports: StoreReport[] = [];
  for (const store of surveyed) {
    const partsAt = divergences.get(store) ?? null;
    const { marks: _marks, ...survey } = store.survey;
    const journal = await verifyJournal(store.recording, hasReplay, (at) =>
      onProgress(store.directory, 'journal', at),
    );
    reports.push({
      ...survey,
      ...(journal && { journal, damages: [...survey.damages, ...journal.damages] }),
      directory: store.directory,
      snapshots: store.recording.manifests.length,
      chain: to < from ? null : await chainAt(store.recording, to),
      partsAt,
      isUncommitted: partsAt !== null && isUncommitted(store, partsAt),
    });
  }
  const chain = reports.find((report) => report.chain !== null)?.chain ?? null;
  const ids = surveyed.flatMap(({ recording: { clusterId } }) => clusterId ?? []);
  return {
    clusterIds: [...new Set(ids)],
    stores: reports,
    common: chain === null || to < from || from === 0 ? null : { from, to, chain },
    snapshots: snapshotsOf(surveyed),
  };
}

interface Surveyed extends NamedRecording {
  readonly survey: Survey;
}

/** Compares two logs by last term, then by last index. The greater log has all committed entries. */
function compareLogs(a: Survey, b: Survey): number {
  return a.lastTerm - b.lastTerm || a.lastIndex - b.lastIndex;
}

function isUncommitted({ recording, survey }: Surveyed, partsAt: number): boolean {
  const hasSnapshot = recording.manifests.some(({ index }) => index >= partsAt);
  return survey.commitIndex < partsAt && !hasSnapshot;
}

/**
 * Returns the first index at which two stores have different entries, or null if all entries that both have are equal.
 */
async function divergenceOf(a: Surveyed, b: Surveyed): Promise<number | null> {
  const from = Math.max(a.survey.firstIndex, b.survey.firstIndex);
  const to = Math.min(a.survey.lastIndex, b.survey.lastIndex);
  if (from === 0 || to < from) return null;
  const marks = [...a.survey.marks.keys()].filter((index) => b.survey.marks.has(index));
  let same = from - 1;
  for (const index of marks.sort((one, other) => one - other)) {
    if (a.survey.marks.get(index) !== b.survey.marks.get(index)) {
      return firstDifference(a, b, { from: same + 1, to: index });
    }
    same = index;
  }
  return firstDifference(a, b, { from: same + 1, to });
}

/**
 * Reads both stores between two marks, and returns the first index at which they differ. An entry that one store lacks
 * counts as damage, not as a difference.
 */
async function firstDifference(
  a: Surveyed,
  b: Surveyed,
  range: { readonly from: number; readonly to: number },
): Promise<number | null> {
  const chains = new Map<number, string>();
  for await (const item of a.recording.read(range)) {
    if (item.kind === 'entry') chains.set(item.entry.index, hexOf(item.chain));
  }
  for await (const item of b.recording.read(range)) {
    if (item.kind !== 'entry') continue;
    const other = chains.get(item.entry.index);
    if (other !== undefined && other !== hexOf(item.chain)) return item.entry.index;
  }
  return null;
}

async function chainAt(recording: Recording, index: number): Promise<string | null> {
  const entry = await firstEntryIn(recording, { from: index, to: index });
  return entry === null ? null : hexOf(entry.chain);
}

function snapshotsOf(stores: readonly Surveyed[]): readonly SnapshotReport[] {
  const at = new Map<
    number,
    { readonly head: ManifestHead; readonly roots: Map<string, string[]> }
  >();
  for (const { directory, recording } of stores) {
    for (const head of recording.manifests) {
      const known = at.get(head.index) ?? { head, roots: new Map<string, string[]>() };
      at.set(head.index, known);
      // Include the reducer version in the key, because the same state has a different root hash under another version.
      const root = `${head.reducerVersion} ${head.root}`;
      known.roots.set(root, [...(known.roots.get(root) ?? []), directory]);
    }
  }
  return [...at.values()]
    .sort((a, b) => a.head.index - b.head.index)
    .map(({ head, roots }) => ({
      index: head.index,
      at: head.at,
      roots: Array.from(roots, ([root, directories]) => ({
        root: root.replace(/^\d+ /, ''),
        directories,
      })),
    }));
}

/** Returns the snapshots at whose index the stores have different states. */
export function differingRoots({ snapshots }: Verification): readonly SnapshotReport[] {
  return snapshots.filter(({ roots }) => roots.length > 1);
}
