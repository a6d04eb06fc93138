/**
 * Helpers for the optional on-call fields of a group's row. Each field is omitted while it is empty, so the rows of
 * groups that use no on-call feature do not change.
 */

import type { Draft } from 'immer';
import type { Config } from '#commands/config/config.ts';
import type { Group } from '#state/state.ts';
import { isEmpty } from '#state/store/paged-table.ts';
import type { Escalation } from '#state/tables/groups.ts';
import type { Transaction } from '#state/transaction.ts';
import { directoryOf } from './directory.ts';

type Part = 'deadlines' | 'pausedDeadlines' | 'fallbacks' | 'held' | 'departed';

/** Returns the group with the field `name` set to `part`, or without that field if `part` is empty. */
export function withPart<Name extends Part>(
  group: Group,
  name: Name,
  part: NonNullable<Group[Name]>,
): Group {
  if (Array.isArray(part) ? part.length > 0 : !isEmpty(part)) return { ...group, [name]: part };
  if (group[name] === undefined) return group;
  const { [name]: _empty, ...rest } = group;
  return rest as Group;
}

/** Returns the group with a new list of departed alerts. If the list is empty, `owesEnds` is removed too. */
export function withDeparted(group: Group, departed: readonly string[]): Group {
  if (departed.length > 0 || group.owesEnds === undefined)
    return withPart(group, 'departed', departed);
  const { owesEnds: _owesEnds, ...rest } = group;
  return withPart(rest, 'departed', departed);
}

/** Edits the group's escalation, if there is one. The new `index` makes the fold ignore the leader's earlier decisions. */
export function updateEscalation(
  tx: Transaction,
  key: string,
  recipe: (escalation: Draft<Escalation>) => void,
): void {
  if (tx.get('groups', key) === undefined) return;
  tx.update('groups', key, ({ escalation }) => {
    if (escalation === undefined) return;
    recipe(escalation);
    escalation.index = tx.index;
  });
}

/**
 * Whether a group needs the on-call logic in addition to Alertmanager's. A group with deadlines, fallbacks, held
 * notifications or owed resolutions still needs it after a reload has removed the on-call settings.
 */
export function usesOnCall(config: Config, group: Group): boolean {
  return (
    directoryOf(config).isInUse ||
    group.pausedDeadlines !== undefined ||
    (group.deadlines ?? group.fallbacks ?? group.held ?? group.departed ?? group.owesEnds) !==
      undefined
  );
}

/** Returns a copy of `record` with only the entries for which `keeps` returns true. */
export function filterRecord<Value>(
  record: Readonly<Record<string, Value>> | undefined,
  keeps: (key: string, value: Value) => boolean,
): Record<string, Value> {
  return Object.fromEntries(
    Object.entries(record ?? {}).filter(([key, value]) => keeps(key, value)),
  );
}
