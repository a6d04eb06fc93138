/**
 * The command `admin` records an administrator's request that has no command of its own. Such a request takes effect
 * outside of the log (a backup, an accepted clock) or through consensus (membership, leadership).
 *
 * The command is appended before the action, so no action lacks a record. It records the request, and does not say
 * whether the action succeeded.
 */

import { actorField } from '../actor.ts';
import { LIMITS } from '../limits.ts';
import { oneOf, record, text, type WithOptional } from '../schema.ts';

export const ADMIN_ACTIONS = [
  'addMember',
  'removeMember',
  'transferLeadership',
  'acceptClock',
  'backup',
  'forceNewCluster',
  'mergeCluster',
  'finalizeUpgrade',
  /** The commands `signOut` follow in the same entry. */
  'endSessions',
] as const;

export type AdminAction = (typeof ADMIN_ACTIONS)[number];

export const adminSchema = record({
  action: oneOf(ADMIN_ACTIONS),
  /** The node id, cluster id or user that the action concerns. Empty if the leader chooses the node. */
  subject: text(LIMITS.auditText),
  /** Further information for the audit, such as the name of the node. */
  detail: text(LIMITS.auditText),
  actor: actorField,
});

export type Admin = { readonly kind: 'admin' } & WithOptional<typeof adminSchema, 'actor'>;

/** Truncates a user's string to the length that an `admin` command can store. */
export function auditText(said: string): string {
  return said.slice(0, LIMITS.auditText).toWellFormed();
}
