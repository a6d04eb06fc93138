/**
 * Decides whether a notification to a person's phone is sent singly and at once, or waits for a bundle.
 *
 * Each channel has one allowance for pages, and one for quiet messages and resolutions. A notification beyond its
 * allowance stays owed until a minute after the channel's last message of that kind. `bundles.ts` then sends all waiting
 * notifications together. A page without news waits longer, so that a long incident does not ring every minute.
 */

import { channelTraits } from '#commands/config/channel-traits.ts';
import type { Integration } from '#commands/config/config.ts';
import { BUNDLE, REASSIGNED, type Reason } from '#commands/notifications/decisions.ts';
import { settingsOf } from '#state/config/settings.ts';
import { hasRule } from '#state/fold-rules.ts';
import { configOf } from '#state/match/routing.ts';
import type { Notification, State } from '#state/state.ts';
import type { Allowance, Allowances } from '#state/tables/on-call/allowances.ts';
import type { Transaction } from '#state/transaction.ts';
import { recipientOf } from '../on-call/directory.ts';
import { isCall, isSilent } from '../on-call/urgency.ts';
import { hasNews, NAMED_KEEP_MS, namedAfter } from './news.ts';

/** The number of messages that a channel with a full allowance sends singly. */
const ALLOWANCE = { messages: 5, calls: 2 };
/** A channel regains one message of its allowance in this time. */
const REGAIN_MS = 3 * 60_000;
/** The time from a channel's last message to its bundle. Only a page without news waits longer. */
export const BUNDLE_AFTER_MS = 60_000;
/** The longest time from a channel's last page to its next page without news. */
const PAUSE_MS_MAX = 5 * 60_000;

/** A digest and the notice of a reassignment have limits of their own, and a shift notice is not about alerts. */
const NEVER_BUNDLED: readonly Reason[] = ['digest', 'shift', BUNDLE, REASSIGNED];

export type AllowanceKind = Exclude<keyof Allowances, 'notices' | 'wakeAt'>;

type Content = Pick<
  Notification,
  'alerts' | 'firing' | 'group' | 'integration' | 'onCall' | 'reason'
>;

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
  const allowance = tx.get('allowances', content.integration)?.[kind];
  const { fullAt = 0, lastAt = 0, pauseMs = BUNDLE_AFTER_MS } = allowance ?? {};
  const afterMinute = Math.max(tx.at, lastAt + BUNDLE_AFTER_MS);
  const shortenedForNews = (until: number): number =>
    until > afterMinute && pauseMs > BUNDLE_AFTER_MS && hasNews(tx, allowance, content.alerts)
      ? afterMinute
      : until;
  // Each tick replaces an undelivered notification. That must neither prolong a wait, nor use up the allowance of a
  // channel that is down.
  if (replaced !== undefined && allowanceKindOf(replaced) === kind)
    return replaced.waitsUntil && shortenedForNews(replaced.waitsUntil);
  const fullAtAfter = Math.max(fullAt, tx.at) + REGAIN_MS;
  const refillMs = refillMsOf(integration);
  if (fullAtAfter - tx.at <= refillMs) {
    const { pauseMs: _pauseMs, ...rested } = allowance ?? {};
    const kept = fullAt <= tx.at ? rested : allowance;
    store(tx, content.integration, kind, { ...kept, fullAt: fullAtAfter, lastAt: tx.at });
    return undefined;
  }
  // The allowance regains no page during the longest wait. It begins to refill when the waiting pages leave.
  const fullAtAfterWait = tx.at + PAUSE_MS_MAX + refillMs - REGAIN_MS;
  if (slowsDown(tx, kind) && fullAt < fullAtAfterWait)
    store(tx, content.integration, kind, { ...allowance, fullAt: fullAtAfterWait, lastAt });
  return shortenedForNews(Math.max(tx.at, lastAt + pauseMs));
}

/** Returns the time in which an empty allowance becomes full. */
function refillMsOf(integration: Integration): number {
  return (isCall(integration) ? ALLOWANCE.calls : ALLOWANCE.messages) * REGAIN_MS;
}

function slowsDown(tx: Transaction, kind: AllowanceKind): boolean {
  return kind === 'pages' && hasRule(tx, 'knownProblemsWait');
}

/** Records that a notification has stopped waiting, so that the next bundle leaves a minute from now at the earliest. */
export function recordDeparture(tx: Transaction, row: Notification, through: Integration): void {
  const kind = allowanceKindOf(row);
  const allowance = tx.get('allowances', row.integration)?.[kind];
  const fullAt = slowsDown(tx, kind) ? tx.at + refillMsOf(through) : (allowance?.fullAt ?? 0);
  store(tx, row.integration, kind, { ...allowance, fullAt, lastAt: tx.at });
}

/**
 * Records the problems that a page or a bundle has named, once its service has taken it. If the message was beyond the
 * allowance and had no news, the next page without news waits twice as long.
 */
export function recordNamed(tx: Transaction, row: Notification): void {
  const isBundle = row.carries !== undefined;
  if (!slowsDown(tx, allowanceKindOf(row))) return;
  if (!isBundle && bundlingIntegration(tx, row) === undefined) return;
  const allowance = tx.get('allowances', row.integration)?.pages ?? { fullAt: 0, lastAt: 0 };
  const hasWaited = isBundle || row.waitsUntil !== undefined;
  const pauseMs = Math.min(PAUSE_MS_MAX, 2 * (allowance.pauseMs ?? BUNDLE_AFTER_MS));
  store(tx, row.integration, 'pages', {
    ...allowance,
    ...(hasWaited && !hasNews(tx, allowance, row.alerts) && { pauseMs }),
    named: namedAfter(tx, allowance, row.alerts),
  });
}

function store(tx: Transaction, key: string, kind: AllowanceKind, allowance: Allowance): void {
  const forgottenAt = (allowance.named?.at(-1)?.at ?? -Infinity) + NAMED_KEEP_MS;
  keepInAllowances(tx, key, { [kind]: allowance }, Math.max(allowance.fullAt, forgottenAt));
}

/** Sets fields of an integration's row, and keeps the row at least until the log time `until`. The row may be new. */
export function keepInAllowances(
  tx: Transaction,
  key: string,
  fields: Omit<Allowances, 'wakeAt'>,
  until: number,
): void {
  const before = tx.get('allowances', key);
  const wakeAt = Math.max(before?.wakeAt ?? 0, until);
  if (before === undefined && wakeAt <= tx.at) return;
  if (before !== undefined) tx.clearTimer('foldTimers', `allowance:${key}`, before.wakeAt);
  tx.setTimer('foldTimers', `allowance:${key}`, wakeAt);
  tx.put('allowances', key, { ...before, ...fields, wakeAt });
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

/** Caches {@link hasOwnTemplate}, because it is called for every page to a person, and a storm has many pages. */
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
