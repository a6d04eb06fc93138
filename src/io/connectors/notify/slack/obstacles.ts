/** Finds the obstacle behind an error of Slack's API or of an incoming webhook. */

import type { Obstacle } from '#commands/notifications/obstacles.ts';

const ERRORS: readonly (readonly [Obstacle, readonly string[]])[] = [
  [
    'invalid-credentials',
    ['invalid_auth', 'not_authed', 'token_revoked', 'token_expired', 'account_inactive'],
  ],
  // The errors of an incoming webhook that was removed or disabled.
  ['invalid-credentials', ['invalid_token', 'no_service', 'no_active_hooks', 'team_disabled']],
  [
    'forbidden',
    [
      'missing_scope',
      'no_permission',
      'not_allowed_token_type',
      'access_denied',
      'ekm_access_denied',
      'team_access_not_granted',
      'restricted_action',
      'action_prohibited',
      'messages_tab_disabled',
      'not_in_channel',
    ],
  ],
  [
    'unknown-recipient',
    ['channel_not_found', 'is_archived', 'channel_is_archived', 'user_not_found', 'user_disabled'],
  ],
];

/** Returns undefined if the error concerns only one message, or is not known. */
export function obstacleOfError(error: unknown): Obstacle | undefined {
  return ERRORS.find(([, errors]) => errors.some((each) => each === error))?.[0];
}
