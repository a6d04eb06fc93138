/**
 * `tocsin oncall link`, `links` and `revoke` manage the secret URLs from which calendar applications read a schedule.
 */

import { calendarLinkId, tokenOfFileName } from '#base/lib/calendar-tokens.ts';
import {
  CALENDAR_LINK_OPERATIONS,
  type ListedCalendarLink,
  type PostedCalendarLink,
} from '#service/api/calendar-links.ts';
import { ask, type NodeFlags, type NodeResponse } from '../shared/ask-node.ts';
import { listLines, type Column, type Format } from '../shared/render-table.ts';
import { withLocalTimes } from '../shared/time-flags.ts';

type Lines = NodeResponse<readonly string[]>;

export interface LinkFlags extends NodeFlags {
  readonly author: string;
  readonly comment?: string;
}

export interface LinksFlags extends NodeFlags {
  readonly output: Format;
}

const COLUMNS: readonly Column<ListedCalendarLink>[] = [
  { title: 'ID', text: ({ id }) => id },
  { title: 'SCHEDULE', text: ({ schedule }) => schedule },
  { title: 'PERSON', text: ({ person }) => person ?? '' },
  { title: 'CREATED', text: ({ createdAt }) => createdAt },
  { title: 'AUTHOR', text: ({ author }) => author },
  { title: 'COMMENT', text: ({ comment }) => comment },
];

export async function createLink(
  schedule: string,
  person: string | undefined,
  flags: LinkFlags,
): Promise<Lines> {
  const { author, comment } = flags;
  const body: PostedCalendarLink = { schedule, person, author, comment };
  const asked = await ask(CALENDAR_LINK_OPERATIONS.create, { body }, flags);
  return asked.ok ? { ok: true, value: [asked.value.url] } : asked;
}

export async function listLinks(schedule: string | undefined, flags: LinksFlags): Promise<Lines> {
  const asked = await ask(CALENDAR_LINK_OPERATIONS.list, { query: { schedule } }, flags);
  if (!asked.ok) return asked;
  return {
    ok: true,
    value: listLines('links', COLUMNS, withLocalTimes(asked.value, flags), flags.output),
  };
}

/**
 * Revokes a link, given its id or its URL. A URL is converted to the id locally, so that its secret token is not sent
 * again.
 */
export async function revokeLink(idOrUrl: string, flags: NodeFlags): Promise<Lines> {
  const token = tokenOfFileName(idOrUrl.slice(idOrUrl.lastIndexOf('/') + 1));
  const id = token === null ? idOrUrl : calendarLinkId(token);
  const asked = await ask(CALENDAR_LINK_OPERATIONS.revoke, { id }, flags);
  return asked.ok ? { ok: true, value: [asked.value.id] } : asked;
}
