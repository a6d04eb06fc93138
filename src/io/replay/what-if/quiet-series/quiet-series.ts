/**
 * Lets a what-if leave out the readings of *quiet* series: series that cannot be in breach on either side.
 *
 * A series is quiet if it starts without an alert, and its extent lies within the bounds of every check that matches it.
 * It then raises no alert, so it inhibits nothing, joins no group and takes no capacity. Both sides therefore have the
 * same alerts and notifications without its readings. Their states differ from the snapshots, so root hashes prove nothing.
 */

import type { Batch } from '#commands/command.ts';
import { timesAt, type Observe } from '#commands/input/observe.ts';
import { checkWithId, expressionChecksOf } from '#fold/sources/conditions/compiled-checks.ts';
import { hasPointTimes, pointsAt } from '#fold/sources/windows/layout.ts';
import { summariesOf } from '#fold/sources/windows/summaries.ts';
import { GlobList } from '#state/match/glob-list.ts';
import type { State } from '#state/state.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import { rowAt } from '#state/store/paged-table.ts';
import { get } from '#state/store/table.ts';
import type { Track } from '#state/tables/conditions.ts';
import { FAILURES_SERIES } from '#state/tables/failures.ts';
import type { Recording } from '../../recording/recording.ts';
import { snapshotTables } from '../../recording/state-at.ts';
import { ChangeRefused, type RequestedChange } from '../changes.ts';
import { checkBoundsOf, type CheckBounds } from './check-bounds.ts';
import { Extents, joinExtents, type Extent } from './extents.ts';
import { Scan } from './scan.ts';

/** A what-if with fewer readings takes only seconds. It folds all series, and so keeps its proof. */
const READINGS_MIN = 1_000_000;

/** Finds the quiet series for the what-ifs of one recording. What-ifs that fold the same entries share one scan. */
export class QuietSeriesFinder {
  readonly #recording: Recording;
  readonly #readingsMin: number;
  #last: { readonly index: number; readonly to: number; readonly scan: Scan | null } | undefined;

  constructor(recording: Recording, readingsMin: number = READINGS_MIN) {
    this.#recording = recording;
    this.#readingsMin = readingsMin;
  }

  /** `from` and `to` are the times between which the what-if folds. Returns null if it must fold all series. */
  async find(
    { from, to }: { readonly from: number; readonly to: number },
    wanted: readonly RequestedChange[],
    onProgress: (index: number) => void,
  ): Promise<QuietSeries | null> {
    const recording = this.#recording;
    const [logFrom = 1] = recording.segments;
    // Choose the snapshot at which a `Replay` of this range first knows the state.
    const usable = recording.manifests.filter(({ index }) => index >= logFrom - 1);
    const manifest = usable.findLast(({ at }) => at < from) ?? (logFrom > 1 ? usable[0] : null);
    if (manifest === undefined) return null;
    const { at, index } = manifest ?? { at: 0, index: 0 };
    if (this.#last?.index !== index || this.#last.to !== to) {
      const state = await snapshotTables(recording, manifest, null);
      const scan = state === null ? null : new Scan({ at, index, state });
      this.#last = {
        index,
        to,
        scan: (await scan?.read(recording, to, onProgress)) === true ? scan : null,
      };
    }
    const { scan } = this.#last;
    if (scan === null || scan.readings < this.#readingsMin) return null;
    try {
      const bounds = checkBoundsOf(scan, wanted);
      return bounds === null ? null : new QuietSeries(scan, bounds);
    } catch (error) {
      // Only the fold knows all definitions that an edit may refer to. It reports the error if the error is real.
      if (error instanceof ChangeRefused) return null;
      throw error;
    }
  }
}

export class QuietSeries {
  /** The number of series whose readings have been left out so far. */
  count = 0;
  readonly #scan: Scan;
  readonly #bounds: readonly CheckBounds[];
  readonly #globs: GlobList;
  /** Whether each series is quiet, by its recorded id. It is decided at the first reading that has this id. */
  readonly #verdicts: (boolean | undefined)[];

