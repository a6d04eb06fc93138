/**
 * Decides which alerts a member hands over to the cluster after it was alone, and turns them into input. Each command can only
 * begin an alert that the cluster lacks, or pause an escalation for a few minutes. None can resolve an alert.
 */

import { actorOf } from '#commands/actor.ts';
import type { Command } from '#commands/command.ts';
import type { Ping } from '#commands/input/heartbeats.ts';
import { NO_TIME, timesField } from '#commands/input/observe.ts';
import { fingerprint, sameLabels } from '#commands/labels.ts';
import { PAUSE_AUTHOR } from '#commands/on-call/acks.ts';
import { RESOLVED_KEEP_MS } from '#fold/alerting/alerts/alerts.ts';
import { valueOfBreach } from '#fold/alerting/alerts/values.ts';
import { isOccurrenceBefore } from '#fold/alerting/on-call/acks.ts';
import { escalatingRoutesOf } from '#fold/alerting/on-call/directory.ts';
import { hasFired } from '#fold/sources/conditions/levels.ts';
import { heartbeatsOf } from '#fold/sources/heartbeats/definitions.ts';
import { readTimeOf } from '#fold/sources/series/read-times.ts';
import { listenedMs } from '#fold/sources/troubles/heard-sources.ts';
import { hasRule } from '#state/fold-rules.ts';
import { alertLabels, checksOf, inBreach } from '#state/match/checks.ts';
import type { Alert, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { rowAt } from '#state/store/paged-table.ts';
import { entries, get } from '#state/store/table.ts';
import type { OpenAlert } from '#state/tables/intakes.ts';
import { gapsBetween, listeningTime } from '#state/time/gaps.ts';
import { inhibitionRulesOf } from '../suppressors/inhibition-rules.ts';
import { carriedTrigger } from './intakes.ts';
import { carriedAlert, mayBeForgotten, type Carried, type MergeStates } from './rows.ts';

/** A push that ends sooner than this is handed over without its end, because a near end counts as a resolution. */
const LIFE_MS_MIN = 60_000;

/** For this long after an outage, the cluster may still fold readings that members had queued before the outage. */
const QUEUED_MS = 60_000;

/** An alert that has ended in the copy is acknowledged for this long. By then, its source has repeated the end, or the alert has expired. */
const ENDED_ACK_MS = 300_000;

/** What the member has heard while it was alone. */
export interface HeardInput {
  /** The log time at which the copy began. */
  readonly since: number;
  /** The index of the member's last entry before the copy began. */
  readonly index: number;
  /** The fingerprints of the alerts that fired before the copy began, and whose source has reported an end to the copy. */
  readonly ended: ReadonlySet<string>;
  /** The log time of the last push of each firing alert, by fingerprint. */
  readonly pushedAt: ReadonlyMap<string, number>;
  /** The last ping that reported a failure, by the name of its heartbeat. */
  readonly failures: ReadonlyMap<string, Ping>;
  /** Whether the copy has had a reading of this series that the log will not get. */
  readonly hasReading: (series: number) => boolean;
}

interface Reading {
  readonly series: string;
  readonly value: number;
  /** The sender's time, or `NO_TIME`. */
  readonly time: number;
}

/** The input that has made an alert fire or end in the copy. `at` is the log time until which that input is known to be true. */
export type Heard = { readonly at: number } & (
  | { readonly pushed: Alert }
  | { readonly open: readonly [key: string, row: OpenAlert]; readonly intakes: State['intakes'] }
  | { readonly reading: Reading }
  | { readonly failure: Ping }
  // The occurrence that has ended began before this log index.
  | { readonly endedBefore: number }
);

/**
 * Returns what a member hands over, by fingerprint. The alerts that can inhibit other alerts come first, because the cluster
 * pages an old alert without its group's wait.
 */
export function* heardAlerts(copy: State, input: HeardInput): Interruptible<Map<string, Heard>> {
  const first = new Map<string, Heard>();
  if (copy.config === null) return first;
  for (const key of input.ended) {
    yield;
    if (get(copy.alerts, key)?.resolved !== false)
      first.set(key, { at: input.since, endedBefore: input.index + 1 });
  }
  const { sources } = yield* inhibitionRulesOf(copy.config.command.config, copy.reducers.version);
  const firing = yield* firingAlerts(copy, input);
  for (const [key, heard] of firing) {
    const labels = get(copy.alerts, key)?.labels ?? [];
    yield* sources.lookInto(labels);
    if (sources.matching(labels).length > 0) first.set(key, heard);
    yield;
  }
  return new Map([...first, ...firing]);
}

/** Returns the input behind each alert that fires in a copy because of what the member has heard, by fingerprint. */
function* firingAlerts(copy: State, input: HeardInput): Interruptible<Map<string, Heard>> {
  const found = new Map<string, Heard>();
  for (const [key, alert] of entries(copy.alerts)) {
    yield;
    if (alert.resolved || alert.isRecovering === true) continue;
    const at = input.pushedAt.get(key);
    const heard =
      alert.origin === null
        ? at !== undefined && { at, pushed: alert }
        : breachOf(copy, alert, input);
    if (heard) found.set(key, heard);
  }
  for (const open of entries(copy.intakeAlerts)) {
    yield;
    const { labels, triggeredAt: at } = open[1];
    if (at >= input.since) found.set(fingerprint(labels), { at, open, intakes: copy.intakes });
  }
  for (const [name, failure] of input.failures) {
    yield;
    const heartbeat = heartbeatsOf(copy).get(name);
    const row = get(copy.heartbeats, name);
    if (heartbeat !== undefined && row?.down?.reason === 'failed')
      found.set(fingerprint(heartbeat.labels), { at: row.lastPingAt, failure });
  }
  return found;
}

/** Returns one reading that begins the breach of a plain check's alert. Returns null for any other alert. */
function breachOf(
  copy: State,
  { labels, origin, startsAt }: Alert,
  input: HeardInput,
): Heard | null {
  if (origin === null || origin.kind !== undefined || !input.hasReading(origin.series)) return null;
  const id = origin.series;
  const series = rowAt(copy.series, id) ?? '';
  for (const breach of rowAt(copy.breaches, id) ?? []) {
    const check = checksOf(copy.config, copy.facts).byId.get(breach.checkId)?.check;
    if (check === undefined || !sameLabels(alertLabels(check, series), labels)) continue;
    // The newest value may be short of `recover`, and then it would begin no breach.
    const value = [valueOfBreach(copy, breach, rowAt(copy.values, id)), breach.value].find((each) =>
      inBreach(check.condition, each, false),
    );
    const time = rowAt(copy.newestPoints, id)?.time ?? NO_TIME;
    return value === undefined
      ? null
      : { at: Math.max(startsAt, time), reading: { series, value, time } };
  }
  return null;
}

export interface Present extends Pick<MergeStates, 'now' | 'present'> {
  /** Returns the id of a series in the present state, or -1. */
  readonly seriesId: (name: string) => number;
}

/** Returns the command that hands an alert over, or the reason why that is not done. */
export function handedOver(
  key: string,
  heard: Heard,
  at: Present,
  source: string,
): Carried<Command> {
  const { now, present } = at;
  const states = { now, present, old: present, oldAt: heard.at, isRelated: true, isOfCopy: true };
  if ('pushed' in heard) {
    const { endsAt, endsByTimeout } = heard.pushed;
    const alert = carriedAlert([key, { ...heard.pushed, endsAt: Infinity }], states);
    if (typeof alert === 'string' || 'kind' in alert) return alert;
    // The copy keeps an unanswered alert beyond its end, and gives it the end 0.
    if (endsAt !== 0 && endsAt <= now) return 'known';
    const keepsEnd = !endsByTimeout && endsAt >= now + LIFE_MS_MIN;
    return { kind: 'alerts', source, alerts: [{ ...alert, endsAt: keepsEnd ? endsAt : 0 }] };
  }
  if ('open' in heard) {
    const old = { ...present, intakes: heard.intakes };
    return carriedTrigger(heard.open, { ...states, old }, present);
  }
  if ('endedBefore' in heard) return pauseOf(key, heard, at, source);
  if ('failure' in heard) {
    const row = get(present.heartbeats, heard.failure.heartbeat);
    return row?.down === null && row.lastPingAt < heard.at ? heard.failure : 'known';
  }
  const known = get(present.alerts, key);
  if (known !== undefined && (!known.resolved || known.endsAt >= heard.at)) return 'known';
  const { series, time, value } = heard.reading;
  if (mayBeForgotten(heard.at, RESOLVED_KEEP_MS, states)) return 'stale';
  const id = at.seriesId(series);
  if (id >= 0 && (hasReadSince(at, id, heard.at) || mayResolve(present, id, value))) return 'stale';
  // The reading has the name of its series, because the copy may have given the series an id of its own.
  const columns = { ids: Int32Array.of(-1), values: Float64Array.of(value), ...timesField([time]) };
  return { kind: 'observe', source, names: [series], ...columns };
}

/**
 * Returns the acknowledgement that keeps overdue steps and calls from waking people for a problem that is probably over. The
 * member cannot resolve the alert, because another member that was alone may have heard that the problem has returned.
 */
function pauseOf(
  key: string,
  { at, endedBefore: before }: Extract<Heard, { endedBefore: number }>,
  { now, present }: Present,
  source: string,
): Carried<Command> {
  const alert = get(present.alerts, key);
  if (!isOccurrenceBefore(alert, before) || get(present.acks, key) !== undefined) return 'known';
  if (!hasRule(present, 'lonePages') || escalatingRoutesOf(present, alert).length === 0)
    return 'known';
  // A majority that has worked elsewhere knows better.
  if (gapsBetween(present.facts, at, at + 1) === 0) return 'known';
  if (listenedMs(present.facts, at, now) > QUEUED_MS) return 'known';
  const comment =
    'This problem was reported as over while the cluster had no majority. If it still fires in 5 minutes, paging goes on.';
  const terms = { author: PAUSE_AUTHOR, comment, durationMs: ENDED_ACK_MS };
  return { kind: 'ack', alerts: [key], ...terms, before, actor: actorOf('node', source) };
}

/** Whether a majority that worked elsewhere has had a later reading of the series. That reading has begun no breach. */
function hasReadSince({ now, present }: Present, id: number, since: number): boolean {
  const ms = listenedMs(present.facts, since, now);
  return ms > QUEUED_MS && readTimeOf(present, id) > listeningTime(present.facts, now) - ms;
}

/** Whether a reading could end a breach that another check has on the same series. */
function mayResolve(state: State, id: number, value: number): boolean {
  const { byId } = checksOf(state.config, state.facts);
  const endsBreach = rowAt(state.breaches, id)?.some(({ checkId }) => {
    const condition = byId.get(checkId)?.check.condition;
    return condition !== undefined && !inBreach(condition, value, true);
  });
  const feedsAlert = rowAt(state.tracks, id)?.some(({ instance }) => {
    if (typeof instance !== 'string') return instance.alerts.some(hasFired);
    const row = get(state.instances, instance);
    // A row that other instances share does not have their alerts.
    return row !== undefined && (row.instances.length > 0 || row.alerts.some(hasFired));
  });
  return endsBreach === true || feedsAlert === true;
}
