/**
 * Serves Alertmanager's API v2, following its OpenAPI file, so that Prometheus, amtool, Grafana and karma work
 * unmodified.
 *
 * A 200 response to a change means that the change is committed and applied on this node, so the next GET from this
 * node shows it. The exception is a refresh that is answered from memory (docs/internals/adr/0051).
 */

import { Hono, type Context } from 'hono';
import { proposeInTurn } from '#base/lib/proposals.ts';
import { alertmanagerTime } from '#base/lib/time/alertmanager-times.ts';
import type { Command } from '#commands/command.ts';
import { withoutPeople, type Receiver } from '#commands/config/config.ts';
import { withoutReturned } from '#commands/input/senders.ts';
import { LIMITS } from '#commands/limits.ts';
import { isPushedEnd } from '#fold/alerting/alerts/pushed-ends.ts';
import { EXPIRED_KEEP_MS, silenceStatus } from '#fold/alerting/muting/silences.ts';
import type { ClusterStatusAnswer, SilenceIdAnswer } from '#service/api/alertmanager.ts';
import { silenceWarnings } from '#service/queries/shards/shard-writes.ts';
import { get } from '#state/store/table.ts';
import { labelsObject } from '#views/views.ts';
import { cors, sameSiteChanges } from '../auth/origins.ts';
import { jsonBody, listBody, refusedBody, requireMemory } from '../body/request-body.ts';
import { jsonList, noStore, onlyMethods, problem, refusalResponse } from '../body/responses.ts';
import { SharedLists } from '../body/shared-lists.ts';
import { refusedInput } from '../catch-up.ts';
import { configText } from '../config-text.ts';
import type { HttpEnv } from '../env.ts';
import { HTTP_LIMITS, type LimitName } from '../limits.ts';
import {
  clientTime,
  localTimeOf,
  logTimeNow,
  type HttpModules,
  type HttpOptions,
} from '../modules.ts';
import { requireReady, requireState } from '../require-ready.ts';
import type { ReadLimit } from '../server/read-limit.ts';
import { compileRegexesInTurn } from '../server/work-middleware.ts';
import { refusedSilences } from '../shard-hints.ts';
import { forbidden } from '../tocsin/identity.ts';
import { announcements } from '../tocsin/senders.ts';
import { alertList, groupList, sourcesOf, type ListedState } from './alert-rows.ts';
import { PostedAlerts, pushCommands, withPassedEnds } from './posted-alerts.ts';
import { readPostedSilence } from './posted-silence.ts';
import { QueryText } from './query-text.ts';
import { alertQuery, filtersOf, labelsOfReceiver, receiverFilter, switchesOf } from './query.ts';
import { silenceJson, silenceRows } from './silence-rows.ts';

export function alertmanagerRoutes(
  options: HttpOptions,
  modules: HttpModules,
  reads: Pick<ReadLimit, 'limit'>,
): Hono<HttpEnv> {
  const app = new Hono<HttpEnv>();
  app.use(cors(options));
  app.use(sameSiteChanges);
  app.use(reads.limit);
  app.use(noStore);
  for (const path of ['/alerts/*', '/silences', '/silence/*']) app.use(path, requireReady(modules));
  for (const path of ['/receivers', '/silences', '/silence/*'])
    app.use(path, requireState(modules));
  const original = configText(modules.alertmanagerConfig);
  app.get('/status', async (c) => {
    const text = await original(modules.node.view().state);
    return c.json(statusJson(options, modules, text));
  });
  app.get('/receivers', async (c) => {
    const query = new QueryText(c.req.url);
    const isWanted = await compileRegexesInTurn(c, () => receiverFilter(query, modules));
    if (!isWanted.ok) return problem(c, 400, isWanted.message);
    const receivers = modules.node.view().state.config?.command.config.receivers ?? [];
    return jsonList(c, receiverRows(withoutPeople(receivers), isWanted.value));
  });
  const lists = new SharedLists();
  app.get('/alerts', async (c) => {
    const query = await compileRegexesInTurn(c, () => alertQuery(c, modules));
    if (!query.ok) return problem(c, 400, query.message, { filter: query.filter });
    const moment = stateAtTime(modules);
    return lists.answer(c, sourcesOf(moment), () => alertList(moment, query.value));
  });
  app.get('/alerts/groups', async (c) => {
    const query = await compileRegexesInTurn(c, () => alertQuery(c, modules));
    if (!query.ok) return problem(c, 400, query.message, { filter: query.filter });
    const moment = stateAtTime(modules);
    return lists.answer(c, sourcesOf(moment), () => groupList(moment, query.value));
  });
  app.post('/alerts', announcements(modules), (c) => postAlerts(c, options, modules));
  app.get('/silences', (c) => getSilences(c, modules));
  app.post('/silences', (c) => postSilence(c, options, modules));
  app.get('/silence/:id', (c) => getSilence(c, modules));
  app.delete('/silence/:id', (c) => deleteSilence(c, modules));
  onlyMethods(app, {
    '/status': 'GET',
    '/receivers': 'GET',
    '/alerts': 'GET, POST',
    '/alerts/groups': 'GET',
    '/silences': 'GET, POST',
    '/silence/:id': 'GET, DELETE',
  });
  return app;
}

