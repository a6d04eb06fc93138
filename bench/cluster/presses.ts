/** Presses buttons in a mock of Slack at a steady rate, and measures how long each reply takes. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { SlackMessage, SlackMock } from '../../test/io/daemon/answers/chat/slack-mock.ts';
import { percentile } from './process.ts';

/** A press without a reply by then counts as lost. */
const LOST_AFTER_MS = 15_000;

export interface PressFigures {
  readonly presses: number;
  readonly replyP50Ms: number;
  readonly replyMaxMs: number;
  readonly edits: number;
  /** The number of calls that Slack refused because of a rate limit. */
  readonly limited: number;
}

/** Presses Acknowledge once in each message. The presses are spread evenly over `withinMs`. */
export async function pressAll(
  slack: SlackMock,
  messages: readonly SlackMessage[],
  withinMs: number,
): Promise<PressFigures> {
  const waits = await Promise.all(
    messages.map(async (message, i) => {
      await sleep((i * withinMs) / messages.length);
      const pressedAt = performance.now();
      const { replies } = slack.press(message, 'Acknowledge', { id: 'U1', username: 'ana' });
      const replied = slack.until(() => replies[0]?.startsWith('Acknowledged by'));
      await Promise.race([replied, sleep(LOST_AFTER_MS, undefined, { ref: false })]);
      return Math.round(performance.now() - pressedAt);
    }),
  );
  return {
    presses: waits.length,
    replyP50Ms: percentile(waits, 0.5),
    replyMaxMs: Math.max(...waits),
    edits: slack.callsOf('chat.update').length,
    limited: slack.limitedCount,
  };
}
