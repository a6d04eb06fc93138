/**
 * Folds heartbeats: their pings, their deadlines, and changes of their definitions.
 *
 * Every configured heartbeat has a row. While it is not down, it has a timer for its deadline, or a timer that asks the
 * leader to compute its next `cron` time. While it is down, its alert fires, or is deferred and has a timer to try
 * again. Only a success ping brings it back up. For speed, each ping writes rows directly.
 */

import {
  isSameCron,
  type Heartbeat,
  type Ping,
  type Schedule,
} from '#commands/input/heartbeats.ts';
import { annotationsFrom, fingerprint, labelPairs, sameLabels } from '#commands/labels.ts';
import { hasRule } from '#state/fold-rules.ts';
import { owns, shardOf } from '#state/match/ownership.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import type { Down, DownReason, HeartbeatRow, Instant } from '#state/tables/heartbeats.ts';
import { listeningTime } from '#state/time/gaps.ts';
import type { TimersName, Transaction } from '#state/transaction.ts';
import {
  DEFERRED_RETRY_MS,
  endAlert,
  fireAlert,
  replaceAlert,
  type AlertContent,
  type SourceAlert,
} from '../../alerting/life-cycle/life-cycle.ts';
import { asTemplate } from '../../alerting/life-cycle/raised-alerts.ts';
import { deadlineOf } from './deadlines.ts';
import { heartbeatsOf } from './definitions.ts';
import {
  awaitingRun,
  dueAtOf,
  excusingOutage,
  nextIntervalTime,
  nextRunAfter,
  outagesOf,
  outageText,
  withoutUnheardRuns,
} from './outages.ts';
import { withRecentPing } from './recent-pings.ts';
import { renamedHeartbeats } from './renames.ts';
import { endOfRun, openRunsAfterStart, watchedStarts } from './runs.ts';

export function heartbeatTimer(name: string): string {
  return `heartbeat:${name}`;
}

/** Folds a ping, with which a job reports a start, a success or a failure, or only logs a message. */
export function ping(tx: Transaction, command: Ping): void {
  const { heartbeat: name, signal } = command;
  const heartbeat = heartbeatsOf(tx).get(name);
  const stored = tx.get('heartbeats', name);
  if (heartbeat === undefined || stored === undefined) {
    return tx.note({ kind: 'ignored', command: 'ping', subject: name, why: 'no such heartbeat' });
  }
  const watchesOldest = hasRule(tx, 'oldestRuns');
  const isEnd = signal === 'success' || signal === 'fail';
  const end = isEnd ? endOfRun(stored, command, tx.at, watchesOldest) : null;
  const durationMs = end?.durationMs ?? null;
  tx.note({ ...command, labels: heartbeat.labels, durationMs });
  const row = hasRule(tx, 'pingDetails') ? withDetails(tx, stored, command, durationMs) : stored;
  if (signal === 'start') {
    const [started = now(tx)] = watchesOldest ? watchedStarts(row) : [];
    return store(tx, heartbeat, { ...row, started });
  }
  if (end === null) {
    // A ping to `/log` is only recorded, and moves no timer.
    if (row !== stored) tx.put('heartbeats', name, row);
    return;
  }
  const ended = {
    ...withoutAwaitedRun(row),
    ...end.runs,
    since: now(tx),
    lastPingAt: tx.at,
    // If the job pings before its scheduled `cron` time, that time is still the next one.
    cronDueAt: row.cronDueAt > tx.at ? row.cronDueAt : 0,
  };
  if (signal === 'fail') {
    return store(tx, heartbeat, markDown(tx, heartbeat, ended, 'failed', command));
  }
  const lastRun = durationMs === null ? row.lastRun : { index: tx.index, durationMs };
  const succeeded = { ...ended, lastRun };
  const startedAt = durationMs === null ? Infinity : tx.at - durationMs;
  let current: HeartbeatRow = succeeded;
  if (watchesOldest) {
    current = withoutHungRuns(tx, heartbeat, current, startedAt);
    current = withoutUnheardRuns(tx, heartbeat, current, startedAt);
  }
  store(tx, heartbeat, afterSuccess(tx, heartbeat, current));
}

