/**
 * Alerts that are pending or deferred, by their labels, whatever raises them.
 *
 * Promise: the tools that read the past learn of such alerts only here, so a new source is added once.
 */

import { fingerprint, labelValue, sameLabels, type Labels } from '../../../commands/labels.ts';
import { expressionCheckKey } from '../../../projections/conditions/compiled-checks.ts';
import { firesAtOf } from '../../../projections/conditions/levels.ts';
import { instanceKey } from '../../../projections/conditions/named-instances.ts';
import { pendingLevels } from '../../../projections/conditions/views.ts';
import { heartbeatsOf } from '../../../projections/heartbeats/definitions.ts';
import { alertLabels, checkKey } from '../../../projections/match/checks.ts';
import { waitingSet, waitingSets, type WaitingSet } from '../../../projections/prometheus/views.ts';
import { firesAt, gapsSince } from '../../../projections/series/gaps.ts';
import type { Breach, State } from '../../../projections/state.ts';
import { rowAt } from '../../../projections/store/pages.ts';
import { get } from '../../../projections/store/table.ts';
import type { Instance, LevelAlert } from '../../../projections/tables/conditions.ts';
import { breachOf, isDeferred } from '../../../projections/tables/series.ts';
import type { PendingChanged, Transition } from '../../../projections/transitions.ts';
import { waitingBreaches } from '../../../projections/views.ts';
import type { Check } from '../../../commands/config.ts';
import type { ExpressionCheck } from '../../../commands/expression-checks.ts';
import type { WaitsFor } from '../../api/stories.ts';
import { checkOfAlert, isPlain } from '../../../projections/conditions/check-of-alert.ts';

/** A state, and the names of its series. */
export interface StateView {
  readonly state: State;
  /** The id of a series, or -1. */
  seriesId(name: string): number;
}

/** Times are log times. */
export interface WaitingAlert {
  /** The name of what raises it. */
  readonly check: string;
  readonly labels: Labels;
  readonly since: number;
  readonly value: number | null;
  /** When it fires if the breach lasts; null while it is deferred, or if that depends on further readings. */
  readonly firesAt: number | null;
  /** Absent if it waits for `for` alone. */
  readonly waitsFor?: WaitsFor | undefined;
  /** Null unless it waits for capacity. */
  readonly deferredAt: number | null;
  /** The gaps while it was pending, which do not count towards `for`. */
  readonly gapsMs: number;
}

/** The transitions of plain checks in the form of all others; null for one that is not about a waiting alert. */
export function pendingChangeOf(fact: Transition): PendingChanged | null {
  switch (fact.kind) {
    case 'breach':
      return { kind: 'alertPending', ...namesOf(fact), value: fact.value, firesAt: fact.firesAt };
    case 'recovered':
      return { kind: 'alertCleared', ...namesOf(fact) };
    case 'deferred':
      return { kind: 'alertDeferred', ...namesOf(fact), limit: fact.limit };
    case 'alertPending':
    case 'alertCleared':
    case 'alertDeferred':
      return fact;
    default:
      return null;
  }
}

interface OfSeries {
  readonly check: Check;
  readonly series: string;
}

function namesOf({ check, series }: OfSeries): Pick<WaitingAlert, 'check' | 'labels'> {
  return { check: check.name, labels: alertLabels(check, series) };
}

export function* waitingAlerts(state: State): Generator<WaitingAlert> {
  for (const each of waitingBreaches(state)) yield ofBreach(state, each, each.breach);
  for (const name of heartbeatsOf(state).keys()) {
    const deferred = ofHeartbeat(state, name);
    if (deferred !== undefined) yield deferred;
  }
  for (const each of waitingSets(state)) if (each !== undefined) yield ofLabelSet(each);
  for (const each of pendingLevels(state)) {
    if (each === undefined) continue;
    const check = checkOfAlert(state.config?.command.config, each.labels)?.check;
    if (check !== undefined && !isPlain(check))
      yield ofLevel(state, check, each.labels, each.alert);
  }
}

