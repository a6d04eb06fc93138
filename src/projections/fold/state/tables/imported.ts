/**
 * The table of notifications imported from Alertmanager, keyed by receiver and group. They apply until this cluster has
 * notified the group itself.
 */

import { keyed } from './layout.ts';

export interface ImportedGroup {
  readonly expiresAt: number;
  /** The last notification of each integration, by integration key. */
  readonly notified: Readonly<Record<string, ImportedNotification>>;
}

export interface ImportedNotification {
  readonly at: number;
  /** The hashes of the alerts that were notified as firing: see `notifications/label-hash.ts`. */
  readonly firing: readonly string[];
  readonly resolved: readonly string[];
}

export const IMPORTED = { ...keyed<ImportedGroup>(), counted: 'with rows', section: null } as const;
