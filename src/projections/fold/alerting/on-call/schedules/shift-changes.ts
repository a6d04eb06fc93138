/**
 * Keeps what the shifts were computed from before a series of changes, and sends each person one notice of the difference.
 *
 * The fold cannot compute shifts, so the leader compares them: see `shift-comparison.ts`. While changes are untold, the
 * table of watched schedules has a row with the key `ALL_SCHEDULES`. The leader reviews that row like a schedule.
 */

import type { Config } from '#commands/config/config.ts';
import {
  ALL_SCHEDULES,
  mergedChanges,
  renamedTurn,
  type OnCallSchedule,
  type PersonalChanges,
  type ScheduleReview,
} from '#commands/on-call/schedules.ts';
import { hasRule } from '#state/fold-rules.ts';
import { configOf, routingOf } from '#state/match/routing.ts';
import { isSameData } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type {
  FormerConfig,
  ScheduleWatch,
  UntoldChanges,
} from '#state/tables/on-call/schedule-watches.ts';
import type { Transaction } from '#state/transaction.ts';
import { quietIntegrations } from '../../notifications/notices.ts';
import type { Pairing, Renames } from '../../reload/pairing.ts';
import { peopleNamedBy } from '../without-channels.ts';
import { withRenamedOverride } from './renamed-override.ts';
import { getsEachChange, oweShiftNotice } from './shift-notices.ts';
import { NEW_WATCH, removeWatch, storeWatch, wantsNotices } from './watch-rows.ts';

/** The leader compares the shifts this long after a change, because one form can save several schedules in a row. */
const SETTLE_MS = 5_000;
/** Unless a change is urgent, the notices wait until nothing has changed for this long. */
const QUIET_MS = 2 * 60_000;
/** Further changes delay the notices by at most this long after the first change. */
const WAIT_MS_MAX = 10 * 60_000;

/** Call this before an override or an absence under `key` is created, cancelled or handed over. */
export function keepFormerOverrides(tx: Transaction, key: string): void {
  if (tx.config === null || !tellsChanges(tx)) return;
  const { overrides = [] } = untoldOf(tx) ?? {};
  const list = tx.get('overrides', key)?.list ?? [];
  const isKept = overrides.some((each) => each.key === key);
  noteChange(tx, { overrides: isKept ? overrides : [...overrides, { key, list }] });
}

/** Keeps the schedules of the configuration `before`, if the edit that has replaced it can have moved a shift. */
export function* keepFormerConfig(
  tx: Transaction,
  before: Config,
  pairing: Pairing,
): Interruptible<void> {
  const untold = untoldOf(tx);
  if (untold === undefined && !tellsChanges(tx)) return;
  const former = yield* withNewNames(formerConfigOf(before), pairing);
  // Once overrides are kept, the people must be kept too: a deleted person may be named only in a cancelled override.
  const isMissing = untold !== undefined && untold.config === undefined;
  if (isMissing || (yield* canMoveShifts(tx, former)))
    noteChange(tx, { config: untold?.config ?? former });
}

function tellsChanges(tx: Transaction): boolean {
  return (
    hasRule(tx, 'changedShiftNotices') && configOf(tx).command.config.receivers.some(wantsNotices)
  );
}

function untoldOf(tx: Transaction): UntoldChanges | undefined {
  return tx.get('scheduleWatches', ALL_SCHEDULES)?.untold;
}

/** Stores what is `kept`, starts the waiting time again, and discards the comparison that the change has outdated. */
function noteChange(
  tx: Transaction,
  kept: Partial<Pick<UntoldChanges, 'config' | 'overrides'>>,
): void {
  const row = tx.get('scheduleWatches', ALL_SCHEDULES);
  const { since = tx.at } = row?.untold ?? {};
  const dueAt = Math.min(tx.at + QUIET_MS, since + WAIT_MS_MAX);
  const comparison = { compared: 0, isUrgent: false, people: [] };
  const untold = { overrides: [], ...row?.untold, ...kept, since, dueAt, comparison };
  const reviewAt = Math.min(row?.reviewAt ?? Infinity, tx.at + SETTLE_MS);
  storeWatch(tx, ALL_SCHEDULES, { ...(row ?? NEW_WATCH), untold }, reviewAt);
}

function formerConfigOf({ receivers, schedules = [], timeIntervals }: Config): FormerConfig {
  const people = receivers.filter(({ isPerson }) => isPerson === true).map(({ name }) => name);
  return { people, schedules, timeIntervals };
}

