/**
 * Lists the tables of the state. The type and initial value of `State`, the writes of a `Transaction`, the pages of a
 * snapshot and the output of tools are all derived from this list.
 *
 * Never rename a table: its name is the first part of the paths of its stored pages. Tools print the tables in the
 * order of this list.
 */

import { ACCOUNTS, TOKENS } from './tables/accounts.ts';
import { ALERTS } from './tables/alerts.ts';
import { AUDIT } from './tables/audit.ts';
import { INSTANCES, TRACKS } from './tables/conditions.ts';
import { CONFIG } from './tables/config.ts';
import { DEFINITIONS } from './tables/definitions.ts';
import { DIGESTS } from './tables/digests.ts';
import { FACTS } from './tables/facts.ts';
import { FAILURES } from './tables/failures.ts';
import { FOLLOWED } from './tables/followed.ts';
import { GENERATIONS } from './tables/generations.ts';
import { GROUPS } from './tables/groups.ts';
import { HEARTBEATS } from './tables/heartbeats.ts';
import { IMPORTED } from './tables/imported.ts';
import { INTAKE_ALERTS, INTAKES } from './tables/intakes.ts';
import type { Layout, StoredForm, TableDefinition } from './tables/layout.ts';
import { MEMBERS } from './tables/members.ts';
import { NEWEST_POINTS } from './tables/newest-points.ts';
import { NOTIFICATIONS } from './tables/notifications.ts';
import { ACKS } from './tables/on-call/acks.ts';
import { ALLOWANCES } from './tables/on-call/allowances.ts';
import { ANSWERS, CONNECTIONS, MESSAGES } from './tables/on-call/answers.ts';
import { CALENDAR_LINKS } from './tables/on-call/calendar-links.ts';
import { CHANNEL_CODES } from './tables/on-call/channel-codes.ts';
import { NOTES } from './tables/on-call/notes.ts';
import { OBSTACLE_ROWS } from './tables/on-call/obstacles.ts';
import { OVERRIDES } from './tables/on-call/overrides.ts';
import { SCHEDULE_WATCHES } from './tables/on-call/schedule-watches.ts';
import { POLLS } from './tables/polls.ts';
import { ALERTING_RULES, LABEL_SETS, RULE_GROUPS } from './tables/prometheus.ts';
import { CHECK_EDITS, READ_TIMES } from './tables/read-times.ts';
import { REDUCERS } from './tables/reducers.ts';
import { REQUESTS } from './tables/requests.ts';
import { SECRETS } from './tables/secrets.ts';
import { SENDERS } from './tables/senders.ts';
import { BREACHES, DEFERRED, SEEN, SERIES, VALUES } from './tables/series.ts';
import { SESSIONS } from './tables/sessions.ts';
import { SILENCES } from './tables/silences.ts';
import {
  ATTEMPT_TIMERS,
  FLUSH_TIMERS,
  FOLD_TIMERS,
  REVIEW_TIMERS,
  SCHEDULE_TIMERS,
} from './tables/timers.ts';
import { HEARD_SOURCES, TROUBLES } from './tables/troubles.ts';
import { UNDECIDED } from './tables/undecided.ts';
import { WITHHELD } from './tables/withheld.ts';

export const TABLES = {
  config: CONFIG,
  definitions: DEFINITIONS,
  facts: FACTS,
  reducers: REDUCERS,
  series: SERIES,
  generations: GENERATIONS,
  breaches: BREACHES,
  values: VALUES,
  deferred: DEFERRED,
  seen: SEEN,
  readTimes: READ_TIMES,
  undecided: UNDECIDED,
  newestPoints: NEWEST_POINTS,
  checkEdits: CHECK_EDITS,
  tracks: TRACKS,
  instances: INSTANCES,
  heartbeats: HEARTBEATS,
  intakes: INTAKES,
  intakeAlerts: INTAKE_ALERTS,
  senders: SENDERS,
  ruleGroups: RULE_GROUPS,
  alertingRules: ALERTING_RULES,
  labelSets: LABEL_SETS,
  polls: POLLS,
  heardSources: HEARD_SOURCES,
  troubles: TROUBLES,
  alerts: ALERTS,
  acks: ACKS,
  notes: NOTES,
  overrides: OVERRIDES,
  calendarLinks: CALENDAR_LINKS,
  scheduleWatches: SCHEDULE_WATCHES,
  groups: GROUPS,
  silences: SILENCES,
  withheld: WITHHELD,
  notifications: NOTIFICATIONS,
  followed: FOLLOWED,
  messages: MESSAGES,
  answers: ANSWERS,
  connections: CONNECTIONS,
  digests: DIGESTS,
  allowances: ALLOWANCES,
  failures: FAILURES,
  obstacles: OBSTACLE_ROWS,
  imported: IMPORTED,
  members: MEMBERS,
  requests: REQUESTS,
  audit: AUDIT,
  channelCodes: CHANNEL_CODES,
  secrets: SECRETS,
  sessions: SESSIONS,
  accounts: ACCOUNTS,
  tokens: TOKENS,
  foldTimers: FOLD_TIMERS,
  flushTimers: FLUSH_TIMERS,
  scheduleTimers: SCHEDULE_TIMERS,
  reviewTimers: REVIEW_TIMERS,
  attemptTimers: ATTEMPT_TIMERS,
} as const satisfies Readonly<Record<string, TableDefinition>>;

type Tables = typeof TABLES;

export type TableName = keyof Tables;

/** The names of the tables that have the layout `Wanted`. */
export type NameOf<Wanted extends Layout> = {
  [Name in TableName]: Tables[Name]['layout'] extends Wanted ? Name : never;
}[TableName];

/** The contents of all tables after folding the log. It is plain data. */
export type State = { readonly [Name in TableName]: Tables[Name]['initial'] };

declare const IS_KEPT: unique symbol;

/**
 * A state that never changes. In any other state, the fold may still add later points to calm windows.
 * Whatever hashes or stores a state, or folds on from it, demands this type. Only `Projection.keep` and the readers of
 * snapshots supply it.
 */
export type KeptState = State & { readonly [IS_KEPT]: true };

/**
 * The tables that say who is notified of which alert, without the sources of alerts. The journal keeps only these tables,
 * so a function that the history tools call takes this type. Of `facts`, the journal keeps only `room`.
 */
export type AlertingState = Pick<
  State,
  | 'config'
  | 'facts'
  | 'reducers'
  | 'definitions'
  | 'alerts'
  | 'groups'
  | 'notifications'
  | 'acks'
  | 'silences'
  | 'overrides'
  | 'failures'
  | 'obstacles'
  | 'digests'
>;

export function namesOf<Wanted extends Layout>(layout: Wanted): readonly NameOf<Wanted>[] {
  const names = Object.keys(TABLES) as TableName[];
  return names.filter((name): name is NameOf<Wanted> => TABLES[name].layout === layout);
}

/** Returns the definition of the table `name`, or undefined if there is no such table. */
export function definitionOf(name: string): Tables[TableName] | undefined {
  return Object.hasOwn(TABLES, name) ? TABLES[name as TableName] : undefined;
}

/**
 * Returns the conversion between a table's rows in memory and its rows in snapshots and tools, or undefined if they
 * have the same form.
 */
export function formOf(name: string): StoredForm<unknown> | undefined {
  const definition: TableDefinition | undefined = definitionOf(name);
  return definition !== undefined && 'form' in definition ? definition.form : undefined;
}
