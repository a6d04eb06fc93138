/**
 * Creates the notices that say who has acknowledged an alert. They go to each integration with `send_acknowledged`, and
 * after a take-over to the former author.
 *
 * The fold creates them in the entry of the acknowledgement. So they need no decision, and no failover loses or repeats
 * them.
 */

import { integrationKey, type Config, type Receiver } from '#commands/config/config.ts';
import { labelsFrom } from '#commands/labels.ts';
import { routeOfGroup, routingOf } from '#state/match/routing.ts';
import type { Group } from '#state/state.ts';
import { addToList } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Ack } from '#state/tables/on-call/acks.ts';
import type { Transaction } from '#state/transaction.ts';
import { recordedKeys } from '../on-call/announced.ts';
import { directoryOf, escalatesIn, policyOfGroup } from '../on-call/directory.ts';
import { serves } from '../on-call/urgency.ts';
import { alertsOf } from './contents.ts';
import { confirmedAlerts } from './followed.ts';
import { quietIntegrations, oweNotice } from './notices.ts';

/**
 * If one request acknowledges alerts in more groups than this, an integration gets a single notice about all of them.
 * Otherwise thousands of notices would use up the rate limit of a chat, and delay its next page.
 */
export const GROUPS_APART_MAX = 5;
/** The group key that receivers see in a notice about many groups. */
export const MANY_GROUPS_TEXT = 'acknowledged:{}';

/** What one integration is to be told about the acknowledgements of one author. */
interface Telling {
  readonly integration: string;
  readonly receiver: Receiver;
  readonly author: string;
  readonly reason: 'acknowledged' | 'taken over';
  /** The fingerprints of the alerts. An alert that the integration got in two groups is listed once. */
  readonly alerts: Set<string>;
  readonly byGroup: Map<Group, string[]>;
}

const LISTENERS = new WeakMap<Config, ReadonlyMap<string, Receiver>>();

/** Returns the receiver of each integration that has `send_acknowledged`, by integration key. */
function listenersOf(config: Config): ReadonlyMap<string, Receiver> {
  const listeners =
    LISTENERS.get(config) ??
    new Map(
      config.receivers.flatMap((receiver) =>
        receiver.integrations
          .filter(({ sendAcknowledged }) => sendAcknowledged === true)
          .map((each) => [integrationKey(receiver.name, each), receiver] as const),
      ),
    );
  LISTENERS.set(config, listeners);
  return listeners;
}

/** Creates the notices for the alerts that this entry has acknowledged. */
export function* announceAcks(tx: Transaction): Interruptible<void> {
  if (tx.config === null) return;
  const { config } = tx.config.command;
  const listeners = listenersOf(config);
  if (listeners.size === 0 && !directoryOf(config).isInUse) return;
  const tellings = new Map<string, Telling>();
  const tellingOf = (about: Omit<Telling, 'alerts' | 'byGroup'>): Telling => {
    const name = JSON.stringify([about.integration, about.author, about.reason]);
    const telling = tellings.get(name) ?? { ...about, alerts: new Set(), byGroup: new Map() };
    tellings.set(name, telling);
    return telling;
  };
  for (const [key, acks] of yield* acksByGroup(tx)) {
    yield;
    const group = tx.get('groups', key);
    if (group === undefined) continue;
    for (const integration of recordedKeys(group)) {
      const receiver = listeners.get(integration);
      if (receiver === undefined) continue;
      for (const fingerprint of alertsKnownTo(tx, group, integration)) {
        yield;
        const { author, takenFrom } = acks.get(fingerprint) ?? {};
        if (author === undefined || (receiver.isPerson === true && takenFrom === receiver.name))
          continue;
        const isOfPolicy = receiver.name !== group.receiver;
        if (isOfPolicy && !escalatesIn(tx.get('alerts', fingerprint), group)) continue;
        addAlert(
          tellingOf({ integration, receiver, author, reason: 'acknowledged' }),
          group,
          fingerprint,
        );
      }
    }
    for (const [fingerprint, { author, takenFrom = '' }] of acks) {
      yield;
      const receiver = routingOf(config).receivers.get(takenFrom);
      if (receiver?.isPerson !== true) continue;
      const serving = receiver.integrations.filter((each) =>
        serves(each, policyOfGroup(tx, group)),
      );
      for (const each of quietIntegrations(serving)) {
        const integration = integrationKey(receiver.name, each);
        addAlert(
          tellingOf({ integration, receiver, author, reason: 'taken over' }),
          group,
          fingerprint,
        );
      }
    }
  }
  for (const telling of tellings.values()) {
    if (telling.byGroup.size > GROUPS_APART_MAX) yield* tell(tx, telling, [...telling.alerts]);
    else for (const [group, alerts] of telling.byGroup) yield* tell(tx, telling, alerts, group);
  }
}

function addAlert({ alerts, byGroup }: Telling, group: Group, fingerprint: string): void {
  if (alerts.has(fingerprint)) return;
  alerts.add(fingerprint);
  addToList(byGroup, group, fingerprint);
}

/** Returns the entry's acknowledgements by hand that are still in force, by group key and by fingerprint. */
function* acksByGroup(
  tx: Transaction,
): Interruptible<ReadonlyMap<string, ReadonlyMap<string, Ack>>> {
  const byGroup = new Map<string, Map<string, Ack>>();
  for (const fingerprint of tx.acknowledgedAlerts) {
    yield;
    const ack = tx.get('acks', fingerprint);
    if (ack === undefined || ack.isHeld === true) continue;
    for (const key of tx.get('alerts', fingerprint)?.groups ?? [])
      byGroup.set(key, (byGroup.get(key) ?? new Map<string, Ack>()).set(fingerprint, ack));
  }
  return byGroup;
}

/**
 * Returns the alerts of a group that the integration may have got as firing. An attempt that is running, or whose
 * outcome is unknown, counts too, because a person can answer a page before its delivery is recorded.
 */
function alertsKnownTo(tx: Transaction, group: Group, integration: string): readonly string[] {
  const told = group.told[integration];
  const owed = tx.get('notifications', group.owed[integration] ?? '');
  return [
    told?.unconfirmed?.isUndelivered === true ? confirmedAlerts(told) : told?.firing,
    told?.unresolved,
    told?.leftUntold,
    group.doubts?.[integration]?.maybe,
    owed?.status === 'trying' ? owed.firing : undefined,
  ].flatMap((alerts) => alerts ?? []);
}

/** Creates one notice. `group` is absent if the alerts come from many groups. */
function* tell(
  tx: Transaction,
  { author, integration, reason, receiver }: Telling,
  firing: readonly string[],
  group?: Group,
): Interruptible<void> {
  const hasRoute = group !== undefined && group.formerIntervalMs === undefined;
  const escalation = hasRoute ? routeOfGroup(tx, group).route.escalation : undefined;
  oweNotice(tx, {
    groupText: group?.formerText ?? group?.text ?? MANY_GROUPS_TEXT,
    groupLabels: group?.labels ?? labelsFrom([]),
    receiver: receiver.name,
    integration,
    reason,
    ...(yield* alertsOf(tx, { firing, resolved: [] })),
    onCall: {
      ...(escalation !== undefined && { escalation }),
      ...(receiver.isPerson === true && { person: receiver.name }),
      acknowledged: firing.map((fingerprint) => [fingerprint, author] as const),
    },
  });
}
