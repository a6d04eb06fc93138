/** Declares who may see the rows of each table. A new table does not compile until it has a line here. */

import type { TableName } from '../fold/state/tables.ts';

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
