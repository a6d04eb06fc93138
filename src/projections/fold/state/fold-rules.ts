/**
 * Lists the changes to the fold since version 1. Each change is a fold rule, with the reducer version that introduced it.
 * An entry that was written under an older version is always folded without the rule.
 */

import { ACK_TIMEOUT_NEVER } from '#commands/on-call/escalations.ts';
import type { FoldRuleDefinition } from './fold-rule-definition.ts';
import { RELEASED_RULES } from './released-rules.ts';
import type { State } from './state.ts';

/**
 * The fold rules of reducer version 14, which the previous release lacks. A live node can lack only these rules, and only
 * until its upgrade is finalized.
 */
export const NEW_RULES = {
  /** The log records the pages that a member has sent without a majority. A member's pause of an escalation begins no hold. */
  lonePages: { since: 14, kind: 'lonePages' },

  /**
   * The leader decides which alerts a hold covers, and its decision lists them. An acknowledgement no longer walks over the
   * other alerts of its group.
   */
  decidedHolds: { since: 14, fields: ['held', 'released'] },

  /** Each trouble of Tocsin itself is an alert. */
  troubleAlerts: {
    since: 14,
    kind: 'troubles',
    setting: 'trouble_alerts',
    usedBy: ({ config }) => config.troubleAlerts !== undefined,
  },

  /** Under an urgent policy without `ack_timeout`, an acknowledgement lasts four hours. `ack_timeout` can be `never`. */
  defaultAckTimeout: {
    since: 14,
    setting: 'ack_timeout: never',
    usedBy: ({ config }) =>
      [config, ...(config.escalations ?? [])].some(
        ({ ackTimeoutMs }) => ackTimeoutMs === ACK_TIMEOUT_NEVER,
      ),
  },

  /** An unanswered alert does not expire before the last step of its urgent policy has paged. */
  unansweredOutlastsExpiry: { since: 14 },
  /** If the points of a breach arrive in a batch, its alert fires for as long as if they had arrived one by one. */
  lingeringAlerts: { since: 14 },
  /** A pushed point that is over ten minutes older than the newest point of its series begins no breach. */
  oldPoints: { since: 14 },
  /** A heartbeat watches the oldest open run of its job for an overrun, and not the newest. */
  oldestRuns: { since: 14 },
  /** A forwarded alert that has ended without a recovery on its own cluster ends in the same way here. */
  forwardedEndings: { since: 14 },
  /** If the sender of an intake closes an alert without having seen a recovery, the alert ends as expired. */
  unrecoveredCloses: {
    since: 14,
    strip: (command) => {
      if (command.kind !== 'intake' || !command.events.some((each) => each.isUnrecovered))
        return command;
      const events = command.events.map((each) => {
        const { isUnrecovered: _isUnrecovered, ...event } = each;
        return event;
      });
      return { ...command, events };
    },
  },

  /** The links that a person has made to the calendars of whole schedules end when an edit deletes that person. */
  endedCalendarLinks: { since: 14 },

  /** A request for help that a person closes ends as closed, and not as resolved, because its incident may still fire. */
  closedRequests: { since: 14 },

  /** A series is not forgotten while its `missing` alert fires and nobody has acknowledged that alert. */
  missingOutlastsExpiry: { since: 14 },

  /** A ping that was due while Tocsin could not receive it is unknown: Tocsin waits for a near run, or its page says so. */
  unheardPings: { since: 14 },

  /**
   * A series is not gone while its silence is no longer than its usual gaps, and a change of the step never cuts `for`
   * short. A fall of a counter adds no more to `rate` than the counter could have gained. A counter that statsd leaves
   * out is 0. A healthy series hides no breach of a series with other tags. Without steps, `held` follows the timestamps.
   */
  realSenders: { since: 14 },
} as const satisfies Readonly<Record<string, FoldRuleDefinition>>;

export const FOLD_RULES = { ...RELEASED_RULES, ...NEW_RULES } as const;

export type FoldRule = keyof typeof FOLD_RULES;

/** Whether a fold rule applies in the given state, or at the given reducer version. */
export function hasRule(at: Pick<State, 'reducers'> | number, rule: FoldRule): boolean {
  return (typeof at === 'number' ? at : at.reducers.version) >= FOLD_RULES[rule].since;
}

/** Returns the new fold rules that do not apply in the given state yet. */
export function pendingRules({ reducers }: Pick<State, 'reducers'>): readonly FoldRuleDefinition[] {
  return Object.values<FoldRuleDefinition>(NEW_RULES).filter(
    ({ since }) => since > reducers.version,
  );
}

/** The command that a user runs to switch the cluster to the newest reducer version. */
export const FINALIZE_COMMAND = 'tocsin members finalize';

/**
 * Returns the error message that refuses `what` because the cluster does not have a rule of {@link NEW_RULES} yet. Returns
 * null if the cluster has the rule.
 */
export function ruleRefusal(
  { reducers }: Pick<State, 'reducers'>,
  { since }: FoldRuleDefinition,
  what: string,
): string | null {
  if (reducers.version >= since) return null;
  return (
    `${what}: this needs reducer version ${since}, and the cluster keeps version ` +
    `${reducers.version} until its upgrade is finalized. Once all members run this release, ` +
    `run \`${FINALIZE_COMMAND}\`; they can then no longer go back.`
  );
}
