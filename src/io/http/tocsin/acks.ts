/**
 * Serves `/acks` and `/escalations`: acknowledges alerts, and lists acknowledgements and running escalations.
 *
 * A write is validated against a state that includes everything committed before the request. Its response shows the
 * acknowledgements that are in force after the commit.
 */

import type { Context, Hono } from 'hono';
import type { ZodType } from 'zod';
import {
  ACK_COMMENT_MAX,
  ACKS_PER_COMMAND,
  type Acknowledge,
} from '../../../commands/on-call/acks.ts';
import { LIMITS } from '../../../commands/limits.ts';
import type { Matcher } from '../../../commands/matchers.ts';
import { ruleRefusal } from '../../../projections/rules.ts';
import type { Alert, State } from '../../../projections/state.ts';
import type { Steps } from '../../../projections/store/steps.ts';
import { isFiring } from '../../../projections/views.ts';
import {
  ackRequestSchema,
  ACKS_PER_REQUEST,
  type AckAnswer,
  type AckRequest,
} from '../../api/acks.ts';
import { bad } from '../../lib/parsed.ts';
import { parseDuration, SECOND_MS } from '../../lib/time/durations.ts';
import type { Proposed } from '../../ports/ingest.ts';
import type { NodeHandle } from '../../ports/node.ts';
import {
  ackRow,
  ackRows,
  escalationRows,
  firingAmong,
  matchingAlerts,
  suspendedAckRow,
} from '../../queries/on-call/acks.ts';
import { ackRefusal } from '../../queries/shards/shard-writes.ts';
import { matchersOf, type Query } from '../alertmanager/query.ts';
import { stateAtTime } from '../alertmanager/routes.ts';
import { jsonList, problem, refusalResponse } from '../body/answers.ts';
import { jsonBody, refusedBody } from '../body/request-body.ts';
import type { HttpEnv } from '../env.ts';
import { logTimeNow, type HttpModules } from '../modules.ts';
import { proposeInTurn } from '../../lib/proposals.ts';
import { compileRegexesInTurn } from '../server/work-middleware.ts';
import { withSignedInAuthor } from './identity.ts';

/** The maximum number of fingerprints in one request. A filter can select more alerts. */
const NAMED_MAX = 10_000;

const FINGERPRINT = /^[0-9a-f]{16}$/;

export type AckTerms = Pick<Acknowledge, 'comment' | 'durationMs'>;

interface Asked extends AckTerms {
  readonly author: string;
  readonly take?: true;
  readonly selected:
    | { readonly fingerprints: readonly string[] }
    | { readonly matchers: readonly Matcher[] };
}

export function ackRoutes(app: Hono<HttpEnv>, modules: HttpModules): void {
  const { node } = modules;
  app.get('/acks', (c) =>
    jsonList(c, ackRows(node.view().state, logTimeNow(node), c.req.query('suspended') === 'true')),
  );
  app.post('/acks', (c) => postAcks(c, modules));
  app.delete('/acks/:fingerprint', (c) => deleteAck(c, modules));
  app.get('/escalations', (c) =>
    jsonList(c, escalationRows(stateAtTime(modules), c.req.query('group'))),
  );
}

async function postAcks(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const { node } = modules;
  const body = await jsonBody(c);
  if (!body.ok) return refusedBody(c, body);
  const asked = await compileRegexesInTurn(c, () =>
    readRequest(ackRequestSchema, withSignedInAuthor(c, modules, body.value), modules),
  );
  if (!asked.ok) return problem(c, 400, asked.message);
  const refusal = refusalOfChange(c, node);
  if (refusal !== null) return refusal;
  const { selected, ...terms } = asked.value;
  const [{ index, state }, now] = [node.view(), logTimeNow(node)];
  const tooNew = terms.take === true ? ruleRefusal(state, 'ackTakeOvers', 'take') : null;
  if (tooNew !== null) return problem(c, 409, tooNew);
  const found = await c.get('work').steps(selectAlerts({ state, now }, selected, isFiring));
  if (!found.ok) return problem(c, 400, found.message);
  const alerts = await c.get('work').steps(firingAmong(state, now, found.value));
  const useless = await c.get('work').steps(ackRefusal(state, alerts));
  if (useless !== null) return problem(c, 400, useless);
  const actor = c.get('actor');
  const proposed = await proposeAcks(node, { ...terms, alerts, before: index + 1, actor });
  if (proposed?.ok === false) return refusalResponse(c, proposed);
  // Use the time of the commit, so that an acknowledgement with a short duration has not expired yet.
  const [after, at] = [node.view().state, proposed?.at ?? now];
  const left = await c.get('work').steps(firingAmong(after, at, alerts, index + 1));
  if (left.length === 0) return problem(c, 404, 'none of these alerts is firing');
  return jsonList(c, rowsOf(after, at, left));
}

/**
 * Returns the fingerprints that a request selects, unless they are too many. A filter selects only among the alerts for
 * which `isEligible` holds.
 */
