/** Answers `GET /history/pages` from the journal. */

import { timeText } from '#base/lib/time/time-text.ts';
import { labelPairs } from '#commands/labels.ts';
import { pagesIn } from '#replay/reader/pages-in.ts';
import type { Recording } from '#replay/recording/recording.ts';
import type { RecordedPages } from '#service/api/history.ts';
import type { Work } from './event-queries.ts';
import { refused } from './past.ts';

/** The default and the maximum number of pages in one answer. */
const PAGES_DEFAULT = 100;
const PAGES_MAX = 10_000;

export async function pages(
  recording: Recording,
  { asked, query, range }: Work,
): Promise<Response> {
  const limit = Number(query.get('limit') ?? PAGES_DEFAULT);
  if (!Number.isInteger(limit) || limit < 1 || limit > PAGES_MAX) {
    return refused(400, `limit must be a number from 1 to ${PAGES_MAX}`);
  }
  const person = query.get('person') || null;
  const question = { range, person, limit, isQuick: true, onProgress: asked.onProgress };
  const { more, rows, unknown } = await pagesIn(recording, question);
  const listed = rows.map(({ zone: _zone, ...page }) => ({
    ...page,
    at: timeText(page.at),
    alerts: page.alerts.map((each) => ({
      ...each,
      labels: Object.fromEntries(labelPairs(each.labels)),
    })),
  }));
  return Response.json({ pages: listed, more, unknown } satisfies RecordedPages);
}