/** Returns the row with the ping added to its recent pings. A start ping is also added to its open runs. */
function withDetails(
  tx: Transaction,
  row: HeartbeatRow,
  command: Ping,
  durationMs: number | null,
): HeartbeatRow {
  const { exitStatus, runId = null, signal } = command;
  const output = command.outputEnd ?? command.output;
  const newest = { index: tx.index, at: tx.at, signal, exitStatus, runId, durationMs, output };
  const recentPings = withRecentPing(row.recentPings ?? [], newest, heartbeatsOf(tx).size);
  if (signal !== 'start') return { ...row, recentPings };
  const time = hasRule(tx, 'oldestRuns') ? now(tx) : { at: tx.at };
  return { ...row, recentPings, openRuns: openRunsAfterStart(row, command, time) };
}

/** An alert about a hung run fires at least this long, or for `grace` if that is shorter. It outlasts a usual `group_wait`. */
const HUNG_RUN_ALERT_MS = 60_000;

/**
 * Gives up the overdue runs of a heartbeat that is down, if they began before `startedAt`, the start of a run that has
 * just succeeded. Such a run may have been killed, so its end may never come.
 */
function withoutHungRuns(
  tx: Transaction,
  heartbeat: Heartbeat,
  row: HeartbeatRow,
  startedAt: number,
): HeartbeatRow {
  if (row.down === null) return row;
  const isHung = (started: Instant): boolean =>
    started.at <= startedAt && deadlineOf(tx, heartbeat, { ...row, started }).at <= tx.at;
  if (row.started === null || !isHung(row.started)) return row;
  const started = watchedStarts(row).find((each) => !isHung(each)) ?? null;
  // The next run of a frequent job succeeds within seconds. If that resolved the alert, nobody would be notified.
  const recoversAt = row.down.since + Math.min(heartbeat.graceMs, HUNG_RUN_ALERT_MS);
  return { ...row, started, down: recoversAt > tx.at ? { ...row.down, recoversAt } : row.down };
}

/**
 * Handles a success ping, which normally resolves the alert. The exception is a success while the watched run
 * has exceeded `grace`: then the heartbeat is down for an overrun.
 */
function afterSuccess(tx: Transaction, heartbeat: Heartbeat, row: HeartbeatRow): HeartbeatRow {
  if (row.started !== null && deadlineOf(tx, heartbeat, row).at <= tx.at) {
    const isReported = row.down?.reason === 'overrun' && row.down.recoversAt === undefined;
    return isReported ? row : markDown(tx, heartbeat, row, 'overrun');
  }
  if ((row.down?.recoversAt ?? 0) > tx.at) return row;
  endDownAlert(tx, heartbeat, row, 'recovered');
  return { ...row, down: null };
}

/**
 * Returns the reading of a job's duration, if the ping at log index `index` was a success whose start is known.
 * Otherwise returns null. The node that proposed the ping appends this reading.
 */
export function durationReading(
  state: State,
  { heartbeat, runId, signal }: Ping,
  index: number,
): { readonly series: string; readonly value: number } | null {
  const row = get(state.heartbeats, heartbeat);
  if (signal !== 'success' || row === undefined) return null;
  // One entry can end several runs, so find the ping by its run id.
  const run =
    row.recentPings === undefined
      ? row.lastRun
      : row.recentPings.find(
          (each) =>
            each.index === index && each.runId === (runId ?? null) && each.durationMs !== null,
        );
  if (run?.index !== index || run.durationMs === null) return null;
  return { series: `${heartbeat}.duration_ms`, value: run.durationMs };
}

/**
 * Folds the `schedule` command, which records a heartbeat's next `cron` time. If a ping or a reload has made the
 * command outdated, it is ignored and the leader appends a new one.
 */
export function schedule(tx: Transaction, { after, cron, dueAt, heartbeat: name }: Schedule): void {
  const heartbeat = heartbeatsOf(tx).get(name);
  const row = tx.get('heartbeats', name);
  if (heartbeat !== undefined && row !== undefined && isSameCron(heartbeat.cron, cron)) {
    if (row.since.at === after && row.cronDueAt === 0)
      return store(tx, heartbeat, { ...row, cronDueAt: dueAt });
    const { nextRunAfter: asked, ...answered } = row;
    if (asked === after)
      return store(tx, heartbeat, checkDeadline(tx, heartbeat, answered, { after, dueAt }));
  }
  tx.note({ kind: 'ignored', command: 'schedule', subject: name, why: 'it is outdated' });
}

