/**
 * Creates the notices that say who has taken an alert, which means to acknowledge it, take it over or reassign it. They go
 * to each integration with `send_acknowledged`, to the former author, and to each other person who was paged for the alert
 * or sent it by hand.
 *
 * The fold creates them in the entry of the answer. So they need no decision, and no failover loses or repeats them.
 */

import { integrationKey, type Config, type Receiver } from '#commands/config/config.ts';
import { labelsFrom } from '#commands/labels.ts';
import { REASSIGNED } from '#commands/notifications/decisions.ts';
import { hasRule } from '#state/fold-rules.ts';
import { configOf, routeOfGroup, routingOf } from '#state/match/routing.ts';
import type { Group } from '#state/state.ts';
import { addToList } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import type { OnCallContext } from '#state/tables/notifications.ts';
import type { Transaction } from '#state/transaction.ts';
import { recordedKeys } from '../on-call/announced.ts';
import {
  directoryOf,
  escalatesIn,
  hasPerson,
  policyOfGroup,
  receiverOfKey,
} from '../on-call/directory.ts';
import { serves } from '../on-call/urgency.ts';
import { alertsOf } from './contents.ts';
import { quietIntegrations, oweNotice, type NoticeContent } from './notices.ts';
import { MANY_GROUPS_TEXT, owePacedNotice } from './paced-notices.ts';
import { alertsSentTo, lastSentAt, noticeChannelOf } from './paged-people.ts';

/**
 * If one request takes alerts in more groups than this, an integration gets a single notice about all of them.
 * Otherwise thousands of notices would use up the rate limit of a chat, and delay its next page.
 */
export const GROUPS_APART_MAX = 5;
/** A person whose last message about an alert is older than this is not told who takes the alert. */
const PAGED_WITHIN_MS = 3_600_000;

/** Who has taken one alert. */
interface Taking {
  readonly author: string;
  /** Who had acknowledged the alert until now, after a take-over or a reassignment. */
  readonly takenFrom?: string | undefined;
}

/** The takings of one entry, by group key and by fingerprint. */
type Takings = Map<string, Map<string, Taking>>;

type Reassignment = OnCallContext['reassigned'];

