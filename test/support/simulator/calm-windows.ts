/**
 * Sends readings with jitter, lost points, late points and breaches, and compares the members, which change calm windows in
 * place, with a fold that copies every window. The comparison covers the current state, the snapshots, and the backups and dry
 * runs that take some time.
 */

import type { Define } from '../../../src/commands/config/definitions.ts';
import { SeededRandom } from '../../../src/io/base/lib/seeded-random.ts';
import type { KeptView } from '../../../src/io/base/ports/node.ts';
import { stateAfter } from '../../../src/io/daemon/app/config/dry-run.ts';
import { Fold } from '../../../src/io/replay/recording/fold.ts';
import { stateBytes } from '../../../src/io/storage/disk/backup-format.ts';
import { PageHashes, rootOf } from '../../../src/io/storage/snapshots/root.ts';
import type { LogEntry } from '../../../src/log/entry.ts';
import { newestTime } from '../../../src/projections/fold/sources/windows/layout.ts';
import { INITIAL_STATE } from '../../../src/projections/fold/state/initial.ts';
import type { KeptState } from '../../../src/projections/fold/state/state.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { rowsOf } from '../../../src/projections/fold/state/store/paged-table.ts';
import { expressionCheck } from '../scenario-config.ts';
import { LawBroken } from './checker.ts';
import { offerReading } from './clients.ts';
import type { SimulatedCluster } from './cluster.ts';
import type { Host } from './host.ts';
import { manifestOf, snapshotIndexes } from './stored-snapshots.ts';

const FUNCTIONS = ['avg', 'min', 'max', 'median', 'sum', 'delta'];
export const WINDOW_CHECKS = FUNCTIONS.map((name) =>
  expressionCheck({
    name,
    series: `windows.${name}`,
    value: `${name}(series, 4s)`,
    above: name === 'sum' ? 360 : 90,
  }),
);

/** A dry run folds this command, which changes nothing. */
const NO_CHANGE: Define = {
  kind: 'define',
  request: 'dry-run',
  readWith: null,
  changes: [],
};
/** How long a backup or a dry run holds its state before it reads that state. */
const HOLDS_MS = 3_000;

interface World {
  readonly cluster: SimulatedCluster;
  readonly count: (condition: string) => void;
  readonly guard: (check: () => void) => void;
}

export class CalmWindowLaws {
  readonly #world: World;
  readonly #random: SeededRandom;
  readonly #copying = new Fold();
  readonly #hashes = new PageHashes();
  /** The state of the copying fold after each entry. */
  readonly #states = [INITIAL_STATE];
  /** The newest time that each list of samples has had, to notice a change in place. */
  readonly #newest = new WeakMap<object, number>();

  constructor(seed: number, world: World) {
    this.#world = world;
    this.#random = new SeededRandom(seed ^ 0x57ead);
  }

  committed(entry: LogEntry): void {
    this.#copying.entry(entry);
    this.#states[entry.index] = this.#copying.keep()!;
  }

  start(): void {
    const { cluster, guard } = this.#world;
    let time = 1_000 * Math.floor(cluster.wallMs() / 1_000);
    const everySecond = () => {
      time += 1_000;
      const hosts = cluster.living();
      const leader = hosts.find(({ process }) => process?.node.isServing());
      for (const name of leader === undefined ? [] : FUNCTIONS) {
        const value = this.#random.next() < 0.01 ? 400 : Math.round(this.#random.next() * 800) / 10;
        const jitterMs = 100 * Math.floor(3 * this.#random.next());
        const lateMs = this.#random.next() < 0.02 ? 3_000 : 0;
        if (this.#random.next() < 0.02) continue;
        offerReading(leader!, `windows.${name}`, value, () => undefined, [
          time - jitterMs - lateMs,
        ]);
      }
      for (const host of hosts) guard(() => this.#look(host));
      cluster.time.after(1_000, everySecond);
    };
    cluster.time.after(1_000, everySecond);
  }

  #look({ snapshots: database, name, process }: Host): void {
    const { node } = process!;
    const { cluster, count, guard } = this.#world;
    const { index, state } = node.view();
    if (index === 0 || index >= this.#states.length) return;
    this.#expectRoot(`the state of ${name}`, index, rootOf(state as KeptState));
    for (const [, tracks] of rowsOf(state.tracks)) {
      const { samples } = tracks[0]!;
      if (newestTime(samples) > (this.#newest.get(samples) ?? Infinity))
        count('window changed in place');
      this.#newest.set(samples, newestTime(samples));
    }
    for (const each of snapshotIndexes(database)) {
      const manifest = manifestOf(database, each);
      if (manifest === null || each >= this.#states.length) continue;
      this.#expectRoot(`a snapshot of ${name}`, each, manifest.root);
      count('snapshot compared');
    }
    if (this.#random.next() > 0.1) return;
    const view = node.keptView();
    cluster.time.after(HOLDS_MS, () => guard(() => this.#expectKept(name, view)));
  }

  #expectRoot(what: string, index: number, root: string): void {
    if (root === rootOf(this.#states[index]!, this.#hashes)) return;
    throw new LawBroken('both paths of windows give one state', `${what} at ${index}`);
  }

  #expectKept(name: string, view: KeptView): void {
    const resultsOf = (each: KeptView): string =>
      Buffer.concat([...stateBytes(each, 'cluster')]).toString('hex') +
      rootOf(runToCompletion(stateAfter(each, NO_CHANGE)) as KeptState);
    this.#world.count('backup and dry run compared');
    if (resultsOf(view) === resultsOf({ ...view, state: this.#states[view.index]! })) return;
    throw new LawBroken('a kept state never changes', `${name} at ${view.index}`);
  }
}
