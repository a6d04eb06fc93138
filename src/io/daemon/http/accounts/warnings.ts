/** Words the warnings about accounts and tokens that the status and the log of a member show. */

import { DAY_MS } from '#base/lib/time/durations.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import { expiringTokens, hasAdminAccount } from '#service/queries/accounts.ts';
import type { State } from '#state/state.ts';
import { requiresAuthentication, type WebSettings } from '../auth/web-settings.ts';

/** A token gets a warning for this long before its expiry, and for this long afterwards. */
const NOTICE_MS = 14 * DAY_MS;
const TOKENS_NAMED_MAX = 10;

/** `now` is a time on the believed clock. */
export function accessWarnings(
  state: State,
  settings: WebSettings,
  now: number,
): readonly string[] {
  if (!requiresAuthentication(settings) && hasAdminAccount(state))
    return [
      'there are accounts, but this member lets everybody in without a login: restart it with --accounts',
    ];
  if (!settings.hasAccounts || state.config === null) return [];
  return expiringTokens(state)
    .filter(({ expiresAt }) => Math.abs(expiresAt - now) < NOTICE_MS)
    .slice(0, TOKENS_NAMED_MAX)
    .map(
      ({ expiresAt, name }) =>
        `the token ${JSON.stringify(name)} ${expiresAt <= now ? 'has expired' : 'expires'} at ${timeText(expiresAt)}: if a program still needs it, give that program a new token; then revoke this token`,
    );
}
