/** Helpers against duplicates at a receiver: the key of an incident, and the marker for a possible duplicate. */

import { createHash } from 'node:crypto';
import type { Notification } from '#state/state.ts';

/**
 * Returns the key under which PagerDuty, Opsgenie and others merge the notifications of a group, as 64 hex digits.
 * Alertmanager computes the same key, so Tocsin can resolve an incident that Alertmanager opened.
 */
export function incidentKey({ groupText }: Pick<Notification, 'groupText'>): string {
  return createHash('sha256').update(groupText).digest('hex');
}

/**
 * Prefixes `text` with `[possible duplicate]` if the same notification may have arrived before. Use it for receivers
 * that do not deduplicate.
 */
export function markedText({ uncertain }: Pick<Notification, 'uncertain'>, text: string): string {
  return uncertain ? `[possible duplicate] ${text}` : text;
}
