/** Lists the fold rules of reducer version 10. These rules are released, and never change. */

import { isEmptyTurn } from '#commands/on-call/schedules.ts';
import {
  interactiveIntegrations,
  isForKnownPeopleOnly,
  isInteractive,
} from '#fold/alerting/answers/interactive.ts';
import { usesPercentile } from '#fold/sources/conditions/formula.ts';
import { hasPartialCaptures } from '#fold/sources/conditions/input-patterns.ts';
import { hasSetting } from '../config/settings.ts';
import { keepsLastValue, withoutKeptValues } from '../config/written-stale-after.ts';
import type { FoldRuleDefinition } from '../fold-rule-definition.ts';

export const RULES_OF_10 = {
  /** An acknowledgement also covers alike alerts that fire later: see `on-call/ack-holds.ts`. */
  ackHolds: {
    since: 10,
    setting: 'ack_hold of an escalation',
    usedBy: ({ config }) =>
      config.escalations?.some(({ ackHoldMs }) => ackHoldMs !== undefined) === true,
  },
  /** A policy of low urgency sends only quiet messages, and an integration of a person can serve one urgency. */
  urgency: {
    since: 10,
    setting: 'urgency of an escalation or of an integration',
    usedBy: ({ config: { escalations = [], receivers } }) =>
      [...escalations, ...receivers.flatMap(({ integrations }) => integrations)].some(
        ({ urgency }) => urgency !== undefined,
      ),
  },
  /** A person can take over the acknowledgement of another author. */
  ackTakeOvers: { since: 10, fields: ['take'] },
  /** `ack_timeout` does not end the acknowledgement of a page by hand. */
  pagesStayAcknowledged: { since: 10 },
  /** An escalation records who has pressed Escalate in its current round, to spare them their delayed integrations. */
  stepRequesters: { since: 10 },
  /** An alert records that it has expired, or that an edit has ended it, so that no message reports a recovery. */
  expiryMarks: { since: 10 },
  /** A person can forget series. Their alerts record who has ended them. */
  forgettingByHand: { since: 10, fields: ['byHand'] },
  /** If an edit moves a running shift, the people who gain or lose the shift get a shift notice. */
  movedShiftNotices: { since: 10, fields: ['movedShifts'] },
  /** A call that rang unanswered shows that its integration works, so the call clears the row in `failures`. */
  unansweredCalls: { since: 10 },
  /** If an edit removes or restores the person of an override, the people whom the override replaces get a shift notice. */
  strandedOverrideNotices: { since: 10 },
  /** An alert records whose acknowledgement has expired, so that the next page can say so. */
  expiredAckMarks: { since: 10 },
  /** The author of an acknowledgement gets a notice when it runs out, and when its alert resolves. */
  ackEndNotices: { since: 10 },
  /** An alert that may escalate records that it has fired again soon after it resolved, so that its page can say so. */
  returnMarks: { since: 10 },
  /** With on-call keys, a pushed alert starts no later than its arrival, because its start shows whether it has returned. */
  noFutureStarts: { since: 10 },
  /** For one `group_interval` of a pause, any alert of the group resumes the escalation, even if a tick has come. */
  replacementsResume: { since: 10 },
  /** If an escalation moves to the group of a successor, an unconfirmed page that has a delivery deadline is sent again. */
  unconfirmedPagesMove: { since: 10 },

  /** A subscription sends the alerts that match it to a policy or a receiver, beside the routing tree. */
  subscriptions: {
    since: 10,
    setting: 'subscriptions',
    usedBy: ({ config }) => config.subscriptions !== undefined,
  },

  /** Other tools open and close alerts through intakes, and a person can close them too: see `sources/intakes/`. */
  intakes: {
    since: 10,
    kind: 'intake',
    fields: ['closedBy'],
    setting: 'intakes',
    usedBy: ({ config }) => config.intakes !== undefined,
  },

  /** A turn of a rotation can have nobody. An older member would not apply the later rotations during that turn. */
  emptyTurns: {
    since: 10,
    setting: 'an empty turn in a rotation',
    usedBy: ({ config: { schedules = [] } }) =>
      schedules.some(({ rotations }) => rotations.some(({ people }) => people.some(isEmptyTurn))),
  },
  /** Several rotations can be on call together. An older member cannot decode such a rotation. */
  rotationChains: {
    since: 10,
    setting: 'together of a rotation',
    usedBy: ({ config: { schedules = [] } }) =>
      schedules.some(({ rotations }) => rotations.some(({ together }) => together === true)),
  },

  /** An override can put several people on call, or nobody. */
  overridePeople: { since: 10, fields: ['people'] },

  /** A capture can have text beside it in its path element. An older member cannot compile such a check. */
  partialCaptures: {
    since: 10,
    setting: 'a capture inside a path element or tag value, such as df-<mount>',
    usedBy: ({ config }) => config.expressionChecks?.some(hasPartialCaptures) === true,
  },

  /** An integration can refuse the answers of strangers. An older member would take these answers. */
  knownPeopleOnly: {
    since: 10,
    setting: 'known_people_only of an integration',
    usedBy: ({ config }) =>
      [...interactiveIntegrations(config).values()].some(isForKnownPeopleOnly),
  },
  /** The state remembers why an integration can deliver nothing, such as a STOP: see `notifications/obstacles.ts`. */
  obstacles: { since: 10, kind: 'obstacle', fields: ['obstacle'] },
  /** The state remembers Pushover's sirens, so that the leader can stop them. An actor can have the kind `pushover`. */
  sirens: {
    since: 10,
    setting: 'interactive or api_url of a Pushover integration',
    usedBy: ({ config }) =>
      config.receivers.some(({ integrations }) =>
        integrations.some(
          (each) =>
            each.type === 'pushover' && (isInteractive(each) || hasSetting(each, 'api_url')),
        ),
      ),
  },

  /** A check with a window or with named inputs is evaluated once for each step: see `sources/steps/`. */
  steps: {
    since: 10,
    setting: 'step, delay or percentile in a check',
    usedBy: ({ config }) =>
      config.expressionChecks?.some(
        (check) => (check.stepMs ?? check.delayMs) !== undefined || usesPercentile(check),
      ) === true,
  },
  /** A check stores that `stale_after: 10m` is written. Before steps, every input keeps its last value anyway. */
  writtenStaleAfter: {
    since: 10,
    setting: 'the differences between stale_after: 10m and its default',
    usedBy: ({ config }) => config.expressionChecks?.some(keepsLastValue) === true,
    strip: withoutKeptValues,
    wasIgnored: true,
    onlyAffectsViews: true,
  },
} as const satisfies Readonly<Record<string, FoldRuleDefinition>>;