/** What one integration is to be told about the alerts that one author has taken. */
interface Telling {
  readonly integration: string;
  readonly receiver: Receiver;
  readonly author: string;
  readonly reason: 'acknowledged' | 'taken over' | typeof REASSIGNED;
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

/** Creates the notices for the alerts that this entry has acknowledged by hand, if the acknowledgements are still in force. */
export function* announceAcks(tx: Transaction): Interruptible<void> {
  if (tx.config === null) return;
  const { config } = tx.config.command;
  if (listenersOf(config).size === 0 && !directoryOf(config).isInUse) return;
  const takings: Takings = new Map();
  for (const fingerprint of tx.acknowledgedAlerts) {
    yield;
    const ack = tx.get('acks', fingerprint);
    if (ack !== undefined && ack.isHeld !== true) addTaking(tx, takings, fingerprint, ack);
  }
  yield* announce(tx, takings, undefined);
}

/** Creates the notices of a reassignment. `formerAuthors` says who had acknowledged the alerts, by fingerprint. */
export function* announceReassignment(
  tx: Transaction,
  reassignment: NonNullable<Reassignment>,
  alerts: Iterable<string>,
  formerAuthors: ReadonlyMap<string, string>,
): Interruptible<void> {
  const takings: Takings = new Map();
  for (const fingerprint of alerts) {
    const taking = { author: reassignment.author, takenFrom: formerAuthors.get(fingerprint) };
    yield addTaking(tx, takings, fingerprint, taking);
  }
  yield* announce(tx, takings, reassignment);
}

function addTaking(tx: Transaction, takings: Takings, fingerprint: string, taking: Taking): void {
  for (const key of tx.get('alerts', fingerprint)?.groups ?? [])
    takings.set(key, (takings.get(key) ?? new Map<string, Taking>()).set(fingerprint, taking));
}

/** Creates the notices of some takings. `reassigned` is undefined if they are acknowledgements. */
function* announce(
  tx: Transaction,
  takings: Takings,
  reassigned: Reassignment,
): Interruptible<void> {
  const { config } = configOf(tx).command;
  const { receivers } = routingOf(config);
  const reason = reassigned === undefined ? 'acknowledged' : REASSIGNED;
  const tellings = new Map<string, Telling>();
  /** Has the text `FINGERPRINT RECEIVER` for each alert of which a receiver is told. */
  const told = new Set<string>();
  const add = (about: Omit<Telling, 'alerts' | 'byGroup'>, group: Group, alert: string): void => {
    const name = JSON.stringify([about.integration, about.author, about.reason]);
    const telling = tellings.get(name) ?? { ...about, alerts: new Set(), byGroup: new Map() };
    tellings.set(name, telling);
    if (telling.alerts.has(alert)) return;
    telling.alerts.add(alert);
    addToList(telling.byGroup, group, alert);
    told.add(`${alert} ${about.receiver.name}`);
  };
  for (const [key, taken] of takings) {
    yield;
    const group = tx.get('groups', key);
    if (group === undefined) continue;
    for (const integration of recordedKeys(group)) {
      const receiver = listenersOf(config).get(integration);
      if (receiver === undefined) continue;
      for (const fingerprint of alertsSentTo(tx, group, integration, taken)) {
        yield;
        const { author, takenFrom } = taken.get(fingerprint) ?? {};
        const isTakenOver =
          !reassigned && receiver.isPerson === true && takenFrom === receiver.name;
        if (author === undefined || isTakenOver) continue;
        const isOfPolicy = receiver.name !== group.receiver;
        if (isOfPolicy && !escalatesIn(tx.get('alerts', fingerprint), group)) continue;
        add({ integration, receiver, author, reason }, group, fingerprint);
      }
    }
    for (const [fingerprint, { author, takenFrom = '' }] of reassigned ? [] : taken) {
      yield;
      const receiver = receivers.get(takenFrom);
      if (receiver?.isPerson !== true) continue;
      const serving = receiver.integrations.filter((each) =>
        serves(each, policyOfGroup(tx, group)),
      );
      for (const each of quietIntegrations(serving)) {
        const integration = integrationKey(receiver.name, each);
        add({ integration, receiver, author, reason: 'taken over' }, group, fingerprint);
      }
    }
  }
  for (const telling of tellings.values()) {
    const { alerts, byGroup, receiver } = telling;
    if (reassigned && receiver.isPerson === true) yield* tellPerson(tx, telling, reassigned);
    else if (byGroup.size > GROUPS_APART_MAX)
      oweNotice(tx, yield* contentOf(tx, telling, reassigned, [...alerts]));
    else
      for (const [group, own] of byGroup)
        oweNotice(tx, yield* contentOf(tx, telling, reassigned, own, group));
  }
  if (!hasRule(tx, 'takenNotices')) return;
  tellings.clear();
  for (const [name, { alerts, paged }] of yield* waitingPeople(tx, takings, told, reassigned)) {
    const receiver = receivers.get(name) as Receiver;
    const integration = noticeChannelOf(tx, receiver, paged);
    if (integration === undefined) continue;
    for (const [fingerprint, { author, group }] of alerts)
      yield add({ integration, receiver, author, reason }, group, fingerprint);
  }
  for (const telling of tellings.values()) yield* tellPerson(tx, telling, reassigned);
}

/** A person who is waiting to hear who has some alerts. */
interface Waiting {
  /** Who has taken each alert, and a group of the alert, by fingerprint. */
  readonly alerts: Map<string, { readonly author: string; readonly group: Group }>;
  /** The keys of the person's integrations that got a page for these alerts. */
  readonly paged: Set<string>;
}

/**
 * Returns the people who were paged for the taken alerts, sent them by hand, or had acknowledged them, by name. It leaves
 * out an alert if the person has taken it, or if `told` says that another notice tells the person.
 */
function* waitingPeople(
  tx: Transaction,
  takings: Takings,
  told: ReadonlySet<string>,
  reassigned: Reassignment,
): Interruptible<ReadonlyMap<string, Waiting>> {
  const people = new Map<string, Waiting>();
  for (const [key, taken] of takings) {
    const group = tx.get('groups', key);
    if (group === undefined) continue;
    // `askedAt` is the log time since which the person has been waiting for an answer.
    const add = (name: string, fingerprint: string, askedAt: number): Waiting | undefined => {
      const author = taken.get(fingerprint)?.author;
      if (author === undefined || author === name || told.has(`${fingerprint} ${name}`)) return;
      if (!reassigned && askedAt < formerAckEnd(tx, fingerprint, author)) return;
      const waiting = people.get(name) ?? { alerts: new Map(), paged: new Set() };
      people.set(name, waiting);
      waiting.alerts.set(fingerprint, { author, group });
      return waiting;
    };
    // A policy of low urgency pages nobody.
    for (const integration of policyOfGroup(tx, group)?.urgency === 'low'
      ? []
      : recordedKeys(group)) {
      yield;
      const name = receiverOfKey(integration);
      const sentAt = lastSentAt(tx, group, integration);
      if (!hasPerson(tx, name) || tx.at - sentAt > PAGED_WITHIN_MS) continue;
      for (const fingerprint of alertsSentTo(tx, group, integration, taken)) {
        add(name, fingerprint, sentAt)?.paged.add(integration);
        yield;
      }
    }
    for (const [fingerprint, { takenFrom }] of taken) {
      yield;
      for (const name of [tx.get('alerts', fingerprint)?.page?.author, takenFrom])
        if (name !== undefined && hasPerson(tx, name)) add(name, fingerprint, 0);
    }
  }
  return people;
}

/**
 * Returns the log time until which an author had an alert before this entry, or 0 if the author did not have it. If the
 * author renews an expired acknowledgement, or acknowledges a held alert, that is news only to whoever was paged since.
 */
function formerAckEnd({ base }: Transaction, fingerprint: string, author: string): number {
  const former = get(base.acks, fingerprint) ?? get(base.alerts, fingerprint)?.expiredAck;
  return former?.author === author ? former.expiresAt : 0;
}

/** Creates the one notice that tells a person of all the alerts of a telling. */
function* tellPerson(
  tx: Transaction,
  telling: Telling,
  reassigned: Reassignment,
): Interruptible<void> {
  const [group] = telling.byGroup.size === 1 ? telling.byGroup.keys() : [];
  owePacedNotice(tx, yield* contentOf(tx, telling, reassigned, [...telling.alerts], group));
}

/** Returns the content of one notice. `group` is absent if the alerts come from many groups. */
function* contentOf(
  tx: Transaction,
  { author, integration, reason, receiver }: Telling,
  reassigned: Reassignment,
  firing: readonly string[],
  group?: Group,
): Interruptible<NoticeContent> {
  const hasRoute = group !== undefined && group.formerIntervalMs === undefined;
  const escalation = hasRoute ? routeOfGroup(tx, group).route.escalation : undefined;
  return {
    groupText: group?.formerText ?? group?.text ?? MANY_GROUPS_TEXT,
    groupLabels: group?.labels ?? labelsFrom([]),
    receiver: receiver.name,
    integration,
    reason,
    ...(yield* alertsOf(tx, { firing, resolved: [] })),
    onCall: {
      ...(escalation !== undefined && { escalation }),
      ...(receiver.isPerson === true && { person: receiver.name }),
      ...(reassigned
        ? { reassigned }
        : { acknowledged: firing.map((fingerprint) => [fingerprint, author] as const) }),
    },
  };
}
