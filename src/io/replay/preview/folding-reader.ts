/**
 * Collects the inputs of a preview by folding the whole log. This is slower than the `Scanner`, but it always knows
 * which series an id belongs to, and when inhibiting alerts fired.
 */

import type { Command } from '#commands/command.ts';
import { sentTimes } from '#commands/input/observe.ts';
import type { SelectedEntry } from '#log/by-series/select.ts';
import type { Alert, KeptState, State } from '#state/state.ts';
import { rowAt, rowsOf } from '#state/store/paged-table.ts';
import { entries, get } from '#state/store/table.ts';
import { Fold } from '../recording/fold.ts';
import { REPLAYED_KINDS, type Inputs } from './inputs.ts';
import { Reader, type Start } from './reader.ts';

export interface Selection {
  readonly selects: (name: string) => boolean;
  readonly inhibits: (alert: Alert) => boolean;
}

export class FoldingReader extends Reader {
  readonly #fold = new Fold();
  readonly #selection: Selection;
  /**
   * For each series id, the position of its name in `inputs.names`: -1 if the series is not selected, undefined if the
   * id has not been looked up yet.
   */
  readonly #positions: (number | undefined)[] = [];
  readonly #sources = new Set<string>();

  /** `state` is the complete state at `start`, whereas `start.state` holds only a few tables. */
  constructor(start: Start, inputs: Inputs, state: KeptState, selection: Selection) {
    super(start, inputs);
    this.#selection = selection;
    this.#fold.resumeFrom(this.index, state);
    // oxlint-disable-next-line walks/interruptible -- the node does not wait for this thread
    for (const [id, name] of rowsOf(state.series)) {
      inputs.addReading(this.at, (this.#positions[id] = this.#positionOf(name)), 0);
    }
    // oxlint-disable-next-line walks/interruptible -- the node does not wait for this thread
    for (const [key, alert] of entries(state.alerts)) this.#trackInhibitor(this.at, key, alert);
  }

  protected selection(): null {
    return null;
  }

  protected take(entry: SelectedEntry): number | null {
    if (!('data' in entry))
      throw new Error(`entry ${entry.index} is partial, and cannot be folded`);
    const folded = this.#fold.entry(entry);
    if (folded === null || folded.before === null || folded.after === null) return null;
    const { after, batch, before, transitions } = folded;
    for (const command of batch.commands) this.#command(batch.at, command, before, after);
    for (const each of transitions) {
      if (each.kind !== 'firing' && each.kind !== 'resolved') continue;
      this.#trackInhibitor(batch.at, each.fingerprint, get(after.alerts, each.fingerprint));
    }
    return batch.at;
  }

  #command(at: number, command: Command, before: State, after: State): void {
    if (REPLAYED_KINDS.includes(command.kind))
      this.inputs.addEvent(at, { kind: 'command', command });
    if (command.kind === 'forgetSeries')
      this.#forget(at, command.ids, before, after, command.byHand === undefined);
    // On a shard, a reload may free the id of any series.
    if (command.kind === 'config' && before.generations !== after.generations) {
      this.#forget(at, this.#positions.keys(), before, after, false);
    }
    if (command.kind !== 'observe') return;
    const { generation = 0, ids, names, replaces, values } = command;
    // A new name may have been rejected by the limit on series. It then has no id in the fold.
    const named = names.map((name) =>
      this.#fold.seriesId(name) < 0 ? -1 : this.#positionOf(name),
    );
    for (let i = 0; i < ids.length; i++) {
      const id = ids[i] as number;
      const position =
        id < 0
          ? (named[-1 - id] ?? -1)
          : (this.#positions[id] ?? this.#positionOfId(id, rowAt(after.series, id)));
      if (position < 0 || (id >= 0 && (rowAt(after.generations, id) ?? 0) > generation)) continue;
      this.inputs.addReading(at, position, values[i] as number, sentTimes(command)?.[i], replaces);
    }
  }

  #forget(
    at: number,
    ids: Iterable<number>,
    before: State,
    after: State,
    hasExpired: boolean,
  ): void {
    const series: number[] = [];
    for (const id of ids) {
      if (rowAt(before.generations, id) === rowAt(after.generations, id)) continue;
      series.push(this.#positionOfId(id, rowAt(before.series, id)));
      this.#positions[id] = undefined;
    }
    const own = series.filter((position) => position >= 0);
    if (own.length > 0) this.inputs.addEvent(at, { kind: 'forgotten', series: own, hasExpired });
  }

  #trackInhibitor(at: number, fingerprint: string, alert: Alert | undefined): void {
    const isSource = alert !== undefined && !alert.resolved && this.#selection.inhibits(alert);
    if (isSource === this.#sources.has(fingerprint)) return;
    if (isSource) this.#sources.add(fingerprint);
    else this.#sources.delete(fingerprint);
    const labels = isSource ? alert.labels : null;
    this.inputs.addEvent(at, { kind: 'source', fingerprint, labels });
  }

  #positionOfId(id: number, name: string | undefined): number {
    return name === undefined ? -1 : (this.#positions[id] = this.#positionOf(name));
  }

  #positionOf(name: string): number {
    return this.#selection.selects(name) ? this.inputs.positionOf(name, this.at) : -1;
  }
}
