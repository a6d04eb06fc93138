/** Renders the message of a notification from an earlier state. */

import { timeZones } from '#base/lib/time/template-zones.ts';
import { VERSION } from '#base/version.ts';
import { previewMessage, type PreviewOptions } from '#connectors/notify/message-preview.ts';
import type { MessageAnswer } from '#service/api/notifications.ts';
import type { State } from '#state/state.ts';
import { realClock } from '../process/system-ports.ts';

/** Returns null if there is no such notification. Never rejects. */
export async function recordedMessage(
  state: State,
  options: PreviewOptions,
): Promise<MessageAnswer | null> {
  // Loaded on demand: such queries are rare, and each integration loads its libraries.
  const { createNotifiers } = await import('#connectors/notify/notifiers.ts');
  const modules = { clock: realClock, zones: timeZones };
  const { byType: notifiers } = createNotifiers({ version: VERSION }, modules);
  return previewMessage(options, { state, notifiers });
}
