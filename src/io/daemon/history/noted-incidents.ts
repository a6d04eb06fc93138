/** Finds the incidents that get a note, or lose a note. It looks back only as far as these incidents lie. */

import { matchesAll } from '../../../projections/match/matching.ts';
import { DAY_MS, MINUTE_MS } from '../../lib/time/durations.ts';
import { timeText } from '../../lib/time/time-text.ts';
import {
  AMENDED_INCIDENTS_MAX,
  withRepetitions,
  type NotedIncident,
  type WantedIncidents,
} from '../../ports/noted-incidents.ts';
import { readIncidents } from '../../replay/incidents/read.ts';
import type { Question } from '../../replay/reader/question.ts';
import { BelievedClock } from '../../replay/recording/believed-clock.ts';
import type { Point } from '../../replay/recording/point.ts';
import type { Recording } from '../../replay/recording/recording.ts';
import { AlertFilter } from '../../replay/timeline/alert-filter.ts';
import type { Work } from './event-queries.ts';

/** Each try looks back this far. */
const LOOK_BACK_MS = [DAY_MS, 8 * DAY_MS, 64 * DAY_MS, Infinity];
/** Up to this look back, a withdrawal reads the incidents of all alerts. */
const UNFILTERED_MS = 8 * DAY_MS;
/** A given time may miss its incident by this much, because people leave out the seconds. */
const TOLERANCE_MS = MINUTE_MS;

export async function notedIncidents(recording: Recording, work: Work): Promise<Response> {
  const wanted = JSON.parse(work.query.get('query') ?? '') as WantedIncidents;
  const { alerts, firedAt, withdrawal } = wanted;
  const { appliedAt } = work.asked.present;
  const at = firedAt === undefined ? appliedAt : recording.clock.logTimeOf(firedAt);
  const to = at + TOLERANCE_MS < appliedAt ? pointAt(at + TOLERANCE_MS) : work.range.to;
  const wantedCount = 'fingerprints' in alerts ? alerts.fingerprints.length : 1;
  let found: readonly NotedIncident[] = [];
  for (const ms of LOOK_BACK_MS) {
    // A note may have been written before an edit, on other labels. A filter would hide such a note.
    const alertFilter = withdrawal && ms <= UNFILTERED_MS ? null : filterOf(alerts);
    const range = { from: ms === Infinity ? null : pointAt(Math.min(at, appliedAt) - ms), to };
    found = await nearestIncidents(
      recording,
      { range, alertFilter, onProgress: work.asked.onProgress },
      wanted,
      at,
    );
    // A carried incident began before this try's range, and its beginning may have the note.
    const mayFindMore =
      found.length < wantedCount && (firedAt === undefined || withdrawal !== undefined);
    if (!mayFindMore && !found.some(({ isCarried }) => isCarried)) break;
  }
  // Matchers select the newest incident, and the incidents that went on at the same time.
  const newestAt = found.reduce((most, { startedAt }) => Math.max(most, startedAt), 0);
  if ('matchers' in alerts && firedAt === undefined)
    found = found.filter(({ endedAt }) => (endedAt ?? Infinity) >= newestAt);
  return Response.json(found.slice(0, AMENDED_INCIDENTS_MAX + 1));
}

/** Returns for each wanted alert the incident that is nearest to the log time `at`. */
async function nearestIncidents(
  recording: Recording,
  question: Pick<Question, 'alertFilter' | 'onProgress' | 'range'>,
  { alerts, firedAt, text, withdrawal }: WantedIncidents,
  at: number,
): Promise<readonly NotedIncident[]> {
  const { clock } = recording;
  const named = new Set('fingerprints' in alerts ? alerts.fingerprints : []);
  const nearest = new Map<string, NotedIncident>();
  const distanceOf = ({ endedAt, startedAt }: NotedIncident): number =>
    Math.max(0, startedAt - at, at - (endedAt ?? Infinity));
  // A clock without corrections leaves all times in log time, which the commands need.
  await readIncidents(
    { ...recording, clock: new BelievedClock() },
    {
      ...question,
      isQuick: true,
      wantsCarried: true,
      onIncident({ end, fingerprint, isCarried, labels, notes: all, startedAt }) {
        if (!('matchers' in alerts ? matchesAll(alerts.matchers, labels) : named.has(fingerprint)))
          return;
        const withText = all.filter((note) => note.text.trim() === text.trim());
        const notes = withRepetitions(
          withText,
          (note) =>
            withdrawal?.writtenAt === undefined ||
            withdrawal.writtenAt === clock.wallTimeOf(note.at),
        );
        if (withdrawal && notes.length === 0) return;
        const startText = timeText(clock.wallTimeOf(startedAt));
        const times = { startedAt, startText, endedAt: end?.at ?? null };
        const incident = { fingerprint, labels, isCarried, ...times, notes };
        const other = nearest.get(fingerprint);
        const distanceMax = other
          ? distanceOf(other)
          : firedAt === undefined
            ? Infinity
            : TOLERANCE_MS;
        if (distanceOf(incident) <= distanceMax) nearest.set(fingerprint, incident);
      },
    },
  );
  return [...nearest.values()];
}

function filterOf(alerts: WantedIncidents['alerts']): AlertFilter | null {
  if ('matchers' in alerts) return new AlertFilter({ kind: 'matchers', ...alerts });
  const [fingerprint = '', ...others] = alerts.fingerprints;
  return others.length === 0 ? new AlertFilter({ kind: 'fingerprint', fingerprint }) : null;
}

function pointAt(at: number): Point {
  return { kind: 'time', at };
}
