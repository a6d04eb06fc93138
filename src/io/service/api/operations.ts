/**
 * Lists all operations of Tocsin's own HTTP API. Each is described in the file of its resource, next to its schemas.
 *
 * The server takes paths, scopes and traits from this list, and the OpenAPI document is generated from it. A test
 * compares the list with the server's routes and responses.
 */

import { z } from 'zod';
import { ACK_OPERATIONS } from './acks.ts';
import { ADMINISTRATION_OPERATIONS } from './administration.ts';
import { ALERT_DETAILS_OPERATIONS } from './alert-details.ts';
import { ALERT_OPERATIONS } from './alertmanager.ts';
import { CALENDAR_LINK_OPERATIONS } from './calendar-links.ts';
import { DEFINITION_OPERATIONS, KIND_OPERATIONS, REFERENCE_OPERATIONS } from './definitions.ts';
import { EVENT_OPERATIONS } from './events.ts';
import { FORGETTING_OPERATIONS } from './forgetting.ts';
import { FORM_OPERATIONS } from './forms.ts';
import { HISTORY_OPERATIONS } from './history.ts';
import { IMPORT_OPERATIONS } from './import.ts';
import { INTAKE_OPERATIONS } from './intakes.ts';
import { NOTIFICATION_OPERATIONS } from './notifications.ts';
import type { Operation, Parameter } from './operation.ts';
import { PAGE_OPERATIONS } from './pages.ts';
import { ABSENCE_OPERATIONS } from './people/absences.ts';
import { ACCOUNT_OPERATIONS, TOKEN_OPERATIONS } from './people/accounts.ts';
import { ME_OPERATIONS } from './people/me.ts';
import { SESSION_OPERATIONS } from './people/sessions.ts';
import { PREVIEW_OPERATIONS } from './preview.ts';
import { RECEIVER_OPERATIONS } from './receivers.ts';
import { ROUTING_OPERATIONS } from './routing.ts';
import { RULE_OPERATIONS } from './rules.ts';
import { SCHEDULE_OPERATIONS } from './schedules.ts';
import { SENDER_OPERATIONS } from './senders.ts';
import { SILENCE_OPERATIONS } from './silences.ts';
import { STATUS_OPERATIONS } from './status.ts';
import { WATCHED_OPERATIONS } from './watched.ts';

/** The operations by resource and name, such as `API.acks.create`. */
export const API = {
  acks: ACK_OPERATIONS,
  pages: PAGE_OPERATIONS,
  administration: ADMINISTRATION_OPERATIONS,
  alerts: ALERT_OPERATIONS,
  alertDetails: ALERT_DETAILS_OPERATIONS,
  definitions: DEFINITION_OPERATIONS,
  events: EVENT_OPERATIONS,
  forms: FORM_OPERATIONS,
  history: HISTORY_OPERATIONS,
  import: IMPORT_OPERATIONS,
  intakes: INTAKE_OPERATIONS,
  me: ME_OPERATIONS,
  notifications: NOTIFICATION_OPERATIONS,
  preview: PREVIEW_OPERATIONS,
  receivers: RECEIVER_OPERATIONS,
  routing: ROUTING_OPERATIONS,
  rules: RULE_OPERATIONS,
  schedules: SCHEDULE_OPERATIONS,
  absences: ABSENCE_OPERATIONS,
  sessions: SESSION_OPERATIONS,
  accounts: ACCOUNT_OPERATIONS,
  tokens: TOKEN_OPERATIONS,
  calendarLinks: CALENDAR_LINK_OPERATIONS,
  senders: SENDER_OPERATIONS,
  silences: SILENCE_OPERATIONS,
  status: STATUS_OPERATIONS,
  watched: WATCHED_OPERATIONS,
  forgetting: FORGETTING_OPERATIONS,
};

export const OPERATIONS: readonly Operation[] = [
  ...Object.values(API),
  ...[...KIND_OPERATIONS, ...REFERENCE_OPERATIONS].map(([, operations]) => operations),
].flatMap((operations) => Object.values<Operation>(operations));

/** The paths of API v2 that also accept `at=POINT`. */
export const ALERTMANAGER_PAST: readonly string[] = [
  '/api/v2/receivers',
  '/api/v2/alerts',
  '/api/v2/alerts/groups',
  '/api/v2/silences',
  '/api/v2/silence/{id}',
];

export const AT: Parameter = {
  name: 'at',
  in: 'query',
  description:
    'Shows the state at an earlier point of the log: an index, a time such as 2026-01-05T03:00:00Z, or -2h. The answer ' +
    'has the headers Tocsin-Index and Tocsin-At, and Tocsin-Unknown-From if this member may lack entries before the point. ' +
    'If the point is no longer kept, a 410 names the earliest kept point.',
  schema: z.string(),
};

/** Converts a path to the router's syntax: `/members/{node}` becomes `/members/:node`. */
export function routerPath(path: string): string {
  return path.replaceAll(/\{(\w+)\}/g, ':$1');
}
