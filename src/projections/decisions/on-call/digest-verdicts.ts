/** Decides, on the leader, which notifications are sent now and which are collected for a digest. */

import type { Matcher } from '#commands/matchers.ts';
import { COVERED, type Reason, type Verdict } from '#commands/notifications/decisions.ts';
import { NO_WINDOW, WAITS_FOR_DIGEST } from '#fold/alerting/on-call/digest-windows.ts';
import {
  isPersonIn,
  policyOfGroup,
  receiverOfKey,
  recipientOf,
} from '#fold/alerting/on-call/directory.ts';
import { isChat } from '#state/config/chats.ts';
import { hasRule } from '#state/fold-rules.ts';
import { matchesAll } from '#state/match/matching.ts';
import { configOf } from '#state/match/routing.ts';
import type { Group, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';

/** The number of alerts to match before yielding to the event loop. */
const ALERTS_PER_YIELD = 256;

/**
 * Reasons to skip a resolved notification. They do not apply while the firing notification is collected for a digest.
 */
const SKIPPED_RESOLUTION_REASONS: ReadonlySet<Reason> = new Set([
  'resolved before anyone was told',
  'resolved notices are off for this integration',
]);

/** Enforces the `digest` limits of receivers across one batch of decisions. */
export class DigestCounts {
  readonly #state: State;
  /**
   * For each integration, the number of notifications that this batch of decisions has allowed so far. The state does
   * not count them yet, because the decisions are not folded.
   */
  readonly #added = new Map<string, number>();

  constructor(state: State) {
    this.#state = state;
  }

  /**
   * Returns the verdicts of one group, changed to "held for the digest" where an integration has reached its limit.
   * `firing` lists the unmuted alerts of the group; if one matches `except`, the limit does not apply.
   */
  *applyLimits(
    verdicts: readonly Verdict[],
    group: Group,
    firing: readonly string[],
  ): Interruptible<readonly Verdict[]> {
    const { config } = configOf(this.#state).command;
    const exempt = new Map<readonly Matcher[], boolean>();
    const applied: Verdict[] = [];
    for (const verdict of verdicts) {
      const { integration, notify, reason } = verdict;
      const digest = notify ? recipientOf(config, integration)?.receiver.digest : undefined;
      if (digest === undefined) {
        const isHeld =
          group.held?.[integration] !== undefined && SKIPPED_RESOLUTION_REASONS.has(reason);
        applied.push(isHeld ? { ...verdict, reason: WAITS_FOR_DIGEST } : verdict);
        continue;
      }
      const { except, limit } = digest;
      if (!exempt.has(except)) exempt.set(except, yield* this.#hasMatch(except, firing));
      applied.push(
        exempt.get(except) === true ? verdict : this.#applyLimit(verdict, group, limit, verdicts),
      );
    }
    if (group.held === undefined || !hasRule(this.#state, 'digestsOnce')) return applied;
    return applied.map((each) =>
      each.reason === WAITS_FOR_DIGEST && group.held?.[each.integration] !== undefined
        ? { ...each, wasHeld: true }
        : each,
    );
  }

  #applyLimit(verdict: Verdict, group: Group, limit: number, all: readonly Verdict[]): Verdict {
    const { integration, reason } = verdict;
    const { count, endsAt, openedAt } = get(this.#state.digests, integration) ?? NO_WINDOW;
    const replaced = get(this.#state.notifications, group.owed[integration] ?? '');
    // This notification replaces an undelivered notification. Both together count once in this window.
    if (endsAt !== 0 && replaced !== undefined && replaced.decidedAt >= openedAt) return verdict;
    const added = this.#added.get(integration) ?? 0;
    // A digest may be urgent, so it cannot stand in for the announcement of a held alert.
    const isStep = reason === 'escalation step' || reason === 'hand-over';
    const isExempt = reason === COVERED || (isStep && !this.#isListeningChat(verdict, group, all));
    // Urgent steps may use a second `limit`, so that warnings and resolutions cannot use up the messages that they need.
    const isUrgentStep = isStep && policyOfGroup(this.#state, group)?.urgency !== 'low';
    const allowed = isUrgentStep ? 2 * limit : limit;
    if (!isExempt && (count + added >= allowed || group.held?.[integration] !== undefined))
      return { ...verdict, notify: false, reason: WAITS_FOR_DIGEST };
    this.#added.set(integration, added + 1);
    return { ...verdict, isCounted: true };
  }

  /**
   * Whether a step goes to a chat that only listens, so that the step may wait for a digest: the policy is quiet, or the same
   * decision pages a person. Otherwise the message in the chat is the page. `all` has the verdicts of the decision.
   */
  #isListeningChat({ integration }: Verdict, group: Group, all: readonly Verdict[]): boolean {
    const { config } = configOf(this.#state).command;
    const receiver = recipientOf(config, integration)?.receiver;
    if (!hasRule(this.#state, 'teamChats') || !receiver || !isChat(receiver)) return false;
    return (
      policyOfGroup(this.#state, group)?.urgency === 'low' ||
      all.some((each) => each.notify && isPersonIn(config, receiverOfKey(each.integration)))
    );
  }

  *#hasMatch(matchers: readonly Matcher[], firing: readonly string[]): Interruptible<boolean> {
    if (matchers.length === 0) return false;
    for (const [i, fingerprint] of firing.entries()) {
      if (i % ALERTS_PER_YIELD === 0) yield;
      const alert = get(this.#state.alerts, fingerprint);
      if (alert !== undefined && matchesAll(matchers, alert.labels)) return true;
    }
    return false;
  }
}
