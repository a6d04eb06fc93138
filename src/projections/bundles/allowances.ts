/**
 * Decides whether a notification to a person's phone is sent singly and at once, or waits for a bundle.
 *
 * Each channel has one allowance for pages, and one for quiet messages and resolutions. A notification beyond its
 * allowance stays owed until a minute after the channel's last message of that kind. `bundles.ts` then sends all waiting
 * notifications together.
 */

import { channelTraits } from '../../commands/config/channel-traits.ts';
import type { Integration } from '../../commands/config/config.ts';
import { BUNDLE, type Reason } from '../../commands/notifications/decisions.ts';
import { settingsOf } from '../config/settings.ts';
import { configOf } from '../match/routing.ts';
import { recipientOf } from '../on-call/directory.ts';
import { isCall, isSilent } from '../on-call/urgency.ts';
import { hasRule } from '../rules.ts';
import type { Notification, State } from '../state.ts';
import type { Allowance, Allowances } from '../tables/on-call/allowances.ts';
import type { Transaction } from '../transaction.ts';

/** The number of messages that a channel with a full allowance sends singly. */
const ALLOWANCE = { messages: 5, calls: 2 };
/** A channel regains one message of its allowance in this time. */
const REGAIN_MS = 3 * 60_000;
/** The time from a channel's last message to its bundle. No notification waits longer. */
export const BUNDLE_AFTER_MS = 60_000;

/** A digest has a limit of its own, and a shift notice is not about alerts. */
const NEVER_BUNDLED: readonly Reason[] = ['digest', 'shift', BUNDLE];

export type AllowanceKind = Exclude<keyof Allowances, 'wakeAt'>;

type Content = Pick<Notification, 'firing' | 'group' | 'integration' | 'onCall' | 'reason'>;

export function allowanceKindOf(row: Pick<Notification, 'onCall' | 'reason'>): AllowanceKind {
  return isSilent(row) ? 'quiet' : 'pages';
}

/**
 * Charges a new notification to the allowance of its integration. Returns the time until which the notification waits for
 * a bundle, or undefined if it is sent singly. `replaced` is the undelivered notification whose place it takes.
 */
export function chargeAllowance(
  tx: Transaction,
  content: Content,
  replaced: Notification | undefined,
): number | undefined {
  const integration = bundlingIntegration(tx, content);
  if (integration === undefined) return undefined;
  const kind = allowanceKindOf(content);
  // Each tick replaces an undelivered notification. That must neither prolong a wait, nor use up the allowance of a
  // channel that is down.
  if (replaced !== undefined && allowanceKindOf(replaced) === kind) return replaced.waitsUntil;
  const { fullAt = 0, lastAt = 0 } = tx.get('allowances', content.integration)?.[kind] ?? {};
  const fullAtAfter = Math.max(fullAt, tx.at) + REGAIN_MS;
  const size = isCall(integration) ? ALLOWANCE.calls : ALLOWANCE.messages;
  if (fullAtAfter - tx.at > size * REGAIN_MS) return Math.max(tx.at, lastAt + BUNDLE_AFTER_MS);
  store(tx, content.integration, kind, { fullAt: fullAtAfter, lastAt: tx.at });
  return undefined;
}

/** Records that a notification has stopped waiting, so that the next bundle leaves a minute from now at the earliest. */
export function recordDeparture(tx: Transaction, row: Notification): void {
  const kind = allowanceKindOf(row);
  const { fullAt = 0 } = tx.get('allowances', row.integration)?.[kind] ?? {};
  store(tx, row.integration, kind, { fullAt, lastAt: tx.at });
}

function store(tx: Transaction, key: string, kind: AllowanceKind, allowance: Allowance): void {
  const before = tx.get('allowances', key);
  const wakeAt = Math.max(before?.wakeAt ?? 0, allowance.fullAt);
  if (before === undefined && wakeAt <= tx.at) return;
  if (before !== undefined) tx.clearTimer('foldTimers', `allowance:${key}`, before.wakeAt);
  tx.setTimer('foldTimers', `allowance:${key}`, wakeAt);
  tx.put('allowances', key, { ...before, [kind]: allowance, wakeAt });
}

/** Returns the integration of a notification, or undefined if the notification is never bundled. */
export function bundlingIntegration(tx: Transaction, content: Content): Integration | undefined {
  const { group, reason } = content;
  if (!hasRule(tx, 'bundles') || NEVER_BUNDLED.includes(reason)) return undefined;
  const integration = bundlingIntegrationAt(tx, content.integration);
  const { isReassignment, pageTo } = tx.get('groups', group) ?? {};
  const isPageByHand = pageTo !== undefined && isReassignment !== true;
  if (integration === undefined || isPageByHand) return undefined;
  // A quiet message places no call, so there is nothing to bundle.
  return isCall(integration) && isSilent(content) ? undefined : integration;
}

function bundlingIntegrationAt(state: Pick<State, 'config'>, key: string): Integration | undefined {
  const { integration, receiver } = recipientOf(configOf(state).command.config, key) ?? {};
  if (integration === undefined || receiver?.isPerson !== true) return undefined;
  if (receiver.sendsSingly === true || channelTraits(integration.type)?.isBundled !== true)
    return undefined;
  return hasOwnTemplate(integration) ? undefined : integration;
}

/** Matches the templates that are stored for the keys that a channel omits. */
const DEFAULT_TEMPLATE =
  /^\{\{ (?:template "\w+\.default\.\w+" \.|if eq \.Status "firing" \}\}2\{\{ else \}\}0\{\{ end) \}\}$/;

/** Caches {@link hasOwnTemplate}, because a storm asks for each page. */
const ownTemplates = new WeakMap<Integration, boolean>();

/** Whether the user has written the channel's text, or a template in any key. Such a template expects one group. */
export function hasOwnTemplate(integration: Integration): boolean {
  const hasOwn =
    ownTemplates.get(integration) ??
    Object.entries(settingsOf(integration)).some(
      ([key, value]) =>
        typeof value === 'string' &&
        (key === 'message' || key === 'title' || value.includes('{{')) &&
        !DEFAULT_TEMPLATE.test(value),
    );
  ownTemplates.set(integration, hasOwn);
  return hasOwn;
}
