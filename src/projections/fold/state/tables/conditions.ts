/**
 * The tables of expression checks. `tracks` has a track for each series and input, and `instances` has the instances of
 * checks with named inputs.
 *
 * A *listening time* is log time minus all earlier gaps in which no node listened. Durations are measured in it, so
 * gaps do not count towards them.
 */

import { rowAt, rowsOf, type PagedTable } from '../store/paged-table.ts';
import type { SortedList } from '../store/sorted-list.ts';
import { entries, type Table } from '../store/table.ts';
import type { Facts } from './facts.ts';
import { keyed, numbered, section, type Column } from './layout.ts';

/** The state that one input of one check keeps for one series. */
export interface Track {
  readonly checkId: number;
  /** The index of the input in its check. */
  readonly input: number;
  /** The newest reading and the contents of the windows, packed as `windows/samples.ts` describes. */
  readonly samples: readonly number[];
  /**
   * The instance itself if the check has a single pattern. With named inputs, the key of the series' row in
   * `instances`.
   */
  readonly instance: Instance | string;
}

/**
 * The unit that a check evaluates, with one alert for each level. It is one series if the check has a single pattern,
 * and otherwise one combination of captured values.
 */
export interface Instance {
  /** The listening time at which the instance started. */
  readonly startedAt: number;
  /**
   * An earlier start that applies only to `missing`, so that a breach for missing readings survives a reload that
   * restarts the instance.
   */
  readonly missingFrom?: number;
  /** The time of the instance's timer in `foldTimers`, or 0 if it has none. The timer may be earlier than necessary. */
  readonly wakeAt: number;
  /** Whether the instance's condition has ever produced a value. */
  readonly hadValue: boolean;
  /**
   * A flat list of pairs, one for each `held()` and series whose expression is currently true: a key, and the time
   * since which it has been true. That is the time of a step if the check has steps, and otherwise a listening time.
   */
  readonly held: readonly number[];
  /** The state of the alerts, sorted by level. */
  readonly alerts: readonly LevelAlert[];
  /**
   * Used only on a shard: the alerts that the instance would have now if all its levels had been firing before its
   * first value. If another shard hands over such an alert, it becomes real. A level leaves this list permanently when
   * it recovers or fires on this shard.
   */
  readonly presumed?: readonly LevelAlert[];
  /** The samples of each window over an expression. Absent until one of these windows has a point. */
  readonly stepWindows?: readonly (readonly number[])[];
  /** The same windows with the points that series owed. Present only while they differ from `stepWindows`. */
  readonly filledWindows?: readonly (readonly number[])[];
  /** Absent if the check has no steps. Also absent in an instance with one series and no alert, which derives it. */
  readonly progress?: Progress;
  /** Reducer version 9 only: the timestamp of the last step that a check with named inputs has counted. */
  readonly lastStep?: number;
}

/** How far the steps of an instance have come. A step is named by its end, in the senders' time. */
export interface Progress {
  /** The newest closed step, or 0 if no series has had a point. */
  readonly closed: number;
  /** The time of the newest point at the first evaluation, or 0 if the instance was never young or is no longer. */
  readonly born: number;
  /** The listening time of the last reading that led to a step with a value. */
  readonly valuedAt: number;
  /** The last step that `N of M` has counted. */
  readonly counted?: number;
  /** Present while some series are behind, with the oldest wait first. */
  readonly waits?: readonly Wait[];
}

/** A step that has not closed, and the listening time at which the first series reached that step. */
export type Wait = readonly [step: number, since: number];

export interface NamedInstance extends Instance {
  readonly checkId: number;
  /** The captured values, in the order of the capture names. */
  readonly captures: readonly string[];
  /** The ids of the series of each input. */
  readonly series: readonly SortedList<number>[];
  /**
   * Present if this row is not evaluated itself, but only holds the series of an input that has just some of the
   * captures. The value is the index of that input.
   */
  readonly sharedInput?: number;
  /** In a row that lacks some or all captures, the keys of the instances that share this row's series. */
  readonly instances: SortedList<string>;
  /**
   * The log time of the last evaluation, or 0. If the instance is evaluated at every reading, only evaluations by its
   * timer update this field.
   */
  readonly judgedAt: number;
  /**
   * Reducer version 9 only: the timestamp of the oldest point that has arrived since the last evaluation, if the check
   * counts steps.
   */
  readonly changedFrom?: number;
}

