/**
 * Lists the shifts of a past period as they were served. Each instant is computed from the schedules, overrides, absences and
 * time intervals that were in force at that instant, so no later edit changes the answer.
 */

import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { localTimeIn } from '#base/lib/time/zone.ts';
import type { Config } from '#commands/config/config.ts';
import { storedIn } from '#fold/alerting/on-call/schedules/overrides.ts';
import {
  isSameShift,
  partsOf,
  rosterOf,
  SEARCHED_PARTS_MAX,
  type Shift,
} from '#fold/alerting/on-call/schedules/shifts.ts';
import type { AlertingState } from '#state/state.ts';
import { journalOf } from '../reader/plan.ts';
import type { Question } from '../reader/question.ts';
import { HistoryReader } from '../reader/reader.ts';
import type { Recording } from '../recording/recording.ts';
import { NameChanges, RENAME_SECTIONS } from './name-changes.ts';

/** The time from `from` up to, but without, `to`. Both are in milliseconds since 1970. */
export interface Period {
  readonly from: number;
  readonly to: number;
}

export interface ServedQuestion
  extends Period, Pick<Question, 'isQuick' | 'journal' | 'onProgress'> {
  /** The latest name of the only schedule to list. Without it, all schedules are listed, also deleted schedules. */
  readonly schedule?: string | undefined;
  /**
   * For the recording of a running node: the current time, up to which its last state holds. Without it, the time after
   * the last entry is unknown.
   */
  readonly now?: number | undefined;
}

export interface ServedSchedule {
  /** The latest name of the schedule. */
  readonly name: string;
  /** The last time zone that the schedule had in the period. */
  readonly zone: string;
  /**
   * The shifts in order, cut to the period, with the latest names of their people. A shift without people is a gap in the
   * schedule. Unknown time has no shift, and neither has the time in which the schedule did not exist.
   */
  readonly shifts: readonly Shift[];
}

export interface Served {
  /** The schedules that existed at a known time of the period. */
  readonly schedules: readonly ServedSchedule[];
  /** The parts of the period that are not known, in order. They include the time before the cluster's first configuration. */
  readonly unknown: readonly Period[];
  /** The renames from the start of the period to the end of the journal, for the names in other records, such as pages. */
  readonly names: NameChanges;
}

/** What decides who is on call, from the entry `index` and the time `at` until the next version. */
interface Version extends Pick<AlertingState, 'overrides'> {
  readonly index: number;
  readonly at: number;
  /** Undefined before the cluster's first configuration. */
  readonly config: Config | undefined;
}

/** Returns the served shifts, or an error if a schedule changes hands too often to list them. */
export async function servedShifts(
  recording: Recording,
  question: ServedQuestion,
): Promise<Parsed<Served>> {
  const { names, unknown, versions } = await readVersions(recording, question);
  const schedules = new Map<string, { zone: string; parts: number; readonly shifts: Shift[] }>();
  for (const [i, version] of versions.entries()) {
    const { at, config, index } = version;
    question.onProgress(index);
    await recording.checkpoint?.();
    const to = Math.min(question.to, versions[i + 1]?.at ?? Infinity);
    const known = without({ from: Math.max(question.from, at), to }, unknown);
    if (config === undefined || known.length === 0) continue;
    for (const schedule of config.schedules ?? []) {
      const name = names.schedule(schedule.name, index);
      if (name !== (question.schedule ?? name)) continue;
      const served = schedules.get(name) ?? { zone: '', parts: 0, shifts: [] };
      schedules.set(name, served);
      served.zone = schedule.zone;
      const roster = rosterOf(config, schedule, storedIn(version), localTimeIn);
      for (const period of known) {
        for (const part of partsOf(roster, period.from, period.to)) {
          if (++served.parts > SEARCHED_PARTS_MAX)
            return bad(`the schedule "${name}" has too many shifts`, 'ask for a shorter range');
          append(
            served.shifts,
            withNames(part, (person) => names.person(person, index)),
          );
        }
      }
    }
  }
  const listed = Array.from(schedules, ([name, { shifts, zone }]) => ({ name, zone, shifts }));
  return good({ schedules: listed, unknown, names });
}