/** One of {@link waitingAlerts}, with a few look-ups. */
export function waitingAlertOf(view: StateView, labels: Labels): WaitingAlert | undefined {
  const { state } = view;
  const set = state.labelSets.size === 0 ? undefined : waitingSet(state, fingerprint(labels));
  if (set !== undefined) return ofLabelSet(set);
  const deferred = ofHeartbeat(state, labelValue(labels, 'alertname'));
  if (deferred !== undefined && sameLabels(deferred.labels, labels)) return deferred;
  const found = checkOfAlert(state.config?.command.config, labels);
  if (found === undefined) return undefined;
  const { check, level, values } = found;
  if (!isPlain(check)) {
    const alert = instanceOf(view, check, values)?.alerts.find((each) => each.level === level);
    const isWaiting = alert?.phase === 'pending' || alert?.phase === 'deferred';
    return isWaiting ? ofLevel(state, check, labels, alert) : undefined;
  }
  const [series = ''] = values;
  const id = view.seriesId(series);
  const checkId = state.facts.checkIds[checkKey(check)] ?? 0;
  const breach = id < 0 ? undefined : breachOf(rowAt(state.breaches, id), checkId);
  return breach === undefined || breach.firesAt === 0
    ? undefined
    : ofBreach(state, { check, series }, breach);
}

/** A heartbeat waits only for capacity. */
function ofHeartbeat(state: State, check: string): WaitingAlert | undefined {
  const labels = heartbeatsOf(state).get(check)?.labels;
  const down = get(state.heartbeats, check)?.down;
  if (labels === undefined || down?.isDeferred !== true) return undefined;
  const { since } = down;
  return { check, labels, since, value: null, firesAt: null, deferredAt: since, gapsMs: 0 };
}

function instanceOf(
  view: StateView,
  check: ExpressionCheck,
  values: readonly string[],
): Instance | undefined {
  const { facts, instances, tracks } = view.state;
  const checkId = facts.checkIds[expressionCheckKey(check)] ?? 0;
  if (check.isNamed) return get(instances, instanceKey(checkId, values));
  const id = view.seriesId(values[0] ?? '');
  const own = id < 0 ? undefined : rowAt(tracks, id)?.find((each) => each.checkId === checkId);
  return typeof own?.instance === 'object' ? own.instance : undefined;
}

function ofBreach({ facts }: State, of: OfSeries, breach: Breach): WaitingAlert {
  const { gapsMs = 0, since, value } = breach;
  const waits = isDeferred(breach)
    ? { firesAt: null, deferredAt: since + gapsMs + of.check.forMs }
    : { firesAt: firesAt(facts, breach), deferredAt: null };
  return { ...namesOf(of), since, value, gapsMs, ...waits };
}

function ofLabelSet(set: WaitingSet): WaitingAlert {
  const { firesAt: at, gapsMs, labels, rule, since, value } = set;
  const waits = set.isDeferred
    ? { firesAt: null, deferredAt: at }
    : { firesAt: at, deferredAt: null };
  return { check: rule.name, labels, since, value, gapsMs, ...waits };
}

function ofLevel(
  { facts }: State,
  check: ExpressionCheck,
  labels: Labels,
  alert: LevelAlert,
): WaitingAlert {
  const { changedAt, coolsUntil, phase, since, value } = alert;
  const lastedAt = changedAt + check.forMs;
  const about = { check: check.name, labels, since, value, gapsMs: gapsSince(facts, since) };
  if (phase === 'deferred') {
    const deferredAt = Math.max(lastedAt, coolsUntil) + gapsSince(facts, 0);
    return { ...about, firesAt: null, deferredAt };
  }
  const at = firesAtOf(facts, check, alert);
  const waitsFor = at === null ? 'readings' : coolsUntil > lastedAt ? 'cooldown' : undefined;
  return { ...about, firesAt: at, waitsFor, deferredAt: null };
}
