/**
 * Decides which readings a what-if may leave out. A series is *quiet* while no check on either side can fire an alert on it.
 * It then inhibits nothing, joins no group and takes no capacity, so both sides send the same without its readings.
 *
 * docs/internals/quick-what-if.md lists what is left out. The states differ from the snapshots, so root hashes prove
 * nothing. Instead, A must reproduce the firings in the journal. If it does not, the what-if runs again with more readings.
 */

import { snapshotTables } from '../../reader/state-at.ts';
import type { Recording } from '../../recording/recording.ts';
import { ChangeRefused, type RequestedChange } from '../changes.ts';
import { needsOf } from './check-bounds.ts';
import { namedExcerpts, recordedExcerpts, scannedExcerpts, type Excerpt } from './excerpts.ts';
import { firingsOf, type Firings } from './firings.ts';
import { DamagedSegment, surveyOf, type Survey } from './survey.ts';

/** A what-if with fewer readings takes only seconds. It folds all series, and so keeps its proof. */
const READINGS_MIN = 1_000_000;

export interface QuietSeries extends Findings {
  /** The time after which the fold ends. */
  readonly to: number;
  /** The ids of the series that are folded only in their excerpts, and while either side has a breach or an alert on them. */
  readonly partial: ReadonlySet<number>;
  readonly excerpts: readonly Excerpt[];
  /** Call it if a fold with these readings has not reproduced the record. The finder then leaves out less. */
  readonly onRefuted: () => void;
}

interface Findings {
  readonly survey: Survey;
  readonly firings: Firings;
}

export interface QuietSeriesOptions {
  /** The name of a check whose breaches the caller counts, including the breaches that never fire. */
  readonly countedCheck?: string;
  readonly readingsMin?: number;
}

/** Finds the quiet series for the what-ifs of one recording. What-ifs that fold the same entries share one survey. */
export class QuietSeriesFinder {
  /**
   * The number of folds that have not reproduced the record. After the first, each series that has an excerpt is folded
   * throughout. After the second, all series are.
   */
  refutations = 0;
  readonly #recording: Recording;
  readonly #options: QuietSeriesOptions;
  #last: { readonly index: number; readonly to: number; found: Findings | null } | undefined;

  constructor(recording: Recording, options: QuietSeriesOptions = {}) {
    this.#recording = recording;
    this.#options = options;
  }

  /**
   * Returns what is quiet in all `variants`, which are what-ifs that fold between the times `from` and `to`. Returns null
   * if they must fold all series.
   */
  async find(
    range: { readonly from: number; readonly to: number },
    variants: readonly (readonly RequestedChange[])[],
    onProgress: (index: number, pass: string) => void,
  ): Promise<QuietSeries | null> {
    const found = this.refutations < 2 ? await this.#findingsOf(range, onProgress) : null;
    if (found === null) return null;
    const { firings, survey } = found;
    try {
      const needs = needsOf(survey, variants, this.#options.countedCheck);
      if (needs === null) return null;
      const recorded = recordedExcerpts(survey, firings, needs);
      const excerpts = [
        ...recorded,
        ...namedExcerpts(survey, needs),
        ...(await scannedExcerpts(this.#recording, survey, needs, recorded, (index) =>
          onProgress(index, 'scanning'),
        )),
      ];
      const partial = new Set(survey.ids.values());
      for (const [id, { needsAll }] of needs) if (needsAll) partial.delete(id);
      // When a `missing` check fires depends on all earlier readings of the series.
      for (const { check, series } of firings.breaches) {
        const id = survey.ids.get(series) ?? -1;
        if (needs.get(id)?.missingChecks.has(check) === true) partial.delete(id);
      }
      if (this.refutations > 0) for (const { id } of excerpts) partial.delete(id);
      const onRefuted = (): void => {
        this.refutations++;
      };
      return partial.size === 0 ? null : { ...found, to: range.to, partial, excerpts, onRefuted };
    } catch (error) {
      // The fold of all series reports the error. Only that fold knows all definitions that an edit may refer to.
      if (error instanceof ChangeRefused || error instanceof DamagedSegment) return null;
      throw error;
    }
  }

  async #findingsOf(
    { from, to }: { readonly from: number; readonly to: number },
    onProgress: (index: number, pass: string) => void,
  ): Promise<Findings | null> {
    const recording = this.#recording;
    const [logFrom = 1] = recording.segments;
    // Choose the snapshot at which a `Replay` of this range first knows the state.
    const usable = recording.manifests.filter(({ index }) => index >= logFrom - 1);
    const manifest = usable.findLast(({ at }) => at < from) ?? (logFrom > 1 ? usable[0] : null);
    if (manifest === undefined) return null;
    const { at, index } = manifest ?? { at: 0, index: 0 };
    if (this.#last?.index === index && this.#last.to === to) return this.#last.found;
    this.#last = { index, to, found: null };
    const state = await snapshotTables(recording, manifest, null);
    const survey =
      state &&
      (await surveyOf(recording, { at, index, state }, to, (each) => onProgress(each, 'listing')));
    if (survey === null || survey.readings < (this.#options.readingsMin ?? READINGS_MIN))
      return null;
    const firings = await firingsOf(recording, survey, (each) =>
      onProgress(each, 'finding alerts'),
    );
    return (this.#last.found = firings && { survey, firings });
  }
}
