/**
 * Answers a refresh from memory if losing it could do no harm, and writes its `endsAt` to the log later
 * (docs/internals/adr/0051).
 *
 * Guarantees:
 * - If a remembered end is lost, the stored end still lasts until the sender's next repeat, with a margin.
 * - A remembered end is written only after this member has caught up with the leader. If the push then turns out to be
 *   a new firing or a change, it is written in full.
 * - A remembered end never undoes a push that came after it.
 */

import type { Proposed } from '#base/ports/ingest.ts';
import type { AppliedEntry, View } from '#base/ports/node.ts';
import type { Clock } from '#base/ports/system.ts';
import type { Command } from '#commands/command.ts';
import { splitIntoEntries } from '#commands/entry-size.ts';
import type { PushAlerts, PushedAlert } from '#commands/input/alerts.ts';
import { senderOf } from '#commands/input/senders.ts';
import type { Labels } from '#commands/labels.ts';
import { expiryOf, RESOLVED_KEEP_MS } from '#fold/alerting/alerts/alerts.ts';
import { isNearEnd } from '#fold/alerting/alerts/pushed-ends.ts';
import { isRefreshOf, pushOf } from '#fold/alerting/alerts/refreshes.ts';
import { isWatchdog } from '#fold/sources/troubles/watchdogs.ts';
import type { Alert, State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import type { PushTime } from './copies.ts';

/** If a remembered end is lost, the sender's next repeat may be this late, and still comes before the stored end. */
const MARGIN_MS = 30_000;
/** The most ends that a member remembers. Further refreshes are committed before they are answered. */
export const REMEMBERED_MAX = 100_000;
/** How long an end waits in memory. A follower waits longer, because the leader usually writes the same ends. */
const WAIT_MS = { leader: 10_000, follower: 15_000 } as const;
/** The pause after a write has failed, and after the member was not ready. */
const RETRY_MS = 1_000;
const CATCH_UP_CHECK_MS = 20;
/** The most ends in one proposal. */
const ENDS_AT_ONCE = 2_048;

export interface RememberedEndsModules {
  readonly clock: Pick<Clock, 'after' | 'monotonicMs'>;
  readonly isLeading: () => boolean;
  /** Whether the member has a leader, and has caught up with it since the election. */
  readonly isReady: () => boolean;
  readonly view: () => View;
  readonly now: () => PushTime;
  /** Returns the log time that the leader would give an entry now. */
  readonly leaderNow: () => number;
  /** Resolves to an index that includes every commit before the call, or to null if no majority confirms one soon. */
  readonly readIndex: () => Promise<number | null>;
  readonly propose: (commands: readonly Command[]) => Promise<Proposed>;
  readonly onRemembered: (count: number) => void;
}

/** The last push of one alert. It refers to the texts of the row, so that the request's own texts can be freed. */
interface Remembered extends Pick<PushedAlert, 'startsAt' | 'endsAt'> {
  /** The row that the push seemed to repeat. */
  readonly row: Alert;
  readonly source: string;
  /** The leader's log time at which the push arrived. */
  readonly heardAt: number;
  /** Since when the alert has had a remembered end, in monotonic milliseconds. */
  readonly sinceMs: number;
}

export class RememberedEnds {
  readonly #modules: RememberedEndsModules;
  /** By fingerprint, the oldest first. */
  readonly #ends = new Map<string, Remembered>();
  /**
   * The firing alerts that the log has a refresh for. A row keeps its list of labels through all pushes, so an item
   * lives as long as its row.
   */
  readonly #repeated = new WeakSet<Labels>();
  /** The earliest start of the next write, in monotonic milliseconds. */
  #pausedUntilMs = 0;
  #isWriting = false;
  /** Whether a remembered push may be a new firing, which must not wait. */
  #isUrgent = false;
  #isStopping = false;

  constructor(modules: RememberedEndsModules) {
    this.#modules = modules;
  }

  /** Whether no end waits that this member could write now. */
  get isIdle(): boolean {
    return this.#ends.size === 0 || !this.#modules.isReady();
  }

  /**
   * Remembers the ends of all alerts of a push, or of none. Returns whether the push may be answered at once.
   * `isChanging` tells whether an earlier push may still change one of the alerts.
   */
  remember(
    { alerts, offsetMs, source }: PushAlerts,
    keys: readonly string[],
    isChanging: () => boolean,
  ): boolean {
    const { clock, isReady, leaderNow, now, onRemembered, view } = this.#modules;
    if (this.#isStopping || offsetMs !== undefined || keys.length === 0) return false;
    if (this.#ends.size + keys.length > REMEMBERED_MAX || !isReady()) return false;
    const { state } = view();
    const time = now();
    const rows: Alert[] = [];
    for (let i = 0; i < keys.length; i++) {
      const row = get(state.alerts, keys[i] as string);
      if (row === undefined || !this.#repeated.has(row.labels)) return false;
      if (!isHarmlessToLose(state, row, alerts[i] as PushedAlert, time)) return false;
      rows.push(row);
    }
    if (isChanging()) return false;
    const nowMs = clock.monotonicMs();
    const heardAt = leaderNow();
    for (let i = 0; i < keys.length; i++) {
      const key = keys[i] as string;
      const row = rows[i] as Alert;
      const { endsAt, startsAt } = alerts[i] as PushedAlert;
      const earlier = this.#ends.get(key);
      // Two replicas of a sender push different ends. As in the fold, the later end counts.
      const latest = Math.max(endsAt, earlier?.endsAt ?? 0);
      const sinceMs = earlier?.sinceMs ?? nowMs;
      this.#ends.set(key, { row, startsAt, endsAt: latest, source, heardAt, sinceMs });
    }
    onRemembered(keys.length);
    return true;
  }

  /** Call for each push that is not remembered. That push replaces the remembered pushes of its alerts. */
  forget(keys: readonly string[]): void {
    if (this.#ends.size > 0) for (const key of keys) this.#ends.delete(key);
  }

  /** Call after each entry. Notes which alerts are repeated, and forgets the ends that the entry has stored. */
  folded({ batch, transitions }: AppliedEntry, state: State): void {
    for (const each of transitions) {
      if (each.kind !== 'resolved') continue;
      this.#repeated.delete(each.labels);
      if (batch.at < (this.#ends.get(each.fingerprint)?.heardAt ?? 0)) this.#isUrgent = true;
    }
    for (const command of batch.commands) {
      if (command.kind !== 'refresh') continue;
      for (let i = 0; i < command.ends.length; i++) {
        const key = command.fingerprints[i] as string;
        const end = this.#ends.get(key);
        if (end === undefined) this.#noteRepeat(get(state.alerts, key));
        // The member that has proposed this end has heard the same push or a later push, and has checked it.
        else if (batch.at >= end.heardAt && (command.ends[i] as number) >= end.endsAt)
          this.#ends.delete(key);
      }
    }
  }

  tick(): void {
    if (this.#ends.size === 0 || this.#isWriting) return;
    const { clock, isLeading, isReady } = this.#modules;
    const nowMs = clock.monotonicMs();
    // The pause lets a new leader record its gap first. The gap decides whether a remembered end still extends its alert.
    if (!isReady()) this.#pausedUntilMs = nowMs + RETRY_MS;
    if (nowMs < this.#pausedUntilMs) return;
    const [oldest] = this.#ends.values();
    const dueAtMs = (oldest as Remembered).sinceMs + WAIT_MS[isLeading() ? 'leader' : 'follower'];
    if (this.#isUrgent || this.#isStopping || nowMs >= dueAtMs) void this.#write();
  }

  /** Remembers no further push, and begins to write. The write is over when {@link isIdle} is true. */
  stop(): void {
    this.#isStopping = true;
    this.tick();
  }

  /** Returns the remembered ends as refreshes, for the copy from which a member pages alone. */
  *refreshes(): Generator<Command> {
    const ends = [...this.#ends];
    for (let i = 0; i < ends.length; i += ENDS_AT_ONCE) {
      const commands = this.#commandsFor(ends.slice(i, i + ENDS_AT_ONCE));
      yield* commands.filter(({ kind }) => kind === 'refresh');
    }
  }

  #noteRepeat(row: Alert | undefined): void {
    if (row?.resolved !== false || this.#repeated.has(row.labels)) return;
    if (!isSignOfLife(row)) this.#repeated.add(row.labels);
  }

  async #write(): Promise<void> {
    [this.#isWriting, this.#isUrgent] = [true, false];
    // The read index covers only the pushes that have arrived until now.
    const ends = [...this.#ends];
    let isWritten = await this.#catchUp();
    for (let i = 0; isWritten && i < ends.length; i += ENDS_AT_ONCE)
      isWritten = await this.#writeSome(ends.slice(i, i + ENDS_AT_ONCE));
    if (!isWritten) this.#pausedUntilMs = this.#modules.clock.monotonicMs() + RETRY_MS;
    this.#isWriting = false;
  }

  /** Resolves to true once the state includes every commit before the call, or to false if the member cannot know. */
  async #catchUp(): Promise<boolean> {
    const { clock, isReady, readIndex, view } = this.#modules;
    const index = await readIndex();
    if (index === null) return false;
    while (view().index < index && isReady())
      await new Promise<void>((resolve) => clock.after(CATCH_UP_CHECK_MS, resolve));
    return isReady();
  }

  async #writeSome(ends: readonly (readonly [string, Remembered])[]): Promise<boolean> {
    const { clock, propose } = this.#modules;
    const results = await Promise.all([...splitIntoEntries(this.#commandsFor(ends))].map(propose));
    if (!results.every(({ ok }) => ok)) return false;
    for (const [key, written] of ends) {
      const end = this.#ends.get(key);
      if (end === undefined) continue;
      this.#ends.delete(key);
      // A push that has arrived during the write waits for the next write.
      if (end !== written) this.#ends.set(key, { ...end, sinceMs: clock.monotonicMs() });
    }
    return true;
  }

  /** Returns the commands that add to the state what it lacks of `ends`. */
  #commandsFor(ends: readonly (readonly [string, Remembered])[]): readonly Command[] {
    const { state } = this.#modules.view();
    const { at, offsetMs } = this.#modules.now();
    const commands: Command[] = [];
    let refresh: { source: string; fingerprints: string[]; ends: number[] } | undefined;
    for (const [key, end] of ends) {
      const { endsAt, heardAt, source, startsAt } = end;
      // Another push has replaced this push, and the alert may have been remembered again since.
      if (this.#ends.get(key)?.sinceMs !== end.sinceMs) continue;
      if (isNearEnd(state, endsAt, at + offsetMs)) continue;
      const row = get(state.alerts, key);
      const pushed = (): PushedAlert => ({ ...pushOf(end.row, endsAt), startsAt });
      // A resolved alert is kept for some time, so a missing row was last pushed before that time.
      const isLastPush = (row?.updatedAt ?? at - RESOLVED_KEEP_MS) < heardAt;
      if (isLastPush && row !== end.row && (row === undefined || !isRefreshOf(row, pushed()))) {
        commands.push({ kind: 'alerts', source, alerts: [pushed()] });
      } else if (row?.resolved === false && extendsLife(state, row, endsAt - offsetMs)) {
        // A later push that has moved the end back is a recovery, by a clock that is ahead.
        if (!isLastPush && row.endsAt < end.row.endsAt) continue;
        if (refresh?.source !== source) {
          refresh = { source, fingerprints: [], ends: [] };
          commands.push({ kind: 'refresh', ...refresh });
        }
        refresh.fingerprints.push(key);
        refresh.ends.push(endsAt);
      }
    }
    return commands;
  }
}

/**
 * Whether `pushed` only extends a firing alert, and the alert would outlast the next repeat without that extension. A
 * sender extends the end by the time between its repeats, so the extension tells when the next repeat comes.
 */
function isHarmlessToLose(state: State, row: Alert, pushed: PushedAlert, time: PushTime): boolean {
  if (row.resolved || row.endsByTimeout || row.isRecovering === true) return false;
  if ((row.offsetMs ?? 0) !== time.offsetMs) return false;
  const leftMs = row.endsAt - (time.at + time.offsetMs);
  const extensionMs = pushed.endsAt - row.endsAt;
  if (leftMs <= extensionMs + MARGIN_MS) return false;
  return extendsLife(state, row, pushed.endsAt - time.offsetMs) && isRefreshOf(row, pushed);
}

/** Whether the log time `endsAt` is after the alert's expiry. A gap postpones the expiry, and a refresh would undo that. */
function extendsLife(state: State, row: Alert, endsAt: number): boolean {
  return endsAt > expiryOf(state, row);
}

/** Whether the time of the alert's last push tells if its sender is silent. That time must be exact, and durable. */
function isSignOfLife({ generatorUrl, labels }: Alert): boolean {
  return isWatchdog(labels) || senderOf(generatorUrl) !== null;
}