export interface LevelAlert {
  /** The index of the level in its check. */
  readonly level: number;
  /** `deferred` means that the alert should fire but waits for capacity. */
  readonly phase: 'clear' | 'pending' | 'deferred' | 'firing';
  readonly isInBreach: boolean;
  /** The listening time at which `isInBreach` last changed. */
  readonly changedAt: number;
  /** The log time at which the alert last became pending. */
  readonly since: number;
  /**
   * The listening time before which the alert does not fire again, or 0. For an alert that another shard has handed
   * over, it is the time before which the alert does not resolve.
   */
  readonly coolsUntil: number;
  /** For `for: N of M`, a bit mask of which recent readings were in breach. The lowest bit is the newest reading. */
  readonly recent: number;
  /** Present while a check with steps waits for `for`: the time of the first step in breach, in the senders' time. */
  readonly breachStep?: number;
  /** The senders' time at which the newest breach began. Absent if no point began that breach. */
  readonly breachStamp?: number;
  /** The listening time before which a firing alert does not resolve, because its breach arrived in a batch. */
  readonly lingersUntil?: number;
  /** Present if `for` has passed on Tocsin's clock but not in steps, because the series are silent or late. */
  readonly isOverdue?: true;
  /** The newest value; 0 if there never was one. */
  readonly value: number;
}

const NONE: readonly never[] = [];

export function newInstance(startedAt: number): Instance {
  return { startedAt, wakeAt: 0, hadValue: false, held: NONE, alerts: NONE };
}

interface ShownAlert extends LevelAlert {
  /** The name of the series, or the captured values. */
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

/** The tracks of each series, by series id. A series that no expression check matches has no row. */
export const TRACKS = {
  ...numbered<readonly Track[]>({ stored: (tracks) => tracks, restored: restoredTracks }),
  counted: 'never',
  section: section('EXPRESSION CHECKS OF ONE PATTERN', alertsOfTracks, COLUMNS),
} as const;

/** The instances of checks with named inputs, keyed by the id of the check and the captured values. */
export const INSTANCES = {
  ...keyed<NamedInstance>(),
  counted: 'with rows',
  section: section('EXPRESSION CHECKS OF NAMED INPUTS', alertsOfInstances, COLUMNS),
} as const;

/** Gives decoded tracks the layout in memory that the fold creates, so that V8 runs the same fast code on both. */
function restoredTracks(stored: unknown): readonly Track[] {
  return (stored as readonly Track[]).map(({ checkId, input, instance, samples }) => ({
    checkId,
    input,
    samples: unboxed(samples),
    instance,
  }));
}

/**
 * Copies numbers into a flat array of floats. Decoded numbers are objects on the heap, and V8 stores a list of integers in
 * a third form. The code that reads samples is fastest if it only ever sees one form.
 */
export function unboxed(numbers: readonly number[]): number[] {
  const floats = [0.5];
  for (const each of numbers) floats.push(each);
  // The copy also frees the spare capacity that the array gained while growing.
  return floats.slice(1);
}

function* alertsOfTracks(state: {
  readonly tracks: PagedTable<readonly Track[]>;
  readonly series: PagedTable<string>;
  readonly facts: Facts;
}): Generator<ShownAlert> {
  const shown = alertsShown(state.facts);
  // oxlint-disable-next-line walks/interruptible -- only command-line tools print a table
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

/**
 * Returns a function that prepares an instance's alerts for printing. Names are taken from `checkIds` rather than from
 * the configuration, so that they are available even if a snapshot's configuration is damaged.
 */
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
