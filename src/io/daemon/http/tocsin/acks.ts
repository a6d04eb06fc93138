/**
 * Serves `/acks` and `/escalations`: acknowledges alerts, and lists acknowledgements and running escalations.
 *
 * A write is validated against a state that includes everything committed before the request. Its response shows the
 * acknowledgements that are in force after the commit.
 */

import type { Context } from 'hono';
import type { ZodType } from 'zod';
import { bad, good } from '#base/lib/parsed.ts';
import { proposeInTurn } from '#base/lib/proposals.ts';
import { parseDuration, SECOND_MS } from '#base/lib/time/durations.ts';
import type { Principal } from '#base/ports/principal.ts';
import { LIMITS } from '#commands/limits.ts';
import { ACK_COMMENT_MAX } from '#commands/on-call/acks.ts';
import { acknowledge, type AckTerms } from '#service/actions/acknowledge.ts';
import type { SelectedAlerts } from '#service/actions/action.ts';
import { unacknowledge } from '#service/actions/unacknowledge.ts';
import {
  ackRequestSchema,
  unackRequestSchema,
  type AckAnswer,
  type AckRequest,
} from '#service/api/acks.ts';
import { API } from '#service/api/operations.ts';
import type { AlertSelection } from '#service/api/selection.ts';
import {
  ackRow,
  ackRows,
  escalationRows,
  firingAmong,
  suspendedAckRow,
} from '#service/queries/on-call/acks.ts';
import { ackRefusal } from '#service/queries/shards/shard-writes.ts';
import type { Alert, State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import { isFiring } from '#views/views.ts';
import type { Query } from '../alertmanager/query.ts';
import { stateAtTime } from '../alertmanager/routes.ts';
import { jsonList, problem, refusalResponse, refusedAction } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import { logTimeNow, type HttpModules } from '../modules.ts';
import type { Serve } from '../serve.ts';
import { principalOf, withSignedInAuthor } from './identity.ts';
import { readSelecting, selectAlerts, selectNow, type Selection } from './selection.ts';

export interface AlertRequest<Body> extends Selection {
  readonly body: Body;
  readonly principal: Principal;
  readonly terms: AckTerms;
}

export function ackRoutes(serve: Serve, modules: HttpModules): void {
  const { node } = modules;
  serve(API.acks.list, (c) =>
    jsonList(c, ackRows(node.view().state, logTimeNow(node), c.req.query('suspended') === 'true')),
  );
  serve(API.acks.create, postAcks);
  serve(API.acks.delete, deleteAck);
  serve(API.acks.withdraw, withdrawAcks);
  serve(API.acks.listEscalations, (c) => {
    const group = c.req.query('group');
    const listsAlerts = group !== undefined || c.req.query('alerts') === 'true';
    const at = stateAtTime(modules);
    const fingerprint = c.req.query('fingerprint');
    const rows = fingerprint ? new Set(get(at.state.alerts, fingerprint)?.groups) : undefined;
    return jsonList(c, escalationRows(at, group, rows, listsAlerts));
  });
}

async function postAcks(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const { node } = modules;
  const request = await readAlertRequest(c, modules, ackRequestSchema, isFiring);
  if (request instanceof Response) return request;
  const { principal, target, terms } = request;
  const work = c.get('work');
  const alerts = await work.steps(firingAmong(target.state, target.now, target.alerts));
  const planned = acknowledge(principal, { ...target, alerts }, terms);
  if (!planned.ok) return refusedAction(c, planned);
  const useless = await work.steps(ackRefusal(target.state, alerts));
  if (useless !== null) return problem(c, 400, useless);
  const proposed = await proposeInTurn(node, planned.commands);
  if (proposed?.ok === false) return refusalResponse(c, proposed);
  // Use the time of the commit, so that an acknowledgement with a short duration has not expired yet.
  const after = node.view().state;
  const at = proposed?.at ?? target.now;
  const left = await work.steps(firingAmong(after, at, alerts, target.before));
  if (left.length === 0)
    return problem(c, 404, 'none of these alerts is firing', { code: 'not-firing' });
  return jsonList(c, rowsOf(after, at, left));
}

/**
 * Reads a request for an action on alerts, and selects these alerts. A filter selects only among the alerts for which
 * `isEligible` holds. `selectionIn` returns the fields of the body that select.
 */
export async function readAlertRequest<Body extends AckRequest>(
  c: Context<HttpEnv>,
  modules: HttpModules,
  schema: ZodType<Body>,
  isEligible: (alert: Alert, now: number) => boolean,
  selectionIn = (body: Body): AlertSelection => body,
): Promise<AlertRequest<Body> | Response> {
  const asked = readBody(schema, withSignedInAuthor(c, modules, c.get('body')));
  if (!asked.ok) return problem(c, 400, asked.message);
  const { body, terms } = asked.value;
  const selection = await selectAlerts(c, modules, selectionIn(body), isEligible);
  if (selection instanceof Response) return selection;
  return { ...selection, body, terms, principal: principalOf(c, modules, body.author) };
}

function* rowsOf(
  state: State,
  now: number,
  alerts: readonly string[],
): Generator<AckAnswer | null> {
  for (const fingerprint of alerts) yield ackRow(state, now, fingerprint);
}

async function deleteAck(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const fingerprint = c.req.param('fingerprint') ?? '';
  const target = selectNow(modules, [fingerprint]);
  const planned = await c.get('work').steps(unacknowledge(principalOf(c, modules), target));
  if (!planned.ok) return refusedAction(c, planned);
  const proposed = await modules.node.propose(planned.commands);
  if (!proposed.ok) return refusalResponse(c, proposed);
  const { now, state } = target;
  return c.json([ackRow(state, now, fingerprint) ?? suspendedAckRow(state, now, fingerprint)]);
}

async function withdrawAcks(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const body = readSelecting(unackRequestSchema, c.get('body'));
  if (!body.ok) return problem(c, 400, body.message);
  const selection = await selectAlerts(c, modules, body.value);
  if (selection instanceof Response) return selection;
  const { target } = selection;
  const work = c.get('work');
  const acks = await work.steps(acksBy(body.value.acknowledgedBy, target));
  const alerts = acks.map(({ fingerprint }) => fingerprint);
  const planned = await work.steps(unacknowledge(principalOf(c, modules), { ...target, alerts }));
  if (!planned.ok) return planned.code === 'not-found' ? c.json([]) : refusedAction(c, planned);
  const proposed = await proposeInTurn(modules.node, planned.commands);
  return proposed?.ok === false ? refusalResponse(c, proposed) : jsonList(c, acks);
}

/** Returns the author's acknowledgements of the selected alerts, including suspended acknowledgements. */
function* acksBy(author: string, { alerts, now, state }: SelectedAlerts) {
  const acks: AckAnswer[] = [];
  for (const each of new Set(alerts)) {
    const ack = ackRow(state, now, each) ?? suspendedAckRow(state, now, each);
    if (ack?.author === author) acks.push(ack);
    yield;
  }
  return acks;
}

function readBody<Body extends AckRequest>(
  schema: ZodType<Body>,
  given: unknown,
): Query<Pick<AlertRequest<Body>, 'body' | 'terms'>> {
  const parsed = readSelecting(schema, given);
  if (!parsed.ok) return parsed;
  const { author = '', comment = '', duration, take } = parsed.value;
  if (author.trim() === '') return bad('author is required: say who makes this request');
  if (author.length > LIMITS.name) return bad(`author is longer than ${LIMITS.name} characters`);
  // An acknowledgement stores its comment whole. Any other comment is only a note, which may be cut.
  const isAck = Object.is(schema, ackRequestSchema);
  const terms = readTerms(isAck ? comment : comment.slice(0, ACK_COMMENT_MAX), duration);
  if (!terms.ok) return terms;
  return good({ body: parsed.value, terms: { ...terms.value, ...(take === true && { take }) } });
}

export function readTerms(comment: string, duration: string | undefined): Query<AckTerms> {
  if (comment.length > ACK_COMMENT_MAX) {
    return bad(`comment is longer than ${ACK_COMMENT_MAX} characters`);
  }
  if (duration === undefined) return { ok: true, value: { comment, durationMs: null } };
  const parsed = parseDuration(duration);
  return parsed.ok && parsed.value >= SECOND_MS
    ? { ok: true, value: { comment, durationMs: parsed.value } }
    : bad('duration must be 1s or longer, written like 30m, 2h or 1d');
}
