/**
 * Which inputs this node accepts while the state is full, or while memory is short.
 *
 * Promise: a limit refuses only new series, alerts and silences, never known ones, so a firing
 * alert is refreshed and a known series is judged however many new ones arrive. A refused input
 * is counted under the name of its limit, and gets an answer with that name. Only alerts and
 * silences that other members accept at the same time can exceed a limit. The fold enforces
 * `max_series` exactly; names that it refuses are reported here like the others.
 */

import type { Command } from '../../../commands/command.ts';
import type { Imported } from '../../../commands/imported.ts';
import type { Observe } from '../../../commands/observe.ts';
import { IMPORTED_KEEP_MS } from '../../../projections/notifications/imported.ts';
import { hasRule } from '../../../projections/rules.ts';
import { seriesTotal } from '../../../projections/series/series-ids.ts';
import { addsSilence } from '../../../projections/suppressors/silences.ts';
import { stateLimitsOf } from '../../../projections/state-limits.ts';
import type { State } from '../../../projections/state.ts';
import type { OnReadingsLost, Proposed } from '../../ports/ingest.ts';
import type { LogTime, StateLimitName } from '../../ports/node.ts';
import type { Clock } from '../../ports/system.ts';
import { importedGrowth, importedSize } from './imported-size.ts';
import type { MemoryPressure } from './memory-watch.ts';
import { PendingAlerts } from './pending-alerts.ts';
import { settleProposal, type ProposalQueue } from '../proposals/proposals.ts';
import { inParts, namesIn } from '../proposals/reading-parts.ts';
import { onlyReadings } from '../proposals/valid-readings.ts';

type Refusal = Extract<Proposed, { readonly ok: false }>;

export interface StateAdmissionModules {
  readonly clock: Pick<Clock, 'after'>;
  readonly queue: Pick<ProposalQueue, 'takeNames'>;
  readonly state: () => State;
  readonly time: () => LogTime;
  readonly seriesId: (name: string) => number;
  readonly memory: () => MemoryPressure;
  /** Takes room for the breaches of new series, until the result is called; null if there is none. */
  readonly takeBreachRoom: (names: readonly string[]) => (() => void) | null;
  /** Whether the history exceeds its limit and is being dropped. */
  readonly isCutting: () => boolean;
  readonly propose: (commands: readonly Command[]) => Promise<Proposed>;
  /** Takes admitted readings, which may wait for their names before they come to {@link StateAdmission.enqueue}. */
  readonly offer: (readings: Observe, lost: OnReadingsLost) => boolean;
  readonly enqueue: (
    readings: Observe,
    lost: OnReadingsLost,
    settled: (isFolded: boolean) => void,
  ) => boolean;
  /** Counts what a limit refuses. */
  readonly onRefused: (limit: StateLimitName, count: number) => void;
}

/** The part of a command that may be proposed, or null, and the reason for refusing the rest. */
interface Admitted {
  readonly command: Command | null;
  readonly refusal: Refusal | null;
  /** Gives back the room that the command holds until it is folded or refused. */
  readonly release?: () => void;
}

/** Only readings are refused: the next ones replace them, and nothing may replace an alert. */
const CUTTING: Refusal = {
  ok: false,
  code: 'busy',
  message: 'old history must go first: --retention is exceeded',
};

const NO_ROOM_FOR_BREACHES =
  'the heap has no room for the breaches of new series, if all checks on all series breach at once ' +
  '(raise --max-old-space-size in NODE_OPTIONS, or let the checks watch fewer series)';

/** Alerts wait so long at most while history is dropped, which slows their senders down. */
const HELD_MS_MAX = 800;
const HELD_CHECK_MS = 20;

export class StateAdmission {
  readonly #modules: StateAdmissionModules;
  /** All alerts wait for the same promise, so that they keep their order. */
  #held: Promise<void> | null = null;
  readonly #pendingAlerts = new PendingAlerts();
  #pendingSilences = 0;
  #pendingImported = 0;

  constructor(modules: StateAdmissionModules) {
    this.#modules = modules;
  }