/**
 * Handles the heartbeat's timer that was set for `timerAt`. Does nothing if a jump of log time in the same entry has
 * moved the timer.
 */
export function heartbeatDue(tx: Transaction, name: string, timerAt: number): void {
  const heartbeat = heartbeatsOf(tx).get(name);
  const stored = tx.get('heartbeats', name);
  if (heartbeat === undefined || stored?.wakeAt !== timerAt) return;
  const row = { ...stored, wakeAt: 0 };
  if ((row.down?.recoversAt ?? Infinity) <= tx.at)
    return store(tx, heartbeat, afterSuccess(tx, heartbeat, row));
  if (row.down !== null) {
    return store(tx, heartbeat, { ...row, down: raiseDownAlert(tx, heartbeat, row.down) });
  }
  store(tx, heartbeat, checkDeadline(tx, heartbeat, row));
}

/**
 * Marks a heartbeat as down if its deadline has passed, unless an outage lets it wait for the job's next run. With
 * `cron`, the returned row first asks the leader when that run is due, and `recorded` is the leader's answer.
 */
function checkDeadline(
  tx: Transaction,
  heartbeat: Heartbeat,
  row: HeartbeatRow,
  recorded?: Pick<Schedule, 'after' | 'dueAt'>,
): HeartbeatRow {
  const { at, reason } = deadlineOf(tx, heartbeat, row);
  if (at > tx.at || row.down !== null) return row;
  const outage = excusingOutage(tx, heartbeat, row);
  if (outage === undefined) return markDown(tx, heartbeat, row, reason);
  const after = nextRunAfter(heartbeat, row, outage);
  if (heartbeat.cron !== null && recorded?.after !== after) return { ...row, nextRunAfter: after };
  const dueAt = recorded?.dueAt ?? nextIntervalTime(heartbeat, row, after);
  return awaitingRun(row, outage, dueAt, at) ?? markDown(tx, heartbeat, row, reason);
}

function withoutAwaitedRun(row: HeartbeatRow): HeartbeatRow {
  if (row.awaitedRun === undefined && row.nextRunAfter === undefined) return row;
  const { awaitedRun: _awaitedRun, nextRunAfter: _nextRunAfter, ...rest } = row;
  return rest;
}

/** Returns the row without the due times that an edit of the heartbeat's schedule has made wrong. */
function rescheduled(last: Heartbeat, heartbeat: Heartbeat, row: HeartbeatRow): HeartbeatRow {
  if (isSameCron(last.cron, heartbeat.cron) && last.intervalMs === heartbeat.intervalMs) return row;
  return withoutAwaitedRun(row.cronDueAt === 0 ? row : { ...row, cronDueAt: 0 });
}

/**
 * Creates the rows of new heartbeats, and updates the timers and alerts of existing ones. Call this after a
 * configuration was applied and the alerts were regrouped. `before` has the heartbeats of the previous configuration.
 */
export function* reloadHeartbeats(
  tx: Transaction,
  before: ReadonlyMap<string, Heartbeat>,
  all = heartbeatsOf(tx),
): Interruptible<void> {
  for (const [name, heartbeat] of all) {
    yield* tx.yieldWithTimers('foldTimers');
    // A renamed heartbeat already has a row, although its name is not in `before`.
    const last = before.get(name) ?? heartbeat;
    const row = tx.get('heartbeats', name);
    if (row === undefined) {
      store(tx, heartbeat, newRow(tx));
      continue;
    }
    const down = row.down === null ? null : raiseDownAlert(tx, heartbeat, row.down);
    store(tx, heartbeat, rescheduled(last, heartbeat, down === row.down ? row : { ...row, down }));
  }
}

/**
 * Removes the heartbeats that a new configuration no longer has, and ends or replaces the alerts whose labels it
 * changes. Call this before {@link reloadHeartbeats}. For a change through the API, `before` and `after` contain only
 * the changed names.
 */
