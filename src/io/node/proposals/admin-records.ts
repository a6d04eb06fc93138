/**
 * Records of requests of administrators that need no entry to take effect: a backup, or an accepted
 * clock, must also be possible when there is no majority to record it. The action does not wait for
 * its record.
 */

import { actorText } from '../../../commands/actor.ts';
import { auditText, type Admin } from '../../../commands/admin.ts';
import type { Command } from '../../../commands/command.ts';
import { hasRule } from '../../../projections/rules.ts';
import type { State } from '../../../projections/state.ts';
import type { Proposed } from '../../ports/ingest.ts';
import type { Logger } from '../../ports/system.ts';

export interface AdminRecordsModules {
  readonly logger: Logger;
  readonly state: () => State;
  readonly propose: (commands: readonly Command[]) => Promise<Proposed>;
}

export type AdminRequest = Omit<Admin, 'kind'>;

/**
 * The command that records a request; null while a member of an earlier build may be in the
 * cluster.
 */
export function recordOf(state: Pick<State, 'reducers'>, request: AdminRequest): Admin | null {
  if (!hasRule(state, 'actors')) return null;
  const subject = auditText(request.subject);
  return { kind: 'admin', ...request, subject, detail: auditText(request.detail) };
}

/** Records a request if possible; otherwise logs it on this node. */
export async function recordAdmin(
  request: AdminRequest,
  { logger, propose, state }: AdminRecordsModules,
): Promise<void> {
  const command = recordOf(state(), request);
  if (command === null) return;
  const result = await propose([command]);
  if (result.ok) return;
  const { action, actor = null } = request;
  logger.warn('failed to write audit record', {
    action,
    actor: actorText(actor),
    problem: result.message,
  });
}
