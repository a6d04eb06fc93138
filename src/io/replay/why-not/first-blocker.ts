/**
 * Why one side does not have a message of the other one: the first stage between a reading and a
 * notification at which they differ, from the state of that side at that time.
 *
 * Promise: pure, and a few look-ups for each message, however large the state is.
 */

import {
  fingerprint,
  labelPairs,
  labelsText,
  labelValue,
  sameLabels,
  type Labels,
} from '../../../commands/labels.ts';
import { matcherText } from '../../../commands/matchers.ts';
import { alertLabels, checksOf, checksOfSeries } from '../../../projections/match/checks.ts';
import { integrationsOf, routingOf } from '../../../projections/match/routing.ts';
import type { Alert, Group, NotifiedAlert, State } from '../../../projections/state.ts';
import { get } from '../../../projections/store/table.ts';
import { firesAt } from '../../../projections/series/gaps.ts';
import { rowAt } from '../../../projections/store/pages.ts';
import { breachOf, isDeferred, type Breach } from '../../../projections/tables/series.ts';
import { timeText } from '../../lib/time/time-text.ts';

/** From the reading to the receiver. */
export type Stage = 'check' | 'route' | 'mute' | 'group' | 'receiver';

export interface OtherSide {
  readonly stage: Stage;
  /** What that side has instead, for people. */
  readonly text: string;
  /** When it may still say the same, in epoch milliseconds; absent where nothing waits. */
  readonly waitsUntil?: number;
}

/** The side that is asked. */
export interface Side {
  readonly state: State;
  /** The id of a series, or -1. */
  readonly seriesId: (name: string) => number;
}

/** What the other side is asked about: a message, as far as it matters. */
export interface Asked {
  readonly integration: string;
  readonly receiver: string;
  readonly alerts: readonly Pick<NotifiedAlert, 'fingerprint' | 'labels' | 'resolved'>[];
}

/** Alerts that are looked at: the first one that the other side has elsewhere explains enough. */
const ALERTS_ASKED = 16;

export function otherSideOf(side: Side, { alerts, integration, receiver }: Asked): OtherSide {
  const { state } = side;
  const asked = alerts.slice(0, ALERTS_ASKED);
  let silent: OtherSide | null = null;
  for (const { fingerprint, labels, resolved } of asked) {
    const alert = get(state.alerts, fingerprint);
    // The other side may also owe the notification of an end.
    const isThere = alert !== undefined && alert.groups.length > 0 && alert.resolved === resolved;
    if (!isThere) {
      silent ??= otherwise(side, alert, labels);
      continue;
    }
    return ofGroups(state, { alert, fingerprint, integration, labels, receiver });
  }
  return silent ?? { stage: 'group', text: 'has nothing to say there' };
}

/** Where the alert does not fire, or has not ended as the message says. */
function otherwise(side: Side, alert: Alert | undefined, labels: Labels): OtherSide {
  const name = nameOf(labels);
  if (alert !== undefined && !alert.resolved)
    return { stage: 'check', text: `${name} still fires` };
  const other = withOtherLabels(side.state, labels);
  if (other !== null) return { stage: 'check', text: `${name} fires ${other}` };
  const breach = breachBehind(side, labels);
  if (breach !== undefined && isDeferred(breach)) {
    return { stage: 'check', text: `${name} is in breach, and its alert waits for room` };
  }
  if (breach !== undefined && breach.firesAt > 0) {
    const pendingUntil = firesAt(side.state.facts, breach);
    const text = `${name} is in breach, and fires at ${timeText(pendingUntil)} if that lasts`;
    return { stage: 'check', text, waitsUntil: pendingUntil };
  }
  return alert === undefined
    ? { stage: 'check', text: `${name} does not fire` }
    : { stage: 'check', text: `${name} was resolved at ${timeText(alert.endsAt)}` };
}