  /** Proposes the accepted part; if that is not all, the answer is the refusal of the rest. */
  async propose(commands: readonly Command[]): Promise<Proposed> {
    if (commands.some(({ kind }) => kind === 'alerts')) {
      if (this.#modules.isCutting()) this.#held ??= this.#hold();
      if (this.#held !== null) await this.#held;
    }
    const all = commands.map((command) => this.#admit(command));
    const refusal = all.find((each) => each.refusal !== null)?.refusal ?? null;
    const admitted = all.flatMap(({ command }) => command ?? []);
    const result =
      refusal !== null && admitted.length === 0 ? refusal : await this.#modules.propose(admitted);
    for (const { release } of all) release?.();
    if (!result.ok) return result;
    return refusal ?? admitted.flatMap((each) => this.#refusedByFold(each) ?? [])[0] ?? result;
  }

  /** Queues offered readings. A limit may have been reached while they waited, or be reached before they are folded. */
  enqueue(readings: Observe, lost: OnReadingsLost, settled?: () => void): boolean {
    const { refusal, release } = this.#admitWithRoom(readings);
    if (refusal !== null) {
      reportLeftOut(refusal, lost);
      return false;
    }
    const isQueued = this.#modules.enqueue(readings, lost, (isFolded) => {
      release?.();
      if (isFolded) reportLeftOut(this.#admitReadings(readings).refusal, lost);
      settled?.();
    });
    if (!isQueued) release?.();
    return isQueued;
  }

  /** Offers the readings of series that are known or may be new; `lost` is called for the others. */
  offer(readings: Observe, lost: OnReadingsLost): boolean {
    const count = readings.ids.length;
    if (this.#modules.isCutting()) {
      lost({ code: CUTTING.code, count, sample: CUTTING.message });
      return false;
    }
    const refusal = this.shed(count) ?? this.#refusalOfNames(readings);
    if (refusal === null) return this.#offerInParts(readings, lost);
    const known = this.#modules.memory() === 'critical' ? null : this.#known(readings);
    const { code, message: sample } = refusal;
    const refused = count - (known?.ids.length ?? 0);
    if (refused > 0) lost({ code, count: refused, sample });
    return known !== null && this.#modules.offer(known, lost);
  }

  /** Refuses the new names that wait, if memory is short: they may take more than what is left. */
  memoryChanged(): void {
    if (this.#modules.memory() !== 'ample') this.#refuseWaitingNames(noMemoryFor('series'));
  }

  /** The same when their room is gone: to the names of other members, or to a reload. */
  breachesFillMemory(): void {
    this.#refuseWaitingNames(NO_ROOM_FOR_BREACHES);
  }

  #refuseWaitingNames(why: string): void {
    for (const proposal of this.#modules.queue.takeNames()) {
      const count = proposal.commands.reduce((sum, command) => sum + namesIn(command), 0);
      settleProposal(proposal, this.#refuse('memory', count, why));
    }
  }

  async #hold(): Promise<void> {
    const { clock, isCutting } = this.#modules;
    for (let heldMs = 0; heldMs < HELD_MS_MAX; heldMs += HELD_CHECK_MS) {
      await new Promise<void>((resolve) => clock.after(HELD_CHECK_MS, resolve));
      if (!isCutting()) break;
    }
    this.#held = null;
  }

  /** Known series first, and new names a few at a time. */
  #offerInParts(readings: Observe, lost: OnReadingsLost): boolean {
    let isTaken = false;
    for (const part of inParts(readings)) isTaken = this.#modules.offer(part, lost) || isTaken;
    return isTaken;
  }

  #admit(command: Command): Admitted {
    switch (command.kind) {
      case 'observe': {
        if (this.#modules.isCutting()) return { command: null, refusal: CUTTING };
        const refusal = this.shed(command.ids.length);
        return refusal === null ? this.#admitWithRoom(command) : { command: null, refusal };
      }
      case 'silence': {
        const refusal = this.shed(1);
        return refusal === null ? this.#admitSilence(command) : { command: null, refusal };
      }
      case 'alerts': {
        const refusal = this.shed(command.alerts.length);
        return refusal === null ? this.#admitAlerts(command) : { command: null, refusal };
      }
      case 'imported': {
        const refusal = this.shed(1);
        return refusal === null ? this.#admitImported(command) : { command: null, refusal };
      }
      default:
        return { command, refusal: null };
    }
  }

  /** Why all input is refused, or null. */
  shed(count: number): Refusal | null {
    if (this.#modules.memory() !== 'critical') return null;
    return this.#refuse('memory', count, 'this node has too little memory left for any input');
  }

  #admitReadings(readings: Observe): Admitted {
    const refusal = this.#refusalOfNames(readings);
    return refusal === null ? { command: readings, refusal } : this.#withoutNew(readings, refusal);
  }

  /** The same for readings that are about to be queued, whose new series take room for their breaches. */
  #admitWithRoom(readings: Observe): Admitted {
    const admitted = this.#admitReadings(readings);
    if (admitted.refusal !== null || readings.names.length === 0) return admitted;
    const { seriesId, takeBreachRoom } = this.#modules;
    const newNames = (): readonly string[] => readings.names.filter((name) => seriesId(name) < 0);
    // Nearly all of the names are new.
    const release = takeBreachRoom(readings.names) ?? takeBreachRoom(newNames());
    if (release !== null) return { ...admitted, release };
    return this.#withoutNew(
      readings,
      this.#refuse('memory', newNames().length, NO_ROOM_FOR_BREACHES),
    );
  }