export function* selectAlerts(
  { now, state }: { readonly now: number; readonly state: State },
  selected: Asked['selected'],
  isEligible: (alert: Alert, now: number) => boolean,
): Steps<Query<readonly string[]>> {
  if ('fingerprints' in selected) return { ok: true, value: selected.fingerprints };
  const alerts = yield* matchingAlerts(state, now, selected.matchers, isEligible);
  if (alerts.length <= ACKS_PER_REQUEST) return { ok: true, value: alerts };
  return bad(
    `filter: ${alerts.length} alerts match, and the limit is ${ACKS_PER_REQUEST}: add a matcher`,
  );
}

function* rowsOf(
  state: State,
  now: number,
  alerts: readonly string[],
): Generator<AckAnswer | null> {
  for (const fingerprint of alerts) yield ackRow(state, now, fingerprint);
}

async function deleteAck(c: Context<HttpEnv>, { node }: HttpModules): Promise<Response> {
  const fingerprint = c.req.param('fingerprint') ?? '';
  const refusal = refusalOfChange(c, node);
  if (refusal !== null) return refusal;
  const [{ state }, now] = [node.view(), logTimeNow(node)];
  const ack = ackRow(state, now, fingerprint) ?? suspendedAckRow(state, now, fingerprint);
  if (ack === null) return problem(c, 404, `acknowledgement not found: ${fingerprint}`);
  const actor = c.get('actor');
  const proposed = await node.propose([{ kind: 'unack', alerts: [fingerprint], actor }]);
  return proposed.ok ? c.json([ack]) : refusalResponse(c, proposed);
}

function refusalOfChange(c: Context<HttpEnv>, node: NodeHandle): Response | null {
  const tooNew = ruleRefusal(node.view().state, 'acks', 'an acknowledgement');
  return tooNew === null ? null : problem(c, 409, tooNew);
}

/** Proposes the acknowledgement, split into as many commands as needed. Resolves to null if it has no alerts. */
function proposeAcks(node: NodeHandle, ack: Omit<Acknowledge, 'kind'>): Promise<Proposed | null> {
  const commands: Acknowledge[] = [];
  for (let at = 0; at < ack.alerts.length; at += ACKS_PER_COMMAND) {
    commands.push({ ...ack, kind: 'ack', alerts: ack.alerts.slice(at, at + ACKS_PER_COMMAND) });
  }
  return proposeInTurn(node, commands);
}

const SHAPE = 'write {"alerts": [FINGERPRINT…]} or {"filter": "{a=\\"b\\"}"}, with "author"';

/** Reads the body of a request that acknowledges, escalates or closes alerts. */
export function readRequest(
  schema: ZodType<AckRequest>,
  body: unknown,
  modules: HttpModules,
): Query<Asked> {
  if (typeof body !== 'object' || body === null || Array.isArray(body)) {
    return bad(`the body is not an object: ${SHAPE}`);
  }
  // Drop null values, which clients in Go and Python write for an absent field.
  const given = Object.fromEntries(Object.entries(body).filter(([, value]) => value !== null));
  const parsed = schema.safeParse(given);
  if (!parsed.success) {
    const [issue] = parsed.error.issues;
    return bad(`${issue?.path.join('.') ?? ''}: ${issue?.message ?? ''}`);
  }
  const { alerts, author = '', comment = '', duration, filter, take } = parsed.data;
  if (author.trim() === '') return bad('author is required: say who makes this request');
  if (author.length > LIMITS.name) return bad(`author is longer than ${LIMITS.name} characters`);
  const terms = readTerms(comment, duration);
  if (!terms.ok) return terms;
  const selected = readSelection(alerts, filter, modules);
  if (!selected.ok) return selected;
  return {
    ok: true,
    value: { ...terms.value, author, selected: selected.value, ...(take === true && { take }) },
  };
}

function readSelection(
  alerts: readonly string[] | undefined,
  filter: string | undefined,
  modules: HttpModules,
): Query<Asked['selected']> {
  if ((alerts === undefined) === (filter === undefined)) {
    return bad(`give exactly one of alerts and filter: ${SHAPE}`);
  }
  if (alerts === undefined) {
    const matchers = matchersOf(filter ?? '', modules);
    if (!matchers.ok) return bad(`filter: ${matchers.message}`);
    if (matchers.value.length === 0) return bad('filter has no matcher: write {a="b"}');
    return { ok: true, value: { matchers: matchers.value } };
  }
  if (alerts.length === 0 || alerts.length > NAMED_MAX) {
    return bad(`alerts must have 1 to ${NAMED_MAX} fingerprints; a filter selects more`);
  }
  const wrong = alerts.findIndex((each) => !FINGERPRINT.test(each));
  if (wrong >= 0) return bad(`alerts[${wrong}] is not a fingerprint of 16 hexadecimal digits`);
  return { ok: true, value: { fingerprints: alerts } };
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
