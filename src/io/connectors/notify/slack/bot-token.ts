/** Tries the bot token of a Slack app. A socket has a token of its own, so it stays open when the bot token is revoked. */

import { pause } from '#base/lib/time/within.ts';
import type { ConnectionModules } from '#base/ports/answers.ts';
import type { Cancellation } from '#base/ports/cancellation.ts';
import { callService } from '../chat-buttons.ts';
import { readUrl } from '../http-integration.ts';
import { readSecret } from '../http-settings.ts';
import type { IntegrationContext } from '../integration.ts';
import { obstacleOfError } from './obstacles.ts';
import type { SlackSettings } from './schema.ts';

/** How often the token is tried, while Slack is known to refuse it, and otherwise. */
const TRY_EVERY_MS = { refused: 10_000, otherwise: 5 * 60_000 };

const CALL_MS_MAX = 10_000;

/** Asks Slack whether the bot token is valid, and records the answer. Never rejects. */
export async function tryBotToken(
  settings: SlackSettings,
  modules: ConnectionModules,
  context: IntegrationContext,
  signal: Cancellation,
): Promise<void> {
  try {
    const url = new URL('auth.test', await readUrl('app_url', settings.app_url, undefined));
    const token = await readSecret('app_token', settings.app_token, settings.app_token_file);
    const call = { url, token, body: {}, timeoutMs: CALL_MS_MAX };
    const { error, ok } = (await callService(call, settings, context, signal)).fields;
    const [obstacle, isGone] = ['invalid-credentials', ok === true] as const;
    if (isGone || obstacleOfError(error) === obstacle) await modules.report({ obstacle, isGone });
  } catch {
    // A token file that cannot be read says nothing about the token. The next notification reports the file.
  }
}

/** Tries the bot token regularly, until `signal` aborts. Never rejects. */
export async function watchBotToken(
  settings: SlackSettings,
  modules: ConnectionModules,
  context: IntegrationContext,
  signal: Cancellation,
): Promise<void> {
  const { clock } = context;
  let triedAt = clock.monotonicMs();
  while (!signal.aborted) {
    if (modules.wasRefused() || clock.monotonicMs() - triedAt >= TRY_EVERY_MS.otherwise) {
      triedAt = clock.monotonicMs();
      await tryBotToken(settings, modules, context, signal);
    }
    await pause(TRY_EVERY_MS.refused, signal, clock).catch(() => undefined);
  }
}
