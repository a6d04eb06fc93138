/** Warns of a schedule that announces its changes of shifts to a receiver that cannot get them. */

import type { Config } from '#commands/config/config.ts';
import { takesNotices } from '#fold/alerting/notifications/notices.ts';
import type { Reader } from '../reader.ts';

/** `schedules` has only the schedules that `reader` read. */
export function warnOfAnnouncements(
  reader: Reader,
  { receivers, schedules = [] }: Pick<Config, 'receivers' | 'schedules'>,
): void {
  const items = reader.presentItems(reader.sections['schedules'], ['schedules']);
  for (const [i, { announce }] of schedules.entries()) {
    const receiver = receivers.find(({ name }) => name === announce?.receiver);
    if (receiver === undefined || receiver.integrations.some(takesNotices)) continue;
    reader.warning(
      [...(items[i]?.[1] ?? []), 'announce', 'receiver'],
      `"${receiver.name}" gets no shift notice, because none of its channels sends plain messages`,
      'name a receiver with a channel such as chat, e-mail or a webhook',
    );
  }
}
