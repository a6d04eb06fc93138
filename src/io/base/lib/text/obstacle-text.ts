/** Words the reasons why an integration delivers nothing. */

import { channelTraits } from '#commands/config/channel-traits.ts';
import type { Integration } from '#commands/config/config.ts';
import type { Obstacle } from '#commands/notifications/obstacles.ts';
import { obstaclesOf } from '#fold/alerting/notifications/obstacles.ts';
import { recipientOf } from '#fold/alerting/on-call/directory.ts';
import { settingsOf } from '#state/config/settings.ts';
import type { AlertingState } from '#state/state.ts';

/** Says what is wrong with an integration that has an obstacle, and how to fix it. */
export function obstacleWords(
  obstacle: Obstacle,
  integration: Integration,
): readonly [problem: string, fix: string] {
  const traits = channelTraits(integration.type);
  const service = traits?.obstacleNouns ? traits.title : 'the service';
  const { credentials = 'credentials', recipient = 'recipient' } = traits?.obstacleNouns ?? {};
  // Each service that has its own nouns can also have its credentials in `global`.
  const places = traits?.obstacleNouns ? ' in global or in each channel' : '';
  switch (obstacle) {
    case 'unsubscribed': {
      const { from } = settingsOf(integration);
      const sender = typeof from === 'string' ? from : 'the number that sends the pages';
      return ['the phone has unsubscribed with STOP', `send START from that phone to ${sender}`];
    }
    case 'blocked':
      return [
        'the Telegram bot is blocked, or is not in the chat',
        'unblock the bot and press Start in its chat, or add it to the group again',
      ];
    case 'invalid-credentials':
      return [
        `${service} refuses the credentials as wrong or revoked`,
        `replace the ${credentials}${places}, and send a test`,
      ];
    case 'forbidden':
      return [
        `${service} does not allow messages to this ${recipient}`,
        `grant the permission at ${service}, and send a test`,
      ];
    case 'unknown-recipient':
      return [
        `${service} does not know the recipient`,
        `correct the ${recipient}, and send a test`,
      ];
  }
}

/** Returns the words for the first obstacle of the integration with this key, or undefined if it has no obstacle. */
export function firstObstacleWords(
  state: AlertingState,
  key: string,
): ReturnType<typeof obstacleWords> | undefined {
  const recipient =
    state.config === null ? undefined : recipientOf(state.config.command.config, key);
  if (recipient === undefined) return undefined;
  const [first] = obstaclesOf(state, recipient.integration);
  return first && obstacleWords(first.obstacle, recipient.integration);
}
