/**
 * Records audit events. The newest events are kept in a ring buffer in the state.
 *
 * An event is recorded if and only if its command takes effect, and identically on every member. So events survive
 * changes of the leader, restarts, and the deletion of old log entries. The name that a client claims is stored
 * separately from the authenticated actor. Reducer versions before 3 record nothing.
 */

import { actorOf, type Actor } from '#commands/actor.ts';
import { auditText } from '#commands/cluster/admin.ts';
import { LIMITS } from '#commands/limits.ts';
import { hasRule } from './fold-rules.ts';
import type { AuditEvent, Facts, State } from './state.ts';
import { rowAt } from './store/paged-table.ts';
import type { Transaction } from './transaction.ts';
import type { Administered } from './transitions.ts';

interface Audited extends Pick<AuditEvent, 'action' | 'subject'> {
  readonly detail?: string;
  readonly actor: Actor | undefined;
  readonly createdBy?: string;
}

/** Records that a command took effect. */
export function audit(tx: Transaction, event: Audited): void {
  if (!hasRule(tx, 'actors')) return;
  const { action, actor, createdBy, detail = '', subject } = event;
  const number = newestAudited(tx.facts) + 1;
  tx.facts = { ...tx.facts, audited: number };
  tx.setRow('audit', number, {
    index: tx.index,
    at: tx.at,
    action,
    subject: auditText(subject),
    detail: auditText(detail),
    actor: actor === undefined ? null : actorOf(actor.kind, actor.name),
    createdBy: createdBy === undefined ? null : auditText(createdBy),
  });
  if (number > LIMITS.auditEvents) tx.removeRow('audit', number - LIMITS.auditEvents);
}

/** Returns the field `user` of a silence or an override. It is absent unless the actor is an authenticated user. */
export function verifiedUser(
  tx: Transaction,
  actor: Actor | undefined,
): { readonly user?: string } {
  return actor?.kind === 'user' && hasRule(tx, 'verifiedUsers') ? { user: actor.name } : {};
}

/** Records an administrator's action in the audit and in the timeline. */
export function admin(tx: Transaction, command: Administered): void {
  const { action, actor, detail, subject } = command;
  tx.note(command);
  audit(tx, { action, actor, detail, subject });
}

/** Returns the number of the newest event, or 0 if there is none yet. */
function newestAudited({ audited = 0 }: Pick<Facts, 'audited'>): number {
  return audited;
}

/** Returns up to `limit` events with numbers below `before`, newest first. */
export function auditEvents(
  state: Pick<State, 'audit' | 'facts'>,
  { before, limit }: { readonly before: number; readonly limit: number },
): readonly (AuditEvent & { readonly number: number })[] {
  const found: (AuditEvent & { readonly number: number })[] = [];
  const newest = newestAudited(state.facts);
  for (let number = Math.min(before - 1, newest); found.length < limit; number--) {
    const event = rowAt(state.audit, number);
    if (number < 1 || event === undefined) break;
    found.push({ number, ...event });
  }
  return found;
}

/** Returns how many events the state currently holds. */
export function auditedCount({ facts }: Pick<State, 'facts'>): number {
  return Math.min(newestAudited(facts), LIMITS.auditEvents);
}

/**
 * Returns the number of the oldest event that is still kept. If there is no event yet, returns the number that the
 * first event will get.
 */
export function oldestAudited(state: Pick<State, 'facts'>): number {
  return newestAudited(state.facts) - auditedCount(state) + 1;
}
