/**
 * Finds out since when the firing alert of a check has had no data, as happens when its host has left.
 *
 * The answer is derived from the state when an alert is shown or sent. Nothing is stored, so the start of the missing
 * data causes no notification.
 */

import { labelValue } from '#commands/labels.ts';
import { instanceKey } from '#fold/sources/conditions/instance-rows.ts';
import {
  NOT_READ,
  readTimeOf,
  shortestPeriodOf,
  staleAfterOf,
} from '#fold/sources/series/read-times.ts';
import { NEVER, READ_AT, READ_AT_LOG_TIME } from '#fold/sources/windows/samples.ts';
import { checksOf } from '#state/match/checks.ts';
import type { Alert, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { rowAt, rowsOf } from '#state/store/paged-table.ts';
import { itemsOf } from '#state/store/sorted-list.ts';
import { get } from '#state/store/table.ts';
import { integrationOfSeries } from '#state/tables/failures.ts';
import { listenedSince, listeningTime } from '#state/time/gaps.ts';
import { checkOfAlert, isPlain } from '../conditions/check-of-alert.ts';

export interface NoData {
  /** The log time since which none of the series has had a reading. */
  readonly since: number;
  /** The ids of the alert's own series. With named inputs, series that other instances share are left out. */
  readonly series: readonly number[];
}

/** Examines alerts in one state at one log time. */
export class NoDataFinder {
  readonly #state: State;
  readonly #at: number;
  readonly #seriesId: ((name: string) => number) | undefined;
  /** The ids of the series that have an alert of a single-pattern check, by name. It is built when first needed. */
  #alerting: ReadonlyMap<string, number> | undefined;

  /** `seriesId` looks up the id of a series, which saves a search. Its answer may be from another state. */
  constructor(state: State, at: number, seriesId?: (name: string) => number) {
    this.#state = state;
    this.#at = at;
    this.#seriesId = seriesId;
  }

  /** Returns null unless a check fires the alert, and all series of the alert have been silent for `stale_after`. */
  *of({ labels, origin, resolved }: Alert): Interruptible<NoData | null> {
    if (resolved || origin === null || (origin.kind ?? 'expression') !== 'expression') return null;
    const found = checkOfAlert(this.#state.config?.command.config, labels);
    // The series of `delivery_failures` get a reading only when they change.
    if (found === undefined || integrationOfSeries(labelValue(labels, 'series')) !== null)
      return null;
    const { check, values } = found;
    if (isPlain(check)) return this.#ofPlain(origin.series, staleAfterOf(check));
    const { checkId = -1 } = origin;
    const lists = check.isNamed
      ? (get(this.#state.instances, instanceKey(checkId, values))?.series ?? []).map(itemsOf)
      : [[yield* this.#idOf(values[0] ?? '')]];
    const staleBefore = listeningTime(this.#state.facts, this.#at) - check.staleAfterMs;
    const series: number[] = [];
    let since = 0;
    for (const list of lists) {
      for (const id of list) {
        yield;
        const { samples } =
          rowAt(this.#state.tracks, id)?.find((each) => each.checkId === checkId) ?? {};
        if (samples === undefined) continue;
        series.push(id);
        const readAt = samples[READ_AT] as number;
        if (readAt === NEVER) continue;
        if (readAt >= staleBefore) return null;
        since = Math.max(since, samples[READ_AT_LOG_TIME] as number);
      }
    }
    return since === 0 ? null : { since, series };
  }

  /**
   * A plain check records only the period in which the last reading came. The timestamp of the newest point is used if
   * it lies in that period, and otherwise the end of the period, since which there has certainly been no reading.
   */
  #ofPlain(id: number, staleAfterMs: number): NoData | null {
    const { config, facts, newestPoints } = this.#state;
    const readTime = readTimeOf(this.#state, id);
    const periodMs = shortestPeriodOf(checksOf(config, facts));
    // After an edit, a read time can lie within its period.
    const periodStart = readTime - (readTime % periodMs);
    const silentMs = listeningTime(facts, this.#at) - periodStart - periodMs;
    if (readTime === NOT_READ || silentMs <= staleAfterMs) return null;
    const periodEnd = listenedSince(facts, this.#at, silentMs);
    const stamped = rowAt(newestPoints, id)?.time ?? 0;
    const isInPeriod = stamped >= periodEnd - periodMs && stamped < periodEnd;
    return { since: isInPeriod ? stamped : periodEnd, series: [id] };
  }

  *#idOf(name: string): Interruptible<number> {
    const id = this.#seriesId?.(name) ?? -1;
    if (id >= 0 && rowAt(this.#state.series, id) === name) return id;
    this.#alerting ??= yield* alertingSeries(this.#state);
    return this.#alerting.get(name) ?? -1;
  }
}

function* alertingSeries({ series, tracks }: State): Interruptible<ReadonlyMap<string, number>> {
  const ids = new Map<string, number>();
  for (const [id, own] of rowsOf(tracks)) {
    yield;
    if (own.some(({ instance }) => typeof instance !== 'string' && instance.alerts.length > 0))
      ids.set(rowAt(series, id) ?? '', id);
  }
  return ids;
}
