/** Lists the fold rules of reducer version 11. These rules are released, and never change. */

import { withoutSenderFields } from '#commands/input/intakes.ts';
import {
  callsAddDuration,
  hasLabels,
  hasNewerIntegrationKey,
  withoutReceiverLabels,
} from '../config/alertmanager-settings.ts';
import type { FoldRuleDefinition } from '../fold-rule-definition.ts';

export const RULES_OF_11 = {
  /** A backup has format 2, which includes the journal. Earlier releases cannot restore such a backup. */
  journalInBackups: { since: 11 },
  /** A long window keeps up to 360 points, and not only 64. */
  longWindows: { since: 11 },
  /** For `equal` of an inhibition rule, an `alertname` that is only the name of an intake equals no other `alertname`. */
  borrowedNamesDiffer: { since: 11 },
  /** The text of a heartbeat or an intake of the API has the hash of its key, in place of the key. */
  hashedKeys: { since: 11 },
  /** Integrations have the keys of Alertmanager 0.35. An older leader would send their messages without these keys. */
  newerIntegrationKeys: {
    since: 11,
    setting:
      'post_updates_to_thread of Slack, message_text of Rocket.Chat or metadata of incident.io',
    usedBy: hasNewerIntegrationKey,
  },
  addDuration: { since: 11, setting: 'addDuration in a template', usedBy: callsAddDuration },
  /** A receiver stores its labels. Earlier releases accept the key and drop it. */
  receiverLabels: {
    since: 11,
    setting: 'labels of receivers',
    usedBy: ({ config }) => config.receivers.some(hasLabels),
    strip: withoutReceiverLabels,
    wasIgnored: true,
    onlyAffectsViews: true,
  },
  /**
   * A repeated trigger of an intake pages if its problem is new, or is worse in any words. Events say whether they
   * lacked an id, and the bodies of well-known senders are recognized.
   */
  intakeRenewals: {
    since: 11,
    strip: (command) => (command.kind === 'intake' ? withoutSenderFields(command) : command),
  },
  /** The mapping of an intake can say when a problem began or ended. */
  mappedTimes: {
    since: 11,
    setting: 'mapping.changed of an intake',
    usedBy: ({ config }) =>
      config.intakes?.some(({ mapping }) => mapping?.changed !== undefined) === true,
  },
  /** Alike alerts also agree in the labels that name their environment, such as `env` and `cluster`. */
  alikeEnvironments: { since: 11 },
  /** A policy can have its own `ack_timeout`. An older member cannot decode such a policy. */
  policyAckTimeouts: {
    since: 11,
    setting: 'ack_timeout of an escalation',
    usedBy: ({ config }) =>
      config.escalations?.some(({ ackTimeoutMs }) => ackTimeoutMs !== undefined) === true,
  },
  /** If a channel fails to send the resolution of the alert of `delivery_failures`, that raises no new alert. */
  failureAlertsEnd: { since: 11 },
  /** `delivery_failures` can omit `receiver`. After a rollback, an earlier release could not load such a file. */
  routedFailureAlerts: { since: 11, setting: 'delivery_failures without receiver' },
  /** A schedule can announce each change of shifts. An older member cannot decode such a schedule, or its reviews. */
  shiftAnnouncements: {
    since: 11,
    setting: 'announce of a schedule',
    usedBy: ({ config }) =>
      config.schedules?.some(({ announce }) => announce !== undefined) === true,
  },
  /** People can write notes on alerts, and the comment of an acknowledgement is a note too. */
  notes: { since: 11, kind: 'note' },
  /** People can give an alert to another escalation policy. */
  reassignments: { since: 11, kind: 'reassign' },
  /** One request can replace a person in every schedule. Its overrides store the absence. */
  absences: { since: 11, fields: ['absence'] },
  /** The deletion of a person can name a successor. An older member cannot decode such a deletion. */
  leavers: { since: 11 },
  /** The sessions of a deleted person end, and the audit can record that an admin has ended a user's sessions. */
  endedSessions: { since: 11 },
  /** An alert counts how often it has returned since a person acknowledged it. */
  returnCounts: { since: 11 },
  /** An acknowledgement by the sender of an intake begins no hold. */
  sendersBeginNoHolds: { since: 11 },
  /** An alert that fires again is no longer departed from the groups that it joins, also without definitions of the API. */
  returnsEndDepartures: { since: 11 },
  /**
   * A refused page is sent again when its own channel gets new credentials, even if other channels keep the old
   * credentials. A reload also sends it again if the credentials are in a file.
   */
  replacedCredentials: { since: 11 },
  /** `global` can have providers. An older leader would read the people of the API again without their providers. */
  providers: {
    since: 11,
    setting: 'a key of Twilio, ntfy or Pushover in global',
  },
  /** A step of low urgency uses a person's channels with `urgency: high` while all their quiet channels are failing. */
  substituteChannels: { since: 11 },
  /** Notifications to a person's phone that are beyond its allowance wait, and leave together as a bundle. */
  bundles: {
    since: 11,
    setting: 'bundle of a person',
    usedBy: ({ config }) => config.receivers.some(({ sendsSingly }) => sendsSingly !== undefined),
  },
  /** People change their own channels. The log has the codes that verify a new destination, and the tries of each code. */
  channelCodes: { since: 11, kind: 'issueCode' },
  channelCodeTries: { since: 11, kind: 'tryCode' },
  /** A silence and an override store the authenticated user beside their author, which a client can choose freely. */
  verifiedUsers: { since: 11 },
  /** A person can have a `login`. An older member cannot decode such a person. */
  logins: {
    since: 11,
    setting: 'login of a person',
    usedBy: ({ config }) => config.receivers.some(({ login }) => login !== undefined),
  },
  /** Teams are a kind of definition. The key `team` needs no fold rule of its own, because it must name a team. */
  teams: { since: 11, setting: 'teams', usedBy: ({ config }) => config.teams !== undefined },
  /** The guided setup marks the policies and subscriptions that it has made. An older member cannot decode the mark. */
  setupMarks: {
    since: 11,
    setting: 'setup of an escalation or of a subscription',
    usedBy: ({ config: { escalations = [], subscriptions = [] } }) =>
      [...escalations, ...subscriptions].some(({ setup }) => setup !== undefined),
  },
  /** A subscription with `otherwise` yields alerts to other subscriptions. An older member cannot decode it. */
  yieldingSubscriptions: {
    since: 11,
    setting: 'otherwise of a subscription',
    usedBy: ({ config }) =>
      config.subscriptions?.some(({ isOtherwise }) => isOtherwise !== undefined) === true,
  },
} as const satisfies Readonly<Record<string, FoldRuleDefinition>>;
