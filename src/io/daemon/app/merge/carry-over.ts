/**
 * Imports the state from before a merge into the present cluster. Silences, sent notifications, overrides and calendar
 * links come first, then the definitions, the tokens and accounts, and the alerts. Acknowledgements come last.
 *
 * The old data is only read. An interrupted carry-over can safely be repeated. Rows that cannot be read or stored are
 * logged, and do not prevent the start.
 */

import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { runInTurns } from '#base/lib/turns.ts';
import type { Proposed } from '#base/ports/ingest.ts';
import type { NodeHandle } from '#base/ports/node.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import { actorOf, type Actor } from '#commands/actor.ts';
import { ACCOUNTS_MAX, TOKENS_MAX } from '#commands/cluster/accounts.ts';
import { auditText } from '#commands/cluster/admin.ts';
import type { Command } from '#commands/command.ts';
import { bytesOf, ENTRY_BYTES, ENTRY_COMMANDS } from '#commands/entry-size.ts';
import type { PushedAlert } from '#commands/input/alerts.ts';
import { LIMITS } from '#commands/limits.ts';
import { ABSENCES, OVERRIDES_PER_SCHEDULE_MAX } from '#commands/on-call/overrides.ts';
import { CALENDAR_LINKS_MAX } from '#commands/on-call/schedules.ts';
import { carriedClose, carriedTrigger } from '#decisions/carried/intakes.ts';
import {
  carriedAlert,
  carriedNotifications,
  carriedSilence,
  type Carried,
  type MergeStates,
} from '#decisions/carried/rows.ts';
import { readableCommands } from '#decisions/readable-commands.ts';
import { wasDefined } from '#fold/admin/definitions/define.ts';
import { definitionsIn, refusalOfDefine } from '#fold/admin/definitions/refusals.ts';
import { hasRoomFor, overridesOf } from '#fold/alerting/on-call/schedules/overrides.ts';
import { peopleNamedBy, refusalIfNoChannel } from '#fold/alerting/on-call/without-channels.ts';
import { epochOf } from '#log/epoch.ts';
import { auditEvents } from '#state/audit.ts';
import { intakesOf } from '#state/config/intakes.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entries, get } from '#state/store/table.ts';
import { clientTime } from '../../http/modules.ts';
import {
  carriedAck,
  carriedCalendarLink,
  carriedDefinition,
  carriedOverride,
  definitionsToCarry,
  revokedCalendarLinks,
} from './carried-changes.ts';
import {
  carriedAccount,
  carriedToken,
  planAccountChange,
  planRevocation,
  type CarryCredential,
  type CredentialStates,
} from './carried-credentials.ts';
import type { Merge } from './merged-data.ts';