export function* endHeartbeats(
  tx: Transaction,
  before: ReadonlyMap<string, Heartbeat>,
  after = heartbeatsOf(tx),
): Interruptible<void> {
  const hasSuccessors = hasRule(tx, 'successors');
  const renamed = hasSuccessors ? yield* renamedHeartbeats(before, after) : null;
  for (const [name, last] of before) {
    yield* tx.yieldWithTimers('foldTimers');
    const heartbeat = after.get(name) ?? renamed?.get(name);
    if (heartbeat !== undefined && sameLabels(heartbeat.labels, last.labels)) continue;
    const row = tx.get('heartbeats', name);
    if (row === undefined) continue;
    if (heartbeat === undefined) removeHeartbeat(tx, last, row, 'check changed');
    else if (hasSuccessors) passToSuccessor(tx, last, heartbeat, row);
    else endDownAlert(tx, last, row, 'check changed');
  }
}

/**
 * Handles an edit that changes a heartbeat's labels, and perhaps its name. The heartbeat keeps its status, and its
 * alert is replaced by a successor with the new labels.
 */
function passToSuccessor(
  tx: Transaction,
  last: Heartbeat,
  heartbeat: Heartbeat,
  row: HeartbeatRow,
): void {
  let { down } = row;
  if (down?.isDeferred === false) {
    const startsAt = tx.get('alerts', fingerprint(last.labels))?.startsAt;
    down = raiseDownAlert(tx, heartbeat, down, { continues: alertOf(last), startsAt });
    replaceAlert(tx, alertOf(last), [fingerprint(heartbeat.labels)]);
  } else {
    endDownAlert(tx, last, row, 'check changed');
  }
  removeRow(tx, last.name, row);
  store(tx, heartbeat, { ...rescheduled(last, heartbeat, row), down, wakeAt: 0, scheduleAt: 0 });
}

export function removeHeartbeat(
  tx: Transaction,
  heartbeat: Heartbeat,
  row: HeartbeatRow,
  cause: 'check changed' | 'released',
): void {
  endDownAlert(tx, heartbeat, row, cause);
  removeRow(tx, heartbeat.name, row);
}

function removeRow(tx: Transaction, name: string, row: HeartbeatRow): void {
  moveTimer(tx, 'foldTimers', heartbeatTimer(name), row.wakeAt, 0);
  moveTimer(tx, 'scheduleTimers', name, row.scheduleAt, 0);
  tx.remove('heartbeats', name);
}

/**
 * Whether this cluster raises an alert if the heartbeat gets no ping. A job pings only one shard. So before the first
 * ping, only the shard that owns the heartbeat's name expects it.
 */
export function expectsPings(
  state: Pick<State, 'config'>,
  name: string,
  lastPingAt: number,
): boolean {
  return lastPingAt !== 0 || owns(shardOf(state), name);
}

/**
 * Shifts the times of all heartbeats after log time has jumped forward. Recorded `cron` times are cleared, because they
 * were computed with the old clock.
 */
export function* postponeHeartbeats(tx: Transaction, jumpMs: number): Interruptible<void> {
  const moved = (instant: Instant): Instant => ({ ...instant, at: instant.at + jumpMs });
  for (const [name, heartbeat] of heartbeatsOf(tx)) {
    yield* tx.yieldWithTimers('foldTimers');
    const row = tx.get('heartbeats', name);
    if (row === undefined) continue;
    const since = moved(row.since);
    const started = row.started === null ? null : moved(row.started);
    const openRuns = row.openRuns?.map((run) => ({ ...run, at: run.at + jumpMs }));
    const times = { since, started, ...(openRuns && { openRuns }), cronDueAt: 0 };
    store(tx, heartbeat, { ...withoutAwaitedRun(row), ...times });
  }
}

function now(tx: Transaction): Instant {
  return { at: tx.at, listenedAt: listeningTime(tx.facts, tx.at) };
}

function newRow(tx: Transaction): HeartbeatRow {
  const unset = { lastPingAt: 0, cronDueAt: 0, wakeAt: 0, scheduleAt: 0 };
  return { since: now(tx), started: null, lastRun: null, down: null, ...unset };
}

