/**
 * The projection of heartbeats: pings, deadlines and reloads.
 *
 * Promise: each heartbeat of the configuration has a row. One that is not down has a timer for its deadline, or for the
 * leader to record its time of cron. One that is down has a firing alert, or a timer to try it again; only a success ends that.
 */

import { isSameCron, type Heartbeat, type Ping, type Schedule } from '../../commands/heartbeats.ts';
import { annotationsFrom, fingerprint, labelPairs, sameLabels } from '../../commands/labels.ts';
import {
  DEFERRED_RETRY_MS,
  endAlert,
  fireAlert,
  replaceAlert,
  type Content,
  type SourceAlert,
} from '../life-cycle/life-cycle.ts';
import { hasRule } from '../rules.ts';
import { listeningTime } from '../time/gaps.ts';
import { owns, shardOf } from '../match/ownership.ts';
import type { State } from '../state.ts';
import type { Steps } from '../store/steps.ts';
import { get } from '../store/table.ts';
import type { Down, DownReason, HeartbeatRow, Instant } from '../tables/heartbeats.ts';
import type { TimersName, Transaction } from '../transaction.ts';
import { deadlineOf, dueAtOf } from './deadlines.ts';
import { heartbeatsOf } from './definitions.ts';
import { withRecentPing } from './recent-pings.ts';
import { renamedHeartbeats } from './renames.ts';
import { endOfRun, openRunsAfterStart } from './runs.ts';

export function heartbeatTimer(name: string): string {
  return `heartbeat:${name}`;
}

export function ping(tx: Transaction, command: Ping): void {
  const { heartbeat: name, signal } = command;
  const [heartbeat, stored] = [heartbeatsOf(tx).get(name), tx.get('heartbeats', name)];
  if (heartbeat === undefined || stored === undefined) {
    return tx.note({ kind: 'ignored', command: 'ping', subject: name, why: 'no such heartbeat' });
  }
  const end = signal === 'success' || signal === 'fail' ? endOfRun(stored, command, tx.at) : null;
  const durationMs = end?.durationMs ?? null;
  tx.note({ ...command, labels: heartbeat.labels, durationMs });
  const row = hasRule(tx, 'pingDetails') ? withDetails(tx, stored, command, durationMs) : stored;
  if (signal === 'start') return store(tx, heartbeat, { ...row, started: now(tx) });
  if (end === null) {
    // A ping to `/log` moves no timer.
    if (row !== stored) tx.put('heartbeats', name, row);
    return;
  }
  const ended = {
    ...row,
    ...end.runs,
    since: now(tx),
    lastPingAt: tx.at,
    // Until a time of cron has come, it stays the next one.
    cronDueAt: row.cronDueAt > tx.at ? row.cronDueAt : 0,
  };
  if (signal === 'fail') {
    return store(tx, heartbeat, wentDown(tx, heartbeat, ended, 'failed', command));
  }
  const lastRun = durationMs === null ? row.lastRun : { index: tx.index, durationMs };
  store(tx, heartbeat, afterSuccess(tx, heartbeat, { ...ended, lastRun }));
}

/** The row with a ping among its recent pings, and with a start among its open runs. */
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
  return { ...row, recentPings, openRuns: openRunsAfterStart(row, command, tx.at) };
}

/** A success ends the alert, unless it comes from an earlier run while the newest run has used up its grace. */
function afterSuccess(tx: Transaction, heartbeat: Heartbeat, row: HeartbeatRow): HeartbeatRow {
  if (row.started !== null && deadlineOf(tx.facts, heartbeat, row).at <= tx.at) {
    return row.down?.reason === 'overrun' ? row : wentDown(tx, heartbeat, row, 'overrun');
  }
  endDown(tx, heartbeat, row, 'recovered');
  return { ...row, down: null };
}