export interface CarryOverModules {
  readonly node: NodeHandle;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

export type OldState = Pick<MergeStates, 'old' | 'oldAt'>;

/** Counts the rows of one table by outcome. */
interface Tally {
  carried: number;
  /** Rows left out because they may have ended in the present cluster. */
  stale: number;
  /** Rows left out because the cluster refused them. */
  refused: number;
}

type CredentialRows = 'revokedTokens' | 'tokens' | 'changedAccounts' | 'accounts';

type TableName =
  | CredentialRows
  | 'silences'
  | 'notifiedGroups'
  | 'overrides'
  | 'calendarLinks'
  | 'revokedCalendarLinks'
  | 'definitions'
  | 'alerts'
  | 'intakeAlerts'
  | 'intakeCloses'
  | 'acknowledgements';

/** The pause before checking again whether the node is ready, or before repeating a proposal. */
const RETRY_MS = 50;
/**
 * The most rows in one batch. A batch is small, so that the present cluster can change little between selecting its
 * rows and committing them.
 */
const ROWS_AT_ONCE = ENTRY_COMMANDS / 4;
/** The most left-out rows that the process log names per table and reason. Further rows are only counted. */
const NAMED_MAX = 100;

const TEMPORARY: ReadonlySet<string> = new Set([
  'busy',
  'stopping',
  'failed',
  'not-leader',
  'indeterminate',
]);

/**
 * Carries the old state over, and resolves when it is committed and recorded in the audit. Rejects if `signal` aborts.
 */
export async function carryOver(merge: Merge, modules: CarryOverModules): Promise<void> {
  const { logger, node } = modules;
  const { folder: oldData, from, reason } = merge;
  const { clusterId } = node.status();
  // Carry over even if the cluster id is the same, because two members may have been recovered to that id separately.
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
  // The audit cuts a long text, so it gets only the counts above zero.
  const counts = Object.entries(tallies).flatMap(([rows, { carried }]) =>
    carried === 0 ? [] : `${rows}: ${carried}`,
  );
  await audit(merge, `carried over ${counts.join(', ') || 'nothing'}`, modules);
  logger.warn('merged into the cluster', { ...about, ...tallies });
}

/**
 * Returns the state at the end of the old log, including entries that were not known to be committed. Returns null if
 * the log has no state, and a string on an error.
 */
async function readOldState(folder: string): Promise<OldState | string | null> {
  // Load these modules on demand, because few processes ever merge.
  const { openRecording } = await import('#replay/recording/recording.ts');
  const { stateAt } = await import('#replay/reader/state-at.ts');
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

/** Commits the rows that the state of cluster `from` has and the present state lacks. */
export async function carryState(
  { old, oldAt }: OldState,
  from: string,
  modules: CarryOverModules,
): Promise<Readonly<Record<TableName, Tally>>> {
  const { logger, node } = modules;
  const isRelated = epochOf(from).origin === epochOf(node.status().clusterId).origin;
  const states = (): MergeStates => {
    return { old, oldAt, isRelated, present: node.view().state, now: clientTime(node) };
  };
  const actor = actorFor(node);
  const now = clientTime(node);
  // Expired silences come last, so that they do not use up the capacity that active silences need.
  const all = [...entries(old.silences)];
  const ordered = [false, true].flatMap((isExpired) =>
    all.filter(([, { endsAt }]) => endsAt <= now === isExpired),
  );
  const silences = await carryRows(ordered, modules, {
    *select(entry) {
      yield;
      return carriedSilence(entry, states(), actor);
    },
    commands: (items) => items,
    onLeftOut: (
      [silence],
      problem = 'it is so old that it may have been expired in this cluster',
    ) => logger.error('silence not carried over', { silence, problem }),
  });
  const notifiedGroups = await carryRows(entries(old.groups), modules, {
    select: (entry) => carriedNotifications(entry, states()),
    commands: (items) => items,
  });
  const ofSchedules = [...entries(old.overrides)].flatMap(([schedule, { list }]) =>
    list.map((override) => [schedule, override] as const),
  );
  // An override beats only the absences that are stored before it, so keep the order across all schedules.
  ofSchedules.sort(([, a], [, b]) => a.at - b.at);
  const overrides = await carryRows(ofSchedules, modules, {
    *select(entry) {
      yield;
      return carriedOverride(entry, states(), actor);
    },
    commands: (items) => items,
    onLeftOut: ([schedule, { id }], problem = 'this cluster may have cancelled or replaced it') =>
      logger.error('override not carried over', { schedule, override: id, problem }),
  });
  const revoked = await carryRows(revokedCalendarLinks(old), modules, {
    *select(id) {
      yield;
      const isValidHere = get(node.view().state.calendarLinks, id) !== undefined;
      return isValidHere ? ({ kind: 'revokeCalendarLink', id, actor } as const) : 'known';
    },
    commands: (items) => items,
  });
  const calendarLinks = await carryRows(entries(old.calendarLinks), modules, {
    *select(entry) {
      yield;
      return carriedCalendarLink(entry, states(), actor);
    },
    commands: (items) => items,
    onLeftOut: ([link], problem = 'this cluster may have revoked it') =>
      logger.error('calendar link not carried over', { link, problem }),
  });
  const { state: beforeDefinitions } = node.view();
  const definitions = await carryRows(definitionsToCarry(old), modules, {
    *select(entry) {
      yield;
      return carriedDefinition(entry, states());
    },
    commands: (changes) => [
      { kind: 'define', request: randomUUID(), readWith: null, changes, actor },
    ],
    onLeftOut: ([definition], problem = 'this cluster may have deleted it') =>
      logger.error('definition not carried over', { definition, problem }),
  });
  const credentials = await carryCredentials(
    () => ({ ...states(), from, beforeDefinitions, actor }),
    modules,
  );
  const alerts = await carryRows(entries(old.alerts), modules, {
    *select(entry) {
      yield;
      return carriedAlert(entry, states());
    },
    commands(items) {
      const pushed = items.filter((each): each is PushedAlert => !('kind' in each));
      const pages = items.filter((each) => 'kind' in each);
      if (pushed.length === 0) return pages;
      return [{ kind: 'alerts', source: 'merge', alerts: pushed }, ...pages];
    },
  });
  const { state: beforeIntakes } = node.view();
  const intakeAlerts = await carryRows(entries(old.intakeAlerts), modules, {
    *select(entry) {
      yield;
      return carriedTrigger(entry, states(), beforeIntakes);
    },
    commands: (items) => items,
    onLeftOut: ([, { id, intake }], problem = 'this cluster may have closed it') =>
      logger.error('alert of an intake not carried over', { intake, id, problem }),
  });
  const intakeCloses = await carryRows(old.intakes.size === 0 ? [] : entries(old.alerts), modules, {
    *select([, alert]) {
      yield;
      return carriedClose(alert, states());
    },
    commands: (items) => items,
  });
  const acknowledgements = await carryRows(entries(old.acks), modules, {
    *select(entry) {
      yield;
      return carriedAck(entry, states(), actor, beforeIntakes);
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
    intakeAlerts,
    intakeCloses,
    ...credentials,
  };
}

const WHY_LEFT_OUT = {
  token: 'it may have been revoked, or its name is taken: give its sender a new token',
  account:
    'it may have been ended, or its person is missing or may be somebody else: invite the person again',
};

/** Revokes what the old cluster has revoked, and then carries its other tokens and accounts over. */
async function carryCredentials(
  states: () => CredentialStates,
  modules: CarryOverModules,
): Promise<Readonly<Record<CredentialRows, Tally>>> {
  const { logger } = modules;
  const carry = async (
    kind: 'token' | 'account',
    side: 'old' | 'present',
    commandsFor: CarryCredential,
  ): Promise<Tally> => {
    const names = Array.from(entries<object>(states()[side][`${kind}s`]), ([name]) => name);
    const failure = side === 'old' ? 'not carried over' : 'not updated by the merge';
    const tally = await carryRows(names, modules, {
      *select(name) {
        yield;
        return commandsFor(name, states());
      },
      commands: (items) => items.flat(),
      onLeftOut: (name, problem = WHY_LEFT_OUT[kind]) =>
        logger.error(`${kind} ${failure}`, { [kind]: name, problem }),
    });
    const rows = states()[side][`${kind}s`];
    for (const name of names.filter((each) => !get<object>(rows, each)).slice(0, NAMED_MAX))
      logger.warn(`${kind} revoked by the merge`, { [kind]: name });
    return tally;
  };
  // Wait until the node is ready, because a stale state could lack a row that must be revoked.
  await commit(modules, () => []);
  return {
    revokedTokens: await carry('token', 'present', planRevocation),
    tokens: await carry('token', 'old', carriedToken),
    changedAccounts: await carry('account', 'present', planAccountChange),
    accounts: await carry('account', 'old', carriedAccount),
  };
}

interface Table<Row, Item> {
  readonly select: (row: Row) => Interruptible<Carried<Item>>;
  readonly commands: (items: readonly Item[]) => readonly Command[];
  /** Called for a row that is not carried over. If `refusal` is undefined, the row was stale. */
  readonly onLeftOut?: (row: Row, refusal?: string) => void;
}

async function carryRows<Row, Item extends object>(
  rows: Iterable<Row>,
  modules: CarryOverModules,
  { commands, select, onLeftOut }: Table<Row, Item>,
): Promise<Tally> {
  const tally = { carried: 0, stale: 0, refused: 0 };
  function* selectRows(batch: readonly Row[]): Interruptible<readonly Carried<Item>[]> {
    const results: Carried<Item>[] = [];
    for (const row of batch) results.push(yield* select(row));
    return results;
  }
  const carry = async (batch: readonly Row[], wasProposed = false): Promise<void> => {
    let results: readonly Carried<Item>[] = [];
    let items: readonly Item[] = [];
    const refusal = await commit(modules, async () => {
      results = await runInTurns(modules.clock, selectRows(batch));
      items = results.filter((each) => typeof each !== 'string');
      if (items.length === 0) return [];
      return batch.length > 1 && bytesOf(commands(items)) > ENTRY_BYTES ? null : commands(items);
    });
    if (refusal !== null && batch.length > 1) {
      // A limit may have admitted part of the batch. Retry the rows one by one to find out which.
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
 * Proposes the commands that `plan` returns, and calls `plan` again after each temporary refusal. `plan` returns null
 * if its commands are too large. Returns the message of a permanent refusal, or null on success.
 */
async function commit(
  { clock, node, signal }: CarryOverModules,
  plan: () => Promise<readonly Command[] | null> | readonly Command[],
): Promise<string | null> {
  for (;;) {
    signal.throwIfAborted();
    // Wait until the node is ready, because a stale state could lack expired silences and resolved alerts.
    if (node.ready()) {
      const commands = await plan();
      if (commands === null) return 'too large for one entry';
      if (commands.length === 0) return null;
      const refusal = await runInTurns(
        clock,
        refusalOfFold(node.view().state, commands, node.time().at),
      );
      if (refusal !== null) return refusal;
      const result: Proposed = await node.propose(commands);
      if (!result.ok && !TEMPORARY.has(result.code)) return result.message;
      // Another merging member may have defined one of the names meanwhile.
      const { state } = node.view();
      const tookEffect = commands.every(
        (each) => each.kind !== 'define' || wasDefined(state, each),
      );
      if (result.ok && tookEffect) return null;
    }
    await sleep(RETRY_MS, undefined, { signal });
  }
}

/** Returns why `commands` would be dropped or ignored, or null. The result of a proposal does not show that. */
function* refusalOfFold(
  state: State,
  commands: readonly Command[],
  now: number,
): Interruptible<string | null> {
  if (readableCommands(state, commands).length < commands.length) {
    return 'the upgrade of this cluster is not finalized';
  }
  if (state.tokens.size + commands.filter(({ kind }) => kind === 'token').length > TOKENS_MAX)
    return `the cluster has ${TOKENS_MAX} tokens`;
  const invited = commands.flatMap((each) =>
    each.kind === 'invite' && !get(state.accounts, each.person) ? each.person : [],
  );
  if (state.accounts.size + new Set(invited).size > ACCOUNTS_MAX)
    return `the cluster has ${ACCOUNTS_MAX} accounts`;
  for (const command of commands) {
    if (command.kind === 'define') {
      return (yield* refusalOfDefine(definitionsIn(state, now), command))?.message ?? null;
    }
    if (command.kind === 'intake' && !intakesOf(state).has(command.intake)) {
      return `the cluster has no intake ${command.intake}`;
    }
    const linksAfter = state.calendarLinks.size + commands.length;
    if (command.kind === 'calendarLink' && linksAfter > CALENDAR_LINKS_MAX) {
      return `the cluster has ${CALENDAR_LINKS_MAX} calendar links`;
    }
    if (command.kind !== 'override') continue;
    const unpageable = refusalIfNoChannel(state, peopleNamedBy(command));
    if (unpageable !== null) return unpageable;
    const added = commands.filter((each) => each.kind === 'override');
    if (!hasRoomFor(command.schedule, overridesOf(state, command.schedule), added)) {
      if (command.schedule === ABSENCES) return 'the cluster has too many absences';
      return `the schedule has ${OVERRIDES_PER_SCHEDULE_MAX} overrides`;
    }
  }
  return null;
}

/** Records a merge in the audit. It writes one record per merge, even if the carry-over is repeated. */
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
    const detail = auditText(`${head}; ${outcome}`);
    return [{ kind: 'admin', action: 'mergeCluster', subject: merge.from, detail, actor }];
  });
}

function actorFor(node: NodeHandle): Actor {
  return actorOf('node', node.status().name);
}
