/** Writes a warning to the leader's process log for each attempt that failed or has an unknown outcome. */

import type { AppliedEntry } from '#base/ports/node.ts';
import type { Logger } from '#base/ports/system.ts';
import { OWN_FAULT_STATUS } from '#commands/notifications/delivery.ts';
import { REFUSED_DETAIL } from '#connectors/notify/email/recipients.ts';

/**
 * Warns about the failed attempts in an entry, so that operators also see them in the log of the sending node. Attempts
 * that an earlier leader left open share one line, because there may be thousands with the same cause.
 */
export function warnOfFailedAttempts({ transitions }: AppliedEntry, logger: Logger): void {
  let interrupted = 0;
  for (const transition of transitions) {
    if (transition.kind !== 'notification') continue;
    const { detail, id, outcome, row } = transition;
    // A bundle is logged once, and not for each notification that it carries.
    if (outcome === undefined || row.bundle !== undefined) continue;
    if (outcome.result === 'delivered') {
      if (!outcome.detail.includes(REFUSED_DETAIL) || !row.integration.includes('/email['))
        continue;
      const fields = { notification: id, integration: row.integration, group: row.groupText };
      logger.warn('mail not delivered to all recipients', { ...fields, detail });
      continue;
    }
    const isUnknown = outcome.result === 'unknown';
    if (isUnknown && outcome.status === OWN_FAULT_STATUS) {
      interrupted++;
      continue;
    }
    const { groupText: group, integration, status } = row;
    const what = isUnknown ? 'not confirmed: it may have arrived' : 'not delivered';
    logger.warn(`notification ${what}`, { notification: id, integration, group, status, detail });
  }
  if (interrupted === 0) return;
  logger.warn('attempts of an earlier leader interrupted: outcome unknown', {
    count: interrupted,
    hint: 'receivers may get these notifications twice; tocsin replay --uncertain lists them',
  });
}
