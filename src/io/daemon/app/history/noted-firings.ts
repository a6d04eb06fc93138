/** Finds the firings that get a note, or lose a note. It looks back only as far as these firings lie. */

import { DAY_MS, MINUTE_MS } from '#base/lib/time/durations.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import {
  AMENDED_FIRINGS_MAX,
  withRepetitions,
  type NotedFiring,
  type WantedFirings,
  type WantedIncident,
} from '#base/ports/noted-firings.ts';
import type { Firing } from '#replay/incidents/firing.ts';
import { findIncident } from '#replay/incidents/lookup.ts';
import { readFirings } from '#replay/incidents/read-firings.ts';
import type { Question } from '#replay/reader/question.ts';
import { BelievedClock } from '#replay/recording/believed-clock.ts';
import type { Point } from '#replay/recording/point.ts';
import type { Recording } from '#replay/recording/recording.ts';
import { AlertFilter } from '#replay/timeline/alert-filter.ts';
import { matchesAll } from '#state/match/matching.ts';
import type { Work } from './event-queries.ts';

/** Each try looks back this far. */
const LOOK_BACK_MS = [DAY_MS, 8 * DAY_MS, 64 * DAY_MS, Infinity];
/** Up to this look back, a withdrawal reads the firings of all alerts. */
const UNFILTERED_MS = 8 * DAY_MS;
/** A given time may lie this long after the end of its firing, if no wanted alert fired at that time. */
const TOLERANCE_MS = MINUTE_MS;

export async function notedFirings(recording: Recording, work: Work): Promise<Response> {
  const wanted = JSON.parse(work.query.get('query') ?? '') as WantedFirings | WantedIncident;
  if ('incident' in wanted) return Response.json(await firingsOfIncident(recording, work, wanted));
  const { alerts, firedAt, withdrawal } = wanted;
  const { appliedAt } = work.asked.present;
  const at = firedAt === undefined ? appliedAt : recording.clock.logTimeOf(firedAt);
  const to = at + MINUTE_MS < appliedAt ? pointAt(at + MINUTE_MS) : work.range.to;
  const wantedCount = 'fingerprints' in alerts ? alerts.fingerprints.length : 1;
  let found: readonly NotedFiring[] = [];
  for (const ms of LOOK_BACK_MS) {
    // A note may have been written before an edit, on other labels. A filter would hide such a note.
    const alertFilter = withdrawal && ms <= UNFILTERED_MS ? null : filterOf(alerts);
    const range = { from: ms === Infinity ? null : pointAt(Math.min(at, appliedAt) - ms), to };
    found = await nearestFirings(
      recording,
      { range, alertFilter, onProgress: work.asked.onProgress },
      wanted,
    );
    // A carried firing began before this try's range, and its beginning may have the note.
    const mayFindMore =
      found.length < wantedCount && (firedAt === undefined || withdrawal !== undefined);
    if (!mayFindMore && !found.some(({ isCarried }) => isCarried)) break;
  }
  // Matchers select the newest firing, and the firings that went on at the same time.
  const newestAt = found.reduce((most, { startedAt }) => Math.max(most, startedAt), 0);
  if ('matchers' in alerts && firedAt === undefined)
    found = found.filter(({ endedAt }) => (endedAt ?? Infinity) >= newestAt);
  return Response.json(found.slice(0, AMENDED_FIRINGS_MAX + 1));
}

