/**
 * Copies of pushed alerts: Prometheus sends each alert to every member, and the log needs it once (docs/adr/0051).
 *
 * Promise: a leader leaves out of an entry only what would change nothing but `updatedAt`, by at most {@link COPY_MS}, and
 * refreshes, which their member verifies. The entry follows the first copy in the log, so its commit implies that of the first.
 */

import {
  NO_TIMES,
  type PushAlerts,
  type PushedAlert,
  type RefreshAlerts,
} from '../../../commands/alerts.ts';
import type { Command } from '../../../commands/command.ts';
import { fingerprint, sameLabels } from '../../../commands/labels.ts';
import type { BeginRequest } from '../../../commands/membership.ts';
import { isNearEnd } from '../../../projections/alerts/pushed-ends.ts';
import { isRefreshOf } from '../../../projections/alerts/refreshes.ts';
import { isDone } from '../../../projections/cluster/requests.ts';
import type { Alert, State } from '../../../projections/state.ts';
import { get } from '../../../projections/store/table.ts';

/** A push that comes later is a repetition, and renews `updatedAt`. */
export const COPY_MS = 2_000;

/** The log time of a push, and how far the clock of clients is ahead of it. */
export interface Moment {
  readonly at: number;
  readonly offsetMs: number;
}

/** Whether the state holds the result of this push already. */
export function isCopyIn(state: State, key: string, pushed: PushedAlert, moment: Moment): boolean {
  const row = get(state.alerts, key);
  return row !== undefined && hasEnd(state, row, pushed.endsAt, moment) && isRefreshOf(row, pushed);
}

function hasEnd(state: State, row: Alert, endsAt: number, { at, offsetMs }: Moment): boolean {
  const { facts } = state;
  // The expiry of an alert allows for the gaps since its `updatedAt`.
  const since = Math.max(at - COPY_MS, facts.listeningSince, facts.gaps?.at(-1)?.until ?? 0);
  if (row.updatedAt < since || (row.offsetMs ?? 0) !== offsetMs) return false;
  if (endsAt === 0 || row.endsByTimeout || row.origin !== null) return false;
  const now = at + offsetMs;
  if (row.resolved) return endsAt <= now && endsAt === row.endsAt;
  return !isNearEnd(state, endsAt, now) && endsAt <= row.endsAt;
}

/** The last push of an alert in an entry; only the end for a refresh, and null if it may have no effect. */
type Written = PushedAlert | number | null;

/** An entry that the leader has proposed and not folded. */
export interface EntryInFlight {
  readonly pushes: EntryPushes;
  /** Consensus may still refuse one that is not. */
  readonly isAccepted: boolean;
}

/** What one entry does to pushed alerts. It is given each command of the entry in turn. */
export class EntryPushes {
  readonly #state: State;
  readonly #moment: Moment;
  /** The newest first. */
  #earlier: readonly EntryInFlight[];
  readonly #written = new Map<string, Written>();
  readonly #requests: BeginRequest[] = [];
  #hasGap = false;
  /** Whether the fold may skip the present request. */
  #mayBeRepeated = false;

  constructor(state: State, moment: Moment, inFlight: readonly EntryInFlight[]) {
    this.#state = state;
    this.#moment = moment;
    this.#earlier = inFlight.toReversed();
  }

  /** The commands without copies, and with the relation of their times to log time, which only the leader can give. */
  accepted(commands: readonly Command[]): readonly Command[] {
    const kept = commands.flatMap((command) => this.#accepted(command) ?? []);
    const isSame = kept.length === commands.length && kept.every((each, i) => each === commands[i]);
    return isSame ? commands : kept;
  }

  /** The entry is complete. Otherwise each entry would keep all earlier ones in memory. */
  close(): void {
    this.#earlier = [];
  }

  #accepted(command: Command): Command | null {
    if (command.kind === 'lead') this.#hasGap = true;
    if (command.kind === 'request') this.#begin(command);
    if (command.kind === 'silence') return this.#stamped(command);
    if (command.kind === 'alerts') return this.#push(command);
    return command.kind === 'refresh' ? this.#refresh(command) : command;
  }

