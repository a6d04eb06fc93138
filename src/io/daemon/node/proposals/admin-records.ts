/**
 * Writes audit records for administrative actions that take effect without a log entry, such as a backup or accepting a
 * clock. These actions must also work when there is no majority, so they do not wait for their record.
 */

import type { Proposed } from '#base/ports/ingest.ts';
import type { Logger } from '#base/ports/system.ts';
import { actorText } from '#commands/actor.ts';
import { auditText, type Admin } from '#commands/cluster/admin.ts';
import type { Command } from '#commands/command.ts';
import { auditEvents } from '#state/audit.ts';
import type { State } from '#state/state.ts';

export interface AdminRecordsModules {
  readonly logger: Logger;
  readonly propose: (commands: readonly Command[]) => Promise<Proposed>;
}

export type AdminRequest = Omit<Admin, 'kind'>;

/** Returns the command that records `request`. */
export function recordOf(request: AdminRequest): Admin {
  const subject = auditText(request.subject);
  return { kind: 'admin', ...request, subject, detail: auditText(request.detail) };
}

/** The number of audit events that are searched for an earlier record of a request. */
const RECENT_EVENTS = 16;

/** Whether one of the newest audit events has the action and the subject of `request`. */
export function isRecorded(state: State, { action, subject }: AdminRequest): boolean {
  const recent = auditEvents(state, { before: Infinity, limit: RECENT_EVENTS });
  return recent.some((each) => each.action === action && each.subject === subject);
}

/** Proposes the audit record for `request`. If the proposal fails, logs a warning on this node instead. */
export async function recordAdmin(
  request: AdminRequest,
  { logger, propose }: AdminRecordsModules,
): Promise<void> {
  const result = await propose([recordOf(request)]);
  if (result.ok) return;
  const { action, actor = null } = request;
  logger.warn('failed to write audit record', {
    action,
    actor: actorText(actor),
    problem: result.message,
  });
}
