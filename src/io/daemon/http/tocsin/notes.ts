/** Serves `POST /alerts/notes`, `POST /alerts/notes/withdraw` and `POST /alerts/reassign`. */

import type { Context } from 'hono';
import type { ZodType } from 'zod';
import { proposeInTurn } from '#base/lib/proposals.ts';
import { alertTitle } from '#base/lib/text/alert-title.ts';
import {
  beginsLikeIncidentId,
  INCIDENT_ID_HINT,
  parseIncidentAddress,
} from '#base/lib/text/incident-id.ts';
import { listText } from '#base/lib/text/message-words.ts';
import {
  AMENDED_FIRINGS_MAX,
  NOTED_FIRINGS_PATH,
  precisionMsOf,
  type NotedFiring,
  type WantedFirings,
} from '#base/ports/noted-firings.ts';
import { hasScope } from '#base/ports/principal.ts';
import type { Command } from '#commands/command.ts';
import { ACK_COMMENT_MAX } from '#commands/on-call/acks.ts';
import { directoryOf } from '#fold/alerting/on-call/directory.ts';
import type { SelectedAlerts } from '#service/actions/action.ts';
import { note, preferOwnNotes, withdrawNotes } from '#service/actions/note.ts';
import { readText } from '#service/actions/posted-fields.ts';
import { reassign } from '#service/actions/reassign.ts';
import {
  noteRequestSchema,
  reassignRequestSchema,
  withdrawalRequestSchema,
  type NoteRequest,
  type NoteTitles,
} from '#service/api/acks.ts';
import { API } from '#service/api/operations.ts';
import { ackRefusal } from '#service/queries/shards/shard-writes.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import { isFiring, labelsObject } from '#views/views.ts';
import { badRequest, problem, refusalResponse, refusedAction } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import type { HttpModules } from '../modules.ts';
import type { Serve } from '../serve.ts';
import { readAlertRequest, type AlertRequest } from './acks.ts';
import { forbidden } from './identity.ts';

/** The most policies that the refusal of an unknown name lists. */
const NAMED_MAX = 20;

/** A withdrawal has a command for each firing. So many commands are proposed at once, and share their writes to disk. */
const WITHDRAWALS_AT_ONCE = 100;

export function noteRoutes(serve: Serve): void {
  serve(API.acks.note, postNote);
  serve(API.acks.withdrawNote, postWithdrawal);
  serve(API.acks.reassign, postReassign);
}

/** Reads a request that selects alerts, or names an incident. The id of an incident stands for the alert in that id. */
async function readNoteRequest<Body extends NoteRequest>(
  c: Context<HttpEnv>,
  modules: HttpModules,
  schema: ZodType<Body>,
  isEligible: () => boolean,
): Promise<AlertRequest<Body> | Response> {
  const body: Partial<Record<keyof NoteRequest, unknown>> = c.get('body') ?? {};
  if (typeof body.incident === 'string' && beginsLikeIncidentId(body.incident)) {
    if (parseIncidentAddress(body.incident) === null)
      return problem(c, 400, `incident: ${INCIDENT_ID_HINT}`);
    if ((body.alerts ?? body.filter ?? null) !== null)
      return problem(c, 400, 'incident is an id, which selects the alerts: omit alerts and filter');
  }
  // A note can go to an incident that has ended, so `findFirings` resolves `incident` later.
  return readAlertRequest(c, modules, schema, isEligible, ({ incident = '', ...selection }) => {
    const address = parseIncidentAddress(incident);
    return address === null ? selection : { ...selection, alerts: [address.fingerprint] };
  });
}

async function postNote(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  // The state keeps a resolved alert for at least a quarter of an hour. After that, only the history has its firing.
  const request = await readNoteRequest(c, modules, noteRequestSchema, () => true);
  if (request instanceof Response) return request;
  const { body, matchers, principal, target } = request;
  if (body.text.trim() === '') return problem(c, 400, 'text is empty: write the note there');
  const text = readText('text', body.text, ACK_COMMENT_MAX);
  if (!text.ok) return badRequest(c, text);
  const isInState = (key: string): boolean =>
    body.incident === undefined && get(target.state.alerts, key) !== undefined;
  const present = target.alerts.filter(isInState);
  const gone = [...new Set(target.alerts)].filter((key) => !isInState(key));
  const needsHistory = present.length === 0 || gone.length > 0;
  const alerts = matchers ? { matchers } : { fingerprints: gone };
  const found = needsHistory
    ? await findFirings(c, modules, body, { alerts, text: text.value })
    : [];
  if (found instanceof Response && present.length === 0) return found;
  const firings = found instanceof Response ? [] : found;
  const past = firings.filter(({ endedAt }) => endedAt !== null);
  present.push(
    ...firings.flatMap(({ endedAt, fingerprint }) => (endedAt === null ? fingerprint : [])),
  );
  const planned = note(principal, { ...target, alerts: present }, text.value, past);
  if (!planned.ok) return refusedAction(c, planned);
  const useless = await c.get('work').steps(ackRefusal(target.state, present));
  if (useless !== null) return problem(c, 400, useless);
  const proposed = await proposeInTurn(modules.node, planned.commands);
  if (proposed?.ok === false) return refusalResponse(c, proposed);
  return c.json({
    noted: planned.alerts,
    ...(past.length > 0 && { incidents: past.map(firingJson) }),
    titles: wantsTitles(c, body)
      ? await c.get('work').steps(titlesOf(target, planned.alerts, past))
      : undefined,
  });
}