  #stamped<Each extends Command>(command: Each): Each {
    const { offsetMs } = this.#moment;
    return offsetMs === 0 ? command : { ...command, offsetMs };
  }

  #begin(request: BeginRequest): void {
    const { incarnation, node, sequence } = request;
    const covers = (other: BeginRequest): boolean =>
      other.node === node &&
      (other.incarnation > incarnation ||
        other.sequence === sequence ||
        other.settledBelow > sequence);
    this.#mayBeRepeated =
      isDone(get(this.#state.requests, node), request) ||
      this.#requests.some(covers) ||
      this.#earlier.some(({ pushes }) => pushes.#requests.some(covers));
    this.#requests.push(request);
  }

  #push(command: PushAlerts): PushAlerts | null {
    // Its own offset is unknown to the comparisons.
    const isComparable = (command.offsetMs ?? this.#moment.offsetMs) === this.#moment.offsetMs;
    const alerts = command.alerts.filter((alert) => {
      const key = fingerprint(alert.labels);
      if (isComparable && this.#isCopy(key, alert)) return false;
      this.#written.set(key, this.#mayBeRepeated || !isComparable ? null : alert);
      return true;
    });
    if (alerts.length === command.alerts.length) return this.#stamped(command);
    return alerts.length === 0 ? null : this.#stamped({ ...command, alerts });
  }

  #refresh(command: RefreshAlerts): RefreshAlerts | null {
    const fingerprints: string[] = [];
    const ends: number[] = [];
    for (const [i, key] of command.fingerprints.entries()) {
      const endsAt = command.ends[i] as number;
      // After a full push it may not stand for what its member got; that member verifies.
      if (typeof this.#written.get(key) === 'object' || this.#isCopy(key, endsAt)) continue;
      this.#written.set(key, this.#mayBeRepeated ? null : endsAt);
      fingerprints.push(key);
      ends.push(endsAt);
    }
    if (ends.length === command.ends.length) return this.#stamped(command);
    return ends.length === 0 ? null : this.#stamped({ ...command, fingerprints, ends });
  }

  /** Compares with the last push of the alert: in this entry, in flight, or folded. */
  #isCopy(key: string, pushed: PushedAlert | number): boolean {
    const here = this.#written.get(key);
    if (here !== undefined) return repeats(here, pushed);
    if (this.#hasGap) return false;
    const endsAt = endOf(pushed);
    for (const { isAccepted, pushes } of this.#earlier) {
      const last = pushes.#written.get(key);
      if (last !== undefined) {
        return (
          isAccepted &&
          repeats(last, pushed) &&
          meansSame(this.#state, endsAt, pushes.#moment, this.#moment)
        );
      }
      if (pushes.#hasGap) return false;
    }
    if (typeof pushed !== 'number') return isCopyIn(this.#state, key, pushed, this.#moment);
    const row = get(this.#state.alerts, key);
    return row !== undefined && hasEnd(this.#state, row, endsAt, this.#moment);
  }
}

function endOf(pushed: PushedAlert | number): number {
  if (typeof pushed !== 'number') return pushed.endsAt;
  return pushed === NO_TIMES ? 0 : pushed;
}

function repeats(last: Written, pushed: PushedAlert | number): boolean {
  if (last === null || endOf(last) !== endOf(pushed)) return false;
  if (typeof pushed === 'number') return true;
  return (
    typeof last !== 'number' &&
    last.startsAt === pushed.startsAt &&
    last.generatorUrl === pushed.generatorUrl &&
    sameLabels(last.annotations, pushed.annotations)
  );
}

/** Whether an end has the same effect at both moments. An unset one counts from its push. */
function meansSame(state: State, endsAt: number, first: Moment, second: Moment): boolean {
  if (endsAt === 0 || first.offsetMs !== second.offsetMs || second.at - first.at > COPY_MS)
    return false;
  const end = endsAt - first.offsetMs;
  return end <= first.at || !isNearEnd(state, end, second.at);
}
