/** Answers `GET /history/shifts` from the journal. */

import { timeText } from '#base/lib/time/time-text.ts';
import type { Recording } from '#replay/recording/recording.ts';
import { servedShifts } from '#replay/shifts/served-shifts.ts';
import type { ServedShiftsAnswer } from '#service/api/schedules.ts';
import { shiftJson } from '#service/queries/on-call/schedules.ts';
import type { Work } from './event-queries.ts';
import { refused } from './past.ts';

/** The node has checked `from` and `to`, and has written them in RFC 3339. */
export async function shifts(recording: Recording, { asked, query }: Work): Promise<Response> {
  const served = await servedShifts(recording, {
    from: Date.parse(query.get('from') ?? ''),
    to: Date.parse(query.get('to') ?? ''),
    schedule: query.get('schedule') || undefined,
    now: asked.present.now + asked.present.offsetMs,
    isQuick: true,
    onProgress: asked.onProgress,
  });
  if (!served.ok) return refused(400, `${served.message}; ${served.hint}`);
  const { schedules, unknown } = served.value;
  return Response.json({
    schedules: schedules.map((each) => ({
      name: each.name,
      location: each.zone,
      shifts: each.shifts.map(shiftJson),
    })),
    unknown: unknown.map(({ from, to }) => ({ startsAt: timeText(from), endsAt: timeText(to) })),
  } satisfies ServedShiftsAnswer);
}
