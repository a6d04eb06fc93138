/**
 * The union of all commands, and the table with the stored form of each kind.
 *
 * Promise: `[tag, version, fields]` read by any later build gives the command of today, because a
 * tag is never reused and every older version has an upcaster. The compiler requires a reducer for
 * each kind that is added here.
 */

import {
  ackSchema,
  linkKeySchema,
  unackSchema,
  type Acknowledge,
  type SetLinkKey,
  type Unacknowledge,
} from './acks.ts';
import { adminSchema, type Admin } from './admin.ts';
import {
  pushAlertsSchema,
  refreshAlertsSchema,
  type PushAlerts,
  type RefreshAlerts,
} from './alerts.ts';
import { applyConfigSchema, type ApplyConfig } from './config.ts';
import { digestSchema, flushSchema, type Digest, type Flush } from './decisions.ts';
import { defineSchema, type Define } from './definitions.ts';
import { attemptSchema, outcomeSchema, type Attempt, type Outcome } from './delivery.ts';
import { evaluationSchema, type Evaluation } from './evaluation.ts';
import { pingSchema, scheduleSchema, type Ping, type Schedule } from './heartbeats.ts';
import { clockSchema, leadSchema, type Clock, type Lead } from './leadership.ts';
import { importedSchema, type Imported } from './imported.ts';
import { LIMITS } from './limits.ts';
import { lostSchema, type Lost } from './losses.ts';
import {
  beginRequestSchema,
  forgetMemberSchema,
  setMemberSchema,
  setReducersSchema,
  type BeginRequest,
  type ForgetMember,
  type SetMember,
  type SetReducers,
} from './membership.ts';
import { observeSchema, type Observe } from './observe.ts';
import {
  calendarLinkSchema,
  revokeCalendarLinkSchema,
  type CreateCalendarLink,
  type RevokeCalendarLink,
} from './on-call.ts';
import {
  cancelOverrideSchema,
  overrideSchema,
  type CancelOverride,
  type SetOverride,
} from './overrides.ts';
import { reportPollsSchema, setPollersSchema, type ReportPolls, type SetPollers } from './polls.ts';
import { setRoomSchema, type SetRoom } from './room.ts';
import { failedWithin, MalformedCommand, time, type Schema, type Wire } from './schema.ts';
import { senderSchema, takeOverSchema, type SenderSignal, type TakeOver } from './senders.ts';
import { forgetSeriesSchema, type ForgetSeries } from './series.ts';
import {
  expireSilenceSchema,
  setSilenceSchema,
  type ExpireSilence,
  type SetSilence,
} from './silences.ts';

export type Command =
  | Observe
  | PushAlerts
  | RefreshAlerts
  | ApplyConfig
  | Define
  | SetSilence
  | ExpireSilence
  | Flush
  | Digest
  | Attempt
  | Outcome
  | Clock
  | Lead
  | SetMember
  | ForgetMember
  | BeginRequest
  | SetReducers
  | Admin
  | Imported
  | ForgetSeries
  | Lost
  | Acknowledge
  | Unacknowledge
  | SetLinkKey
  | SetOverride
  | CancelOverride
  | CreateCalendarLink
  | RevokeCalendarLink
  | Ping
  | Schedule
  | SetRoom
  | SenderSignal
  | TakeOver
  | SetPollers
  | ReportPolls
  | Evaluation;

export type CommandKind = Command['kind'];

/** The content of one log entry: commands with one time. */
export interface Batch {
  /** Epoch milliseconds, stamped by the leader; never smaller than that of the entry before. */
  readonly at: number;
  readonly commands: readonly Command[];
}

/** Turns the fields of one version into those of the next; pure and mechanical. */
interface Upcaster {
  (fields: unknown, where: string): unknown;
  /** The value of the last field of the next version when it is absent. */
  readonly absent?: 0 | null;
}

interface Family {
  readonly tag: number;
  readonly version: number;
  readonly schema: Schema<unknown>;
  /** `upcasters[i]` lifts version i + 1 to version i + 2. */
  readonly upcasters: readonly Upcaster[];
}

/**
 * Upcasts to a version with one more field at the end, with the value that this field had before.
 */
function appends(absent: 0 | null): Upcaster {
  return Object.assign(
    (fields: unknown, where: string): unknown => {
      if (!Array.isArray(fields)) throw new MalformedCommand(where, 'is not a list of fields');
      return [...(fields as readonly unknown[]), absent];
    },
    { absent },
  );
}

