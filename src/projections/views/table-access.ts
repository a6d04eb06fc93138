/** Declares who may see the rows of each table. A new table does not compile until it has a line here. */

import type { TableName } from '#state/tables.ts';

interface TableAccess {
  /** The scope that a client needs to see the rows through a node. Use the scope of the route that lists these rows. */
  readonly scope: 'read' | 'admin';
  /** Whether a row can hold a secret that nobody may see. The compiler then requires a mask in `snapshot-redact.ts`. */
  readonly hasSecrets: boolean;
}

const READERS = { scope: 'read', hasSecrets: false } as const;
const READERS_MASKED = { scope: 'read', hasSecrets: true } as const;
const ADMINS = { scope: 'admin', hasSecrets: false } as const;
const ADMINS_MASKED = { scope: 'admin', hasSecrets: true } as const;

export const TABLE_ACCESS = {
  config: READERS_MASKED,
  definitions: READERS_MASKED,
  facts: READERS,
  reducers: READERS,
  series: READERS,
  generations: READERS,
  breaches: READERS,
  values: READERS,
  deferred: READERS,
  seen: READERS,
  readTimes: READERS,
  undecided: READERS,
  newestPoints: READERS,
  checkEdits: READERS,
  tracks: READERS,
  instances: READERS,
  heartbeats: READERS,
  intakes: READERS,
  intakeAlerts: READERS,
  senders: READERS,
  ruleGroups: READERS,
  alertingRules: READERS,
  labelSets: READERS,
  polls: READERS,
  heardSources: READERS,
  troubles: READERS,
  alerts: READERS,
  acks: READERS,
  notes: READERS,
  overrides: READERS,
  calendarLinks: READERS,
  scheduleWatches: READERS,
  groups: READERS,
  silences: READERS,
  withheld: READERS,
  notifications: READERS,
  followed: READERS,
  messages: READERS,
  answers: READERS,
  connections: READERS,
  digests: READERS,
  allowances: READERS,
  failures: READERS,
  obstacles: READERS,
  imported: READERS,
  members: READERS,
  requests: READERS,
  audit: ADMINS,
  channelCodes: ADMINS,
  secrets: READERS_MASKED,
  sessions: ADMINS,
  accounts: ADMINS_MASKED,
  tokens: ADMINS_MASKED,
  foldTimers: READERS,
  flushTimers: READERS,
  scheduleTimers: READERS,
  reviewTimers: READERS,
  attemptTimers: READERS,
} as const satisfies Readonly<Record<TableName, TableAccess>>;

export type TableWithSecrets = {
  [Name in TableName]: (typeof TABLE_ACCESS)[Name]['hasSecrets'] extends true ? Name : never;
}[TableName];

/** Whether every reader may see the rows of a table as they are stored. Returns false for an unknown table. */
export function isOpenTable(name: string): boolean {
  return TABLE_ACCESS[name as TableName] === READERS;
}

/** The kinds of timer in `foldTimers` that are about rows which not every reader may see, each with the table of these rows. */
const TABLES_OF_TIMERS: ReadonlyMap<string, TableName> = new Map([
  ['session', 'sessions'],
  ['channelCode', 'channelCodes'],
]);

/** Returns the table whose scope a client needs to see the timer of `foldTimers` with this key. */
export function tableOfTimer(key: string): TableName {
  return TABLES_OF_TIMERS.get(key.slice(0, key.indexOf(':'))) ?? 'foldTimers';
}

/** The number of digits of a session's id that are shown. They tell two sessions apart, and the whole id is a hash. */
const SESSION_ID_DIGITS = 8;

/** Returns the key of a row or of a timer, with only the start of a session's id. */
export function redactedKey(table: string, key: string): string {
  const isOfSession =
    table === 'sessions' || (table === 'foldTimers' && tableOfTimer(key) === 'sessions');
  return isOfSession ? key.replace(/[0-9a-f]{64}/, (id) => id.slice(0, SESSION_ID_DIGITS)) : key;
}
