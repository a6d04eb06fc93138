/** Logs attempts that failed, or whose outcome is unknown, in the log of the leader. */

import { OWN_FAULT_STATUS } from '../../commands/delivery.ts';
import { REFUSED_DETAIL } from '../notify/email/recipients.ts';
import type { AppliedEntry } from '../ports/node.ts';
import type { Logger } from '../ports/system.ts';

/**
 * A notification that did not arrive must also be visible in the log of the node that sent it. Attempts that an earlier
 * leader left open share one line: there may be thousands, and they have one cause.
 */
export function warnOfFailedAttempts({ transitions }: AppliedEntry, logger: Logger): void {
  let interrupted = 0;
  for (const transition of transitions) {
    if (transition.kind !== 'notification') continue;
    const { detail, id, outcome, row } = transition;
    if (outcome === undefined) continue;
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
