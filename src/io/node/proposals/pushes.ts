/**
 * Handles pushed alerts on the member that receives them. An unchanged alert is proposed as a refresh, and a push that
 * contains only copies is answered without a log entry (docs/adr/0051).
 *
 * This member's state may be stale. So before answering `ok`, it checks the push against a state that includes the
 * commit of the refresh, or everything that was committed when the push arrived. Any alert that this state lacks is
 * first pushed in full.
 */

import type { PushAlerts, PushedAlert, RefreshAlerts } from '../../../commands/alerts.ts';
import type { Command } from '../../../commands/command.ts';
import { fingerprint } from '../../../commands/labels.ts';
import { isNearEnd } from '../../../projections/alerts/pushed-ends.ts';
import { isRefreshOf, refreshEndOf } from '../../../projections/alerts/refreshes.ts';
import { hasRule } from '../../../projections/rules.ts';
import type { Alert } from '../../../projections/state.ts';
import { get } from '../../../projections/store/table.ts';
import type { Proposed } from '../../ports/ingest.ts';
import type { View } from '../../ports/node.ts';
import type { Clock } from '../../ports/system.ts';
import { COPY_MS, isCopyIn, type Moment } from './copies.ts';

/** The longest time that a busy follower delays a push of new alerts, in the hope that the leader's copy arrives. */
const WAIT_MS_MAX = 100;

export interface PushesModules {
  readonly clock: Pick<Clock, 'after'>;
  readonly isLeading: () => boolean;
  readonly view: () => View;
  readonly now: () => Moment;
  /** Returns an index that covers every commit before the call, or null if a majority does not confirm it soon. */
  readonly readIndex: () => Promise<number | null>;
  readonly propose: (commands: readonly Command[]) => Promise<Proposed>;
}

interface Push {
  readonly keys: readonly string[];
  result?: Promise<Proposed>;
  isAnswered: boolean;
}

export class Pushes {
  readonly #modules: PushesModules;
  /** The pushes in order of arrival, starting with the oldest unanswered push. */
  readonly #recent: Push[] = [];
  /** The number of unanswered proposals. */
  #proposing = 0;
  /** For each delayed push, in order of arrival, the function that starts it. */
  readonly #waiting: (() => void)[] = [];
  #cancelWait: () => void = () => undefined;

  constructor(modules: PushesModules) {
    this.#modules = modules;
  }

  async push(command: PushAlerts): Promise<Proposed> {
    const keys = command.alerts.map(({ labels }) => fingerprint(labels));
    const push: Push = { keys, isAnswered: false };
    this.#recent.push(push);
    push.result = this.#shouldWait(push) ? this.#later(command, push) : this.#begin(command, push);
    const result = await push.result;
    push.isAnswered = true;
    while (this.#recent[0]?.isAnswered === true) this.#recent.shift();
    return result;
  }

  #begin(command: PushAlerts, push: Push): Promise<Proposed> {
    // Do not treat the push as a copy while a proposal is open. That proposal may change these alerts, and under load
    // an entry is written anyway.
    const isCopy = this.#proposing === 0 && this.#isCopy(command, push);
    return isCopy ? this.#confirm(command, push) : this.#write(command, push);
  }