  constructor(scan: Scan, bounds: readonly CheckBounds[]) {
    this.#scan = scan;
    this.#bounds = bounds;
    this.#globs = runToCompletion(GlobList.of(bounds.map(({ glob }) => glob)));
    this.#verdicts = Array.from({
      length: scan.start.state.facts.seriesCount + scan.newNames.size,
    });
  }

  readonly filter: ReadingsFilter = filterWithout((id, state) => this.has(id, state));

  /** Whether the series with this recorded id is quiet. `state` is the recorded state before its reading. */
  has(id: number, state: State): boolean {
    return this.#verdicts[id] ?? this.#decide(id, state);
  }

  #decide(id: number, state: State): boolean {
    const name = rowAt(state.series, id);
    const isQuiet = name !== undefined && this.#isQuiet(id, name);
    this.#verdicts[id] = isQuiet;
    if (isQuiet) this.count++;
    return isQuiet;
  }

  #isQuiet(id: number, name: string): boolean {
    const { byId, byName, forgotten, newNames, start } = this.#scan;
    const ofId = byId.of(id);
    // The fold itself generates readings about failures, so the scan has not seen these readings.
    if (ofId === null || forgotten.has(id) || name.startsWith(FAILURES_SERIES)) return false;
    if (rowAt(start.state.breaches, id) !== undefined) return false;
    const scanned = joinExtents(byName.of(newNames.get(name) ?? -1), ofId);
    const tracks = rowAt(start.state.tracks, id) ?? [];
    const extents = [scanned, ...tracks.map((track) => withTrack(start.state, track, scanned))];
    const bounds = this.#globs
      .matching(name)
      .map((position) => this.#bounds[position] as CheckBounds);
    return extents.every(
      (extent) => extent !== null && bounds.every(({ isQuietIn }) => isQuietIn(extent)),
    );
  }
}

/**
 * Returns the batch without the readings of quiet series, or the same batch if it has none. `state` is the recorded
 * state before the batch. A reading that creates its series always stays, so that all series keep their ids.
 */
type ReadingsFilter = (batch: Batch, state: State) => Batch;

/** Returns the filter for the series that are quiet in all what-ifs. Undefined if one of them folds all series. */
export function filterOfAll(
  all: readonly (QuietSeries | null | undefined)[],
): ReadingsFilter | undefined {
  if (!all.every((each) => each instanceof QuietSeries)) return undefined;
  return filterWithout((id, state) => all.every((each) => each.has(id, state)));
}

function filterWithout(isQuiet: (id: number, state: State) => boolean): ReadingsFilter {
  const filterReadings = (command: Observe, state: State): Observe => {
    const kept: number[] = [];
    for (let i = 0; i < command.ids.length; i++) {
      const id = command.ids[i] as number;
      if (id < 0 || !isQuiet(id, state)) kept.push(i);
    }
    if (kept.length === command.ids.length) return command;
    const ids = new Int32Array(kept.map((i) => command.ids[i] as number));
    const values = new Float64Array(kept.map((i) => command.values[i] as number));
    return {
      ...command,
      ids,
      values,
      ...(kept.length === 0 ? { times: undefined } : timesAt(command, kept)),
    };
  };
  return (batch, state) => {
    const commands = batch.commands.map((each) =>
      each.kind === 'observe' ? filterReadings(each, state) : each,
    );
    return commands.every((each, i) => each === batch.commands[i])
      ? batch
      : { at: batch.at, commands };
  };
}

/** Widens an extent by the points that a track has at the start. Returns null if the track needs all readings. */
function withTrack(
  state: State,
  { checkId, input, instance, samples }: Track,
  scanned: Extent,
): Extent | null {
  const row = typeof instance === 'string' ? get(state.instances, instance) : instance;
  if (row?.alerts.length !== 0 || !hasPointTimes(samples)) return null;
  const points = new Extents();
  for (const window of checkWithId(expressionChecksOf(state), checkId).formula.inputs[input]
    ?.windows ?? []) {
    for (const { amount, first, weight } of summariesOf(samples, window)) {
      // The summary of a `rate` has a weight only if it hides a reset of the counter.
      if (window.name === 'rate' && weight !== 0) return null;
      points.add(0, first, window.name === 'avg' ? amount / weight : amount);
    }
  }
  for (let at = pointsAt(samples); at < samples.length; at += 2)
    points.add(0, samples[at] as number, samples[at + 1] as number);
  return joinExtents(points.of(0), scanned);
}