/** Whether the applied configuration differs from `former` in anything from which shifts are computed. */
function* canMoveShifts(tx: Transaction, former: FormerConfig): Interruptible<boolean> {
  const { people, schedules, timeIntervals } = formerConfigOf(configOf(tx).command.config);
  if (schedules.length !== former.schedules.length) return true;
  if (schedules.length === 0) return false;
  for (const [i, schedule] of schedules.entries()) {
    yield;
    if (!isSameData(schedule, former.schedules[i])) return true;
  }
  if (!isSameData(timeIntervals, former.timeIntervals)) return true;
  if (isSameData(people, former.people)) return false;
  // An override or an absence applies only while its people exist.
  const before = new Set(former.people);
  const after = new Set(people);
  for (const [, { list }] of tx.entries('overrides')) {
    yield;
    if (list.flatMap(peopleNamedBy).some((name) => before.has(name) !== after.has(name)))
      return true;
  }
  return false;
}

/** Gives the kept schedules and overrides the new names of renamed people and schedules, so that a rename is no change. */
export function* renameFormerShifts(tx: Transaction, pairing: Pairing): Interruptible<void> {
  const untold = untoldOf(tx);
  if (untold === undefined) return;
  const person = renamerOf(pairing.receivers);
  const schedule = renamerOf(pairing.schedules);
  const overrides = untold.overrides.map(({ key, list }) => ({
    key: schedule(key),
    list: list.map((each) => withRenamedOverride(each, person, schedule)),
  }));
  const config = untold.config && (yield* withNewNames(untold.config, pairing));
  noteChange(tx, { overrides, ...(config && { config }) });
}

function* withNewNames(former: FormerConfig, pairing: Pairing): Interruptible<FormerConfig> {
  if (pairing.receivers.size + pairing.schedules.size === 0) return former;
  const person = renamerOf(pairing.receivers);
  const schedule = renamerOf(pairing.schedules);
  const schedules: OnCallSchedule[] = [];
  for (const each of former.schedules) {
    yield;
    const rotations = each.rotations.map((rotation) => ({
      ...rotation,
      people: rotation.people.map((turn) => renamedTurn(turn, person)),
    }));
    const primary = each.backsUp !== undefined && { backsUp: schedule(each.backsUp) };
    schedules.push({ ...each, name: schedule(each.name), rotations, ...primary });
  }
  return { ...former, people: former.people.map(person), schedules };
}

/**
 * Returns a function that gives the new name for a former name. If a rename takes the name of a deleted person or
 * schedule, the deleted one gets the name that has become free. Otherwise the two would count as one.
 */
function renamerOf(renames: Renames): (name: string) => string {
  const formerNames = new Map([...renames].map(([former, name]) => [name, former]));
  return (name) => {
    let free = name;
    while (!renames.has(name) && formerNames.has(free)) free = formerNames.get(free) ?? free;
    return renames.get(name) ?? free;
  };
}

/** Folds a review of the row `ALL_SCHEDULES`. Sends the notices once the comparison is complete and the wait is over. */
export function* reviewChanges(
  tx: Transaction,
  { clock, comparison: found, decidedAt }: ScheduleReview,
  row: ScheduleWatch,
): Interruptible<void> {
  const { untold } = row;
  // Each new row starts with the same version, so a late copy of a review may have the version of a later row.
  if (untold === undefined || found === undefined || decidedAt < row.reviewAt) return;
  const people = mergedChanges([...untold.comparison.people, ...found.people]);
  const isUrgent = untold.comparison.isUrgent || found.isUrgent;
  const waits = people.length > 0 && !isUrgent && tx.at < untold.dueAt;
  if (waits || !found.isComplete) {
    const comparison = { compared: found.compared, isUrgent, people };
    const reviewAt = found.isComplete ? untold.dueAt : tx.at;
    return storeWatch(tx, ALL_SCHEDULES, { ...row, untold: { ...untold, comparison } }, reviewAt);
  }
  removeWatch(tx, ALL_SCHEDULES, row);
  for (const each of people) yield tell(tx, each, clock + tx.at - decidedAt);
}

/**
 * Sends a person the notice of their changes. `clock` is the wall-clock time of the entry. Each notice is retried on its
 * own, so if a channel fails for minutes, two notices can arrive in the wrong order.
 */
function tell(tx: Transaction, { person, ...changes }: PersonalChanges, clock: number): void {
  const receiver = routingOf(configOf(tx).command.config).receivers.get(person);
  const [first] = changes.listed;
  if (receiver === undefined || !wantsNotices(receiver) || first === undefined) return;
  const isSingle = changes.gained + changes.lost === 1;
  const expiresAt = tx.at + ((isSingle ? first.period.end?.at : undefined) ?? Infinity) - clock;
  const shift = { kind: 'changed', period: first.period, changes } as const;
  for (const integration of quietIntegrations(receiver.integrations))
    if (!getsEachChange(tx, integration))
      oweShiftNotice(tx, { receiver, integration }, { schedule: first.schedule, shift }, expiresAt);
}