/** Returns the row marked as down, and fires the heartbeat's alert. */
function markDown(
  tx: Transaction,
  heartbeat: Heartbeat,
  row: HeartbeatRow,
  reason: DownReason,
  { output, outputEnd }: Pick<Ping, 'output' | 'outputEnd'> = { output: '' },
): HeartbeatRow {
  const { graceMs, labels, name } = heartbeat;
  if (reason !== 'failed') {
    const dueAt = reason === 'late' ? dueAtOf(heartbeat, row) : (row.started?.at ?? 0);
    const { lastPingAt } = row;
    tx.note({ kind: 'overdue', heartbeat: name, labels, reason, dueAt, graceMs, lastPingAt });
  }
  const { isDeferred = false, since = tx.at } = row.down ?? {};
  const outages = reason === 'failed' ? [] : outagesOf(tx, heartbeat, row);
  const outageMs = outages.reduce((sum, { from, until }) => sum + until - from, 0);
  const details = {
    ...(outputEnd !== undefined && { outputEnd }),
    ...(outageMs > 0 && { outageMs }),
  };
  const down = { since, isDeferred, reason, output, ...details };
  return { ...row, down: raiseDownAlert(tx, heartbeat, down) };
}

/**
 * Fires the alert of a heartbeat that is down, or updates its annotations. Returns `down` with `isDeferred` updated.
 */
function raiseDownAlert(
  tx: Transaction,
  heartbeat: Heartbeat,
  down: Down,
  edit?: Pick<AlertContent, 'continues' | 'startsAt'>,
): Down {
  const pairs = [...labelPairs(heartbeat.annotations), ['reason', down.reason] as const];
  if (down.output !== '') pairs.push(['output', asTemplate(down.output)]);
  const addUnlessDefined = (name: string, text: string): void => {
    if (!pairs.some(([defined]) => defined === name)) pairs.push([name, text]);
  };
  if (down.outputEnd !== undefined) addUnlessDefined('output_end', asTemplate(down.outputEnd));
  if (down.outageMs !== undefined) addUnlessDefined('tocsin_outage', outageText(down.outageMs));
  const content = { annotations: annotationsFrom(pairs), value: 1, ...edit };
  const before = down.isDeferred ? 'deferred' : 'pending';
  const isDeferred = fireAlert(tx, alertOf(heartbeat), before, content) === 'deferred';
  return isDeferred === down.isDeferred ? down : { ...down, isDeferred };
}

function alertOf({ labels, name }: Heartbeat): SourceAlert {
  return { kind: 'heartbeat', check: name, labels };
}

function endDownAlert(
  tx: Transaction,
  heartbeat: Heartbeat,
  { down }: HeartbeatRow,
  cause: 'recovered' | 'check changed' | 'released',
): void {
  if (down !== null)
    endAlert(tx, alertOf(heartbeat), down.isDeferred ? 'deferred' : 'firing', cause);
}

/** Stores a heartbeat's row and updates its timers. Writes nothing if neither has changed. */
function store(tx: Transaction, heartbeat: Heartbeat, row: HeartbeatRow): void {
  const { cron, name } = heartbeat;
  const wakeAt = wakeTimeOf(tx, heartbeat, row);
  const needsCronTime = cron !== null && (row.cronDueAt === 0 || row.nextRunAfter !== undefined);
  const scheduleAt = needsCronTime ? row.scheduleAt || tx.at : 0;
  const hasSameTimers = wakeAt === row.wakeAt && scheduleAt === row.scheduleAt;
  if (hasSameTimers && row === tx.get('heartbeats', name)) return;
  moveTimer(tx, 'foldTimers', heartbeatTimer(name), row.wakeAt, wakeAt);
  moveTimer(tx, 'scheduleTimers', name, row.scheduleAt, scheduleAt);
  tx.put('heartbeats', name, { ...row, wakeAt, scheduleAt });
}

function wakeTimeOf(tx: Transaction, heartbeat: Heartbeat, row: HeartbeatRow): number {
  if (row.down !== null)
    return row.down.isDeferred ? tx.at + DEFERRED_RETRY_MS : (row.down.recoversAt ?? 0);
  if (row.nextRunAfter !== undefined || !expectsPings(tx, heartbeat.name, row.lastPingAt)) return 0;
  const { at } = deadlineOf(tx, heartbeat, row);
  return at === Infinity ? 0 : Math.max(at, tx.at);
}

/** Moves a timer from one time to another. A time of 0 means that there is no timer. */
function moveTimer(
  tx: Transaction,
  timers: TimersName,
  key: string,
  from: number,
  to: number,
): void {
  if (from === to) return;
  if (from !== 0) tx.clearTimer(timers, key, from);
  if (to !== 0) tx.setTimer(timers, key, to);
}
