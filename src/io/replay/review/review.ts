/**
 * Reads the review of a period. It asks the history for the latest state, for the shifts as they were served, and for
 * the incidents and pages, and passes these facts to `figures.ts`.
 */

import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { DAY_MS, MINUTE_MS } from '#base/lib/time/durations.ts';
import type { Review } from '#service/api/review.ts';
import type { AlertingState } from '#state/state.ts';
import { journalOf } from '../reader/plan.ts';
import type { Question } from '../reader/question.ts';
import { HistoryReader } from '../reader/reader.ts';
import { timeIn } from '../reader/written-range.ts';
import type { Point } from '../recording/point.ts';
import type { Recording } from '../recording/recording.ts';
import type { Unknown } from '../recording/unknown.ts';
import { servedShifts, type Period } from '../shifts/served-shifts.ts';
import { readFacts } from './facts.ts';
import { reviewOf, type Scope, type UnknownPeriod } from './figures.ts';
import { periodBefore } from './periods.ts';

export interface ReviewQuestion
  extends
    Pick<Scope, 'hoursZone' | 'team' | 'zone'>,
    Pick<Question, 'isQuick' | 'onProgress' | 'range'> {
  /** For the recording of a running node: the time of the wall clock. Without it, the history ends with its last entry. */
  readonly now?: number;
}

const PERIOD_MS_DEFAULT = 30 * DAY_MS;
/** The longest period. A longer period is refused, because the answer has an item for each day. */
const PERIOD_YEARS_MAX = 10;
/** The time after the end of the history that still counts as known. Otherwise `--to now` would always have an unknown end. */
const IDLE_MS = MINUTE_MS;

/** Returns the review, and the reader of its incidents, which knows about damaged data. An error is the user's. */
export async function readReview(
  recording: Recording,
  question: ReviewQuestion,
): Promise<Parsed<{ readonly review: Review; readonly reader: HistoryReader }>> {
  const { hoursZone, isQuick, onProgress, range, team, zone } = question;
  const reading = { journal: await journalOf(recording), isQuick, onProgress };
  const { endsAt, state: latest } = await readEnd(recording, reading);
  const teams = teamsOf(latest, team);
  if (!teams.ok) return teams;
  const now = Math.max(question.now ?? 0, endsAt + 1);
  const asked = await periodIn(recording, range, now);
  if (!asked.ok) return asked;

  const both = { from: periodBefore(asked.value, zone).from, to: asked.value.to };
  const served = await servedShifts(recording, { ...reading, ...both, now: now + IDLE_MS });
  if (!served.ok) return served;
  // The default period of a young cluster begins with its history, so that the first review is complete.
  const [firstUnknown] = served.value.unknown;
  const beginsAt = firstUnknown?.from === both.from && both.from < now ? firstUnknown.to : 0;
  const isYoung = range.from === null && beginsAt > asked.value.from && beginsAt < asked.value.to;
  const current = isYoung ? { ...asked.value, from: beginsAt } : asked.value;
  const scope = { current, previous: periodBefore(current, zone), team, zone, hoursZone };

  const { facts, reader } = await readFacts(recording, reading, scope, served.value, latest);
  const unknown = unknownPeriods(served.value.unknown, reader.unknown, { from: beginsAt, to: now });
  return good({
    review: reviewOf({ ...facts, unknown, outages: reader.outages, teams: teams.value }, scope),
    reader,
  });
}

/** Returns the names of the latest teams, or an error if `wanted` is not among them. */
export function teamsOf(latest: AlertingState | null, wanted?: string): Parsed<readonly string[]> {
  const teams = latest?.config?.command.config.teams?.map(({ name }) => name) ?? [];
  if (wanted === undefined || teams.includes(wanted)) return good(teams);
  const hint = teams.length === 0 ? 'no team is defined' : 'tocsin definition ls teams lists them';
  return bad(`there is no team ${JSON.stringify(wanted)}`, hint);
}

/** Returns a reader that has the state and the time at the end of the history. */
export async function readEnd(
  recording: Recording,
  reading: Pick<Question, 'isQuick' | 'journal' | 'onProgress'>,
): Promise<HistoryReader> {
  const reader = new HistoryReader(recording, {
    ...reading,
    range: { from: { kind: 'time', at: Number.MAX_SAFE_INTEGER }, to: null },
    tables: ['config', 'definitions'],
    sections: new Set(),
    alertFilter: null,
    needsOnlyThinSections: true,
  });
  await reader.read(() => undefined);
  return reader;
}

async function periodIn(
  recording: Recording,
  range: Question['range'],
  now: number,
): Promise<Parsed<Period>> {
  const timeOf = async (point: Point | null, otherwise: number): Promise<Parsed<number>> =>
    point === null ? good(otherwise) : timeIn(recording, point);
  const to = await timeOf(range.to, now);
  if (!to.ok) return to;
  const from = await timeOf(range.from, to.value - PERIOD_MS_DEFAULT);
  if (!from.ok) return from;
  // A period that begins after the history is unknown, and no mistake.
  if (range.to === null && from.value >= now)
    return good({ from: from.value, to: Math.max(Date.now(), from.value + MINUTE_MS) });
  if (from.value >= to.value)
    return bad('the period is empty, because it ends just before --to', 'give a later end');
  if (to.value - from.value > PERIOD_YEARS_MAX * 366 * DAY_MS)
    return bad(`a review covers at most ${PERIOD_YEARS_MAX} years`, 'give a later start');
  return good({ from: from.value, to: to.value });
}

/** Joins the times at which the shifts or the incidents are unknown. `history` is the time that the history spans. */
function unknownPeriods(
  ofShifts: readonly Period[],
  ofIncidents: readonly Unknown[],
  history: Period,
): readonly UnknownPeriod[] {
  const behindAt = ofIncidents.find(({ cause }) => cause === 'member behind')?.fromAt ?? Infinity;
  const all = [
    ...ofShifts.map(({ from, to }) => {
      if (from >= behindAt) return { from, to, reason: BEHIND };
      if (to <= history.from) return { from, to, reason: 'the history begins later' };
      return { from, to, reason: from >= history.to ? 'the history ends earlier' : LACKING };
    }),
    ...ofIncidents
      .filter(({ cause }) => cause !== 'after the log')
      .map(({ cause, fromAt, to, toAt }) => ({
        from: Math.max(fromAt, history.from),
        to: to === null ? Infinity : toAt,
        reason: cause === 'journal thinned' ? 'the journal has only a part of a storm' : LACKING,
      })),
  ].sort((a, b) => a.from - b.from);
  const joined: UnknownPeriod[] = [];
  for (const part of all) {
    const from = Math.max(part.from, joined.at(-1)?.to ?? -Infinity);
    if (from < part.to) joined.push({ ...part, from });
  }
  return joined;
}

const BEHIND = 'this member has no leader, or has not caught up with its leader';
const LACKING = 'the journal lacks this time';