  /**
   * Whether a follower should delay a push of new alerts until its open proposals are answered. By then it has usually
   * folded the leader's copy of the push, and need not forward its own.
   */
  #shouldWait({ keys }: Push): boolean {
    if (this.#waiting.length > 0) return true;
    if (this.#proposing === 0 || this.#modules.isLeading()) return false;
    const { alerts } = this.#modules.view().state;
    return keys.some((key) => get(alerts, key) === undefined);
  }

  #later(command: PushAlerts, push: Push): Promise<Proposed> {
    if (this.#waiting.length === 0) {
      this.#cancelWait = this.#modules.clock.after(WAIT_MS_MAX, () => this.#endWait());
    }
    return new Promise((resolve) => this.#waiting.push(() => resolve(this.#begin(command, push))));
  }

  #endWait(): void {
    this.#cancelWait();
    for (const begin of this.#waiting.splice(0)) begin();
  }

  #isCopy({ alerts, offsetMs }: PushAlerts, { keys }: Push): boolean {
    if (alerts.length === 0 || offsetMs !== undefined) return false;
    const [{ state }, now] = [this.#modules.view(), this.#modules.now()];
    return alerts.every((alert, i) => isCopyIn(state, keys[i] as string, alert, now));
  }

  async #confirm(command: PushAlerts, push: Push): Promise<Proposed> {
    const committed = await this.#modules.readIndex();
    const { at, index } = this.#modules.view();
    const isCurrent = committed !== null && index >= committed;
    if (isCurrent && this.#isCopy(command, push)) return { ok: true, index, at };
    if (push === this.#recent.at(-1)) return this.#write(command, push);
    return this.#writeLate(command, push, [...push.keys.keys()]);
  }

  async #write(command: PushAlerts, push: Push): Promise<Proposed> {
    const { keys } = push;
    const places = this.#unchanged(command, keys);
    if (places.length === 0) return this.#propose([command]);
    const result = await this.#propose(withRefresh(command, keys, places));
    if (!result.ok) return result;
    const { alerts } = this.#modules.view().state;
    const missed = places.filter(
      (i) => !holds(get(alerts, keys[i] as string), command.alerts[i] as PushedAlert, result.at),
    );
    if (missed.length === 0) return result;
    const late = await this.#writeLate(command, push, missed);
    // The other alerts of the push are already in the log, so the push as a whole has not simply failed.
    return late.ok ? late : { ...late, code: 'indeterminate' };
  }

  /** Returns the positions of the alerts that can be written as a refresh. */
  #unchanged({ alerts }: PushAlerts, keys: readonly string[]): readonly number[] {
    const { state } = this.#modules.view();
    if (!hasRule(state, 'refreshes')) return [];
    const { at, offsetMs } = this.#modules.now();
    const places: number[] = [];
    for (const [i, alert] of alerts.entries()) {
      const row = get(state.alerts, keys[i] as string);
      if (row === undefined || !isRefreshOf(row, alert)) continue;
      // A push that resolves an alert is written in full. So is a push without `endsAt` if the row has an explicit
      // `endsAt`, because such a refresh could not be verified afterwards.
      const isRefresh =
        alert.endsAt === 0
          ? row.endsByTimeout
          : row.resolved || !isNearEnd(state, alert.endsAt, at + offsetMs);
      if (isRefresh) places.push(i);
    }
    // If the push contains one alert twice, write everything in full, which keeps their order.
    return places.length > 0 && new Set(keys).size < keys.length ? [] : places;
  }

  /**
   * Pushes the alerts at `positions` in full. Skips any alert that a later push has written meanwhile, because writing
   * it now would undo that push.
   */
  async #writeLate(command: PushAlerts, push: Push, places: readonly number[]): Promise<Proposed> {
    const left = new Set(places.map((i) => push.keys[i]));
    for (const later of this.#recent.slice(this.#recent.indexOf(push) + 1)) {
      if (!later.keys.some((key) => left.has(key)) || (await later.result)?.ok !== true) continue;
      for (const key of later.keys) left.delete(key);
    }
    const alerts = places.flatMap((i) => (left.has(push.keys[i]) ? (command.alerts[i] ?? []) : []));
    if (alerts.length > 0) return this.#propose([{ ...command, alerts }]);
    const { at, index } = this.#modules.view();
    return { ok: true, index, at };
  }

  async #propose(commands: readonly Command[]): Promise<Proposed> {
    this.#proposing++;
    const result = await this.#modules.propose(commands);
    if (--this.#proposing === 0) this.#endWait();
    return result;
  }
}

/**
 * Returns the commands for `push`: a refresh for the alerts at `positions`, which are ascending, and a full push for
 * the rest.
 */
function withRefresh(
  push: PushAlerts,
  keys: readonly string[],
  places: readonly number[],
): readonly Command[] {
  const refresh: RefreshAlerts = {
    kind: 'refresh',
    source: push.source,
    fingerprints: places.map((i) => keys[i] as string),
    ends: places.map((i) => refreshEndOf(push.alerts[i] as PushedAlert)),
    offsetMs: push.offsetMs,
  };
  if (places.length === keys.length) return [refresh];
  const refreshed = new Set(places);
  return [refresh, { ...push, alerts: push.alerts.filter((_, i) => !refreshed.has(i)) }];
}

/** Whether `row` is what a full push at log time `at` would have produced. */
function holds(row: Alert | undefined, pushed: PushedAlert, at: number): boolean {
  if (row === undefined || !isRefreshOf(row, pushed)) return false;
  if (pushed.endsAt === 0) return row.endsByTimeout && row.updatedAt >= at;
  return !row.endsByTimeout && row.endsAt >= pushed.endsAt && row.updatedAt >= at - COPY_MS;
}
