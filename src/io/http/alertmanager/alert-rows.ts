/**
 * Alerts and groups as API v2 shows them.
 *
 * Promise: a list is generated as parts of a text, none longer than an alert, so that other work
 * runs in between; all of it is of one state and one time. Arrays are never null.
 */

import { causesByField } from '../../../commands/causes.ts';
import { labelValue } from '../../../commands/labels.ts';
import { byAlertLabels, byLabelSet } from '../../../projections/alerts/alert-order.ts';
import type { Alert, Group, State } from '../../../projections/state.ts';
import { firstOf, sortInSteps, type Steps } from '../../../projections/store/steps.ts';
import { Suppressions } from '../../../projections/suppressors/suppressions.ts';
import type { StateAtTime } from '../../../projections/suppressors/suppressor.ts';
import { entries, existing, get, pagesOf } from '../../../projections/store/table.ts';
import { isFiring, textsOf } from '../../../projections/views.ts';
import { SEVERITY_RANKS, severityOf } from '../../api/severity.ts';
import { alertLink } from '../../lib/alert-link.ts';
import { alertTexts } from '../../template/alert-texts.ts';
import { labelsJson, textJson, textsJson } from '../body/json-text.ts';
import { ByFingerprint } from './by-fingerprint.ts';
import { stateOf, type AlertQuery, type AlertStatus } from './query.ts';
import { alertmanagerTime } from './times.ts';

type Parts = Generator<string | void>;

/** A state at a time, and the external URL under which the alerts of checks are linked. */
export interface ListedState extends StateAtTime {
  readonly externalUrl: string;
}

/** The parts of the state that the lists need. */
export function sourcesOf({ state }: StateAtTime): readonly unknown[] {
  return [state.alerts, state.values, state.groups, state.silences, state.config];
}

/** Firing alerts by fingerprint: all of them, or those that are named. */
export function* alertList(
  moment: ListedState,
  query: AlertQuery,
  fingerprints: readonly string[] | null = null,
): Parts {
  const { state, now } = moment;
  const suppressions = yield* Suppressions.at(moment);
  const writer = new AlertWriter(moment, suppressions, query);
  const wanted = new ByFingerprint();
  if (fingerprints === null) {
    yield* wantedAlerts(moment, query, (fingerprint) => wanted.add(fingerprint));
  } else {
    for (const fingerprint of new Set(fingerprints)) {
      const alert = get(state.alerts, fingerprint);
      if (alert === undefined || !isFiring(alert, now)) continue;
      if (query.hasExpressions) yield;
      if (query.wantsLabels(alert.labels)) wanted.add(fingerprint);
    }
  }
  yield '[';
  let before = '';
  for (const fingerprint of wanted.sorted()) {
    const alert = existing(state.alerts, fingerprint);
    yield* suppressions.lookInto(alert.labels);
    const json = writer.json(fingerprint, alert);
    yield json === null ? undefined : before + json;
    if (json !== null) before = ',';
  }
  yield ']';
}

/** Passes on the firing alerts that the query selects by their labels, so that only these are sorted. */
function* wantedAlerts(
  { state, now }: StateAtTime,
  query: AlertQuery,
  take: (fingerprint: string) => void,
): Steps<void> {
  for (const { keys, rows } of pagesOf(state.alerts)) {
    for (const [i, alert] of rows.entries()) {
      if (!isFiring(alert, now)) continue;
      if (query.wantsLabels(alert.labels)) take(keys[i] ?? '');
      if (query.hasExpressions) yield;
    }
    yield;
  }
}

/** Candidates for each requested row, because some are muted. */
const CANDIDATES = 4;

/**
 * The most urgent alerts that are not muted, at most `countMax`: by severity, then the newest. The
 * list may be shorter than the number of such alerts, if many of the most urgent ones are muted.
 */
export function* urgentList(moment: ListedState, query: AlertQuery, countMax: number): Parts {
  const firing: string[] = [];
  yield* wantedAlerts(moment, query, (fingerprint) => void firing.push(fingerprint));
  const first = yield* firstOf(withAlerts(moment.state, firing), countMax * CANDIDATES, byUrgency);
  const wantsStatus = (status: AlertStatus): boolean =>
    stateOf(status) !== 'suppressed' && query.wantsStatus(status);
  const suppressions = yield* Suppressions.at(moment);
  const writer = new AlertWriter(moment, suppressions, { ...query, wantsStatus });
  const rows: string[] = [];
  for (const [fingerprint, alert] of first.items) {
    yield* suppressions.lookInto(alert.labels);
    const json = rows.length < countMax ? writer.json(fingerprint, alert) : null;
    if (json !== null) rows.push(json);
    yield;
  }
  yield `[${rows.join(',')}]`;
}

type AlertEntry = readonly [fingerprint: string, alert: Alert];

function* withAlerts({ alerts }: State, fingerprints: readonly string[]): Generator<AlertEntry> {
  for (const fingerprint of fingerprints) yield [fingerprint, existing(alerts, fingerprint)];
}

/** As the web interface lists them. */
function byUrgency([, a]: AlertEntry, [, b]: AlertEntry): number {
  return rankOf(a) - rankOf(b) || b.startsAt - a.startsAt;
}

function rankOf({ labels }: Alert): number {
  return SEVERITY_RANKS[severityOf(labelValue(labels, 'severity'))];
}

