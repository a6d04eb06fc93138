/**
 * Tells the fold how many alerts and groups fit into the members' heaps, and logs while alerts of checks are deferred
 * (docs/internals/adr/0041). A single entry can make all series fire, so the capacity must be in the log before they breach.
 *
 * Alerts of checks get half of the memory that is free for them, and none while new pushed alerts are refused for lack
 * of memory. So they cannot fill the heap so far that the readings that would resolve them are refused.
 */

import { LogLimiter } from '#base/lib/log-limiter.ts';
import type { Proposed } from '#base/ports/ingest.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import type { Command } from '#commands/command.ts';
import {
  deferredCount,
  extraRowsOf,
  limitReached,
  rowsTaken,
} from '#fold/alerting/alerts/deferrals.ts';
import { ROW_BYTES } from '#state/row-bytes.ts';
import type { State } from '#state/state.ts';
import type { MemoryBudget } from './memory-budget.ts';

/** One `room` command grants only this share of the free memory, because a heap report can be seconds old. */
const GRANTED_SHARE = 0.25;
const DEFERRED = 'alerts of checks are deferred';
const FULL = 'no capacity: new alerts of checks, heartbeats and rules are deferred';

const HINTS = {
  max_alerts: 'raise max_alerts, or let the checks watch fewer series',
  memory:
    'raise --max-old-space-size in NODE_OPTIONS or the memory limit of the container, or let the checks watch fewer series',
} as const;

export interface AlertCapacityModules {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly logger: Logger;
  readonly state: () => State;
  readonly budget: Pick<MemoryBudget, 'freeBytes'>;
  readonly propose: (commands: readonly Command[]) => Promise<Proposed>;
}

export class AlertCapacity {
  readonly #modules: AlertCapacityModules;
  readonly #limiter: LogLimiter;
  #isProposing = false;
  #isLogged = false;

  constructor(modules: AlertCapacityModules) {
    this.#modules = modules;
    this.#limiter = new LogLimiter(modules);
  }

  /** Called on every tick while this node leads. */
  tick(): void {
    const state = this.#modules.state();
    this.#log(state);
    const hasPlainChecks = (state.config?.command.config.checks.length ?? 0) > 0;
    // Once a capacity is in the state, keep updating it even after all checks are removed.
    const isNeeded = hasPlainChecks || hasOtherSources(state) || state.facts.room !== undefined;
    if (this.#isProposing || !isNeeded) return;
    const freeBytes = this.#modules.budget.freeBytes();
    if (freeBytes === null) return;
    const rows = capacityFor(state, freeBytes);
    if (rows !== null) void this.#propose(rows);
  }

  async #propose(rows: number): Promise<void> {
    this.#isProposing = true;
    // If the proposal is refused, the next tick finds the same difference and tries again.
    await this.#modules.propose([{ kind: 'room', rows }]);
    this.#isProposing = false;
  }

  #log(state: State): void {
    const { logger } = this.#modules;
    const deferred = deferredCount(state);
    const limit = limitReached(state);
    if (deferred === 0) {
      if (limit !== null && this.#limiter.isDue(FULL) && hasOtherSources(state)) {
        this.#limiter.error(FULL, { limit, hint: HINTS[limit] });
      }
      if (this.#isLogged) logger.info('alerts of checks are no longer deferred');
      this.#isLogged = false;
      return;
    }
    if (limit === null || !this.#limiter.isDue(DEFERRED)) return;
    this.#isLogged = this.#limiter.error(DEFERRED, { deferred, limit, hint: HINTS[limit] });
  }
}

/**
 * Whether the configuration has alert sources other than plain checks. The state does not count the deferred alerts of
 * these sources.
 */
function hasOtherSources({ config }: State): boolean {
  if (config === null) return false;
  const { expressionChecks, heartbeats, monitors } = config.command.config;
  const lists = [expressionChecks, heartbeats, ...monitors.map((each) => each.ruleGroups)];
  return lists.some((list = []) => list.length > 0);
}

/** How many alerts are sampled. The table is ordered by hash, so its first alerts are a fair sample. */
const SAMPLED_MAX = 512;

/** Caches the estimate for each table of alerts, because the leader asks at every tick. */
const knownExtraRows = new WeakMap<State['alerts'], number>();

/**
 * Estimates how many extra rows of capacity the large alerts of checks use. Their full size shows in the heap only
 * after a snapshot is loaded.
 */
function extraRowsIn(alerts: State['alerts']): number {
  const known = knownExtraRows.get(alerts);
  if (known !== undefined) return known;
  let sampled = 0;
  let extraRows = 0;
  for (const directory of Object.values(alerts.directories)) {
    for (const { rows } of Object.values(directory)) {
      if (sampled >= SAMPLED_MAX) break;
      sampled += rows.length;
      for (const alert of rows) if (alert.origin !== null) extraRows += extraRowsOf(alert);
    }
  }
  const estimate = (extraRows * alerts.size) / Math.max(1, sampled);
  knownExtraRows.set(alerts, estimate);
  return estimate;
}

/**
 * Returns the capacity to propose, in rows. Returns null if no update is needed, because the free rows in the state are
 * between half and twice the right number.
 */
function capacityFor({ alerts, facts, groups }: State, freeBytes: number): number | null {
  const rows = rowsTaken(alerts.size, groups.size);
  // A group does not record which source it belongs to, so each alert of a check is charged the average number of rows.
  const taken = ((facts.checkAlerts ?? 0) * rows) / Math.max(1, alerts.size) + extraRowsIn(alerts);
  const granted = Math.floor(GRANTED_SHARE * (freeBytes / ROW_BYTES.checkAlert - taken));
  // Set the capacity to 0, not to the current number of rows. Otherwise a deferred alert would take the place of each
  // row that is removed.
  if (granted <= 0) return facts.room === 0 ? null : 0;
  const left = (facts.room ?? Infinity) - rows;
  return left >= granted / 2 && left <= 2 * granted ? null : rows + granted;
}
