/** The parts of a group's row for promises of delivery. Each is absent while it is empty, so other groups stay as they are. */

import type { Config } from '../../commands/config.ts';
import type { Group } from '../state.ts';
import { isEmpty } from '../store/pages.ts';
import { directoryOf } from './directory.ts';

type Part = 'deadlines' | 'pausedDeadlines' | 'fallbacks' | 'held' | 'departed';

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

/** The group with these departed alerts. `owesEnds` ends with the last of them. */
export function withDeparted(group: Group, departed: readonly string[]): Group {
  if (departed.length > 0 || group.owesEnds === undefined)
    return withPart(group, 'departed', departed);
  const { owesEnds: _owesEnds, ...rest } = group;
  return withPart(rest, 'departed', departed);
}

/** Whether a group needs more than Alertmanager does. A promise that was made outlasts the key that made it. */
export function usesOnCall(config: Config, group: Group): boolean {
  return (
    directoryOf(config).isInUse ||
    group.pausedDeadlines !== undefined ||
    (group.deadlines ?? group.fallbacks ?? group.held ?? group.departed ?? group.owesEnds) !==
      undefined
  );
}

/** The entries of a record by integration key that `keeps` selects. */
export function filtered<Value>(
  record: Readonly<Record<string, Value>> | undefined,
  keeps: (key: string, value: Value) => boolean,
): Record<string, Value> {
  return Object.fromEntries(
    Object.entries(record ?? {}).filter(([key, value]) => keeps(key, value)),
  );
}
