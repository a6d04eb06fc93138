/**
 * The rows of expression checks: a track for each series and input, and the instances of checks with named inputs.
 *
 * A *listening time* is log time without the gaps before it, so that a gap counts towards no duration.
 */

import { rowAt, rowsOf, type Pages } from '../store/pages.ts';
import type { SortedList } from '../store/sorted-list.ts';
import { entries, type Table } from '../store/table.ts';
import type { Facts } from './facts.ts';
import { keyed, numbered, section, type Column } from './layout.ts';

/** One series as one input of one check sees it. */
export interface Track {
  readonly checkId: number;
  /** The index of the input. */
  readonly input: number;
  /** The newest reading and the windows: see `windows/samples.ts`. */
  readonly samples: readonly number[];
  /** The instance of a single pattern, or the key of the instance that the series belongs to. */
  readonly instance: Instance | string;
}

/** What can have an alert for each level: a series of a single pattern, or one value of the captures. */
export interface Instance {
  /** A listening time. */
  readonly startedAt: number;
  /** An earlier start, for `missing` alone: its breach goes on through a reload that starts the instance again. */
  readonly missingFrom?: number;
  /** Its time in `foldTimers`, or 0. It may be early. */
  readonly wakeAt: number;
  /** Whether its condition ever had a value. */
  readonly hadValue: boolean;
  /** Pairs: a key for each `held` and series whose expression is true, and the listening time since which it is. */
  readonly held: readonly number[];
  /** Ascending by level. */
  readonly alerts: readonly LevelAlert[];
  /**
   * Only on a shard: the alerts that the instance would have now if all its levels had been firing before its first value.
   * A take-over makes such an alert real. A level leaves the list for good when it recovers, or fires on this shard.
   */
  readonly presumed?: readonly LevelAlert[];
  /** The samples of each window over an expression, once one of them has a point. */
  readonly stepWindows?: readonly (readonly number[])[];
  /** Where named inputs count steps: the point time of the last step that was evaluated. */
  readonly lastStep?: number;
}

export interface NamedInstance extends Instance {
  readonly checkId: number;
  /** The values, in the order of the names. */
  readonly captures: readonly string[];
  /** The ids of the series of each input. */
  readonly series: readonly SortedList<number>[];
  /** Set in a row that only holds the series of an input with some of the captures: the index of that input. */
  readonly sharedInput?: number;
  /** In a row that lacks some or all captures: the keys of the instances that its series serve. */
  readonly instances: SortedList<string>;
  /** The log time of the last evaluation, or 0. An instance that is evaluated at each reading keeps only the time of its last timer. */
  readonly judgedAt: number;
  /** Where steps are counted: the time of the oldest point that has arrived since the last evaluation. */
  readonly changedFrom?: number;
}

export interface LevelAlert {
  /** The index of the level in its check. */
  readonly level: number;
  /** `deferred` waits for capacity. */
  readonly phase: 'clear' | 'pending' | 'deferred' | 'firing';
  readonly isInBreach: boolean;
  /** The listening time at which `isInBreach` last changed. */
  readonly changedAt: number;
  /** The log time at which it last became pending. */
  readonly since: number;
  /** The listening time before which it does not fire again, or 0. One that was taken over from a shard does not end before it. */
  readonly coolsUntil: number;
  /** For `N of M`: a bit for each of the last readings that was in breach, the newest lowest. */
  readonly recent: number;
  /** The newest value; 0 if there never was one. */
  readonly value: number;
}

const NONE: readonly never[] = [];

export function newInstance(startedAt: number): Instance {
  return { startedAt, wakeAt: 0, hadValue: false, held: NONE, alerts: NONE };
}

interface ShownAlert extends LevelAlert {
  /** Its series, or its captures. */
  readonly instance: string;
  readonly severity: string;
  readonly check: string;
}

const COLUMNS: readonly Column<ShownAlert>[] = [
  { title: 'INSTANCE', cell: ({ instance }) => instance },
  { title: 'LEVEL', cell: ({ severity }) => severity },
  {
    title: 'STATE',
    cell: ({ coolsUntil, phase }) => (phase === 'clear' && coolsUntil > 0 ? 'cooldown' : phase),
  },
  { title: 'SINCE', cell: ({ phase, since }, timeText) => timeText(phase === 'clear' ? 0 : since) },
  { title: 'VALUE', cell: ({ value }) => String(value) },
  { title: 'CHECK', cell: ({ check }) => check },
];

/** By series id; a series that no expression check matches has no row. */
export const TRACKS = {
  ...numbered<readonly Track[]>(),
  counted: 'never',
  section: section('EXPRESSION CHECKS OF ONE PATTERN', alertsOfTracks, COLUMNS),
} as const;

/** By the id of the check and the values of the captures. */
export const INSTANCES = {
  ...keyed<NamedInstance>(),
  counted: 'with rows',
  section: section('EXPRESSION CHECKS OF NAMED INPUTS', alertsOfInstances, COLUMNS),
} as const;

function* alertsOfTracks(state: {
  readonly tracks: Pages<readonly Track[]>;
  readonly series: Pages<string>;
  readonly facts: Facts;
}): Generator<ShownAlert> {
  const shown = alertsShown(state.facts);
  // oxlint-disable-next-line walks/in-steps -- tools print it
  for (const [id, tracks] of rowsOf(state.tracks)) {
    for (const { checkId, instance } of tracks) {
      if (typeof instance === 'string') continue;
      yield* shown(checkId, instance, [rowAt(state.series, id) ?? `series ${id}`]);
    }
  }
}

function* alertsOfInstances(state: {
  readonly instances: Table<NamedInstance>;
  readonly facts: Facts;
}): Generator<ShownAlert> {
  const shown = alertsShown(state.facts);
  for (const [, row] of entries(state.instances)) yield* shown(row.checkId, row, row.captures);
}

/** The three parts of `expressionCheckKey`. */
type CheckKey = readonly [labels: string, captures: string, severities: readonly (string | null)[]];

/** Names come from the keys of the checks, so that a snapshot with a damaged configuration still has them. */
function alertsShown({
  checkIds,
}: Facts): (
  checkId: number,
  instance: Instance,
  values: readonly string[],
) => readonly ShownAlert[] {
  const keys = new Map(Object.entries(checkIds).map(([key, id]) => [id, key]));
  return (checkId, { alerts }, values) =>
    alerts.map((alert) => {
      const key = keys.get(checkId);
      const [check, captures, severities]: CheckKey =
        key === undefined ? [`check ${checkId}`, '', []] : (JSON.parse(key) as CheckKey);
      const names = Array.from(captures.matchAll(/<(\w+)>/g), ([, name]) => `${name}=`);
      const instance = values.map((value, i) => (names[i] ?? '') + value).join(', ');
      return { ...alert, instance, severity: severities[alert.level] ?? '', check };
    });
}
