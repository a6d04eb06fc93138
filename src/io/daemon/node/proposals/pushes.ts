/**
 * Handles pushed alerts at the member that receives them (docs/internals/adr/0051). An unchanged alert is proposed as a refresh. A
 * push that only repeats what the state holds is a copy, and is answered without a log entry.
 *
 * Prometheus sends each alert to every member at once. A follower that has noticed this waits for the leader's entry
 * and does not forward its own copy, so one entry serves all members.
 *
 * A refresh whose loss could do no harm is answered from memory: see remembered-ends.ts. For any other push, the state
 * of this member may be too stale. So such a push is answered with `ok` only from a state that includes either the
 * commit of its refresh, or everything that was committed when the push arrived. Alerts that are missing from that
 * state are pushed in full first.
 */

import type { Proposed } from '#base/ports/ingest.ts';
import type { Command } from '#commands/command.ts';
import type { PushAlerts, PushedAlert, RefreshAlerts } from '#commands/input/alerts.ts';
import { fingerprint } from '#commands/labels.ts';
import { isNearEnd } from '#fold/alerting/alerts/pushed-ends.ts';
import { isRefreshOf, refreshEndOf } from '#fold/alerting/alerts/refreshes.ts';
import type { Alert } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import { COPY_MS, isCopyIn } from './copies.ts';
import { RememberedEnds, type RememberedEndsModules } from './remembered-ends.ts';

/** If the oldest waiting push cannot be answered for this long, all waiting pushes are proposed. */
const WAIT_MS_MAX = 100;

export interface PushesModules extends RememberedEndsModules {
  readonly onApplied: (listener: () => void) => void;
}

interface Push {
  /** The fingerprint of each alert. */
  readonly keys: readonly string[];
  result?: Promise<Proposed>;
  isAnswered: boolean;
}

/** A push that may turn out to be a copy, or that is queued behind such a push. */
interface WaitingPush {
  readonly command: PushAlerts;
  readonly push: Push;
  readonly resolve: (result: Proposed | Promise<Proposed>) => void;
  /** The index that the state must reach. Infinity until the leader has named it; null if the push must be proposed. */
  readIndex: number | null;
}

export class Pushes {
  readonly remembered: RememberedEnds;
  readonly #modules: PushesModules;
  /** The pushes in order of arrival, beginning with the oldest unanswered push. */
  readonly #recent: Push[] = [];
  /** The number of proposals without an answer. */
  #proposing = 0;
  /** In order of arrival. The limits of the HTTP server bound their number. */
  readonly #waiting: WaitingPush[] = [];
  #cancelTimeout: () => void = () => undefined;
  /** Set when a proposal of this follower turns out to be a copy, and cleared when a push waits in vain. */
  #expectsCopies = false;

