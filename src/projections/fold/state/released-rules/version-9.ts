/** Lists the fold rules of reducer version 9. These rules are released, and never change. */

import { interactiveIntegrations } from '#fold/alerting/answers/interactive.ts';
import { needsPointTimes } from '#fold/sources/conditions/formula.ts';
import { hasStaleAfter, withoutStaleAfter } from '../config/plain-stale-after.ts';
import type { FoldRuleDefinition } from '../fold-rule-definition.ts';

export const RULES_OF_9 = {
  /**
   * When an edit of a check or a heartbeat changes its alerts, they continue in successor alerts instead of being
   * notified as resolved.
   */
  successors: { since: 9 },
  /**
   * Several sources can fire the same label set. The alert follows the routes of all sources, and resolves when the
   * last source stops.
   */
  sharedAlerts: { since: 9 },
  /**
   * While an alert fires, a `held()` that has already reached its duration is not reset when its series stops
   * reporting.
   */
  lastingHolds: { since: 9 },
  /** A composite alert of Hosted Graphite's API has the metric and the value of the series that triggered it. */
  compositeCauses: { since: 9 },

  /**
   * If on-call is configured, the record of past notifications follows a moved or renamed integration, and overrides
   * follow a renamed schedule or person.
   */
  pairedReloads: { since: 9 },
  /** An escalation, a fallback or a digest continues when its alerts, or their successors, move to other groups. */
  movedGroups: { since: 9 },

  /** For each Prometheus rule, the state records which replicas fail and which replicas lack each label set. */
  ruleReplicas: { since: 9 },
  /** Notifications are not repeated for stale alerts of Prometheus rules. An older member cannot decode that reason. */
  staleAlerts: { since: 9 },
  /**
   * A Prometheus rule that is edited, renamed or moved keeps its label sets. Its first result links their alerts to
   * successors.
   */
  ruleSuccessors: { since: 9 },
  /**
   * Prometheus rule groups can allow partial responses and add query parameters. An older member cannot decode such a
   * group.
   */
  ruleGroupQueries: {
    since: 9,
    setting: 'params or partial_response_strategy: warn of a rule group',
    usedBy: ({ config }) =>
      config.monitors.some(({ ruleGroups = [] }) =>
        ruleGroups.some(({ allowsPartial, params }) => (allowsPartial ?? params) !== undefined),
      ),
  },

  /**
   * A notification that a service has accepted but not yet delivered is `unconfirmed`. The table `followed` lists it
   * for status polling.
   */
  followedMessages: { since: 9 },

  /**
   * An escalation records its start time if its group has notified before, so that earlier deliveries do not count for
   * it.
   */
  ownDeliveries: { since: 9 },

  /** A digest does not repeat what the previous digest delivered. */
  digestsOnce: { since: 9 },

  /** An alert with long labels or annotations, or with many routes, uses more of the capacity for alerts of checks. */
  largeAlerts: { since: 9 },
  /** A push whose `endsAt` is less than a second ahead of log time resolves its alert. */
  nearEnds: { since: 9 },
  /**
   * After a long gap, a wait for readings or pings continues with its remaining time, and forwarding clusters get time
   * to reconnect.
   */
  resumedWaits: { since: 9 },
  /**
   * While the number of shards changes, forwarded alerts do not expire until their new shards have had time to raise
   * them.
   */
  heldMoves: { since: 9 },
  /**
   * A shard accepts the hand-over of an alert even if it already has readings of the series, unless those readings show
   * a recovery.
   */
  lateTakeOvers: { since: 9 },
  /** The state records which definitions of the API a reload has replaced with different definitions from the file. */
  replacedDefinitions: { since: 9 },
  /** The API can define people, schedules and escalation policies. An older member cannot decode such a change. */
  onCallDefinitions: { since: 9 },

  /** Secret links give access to the calendars of schedules, and are stored in the table `calendarLinks`. */
  calendarLinks: { since: 9, kind: 'calendarLink' },
  revokedCalendarLinks: { since: 9, kind: 'revokeCalendarLink' },
  /** The leader reviews schedules, to send shift notices and to warn of gaps. The table `scheduleWatches` has the results. */
  scheduleReviews: {
    since: 9,
    kind: 'scheduleReview',
    setting: 'shift_notice of a person, or gaps of a schedule',
    usedBy: ({ config: { receivers, schedules = [] } }) =>
      receivers.some(({ shiftNoticeMs }) => shiftNoticeMs !== undefined) ||
      schedules.some(({ gapWarningMs }) => gapWarningMs !== undefined),
  },
  /** An integration with `send_acknowledged` gets a notice when an alert that it was notified of is acknowledged. */
  ackNotices: {
    since: 9,
    setting: 'send_acknowledged of an integration',
    usedBy: ({ config: { receivers } }) =>
      receivers.some(({ integrations }) =>
        integrations.some((each) => each.sendAcknowledged === true),
      ),
  },
  /** Several people can share a shift. An older member cannot decode such a rotation. */
  sharedShifts: {
    since: 9,
    setting: 'several people in one shift',
    usedBy: ({ config: { schedules = [] } }) =>
      schedules.some(({ rotations }) => rotations.some(({ people }) => people.some(Array.isArray))),
  },

  /** Users sign in with OpenID Connect, and the table `sessions` stores their sessions. */
  sessions: { since: 9, kind: 'signIn' },
  signOuts: { since: 9, kind: 'signOut' },

  /**
   * Escalations and delivery deadlines pause while their alerts are briefly resolved. Acknowledgements with a duration
   * survive such a dip. An `unack` or `escalate` during the dip takes effect when the alert returns.
   */
  pauses: {
    since: 9,
    setting: 'resume_within of an escalation',
    usedBy: ({ config }) =>
      config.escalations?.some(({ resumeWithinMs }) => resumeWithinMs !== undefined) === true,
  },
  /**
   * A hand-over at a shift change does not wait for the group's next tick, and a person who is off call gets only
   * resolutions.
   */
  promptHandOvers: { since: 9 },
  /** When an acknowledgement expires or is withdrawn, an escalation starts without waiting for `group_interval`. */
  promptRestarts: { since: 9 },

  /**
   * Windows order points by their timestamps, named inputs are evaluated one series step at a time, and an incomplete
   * total neither fires nor resolves an alert.
   */
  timedWindows: {
    since: 9,
    setting:
      'median, abs, a window over an expression, an input with some of the captures, or N of M with named inputs',
    usedBy: ({ config }) => config.expressionChecks?.some(needsPointTimes) === true,
  },

  /**
   * A person can ask for the next escalation step. An acknowledgement records the last step that was taken, so that the
   * escalation can continue from there.
   */
  requestedSteps: { since: 9, kind: 'escalate' },
  /** A person can page a person, a schedule or an escalation policy by hand, and close that page. */
  pages: { since: 9, kind: 'page' },
  closedPages: { since: 9, kind: 'closePage' },

  /** The state records roughly when each series was last read, and when each check was last edited. */
  readTimes: { since: 9 },
  /** After an edit of a monitor, its health is unknown until its next result. */
  editedPolls: { since: 9 },
  /**
   * A plain check stores its `stale_after`. After that time without a reading, views show the series as having no
   * value.
   */
  plainStaleAfter: {
    since: 9,
    setting: 'values of stale_after in checks with only a threshold',
    usedBy: ({ config }) => config.checks.some(hasStaleAfter),
    strip: withoutStaleAfter,
    wasIgnored: true,
    onlyAffectsViews: true,
  },

  /**
   * Readings carry the timestamps that their senders gave them, and checks order points by these timestamps (ADR 14).
   */
  pointTimes: { since: 9, fields: ['times', 'replaces'] },
  /** Checks can exclude series. An older member cannot decode such a check. */
  exclusions: {
    since: 9,
    setting: 'exclude of a check',
    usedBy: ({ config }) =>
      [...config.checks, ...(config.expressionChecks ?? [])].some(
        ({ exclude }) => exclude !== undefined,
      ),
  },

  /**
   * Pings carry a run id and the tail of their body. A heartbeat stores its unfinished runs and its most recent pings.
   */
  pingDetails: { since: 9, fields: ['runId', 'outputEnd'] },

  /** A person can answer in a chat or by phone, and the actor of an answer names its channel. */
  answers: {
    since: 9,
    kind: 'answer',
    setting: 'integrations with interactive: true',
    usedBy: ({ config }) => interactiveIntegrations(config).size > 0,
  },
  /** The state remembers the messages of interactive integrations, and what their last edit shows. */
  editedMessages: { since: 9, kind: 'edited' },
  /** The leader records which connections for answers are down. */
  connections: { since: 9, kind: 'connections' },
  /** People have identities, which say who is acting. An older member cannot decode such a person. */
  identities: {
    since: 9,
    setting: 'email, slack_id or telegram_id of a person',
    usedBy: ({ config }) =>
      config.receivers.some(
        (each) => (each.email ?? each.slackId ?? each.telegramId) !== undefined,
      ),
  },
} as const satisfies Readonly<Record<string, FoldRuleDefinition>>;
