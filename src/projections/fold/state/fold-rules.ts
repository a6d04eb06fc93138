/**
 * Lists every change to the fold since version 1, as a fold rule with the reducer version that introduced it. Entries
 * written under an older version are always folded without the rule. The leader appends only commands that every member
 * can decode.
 */

import { withoutGroupMembers } from '#commands/input/intakes.ts';
import type { FoldRuleDefinition } from './fold-rule-definition.ts';
import { RULES_UP_TO_8 } from './released-rules/up-to-8.ts';
import { RULES_OF_9 } from './released-rules/version-9.ts';
import { RULES_OF_10 } from './released-rules/version-10.ts';
import { RULES_OF_11 } from './released-rules/version-11.ts';
import { RULES_OF_12 } from './released-rules/version-12.ts';
import type { State } from './state.ts';

export const FOLD_RULES = {
  ...RULES_UP_TO_8,
  ...RULES_OF_9,
  ...RULES_OF_10,
  ...RULES_OF_11,
  ...RULES_OF_12,

  // Clocks
  /**
   * After a leap of log time, overrides and absences are not deleted for a day. A clock record moves their deletion to
   * the time that the corrected clock gives.
   */
  leapGrace: { since: 13 },

  // Holds, bundles and teams
  /** Holds and bundles compare machines by their names, and all other labels exactly: see `alerts/same-problem.ts`. */
  sameProblem: { since: 13 },
  /** A hold ends with the last alert that a person has acknowledged. The held alerts do not keep it alive. */
  holdsEndWithAcks: { since: 13 },
  /** After one round without an answer, the catch-all joins a team, and a reassigned alert goes back to its routes. */
  oneRound: { since: 13 },
  /** Whoever was paged for an alert, or sent it by hand, gets a notice when somebody else acknowledges or reassigns it. */
  takenNotices: { since: 13 },
  /** A quiet catch-all yields to a quiet policy that names only chats. A chat's digest also collects the steps of escalations. */
  teamChats: { since: 13 },

  // Pages by hand
  /** A test page resolves after one round of its policy, and no successor takes it over from a person who leaves. */
  testPages: { since: 13, fields: ['isTest'] },

  // Schedules
  /** A person gets one notice of how their shifts have changed. Only webhooks still get a notice for each override. */
  changedShiftNotices: { since: 13, fields: ['comparison'] },

  // Intakes
  /** A trigger for a sender's group of alerts is a new problem if it lists an alert that the last trigger lacked. */
  senderGroupMembers: {
    since: 13,
    strip: (command) => (command.kind === 'intake' ? withoutGroupMembers(command) : command),
  },

  // Access
  /** The sign-in links that an admin has made end when that person stops being an admin. */
  linksEndWithRole: { since: 13 },
  /** The state records that a member has run with `--accounts`, so that a member without that flag stays closed. */
  accountsRemembered: { since: 13, fields: ['hasAccounts'] },
  /** A session's cookie has a name of its own over HTTPS. A member of an earlier release would not read that name. */
  secureCookieName: { since: 13 },

  // Storage
  /** A closed segment of the log may be packed by series. A member of an earlier release cannot read such a file. */
  segmentsBySeries: { since: 13 },
} as const satisfies Readonly<Record<string, FoldRuleDefinition>>;

export type FoldRule = keyof typeof FOLD_RULES;

/** Whether a fold rule applies in the given state, or at the given reducer version. */
export function hasRule(at: Pick<State, 'reducers'> | number, rule: FoldRule): boolean {
  return (typeof at === 'number' ? at : at.reducers.version) >= FOLD_RULES[rule].since;
}

/** The command that a user runs to switch the cluster to the newest reducer version. */
export const FINALIZE_COMMAND = 'tocsin members finalize';

/**
 * Returns the error message that refuses `what` because the cluster does not have the fold rule yet, or null if it has
 * the rule.
 */
export function ruleRefusal(
  state: Pick<State, 'reducers'>,
  rule: FoldRule,
  what: string,
): string | null {
  if (hasRule(state, rule)) return null;
  return (
    `${what}: this needs reducer version ${FOLD_RULES[rule].since}, and the cluster keeps version ` +
    `${state.reducers.version} until its upgrade is finalized. Once all members run this release, ` +
    `run \`${FINALIZE_COMMAND}\`; they can then no longer go back.`
  );
}