  #withoutNew(readings: Observe, refusal: Refusal): Admitted {
    const command = this.#known(readings);
    const leftOut = readings.ids.length - (command?.ids.length ?? 0);
    return { command, refusal: { ...refusal, leftOut } };
  }

  /** For a folded command: the refusal of its names that waited while `max_series` was reached. */
  #refusedByFold(command: Command): Refusal | null {
    if (command.kind !== 'observe' || !hasAllSeries(this.#modules.state())) return null;
    return this.#admitReadings(command).refusal;
  }

  #refusalOfNames({ names }: Observe): Refusal | null {
    if (names.length === 0) return null;
    const state = this.#modules.state();
    const { maxSeries } = stateLimitsOf(state);
    const isFull = hasAllSeries(state);
    if (!isFull && this.#modules.memory() === 'ample') return null;
    const count = names.filter((name) => this.#modules.seriesId(name) < 0).length;
    if (count === 0) return null;
    return isFull
      ? this.#refuse(
          'max_series',
          count,
          `there are at least ${maxSeries} series already (max_series)`,
        )
      : this.#refuse('memory', count, noMemoryFor('series'));
  }

  #admitAlerts(command: Extract<Command, { kind: 'alerts' }>): Admitted {
    const state = this.#modules.state();
    const { maxAlerts } = stateLimitsOf(state);
    const used = Math.max(state.alerts.size, state.groups.size);
    const limit = hasRule(state, 'stateLimits') ? maxAlerts : Infinity;
    const isFull = this.#modules.memory() === 'full';
    const room = { alerts: isFull ? 0 : limit - used, groups: limit - state.groups.size };
    const alerts = this.#pendingAlerts.take(state, command.alerts, room);
    const release = (): void => this.#pendingAlerts.release(alerts);
    const leftOut = command.alerts.length - alerts.length;
    if (leftOut === 0) return { command, refusal: null, release };
    const why = `there are at least ${maxAlerts} alerts or groups already (max_alerts)`;
    const refusal = isFull
      ? this.#refuse('memory', leftOut, noMemoryFor('alerts'))
      : this.#refuse('max_alerts', leftOut, why);
    const rest = alerts.length === 0 ? null : { ...command, alerts };
    return { command: rest, refusal: { ...refusal, leftOut }, release };
  }

  #admitSilence(command: Extract<Command, { kind: 'silence' }>): Admitted {
    const state = this.#modules.state();
    const { at, offsetMs } = this.#modules.time();
    if (!addsSilence(state, command, { at, now: at + offsetMs })) return { command, refusal: null };
    if (this.#modules.memory() === 'full') {
      return { command: null, refusal: this.#refuse('memory', 1, noMemoryFor('silences')) };
    }
    const { maxSilences } = stateLimitsOf(state);
    if (
      hasRule(state, 'stateLimits') &&
      state.silences.size + this.#pendingSilences >= maxSilences
    ) {
      const why = `there are at least ${maxSilences} silences already (max_silences)`;
      return { command: null, refusal: this.#refuse('max_silences', 1, why) };
    }
    this.#pendingSilences++;
    return { command, refusal: null, release: () => this.#pendingSilences-- };
  }

  #admitImported(command: Imported): Admitted {
    const state = this.#modules.state();
    const growth = importedGrowth(state, command);
    if (growth > 0 && this.#modules.memory() === 'full') {
      return { command: null, refusal: this.#refuse('memory', growth, noMemoryFor('imports')) };
    }
    const { maxAlerts } = stateLimitsOf(state);
    if (growth > 0 && importedSize(state) + this.#pendingImported + growth > maxAlerts) {
      const why = `imported notifications and their alerts would be over ${maxAlerts} (max_alerts)`;
      return { command: null, refusal: this.#refuse('max_alerts', growth, why) };
    }
    this.#pendingImported += growth;
    // The fold does the same, but only from version 6 on.
    const expiresAt = Math.min(command.expiresAt, this.#modules.time().at + IMPORTED_KEEP_MS);
    const release = (): void => void (this.#pendingImported -= growth);
    return { command: { ...command, expiresAt }, refusal: null, release };
  }

  /** Readings of series that now have an id; null for none. */
  #known(readings: Observe): Observe | null {
    const { ids, names } = readings;
    const isKnown = names.map((name) => this.#modules.seriesId(name) >= 0);
    const places: number[] = [];
    for (let i = 0; i < ids.length; i++) {
      const id = ids[i] ?? 0;
      if (id >= 0 || isKnown[-1 - id] === true) places.push(i);
    }
    return places.length === 0 ? null : onlyReadings(readings, places);
  }

  #refuse(limit: StateLimitName, count: number, message: string): Refusal {
    this.#modules.onRefused(limit, count);
    return { ok: false, code: limit === 'memory' ? 'memory' : 'over-limit', message };
  }
}

/** Reports the readings of new names that a limit has refused. */
function reportLeftOut(refusal: Refusal | null, lost: OnReadingsLost): void {
  if (refusal === null) return;
  const { code, leftOut: count = 0, message: sample } = refusal;
  if (count > 0) lost({ code, count, sample });
}

function noMemoryFor(rows: string): string {
  return `a member has too little memory left for new ${rows}`;
}

function hasAllSeries(state: State): boolean {
  return (
    hasRule(state, 'stateLimits') && seriesTotal(state.facts) >= stateLimitsOf(state).maxSeries
  );
}