/** What the same check gives the alert on its series there, such as `with team="db", and goes to db`. */
function withOtherLabels(state: State, labels: Labels): string | null {
  const series = labelValue(labels, 'series');
  if (series === '') return null;
  const name = labelValue(labels, 'alertname');
  const ofName = checksOfSeries(checksOf(state.config, state.facts), series)
    .filter(({ check }) => check.name === name)
    .map(({ check }) => alertLabels(check, series));
  // That side has the check itself, so the others only share its name.
  if (ofName.some((own) => sameLabels(own, labels))) return null;
  for (const own of ofName) {
    const alert = get(state.alerts, fingerprint(own));
    if (alert === undefined || alert.resolved) continue;
    const differs = [...labelPairs(own)].filter(
      ([key, value]) => labelValue(labels, key) !== value,
    );
    const what = differs.map(([key, value]) => `${key}=${JSON.stringify(value)}`).join(', ');
    const receivers = alert.groups.flatMap((key) => get(state.groups, key)?.receiver ?? []);
    const to = [...new Set(receivers)].sort().join(', ') || 'nobody';
    return `${what === '' ? 'with fewer labels' : `with ${what}`}, and goes to ${to}`;
  }
  return null;
}

function breachBehind({ seriesId, state }: Side, labels: Labels): Breach | undefined {
  const series = labelValue(labels, 'series');
  const id = series === '' ? -1 : seriesId(series);
  if (id < 0) return undefined;
  const text = labelsText(labels);
  const check = checksOfSeries(checksOf(state.config, state.facts), series).find((each) => {
    return labelsText(alertLabels(each.check, series)) === text;
  });
  return check === undefined ? undefined : breachOf(rowAt(state.breaches, id), check.id);
}

function ofGroups(
  state: State,
  about: Omit<Asked, 'alerts'> & {
    readonly alert: Alert;
    readonly fingerprint: string;
    readonly labels: Labels;
  },
): OtherSide {
  const { alert, fingerprint, integration, labels, receiver } = about;
  const groups = alert.groups.flatMap((key) => get(state.groups, key) ?? []);
  const group = groups.find((each) => each.receiver === receiver);
  if (group === undefined) {
    const others = [...new Set(groups.map((each) => each.receiver))].sort();
    const to = others.length === 0 ? 'nobody' : others.join(', ');
    return { stage: 'route', text: `${nameOf(labels)} goes to ${to}` };
  }
  const routing = state.config === null ? null : routingOf(state.config.command.config);
  const integrations = routing === null ? [] : integrationsOf(routing, receiver);
  if (integrations.length === 0) return { stage: 'route', text: `${receiver} has no integrations` };
  return ofGroup(state, group, { fingerprint, integration, isFiring: !alert.resolved });
}

function ofGroup(
  state: State,
  group: Group,
  {
    fingerprint,
    integration,
    isFiring,
  }: Pick<Asked, 'integration'> & { readonly fingerprint: string; readonly isFiring: boolean },
): OtherSide {
  const muted = group.last?.muted.find((each) => each.fingerprint === fingerprint);
  if (muted !== undefined) {
    const causes = muted.by.map((cause) => causeOf(state, cause)).join(', ');
    return { stage: 'mute', text: `withheld by ${causes}` };
  }
  const told = group.told[integration];
  if (isFiring && told?.firing.includes(fingerprint) === true) {
    return { stage: 'group', text: `was notified at ${timeText(told.at)}` };
  }
  const owed = group.owed[integration];
  const row = owed === undefined ? undefined : get(state.notifications, owed);
  if (row !== undefined) {
    const tried = row.lastResult === '' ? 'is being sent' : `not delivered: ${row.lastResult}`;
    return { stage: 'receiver', text: `decided at ${timeText(row.decidedAt)}, ${tried}` };
  }
  const { nextFlush } = group;
  const text = `its group decides at ${timeText(nextFlush)}`;
  return { stage: 'group', text, waitsUntil: nextFlush };
}

/** `silence 4f1c… of alice (team="ops")`, `HighCpu, which inhibits it`, `the interval nights`. */
function causeOf(state: State, cause: string): string {
  const subject = cause.slice(cause.indexOf(':') + 1);
  if (cause.startsWith('silence:')) {
    const silence = get(state.silences, subject);
    if (silence === undefined) return `silence ${subject}`;
    return `silence ${subject} of ${silence.createdBy} (${silence.matchers.map(matcherText).join(', ')})`;
  }
  if (cause.startsWith('inhibited:')) {
    const source = get(state.alerts, subject);
    return source === undefined
      ? `inhibition by ${subject}`
      : `${nameOf(source.labels)}, which inhibits it`;
  }
  return `the interval ${subject}`;
}

/** `HighCpu servers.web-07.cpu`: the short name of an alert. */
export function nameOf(labels: Labels): string {
  const alertname = labelValue(labels, 'alertname');
  const series = labelValue(labels, 'series');
  if (alertname === '') return labelsText(labels);
  return series === '' ? alertname : `${alertname} ${series}`;
}