  constructor(modules: PushesModules) {
    this.#modules = modules;
    this.remembered = new RememberedEnds({ ...modules, propose: (each) => this.#propose(each) });
    modules.onApplied(() => this.#answerWaiting());
  }

  async push(command: PushAlerts): Promise<Proposed> {
    const keys = command.alerts.map(({ labels }) => fingerprint(labels));
    if (this.remembered.remember(command, keys, () => this.#hasOpenPush(keys))) {
      const { at, index } = this.#modules.view();
      return { ok: true, index, at };
    }
    this.remembered.forget(keys);
    const push: Push = { keys, isAnswered: false };
    this.#recent.push(push);
    // While a proposal is open, an entry is written anyway, and this push can share the next entry.
    const mayBeCopy =
      canBeCopy(command) &&
      !this.#resolvesAlert(command, push) &&
      (this.#isWaitingForLeader() || (this.#proposing === 0 && this.#isCopy(command, push)));
    const mustWait = mayBeCopy || this.#waiting.length > 0;
    push.result = mustWait ? this.#wait(command, push, mayBeCopy) : this.#write(command, push);
    const result = await push.result;
    push.isAnswered = true;
    while (this.#recent[0]?.isAnswered === true) this.#recent.shift();
    return result;
  }

  /** Whether an unanswered push has one of these alerts. The state does not show yet what that push changes. */
  #hasOpenPush(keys: readonly string[]): boolean {
    if (this.#recent.length === 0) return false;
    const own = new Set(keys);
    return this.#recent.some((push) => !push.isAnswered && push.keys.some((key) => own.has(key)));
  }

  /** Such a push never waits. If it were committed late, it could resolve an alert that has fired again meanwhile. */
  #resolvesAlert({ alerts }: PushAlerts, { keys }: Push): boolean {
    const { state } = this.#modules.view();
    const { at, offsetMs } = this.#modules.now();
    return alerts.some(
      ({ endsAt }, i) =>
        isNearEnd(state, endsAt, at + offsetMs) &&
        get(state.alerts, keys[i] as string)?.resolved === false,
    );
  }

  #isWaitingForLeader(): boolean {
    return this.#expectsCopies && !this.#modules.isLeading();
  }

  #wait(command: PushAlerts, push: Push, mayBeCopy: boolean): Promise<Proposed> {
    return new Promise((resolve) => {
      const waiting: WaitingPush = {
        command,
        push,
        resolve,
        readIndex: mayBeCopy ? Infinity : null,
      };
      if (this.#waiting.push(waiting) === 1) this.#restartTimeout();
      if (!mayBeCopy) return;
      void this.#modules.readIndex().then((index) => {
        waiting.readIndex = index;
        this.#answerWaiting();
      });
    });
  }

  /** Answers or proposes the waiting pushes in order, and stops at the first push that must wait longer. */
  #answerWaiting(): void {
    const count = this.#waiting.length;
    for (let first = this.#waiting[0]; first !== undefined; first = this.#waiting[0]) {
      const { command, push, readIndex, resolve } = first;
      const { at, index } = this.#modules.view();
      // An earlier push whose proposal is still open may change the same alerts.
      if (readIndex !== null && (index < readIndex || this.#proposing > 0)) break;
      if (readIndex !== null && this.#isCopy(command, push)) resolve({ ok: true, index, at });
      else if (readIndex !== null && this.#isWaitingForLeader()) break;
      else resolve(this.#write(command, push));
      this.#waiting.shift();
    }
    if (this.#waiting.length < count) this.#restartTimeout();
  }

  #restartTimeout(): void {
    this.#cancelTimeout();
    if (this.#waiting.length === 0) return;
    this.#cancelTimeout = this.#modules.clock.after(WAIT_MS_MAX, () => {
      this.#expectsCopies = false;
      for (const waiting of this.#waiting) waiting.readIndex = null;
      this.#answerWaiting();
    });
  }

  #isCopy({ alerts }: PushAlerts, { keys }: Push): boolean {
    const { state } = this.#modules.view();
    const now = this.#modules.now();
    return alerts.every((alert, i) => isCopyIn(state, keys[i] as string, alert, now));
  }

  /** Proposes a push. If an earlier entry already had its first alert, the sender pushes to other members too. */
  async #write(command: PushAlerts, push: Push): Promise<Proposed> {
    const result = await this.#writeChanges(command, push);
    if (!result.ok || !canBeCopy(command) || this.#modules.isLeading()) return result;
    const row = get(this.#modules.view().state.alerts, push.keys[0] as string);
    if (row !== undefined && row.updatedAt < result.at) this.#expectsCopies = true;
    return result;
  }

  /** Proposes new and changed alerts in full, and unchanged alerts as a refresh. */
  async #writeChanges(command: PushAlerts, push: Push): Promise<Proposed> {
    const { keys } = push;
    const positions = this.#unchanged(command, keys);
    if (positions.length === 0) return this.#propose([command]);
    const result = await this.#propose(withRefresh(command, keys, positions));
    if (!result.ok) return result;
    const { alerts } = this.#modules.view().state;
    const missed = positions.filter(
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
    const { at, offsetMs } = this.#modules.now();
    const positions: number[] = [];
    for (const [i, alert] of alerts.entries()) {
      const row = get(state.alerts, keys[i] as string);
      if (row === undefined || !isRefreshOf(row, alert)) continue;
      // A push that resolves an alert is written in full. So is a push without `endsAt` if the row has an explicit
      // `endsAt`, because such a refresh could not be verified afterwards.
      const isRefresh =
        alert.endsAt === 0
          ? row.endsByTimeout
          : row.resolved || !isNearEnd(state, alert.endsAt, at + offsetMs);
      if (isRefresh) positions.push(i);
    }
    // If the push contains one alert twice, write everything in full, which keeps their order.
    return positions.length > 0 && new Set(keys).size < keys.length ? [] : positions;
  }

  /**
   * Pushes the alerts at `positions` in full. Skips any alert that a later push has written meanwhile, because writing
   * it now would undo that push.
   */
  async #writeLate(
    command: PushAlerts,
    push: Push,
    positions: readonly number[],
  ): Promise<Proposed> {
    const left = new Set(positions.map((i) => push.keys[i]));
    for (const later of this.#recent.slice(this.#recent.indexOf(push) + 1)) {
      if (!later.keys.some((key) => left.has(key)) || (await later.result)?.ok !== true) continue;
      for (const key of later.keys) left.delete(key);
    }
    const alerts = positions.flatMap((i) =>
      left.has(push.keys[i]) ? (command.alerts[i] ?? []) : [],
    );
    if (alerts.length > 0) return this.#propose([{ ...command, alerts }]);
    const { at, index } = this.#modules.view();
    return { ok: true, index, at };
  }

  async #propose(commands: readonly Command[]): Promise<Proposed> {
    this.#proposing++;
    const result = await this.#modules.propose(commands);
    if (--this.#proposing === 0) this.#answerWaiting();
    return result;
  }
}

/** An alert without `endsAt` ends a fixed time after each push, so no push of such an alert is a copy. */
function canBeCopy({ alerts, offsetMs }: PushAlerts): boolean {
  return alerts.length > 0 && offsetMs === undefined && alerts.every(({ endsAt }) => endsAt !== 0);
}

/**
 * Returns the commands for `push`: a refresh for the alerts at `positions`, which are ascending, and a full push for
 * the rest.
 */
function withRefresh(
  push: PushAlerts,
  keys: readonly string[],
  positions: readonly number[],
): readonly Command[] {
  const refresh: RefreshAlerts = {
    kind: 'refresh',
    source: push.source,
    fingerprints: positions.map((i) => keys[i] as string),
    ends: positions.map((i) => refreshEndOf(push.alerts[i] as PushedAlert)),
    offsetMs: push.offsetMs,
  };
  if (positions.length === keys.length) return [refresh];
  const refreshed = new Set(positions);
  return [refresh, { ...push, alerts: push.alerts.filter((_, i) => !refreshed.has(i)) }];
}

/** Whether `row` is what a full push at log time `at` would have produced. */
function holds(row: Alert | undefined, pushed: PushedAlert, at: number): boolean {
  if (row === undefined || !isRefreshOf(row, pushed)) return false;
  if (pushed.endsAt === 0) return row.endsByTimeout && row.updatedAt >= at;
  return !row.endsByTimeout && row.endsAt >= pushed.endsAt && row.updatedAt >= at - COPY_MS;
}