/** Groups with at least one alert that the query selects, by labels and then by receiver. */
export function* groupList(moment: ListedState, query: AlertQuery): Parts {
  const { state, now } = moment;
  const suppressions = yield* Suppressions.at(moment);
  const writer = new AlertWriter(moment, suppressions, query);
  const groups: Group[] = [];
  for (const [, group] of entries(state.groups)) {
    groups.push(group);
    yield;
  }
  const byLabelsAndReceiver = (a: Group, b: Group): number =>
    byLabelSet(a.labels, b.labels) || (a.receiver < b.receiver ? -1 : 1);
  yield '[';
  let beforeGroup = '';
  for (const group of yield* sortInSteps(groups, byLabelsAndReceiver)) {
    const alerts: AlertEntry[] = [];
    for (const fingerprint of group.alerts) {
      const alert = get(state.alerts, fingerprint);
      if (alert !== undefined && isFiring(alert, now) && query.wantsLabels(alert.labels)) {
        alerts.push([fingerprint, alert]);
      }
      yield;
    }
    let before = `${beforeGroup}{"alerts":[`;
    for (const [fingerprint, alert] of yield* sortInSteps(alerts, byLabels)) {
      yield* suppressions.lookInto(alert.labels);
      const json = writer.json(fingerprint, alert, group);
      yield json === null ? undefined : before + json;
      if (json !== null) before = ',';
    }
    // The query selects no alert of it.
    if (before !== ',') continue;
    beforeGroup = ',';
    const receiver = textJson(group.receiver);
    const labels = labelsJson(group.labels);
    yield `],"labels":${labels},"receiver":{"name":${receiver}},"routeLabels":{}}`;
  }
  yield ']';
}

function byLabels([, a]: AlertEntry, [, b]: AlertEntry): number {
  return byAlertLabels(a.labels, b.labels);
}

/** Writes alerts as `alertSchema` of `io/api` describes them. */
class AlertWriter {
  readonly #state: State;
  readonly #externalUrl: string;
  readonly #suppressions: Suppressions;
  readonly #query: AlertQuery;
  /** The alert of a check has no end while it fires; clients expect one, so it is always ahead. */
  readonly #endAhead: number;
  /**
   * Cached by the key of the group for alerts with a single group, which most alerts have and
   * share.
   */
  readonly #receivers = new Map<string, Receivers>();

  constructor(
    { externalUrl, now, state }: ListedState,
    suppressions: Suppressions,
    query: AlertQuery,
  ) {
    this.#state = state;
    this.#externalUrl = externalUrl;
    this.#suppressions = suppressions;
    this.#query = query;
    this.#endAhead = now + (state.config?.command.config.resolveTimeoutMs ?? 0);
  }

  /**
   * Null when the query does not select it. `group` is the one in which it is shown, whose
   * intervals count.
   */
  json(fingerprint: string, alert: Alert, group?: Group): string | null {
    const receivers = this.#receiversOf(alert, group !== undefined);
    if (!receivers.isWanted) return null;
    const routes = group === undefined ? receivers.routes : [group.route];
    const causes = this.#suppressions.inAllOf(fingerprint, alert.labels, routes);
    const status: AlertStatus = { causes, isRouted: receivers.routes.length > 0 };
    if (!this.#query.wantsStatus(status)) return null;
    const hasOwnSource = alert.origin === null || alert.origin.kind === 'rule';
    const source = hasOwnSource ? alert.generatorUrl : alertLink(this.#externalUrl, fingerprint);
    return (
      `{"annotations":${annotationsJson(this.#state, alert)},` +
      `"endsAt":"${alertmanagerTime(alert.endsAt === 0 ? this.#endAhead : alert.endsAt)}",` +
      `"fingerprint":"${fingerprint}","receivers":${receivers.json},` +
      `"startsAt":"${alertmanagerTime(alert.startsAt)}","status":${statusJson(status)},` +
      `"updatedAt":"${alertmanagerTime(alert.updatedAt)}",` +
      `"generatorURL":${textJson(source)},"labels":${labelsJson(alert.labels)}}`
    );
  }

  #receiversOf({ groups: keys }: Alert, isSorted: boolean): Receivers {
    const [key = ''] = keys;
    const known = keys.length === 1 ? this.#receivers.get(key) : undefined;
    if (known !== undefined) return known;
    const groups = keys.flatMap((each) => get(this.#state.groups, each) ?? []);
    // As Alertmanager lists them: one for each route, by name among groups, else by route.
    const names = groups.map(({ receiver }) => receiver);
    if (isSorted) names.sort();
    const receivers: Receivers = {
      json: `[${names.map((name) => `{"name":${textJson(name)}}`).join(',')}]`,
      routes: groups.map(({ route }) => route),
      isWanted: this.#query.wantsReceivers(names),
    };
    if (keys.length === 1) this.#receivers.set(key, receivers);
    return receivers;
  }
}

/** The receivers of an alert from its groups. */
interface Receivers {
  readonly json: string;
  readonly routes: readonly number[];
  readonly isWanted: boolean;
}

/** The texts of a pushed alert are used as they are; those of a check are templates. */
function annotationsJson(state: State, alert: Alert): string {
  if (alert.origin === null) return labelsJson(alert.annotations);
  return JSON.stringify(alertTexts(textsOf(state, alert)));
}

function statusJson(status: AlertStatus): string {
  const state = stateOf(status);
  if (status.causes.length === 0) {
    return `{"inhibitedBy":[],"mutedBy":[],"silencedBy":[],"state":"${state}"}`;
  }
  const { inhibitedBy, mutedBy, silencedBy } = causesByField(status.causes);
  return (
    `{"inhibitedBy":${textsJson(inhibitedBy)},"mutedBy":${textsJson(mutedBy)},` +
    `"silencedBy":${textsJson(silencedBy)},"state":"${state}"}`
  );
}