/** The reading that follows the ping at `index` if that was a success after a start. Its sender appends it. */
export function durationReading(
  state: State,
  { heartbeat, runId, signal }: Ping,
  index: number,
): { readonly series: string; readonly value: number } | null {
  const row = get(state.heartbeats, heartbeat);
  if (signal !== 'success' || row === undefined) return null;
  // One entry can have the ends of several runs.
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

/** Folds a time of cron. A ping or a reload may have overtaken it; then the leader appends another. */
export function schedule(tx: Transaction, { after, cron, dueAt, heartbeat: name }: Schedule): void {
  const [heartbeat, row] = [heartbeatsOf(tx).get(name), tx.get('heartbeats', name)];
  if (heartbeat !== undefined && row?.since.at === after && isSameCron(heartbeat.cron, cron)) {
    if (row.cronDueAt === 0) return store(tx, heartbeat, { ...row, cronDueAt: dueAt });
  }
  tx.note({ kind: 'ignored', command: 'schedule', subject: name, why: 'it is outdated' });
}

/** Called when its timer for `timerAt` fires. A step of log time in the same entry may have moved it. */
export function heartbeatDue(tx: Transaction, name: string, timerAt: number): void {
  const [heartbeat, stored] = [heartbeatsOf(tx).get(name), tx.get('heartbeats', name)];
  if (heartbeat === undefined || stored?.wakeAt !== timerAt) return;
  const row = { ...stored, wakeAt: 0 };
  if (row.down !== null) {
    return store(tx, heartbeat, { ...row, down: raised(tx, heartbeat, row.down) });
  }
  const { at, reason } = deadlineOf(tx.facts, heartbeat, row);
  store(tx, heartbeat, at <= tx.at ? wentDown(tx, heartbeat, row, reason) : row);
}

/** Called when a configuration was applied and the alerts have their new groups; `before` are the heartbeats until then. */
export function* reloadHeartbeats(
  tx: Transaction,
  before: ReadonlyMap<string, Heartbeat>,
  all = heartbeatsOf(tx),
): Steps<void> {
  for (const [name, heartbeat] of all) {
    yield* tx.pauseAmong('foldTimers');
    // A renamed heartbeat has a row, and was not there before.
    const [last, row] = [before.get(name) ?? heartbeat, tx.get('heartbeats', name)];
    if (row === undefined) {
      store(tx, heartbeat, newRow(tx));
      continue;
    }
    const down = row.down === null ? null : raised(tx, heartbeat, row.down);
    const cronDueAt = isSameCron(last.cron, heartbeat.cron) ? row.cronDueAt : 0;
    const isSame = down === row.down && cronDueAt === row.cronDueAt;
    store(tx, heartbeat, isSame ? row : { ...row, down, cronDueAt });
  }
}

/**
 * Called first when a configuration was applied: ends the heartbeats that it lacks, and the alerts whose labels it changes.
 * `after` are the heartbeats from now on; for a change through the API, both maps have only the names that it changes.
 */
export function* endHeartbeats(
  tx: Transaction,
  before: ReadonlyMap<string, Heartbeat>,
  after = heartbeatsOf(tx),
): Steps<void> {
  const hasSuccessors = hasRule(tx, 'successors');
  const renamed = hasSuccessors ? yield* renamedHeartbeats(before, after) : null;
  for (const [name, last] of before) {
    yield* tx.pauseAmong('foldTimers');
    const heartbeat = after.get(name) ?? renamed?.get(name);
    if (heartbeat !== undefined && sameLabels(heartbeat.labels, last.labels)) continue;
    const row = tx.get('heartbeats', name);
    if (row === undefined) continue;
    if (heartbeat === undefined) removeHeartbeat(tx, last, row, 'check changed');
    else if (hasSuccessors) passOn(tx, last, heartbeat, row);
    else endDown(tx, last, row, 'check changed');
  }
}

/** An edit has given a heartbeat other labels, perhaps with another name. Its row stays, and a successor replaces its alert. */
function passOn(tx: Transaction, last: Heartbeat, heartbeat: Heartbeat, row: HeartbeatRow): void {
  let { down } = row;
  if (down?.isDeferred === false) {
    const startsAt = tx.get('alerts', fingerprint(last.labels))?.startsAt;
    down = raised(tx, heartbeat, down, { continues: alertOf(last), startsAt });
    replaceAlert(tx, alertOf(last), [fingerprint(heartbeat.labels)]);
  } else {
    endDown(tx, last, row, 'check changed');
  }
  removeRow(tx, last.name, row);
  const cronDueAt = isSameCron(last.cron, heartbeat.cron) ? row.cronDueAt : 0;
  store(tx, heartbeat, { ...row, down, cronDueAt, wakeAt: 0, scheduleAt: 0 });
}

export function removeHeartbeat(
  tx: Transaction,
  heartbeat: Heartbeat,
  row: HeartbeatRow,
  cause: 'check changed' | 'released',
): void {
  endDown(tx, heartbeat, row, cause);
  removeRow(tx, heartbeat.name, row);
}

function removeRow(tx: Transaction, name: string, row: HeartbeatRow): void {
  moveTimer(tx, 'foldTimers', heartbeatTimer(name), row.wakeAt, 0);
  moveTimer(tx, 'scheduleTimers', name, row.scheduleAt, 0);
  tx.remove('heartbeats', name);
}

/** A job pings one shard, so only the owner of its name misses a first ping. */
export function expectsPings(
  state: Pick<State, 'config'>,
  name: string,
  lastPingAt: number,
): boolean {
  return lastPingAt !== 0 || owns(shardOf(state), name);
}

/** Called when log time was set forward. The recorded times of cron were by the clock before that. */
export function* postponeHeartbeats(tx: Transaction, stepMs: number): Steps<void> {
  const moved = (instant: Instant): Instant => ({ ...instant, at: instant.at + stepMs });
  for (const [name, heartbeat] of heartbeatsOf(tx)) {
    yield* tx.pauseAmong('foldTimers');
    const row = tx.get('heartbeats', name);
    if (row === undefined) continue;
    const [since, started] = [moved(row.since), row.started === null ? null : moved(row.started)];
    const openRuns = row.openRuns?.map((run) => ({ ...run, at: run.at + stepMs }));
    store(tx, heartbeat, { ...row, since, started, ...(openRuns && { openRuns }), cronDueAt: 0 });
  }
}

function now(tx: Transaction): Instant {
  return { at: tx.at, listenedAt: listeningTime(tx.facts, tx.at) };
}

function newRow(tx: Transaction): HeartbeatRow {
  const unset = { lastPingAt: 0, cronDueAt: 0, wakeAt: 0, scheduleAt: 0 };
  return { since: now(tx), started: null, lastRun: null, down: null, ...unset };
}

function wentDown(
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
  const down = { since, isDeferred, reason, output, ...(outputEnd !== undefined && { outputEnd }) };
  return { ...row, down: raised(tx, heartbeat, down) };
}

/** Fires the alert or updates its annotations. */
function raised(
  tx: Transaction,
  heartbeat: Heartbeat,
  down: Down,
  edit?: Pick<Content, 'continues' | 'startsAt'>,
): Down {
  const pairs = [...labelPairs(heartbeat.annotations), ['reason', down.reason] as const];
  if (down.output !== '') pairs.push(['output', asTemplate(down.output)]);
  // The heartbeat may have an annotation of its own with this name.
  if (down.outputEnd !== undefined && !pairs.some(([name]) => name === 'output_end')) {
    pairs.push(['output_end', asTemplate(down.outputEnd)]);
  }
  const content = { annotations: annotationsFrom(pairs), value: 1, ...edit };
  const before = down.isDeferred ? 'deferred' : 'pending';
  const isDeferred = fireAlert(tx, alertOf(heartbeat), before, content) === 'deferred';
  return isDeferred === down.isDeferred ? down : { ...down, isDeferred };
}

function alertOf({ labels, name }: Heartbeat): SourceAlert {
  return { kind: 'heartbeat', check: name, labels };
}

/** The template that prints exactly this text: all annotations of the alert are rendered, and a job's output must not run. */
export function asTemplate(text: string): string {
  return text.replaceAll('{{', '{{"{{"}}');
}

function endDown(
  tx: Transaction,
  heartbeat: Heartbeat,
  { down }: HeartbeatRow,
  cause: 'recovered' | 'check changed' | 'released',
): void {
  if (down !== null)
    endAlert(tx, alertOf(heartbeat), down.isDeferred ? 'deferred' : 'firing', cause);
}

/** Writes a row with its timers, if either has changed. */
function store(tx: Transaction, heartbeat: Heartbeat, row: HeartbeatRow): void {
  const { cron, name } = heartbeat;
  const wakeAt = wakeTimeOf(tx, heartbeat, row);
  const scheduleAt = cron !== null && row.cronDueAt === 0 ? row.scheduleAt || tx.at : 0;
  const hasSameTimers = wakeAt === row.wakeAt && scheduleAt === row.scheduleAt;
  if (hasSameTimers && row === tx.get('heartbeats', name)) return;
  moveTimer(tx, 'foldTimers', heartbeatTimer(name), row.wakeAt, wakeAt);
  moveTimer(tx, 'scheduleTimers', name, row.scheduleAt, scheduleAt);
  tx.put('heartbeats', name, { ...row, wakeAt, scheduleAt });
}

function wakeTimeOf(tx: Transaction, heartbeat: Heartbeat, row: HeartbeatRow): number {
  if (row.down !== null) return row.down.isDeferred ? tx.at + DEFERRED_RETRY_MS : 0;
  if (!expectsPings(tx, heartbeat.name, row.lastPingAt)) return 0;
  const { at } = deadlineOf(tx.facts, heartbeat, row);
  return at === Infinity ? 0 : Math.max(at, tx.at);
}

/** 0 is no timer. */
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
