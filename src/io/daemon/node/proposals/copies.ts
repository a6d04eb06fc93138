/**
 * Keeps copies of pushed alerts out of the log. Prometheus sends each alert to every member, but the log needs it only
 * once (docs/internals/adr/0051).
 *
 * The leader drops two things from an entry. The first is a push that would only advance `updatedAt`, by at most {@link
 * COPY_MS}. The second is a refresh, whose result the proposing member verifies after the commit. The entry comes after
 * the first copy in the log, so once the entry is committed, the first copy is too.
 */

import type { BeginRequest } from '#commands/cluster/membership.ts';
import type { Command } from '#commands/command.ts';
import {
  NO_TIMES,
  type PushAlerts,
  type PushedAlert,
  type RefreshAlerts,
} from '#commands/input/alerts.ts';
import { fingerprint, sameLabels } from '#commands/labels.ts';
import { isDone } from '#fold/admin/cluster/requests.ts';
import { isNearEnd, movesEndBack } from '#fold/alerting/alerts/pushed-ends.ts';
import { isRefreshOf } from '#fold/alerting/alerts/refreshes.ts';
import type { Alert, State } from '#state/state.ts';
import { isSameList } from '#state/store/collections.ts';
import { get } from '#state/store/table.ts';

/** An identical push within this time is a copy. A later push is a repetition, and renews `updatedAt`. */
export const COPY_MS = 2_000;

/** The log time of a push, and how far the clients' clock is ahead of log time. */
export interface PushTime {
  readonly at: number;
  readonly offsetMs: number;
}

/** Whether `state` already holds the result of this push. */
export function isCopyIn(
  state: State,
  key: string,
  pushed: PushedAlert,
  moment: PushTime,
): boolean {
  const row = get(state.alerts, key);
  return row !== undefined && hasEnd(state, row, pushed.endsAt, moment) && isRefreshOf(row, pushed);
}

function hasEnd(state: State, row: Alert, endsAt: number, { at, offsetMs }: PushTime): boolean {
  const { facts } = state;
  // A push after a gap is never a copy of a push before it, because the gaps since `updatedAt` postpone the alert's
  // expiry.
  const since = Math.max(at - COPY_MS, facts.listeningSince, facts.gaps?.at(-1)?.until ?? 0);
  if (row.updatedAt < since || (row.offsetMs ?? 0) !== offsetMs) return false;
  if (endsAt === 0 || row.endsByTimeout || row.origin !== null) return false;
  const now = at + offsetMs;
  if (row.resolved) return endsAt <= now && endsAt === row.endsAt;
  return !isNearEnd(state, endsAt, now) && endsAt <= row.endsAt && !movesEndBack(row, endsAt, now);
}

/**
 * The last push of an alert in an entry: the whole alert, or only its `endsAt` for a refresh. Null if the push may have
 * no effect, so that no later push counts as its copy.
 */
type Written = PushedAlert | number | null;

/** An entry that the leader has proposed but not yet folded. */
export interface EntryInFlight {
  readonly pushes: EntryPushes;
  /** Whether the Raft core has given the entry an index. Until then the core may still reject the entry. */
  readonly isAccepted: boolean;
}

/** Tracks what one entry does to pushed alerts, and removes the copies. Pass it the entry's commands in order. */
export class EntryPushes {
  readonly #state: State;
  readonly #moment: PushTime;
  /** The earlier entries that are still in flight, newest first. */
  #earlier: readonly EntryInFlight[];
  readonly #written = new Map<string, Written>();
  readonly #requests: BeginRequest[] = [];
  #hasGap = false;
  /** Whether the fold may skip the current request, because it was already applied. */
  #mayBeRepeated = false;

  constructor(state: State, moment: PushTime, inFlight: readonly EntryInFlight[]) {
    this.#state = state;
    this.#moment = moment;
    this.#earlier = inFlight.toReversed();
  }

  /**
   * Returns `commands` without copies. Pushes and silences are stamped with the offset between the clients' clock and
   * log time, which only the leader knows.
   */
  accepted(commands: readonly Command[]): readonly Command[] {
    const kept = commands.flatMap((command) => this.#accepted(command) ?? []);
    return isSameList(kept, commands) ? commands : kept;
  }

  /**
   * Call when the entry is complete. Drops the references to earlier entries, which would otherwise all stay in memory.
   */
  close(): void {
    this.#earlier = [];
  }

  #accepted(command: Command): Command | null {
    if (command.kind === 'lead') this.#hasGap = true;
    if (command.kind === 'request') this.#begin(command);
    if (command.kind === 'silence') return this.#stamp(command);
    if (command.kind === 'alerts') return this.#push(command);
    return command.kind === 'refresh' ? this.#refresh(command) : command;
  }

  #stamp<Each extends Command>(command: Each): Each {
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
    // A push that carries a different clock offset cannot be compared with the others, so it is always kept.
    const isComparable = (command.offsetMs ?? this.#moment.offsetMs) === this.#moment.offsetMs;
    const alerts = command.alerts.filter((alert) => {
      const key = fingerprint(alert.labels);
      if (isComparable && this.#isCopy(key, alert)) return false;
      this.#written.set(key, this.#mayBeRepeated || !isComparable ? null : alert);
      return true;
    });
    if (alerts.length === command.alerts.length) return this.#stamp(command);
    return alerts.length === 0 ? null : this.#stamp({ ...command, alerts });
  }

  #refresh(command: RefreshAlerts): RefreshAlerts | null {
    const fingerprints: string[] = [];
    const ends: number[] = [];
    for (const [i, key] of command.fingerprints.entries()) {
      const endsAt = command.ends[i] as number;
      // Drop a refresh that is a copy, or that follows a full push of the same alert. The proposing member compares the
      // row after the commit, and pushes again if it differs.
      if (typeof this.#written.get(key) === 'object' || this.#isCopy(key, endsAt)) continue;
      this.#written.set(key, this.#mayBeRepeated ? null : endsAt);
      fingerprints.push(key);
      ends.push(endsAt);
    }
    if (ends.length === command.ends.length) return this.#stamp(command);
    return ends.length === 0 ? null : this.#stamp({ ...command, fingerprints, ends });
  }

  /**
   * Whether `pushed` repeats the latest push of the alert. That push may be in this entry, in an entry in flight, or
   * already folded.
   */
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

/**
 * Whether `endsAt` has the same effect at both moments. An unset `endsAt` never does, because the timeout counts from
 * each push.
 */
function meansSame(state: State, endsAt: number, first: PushTime, second: PushTime): boolean {
  if (endsAt === 0 || first.offsetMs !== second.offsetMs || second.at - first.at > COPY_MS)
    return false;
  const end = endsAt - first.offsetMs;
  return end <= first.at || !isNearEnd(state, end, second.at);
}
