/**
 * Inserts events for the beginnings and ends of time intervals into a replay. The log has no entries for these moments.
 *
 * Each such event has the time of its minute, and precedes the first later event. With `--alert`, only the intervals
 * that have muted the alert are shown.
 */

import { MINUTE_MS } from '#base/lib/time/durations.ts';
import type { Config } from '#commands/config/config.ts';
import { intervalHolds, type LocalTimeIn } from '#fold/alerting/muting/muting.ts';
import type { AlertingState } from '#state/state.ts';
import type { Range } from '../recording/point.ts';
import type { TimelineEvent } from './timeline-event.ts';
import type { TimelineSource } from './timeline-source.ts';

export async function* withIntervals(
  run: TimelineSource,
  { localTimeIn, range }: { readonly localTimeIn: LocalTimeIn; readonly range: Range },
): AsyncGenerator<TimelineEvent, void, undefined> {
  const beginsAt = range.from?.kind === 'time' ? range.from.at : 0;
  const intervals = new Intervals(localTimeIn, run.alertFilter === null, beginsAt);
  for await (const event of run.events()) {
    if (event.at > 0) yield* intervals.until(event, run.state);
    if (event.what === 'withhold') intervals.muted(event.muted.flatMap(({ by }) => by));
    yield event;
  }
  const { lastAt, lastIndex: index } = run.tally;
  const at = range.to?.kind === 'time' ? Math.min(lastAt, range.to.at) : lastAt;
  yield* intervals.until({ at, index }, run.state);
}

/**
 * The maximum number of minutes between two events that are examined, which is about six weeks. Earlier minutes are
 * skipped.
 */
const MINUTES_MAX = 60_000;
const CAUSE = /^interval:(?:outside )?(.*)$/;

class Intervals {
  readonly #localTimeIn: LocalTimeIn;
  readonly #isAll: boolean;
  /**
   * The start time of the range. It is 0 if the range starts at an index, and is reset to 0 once a configuration is
   * known.
   */
  #beginsAt: number;
  /** The names of the intervals that have muted one of the selected alerts. */
  readonly #wanted = new Set<string>();
  #config: Config | null = null;
  #holding = new Map<string, boolean>();
  /** The last minute that was examined, in minutes since 1970. */
  #minute = 0;

  constructor(localTimeIn: LocalTimeIn, isAll: boolean, beginsAt: number) {
    this.#localTimeIn = localTimeIn;
    this.#isAll = isAll;
    this.#beginsAt = beginsAt;
  }

  muted(causes: readonly string[]): void {
    for (const cause of causes) {
      const name = CAUSE.exec(cause)?.[1];
      if (name !== undefined) this.#wanted.add(name);
    }
  }

  *until(
    { at, index }: { readonly at: number; readonly index: number },
    state: AlertingState | null,
  ): Generator<TimelineEvent> {
    const last = Math.floor(at / MINUTE_MS);
    const applied = state?.config ?? null;
    // If the configuration was applied before the range, examine its intervals from the start of the range, and not
    // only from the first event.
    if (applied !== null && applied.at <= this.#beginsAt)
      this.#take(applied.command.config, this.#beginsAt);
    if (applied !== null) this.#beginsAt = 0;
    const config = this.#config;
    const first = Math.max(this.#minute + 1, last - MINUTES_MAX);
    if (config !== null) for (let now = first; now <= last; now++) yield* this.#at(now, index);
    this.#minute = Math.max(this.#minute, last);
    // After a reload, start afresh without events. The `config` event already shows what has changed.
    const next = applied?.command.config ?? null;
    if (next !== config) this.#take(next, at);
  }

  #take(config: Config | null, at: number): void {
    this.#config = config;
    this.#minute = Math.floor(at / MINUTE_MS);
    this.#holding = new Map(
      config?.timeIntervals.map((each) => [each.name, intervalHolds(each, at, this.#localTimeIn)]),
    );
  }

  *#at(minute: number, index: number): Generator<TimelineEvent> {
    const at = minute * MINUTE_MS;
    for (const interval of this.#config?.timeIntervals ?? []) {
      const { name } = interval;
      const holds = intervalHolds(interval, at, this.#localTimeIn);
      if (holds === this.#holding.get(name)) continue;
      this.#holding.set(name, holds);
      if (!this.#isAll && !this.#wanted.has(name)) continue;
      yield { index, at, what: 'interval', name, state: holds ? 'begins' : 'ends' };
    }
  }
}
