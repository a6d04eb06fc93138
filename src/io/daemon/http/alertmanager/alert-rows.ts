/**
 * Writes lists of alerts and groups in the JSON of API v2.
 *
 * A list is a generator of strings, none longer than one alert, so that other work can run in between. The whole list
 * shows one state at one time. Arrays are never null.
 */

import { alertLink } from '#base/lib/alert-link.ts';
import { alertmanagerTime } from '#base/lib/time/alertmanager-times.ts';
import { alertTexts } from '#base/template/alert-texts.ts';
import { labelValue } from '#commands/labels.ts';
import { causesByField } from '#commands/notifications/causes.ts';
import { Suppressions } from '#decisions/suppressors/suppressions.ts';
import type { StateAtTime } from '#decisions/suppressors/suppressor.ts';
import type { AlertAnswer } from '#service/api/alertmanager.ts';
import { SEVERITY_RANKS, severityOf } from '#service/api/severity.ts';
import { policiesOf, teamsOfAlert } from '#service/queries/alerts/alert-teams.ts';
import { standingJson, standingOf } from '#service/queries/alerts/standing.ts';
import type { Alert, Group, State } from '#state/state.ts';
import { firstOf, sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import { entries, existing, get, pagesOf } from '#state/store/table.ts';
import { hasTemplates } from '#state/tables/alerts.ts';
import { byAlertLabels, byLabelSet } from '#views/alert-order.ts';
import { isFiring, textsOf } from '#views/views.ts';
import { labelsJson, textJson, textsJson } from '../body/json-text.ts';
import { ByFingerprint } from './by-fingerprint.ts';
import { stateOf, type AlertQuery, type AlertStatus } from './query.ts';

type Parts = Generator<string | void>;

/** A state at a time, and the external URL under which the alerts of checks are linked. */
export interface ListedState extends StateAtTime {
  readonly externalUrl: string;
}

/**
 * Returns the parts of the state that the lists are built from. While these are unchanged, requests can share a list.
 */
export function sourcesOf({ state }: StateAtTime): readonly unknown[] {
  const { acks, alerts, config, definitions, groups, reducers, silences, values } = state;
  return [alerts, acks, values, groups, silences, config, definitions, reducers];
}

/**
 * Generates the JSON list of the firing alerts that `query` selects, sorted by fingerprint. If `fingerprints` is given,
 * only these alerts are considered.
 */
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
      if (query.hasRegexMatchers) yield;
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

/** Returns the fingerprints of the alerts for which `isWanted` holds. `isWanted` sees each alert as {@link alertList} lists it. */
export function* listedWhere(
  moment: ListedState,
  query: AlertQuery,
  fingerprints: readonly string[] | null,
  isWanted: (alert: AlertAnswer) => boolean,
): Interruptible<readonly string[]> {
  const found: string[] = [];
  for (const part of alertList(moment, query, fingerprints)) {
    // Each part but the brackets of the list is one alert, which may follow a comma.
    const alert =
      typeof part === 'string' &&
      part.endsWith('}') &&
      (JSON.parse(part.replace(/^,/, '')) as AlertAnswer);
    if (alert && isWanted(alert)) found.push(alert.fingerprint);
    yield;
  }
  return found;
}

/**
 * Calls `take` for each firing alert whose labels match the query. Filtering first means that fewer alerts have to be
 * sorted.
 */
function* wantedAlerts(
  { state, now }: StateAtTime,
  query: AlertQuery,
  take: (fingerprint: string) => void,
): Interruptible<void> {
  for (const { keys, rows } of pagesOf(state.alerts)) {
    for (const [i, alert] of rows.entries()) {
      if (!isFiring(alert, now)) continue;
      if (query.wantsLabels(alert.labels)) take(keys[i] ?? '');
      if (query.hasRegexMatchers) yield;
    }
    yield;
  }
}

/** How many of the most urgent alerts are examined for each requested row, because some will turn out to be muted. */
const CANDIDATES = 4;

/**
 * Generates the JSON list of up to `countMax` unmuted alerts, by severity and then newest first. If many of the most
 * urgent alerts are muted, the list may be shorter even though more unmuted alerts exist.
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

/** Orders alerts as the web interface does: by severity, then newest first. */
function byUrgency([, a]: AlertEntry, [, b]: AlertEntry): number {
  return rankOf(a) - rankOf(b) || b.startsAt - a.startsAt;
}

function rankOf({ labels, page }: Alert): number {
  if (page !== undefined) return SEVERITY_RANKS.critical;
  return SEVERITY_RANKS[severityOf(labelValue(labels, 'severity'))];
}

/**
 * Generates the JSON list of the groups that have an alert which `query` selects, sorted by labels and then by
 * receiver.
 */
export function* groupList(moment: ListedState, query: AlertQuery): Parts {
  const { state, now } = moment;
  const suppressions = yield* Suppressions.at(moment);
  const writer = new AlertWriter(moment, suppressions, query);
  const groups: Group[] = [];
  for (const [, group] of entries(state.groups)) {
    if (query.wantsReceiverLabels(group.receiver)) groups.push(group);
    yield;
  }
  const byLabelsAndReceiver = (a: Group, b: Group): number =>
    byLabelSet(a.labels, b.labels) || (a.receiver < b.receiver ? -1 : 1);
  yield '[';
  let beforeGroup = '';
  for (const group of yield* sortInterruptibly(groups, byLabelsAndReceiver)) {
    const alerts: AlertEntry[] = [];
    for (const fingerprint of group.alerts) {
      const alert = get(state.alerts, fingerprint);
      if (alert !== undefined && isFiring(alert, now) && query.wantsLabels(alert.labels)) {
        alerts.push([fingerprint, alert]);
      }
      yield;
    }
    let before = `${beforeGroup}{"alerts":[`;
    for (const [fingerprint, alert] of yield* sortInterruptibly(alerts, byLabels)) {
      yield* suppressions.lookInto(alert.labels);
      const json = writer.json(fingerprint, alert, group);
      yield json === null ? undefined : before + json;
      if (json !== null) before = ',';
    }
    // Skip the group if the query selected none of its alerts.
    if (before !== ',') continue;
    beforeGroup = ',';
    const receiver = textJson(group.receiver);
    const labels = labelsJson(group.labels);
    // `routeLabels` is always empty here: the `labels` of a route are rendered only for notifications.
    yield `],"labels":${labels},"receiver":{"name":${receiver}},"routeLabels":{}}`;
  }
  yield ']';
}

function byLabels([, a]: AlertEntry, [, b]: AlertEntry): number {
  return byAlertLabels(a.labels, b.labels);
}

/** Writes alerts as `alertSchema` of `io/service/api` describes them. */
class AlertWriter {
  readonly #moment: ListedState;
  readonly #suppressions: Suppressions;
  readonly #query: AlertQuery;
  /**
   * The `endsAt` to show for a check's firing alert. Such an alert has no end time, but clients expect one, so it is
   * always `resolve_timeout` ahead.
   */
  readonly #endAhead: number;
  /** Caches the receivers by group key, for alerts that are in a single group. That covers most alerts. */
  readonly #receivers = new Map<string, Receivers>();

  constructor(moment: ListedState, suppressions: Suppressions, query: AlertQuery) {
    const { now, state } = moment;
    this.#moment = moment;
    this.#suppressions = suppressions;
    this.#query = query;
    this.#endAhead = now + (state.config?.command.config.resolveTimeoutMs ?? 0);
  }

  /**
   * Returns the JSON of an alert, or null if the query does not select it. If the alert is listed within a `group`,
   * only the time intervals of that group's route count as muting it.
   */
  json(fingerprint: string, alert: Alert, group?: Group): string | null {
    const { externalUrl, state } = this.#moment;
    const receivers = this.#receiversOf(alert, group !== undefined);
    if (!receivers.isWanted) return null;
    const routes = group === undefined ? receivers.routes : [group.route];
    const causes = this.#suppressions.inAllOf(fingerprint, alert.labels, routes);
    const status: AlertStatus = { causes, isRouted: receivers.routes.length > 0 };
    if (!this.#query.wantsStatus(status)) return null;
    const hasOwnSource =
      alert.origin?.kind === 'intake' ? alert.generatorUrl !== '' : !hasTemplates(alert.origin);
    const source = hasOwnSource ? alert.generatorUrl : alertLink(externalUrl, fingerprint);
    const standing = this.#query.listsStanding
      ? `"standing":${JSON.stringify(standingJson(standingOf(this.#moment, this.#suppressions, fingerprint)))},`
      : '';
    return (
      `{"annotations":${annotationsJson(state, alert)},` +
      `"endsAt":"${alertmanagerTime(alert.endsAt === 0 ? this.#endAhead : alert.endsAt)}",` +
      `"fingerprint":"${fingerprint}","receivers":${receivers.json},${receivers.ownersJson}${standing}` +
      `"startsAt":"${alertmanagerTime(alert.startsAt)}","status":${statusJson(status)},` +
      `"updatedAt":"${alertmanagerTime(alert.updatedAt)}",` +
      `"generatorURL":${textJson(source)},"labels":${labelsJson(alert.labels)}}`
    );
  }

  #receiversOf(alert: Alert, isSorted: boolean): Receivers {
    const { state } = this.#moment;
    const { groups: keys } = alert;
    const [key = ''] = keys;
    const known = keys.length === 1 ? this.#receivers.get(key) : undefined;
    if (known !== undefined) return known;
    const groups = keys.flatMap((each) => get(state.groups, each) ?? []);
    // As in Alertmanager, there is one entry for each route. The list of groups sorts them by name, and the list of
    // alerts keeps the order of the routes.
    const names = groups.map(({ receiver }) => receiver);
    if (isSorted) names.sort();
    const receivers: Receivers = {
      json: `[${names.map((name) => `{"name":${textJson(name)}}`).join(',')}]`,
      ownersJson: this.#query.listsOwners
        ? `"policies":${textsJson(policiesOf(state, alert))},"teams":${textsJson(teamsOfAlert(state, alert))},`
        : '',
      routes: groups.map(({ route }) => route),
      isWanted: this.#query.wantsReceivers(names),
    };
    if (keys.length === 1) this.#receivers.set(key, receivers);
    return receivers;
  }
}

/** The receivers and routes of an alert, derived from its groups. */
interface Receivers {
  readonly json: string;
  /** The fields `policies` and `teams` with a final comma, or '' if the query does not ask for them. */
  readonly ownersJson: string;
  readonly routes: readonly number[];
  readonly isWanted: boolean;
}

/**
 * Returns the annotations as JSON. The annotations of a pushed alert or of an intake's alert are final, whereas a
 * check's annotations are templates that are rendered here.
 */
function annotationsJson(state: State, alert: Alert): string {
  if (alert.origin === null || alert.origin.kind === 'intake') return labelsJson(alert.annotations);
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
