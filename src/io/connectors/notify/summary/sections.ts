/** Sorts the alerts of a notification by what they mean to its reader: what is news, what is known, and what is over. */

import { endingOf, type Ending } from '#base/lib/text/endings.ts';
import { isNamedBySummary } from '#base/lib/text/intake-text.ts';
import type { Delivery } from '#base/ports/notifier.ts';
import { INTAKE_ID_LABEL, INTAKE_LABEL } from '#commands/input/intakes.ts';
import { labelValue, type Labels } from '#commands/labels.ts';
import { isNotice } from '#commands/notifications/decisions.ts';
import { configOf, groupOf, routeOfGroup, routesOfAlert, routingOf } from '#state/match/routing.ts';
import type { NotifiedAlert } from '#state/state.ts';
import { addToList } from '#state/store/collections.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import { logTimeOf } from '#state/time/client-time.ts';
import { returnsAmong } from './returns.ts';
import {
  fingerprintAt,
  higherSeverities,
  lowerSeverities,
  rankOf,
  severityOf,
} from './severity.ts';

export type Summarized = Pick<
  Delivery,
  'ackUrl' | 'config' | 'id' | 'interaction' | 'notification' | 'state' | 'test'
>;

/** An alert whose severity has fallen. `alert` is the resolved alert if the lower severity fires in another group. */
export interface Downgrade {
  readonly alert: NotifiedAlert;
  readonly from: string;
  readonly to: string;
}

/** Apart from `returned`, no alert is in two of these lists. */
export interface Sections {
  /** The firing alerts with which the message begins. */
  readonly leading: readonly NotifiedAlert[];
  /** The alerts of `leading` that are news to the integration, and that its reader knows from before a short resolution. */
  readonly returned: readonly NotifiedAlert[];
  readonly downgrades: readonly Downgrade[];
  /** The other firing alerts that nobody has acknowledged. */
  readonly open: readonly NotifiedAlert[];
  /** The other firing alerts that somebody has acknowledged. */
  readonly acknowledged: readonly NotifiedAlert[];
  /** The alerts that are over, by their ending. An alert that goes on firing with another severity is not over. */
  readonly ended: ReadonlyMap<Ending, readonly NotifiedAlert[]>;
}

/** Only this many alerts are looked up with other severities in other groups, because each costs many hashes. */
const LOOKED_UP_MAX = 100;
/** The order of the alerts depends only on this many characters of their labels, which bounds the memory for sorting. */
const SORT_KEY_MAX = 200;

/** `authors` has the author of each acknowledged alert, by fingerprint. */
export function* sectionsOf(
  delivery: Summarized,
  authors: ReadonlyMap<string, string>,
): Interruptible<Sections> {
  const alerts = yield* inReadingOrder(delivery.notification.alerts);
  const { continued, downgrades } = yield* severityChanges(delivery, alerts);
  const { onCall, reason } = delivery.notification;
  const downgraded = yield* setOf(downgrades.map(({ alert }) => alert));
  const held = yield* setOf(onCall?.held ?? []);
  const isNew = yield* newsTest(delivery, alerts);
  const open: ByNews = { news: [], known: [] };
  const owned: ByNews = { news: [], known: [] };
  const covered: NotifiedAlert[] = [];
  let firstAuthor: string | undefined;
  // Among acknowledged alerts, a digest begins with the alerts of one author, so that it can say who has which alerts.
  const comesFirst = (alert: NotifiedAlert): boolean => {
    const author = reason === 'digest' ? authors.get(alert.fingerprint) : undefined;
    return author === undefined ? isNew(alert) : author === (firstAuthor ??= author);
  };
  const ended = new Map<Ending, NotifiedAlert[]>();
  const isRepeatedEnd = repeatedEndTest(delivery);
  for (const alert of alerts) {
    yield;
    const { fingerprint } = alert;
    if (downgraded.has(alert) || continued.has(fingerprint) || isRepeatedEnd(alert)) continue;
    if (alert.resolved) addToList(ended, endingIn(delivery, fingerprint), alert);
    else if (held.has(fingerprint) && authors.has(fingerprint)) covered.push(alert);
    else
      (authors.has(fingerprint) ? owned : open)[comesFirst(alert) ? 'news' : 'known'].push(alert);
  }
  const { known, news } = open.news.length + open.known.length > 0 ? open : owned;
  const isAboutResolved = reason === 'some alerts resolved' && ended.size > 0;
  const causes = news.length + downgrades.length > 0 ? news : known;
  const leading = covered.length > 0 || isAboutResolved ? covered : causes;
  const unlessLeading = (list: NotifiedAlert[]): NotifiedAlert[] => (list === leading ? [] : list);
  const rest = (lists: ByNews): readonly NotifiedAlert[] =>
    unlessLeading(lists.news).concat(unlessLeading(lists.known));
  const state = leading === known ? undefined : delivery.state?.();
  const returned = state ? yield* returnsAmong(state, delivery.notification, leading) : [];
  return { leading, returned, downgrades, open: rest(open), acknowledged: rest(owned), ended };
}