/** Yields undefined for a receiver that is left out, because a regular expression can take milliseconds. */
function* receiverRows(
  receivers: readonly Receiver[],
  isWanted: ((name: string) => boolean) | null,
): Generator<object | undefined> {
  for (const receiver of receivers) {
    const { name } = receiver;
    const labels = receiver.labels && labelsObject(labelsOfReceiver(receiver));
    yield isWanted?.(name) === false ? undefined : { labels, name };
  }
}

/** Responds with 410 to API v1, which Alertmanager has removed. */
export function removedRoutes(): Hono<HttpEnv> {
  const app = new Hono<HttpEnv>();
  app.all('*', (c) => problem(c, 410, 'API v1 was removed from Alertmanager: use /api/v2'));
  return app;
}

export function stateAtTime(modules: HttpModules): ListedState {
  const { node } = modules;
  const { state } = node.view();
  const externalUrl = state.config?.command.externalUrl ?? modules.externalUrl();
  return { state, now: logTimeNow(node), localTimeIn: localTimeOf(modules), externalUrl };
}

function statusJson(
  { version, revision }: HttpOptions,
  { node }: HttpModules,
  original: string,
): ClusterStatusAnswer {
  const status = node.status();
  return {
    cluster: {
      name: status.name,
      // Alertmanager does not list a peer that has failed.
      peers: status.members
        .filter(({ health }) => health !== 'down')
        .map(({ name, peerAddress }) => ({ address: peerAddress, name })),
      status: node.ready() ? 'ready' : 'settling',
    },
    config: { original },
    uptime: alertmanagerTime(status.startedAt),
    versionInfo: {
      branch: '',
      buildDate: '',
      buildUser: '',
      goVersion: '',
      revision,
      version,
    },
  };
}

async function postAlerts(
  c: Context<HttpEnv>,
  { classicNames }: HttpOptions,
  { clock, node, counters }: HttpModules,
): Promise<Response> {
  const view = node.view();
  const resolveTimeoutMs = view.state.config?.command.config.resolveTimeoutMs ?? 5 * 60_000;
  const now = clientTime(node);
  const posted = new PostedAlerts({
    classicNames,
    now,
    resolveTimeoutMs,
    over: (limit) => c.get('work').over(limit),
  });
  const body = await listBody(c, {
    itemsMax: HTTP_LIMITS.alertsPerRequest,
    bytesPerItem: HTTP_LIMITS.bytesPerAlert,
    use: (items, first) => {
      requireMemory(node, first + items.length);
      posted.read(items, first);
    },
  });
  if (!body.ok) return refusedBody(c, body);
  if (!body.value) return problem(c, 400, 'the body is not a list of alerts');
  const { problems } = posted;
  const readAt = clientTime(node);
  const alerts = withPassedEnds(
    withoutReturned(posted.alerts, () => node.status().clusterId),
    readAt,
    clock.now(),
  );
  const ended = alerts.filter(
    ({ endsAt }) => endsAt !== 0 && isPushedEnd(view.state, endsAt, readAt),
  );
  counters.alertsReceived(alerts.length, ended.length);
  counters.alertsInvalid(problems.count);
  const proposed = await proposeInTurn(node, pushCommands(sourceOf(c), alerts));
  if (proposed?.ok === false) return refusedInput(c, node, 'alerts', proposed);
  if (problems.count > 0) return problem(c, 400, problems.text());
  return c.body(null, 200);
}

