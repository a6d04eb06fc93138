/**
 * Serves `/pages`: pages a person, a schedule or an escalation policy by hand, and lists and closes these pages. Also
 * serves `/alerts/close`, which closes such pages and the alerts of intakes.
 */

import { hash } from 'node:crypto';
import type { Context } from 'hono';
import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { counted } from '#base/lib/text/counted.ts';
import {
  INCIDENT_ID_HINT,
  INCIDENT_LABEL,
  parseIncidentAddress,
} from '#base/lib/text/incident-id.ts';
import { isTestSummary } from '#base/lib/text/test-page.ts';
import { fingerprint, labelsFrom } from '#commands/labels.ts';
import { PAGE_ALERT_NAME, PAGE_SUMMARY_MAX } from '#commands/on-call/pages.ts';
import { OnCallNow } from '#fold/alerting/on-call/schedules/on-call-now.ts';
import { close } from '#service/actions/close.ts';
import { bodyProblem, readAuthor, readText } from '#service/actions/posted-fields.ts';
import { API } from '#service/api/operations.ts';
import {
  closeRequestSchema,
  pageRequestSchema,
  PAGES_MAX,
  type OpenedPage,
  type PageRequest,
} from '#service/api/pages.ts';
import { firingAmong } from '#service/queries/on-call/acks.ts';
import { pageCourse } from '#service/queries/on-call/page-course.ts';
import {
  openPageRow,
  pageList,
  pageWarnings,
  storedPages,
  targetProblem,
} from '#service/queries/on-call/pages.ts';
import { get } from '#state/store/table.ts';
import { isFiring } from '#views/views.ts';
import { stateAtTime } from '../alertmanager/routes.ts';
import { badRequest, problem, refusalResponse, refusedAction } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import type { HttpModules } from '../modules.ts';
import type { Serve } from '../serve.ts';
import { readAlertRequest } from './acks.ts';
import { forbidden, principalOf, withSignedInAuthor } from './identity.ts';
import { selectNow } from './selection.ts';

const FORM = 'write {"to": NAME, "summary": TEXT, "author": TEXT}';

/** The most alerts that one log entry closes. Even with the longest author, so many commands fit into an entry. */
const CLOSED_PER_ENTRY = 500;

export function pageByHandRoutes(serve: Serve, modules: HttpModules): void {
  serve(API.pages.list, async (c) =>
    c.json(
      await c.get('work').steps(pageList(stateAtTime(modules), c.req.query('courses') === 'true')),
    ),
  );
  serve(API.pages.create, postPage);
  serve(API.pages.delete, deletePage);
  serve(API.pages.closeAlerts, postClose);
}

async function postPage(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const { node, random } = modules;
  const posted = readPostedPage(withSignedInAuthor(c, modules, c.get('body')));
  if (!posted.ok) return badRequest(c, posted);
  const denied = forbidden(c, modules, 'page');
  if (denied !== null) return denied;
  const { state } = node.view();
  const unknown = targetProblem(state, posted.value.to);
  if (unknown !== null) return problem(c, 400, unknown);
  if ((await c.get('work').steps(storedPages(state))).length >= PAGES_MAX) {
    const message = `not accepted: the cluster has ${PAGES_MAX} open or recently closed pages; close some, and retry later`;
    return problem(c, 429, message);
  }
  const { incident, requestId, ...page } = posted.value;
  // A repeated request gets the same labels, and the fold ignores a page that exists. A corrected text opens a new page.
  const id = requestId
    ? hash('sha256', JSON.stringify([requestId, page]))
    : random.uuid().replaceAll('-', '');
  const labels = labelsFrom([
    ['alertname', PAGE_ALERT_NAME],
    ['id', id.slice(-12)],
    ['to', page.to],
    ...(incident === undefined ? [] : [[INCIDENT_LABEL, incident] as const]),
  ]);
  const actor = c.get('actor');
  const test = isTestSummary(page.summary) && { isTest: true as const };
  const proposed = await node.propose([{ kind: 'page', labels, ...page, ...test, actor }]);
  if (!proposed.ok) return refusalResponse(c, proposed);
  const key = fingerprint(labels);
  const at = stateAtTime(modules);
  if (requestId && get(at.state.alerts, key)?.resolved === true)
    return problem(
      c,
      409,
      'nobody was paged now: the page of this request has ended; to page again, make a new request',
    );
  const warnings = await c.get('work').steps(pageWarnings(at, key));
  const onCall = new OnCallNow(at.state, at.now, at.localTimeIn);
  return c.json({
    fingerprint: key,
    ...(incident !== undefined && { incident }),
    ...(warnings.length > 0 ? { warnings } : { course: pageCourse(at.state, onCall, page.to) }),
  } satisfies OpenedPage);
}

function readPostedPage(body: unknown): Parsed<PageRequest> {
  const parsed = pageRequestSchema.safeParse(body);
  if (!parsed.success) return bad(bodyProblem(parsed.error), FORM);
  if (parsed.data.summary.trim() === '')
    return bad('summary is empty', 'say what the paged person must know');
  const summary = readText('summary', parsed.data.summary, PAGE_SUMMARY_MAX);
  if (!summary.ok) return summary;
  const author = readAuthor(parsed.data.author, 'say who pages');
  if (!author.ok) return author;
  const { incident, requestId, to } = parsed.data;
  if (incident !== undefined && parseIncidentAddress(incident) === null)
    return bad('incident is not the id of an incident', INCIDENT_ID_HINT);
  return good({ to, summary: summary.value, author: author.value, incident, requestId });
}

async function deletePage(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const key = c.req.param('fingerprint') ?? '';
  const target = selectNow(modules, [key]);
  const page = openPageRow(target.state, target.now, key);
  if (page === null) return problem(c, 404, `no open page by hand has the fingerprint ${key}`);
  const planned = await c.get('work').steps(close(principalOf(c, modules), target));
  if (!planned.ok) return refusedAction(c, planned);
  const proposed = await modules.node.propose(planned.commands);
  return proposed.ok ? c.json(page) : refusalResponse(c, proposed);
}

async function postClose(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const request = await readAlertRequest(c, modules, closeRequestSchema, isFiring);
  if (request instanceof Response) return request;
  const { principal, target } = request;
  const work = c.get('work');
  const alerts = await work.steps(firingAmong(target.state, target.now, target.alerts));
  if (alerts.length === 0)
    return problem(c, 404, 'none of these alerts is firing', { code: 'not-firing' });
  const planned = await work.steps(close(principal, { ...target, alerts }, request.terms.comment));
  if (!planned.ok) return refusedAction(c, planned);
  const { answer, commands } = planned;
  for (let done = 0; done < commands.length; done += CLOSED_PER_ENTRY) {
    const proposed = await modules.node.propose(commands.slice(done, done + CLOSED_PER_ENTRY));
    if (proposed.ok) continue;
    const closed = commands.slice(0, done).filter(({ kind }) => kind === 'closePage').length;
    const before =
      done === 0 ? '' : ` (already closed: ${counted(closed, 'alert')} of this request)`;
    return refusalResponse(c, { ...proposed, message: proposed.message + before });
  }
  return c.json(answer);
}
