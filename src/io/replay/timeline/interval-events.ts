/**
 * The beginnings and ends of time intervals among the events of a replay: the log has no entries
 * for them.
 *
 * Promise: each lies at its minute, before the first event behind it. For one alert there are only those of intervals
 * that have muted it.
 */

import type { Config } from '../../../commands/config.ts';
import { intervalHolds, type LocalTimeIn } from '../../../projections/suppressors/muting.ts';
import type { State } from '../../../projections/state.ts';
import type { Range } from '../recording/point.ts';
import type { Replay } from '../recording/run.ts';
import type { TimelineEvent } from './timeline-event.ts';

export async function* withIntervals(
  run: Replay,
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

const MINUTE_MS = 60_000;
/** Minutes without an event that are looked at: six weeks. */
const MINUTES_MAX = 60_000;
const CAUSE = /^interval:(?:outside )?(.*)$/;

class Intervals {
  readonly #localTimeIn: LocalTimeIn;
  readonly #isAll: boolean;
  /** When the range begins, until a configuration is known; 0 for a range that begins with an entry. */
  #beginsAt: number;
  /** Those that have muted what the replay is about. */
  readonly #wanted = new Set<string>();
  #config: Config | null = null;
  #holding = new Map<string, boolean>();
  /** The last minute that was looked at, since 1970. */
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
    state: State | null,
  ): Generator<TimelineEvent> {
    const last = Math.floor(at / MINUTE_MS);
    const applied = state?.config ?? null;
    // A configuration that was in force before the range holds from its beginning, whenever the first event comes.
    if (applied !== null && applied.at <= this.#beginsAt)
      this.#take(applied.command.config, this.#beginsAt);
    if (applied !== null) this.#beginsAt = 0;
    const config = this.#config;
    const first = Math.max(this.#minute + 1, last - MINUTES_MAX);
    if (config !== null) for (let now = first; now <= last; now++) yield* this.#at(now, index);
    this.#minute = Math.max(this.#minute, last);
    // What another configuration says is in its own event.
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
