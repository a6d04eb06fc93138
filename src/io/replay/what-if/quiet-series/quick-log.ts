/**
 * Reads the log for one fold of a what-if, without the readings of its quiet series. It also skips each entry of which
 * nothing remains, unless something is due on either side.
 */

import { COMMAND_KINDS, readingsIn, tagOf, type Command } from '#commands/command.ts';
import { timesAt, type Observe } from '#commands/input/observe.ts';
import { labelValue } from '#commands/labels.ts';
import { batchOf, type PartialEntry } from '#log/by-series/partial-entry.ts';
import type { SelectedEntry } from '#log/by-series/select.ts';
import type { LogRange } from '#log/read-log.ts';
import { rowAt } from '#state/store/paged-table.ts';
import { entries } from '#state/store/table.ts';
import type { StateView } from '#views/sources/source.ts';
import type { Folded, PartialItem, PartialLog } from '../../recording/fold.ts';
import type { Recording } from '../../recording/recording.ts';
import { reproduces } from './firings.ts';
import type { QuietSeries } from './quiet-series.ts';
import { DamagedSegment, entriesIn } from './survey.ts';

/** The folds that get the entries: A, and each B. */
export interface Sides {
  /** A comes first. */
  readonly views: () => readonly StateView[];
  /** Returns the time before which an entry without commands has no effect on any side. */
  readonly idleUntil: () => number;
}

/** A `clock` command does nothing but give its entry a reason to exist. */
const TAGS = new Set(COMMAND_KINDS.filter((kind) => kind !== 'clock').map(tagOf));

/** Stands for readings that were left out, because B's leader acts after each entry that has readings. */
const NO_READINGS: Observe = {
  kind: 'observe',
  source: '',
  names: [],
  ids: new Int32Array(0),
  values: new Float64Array(0),
};

export class QuickLog implements PartialLog {
  /** Whether the fold has failed to reproduce the record. Its results must then not be used. */
  isRefuted = false;
  readonly #recording: Recording;
  readonly #quiet: QuietSeries;
  readonly #sides: Sides;
  /** Has a 1 at the id of each series whose readings are left out of the current segment. */
  readonly #isLeftOut: Uint8Array;

  constructor(recording: Recording, quiet: QuietSeries, sides: Sides) {
    this.#recording = recording;
    this.#quiet = quiet;
    this.#sides = sides;
    this.#isLeftOut = new Uint8Array(1 + quiet.partial.values().reduce((a, b) => Math.max(a, b)));
  }

  readonly isPartialSeries = (name: string): boolean =>
    this.#quiet.partial.has(this.#quiet.survey.ids.get(name) ?? -1);

  /** Compares an entry that A has folded with the journal. */
  check(folded: Folded): void {
    const { firings, survey } = this.#quiet;
    if (folded.index <= survey.start.index) return;
    if (folded.after === null || !reproduces(firings, folded)) this.refute();
  }

  refute(): void {
    if (!this.isRefuted) this.#quiet.onRefuted();
    this.isRefuted = true;
  }

  async *read({ from = 1 }: LogRange): ReturnType<PartialLog['read']> {
    const { firings, survey, to } = this.#quiet;
    let { index } = survey.start;
    if (from > index + 1) return this.refute();
    if (from <= index) yield* this.#recording.read({ from, to: index });
    const readSeries = this.#recording.selectSeries({
      ids: ({ ids }) => ids.filter((id) => id >= 0 && this.#isLeftOut[id] !== 1),
      hasName: () => true,
      tags: TAGS,
    });
    let idleUntil = -Infinity;
    let skipped: PartialEntry | null = null;
    try {
      for (const [number, segment] of survey.segments.entries()) {
        this.#select(number);
        for await (const run of entriesIn(this.#recording, readSeries, segment)) {
          for (const given of run) {
            if (given.index !== ++index || this.isRefuted) return this.refute();
            const entry = this.#filter(given);
            const isIdle = 'at' in entry && entry.at < idleUntil && entry.at <= to;
            if (isIdle && entry.commands.every(isClock) && !firings.texts.has(index)) {
              skipped = entry;
              continue;
            }
            // B's leader is about to act, and its entries take their indexes from the entry before them.
            if (skipped !== null && !isIdle) yield itemOf(skipped);
            skipped = null;
            yield itemOf(entry);
            idleUntil = this.#sides.idleUntil();
          }
        }
      }
    } catch (error) {
      if (error instanceof DamagedSegment) return this.refute();
      throw error;
    }
    if (skipped !== null) yield itemOf(skipped);
  }

  /** Decides which series are left out of the segment with this number. Call it when all earlier segments are folded. */
  #select(number: number): void {
    const { partial, excerpts, survey } = this.#quiet;
    const isLeftOut = this.#isLeftOut;
    const views = this.#sides.views();
    // Only a series that was folded in the last segment can have begun a breach.
    for (const id of partial) {
      if (isLeftOut[id] === 1) continue;
      const name = views[0] && rowAt(views[0].state.series, id);
      if (name === undefined || !views.some((view) => hasBreach(view, name))) isLeftOut[id] = 1;
    }
    const select = (name: string): void => void (isLeftOut[survey.ids.get(name) ?? -1] = 0);
    for (const { state } of views)
      for (const [, { labels }] of entries(state.alerts)) select(labelValue(labels, 'series'));
    for (const name of survey.segments[number]?.names ?? []) select(name);
    for (const { first, id, last } of excerpts)
      if (first <= number && number <= last) isLeftOut[id] = 0;
  }

  /** Takes the readings of quiet series out of a whole entry. The entries of a segment by series come without them. */
  #filter(entry: SelectedEntry): SelectedEntry {
    const batch = 'data' in entry ? batchOf(entry) : null;
    if (batch === null) return entry;
    const commands = batch.commands.flatMap((command): Command | readonly [] => {
      if (command.kind !== 'observe') return command;
      const kept: number[] = [];
      for (let i = 0; i < command.ids.length; i++)
        if (this.#isLeftOut[command.ids[i] as number] !== 1) kept.push(i);
      if (kept.length + command.names.length === 0) return [];
      const ids = Int32Array.from(kept, (i) => command.ids[i] as number);
      const values = Float64Array.from(kept, (i) => command.values[i] as number);
      return { ...command, ids, values, ...timesAt(command, kept) };
    });
    return { index: entry.index, at: batch.at, commands, readings: readingsIn(batch.commands) };
  }
}

function isClock({ kind }: Command): boolean {
  return kind === 'clock';
}

function itemOf(entry: SelectedEntry): PartialItem {
  const hasLostAll = 'at' in entry && entry.readings > 0 && readingsIn(entry.commands) === 0;
  return {
    kind: 'partial',
    entry: hasLostAll ? { ...entry, commands: [...entry.commands, NO_READINGS] } : entry,
  };
}

/** A breach of an expression check also counts during its `cooldown`. */
function hasBreach(view: StateView, name: string): boolean {
  const [{ breaches, tracks }, id] = [view.state, view.seriesId(name)];
  if (id < 0) return false;
  const instances = (rowAt(tracks, id) ?? []).map(({ instance }) => instance);
  return (
    rowAt(breaches, id) !== undefined ||
    instances.some(
      (each) => typeof each === 'string' || each.alerts.length > 0 || each.presumed !== undefined,
    )
  );
}
