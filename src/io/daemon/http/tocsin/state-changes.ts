/**
 * Finds the rows that differ visibly between two states, for the event stream.
 *
 * Because it compares states, it misses no change, whatever the cause, including the installation of a snapshot. A
 * sender's refresh of an alert that changes nothing visible does not count.
 */

import { fingerprint } from '#commands/labels.ts';
import { canEscalate } from '#fold/alerting/on-call/directory.ts';
import type { Changed } from '#service/api/events.ts';
import { alertLabels, checksOf } from '#state/match/checks.ts';
import type { Alert, State, Withheld } from '#state/state.ts';
import { isSameList } from '#state/store/collections.ts';
import { comparedRows, rowAt } from '#state/store/paged-table.ts';
import { changedDirectories, changesIn, type RowChange } from '#state/store/table-changes.ts';
import type { Table } from '#state/store/table.ts';
import { hasWaitingChanged } from '#views/sources/registry.ts';
import { HTTP_LIMITS } from '../limits.ts';

type ChangedRows = Omit<Changed, 'members'>;

export function stateChanges(before: State, after: State): ChangedRows {
  const values = valueChanges(before, after);
  const edited = bothKeys(changedKeys(before.alerts, after.alerts, isVisible), values.alerts);
  return {
    alerts: bothKeys(edited, alertsWithChangedAcks(before, after)),
    // The row that counts withheld alerts has the id of its silence, and is shown as a part of that silence.
    silences: bothKeys(
      changedKeys(before.silences, after.silences),
      changedKeys(before.withheld, after.withheld, hasWithheldMore),
    ),
    notifications: changedKeys(before.notifications, after.notifications),
    pending: values.pending || hasWaitingChanged(before, after, HTTP_LIMITS.rowsCompared),
    // Comparing the tables, and not their rows, also finds a row that has come and gone. A page may have read that row.
    // The views that show acknowledgements show notes too.
    acks: before.acks !== after.acks || before.notes !== after.notes,
    escalations: haveEscalationsChanged(before, after),
    overrides: before.overrides !== after.overrides,
    config: before.config !== after.config,
    ...(changedDirectories(before.intakes, after.intakes).length > 0 && { intakes: true }),
  };
}

/** Returns null if an acknowledgement has come and gone between the two states, because a page may have read it. */
function alertsWithChangedAcks(before: State, after: State): Changed['alerts'] {
  const keys = changedKeys(before.acks, after.acks);
  return before.acks !== after.acks && keys?.length === 0 ? null : keys;
}

function haveEscalationsChanged(before: State, after: State): boolean {
  // No need to compare if nothing can escalate. A reload that removes the last policy is reported as a change of the
  // configuration.
  if (!canEscalate(after)) return false;
  const keys = changedKeys(before.groups, after.groups, (change) => {
    return change.before?.escalation !== change.after?.escalation;
  });
  return keys?.length !== 0;
}

/**
 * Finds what new readings have changed: the firing alerts whose annotations show the value, and whether any pending or
 * deferred alert has a new value.
 */
function valueChanges(before: State, after: State): Pick<Changed, 'alerts' | 'pending'> {
  const alerts: string[] = [];
  let pending = false;
  let compared = 0;
  for (const [id, isChanged] of comparedRows(before.values, after.values)) {
    const isTooMany =
      ++compared > HTTP_LIMITS.rowsCompared || alerts.length > HTTP_LIMITS.changesNamed;
    if (isTooMany) return { alerts: null, pending: true };
    if (!isChanged) continue;
    for (const { checkId, firesAt } of rowAt(after.breaches, id) ?? []) {
      const check = checksOf(after.config, after.facts).byId.get(checkId)?.check;
      if (firesAt !== 0) pending = true;
      else if (check?.annotations.some((text) => MENTIONS_VALUE.test(text)) === true) {
        alerts.push(fingerprint(alertLabels(check, rowAt(after.series, id) ?? '')));
      }
    }
  }
  return { alerts, pending };
}

const MENTIONS_VALUE = /\$value|\.Value/;

/**
 * Returns the keys of the changed rows for which `isWanted` is true. Returns null if there are too many to list, or too
 * many rows to compare.
 */
function changedKeys<Row>(
  before: Table<Row>,
  after: Table<Row>,
  isWanted: (change: RowChange<Row>) => boolean = () => true,
): readonly string[] | null {
  const directories = changedDirectories(before, after);
  if (directories.length === 0) return [];
  if (Math.max(before.size, after.size) > HTTP_LIMITS.rowsCompared) return null;
  const keys: string[] = [];
  for (const directory of directories) {
    for (const change of changesIn(before, after, directory)) {
      if (isWanted(change)) keys.push(change.key);
    }
    if (keys.length > HTTP_LIMITS.changesNamed) return null;
  }
  return keys;
}

/**
 * Whether the number of withheld alerts has changed. The number of decisions is ignored, because it changes at nearly
 * every tick.
 */
function hasWithheldMore({ after, before }: RowChange<Withheld>): boolean {
  return after?.alerts !== before?.alerts;
}

/** Whether an alert has changed in more than the times that every push refreshes. */
function isVisible({ after, before }: RowChange<Alert>): boolean {
  if (before === undefined || after === undefined) return true;
  return (
    before.resolved !== after.resolved ||
    before.startsAt !== after.startsAt ||
    before.generatorUrl !== after.generatorUrl ||
    before.origin !== after.origin ||
    !isSameList(before.groups, after.groups) ||
    !isSameList(before.annotations, after.annotations)
  );
}

/** Merges two sets of changes into one. */
export function bothChanges(a: Changed, b: Changed): Changed {
  return {
    alerts: bothKeys(a.alerts, b.alerts),
    silences: bothKeys(a.silences, b.silences),
    notifications: bothKeys(a.notifications, b.notifications),
    pending: a.pending || b.pending,
    acks: a.acks || b.acks,
    escalations: a.escalations || b.escalations,
    overrides: a.overrides || b.overrides,
    members: a.members || b.members,
    config: a.config || b.config,
    ...((a.intakes ?? b.intakes) && { intakes: true }),
  };
}

function bothKeys(a: Changed['alerts'], b: Changed['alerts']): Changed['alerts'] {
  if (a === null || b === null) return null;
  const keys = new Set([...a, ...b]);
  return keys.size > HTTP_LIMITS.changesNamed ? null : [...keys];
}

export function isNothing({ alerts, notifications, silences, ...flags }: Changed): boolean {
  const lists = [alerts, notifications, silences];
  return lists.every((keys) => keys?.length === 0) && !Object.values(flags).includes(true);
}