function withNames(part: Shift, nameOf: (person: string) => string): Shift {
  const away = part.away?.map(({ cover, person }) => ({
    person: nameOf(person),
    cover: nameOf(cover),
  }));
  const passedOver = part.passedOver?.map(nameOf);
  return {
    ...part,
    people: part.people.map(nameOf),
    ...(away && { away }),
    ...(passedOver && { passedOver }),
  };
}

/** Adds a part to the last shift if it continues that shift, and otherwise as a new shift. */
function append(shifts: Shift[], part: Shift): void {
  const last = shifts.at(-1);
  if (last?.endsAt === part.startsAt && isSameShift(last, part))
    shifts[shifts.length - 1] = { ...last, endsAt: part.endsAt };
  else shifts.push(part);
}

/** Returns the parts of a period that lie outside of `holes`, which must be sorted by their starts. */
function without({ from, to }: Period, holes: readonly Period[]): readonly Period[] {
  const parts: Period[] = [];
  let start = from;
  for (const hole of [...holes, { from: to, to }]) {
    const end = Math.min(hole.from, to);
    if (start < end) parts.push({ from: start, to: end });
    start = Math.max(start, hole.to);
  }
  return parts;
}

async function readVersions(
  recording: Recording,
  { from, isQuick, journal: listed, now, onProgress, to }: ServedQuestion,
): Promise<Omit<Served, 'schedules'> & { readonly versions: readonly Version[] }> {
  const range = { from: recording.clock.pointAt(from), to: recording.clock.pointAt(to) };
  const journal = listed ?? (await journalOf(recording, range.to));
  const names = new NameChanges();
  /** A version without a time holds from the start of the period, or from the end of the unknown part before it. */
  const found: (Omit<Version, 'at'> & { readonly at: number | null })[] = [];
  const add = (state: AlertingState, index: number, at: number | null): void => {
    const version = { index, at, config: state.config?.command.config, overrides: state.overrides };
    const last = found.at(-1);
    if (at === null || last === undefined || !hasSameShifts(last, version)) found.push(version);
  };
  const reader = new HistoryReader(recording, {
    range,
    journal,
    tables: ['config', 'overrides'],
    sections: RENAME_SECTIONS,
    alertFilter: null,
    needsOnlyThinSections: true,
    isQuick,
    onProgress,
    onStart: ({ state }, { index }) => add(state, index - 1, null),
    onEntry({ after, at, index }) {
      if (after) add(after.state, index, at);
    },
  });
  await reader.read((event) => {
    if (event.what === 'config' || event.what === 'definition')
      names.take(event.index, reader.annexOf(event));
    // The journal resumes after an unknown part. It may give no entry before the next unknown part.
    if (event.what === 'snapshot' && reader.cursor.replay === null && reader.state !== null)
      add(reader.state, event.index, null);
  });
  // A period without an entry has a single state. With the index 0, all renames after the period apply to that state.
  if (found.length === 0 && reader.state !== null) add(reader.state, 0, null);
  await names.takeAfter(recording.clock.logTimeOf(to), journal.files, onProgress);

  const versions = found.map((version) => {
    const before = reader.unknown.findLast((part) => (part.to ?? Infinity) <= version.index);
    return { ...version, at: version.at ?? before?.toAt ?? 0 };
  });
  const holes = reader.unknown
    .filter(({ cause }) => cause !== 'after the log')
    .map((part) => ({ from: part.fromAt, to: part.to === null ? Infinity : part.toAt }));
  holes.push({ from: 0, to: versions.find(({ config }) => config)?.at ?? Infinity });
  holes.push({ from: now ?? reader.endsAt, to: Infinity });
  holes.sort((a, b) => a.from - b.from);
  // Taking the complement twice joins the holes that overlap, and cuts them to the period.
  return { names, versions, unknown: without({ from, to }, without({ from, to }, holes)) };
}

/** Whether two versions give the same shifts. Most changes of a configuration concern only checks or routes. */
function hasSameShifts(a: Omit<Version, 'at'>, b: Omit<Version, 'at'>): boolean {
  const keys = ['schedules', 'timeIntervals', 'receivers'] as const;
  return a.overrides === b.overrides && keys.every((key) => a.config?.[key] === b.config?.[key]);
}