async function postWithdrawal(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const request = await readNoteRequest(c, modules, withdrawalRequestSchema, () => false);
  if (request instanceof Response) return request;
  const { body, matchers, principal, target } = request;
  const denied = forbidden(c, modules, 'withdrawNote');
  if (denied !== null) return denied;
  const withdrawal = { writtenAt: body.at === undefined ? undefined : Date.parse(body.at) };
  const found = await findFirings(c, modules, body, {
    alerts: matchers ? { matchers } : { fingerprints: target.alerts },
    text: body.text,
    withdrawal,
  });
  if (found instanceof Response) return found;
  const isOneIncident = parseIncidentAddress(body.incident ?? '') !== null;
  const firings = isOneIncident ? preferOwnNotes(principal, found) : found;
  const planned = withdrawNotes(principal, target, firings);
  if (!planned.ok) return refusedAction(c, planned);
  const refused = await commitWithdrawals(c, modules, planned.commands);
  if (refused !== null) return refused;
  const alerts = [...new Set(firings.map(({ fingerprint }) => fingerprint))];
  const titles = wantsTitles(c, body)
    ? await c.get('work').steps(titlesOf(target, alerts, firings))
    : undefined;
  return c.json({ incidents: firings.map(firingJson), titles });
}

/** Returns null if all commands are committed, and otherwise the error response. */
async function commitWithdrawals(
  c: Context<HttpEnv>,
  { node }: HttpModules,
  commands: readonly Command[],
): Promise<Response | null> {
  for (let done = 0; done < commands.length; done += WITHDRAWALS_AT_ONCE) {
    const some = commands.slice(done, done + WITHDRAWALS_AT_ONCE);
    const results = await Promise.all(some.map((each) => node.propose([each])));
    const failed = results.find((each) => !each.ok);
    if (failed === undefined) continue;
    const isPartial = done > 0 || results.some(({ ok }) => ok);
    const hint = isPartial ? ' (only some alerts have lost the note: repeat the request)' : '';
    return refusalResponse(c, { ...failed, message: failed.message + hint });
  }
  return null;
}

/** A title shows labels from the history, so only a client that may read gets titles. */
function wantsTitles(c: Context<HttpEnv>, { withTitles }: NoteRequest): boolean {
  return withTitles === true && hasScope(c.get('scopes'), 'read');
}

/** Names each of `alerts` by its firing in `firings`, or else by its row in the state. */
function* titlesOf(
  { now, state }: SelectedAlerts,
  alerts: readonly string[],
  firings: readonly NotedFiring[],
): Interruptible<NoteTitles> {
  const byAlert = new Map(firings.map((each) => [each.fingerprint, each]));
  const titles: NoteTitles = [];
  for (const fingerprint of alerts) {
    const firing = byAlert.get(fingerprint);
    const alert = get(state.alerts, fingerprint);
    titles.push({
      fingerprint,
      title: alertTitle((firing ?? alert)?.labels ?? [], labelsObject(alert?.annotations ?? [])),
      isFiring: firing ? firing.endedAt === null : !!alert && isFiring(alert, now),
    });
    yield;
  }
  return titles;
}

/** Asks the history thread for the firings of a request. Returns an error response if there is no usable answer. */
async function findFirings(
  c: Context<HttpEnv>,
  { history }: HttpModules,
  { incident }: NoteRequest,
  wanted: WantedFirings,
): Promise<readonly NotedFiring[] | Response> {
  const address = parseIncidentAddress(incident ?? '');
  const time = incident && { firedAt: Date.parse(incident), precisionMs: precisionMsOf(incident) };
  const query = JSON.stringify({ ...wanted, ...(address ? { incident: address } : time) });
  const url = `${NOTED_FIRINGS_PATH}?${new URLSearchParams({ query }).toString()}`;
  const answer = await history.ask({ url }, c.get('exchange').endSignal());
  if (!answer.ok) return problem(c, answer.status, answer.message);
  const json: unknown = await new Response(answer.body).json().catch(String);
  if (json === null)
    return problem(
      c,
      404,
      `the history has no incident ${incident}: \`tocsin incidents\` lists the ids`,
    );
  if (!Array.isArray(json))
    return problem(c, 503, `the history cannot be read: ${JSON.stringify(json)}`);
  if (json.length <= AMENDED_FIRINGS_MAX) return json as readonly NotedFiring[];
  const hint = `select fewer alerts${address === null ? '' : ', with matchers in place of the id'}`;
  return problem(c, 400, `more than ${AMENDED_FIRINGS_MAX} firings match: ${hint}`);
}

function firingJson({
  fingerprint,
  startText,
}: NotedFiring): Record<'fingerprint' | 'startedAt', string> {
  return { fingerprint, startedAt: startText };
}

async function postReassign(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const request = await readAlertRequest(c, modules, reassignRequestSchema, isFiring);
  if (request instanceof Response) return request;
  const { body, principal, target, terms } = request;
  const { config } = target.state;
  const names = config === null ? [] : [...directoryOf(config.command.config).policies.keys()];
  if (!names.includes(body.to)) {
    const hint =
      names.length === 0
        ? 'add a policy first'
        : `use one of ${listText(names.slice(0, NAMED_MAX), names.length)}`;
    return problem(c, 400, `to: there is no policy ${JSON.stringify(body.to)}: ${hint}`);
  }
  const planned = await c.get('work').steps(reassign(principal, target, body.to, terms.comment));
  if (!planned.ok) return refusedAction(c, planned);
  const proposed = await proposeInTurn(modules.node, planned.commands);
  return proposed?.ok === false ? refusalResponse(c, proposed) : c.json(planned.answer);
}
