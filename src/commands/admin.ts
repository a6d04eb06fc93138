/**
 * `admin`: a request of an administrator without its own command, because it takes effect outside
 * of the log (a backup, an accepted clock) or through consensus (membership, leadership).
 *
 * It is appended before the action, so that there is no action without a record; it records the
 * request, not its success.
 */

import { actorField } from './actor.ts';
import { LIMITS } from './limits.ts';
import { oneOf, record, text, type Since2 } from './schema.ts';

export const ADMIN_ACTIONS = [
  'addMember',
  'removeMember',
  'transferLeadership',
  'acceptClock',
  'backup',
  'forceNewCluster',
  'mergeCluster',
  /** Only behind the switch that it records: releases before reducer version 8 cannot read it. */
  'finalizeUpgrade',
] as const;

export type AdminAction = (typeof ADMIN_ACTIONS)[number];

export const adminSchema = record({
  action: oneOf(ADMIN_ACTIONS),
  /** Its subject: a node id or a cluster id; empty if the leader chooses. */
  subject: text(LIMITS.auditText),
  /** A text, such as the name of the node. */
  detail: text(LIMITS.auditText),
  actor: actorField,
});

export type Admin = { readonly kind: 'admin' } & Since2<typeof adminSchema, 'actor'>;

/** The part of a user's text that can be stored: its beginning. */
export function auditText(said: string): string {
  return said.slice(0, LIMITS.auditText).toWellFormed();
}
