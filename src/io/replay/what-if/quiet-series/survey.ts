/** Reads the entries of a what-if without the readings of known series, to find its segments, its series and all edits of checks. */

import { tagOf, type Command } from '#commands/command.ts';
import { MalformedCommand } from '#commands/schema.ts';
import type { SelectedEntry } from '#log/by-series/select.ts';
import type { ReadSeries } from '#log/read-series.ts';
import { hasRule } from '#state/fold-rules.ts';
import { reducerVersionOf } from '#state/reducers.ts';
import type { State } from '#state/state.ts';
import { rowsOf } from '#state/store/paged-table.ts';
import { snapshotTables } from '../../reader/state-at.ts';
import { readEntry, type ReadingsHandler } from '../../readings/entry-readings.ts';
import type { Recording } from '../../recording/recording.ts';
import type { LogPosition } from '../change.ts';
import { Extents } from './extents.ts';

/** These limits bound the memory of a survey. Beyond either limit, the what-if folds all series. */
const NAMES_MAX = 1_000_000;
const EDITS_MAX = 10_000;

const TAGS = new Set((['config', 'define', 'forgetSeries', 'reducers'] as const).map(tagOf));

/** The entries of a what-if that lie in one segment of the log. */
export interface Segment {
  readonly from: number;
  /** Absent for the newest segment, which may still grow. */
  readonly to?: number;
}

interface SurveyedSegment extends Segment {
  /** The time of the last entry before the segment. */
  readonly fromAt: number;
  /** The names that came with readings, in place of ids. Each name has its position in `named`. */
  readonly names: Map<string, number>;
  /** The extents of these readings, by their times of arrival. */
  readonly named: Extents;
}

export interface Survey {
  /** The state from which the what-if starts. */
  readonly start: LogPosition & { readonly state: State };
  /** The index of the last entry that the what-if folds. */
  readonly lastIndex: number;
  readonly segments: readonly SurveyedSegment[];
  /** The reloads and the changes of definitions. */
  readonly edits: readonly (LogPosition & { readonly command: Command })[];
  /** The id of each series that a snapshot shows, unless a command has tried to free that id for another series. */
  readonly ids: ReadonlyMap<string, number>;
  readonly readings: number;
}

/**
 * Reads up to the first entry after the time `to`. Returns null if entries are missing or malformed, if a limit is
 * reached, or if readings were folded by a reducer version without steps.
 */
export async function surveyOf(
  recording: Recording,
  start: Survey['start'],
  to: number,
  onProgress: (index: number) => void,
): Promise<Survey | null> {
  const segments: SurveyedSegment[] = [];
  const edits: Survey['edits'][number][] = [];
  const forgotten = new Set<number>();
  let { at: lastAt, index } = start;
  let nameCount = 0;
  let readings = 0;
  let version = reducerVersionOf(start.state);
  const handle = (at: number, command: Command): void => {
    if (command.kind === 'config' || command.kind === 'define') edits.push({ index, at, command });
    if (command.kind === 'forgetSeries') for (const id of command.ids) forgotten.add(id);
    if (command.kind === 'reducers') ({ version } = command);
  };
  const takeNames: ReadingsHandler = (at, count, ids, values, fields) => {
    readings += count;
    if (fields.names === undefined || fields.names.length === 0) return;
    const { named, names } = segments.at(-1) as SurveyedSegment;
    const positions = fields.names.map((name) => names.getOrInsert(name, names.size));
    for (let i = 0; i < count; i++) {
      const id = ids[i] as number;
      if (id < 0) named.add(positions[-1 - id] as number, at, values[i] as number);
    }
  };
  const take = (entry: SelectedEntry): boolean => {
    if (entry.index !== ++index) return false;
    if ('readings' in entry) readings += entry.readings;
    lastAt = readEntry(entry, takeNames, { tags: TAGS, handle }) ?? lastAt;
    return readings === 0 || hasRule(version, 'steps');
  };
  const readSeries = recording.selectSeries({ ids: () => [], hasName: () => true, tags: TAGS });
  try {
    for (const [i, first] of recording.segments.entries()) {
      const next = recording.segments[i + 1];
      if ((next ?? Infinity) <= index + 1 || lastAt > to) continue;
      const segment = { from: Math.max(first, index + 1), ...(next && { to: next - 1 }) };
      const names = new Map<string, number>();
      segments.push({ ...segment, fromAt: lastAt, names, named: new Extents() });
      for await (const entries of entriesIn(recording, readSeries, segment)) {
        for (const entry of entries) if (lastAt <= to && !take(entry)) return null;
        onProgress(index);
        if (lastAt > to) break;
      }
      if ((nameCount += names.size) > NAMES_MAX || edits.length > EDITS_MAX) return null;
    }
  } catch (error) {
    if (error instanceof MalformedCommand || error instanceof DamagedSegment) return null;
    throw error;
  }
  const newest = recording.manifests.findLast((each) => each.index <= index) ?? null;
  const hasNewNames = nameCount > 0 && (newest?.index ?? 0) > start.index;
  const later = hasNewNames ? await snapshotTables(recording, newest, ['series']) : null;
  const ids = new Map<string, number>();
  for (const [id, name] of rowsOf((later ?? start.state).series))
    if (!forgotten.has(id)) ids.set(name, id);
  return { start, lastIndex: index, segments, edits, ids, readings };
}

export class DamagedSegment extends Error {}

/**
 * Yields the entries of a segment in runs. They have at least what `readSeries` selects; a segment that is not packed by
 * series gives its whole entries. Throws {@link DamagedSegment}.
 */
export async function* entriesIn(
  recording: Recording,
  readSeries: ReadSeries,
  { from, to }: Segment,
): AsyncGenerator<Iterable<SelectedEntry>, void, undefined> {
  const selected = to === undefined ? null : await readSeries({ from, to });
  if (selected !== null) return yield selected;
  for await (const item of recording.read(to === undefined ? { from } : { from, to })) {
    if (item.kind === 'damage') throw new DamagedSegment();
    if (item.kind === 'entry') yield [item.entry];
  }
}
