/**
 * Imports the state from before a merge into the present cluster: silences, sent notifications, overrides
 * and calendar links, then the definitions and pushed alerts to which they apply, and last acknowledgements.
 *
 * Promise: the old data is only read. A carry-over that is interrupted may be repeated. What cannot be
 * read or stored is logged, and does not prevent the start.
 */

import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { actorOf, type Actor } from '../../../commands/actor.ts';
import { auditText } from '../../../commands/admin.ts';
import type { Command } from '../../../commands/command.ts';
import { bytesOf, ENTRY_BYTES, ENTRY_COMMANDS } from '../../../commands/entry-size.ts';
import { LIMITS } from '../../../commands/limits.ts';
import { CALENDAR_LINKS_MAX } from '../../../commands/on-call.ts';
import { OVERRIDES_PER_SCHEDULE_MAX } from '../../../commands/overrides.ts';
import { epochOf } from '../../../log/epoch.ts';
import { auditEvents } from '../../../projections/cluster/audit.ts';
import { wasDefined } from '../../../projections/definitions/define.ts';
import { definitionsIn, refusalOfDefine } from '../../../projections/definitions/refusals.ts';
import { overridesOf } from '../../../projections/on-call/overrides.ts';
import { hasRule } from '../../../projections/rules.ts';
import { readableCommands } from '../../../projections/readable-commands.ts';
import type { State } from '../../../projections/state.ts';
import type { Steps } from '../../../projections/store/steps.ts';
import { entries, get } from '../../../projections/store/table.ts';
import { clientTime } from '../../http/modules.ts';
import { finishedInTurns } from '../../lib/turns.ts';
import type { Proposed } from '../../ports/ingest.ts';
import type { NodeHandle } from '../../ports/node.ts';
import type { Clock, Logger } from '../../ports/system.ts';
import {
  carriedAck,
  carriedCalendarLink,
  carriedDefinition,
  carriedOverride,
  definitionsToCarry,
  revokedCalendarLinks,
} from './carried-changes.ts';
import {
  carriedAlert,
  carriedNotifications,
  carriedSilence,
  type Carried,
  type Sides,
} from './carried-rows.ts';
import type { Merge } from './merged-data.ts';