/** A number that was zero before there was one. */
const withZero = appends(0);
/** An actor, a receipt, templates, limits, route labels or times of points, which were absent before. */
const withNull = appends(null);

/** Tags are forever: a removed kind keeps its number. */
const FAMILIES: { readonly [K in CommandKind]: Family } = {
  observe: { tag: 1, version: 4, schema: observeSchema, upcasters: [withZero, withNull, withNull] },
  alerts: { tag: 2, version: 2, schema: pushAlertsSchema, upcasters: [withZero] },
  refresh: { tag: 32, version: 1, schema: refreshAlertsSchema, upcasters: [] },
  config: {
    tag: 3,
    version: 5,
    schema: applyConfigSchema,
    upcasters: [withNull, withNull, withNull, withNull],
  },
  silence: {
    tag: 4,
    version: 4,
    schema: setSilenceSchema,
    upcasters: [withZero, withNull, withNull],
  },
  expireSilence: { tag: 5, version: 2, schema: expireSilenceSchema, upcasters: [withNull] },
  flush: { tag: 6, version: 1, schema: flushSchema, upcasters: [] },
  digest: { tag: 30, version: 1, schema: digestSchema, upcasters: [] },
  attempt: { tag: 7, version: 1, schema: attemptSchema, upcasters: [] },
  outcome: { tag: 8, version: 3, schema: outcomeSchema, upcasters: [withZero, withNull] },
  clock: { tag: 9, version: 1, schema: clockSchema, upcasters: [] },
  lead: { tag: 10, version: 2, schema: leadSchema, upcasters: [withZero] },
  member: { tag: 11, version: 1, schema: setMemberSchema, upcasters: [] },
  forgetMember: { tag: 12, version: 1, schema: forgetMemberSchema, upcasters: [] },
  request: { tag: 13, version: 1, schema: beginRequestSchema, upcasters: [] },
  reducers: { tag: 14, version: 1, schema: setReducersSchema, upcasters: [] },
  admin: { tag: 15, version: 1, schema: adminSchema, upcasters: [] },
  imported: { tag: 16, version: 1, schema: importedSchema, upcasters: [] },
  forgetSeries: { tag: 17, version: 1, schema: forgetSeriesSchema, upcasters: [] },
  lost: { tag: 18, version: 1, schema: lostSchema, upcasters: [] },
  room: { tag: 19, version: 1, schema: setRoomSchema, upcasters: [] },
  evaluation: { tag: 20, version: 1, schema: evaluationSchema, upcasters: [] },
  ping: { tag: 21, version: 1, schema: pingSchema, upcasters: [] },
  pollers: { tag: 22, version: 1, schema: setPollersSchema, upcasters: [] },
  schedule: { tag: 23, version: 1, schema: scheduleSchema, upcasters: [] },
  polls: { tag: 24, version: 1, schema: reportPollsSchema, upcasters: [] },
  ack: { tag: 25, version: 1, schema: ackSchema, upcasters: [] },
  unack: { tag: 26, version: 1, schema: unackSchema, upcasters: [] },
  linkKey: { tag: 27, version: 1, schema: linkKeySchema, upcasters: [] },
  override: { tag: 28, version: 1, schema: overrideSchema, upcasters: [] },
  sender: { tag: 33, version: 1, schema: senderSchema, upcasters: [] },
  cancelOverride: { tag: 29, version: 1, schema: cancelOverrideSchema, upcasters: [] },
  takeOver: { tag: 34, version: 1, schema: takeOverSchema, upcasters: [] },
  define: { tag: 31, version: 1, schema: defineSchema, upcasters: [] },
  calendarLink: { tag: 35, version: 1, schema: calendarLinkSchema, upcasters: [] },
  revokeCalendarLink: { tag: 36, version: 1, schema: revokeCalendarLinkSchema, upcasters: [] },
};

export const COMMAND_KINDS = Object.keys(FAMILIES) as readonly CommandKind[];

/** Marks readings in the bytes of a batch. */
export const OBSERVE_TAG = FAMILIES.observe.tag;

/** Marks a kind of command in the bytes of a batch. */
export function tagOf(kind: CommandKind): number {
  return FAMILIES[kind].tag;
}

const kindByTag = new Map(COMMAND_KINDS.map((kind) => [FAMILIES[kind].tag, kind]));

/** The version of the batch's own frame, apart from the versions of the commands in it. */
export const BATCH_VERSION = 1;

/**
 * The wire form of a batch. Throws {@link MalformedCommand} on what does not fit its schema. `toWire` gives that of
 * its commands, for those who have it already.
 */