/**
 * Returns a test for whether a resolved alert belongs to an incident of an intake whose end the test has seen already.
 * An incident whose severity has risen ends with one alert for each severity. The highest severity is tested first.
 */
function repeatedEndTest({ state }: Summarized): (alert: NotifiedAlert) => boolean {
  const ended = new Set<string>();
  return ({ fingerprint, labels, resolved }) => {
    if (!resolved || !isNamedBySummary(labels)) return false;
    // The items of a list share the label `intake_id`, so only the row has the id of such an alert.
    const id = state && get(state().alerts, fingerprint)?.origin?.intakeId;
    const incident = `${labelValue(labels, INTAKE_LABEL)}/${id ?? labelValue(labels, INTAKE_ID_LABEL)}`;
    const isRepeated = ended.has(incident);
    ended.add(incident);
    return isRepeated;
  };
}

/** A message calls an alert resolved unless the alert's row says otherwise. */
function endingIn({ state }: Summarized, fingerprint: string): Ending {
  const row = state && get(state().alerts, fingerprint);
  return row === undefined ? 'resolved' : endingOf(row);
}

/** Firing alerts, split into the alerts that are new to the integration and the alerts that it has already got. */
type ByNews = Readonly<Record<'news' | 'known', NotifiedAlert[]>>;

function* setOf<Item>(items: readonly Item[]): Interruptible<ReadonlySet<Item>> {
  const set = new Set<Item>();
  for (const item of items) {
    set.add(item);
    yield;
  }
  return set;
}

/** Sorts alerts by falling severity, and then by their labels, with `node-2` before `node-10`. */
export function* inReadingOrder(
  alerts: readonly NotifiedAlert[],
): Interruptible<readonly NotifiedAlert[]> {
  if (alerts.length === 1) return alerts;
  const keyed: { alert: NotifiedAlert; rank: number; key: string }[] = [];
  for (const alert of alerts) {
    const values = alert.labels.filter((_, i) => i % 2 === 1).join('\n');
    const key = values.slice(0, SORT_KEY_MAX).replace(/\d+/g, (digits) => digits.padStart(6, '0'));
    keyed.push({ alert, rank: rankOf(alert.labels), key });
    yield;
  }
  const sorted = yield* sortInterruptibly(
    keyed,
    (a, b) => b.rank - a.rank || compareStrings(a.key, b.key),
  );
  return sorted.map(({ alert }) => alert);
}

/**
 * Returns a test for whether a firing alert is news to the integration. While the notification is owed, its group
 * records what the integration last got. An edit or a preview comes later, and takes as news the alerts that
 * began in the last `group_interval` before the decision, or else the youngest alerts.
 */
function* newsTest(
  { id, notification: { decidedAt, group: key, integration, reason }, state }: Summarized,
  alerts: readonly NotifiedAlert[],
): Interruptible<(alert: NotifiedAlert) => boolean> {
  const group = state && get(state().groups, key);
  if (group?.owed[integration] === id) {
    const { at = 0, firing = [] } = group.told[integration] ?? {};
    const known = yield* setOf(firing);
    return ({ fingerprint, startsAt }) => !known.has(fingerprint) || startsAt > at;
  }
  if (reason !== 'new alerts added') return () => false;
  const latest = alerts.reduce((max, { startsAt }) => Math.max(max, startsAt), 0);
  const intervalMs = state && group ? routeOfGroup(state(), group).route.groupIntervalMs : 0;
  return ({ startsAt }) => startsAt === latest || startsAt > decidedAt - intervalMs;
}

interface SeverityChanges {
  readonly downgrades: readonly Downgrade[];
  /** The fingerprints of the resolved alerts that go on firing with a higher or a lower severity. */
  readonly continued: ReadonlySet<string>;
}

