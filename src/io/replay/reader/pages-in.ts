/** Lists the pages of a range, newest first. It reads only the journal's section `pages`. */

import type { AnnexPage } from '../journal/annexes.ts';
import type { EntryPosition } from '../journal/chunks.ts';
import { resultOfPage } from '../messages/pages.ts';
import type { Recording } from '../recording/recording.ts';
import { newestIn, type Newest } from './newest.ts';
import type { Question } from './question.ts';

/** How a page has ended on one channel of its person. */
export interface ListedPage extends AnnexPage, EntryPosition {
  readonly notification: string;
  readonly integration: string;
  /** `unconfirmed` means that a service has accepted the page, or has not answered, so that it may have arrived. */
  readonly result: 'delivered' | 'unconfirmed' | 'rejected';
  /** The number of firing alerts, including the alerts that `alerts` leaves out. */
  readonly alertCount: number;
}

export interface PagesQuestion extends Pick<Question, 'isQuick' | 'onProgress' | 'range'> {
  /** The name that the person had at the time of the page; null for all people. */
  readonly person: string | null;
  /** The most results of attempts to read. A page with several results is listed once, with its last result. */
  readonly limit: number;
}

export async function pagesIn(
  recording: Recording,
  { limit, person, ...asked }: PagesQuestion,
): Promise<Newest<ListedPage>> {
  const sections = new Set(['pages'] as const);
  const question = { ...asked, tables: [], sections, alertFilter: null };
  const found = await newestIn<ListedPage>(recording, question, limit, (event, reader) => {
    if (event.what !== 'accepted' && event.what !== 'outcome') return undefined;
    const page = reader.annexOf(event)?.page;
    if (page === undefined || page.person !== (person ?? page.person)) return undefined;
    const { at, firing, index, integration, notification } = event;
    const result = resultOfPage(event);
    return { ...page, index, at, notification, integration, result, alertCount: firing.length };
  });
  const seen = new Set<string>();
  const rows = found.rows.filter(({ notification: id }) => !seen.has(id) && seen.add(id));
  return { ...found, rows };
}