/** Returns the name under which a push is recorded: the program from the User-Agent, or else the client's address. */
function sourceOf(c: Context<HttpEnv>): string {
  const [program = ''] = (c.req.header('user-agent') ?? '').split(' ');
  const source = program === '' ? c.get('clientAddress') : program;
  return source.slice(0, LIMITS.name).toWellFormed();
}

async function getSilences(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const query = new QueryText(c.req.url);
  const matchers = await compileRegexesInTurn(c, () => filtersOf(query, modules));
  if (!matchers.ok) return problem(c, 400, matchers.message);
  const shows = switchesOf(query, ['active', 'pending', 'expired']);
  const { state, now } = stateAtTime(modules);
  return jsonList(c, silenceRows(state, now, { matchers: matchers.value, shows }));
}

async function postSilence(
  c: Context<HttpEnv>,
  { classicNames }: HttpOptions,
  modules: HttpModules,
): Promise<Response> {
  const { node, random } = modules;
  const body = await jsonBody(c);
  if (!body.ok) return refusedBody(c, body);
  const denied = forbidden(c, modules, 'silence');
  if (denied !== null) return denied;
  const now = clientTime(node);
  const rules = { classicNames, now, over: (limit: LimitName) => c.get('work').over(limit) };
  const silence = await compileRegexesInTurn(c, () => readPostedSilence(body.value, rules));
  if (!silence.ok) return problem(c, 400, silence.message);
  const { id } = silence.value;
  if (id !== '' && get(node.view().state.silences, id) === undefined) return noSilence(c, id);
  const freshId = random.uuid();
  const actor = c.get('actor');
  const command: Command = { kind: 'silence', ...silence.value, freshId, actor };
  const refusal = await refusedSilences(c, node.view().state, [command]);
  if (refusal !== null) return refusal;
  const proposed = await node.propose([command]);
  if (!proposed.ok) return refusalResponse(c, proposed);
  // The fold has either edited the silence in place or replaced it under `freshId`. See which id exists now.
  const { silences } = node.view().state;
  const silenceID = [freshId, id].find((each) => get(silences, each) !== undefined);
  const warnings = silenceWarnings(node.view().state);
  return silenceID === undefined
    ? noSilence(c, id)
    : c.json({ silenceID, ...(warnings.length > 0 && { warnings }) } satisfies SilenceIdAnswer);
}

function getSilence(c: Context<HttpEnv>, { node }: HttpModules): Response {
  const id = c.req.param('id') ?? '';
  const view = node.view();
  const silence = get(view.state.silences, id);
  return silence === undefined
    ? noSilence(c, id)
    : c.json(silenceJson(id, silence, logTimeNow(node)));
}

async function deleteSilence(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const { node } = modules;
  const denied = forbidden(c, modules, 'expireSilence');
  if (denied !== null) return denied;
  const id = c.req.param('id') ?? '';
  const view = node.view();
  const silence = get(view.state.silences, id);
  if (silence === undefined || silenceStatus(silence, logTimeNow(node)) === 'expired') {
    return silence === undefined ? noSilence(c, id) : c.body(null, 200);
  }
  const proposed = await node.propose([{ kind: 'expireSilence', id, actor: c.get('actor') }]);
  return proposed.ok ? c.body(null, 200) : refusalResponse(c, proposed);
}

function noSilence(c: Context<HttpEnv>, id: string): Response {
  const hours = EXPIRED_KEEP_MS / 3_600_000;
  return problem(
    c,
    404,
    `silence not found: ${id} (silences are deleted ${hours} hours after they end)`,
  );
}
