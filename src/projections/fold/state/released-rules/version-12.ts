/** Lists the fold rules of reducer version 12. These rules are released, and never change. */

import { lacksChannels } from '#commands/config/config.ts';
import { withoutFallMarks } from '#commands/input/intakes.ts';
import type { FoldRuleDefinition } from '../fold-rule-definition.ts';

export const RULES_OF_12 = {
  // Holds and bundles
  /** Alike alerts differ only in the labels that name a machine: see `alerts/any-machine.ts`. */
  alikeMachines: { since: 12 },
  /** A set of a bundle is one problem, and a bundle names only as many sets as its channel can say whole. */
  bundledProblems: { since: 12 },
  /** A page about problems that its channel has named in the last hour waits up to five minutes for a bundle. */
  knownProblemsWait: { since: 12 },

  // Policies and teams
  /**
   * A policy takes an alert from a catch-all, or keeps a reassigned alert, only while it can wake somebody. A decision lists
   * the alerts that join or leave their catch-alls.
   */
  wakingTeams: { since: 12, fields: ['toCatchAll', 'fromCatchAll'] },
  /** A step that can reach none of its people does not wait, even if its receivers were notified. */
  unreachableSteps: { since: 12 },
  /** When a person leaves, the acknowledgements and holds under their name in another case end too, such as `Ana` for `ana`. */
  leaversTypedNames: { since: 12 },

  // Notes
  /** An incident that has ended can get a note. The event of a note on a resolved alert names the times of its incident. */
  lateNotes: { since: 12, kind: 'lateNote' },
  /** A note can be withdrawn. */
  withdrawnNotes: { since: 12, kind: 'withdrawNote' },

  // Schedules
  /** An absence is stored, and applies to whatever shifts the person has in its time. */
  storedAbsences: { since: 12, fields: ['coveredShifts'] },
  /** People are told that they have gained or lost the running shift, also if the cause lies outside of the schedule. */
  indirectShiftNotices: { since: 12 },
  /** A schedule can back up another schedule. An older member cannot decode such a schedule. */
  backupSchedules: {
    since: 12,
    setting: 'backs_up of a schedule',
    usedBy: ({ config }) => config.schedules?.some(({ backsUp }) => backsUp !== undefined) === true,
  },

  // Intakes
  /**
   * Intakes tell apart the kinds of message of known senders, such as tests, and some alerts get other ids. A trigger can
   * say that its time may be the time of a fall in severity.
   */
  senderKinds: {
    since: 12,
    strip: (command) => (command.kind === 'intake' ? withoutFallMarks(command) : command),
  },
  /** An alert that returns with a higher `senderRank` pages, even if an answer would have outlasted its dip. */
  worseReturns: { since: 12 },

  // Channels and answers
  /**
   * An SMS or a call of a person of the API takes answers whenever they can arrive, unless it has `interactive: false`.
   * The leader stores that in the person's model, and stores it again when the provider or the external URL changes.
   */
  answersByDefault: { since: 12 },
  /** A person can have no channel while nothing names that person. An older member would let a schedule name the person. */
  peopleWithoutChannels: {
    since: 12,
    setting: 'a person without a channel',
    usedBy: ({ config }) => config.receivers.some(lacksChannels),
  },
  /** The audit says so if an edit of a person, or a reload of a file with people, changes no person's channel. */
  auditedSameChannels: { since: 12 },

  // Accounts and tokens
  /** A person can have an account. The deletion of a renamed person or team has the new name. */
  accounts: { since: 12, kind: 'invite' },
  accountPasswords: { since: 12, kind: 'password' },
  accountRoles: { since: 12, kind: 'role' },
  /** The API makes tokens, which are stored in the table `tokens`. */
  tokens: { since: 12, kind: 'token' },
  revokedTokens: { since: 12, kind: 'revokeToken' },
} as const satisfies Readonly<Record<string, FoldRuleDefinition>>;