export interface CarryOverModules {
  readonly node: NodeHandle;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

export type OldState = Pick<Sides, 'old' | 'oldAt'>;

/** Numbers of rows. */
interface Tally {
  carried: number;
  /** Left out, because they may have ended since. */
  stale: number;
  /** Left out, because the cluster has refused them. */
  refused: number;
}

type TableName =
  | 'silences'
  | 'notifiedGroups'
  | 'overrides'
  | 'calendarLinks'
  | 'revokedCalendarLinks'
  | 'definitions'
  | 'alerts'
  | 'acknowledgements';

/** The pause before the node is asked again whether it is ready, or a proposal is repeated. */
const RETRY_MS = 50;
/** Rows that are judged by one state, so that a change of the present cluster cannot overtake many. */
const ROWS_AT_ONCE = ENTRY_COMMANDS / 4;
/** Rows of a table that the log names for each reason; the others are only counted. */
const NAMED_MAX = 100;

const TEMPORARY: ReadonlySet<string> = new Set([
  'busy',
  'stopping',
  'failed',
  'not-leader',
  'indeterminate',
]);

/** Resolves when all is committed and recorded in the audit; rejects when `signal` aborts. */
export async function carryOver(merge: Merge, modules: CarryOverModules): Promise<void> {
  const { logger, node } = modules;
  const { folder: oldData, from, reason } = merge;
  const { clusterId } = node.status();
  // Also for the same cluster id: two members may each have been recovered to it.
  const old = await readOldState(oldData).catch(String);
  const hint = `tocsin replay ${oldData} shows the history from before the merge`;
  const about = { clusterId, before: from, reason, oldData, hint };
  if (old === null || typeof old === 'string') {
    await audit(merge, 'nothing carried over', modules);
    if (old === null) logger.warn('merged into the cluster; nothing to carry over', about);
    else logger.error('merged into the cluster; old data is unreadable', { ...about, error: old });
    return;
  }
  const tallies = await carryState(old, from, modules);
  const counts = Object.entries(tallies).map(([rows, { carried }]) => `${rows}: ${carried}`);
  await audit(merge, `carried over ${counts.join(', ')}`, modules);
  logger.warn('merged into the cluster', { ...about, ...tallies });
}

/** The state at the end of the log, with the entries that were not known to be committed. A text is an error. */
async function readOldState(folder: string): Promise<OldState | string | null> {
  // Loaded here, because few processes ever merge.
  const { openRecording } = await import('../../replay/recording/recording.ts');
  const { stateAt } = await import('../../replay/recording/state-at.ts');
  const opened = await openRecording(folder);
  if (!opened.ok) return opened.message;
  try {
    const damages: string[] = [];
    const end = await stateAt(opened.recording, { kind: 'index', index: Infinity }, { damages });
    if (end !== null) return { old: end.state, oldAt: end.at };
    return damages.length === 0 ? null : damages.join('; ');
  } finally {
    await opened.recording.close();
  }
}

/** Commits what the state of cluster `from` has and the present one lacks. */
export async function carryState(
  { old, oldAt }: OldState,
  from: string,
  modules: CarryOverModules,
): Promise<Readonly<Record<TableName, Tally>>> {
  const { logger, node } = modules;
  const isRelated = epochOf(from).origin === epochOf(node.status().clusterId).origin;
  const sides = (): Sides => {
    return { old, oldAt, isRelated, present: node.view().state, now: clientTime(node) };
  };
  const actor = actorFor(node);
  const now = clientTime(node);
  // Expired silences come last, so that they do not take the capacity of the others.
  const all = [...entries(old.silences)];
  const ordered = [false, true].flatMap((isExpired) =>
    all.filter(([, { endsAt }]) => endsAt <= now === isExpired),
  );
  const silences = await carryRows(ordered, modules, {
    *judge(entry) {
      yield;
      return carriedSilence(entry, sides(), actor);
    },
    commands: (items) => items,
    onLeftOut: (
      [silence],
      problem = 'it is so old that it may have been expired in this cluster',
    ) => logger.error('silence not carried over', { silence, problem }),
  });
  const notifiedGroups = await carryRows(entries(old.groups), modules, {
    *judge(entry) {
      const each = sides();
      return hasRule(each.present, 'imports') ? yield* carriedNotifications(entry, each) : 'stale';
    },
    commands: (items) => items,
  });
  const ofSchedules = [...entries(old.overrides)].flatMap(([schedule, { list }]) =>
    list.map((override) => [schedule, override] as const),
  );
  const overrides = await carryRows(ofSchedules, modules, {
    *judge(entry) {
      yield;
      return carriedOverride(entry, sides(), actor);
    },
    commands: (items) => items,
    onLeftOut: ([schedule, { id }], problem = 'this cluster may have cancelled or replaced it') =>
      logger.error('override not carried over', { schedule, override: id, problem }),
  });
  const revoked = await carryRows(revokedCalendarLinks(old), modules, {
    *judge(id) {
      yield;
      const isValidHere = get(node.view().state.calendarLinks, id) !== undefined;
      return isValidHere ? ({ kind: 'revokeCalendarLink', id, actor } as const) : 'known';
    },
    commands: (items) => items,
  });
  const calendarLinks = await carryRows(entries(old.calendarLinks), modules, {
    *judge(entry) {
      yield;
      return carriedCalendarLink(entry, sides(), actor);
    },
    commands: (items) => items,
    onLeftOut: ([link], problem = 'this cluster may have revoked it') =>
      logger.error('calendar link not carried over', { link, problem }),
  });
  const definitions = await carryRows(definitionsToCarry(old), modules, {
    *judge(entry) {
      yield;
      return carriedDefinition(entry, sides());
    },
    commands: (changes) => [
      { kind: 'define', request: randomUUID(), readWith: null, changes, actor },
    ],
    onLeftOut: ([definition], problem = 'this cluster may have deleted it') =>
      logger.error('definition not carried over', { definition, problem }),
  });
  const alerts = await carryRows(entries(old.alerts), modules, {
    *judge(entry) {
      yield;
      return carriedAlert(entry, sides());
    },
    commands: (items) => [{ kind: 'alerts', source: 'merge', alerts: items }],
  });
  const acknowledgements = await carryRows(entries(old.acks), modules, {
    *judge(entry) {
      yield;
      return carriedAck(entry, sides(), actor);
    },
    commands: (items) => items,
  });
  return {
    silences,
    notifiedGroups,
    overrides,
    definitions,
    alerts,
    acknowledgements,
    calendarLinks,
    revokedCalendarLinks: revoked,
  };
}

interface Table<Row, Item> {
  readonly judge: (row: Row) => Steps<Carried<Item>>;
  readonly commands: (items: readonly Item[]) => readonly Command[];
  /** Without a refusal the row is stale. */
  readonly onLeftOut?: (row: Row, refusal?: string) => void;
}

async function carryRows<Row, Item extends object>(
  rows: Iterable<Row>,
  modules: CarryOverModules,
  { commands, judge, onLeftOut }: Table<Row, Item>,
): Promise<Tally> {
  const tally = { carried: 0, stale: 0, refused: 0 };
  function* judged(batch: readonly Row[]): Steps<readonly Carried<Item>[]> {
    const results: Carried<Item>[] = [];
    for (const row of batch) results.push(yield* judge(row));
    return results;
  }
  const carry = async (batch: readonly Row[], wasProposed = false): Promise<void> => {
    let results: readonly Carried<Item>[] = [];
    let items: readonly Item[] = [];
    const refusal = await commit(modules, async () => {
      results = await finishedInTurns(modules.clock, judged(batch));
      items = results.filter((each) => typeof each !== 'string');
      if (items.length === 0) return [];
      return batch.length > 1 && bytesOf(commands(items)) > ENTRY_BYTES ? null : commands(items);
    });
    if (refusal !== null && batch.length > 1) {
      // A limit may have admitted a part; single rows show which.
      for (const [i, row] of batch.entries()) await carry([row], typeof results[i] !== 'string');
      return;
    }
    tally[refusal === null ? 'carried' : 'refused'] += wasProposed ? 1 : items.length;
    for (const [i, row] of batch.entries()) {
      if (refusal !== null && tally.refused <= NAMED_MAX) onLeftOut?.(row, refusal);
      if (results[i] === 'stale' && tally.stale++ < NAMED_MAX) onLeftOut?.(row);
    }
  };
  let batch: Row[] = [];
  for (const row of rows) {
    if (batch.push(row) < ROWS_AT_ONCE) continue;
    await carry(batch);
    batch = [];
  }
  await carry(batch);
  return tally;
}

/**
 * Proposes the commands of `plan`, which is called again after each temporary refusal, and gives
 * null for commands that are too large. Returns the message of a lasting refusal, or null.
 */
async function commit(
  { clock, node, signal }: CarryOverModules,
  plan: () => Promise<readonly Command[] | null> | readonly Command[],
): Promise<string | null> {
  for (;;) {
    signal.throwIfAborted();
    // An old state would lack the ends of silences and alerts.
    if (node.ready()) {
      const commands = await plan();
      if (commands === null) return 'too large for one entry';
      if (commands.length === 0) return null;
      const refusal = await finishedInTurns(clock, refusalOfFold(node.view().state, commands));
      if (refusal !== null) return refusal;
      const result: Proposed = await node.propose(commands);
      if (!result.ok && !TEMPORARY.has(result.code)) return result.message;
      // Another member that merges may have taken one of the names meanwhile.
      const { state } = node.view();
      const tookEffect = commands.every(
        (each) => each.kind !== 'define' || wasDefined(state, each),
      );
      if (result.ok && tookEffect) return null;
    }
    await sleep(RETRY_MS, undefined, { signal });
  }
}

/** Why commands would be dropped or ignored, which the result of their proposal does not show. */
function* refusalOfFold(state: State, commands: readonly Command[]): Steps<string | null> {
  if (readableCommands(state, commands).length < commands.length) {
    return 'the upgrade of this cluster is not finalized';
  }
  for (const command of commands) {
    if (command.kind === 'define') {
      return (yield* refusalOfDefine(definitionsIn(state), command))?.message ?? null;
    }
    const linksAfter = state.calendarLinks.size + commands.length;
    if (command.kind === 'calendarLink' && linksAfter > CALENDAR_LINKS_MAX) {
      return `the cluster has ${CALENDAR_LINKS_MAX} calendar links`;
    }
    const othersMax = OVERRIDES_PER_SCHEDULE_MAX - commands.length;
    if (command.kind === 'override' && overridesOf(state, command.schedule).length > othersMax) {
      return `the schedule has ${OVERRIDES_PER_SCHEDULE_MAX} overrides`;
    }
  }
  return null;
}

/** Once for each merge, also when the carry-over is repeated. */
async function audit(merge: Merge, outcome: string, modules: CarryOverModules): Promise<void> {
  const { node } = modules;
  const actor = actorFor(node);
  const head = `merged at ${new Date(merge.at).toISOString()}`;
  await commit(modules, () => {
    const { state } = node.view();
    const events = auditEvents(state, { before: Infinity, limit: LIMITS.auditEvents });
    if (events.some((each) => each.detail.startsWith(head) && each.actor?.name === actor.name)) {
      return [];
    }
    // A member of a release cannot read the action of its own.
    const action = hasRule(state, 'merges') ? 'mergeCluster' : 'addMember';
    const detail = auditText(`${head}; ${outcome}`);
    return [{ kind: 'admin', action, subject: merge.from, detail, actor }];
  });
}

function actorFor(node: NodeHandle): Actor {
  return actorOf('node', node.status().name);
}
