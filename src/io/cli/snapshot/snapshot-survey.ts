/** Reads every chunk of every snapshot in a store, for `tocsin snapshot ls` and `tocsin snapshot verify`. */

import type { Manifest } from '#base/ports/snapshots.ts';
import { barOn } from '../shared/progress-bar.ts';
import { damageOf, type Damage, type LostPage } from './snapshot-damage.ts';
import type { Session, SnapshotState } from './snapshot-session.ts';

export interface SurveyedSnapshot {
  readonly index: number;
  readonly state: SnapshotState;
  /** The snapshot's manifest, or null if it cannot be read. */
  readonly manifest: Manifest | null;
  readonly damagedChunks: number;
  readonly damage: readonly Damage[];
  /** A sentence for each page that cannot be read, or for the manifest. */
  readonly problems: readonly string[];
}

export interface Survey {
  /** All snapshots, newest first. */
  readonly snapshots: readonly SurveyedSnapshot[];
  /** The size in bytes of each readable chunk, by its hash. */
  readonly sizes: ReadonlyMap<string, number>;
}

/**
 * Reads all snapshots of the store. A chunk that several snapshots share is read once; if it is damaged, each of them
 * counts as damaged.
 */
export async function surveyOf(session: Session): Promise<Survey> {
  const sizes = new Map<string, number>();
  const lost = new Map<string, LostPage>();
  const snapshots: SurveyedSnapshot[] = [];
  const all = await session.listed();
  const step = () => ({
    done: snapshots.length / all.length,
    text: `snapshot ${snapshots.length + 1} of ${all.length}`,
  });
  for (const listed of all) {
    const { index } = listed;
    if (!listed.ok) {
      const { state, problem } = listed;
      const damage = [{ fault: problem, pages: 0, examples: [] }];
      snapshots.push({
        index,
        state,
        manifest: null,
        damagedChunks: 0,
        damage,
        problems: [problem],
      });
      continue;
    }
    const { manifest } = listed;
    const chunks = manifest.chunks.filter(([, hash]) => !sizes.has(hash) && !lost.has(hash));
    for await (const read of session.snapshots.pages({ ...manifest, chunks })) {
      barOn(session.stderr).show(step);
      if (read.ok) sizes.set(read.hash, read.size);
      else lost.set(read.hash, read);
    }
    const own = manifest.chunks.flatMap(([path, hash]) => {
      const page = lost.get(hash);
      return page === undefined ? [] : [{ path, hash, fault: page.fault }];
    });
    for (const page of own) session.lostPage(index, page);
    const state = own.length === 0 ? 'good' : 'damaged';
    const problems = own.map(
      ({ fault, hash, path }) => `snapshot ${index}: page ${path}, chunk ${hash}, ${fault}`,
    );
    snapshots.push({
      index,
      state,
      manifest,
      damagedChunks: own.length,
      damage: damageOf(own),
      problems,
    });
  }
  if (snapshots.length === 0) {
    await session.printNotice(`no snapshot has been saved in ${session.snapshots.folder}`);
  }
  return { snapshots, sizes };
}
