/**
 * Exports the types of the state and of its rows.
 *
 * The state is plain data: objects with string keys, arrays, strings, finite numbers, booleans and null. So each page
 * has one canonical encoding, and the same hash on every node. Rows are never changed in place, except for calm
 * windows. Derived data, such as compiled globs and the index of series names, is not part of the state.
 */

export type { AlertingState, KeptState, State } from './tables.ts';
export type { Alert } from './tables/alerts.ts';
export type { AuditEvent } from './tables/audit.ts';
export type { AppliedConfig } from './tables/config.ts';
export type { Failure } from './tables/failures.ts';
export type { Facts, Gap } from './tables/facts.ts';
export type { Group, LastNotified, UncertainDelivery } from './tables/groups.ts';
export type { Member } from './tables/members.ts';
export type {
  Notification,
  NotificationKey,
  NotificationStatus,
  NotifiedAlert,
} from './tables/notifications.ts';
export type { Requests } from './tables/requests.ts';
export type { Breach } from './tables/series.ts';
export type { Silence } from './tables/silences.ts';
export type { Withheld, WithheldAlert } from './tables/withheld.ts';
