/** Recognizes renames in the audit, which records a rename as a deletion and a creation in one log entry. */

import type { AuditEvent } from '#state/state.ts';

/** The names before and after a rename, each with its kind, as in `people/ana`. */
interface Rename {
  readonly from: string;
  readonly to: string;
}

/** Returns the renames among the events, by their log index. No other request both deletes and creates a definition. */
export function renamesAmong(events: readonly AuditEvent[]): ReadonlyMap<number, Rename> {
  const deletions = new Map<number, string>();
  for (const { action, index, subject } of events)
    if (action === 'deleteDefinition') deletions.set(index, subject);
  const renames = new Map<number, Rename>();
  for (const { action, index, subject: to } of events) {
    const from = action === 'createDefinition' ? deletions.get(index) : undefined;
    if (from !== undefined && from.split('/')[0] === to.split('/')[0])
      renames.set(index, { from, to });
  }
  return renames;
}
