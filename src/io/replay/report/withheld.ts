/**
 * Collects the notifications that were withheld, and why. There is one row for each cause, integration and group, from
 * the first tick at which the cause applied to the last.
 */

import { ON_CALL_REASONS } from '#service/queries/why-not/blocker.ts';
import { causeName, integrationName } from '#service/queries/wording/names.ts';
import { routeOfGroup } from '#state/match/routing.ts';
import type { AlertingState } from '#state/state.ts';
import { addToList } from '#state/store/collections.ts';
import { get } from '#state/store/table.ts';
import type { TimelineEvent } from '../timeline/timeline-event.ts';

type Decision = Extract<TimelineEvent, { readonly what: 'notify' | 'withhold' }>;

export interface Withheld {
  readonly integration: string;
  readonly receiver: string;
  /** The cause as it was recorded: `silence:ID`, for example, or the reason of the decision. */
  readonly cause: string;
  /** The cause in words, with names in place of ids. */
  readonly why: string;
  readonly alerts: readonly string[];
  readonly index: number;
  /** The times of the first and the last decision, as epoch milliseconds. */
  readonly from: number;
  readonly until: number;
  /** The number of decisions at which the cause applied. */
  readonly times: number;
  /**
   * The number of these decisions that would otherwise have notified, because an alert was new or `repeat_interval` had
   * passed.
   */
  readonly notifications: number;
}

type Open = { -readonly [K in keyof Withheld]: Withheld[K] } & {
  readonly named: Set<string>;
  /** The alerts of the last decision, and the time of the last notification that would have been sent. */
  last: { readonly alerts: ReadonlySet<string>; readonly at: number } | null;
};

/** The most rows in a report. Further decisions are only counted. */
const WITHHELD_MAX = 10_000;

export class WithheldNotifications {
  readonly #rows = new Map<string, Open>();
  /** The number of decisions that got no row because `WITHHELD_MAX` was reached. */
  more = 0;

  get all(): readonly Withheld[] {
    return Array.from(this.#rows.values(), ({ last: _last, named, ...row }) => ({
      ...row,
      alerts: [...named],
    }));
  }

  onDecision(event: Decision, state: AlertingState | null): void {
    const causes = new Map<string, string[]>();
    // A notification about other alerts can list an alert that a higher level inhibits. That alert is not withheld.
    const listed = new Set(event.what === 'notify' && event.muted.length > 0 ? event.firing : []);
    for (const { by, fingerprint } of event.muted) {
      if (listed.has(fingerprint)) continue;
      for (const cause of by) addToList(causes, cause, fingerprint);
    }
    if (ON_CALL_REASONS.includes(event.reason))
      causes.set(event.reason, [...event.firing, ...event.resolved]);
    for (const [cause, alerts] of causes) this.#add(event, { cause, alerts }, state);
  }

  #add(
    event: Decision,
    { alerts, cause }: { readonly cause: string; readonly alerts: readonly string[] },
    state: AlertingState | null,
  ): void {
    const { at, group, index, integration } = event;
    // Rows are keyed by cause and not by muted alert, because one alert may inhibit any number of others.
    const key = JSON.stringify([integration, group, cause]);
    const known = this.#rows.get(key);
    if (known !== undefined) {
      countIfDue(known, { event, alerts }, state);
      known.until = at;
      known.times++;
      for (const alert of alerts) known.named.add(alert);
      return;
    }
    if (this.#rows.size >= WITHHELD_MAX) {
      this.more++;
      return;
    }
    const receiver = integrationName(integration, state);
    const why = causeName(cause, state);
    const times = { from: at, until: at, times: 1 };
    const named = new Set(alerts);
    const about = { integration, receiver, cause, why, alerts: [], index };
    const row: Open = { ...about, ...times, notifications: 0, named, last: null };
    countIfDue(row, { event, alerts }, state);
    this.#rows.set(key, row);
  }
}

/** Counts the decision in `notifications` if it would have notified the integration of the muted alerts. */
function countIfDue(
  row: Open,
  { alerts, event }: { readonly event: Decision; readonly alerts: readonly string[] },
  state: AlertingState | null,
): void {
  const group = state === null ? undefined : get(state.groups, event.group);
  const notified = group?.told[event.integration];
  const last = row.last ?? { alerts: new Set(notified?.firing), at: notified?.at ?? event.at };
  const repeatMs =
    state === null || group === undefined
      ? Infinity
      : routeOfGroup(state, group).route.repeatIntervalMs;
  const isDue = alerts.some((alert) => !last.alerts.has(alert)) || event.at - last.at > repeatMs;
  if (isDue) row.notifications++;
  row.last = { alerts: new Set(alerts), at: isDue ? event.at : last.at };
}
