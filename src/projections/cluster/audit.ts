/**
 * The projection of audit events: the newest ones, in a ring buffer.
 *
 * Promise: an event is recorded exactly when its command took effect, on every member alike, so it
 * is kept across changes of the leader, restarts and the retention of the log. The name that a
 * client gives and the authenticated actor have separate fields. Reducer versions before 3 record
 * nothing.
 */

import { actorOf, type Actor } from '../../commands/actor.ts';
import { auditText, type Admin } from '../../commands/admin.ts';
import { LIMITS } from '../../commands/limits.ts';
import { rowAt } from '../store/pages.ts';
import { hasRule } from '../rules.ts';
import type { AuditEvent, Facts, State } from '../state.ts';
import type { Transaction } from '../transaction.ts';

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

/** Folds a request of an administrator. */
export function admin(tx: Transaction, command: Admin): void {
  const { action, actor, detail, subject } = command;
  tx.note(command);
  audit(tx, { action, actor, detail, subject });
}

/** The number of the newest event; 0 before the first, when the field is absent. */
function newestAudited({ audited = 0 }: Pick<Facts, 'audited'>): number {
  return audited;
}

/** Events with numbers below `before`, the newest first, at most `limit`. */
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

/** How many events are kept. */
export function auditedCount({ facts }: Pick<State, 'facts'>): number {
  return Math.min(newestAudited(facts), LIMITS.auditEvents);
}

/** The number of the oldest event that is kept, or of the first one that will be. */
export function oldestAudited(state: Pick<State, 'facts'>): number {
  return newestAudited(state.facts) - auditedCount(state) + 1;
}
