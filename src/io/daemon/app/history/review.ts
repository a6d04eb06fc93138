/** Answers `GET /history/review` from the journal. */

import type { Parsed } from '#base/lib/parsed.ts';
import { csvBody } from '#base/lib/text/csv.ts';
import { zoneNamed } from '#base/lib/time/zone.ts';
import { parseRange, rangeIn } from '#replay/reader/written-range.ts';
import type { Recording } from '#replay/recording/recording.ts';
import { readReview } from '#replay/review/review.ts';
import { csvLines } from '#replay/review/tables.ts';
import { REVIEW_TABLES } from '#service/api/review.ts';
import type { Work } from './event-queries.ts';
import { refused } from './past.ts';

export async function review(recording: Recording, { asked, query }: Work): Promise<Response> {
  const given = (name: string): string | undefined => query.get(name) || undefined;
  const wrongZone = ['tz', 'days_tz'].find((name) => zoneNamed(given(name) ?? 'UTC') === null);
  if (wrongZone !== undefined)
    return refused(400, `${wrongZone} must be a time zone, such as Europe/Berlin or UTC`);
  const table = REVIEW_TABLES.find((name) => name === given('csv'));
  if (table !== given('csv')) return refused(400, `csv must be one of ${REVIEW_TABLES.join(', ')}`);
  if ((given('by') ?? 'incident') !== 'incident') return refused(400, 'by must be incident');
  const hoursZone = zoneNamed(given('tz') ?? '');
  const zone = zoneNamed(given('days_tz') ?? '') ?? hoursZone ?? 'UTC';

  // The range of other queries is read in UTC and ends at the last entry. A period is read in its zone, and keeps its end.
  const { now, offsetMs } = asked.present;
  const texts = { from: given('from'), to: given('to'), excludesEnd: true };
  const written = parseRange(texts, { now: now + offsetMs, zone });
  const range = written.ok ? await rangeIn(recording, written.value.range) : written;
  if (!range.ok) return refusedPeriod(range);
  const present = recording.clock.wallTimeOf(now);
  const question = { range: range.value, team: given('team'), zone, hoursZone, now: present };
  const read = await readReview(recording, {
    ...question,
    isQuick: true,
    onProgress: asked.onProgress,
  });
  if (!read.ok) return refusedPeriod(read);
  if (table === undefined) return Response.json(read.value.review);
  const headers = { 'Content-Type': 'text/csv; charset=utf-8' };
  return new Response(csvBody(csvLines(read.value.review, table), query), { headers });
}

function refusedPeriod({ hint, message }: Extract<Parsed<never>, { ok: false }>): Response {
  const problem = message.replace(/--(?=from|to)/g, '');
  return refused(400, hint === '' ? problem : `${problem} (hint: ${hint})`);
}