/** Returns null if the history has no such incident. */
async function firingsOfIncident(
  recording: Recording,
  { asked: { onProgress } }: Work,
  { incident: address, text, withdrawal }: WantedIncident,
): Promise<readonly NotedFiring[] | null> {
  const found = await findIncident(recording, address, { isQuick: true, onProgress });
  if (found.incident === null) return null;
  const { incident } = found;
  const { clock } = recording;
  const notesOf = ({ notes }: Firing): Firing['notes'] =>
    notes.filter((note) => note.text.trim() === text.trim());
  // The lookup returns times of the wall clock, whereas the commands need log times.
  const noted = (firing: Firing, notes: Firing['notes']): NotedFiring => ({
    fingerprint: firing.fingerprint,
    labels: firing.labels,
    isCarried: firing.isCarried,
    startedAt: clock.logTimeOf(firing.startedAt),
    startText: timeText(firing.startedAt),
    endedAt: firing.end && clock.logTimeOf(firing.end.at),
    notes: notes.map((note) => ({ ...note, at: clock.logTimeOf(note.at) })),
  });
  if (withdrawal === undefined) {
    // In a larger storm, only the first alerts get the note, so that one request can withdraw it.
    const firing = incident.firings.filter(({ end }) => end === null).slice(0, AMENDED_FIRINGS_MAX);
    return firing.length > 0
      ? firing.map((each) => noted(each, []))
      : [noted(incident.first, notesOf(incident.first))];
  }
  const { writtenAt } = withdrawal;
  // The incident also shows the notes on the pages of its responders.
  const firings = [...incident.firings, ...incident.responders];
  const all = firings.flatMap(notesOf);
  const selected = new Set(withRepetitions(all, ({ at }) => at === (writtenAt ?? at)));
  return firings
    .map((each) =>
      noted(
        each,
        each.notes.filter((note) => selected.has(note)),
      ),
    )
    .filter(({ notes }) => notes.length > 0)
    .slice(0, AMENDED_FIRINGS_MAX + 1);
}

/** How well a firing fits the given time. A lower number is a better fit. */
const FIT = { beganThen: 0, firedThen: 1, endedJustBefore: 2 } as const;

/** Returns a value of {@link FIT}, or null if the firing does not fit. The times are times of the wall clock. */
function fitOf(
  { firedAt, precisionMs = 1 }: WantedFirings,
  startedAt: number,
  endedAt: number,
): number | null {
  if (firedAt === undefined) return FIT.firedThen;
  if (startedAt >= firedAt + precisionMs || endedAt < firedAt - TOLERANCE_MS) return null;
  if (startedAt >= firedAt && precisionMs < MINUTE_MS) return FIT.beganThen;
  return endedAt >= firedAt ? FIT.firedThen : FIT.endedJustBefore;
}

/** Returns the firings that fit the given time best. If an alert has several such firings, the newest is returned. */
async function nearestFirings(
  recording: Recording,
  question: Pick<Question, 'alertFilter' | 'onProgress' | 'range'>,
  wanted: WantedFirings,
): Promise<readonly NotedFiring[]> {
  const { alerts, text, withdrawal } = wanted;
  const { clock } = recording;
  const named = new Set('fingerprints' in alerts ? alerts.fingerprints : []);
  const nearest = new Map<string, NotedFiring>();
  let bestFit = Infinity;
  // A clock without corrections leaves all times in log time, which the commands need.
  await readFirings(
    { ...recording, clock: new BelievedClock() },
    {
      ...question,
      isQuick: true,
      wantsCarried: true,
      onFiring({ end, fingerprint, isCarried, labels, notes: all, startedAt }) {
        if (!('matchers' in alerts ? matchesAll(alerts.matchers, labels) : named.has(fingerprint)))
          return;
        // A firing without the note counts here too, so that a withdrawal never falls back on a firing that fits worse.
        const fit = fitOf(
          wanted,
          clock.wallTimeOf(startedAt),
          end ? clock.wallTimeOf(end.at) : Infinity,
        );
        if (fit === null || fit > bestFit) return;
        if (fit < bestFit) nearest.clear();
        bestFit = fit;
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
        const firing = { fingerprint, labels, isCarried, ...times, notes };
        if (startedAt >= (nearest.get(fingerprint)?.startedAt ?? 0))
          nearest.set(fingerprint, firing);
      },
    },
  );
  return [...nearest.values()];
}

function filterOf(alerts: WantedFirings['alerts']): AlertFilter | null {
  if ('matchers' in alerts) return new AlertFilter({ kind: 'matchers', ...alerts });
  const [fingerprint = '', ...others] = alerts.fingerprints;
  return others.length === 0 ? new AlertFilter({ kind: 'fingerprint', fingerprint }) : null;
}

function pointAt(at: number): Point {
  return { kind: 'time', at };
}
