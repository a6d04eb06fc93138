/**
 * Tells the fold how many alerts and groups fit into the heaps, and logs while alerts of checks are deferred
 * (docs/adr/0041). One entry can fire all series, so the figure must be in the log before they breach.
 *
 * Promise: alerts of checks get half of the memory that is free for them, and none while new pushed alerts are refused
 * for memory. So they do not fill the heap to the point where the readings that end them are refused.
 */

import type { Command } from '../../../commands/command.ts';
import { deferredCount, limitReached, rowsTaken } from '../../../projections/series/deferrals.ts';
import { hasRule } from '../../../projections/rules.ts';
import type { State } from '../../../projections/state.ts';
import type { Proposed } from '../../ports/ingest.ts';
import type { Clock, Logger } from '../../ports/system.ts';

/** An alert, with its breach and its part of a decision and of the notification. */
const ROW_BYTES = 1_500;
/** The part of the spare room that one figure gives away: the measure of a heap can be seconds old. */
const GRANTED_SHARE = 0.25;
const LOG_EVERY_MS = 60_000;

const HINTS = {
  max_alerts: 'raise max_alerts, or let the checks watch fewer series',
  memory: 'raise --max-old-space-size in NODE_OPTIONS, or let the checks watch fewer series',
} as const;

export interface AlertRoomModules {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly logger: Logger;
  readonly state: () => State;
  /** Of this node; all heaps are taken to be as large. Null when it is not measured. */
  readonly heapBytes: () => Promise<number | null>;
  /** Percent of the heap that may be filled before new alerts are refused; null when it is not measured. */
  readonly freePercent: () => number | null;
  readonly propose: (commands: readonly Command[]) => Promise<Proposed>;
}

export class AlertRoom {
  readonly #modules: AlertRoomModules;
  #heapBytes: number | null = null;
  #isBusy = false;
  #loggedAtMs = -Infinity;
  #isLogged = false;

  constructor(modules: AlertRoomModules) {
    this.#modules = modules;
  }

  /** Called with each tick of a leader. */
  tick(): void {
    const state = this.#modules.state();
    if (!hasRule(state, 'deferrals')) return;
    this.#log(state);
    if (this.#isBusy || (state.config?.command.config.checks.length ?? 0) === 0) return;
    const freePercent = this.#modules.freePercent();
    if (freePercent === null) return;
    if (this.#heapBytes === null) return void this.#measure();
    const rows = roomFor(state, (freePercent * this.#heapBytes) / 100);
    if (rows !== null) void this.#propose(rows);
  }

  async #measure(): Promise<void> {
    this.#isBusy = true;
    this.#heapBytes = await this.#modules.heapBytes();
    this.#isBusy = false;
  }

  async #propose(rows: number): Promise<void> {
    this.#isBusy = true;
    // If it is refused, the next tick finds the same difference.
    await this.#modules.propose([{ kind: 'room', rows }]);
    this.#isBusy = false;
  }

  #log(state: State): void {
    const { clock, logger } = this.#modules;
    const deferred = deferredCount(state);
    if (deferred === 0) {
      if (this.#isLogged) logger.info('no alert of a check is deferred any more');
      this.#isLogged = false;
      return;
    }
    const limit = limitReached(state);
    if (limit === null || clock.monotonicMs() - this.#loggedAtMs < LOG_EVERY_MS) return;
    this.#loggedAtMs = clock.monotonicMs();
    this.#isLogged = true;
    logger.error('alerts of checks are deferred', { deferred, limit, hint: HINTS[limit] });
  }
}

/** The figure to append; null while that of the state leaves between half and twice the room that it should. */
function roomFor({ alerts, facts, groups }: State, freeBytes: number): number | null {
  const rows = rowsTaken(alerts.size, groups.size);
  // Groups do not say whose they are, so alerts of checks get the average.
  const taken = ((facts.checkAlerts ?? 0) * rows) / Math.max(1, alerts.size);
  const granted = Math.floor(GRANTED_SHARE * (freeBytes / ROW_BYTES - taken));
  // Not the present number, or deferred alerts would take the place of each row that leaves.
  if (granted <= 0) return facts.room === 0 ? null : 0;
  const left = (facts.room ?? Infinity) - rows;
  return left >= granted / 2 && left <= 2 * granted ? null : rows + granted;
}
