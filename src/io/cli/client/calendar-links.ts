/**
 * `tocsin oncall link`, `links` and `revoke` manage the secret URLs from which calendar applications read a schedule.
 */

import { z } from 'zod';
import { calendarLinkId, tokenOfFileName } from '../../base/lib/calendar-tokens.ts';
import {
  calendarLinkIdSchema,
  calendarLinkSchema,
  createdCalendarLinkSchema,
  type ListedCalendarLink,
  type PostedCalendarLink,
} from '../../service/api/calendar-links.ts';
import { TOCSIN_API } from '../../service/api/operation.ts';
import { askNode, type NodeFlags, type NodeResponse } from '../shared/ask-node.ts';
import { listLines, type Column, type Format } from '../shared/render-table.ts';
import { withLocalTimes } from '../shared/time-flags.ts';

const PATH = `${TOCSIN_API}/calendar-links`;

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
  const asked = await askNode(
    { method: 'POST', path: PATH, body },
    createdCalendarLinkSchema,
    flags,
  );
  return asked.ok ? { ok: true, value: [asked.value.url] } : asked;
}

export async function listLinks(schedule: string | undefined, flags: LinksFlags): Promise<Lines> {
  const query = new URLSearchParams(schedule === undefined ? {} : { schedule });
  const asked = await askNode(
    { method: 'GET', path: PATH, query },
    z.array(calendarLinkSchema),
    flags,
  );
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
  const path = `${PATH}/${encodeURIComponent(token === null ? idOrUrl : calendarLinkId(token))}`;
  const asked = await askNode({ method: 'DELETE', path }, calendarLinkIdSchema, flags);
  return asked.ok ? { ok: true, value: [asked.value.id] } : asked;
}
