/**
 * Reads the log for one fold of a what-if, without the readings of its quiet series. It also skips each entry of which
 * nothing remains, unless something is due on either side. The readings of lead-ins move to a slightly later entry.
 */

import { COMMAND_KINDS, readingsIn, tagOf, type Command } from '#commands/command.ts';
import { timesAt } from '#commands/input/observe.ts';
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
import { LeadInReadings } from './lead-in.ts';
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

/** What happens to the readings of a series in a segment. */
const FOLDED = 0;
const LEFT_OUT = 1;
const LEAD_IN = 2;

export class QuickLog implements PartialLog {
  /** Whether the fold has failed to reproduce the record. Its results must then not be used. */
  isRefuted = false;
  readonly #recording: Recording;
  readonly #quiet: QuietSeries;
  readonly #sides: Sides;
  /** Has `FOLDED`, `LEFT_OUT` or `LEAD_IN` at the id of each series, for the current segment. */
  readonly #modes: Uint8Array;
  readonly #leadIn = new LeadInReadings();

  constructor(recording: Recording, quiet: QuietSeries, sides: Sides) {
    this.#recording = recording;
    this.#quiet = quiet;
    this.#sides = sides;
    this.#modes = new Uint8Array(1 + quiet.partial.values().reduce((a, b) => Math.max(a, b)));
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
      ids: ({ ids }) => ids.filter((id) => id >= 0 && this.#modes[id] !== LEFT_OUT),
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
            if (skipped !== null && 'at' in entry && entry.at >= this.#leadIn.dueAt) {
              yield this.#withLeadIn(skipped);
              [skipped, idleUntil] = [null, this.#sides.idleUntil()];
            }
            const isIdle = 'at' in entry && entry.at < idleUntil && entry.at <= to;
            if (isIdle && entry.commands.every(this.#canWait) && !firings.texts.has(index)) {
              for (const each of entry.commands)
                if (each.kind === 'observe') this.#leadIn.hold(each, entry.at);
              skipped = entry;
              continue;
            }
            // If B's leader is about to act, its entries take their indexes from the entry before them.
            if (skipped !== null && (!isIdle || this.#leadIn.dueAt < Infinity))
              yield this.#withLeadIn(skipped);
            skipped = null;
            yield { kind: 'partial', entry };
            idleUntil = this.#sides.idleUntil();
          }
        }
      }
    } catch (error) {
      if (error instanceof DamagedSegment) return this.refute();
      throw error;
    }
    if (skipped !== null) yield this.#withLeadIn(skipped);
  }

  /** Whether a command needs no entry of its own. */
  readonly #canWait = (command: Command): boolean =>
    command.kind === 'observe'
      ? command.names.length === 0 &&
        command.replaces !== true &&
        command.ids.every((id) => this.#modes[id] === LEAD_IN)
      : isClock(command);

  /** Returns the last skipped entry, with all readings that were held back. */
  #withLeadIn(skipped: PartialEntry): PartialItem {
    const commands = [...skipped.commands.filter(isClock), ...this.#leadIn.release()];
    return { kind: 'partial', entry: { ...skipped, commands } };
  }

  /** Decides which series are left out of the segment with this number. Call it when all earlier segments are folded. */
  #select(number: number): void {
    const { partial, excerpts, survey } = this.#quiet;
    const modes = this.#modes;
    const views = this.#sides.views();
    // Only a series that was folded in the last segment can have begun a breach.
    for (const id of partial) {
      if (modes[id] === LEFT_OUT) continue;
      const name = views[0] && rowAt(views[0].state.series, id);
      const isInBreach = name !== undefined && views.some((view) => hasBreach(view, name));
      modes[id] = isInBreach ? FOLDED : LEFT_OUT;
    }
    const select = (name: string): void => void (modes[survey.ids.get(name) ?? -1] = FOLDED);
    for (const { state } of views)
      for (const [, { labels }] of entries(state.alerts)) select(labelValue(labels, 'series'));
    for (const { first, id, last, leadInUntil = 0 } of excerpts) {
      if (number < first || number > last || modes[id] === FOLDED) continue;
      modes[id] = number > first && number < leadInUntil ? LEAD_IN : FOLDED;
    }
  }

  /** Takes the readings of quiet series out of a whole entry. The entries of a segment by series come without them. */
  #filter(entry: SelectedEntry): SelectedEntry {
    const batch = 'data' in entry ? batchOf(entry) : null;
    if (batch === null) return entry;
    const commands = batch.commands.flatMap((command): Command | readonly [] => {
      if (command.kind !== 'observe') return command;
      const kept: number[] = [];
      for (let i = 0; i < command.ids.length; i++)
        if (this.#modes[command.ids[i] as number] !== LEFT_OUT) kept.push(i);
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

/** A breach of an expression check also counts during its `cooldown`. */
function hasBreach(view: StateView, name: string): boolean {
  const { breaches, tracks } = view.state;
  const id = view.seriesId(name);
  if (id < 0) return false;
  const instances = (rowAt(tracks, id) ?? []).map(({ instance }) => instance);
  return (
    rowAt(breaches, id) !== undefined ||
    instances.some(
      (each) => typeof each === 'string' || each.alerts.length > 0 || each.presumed !== undefined,
    )
  );
}