export function batchToWire(
  batch: Batch,
  toWire: (commands: readonly Command[]) => unknown = commandsToWire,
): unknown {
  if (batch.commands.length > LIMITS.commandsPerBatch) {
    throw new MalformedCommand('batch', `has over ${LIMITS.commandsPerBatch} commands`);
  }
  return [BATCH_VERSION, time.encode(batch.at, 'batch.at'), toWire(batch.commands)];
}

/** The wire form of commands in a batch. */
export function commandsToWire(commands: readonly Command[]): readonly Wire[] {
  return eachCommand(commands, commandToWire);
}

/**
 * The commands as they are after decoding the result of {@link commandsToWire}. All members of a
 * cluster must fold the same values, so no member folds its original input: a zero may have been a
 * minus zero. Pushed alerts contain only texts and whole numbers, which do not change.
 */
export function commandsFromWire(
  wire: readonly Wire[],
  commands: readonly Command[],
): readonly Command[] {
  return commands.map((command, i) => {
    return command.kind === 'alerts' ? command : commandFromWire(wire[i]);
  });
}

/** Reads what {@link batchToWire} wrote, or an older build wrote. Throws {@link MalformedCommand}. */
export function batchFromWire(wire: unknown): Batch {
  if (!Array.isArray(wire) || wire.length !== 3 || !Array.isArray(wire[2])) {
    throw new MalformedCommand('batch', 'is not a list of version, time and commands');
  }
  if (wire[0] !== BATCH_VERSION) {
    throw new MalformedCommand('batch', `has version ${shown(wire[0])}; this build reads 1`);
  }
  const commands: readonly unknown[] = wire[2];
  if (commands.length > LIMITS.commandsPerBatch) {
    throw new MalformedCommand('batch', `has over ${LIMITS.commandsPerBatch} commands`);
  }
  return {
    at: time.decode(wire[1], 'batch.at'),
    commands: eachCommand(commands, commandFromWire),
  };
}

/** The location of an error is composed only for refused values. */
function eachCommand<From, To>(
  commands: readonly From[],
  convert: (command: From) => To,
): readonly To[] {
  const converted: To[] = [];
  try {
    for (const command of commands) converted.push(convert(command));
  } catch (error) {
    failedWithin(error, `commands[${converted.length}]`);
  }
  return converted;
}

function commandToWire(command: Command): Wire {
  const { schema, tag, upcasters, version } = FAMILIES[command.kind];
  const fields = schema.encode(command, `.${command.kind}`) as readonly Wire[];
  // Commands without newer fields are written in the older version, so that earlier builds can read
  // them.
  let said = fields.length;
  let written = version;
  for (let i = upcasters.length - 1; i >= 0; i--) {
    if (fields[said - 1] !== upcasters[i]?.absent) break;
    said--;
    written--;
  }
  return [tag, written, said === fields.length ? fields : fields.slice(0, said)];
}

function commandFromWire(wire: unknown): Command {
  if (!Array.isArray(wire) || wire.length !== 3) {
    throw new MalformedCommand('', 'is not a list of tag, version and fields');
  }
  const kind = kindByTag.get(wire[0] as number);
  if (kind === undefined) {
    throw new MalformedCommand('', `has tag ${shown(wire[0])}, which this build does not know`);
  }
  const place = `.${kind}`;
  const fields = upcast(FAMILIES[kind], wire[1], wire[2], place);
  return { kind, ...(FAMILIES[kind].schema.decode(fields, place) as object) } as Command;
}

/** Describes a value that should be a number; another value may not be convertible to text. */
function shown(value: unknown): string {
  return typeof value === 'number' ? String(value) : `of type ${typeof value}`;
}

function upcast(family: Family, version: unknown, fields: unknown, where: string): unknown {
  if (typeof version !== 'number' || !Number.isInteger(version) || version < 1) {
    throw new MalformedCommand(where, 'has no version');
  }
  if (version > family.version) {
    throw new MalformedCommand(
      where,
      `has version ${version}; this build reads up to ${family.version}: use a newer build`,
    );
  }
  if (version === family.version) return fields;
  return family.upcasters
    .slice(version - 1)
    .reduce<unknown>((older, lift) => lift(older, where), fields);
}

/** The number of readings in all `observe` commands. */
export function readingsIn(commands: readonly Command[]): number {
  let count = 0;
  for (const command of commands) if (command.kind === 'observe') count += command.ids.length;
  return count;
}
