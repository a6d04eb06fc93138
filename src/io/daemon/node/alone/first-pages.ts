/**
 * Stands between the dispatcher of a copy and the notifiers. A member that is alone knows too little to say that a problem is
 * over, and nobody can acknowledge its pages. So it sends a message only if that message tells its destination of a firing
 * alert for the first time. Any other message counts as delivered, so that the copy's escalations go on.
 *
 * Each page is marked, offers no way to answer, and leaves a record.
 */

import { ALONE_ANNOTATION } from '#base/ports/alone.ts';
import type { Cancellation } from '#base/ports/cancellation.ts';
import type { Delivery, DeliveryResult, Notifier } from '#base/ports/notifier.ts';
import { withLabel } from '#commands/labels.ts';
import { isNotice } from '#commands/notifications/decisions.ts';
import { OWN_FAULT_STATUS, type Outcome } from '#commands/notifications/delivery.ts';
import { asTemplate } from '#fold/alerting/life-cycle/raised-alerts.ts';
import { isForward } from '#fold/alerting/notifications/forwards.ts';
import { isQuiet, isResolution } from '#fold/alerting/on-call/urgency.ts';
import type { Alert, Notification, State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import type { Transition } from '#state/transitions.ts';
import type { Records } from './records.ts';

const WITHHELD: DeliveryResult = { result: 'delivered', status: 0, detail: 'withheld' };
const TOO_LATE: DeliveryResult = {
  result: 'retry',
  status: OWN_FAULT_STATUS,
  detail: 'not sent, because the member has a sign of a leader',
};

export interface FirstPagesOptions {
  readonly node: string;
  /** Tells this copy from all other copies. Notification ids do not, because the cluster uses the same log indexes. */
  readonly copyId: string;
  /** The state from which the copy began. It says what the cluster has sent. */
  readonly before: Pick<State, 'alerts' | 'groups' | 'notifications'>;
}

export interface FirstPagesModules {
  readonly records: Records;
  readonly state: () => State;
  readonly isPaging: () => boolean;
}

/** The destinations that the copy has told of one occurrence of an alert, or is telling now. */
interface Told {
  readonly occurrence: string;
  readonly destinations: Set<string>;
}

export class FirstPages {
  readonly #options: FirstPagesOptions;
  readonly #modules: FirstPagesModules;
  /** By fingerprint. It has only alerts that fire in the copy. */
  readonly #told = new Map<string, Told>();
  readonly #listed = new WeakMap<readonly string[], ReadonlySet<string>>();

  constructor(options: FirstPagesOptions, modules: FirstPagesModules) {
    this.#options = options;
    this.#modules = modules;
  }

  /** Returns the notifiers for the copy's dispatcher. */
  wrap(notifiers: ReadonlyMap<string, Notifier>): ReadonlyMap<string, Notifier> {
    const wrapped = (notifier: Notifier): Notifier => ({
      ...notifier,
      send: (delivery, signal) => this.#send(notifier, delivery, signal),
    });
    return new Map(Array.from(notifiers, ([type, notifier]) => [type, wrapped(notifier)]));
  }

  /** Call with the transitions of each entry that the copy has folded. */
  folded(transitions: readonly Transition[]): void {
    for (const each of transitions)
      if (each.kind === 'resolved') this.#told.delete(each.fingerprint);
  }

  /** Call with the final status of a message that a service had only accepted. */
  settled({ detail, notification: id, result, try: tries }: Outcome): void {
    const row = get(this.#modules.state().notifications, id);
    if (row === undefined || result === 'unknown') return;
    if (result === 'rejected') this.#forget(row, firingOf(row));
    this.#modules.records.end(this.#recordId(id, tries), { result, detail });
  }

  async #send(
    notifier: Notifier,
    delivery: Delivery,
    signal: Cancellation,
  ): Promise<DeliveryResult> {
    const { isPaging, records, state } = this.#modules;
    const { id, notification } = delivery;
    const { integration, lastAt: at, reason } = notification;
    if (isForward(notifier) || isNotice(reason) || isResolution(reason)) return WITHHELD;
    const firing = firingOf(notification);
    // Mark the alerts before sending, because another group may have the same alerts for the same destination.
    const news = firing.filter((key) => this.#markIfNew(key, notification));
    if (news.length === 0) return WITHHELD;
    const recordId = this.#recordId(id, delivery.try);
    const alerts = [...new Set([...news, ...firing])].flatMap((key) => {
      const alert = get(state().alerts, key);
      return alert === undefined ? [] : [alert.labels];
    });
    records.dropIfUnsent(this.#recordId(id, delivery.try - 1));
    await records.begin({ id: recordId, at, integration, alerts });
    const sent = isPaging() ? await notifier.send(this.#marked(delivery), signal) : TOO_LATE;
    if (sent.result !== 'delivered' && sent.result !== 'accepted') this.#forget(notification, news);
    records.end(recordId, sent);
    if (!isPaging()) records.dropIfUnsent(recordId);
    return sent;
  }

  #recordId(notification: string, tries: number): string {
    return `${this.#options.copyId}/${notification}/${tries}`;
  }

  /** Returns whether the alert fires and is news to the destination. It is no longer news afterwards. */
  #markIfNew(key: string, notification: Notification): boolean {
    const alert = get(this.#modules.state().alerts, key);
    if (alert?.resolved !== false || this.#hasClusterTold(key, alert, notification)) return false;
    const known = this.#told.get(key);
    const occurrence = occurrenceOf(alert);
    const told =
      known?.occurrence === occurrence ? known : { occurrence, destinations: new Set<string>() };
    this.#told.set(key, told);
    const destination = destinationOf(notification);
    if (told.destinations.has(notification.integration) || told.destinations.has(destination))
      return false;
    told.destinations.add(destination);
    return true;
  }

  #forget(notification: Notification, keys: readonly string[]): void {
    for (const key of keys) this.#told.get(key)?.destinations.delete(destinationOf(notification));
  }

  #hasClusterTold(key: string, alert: Alert, notification: Notification): boolean {
    const { alerts, groups, notifications } = this.#options.before;
    const former = get(alerts, key);
    if (former?.resolved !== false || occurrenceOf(former) !== occurrenceOf(alert)) return false;
    return former.groups.some((group) => {
      const last = get(groups, group)?.told[notification.integration];
      if (last === undefined || last.unconfirmed?.isUndelivered === true) return false;
      const row = get(notifications, last.notification);
      // If the row of the cluster's message is gone, that message may have been quiet.
      const wasLoud =
        row === undefined ? notification.reason === 'repeat interval elapsed' : !isQuiet(row);
      if (!wasLoud && !isQuiet(notification)) return false;
      // The message was about an earlier occurrence, if the alert began or got worse after it.
      const decidedIndex = Number.parseInt(last.notification, 10);
      if ((former.firedIndex ?? 0) > decidedIndex || (former.renewedAt ?? 0) > last.at)
        return false;
      return this.#listed.getOrInsertComputed(last.firing, (keys) => new Set(keys)).has(key);
    });
  }

  #marked(delivery: Delivery): Delivery {
    const { copyId, node } = this.#options;
    const { ackUrl: _link, interaction: _buttons, receipt: _message, ...plain } = delivery;
    const text = `Sent by ${node} without a majority of the Tocsin cluster. It cannot be acknowledged.`;
    const alerts = delivery.notification.alerts
      .filter(({ resolved }) => !resolved)
      .map((alert) => ({
        ...alert,
        annotations: withLabel(
          alert.annotations,
          ALONE_ANNOTATION,
          alert.value === null ? text : asTemplate(text),
        ),
      }));
    return {
      ...plain,
      idempotencyKey: delivery.idempotencyKey.replace(
        '/',
        () => `/${encodeURIComponent(node)}-${copyId}/`,
      ),
      notification: { ...withoutResolved(delivery.notification), alerts, sentAloneBy: node },
    };
  }
}

function firingOf({ firing, unnamed = [] }: Notification): readonly string[] {
  return [...firing, ...unnamed];
}

function occurrenceOf({ renewedAt = 0, startsAt }: Alert): string {
  return `${startsAt} ${renewedAt}`;
}

/** A quiet message wakes nobody, so a later page to the same integration is still the first. */
function destinationOf(notification: Notification): string {
  return isQuiet(notification) ? `${notification.integration} quietly` : notification.integration;
}

/** Removes the resolved alerts from the lists and counts of a notification, a digest or a bundle. */
function withoutResolved(notification: Notification): Notification {
  const { bundle, digest } = notification.onCall ?? {};
  const onCall = notification.onCall && {
    ...notification.onCall,
    ...(digest && { digest: { ...digest, resolved: 0 } }),
    ...(bundle && {
      bundle: {
        sets: bundle.sets.filter(({ state }) => state !== 'resolved' && state !== 'ended'),
        counts: { ...bundle.counts, resolved: 0, ended: 0 },
      },
    }),
  };
  return { ...notification, resolved: [], ...(onCall && { onCall }) };
}