function* severityChanges(
  delivery: Summarized,
  alerts: readonly NotifiedAlert[],
): Interruptible<SeverityChanges> {
  const { config, notification, state } = delivery;
  const downgrades = yield* fallsFromOtherGroups(delivery, alerts);
  const continued = new Set<string>();
  if (notification.resolved.length === 0)
    return { downgrades: [...downgrades.values()], continued };
  const resolved = new Map<string, NotifiedAlert>();
  /** The firing alert with the highest severity, by the fingerprint of its labels without a severity. */
  const firing = new Map<string, NotifiedAlert>();
  for (const alert of alerts.toReversed()) {
    if (alert.resolved) resolved.set(alert.fingerprint, alert);
    else if (severityOf(alert.labels) !== '') firing.set(fingerprintAt(alert.labels, ''), alert);
    yield;
  }
  for (const [i, key] of notification.resolved.entries()) {
    yield;
    // A notification to an integration without `send_resolved` has only the fingerprints of its resolved alerts.
    const labels = (resolved.get(key) ?? (state && get(state().alerts, key)))?.labels;
    if (labels === undefined || severityOf(labels) === '' || endingIn(delivery, key) !== 'resolved')
      continue;
    const identity = fingerprintAt(labels, '');
    const sibling = firing.get(identity);
    const lower = lowerSeverities(labels, config);
    const alert = sibling ?? resolved.get(key);
    if (alert === undefined || (sibling === undefined && i >= LOOKED_UP_MAX)) continue;
    const to = sibling
      ? severityOf(sibling.labels)
      : lower.find((severity) => firesElsewhere(delivery, labels, severity));
    if (to === undefined) continue;
    continued.add(key);
    if (lower.includes(to) || lower.includes(to.toLowerCase()))
      downgrades.set(identity, { alert, from: severityOf(labels), to });
  }
  return { downgrades: [...downgrades.values()], continued };
}

/**
 * Finds the firing alerts whose higher severity has just resolved in another group, as it does if each severity has its
 * own policy. Returns them by the fingerprint of their labels without a severity.
 */
function* fallsFromOtherGroups(
  { config, notification, state }: Summarized,
  alerts: readonly NotifiedAlert[],
): Interruptible<Map<string, Downgrade>> {
  const falls = new Map<string, Downgrade>();
  const { decidedAt, reason } = notification;
  const group = state && get(state().groups, notification.group);
  if (!state || !group || isNotice(reason) || reason === 'some alerts resolved') return falls;
  const { groupIntervalMs, groupWaitMs } = routeOfGroup(state(), group).route;
  // The first flush after the fall comes within this time. Later messages are about the lower severity alone.
  const since = decidedAt - Math.max(groupIntervalMs, groupWaitMs);
  const hasJustRecovered = (key: string): boolean => {
    const higher = get(state().alerts, key);
    if (higher?.resolved !== true || (higher.unrecovered ?? higher.replacedBy) !== undefined)
      return false;
    const endsAt = logTimeOf(higher.endsAt, higher);
    if (endsAt <= since || endsAt > decidedAt) return false;
    // Nobody has heard of an alert that ended within `group_wait`, so the lower severity is then a new problem.
    const routes = routesOfAlert(routingOf(configOf(state()).command.config), higher);
    return routes.some(
      (node) =>
        node.route.groupWaitMs <= higher.endsAt - higher.startsAt &&
        groupOf(node, higher.labels).key !== notification.group,
    );
  };
  for (const alert of alerts.slice(0, LOOKED_UP_MAX)) {
    yield;
    const { labels, resolved } = alert;
    const from = (resolved ? [] : higherSeverities(labels, config)).find((severity) =>
      hasJustRecovered(fingerprintAt(labels, severity)),
    );
    if (from === undefined) continue;
    const identity = fingerprintAt(labels, '');
    if (!falls.has(identity)) falls.set(identity, { alert, from, to: severityOf(labels) });
  }
  return falls;
}

/** Whether the alert fires with this severity now. An edit never says so, because no later edit would take it back. */
function firesElsewhere(
  { interaction, state }: Summarized,
  labels: Labels,
  severity: string,
): boolean {
  if (state === undefined || interaction?.edits !== undefined) return false;
  return get(state().alerts, fingerprintAt(labels, severity))?.resolved === false;
}
