/**
 * Serves secret calendar links: the API that creates, lists and revokes them, and the links themselves.
 *
 * A link gives access to one calendar and nothing else. Its token appears only in the response that creates it.
 */

import { Hono, type Context } from 'hono';
import { calendarLinkId, tokenOfFileName } from '#base/lib/calendar-tokens.ts';
import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import {
  CALENDAR_LINK_COMMENT_MAX,
  CALENDAR_LINKS_MAX,
  type CreateCalendarLink,
} from '#commands/on-call/schedules.ts';
import { bodyProblem, readAuthor, readText } from '#service/actions/posted-fields.ts';
import {
  CALENDAR_PATH,
  postedCalendarLinkSchema,
  type CreatedCalendarLink,
  type ListedCalendarLink,
} from '#service/api/calendar-links.ts';
import { API } from '#service/api/operations.ts';
import { peopleOf, unknownName } from '#service/queries/on-call/schedules.ts';
import type { State } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import { entries, get } from '#state/store/table.ts';
import { badRequest, jsonList, onlyMethods, problem, refusalResponse } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import type { HttpModules } from '../modules.ts';
import { requireReady } from '../require-ready.ts';
import type { Serve } from '../serve.ts';
import type { ReadLimit } from '../server/read-limit.ts';
import { forbidden } from './identity.ts';
import { feedAnswer, noSchedule, rostersOf } from './schedules.ts';

const FORM = 'write {"schedule": NAME, "person"?: NAME, "author": TEXT, "comment"?: TEXT}';

/** Adds the routes that manage links, below `/tocsin/v1`. */
export function calendarLinkRoutes(serve: Serve, modules: HttpModules): void {
  serve(API.calendarLinks.list, async (c) => {
    const links = listLinks(modules.node.view().state, c.req.query('schedule') || undefined);
    return jsonList(c, await c.get('work').steps(links));
  });
  serve(API.calendarLinks.create, postLink);
  serve(API.calendarLinks.revoke, deleteLink);
}

/**
 * Returns the routes that serve the links themselves, below {@link CALENDAR_PATH}. The token in the path is the
 * credential.
 */
export function calendarFeedRoutes(
  modules: HttpModules,
  reads: Pick<ReadLimit, 'limit'>,
): Hono<HttpEnv> {
  const app = new Hono<HttpEnv>();
  app.use((c, next) => {
    c.header('Cache-Control', 'no-store');
    c.header('X-Robots-Tag', 'noindex');
    return next();
  });
  app.use(requireReady(modules));
  app.get('/:file', (c) => getFeed(c, modules, reads));
  onlyMethods(app, { '/:file': 'GET, HEAD' });
  app.all('/*', invalidLink);
  return app;
}

async function getFeed(
  c: Context<HttpEnv>,
  modules: HttpModules,
  reads: Pick<ReadLimit, 'limit'>,
): Promise<Response> {
  const token = tokenOfFileName(c.req.param('file') ?? '');
  if (token === null) return invalidLink(c);
  // Catch up first, because another member may have just created or revoked the link. Without a leader, this member
  // serves the links that it knows. That reveals nothing new: if it has missed a revocation, it has also missed every
  // later change of the schedule.
  const behind = await modules.node.linearizableRead();
  const link = get(modules.node.view().state.calendarLinks, calendarLinkId(token));
  const [roster] = link === undefined ? [] : rostersOf(modules, link.schedule);
  if (roster === undefined && behind !== null) return refusalResponse(c, behind);
  if (link === undefined) return invalidLink(c);
  if (roster === undefined) {
    return problem(c, 404, 'the schedule of this link is no longer in the configuration');
  }
  // Take a read slot only now, so that neither an invalid link nor the wait for the leader occupies one.
  const overLimit = await reads.limit(c, () => Promise.resolve());
  return overLimit ?? feedAnswer(c, modules, roster, link.person);
}

function invalidLink(c: Context<HttpEnv>): Response {
  return problem(c, 404, 'this calendar link is not valid: it was revoked, or not copied whole');
}

function* listLinks(
  state: State,
  schedule: string | undefined,
): Interruptible<readonly ListedCalendarLink[]> {
  const links: ListedCalendarLink[] = [];
  for (const [id, { at, ...link }] of entries(state.calendarLinks)) {
    yield;
    if (link.schedule !== (schedule ?? link.schedule)) continue;
    links.push({ id, ...link, createdAt: timeText(at) });
  }
  return yield* sortInterruptibly(links, (a, b) =>
    compareStrings(a.createdAt + a.id, b.createdAt + b.id),
  );
}

async function postLink(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const { node, random } = modules;
  const posted = readPostedLink(c.get('body'));
  if (!posted.ok) return badRequest(c, posted);
  const { person, schedule } = posted.value;
  const denied = forbidden(c, modules, 'createCalendarLink', { schedule });
  if (denied !== null) return denied;
  const { state } = node.view();
  if (rostersOf(modules, schedule).length === 0) return noSchedule(c, modules, schedule);
  const people = peopleOf(state);
  if (person !== null && !people.includes(person)) {
    return problem(c, 400, unknownName('person', person, people));
  }
  if (state.calendarLinks.size >= CALENDAR_LINKS_MAX) return tooMany(c);
  const token = (random.uuid() + random.uuid()).replaceAll('-', '');
  const id = calendarLinkId(token);
  const actor = c.get('actor');
  const proposed = await node.propose([{ kind: 'calendarLink', id, ...posted.value, actor }]);
  if (!proposed.ok) return refusalResponse(c, proposed);
  // The fold drops the command if a concurrent request has reached the limit first.
  if (!hasLink(modules, id)) return tooMany(c);
  const externalUrl = state.config?.command.externalUrl ?? modules.externalUrl();
  const url = `${externalUrl.replace(/\/+$/, '')}${CALENDAR_PATH}/${token}.ics`;
  return c.json({ id, url } satisfies CreatedCalendarLink);
}

function readPostedLink(
  body: unknown,
): Parsed<Pick<CreateCalendarLink, 'author' | 'comment' | 'person' | 'schedule'>> {
  // Reject unknown keys. With a misspelt `person`, the link would show the shifts of all people.
  const parsed = postedCalendarLinkSchema.strict().safeParse(body);
  if (!parsed.success) return bad(bodyProblem(parsed.error), FORM);
  const { person = null, schedule } = parsed.data;
  const author = readAuthor(parsed.data.author, 'say who creates the link');
  if (!author.ok) return author;
  const comment = readText('comment', parsed.data.comment ?? '', CALENDAR_LINK_COMMENT_MAX);
  if (!comment.ok) return comment;
  return good({ schedule, person, author: author.value, comment: comment.value });
}

async function deleteLink(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const id = c.req.param('id') ?? '';
  const denied = forbidden(c, modules, 'revokeCalendarLink');
  if (denied !== null) return denied;
  // The error does not quote the id, because the client may have sent the secret token by mistake.
  if (!hasLink(modules, id)) return problem(c, 404, 'there is no calendar link with this id');
  const actor = c.get('actor');
  const proposed = await modules.node.propose([{ kind: 'revokeCalendarLink', id, actor }]);
  return proposed.ok ? c.json({ id }) : refusalResponse(c, proposed);
}

function hasLink({ node }: HttpModules, id: string): boolean {
  return get(node.view().state.calendarLinks, id) !== undefined;
}

function tooMany(c: Context<HttpEnv>): Response {
  const message = `not accepted: the cluster has ${CALENDAR_LINKS_MAX} calendar links; revoke some`;
  return problem(c, 429, message);
}
