/**
 * Serves Tocsin's own API under `/tocsin/v1`. It gives each operation its handler, and implements the handlers that
 * have no file of their own.
 */

import { Hono, type Context, type MiddlewareHandler } from 'hono';
import { bad, good } from '#base/lib/parsed.ts';
import { proposeInTurn } from '#base/lib/proposals.ts';
import { timeOrNull } from '#base/lib/time/time-text.ts';
import { deliveriesInterruptibly } from '#fold/alerting/notifications/deliveries.ts';
import type { ConfigAnswer, ObservedAnswer } from '#service/api/administration.ts';
import { ALERTS_ASKED_MAX } from '#service/api/alertmanager.ts';
import type { ExplanationAnswer } from '#service/api/notifications.ts';
import { openApiDocument } from '#service/api/openapi.ts';
import { API, OPERATIONS, routerPath } from '#service/api/operations.ts';
import { activeCounts } from '#service/queries/alerts/active-counts.ts';
import type { AlertSelector } from '#service/queries/explain/alert-selector.ts';
import { explain } from '#service/queries/explain/explain.ts';
import { notificationsSince } from '#service/queries/explain/retained-history.ts';
import { integrationRows } from '#service/queries/notifications/integration-rows.ts';
import {
  isStatus,
  notificationRows,
  STATUS_WORDS,
} from '#service/queries/notifications/notification-rows.ts';
import type { State } from '#state/state.ts';
import type { AccountModules } from '../accounts/requests.ts';
import { accountRoutes } from '../accounts/routes.ts';
import { accessWarnings } from '../accounts/warnings.ts';
import { alertList, urgentList } from '../alertmanager/alert-rows.ts';
import { QueryText } from '../alertmanager/query-text.ts';
import { alertQuery, matchersOf, type Query } from '../alertmanager/query.ts';
import { stateAtTime } from '../alertmanager/routes.ts';
import { ownPages, sameSiteChanges } from '../auth/origins.ts';
import { OPEN, type WebSettings } from '../auth/web-settings.ts';
import { readingsBody, refusedBody, requireMemory } from '../body/request-body.ts';
import {
  jsonList,
  jsonText,
  methodsByPath,
  noStore,
  onlyMethods,
  problem,
  type RefusedProposal,
} from '../body/responses.ts';
import { refusedInput } from '../catch-up.ts';
import { configText, fromSource } from '../config-text.ts';
import { diskOf } from '../disk-space.ts';
import type { HttpEnv } from '../env.ts';
import { historyRoutes } from '../history.ts';
import type { LastBodies } from '../intakes/last-bodies.ts';
import { intakePreviewRoutes } from '../intakes/preview.ts';
import type { UnknownKeys } from '../intakes/unknown-keys.ts';
import { HTTP_LIMITS } from '../limits.ts';
import { meRoutes } from '../me/routes.ts';
import {
  clientTime,
  localTimeOf,
  logTimeNow,
  type HttpModules,
  type HttpOptions,
} from '../modules.ts';
import { serveOn } from '../serve.ts';
import type { ReadLimit } from '../server/read-limit.ts';
import { compileRegexesInTurn } from '../server/work-middleware.ts';
import { failedReloadJson, membersJson, statusJson } from '../status-json.ts';
import { ackRoutes } from './acks.ts';
import { getAudit } from './audit.ts';
import { backupRoute } from './backup.ts';
import { calendarLinkRoutes } from './calendar-links.ts';
import { configurations } from './configurations.ts';
import { definitionChangeRoutes } from './definition-changes.ts';
import { definitionRoutes } from './definitions.ts';
import { postEscalate } from './escalate.ts';
import type { EventStreams } from './events.ts';
import { postForget } from './forget-series.ts';
import { formRoutes } from './forms.ts';
import { identityRoutes } from './identity.ts';
import { postImport } from './import.ts';
import { finalizeUpgrade, removeMember, transferLeadership } from './members.ts';
import { attention } from './monitor-status.ts';
import { noteRoutes } from './notes.ts';
import { foreignDropper, observeCommands, Readings, type Reading } from './observations.ts';
import { pageByHandRoutes } from './pages.ts';
import { absenceRoutes } from './people/absence-routes.ts';
import { postPreview } from './preview.ts';
import { ReceiverTests } from './receivers.ts';
import { routingRoutes } from './routing.ts';
import { getRuleMetrics, getRules } from './rules.ts';
import { scheduleRoutes } from './schedules.ts';
import { postAlertsPreview } from './selection.ts';
import { senderRoutes } from './senders.ts';
import { silenceRoutes } from './silences.ts';
import { watchedRoutes } from './watched.ts';

/** `access` is null for a past state, which authenticates nobody. */
export function tocsinRoutes(
  options: Pick<
    HttpOptions,
    'classicNames' | 'dataDirectory' | 'externalUrl' | 'prefix' | 'version'
  >,
  modules: HttpModules,
  events: Pick<EventStreams, 'open'>,
  reads: Pick<ReadLimit, 'limit'>,
  unknownKeys: Pick<UnknownKeys, 'recent'>,
  lastBodies: LastBodies,
  access: AccountModules['access'] | null,
): Hono<HttpEnv> {
  const webSettings = (): WebSettings => access?.settings ?? OPEN;
  const app = new Hono<HttpEnv>();
  app.use(sameSiteChanges);
  app.use(noStore);
  app.use(API.administration.backup.path, ownPages, withBackupTimeout);
  const serve = serveOn(app, modules, reads);
  const dropsForeign = foreignDropper(modules);
  serve(API.administration.observe, (c) => postObservations(c, modules, dropsForeign));
  serve(API.status.get, async (c) => {
    const views = await c.get('work').steps(deliveriesInterruptibly(modules.node.view().state));
    const mayReload = c.get('scopes').includes('admin');
    const failedReloads = modules.failedReloads().map((each) => failedReloadJson(each, mayReload));
    const status = statusJson(modules, views);
    const active = await c.get('work').steps(activeCounts(stateAtTime(modules)));
    // Skip this while the node replays its log. Checks would look unmatched, because their series are still missing.
    const needs = status.ready
      ? await c.get('work').steps(attention(modules.node.view().state, modules, unknownKeys))
      : undefined;
    const disk = await diskOf(options.dataDirectory);
    // While the node replays its log, its state may still have an earlier configuration.
    const configFile = status.ready ? await modules.fileDifference?.() : undefined;
    const warnings = accessWarnings(
      modules.node.view().state,
      webSettings(),
      clientTime(modules.node),
    );
    const ofAccess = access !== null && warnings.length > 0 && { accessWarnings: warnings };
    return c.json({
      ...status,
      configFile,
      failedReloads,
      ...ofAccess,
      active,
      attention: needs,
      disk,
    });
  });
  const config = configText(modules.redactConfig);
  serve(API.administration.config, async (c) => c.json(await configJson(modules, config)));
  const definitionsOf = fromSource(modules.writtenDefinitions);
  intakePreviewRoutes(serve, options, modules, lastBodies);
  definitionRoutes(serve, modules, definitionsOf);
  definitionChangeRoutes(serve, modules);
  formRoutes(serve, modules, webSettings);
  watchedRoutes(serve, modules, definitionsOf, unknownKeys);
  serve(API.administration.configurations, (c) =>
    c.json(configurations(modules.node.view().state)),
  );
  serve(API.status.members, (c) => c.json(membersJson(modules.node.status().members)));
  serve(API.administration.removeMember, removeMember);
  serve(API.administration.transferLeadership, transferLeadership);
  serve(API.administration.finalize, finalizeUpgrade);
  const receiverTests = new ReceiverTests(modules);
  serve(API.receivers.test, (c) => receiverTests.run(c));
  meRoutes(serve, modules, webSettings);
  serve(API.import.create, (c) => postImport(c, options, modules));
  silenceRoutes(serve, modules);
  routingRoutes(serve, modules);
  scheduleRoutes(serve, modules);
  absenceRoutes(serve, webSettings);
  if (access !== null) accountRoutes(serve, { ...modules, access, options });
  calendarLinkRoutes(serve, modules);
  senderRoutes(serve, modules);
  ackRoutes(serve, modules);
  noteRoutes(serve);
  serve(API.acks.escalate, postEscalate);
  pageByHandRoutes(serve, modules);
  serve(API.notifications.list, getNotifications);
  serve(API.notifications.message, messageRoute(modules));
  serve(API.notifications.integrations, (c) =>
    jsonList(c, integrationRows(modules.node.view().state)),
  );
  serve(API.alerts.list, getAlerts);
  serve(API.alerts.preview, postAlertsPreview);
  serve(API.notifications.explain, (c) => getExplanation(c, options, modules));
  serve(API.rules.list, getRules);
  serve(API.rules.metrics, getRuleMetrics);
  serve(API.events.stream, (c) => events.open(c));
  serve(API.forgetting.forgetSeries, postForget);
  serve(API.preview.check, postPreview);
  historyRoutes(serve, options.prefix, modules);
  serve(API.administration.backup, backupRoute(modules));
  serve(API.administration.audit, getAudit);
  identityRoutes(serve, modules, webSettings);
  // The document is built at its first request, because most nodes are never asked for it.
  let document: ReturnType<typeof openApiDocument> | undefined;
  serve(API.administration.openApi, (c) =>
    c.json((document ??= openApiDocument(options.version, options.prefix))),
  );
  onlyMethods(app, methodsByPath(OPERATIONS.map(({ method, path }) => [method, routerPath(path)])));
  return app;
}

/** Gives a backup a longer stall timeout than other responses, because its client may be writing to a slow disk. */
const withBackupTimeout: MiddlewareHandler<HttpEnv> = async (c, next) => {
  c.get('exchange').stallMs = HTTP_LIMITS.backupPatienceMs;
  return next();
};

async function postObservations(
  c: Context<HttpEnv>,
  modules: HttpModules,
  dropsForeign: (reading: Reading) => boolean,
): Promise<Response> {
  const { node, counters } = modules;
  const readings = new Readings(modules, (limit) => c.get('work').over(limit));
  const body = await readingsBody(c, {
    json: {
      itemsMax: HTTP_LIMITS.readingsPerRequest,
      bytesPerItem: HTTP_LIMITS.bytesPerReading,
      use: (items, first) => {
        requireMemory(node, first + items.length);
        readings.readJson(items, first);
      },
    },
    lines: (lines, first) => {
      requireMemory(node, first + lines.length);
      readings.readLines(lines, first);
    },
  });
  if (!body.ok) return refusedBody(c, body);
  if (!body.value) return problem(c, 400, 'the body is neither a list nor {"readings": […]}');
  if (readings.problems.count > 0) {
    counters.readingsDropped('refused', readings.count);
    return problem(c, 400, readings.problems.text());
  }
  const own = readings.value.filter((reading) => !dropsForeign(reading));
  const otherShard = readings.value.length - own.length;
  const late = own.filter(({ isLate }) => isLate).length;
  const count = own.length - late;
  let missing = count;
  const commands = observeCommands(node, own);
  const proposed = await proposeInTurn(node, commands, ({ ids }, result) => {
    missing -= ids.length;
    if (!result.ok) counters.readingsDropped(dropReason(result), result.leftOut ?? 0);
  });
  if (proposed === null) {
    if (otherShard === 0) return problem(c, 400, 'the body has no readings');
    const { at, index } = node.view();
    return c.json({ index, at, count, otherShard } satisfies ObservedAnswer);
  }
  counters.readingsDropped('late', late);
  for (const { isLate, series } of own) if (isLate) modules.onLateReading?.(series);
  if (proposed.ok) {
    const { at, index } = proposed;
    const answer: ObservedAnswer = {
      index,
      at,
      count,
      ...(late === 0 ? {} : { late }),
      ...(otherShard === 0 ? {} : { otherShard }),
    };
    return c.json(answer);
  }
  counters.readingsDropped(dropReason(proposed), missing);
  return refusedInput(c, node, 'series', proposed);
}

function dropReason({ code }: RefusedProposal): 'max-series' | 'memory' | 'not-committed' {
  if (code === 'over-limit') return 'max-series';
  return code === 'memory' ? code : 'not-committed';
}

/** Returns the applied configuration as it was written, without its secrets. */
async function configJson(
  { node }: HttpModules,
  text: (state: State) => Promise<string>,
): Promise<ConfigAnswer> {
  const { state } = node.view();
  return {
    index: state.config?.index ?? null,
    origin: state.config?.command.origin ?? null,
    original: await text(state),
  };
}

const LIMIT_DEFAULT = 100;

async function getNotifications(c: Context<HttpEnv>, { node }: HttpModules): Promise<Response> {
  const wanted = (c.req.queries('status') ?? []).flatMap((text) => text.split(','));
  const statuses = wanted.filter(isStatus);
  if (statuses.length < wanted.length)
    return problem(c, 400, `status must be one of ${STATUS_WORDS}`);
  const limit = Number(c.req.query('limit') ?? LIMIT_DEFAULT);
  if (!Number.isInteger(limit) || limit < 1 || limit > HTTP_LIMITS.notificationsListed) {
    return problem(c, 400, `limit must be a number from 1 to ${HTTP_LIMITS.notificationsListed}`);
  }
  const view = node.view();
  // The time since which the list is complete goes into a header, because the body is a bare list.
  c.header('Tocsin-Known-Since', notificationsSince(view.state, logTimeNow(node)) ?? undefined);
  const integration = c.req.query('integration');
  const query = { statuses, integration, receiver: c.req.query('receiver'), countMax: limit };
  return jsonList(c, await c.get('work').steps(notificationRows(view.state, query)));
}

/**
 * Returns the handler that renders the message of a notification. It renders one at a time, because the message of a
 * large group takes much memory.
 */
export function messageRoute(
  modules: Pick<HttpModules, 'node' | 'previewMessage'>,
): (c: Context<HttpEnv>) => Promise<Response> {
  let last: Promise<unknown> = Promise.resolve();
  return async (c) => {
    const id = c.req.param('id') ?? '';
    const { signal } = c.req.raw;
    const rendered = last.then(() =>
      signal.aborted ? null : modules.previewMessage(modules.node.view().state, id),
    );
    last = rendered.catch(() => undefined);
    const message = await rendered;
    return message === null ? problem(c, 404, `notification not found: ${id}`) : c.json(message);
  };
}

/**
 * Returns alerts by fingerprint, or the most urgent alerts. A web page uses it to refetch the alerts that have changed.
 */
async function getAlerts(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const asked = new QueryText(c.req.url);
  const fingerprints = asked.all('fingerprint');
  const first = Number(asked.last('first'));
  const count = fingerprints.length + first;
  if (!Number.isInteger(first) || count < 1 || count > ALERTS_ASKED_MAX) {
    const max = ALERTS_ASKED_MAX;
    return problem(
      c,
      400,
      `give fingerprint=… once for each of 1 to ${max} alerts, or first=N with N up to ${max}`,
    );
  }
  const query = await compileRegexesInTurn(c, () => alertQuery(c, modules));
  if (!query.ok) return problem(c, 400, query.message);
  const moment = stateAtTime(modules);
  if (first > 0) return jsonText(c, urgentList(moment, query.value, first));
  return jsonText(c, alertList(moment, query.value, fingerprints));
}

const FINGERPRINT = /^[0-9a-f]{16}$/;

/**
 * Explains the alerts that a selector matches. If it matches none, the status is still 200, and the body says what is
 * and is not known.
 */
async function getExplanation(
  c: Context<HttpEnv>,
  { dataDirectory }: Pick<HttpOptions, 'dataDirectory'>,
  modules: HttpModules,
): Promise<Response> {
  const asked = await compileRegexesInTurn(c, () =>
    readSelector(c.req.query('alert') ?? '', modules),
  );
  if (!asked.ok) return problem(c, 400, asked.message);
  const view = modules.node.view();
  const now = logTimeNow(modules.node);
  const { index, term, state } = view;
  const localTimeIn = localTimeOf(modules);
  const task = explain({ state, now, localTimeIn }, asked.value, dataDirectory, (series) =>
    modules.node.seriesId(series),
  );
  const explanation = await c.get('work').steps(task);
  const answer: ExplanationAnswer = { index, term, now: timeOrNull(now), ...explanation };
  return jsonText(c, explanationText(answer));
}

/**
 * Serializes an explanation in pieces. It can be huge, because every notification of every alert lists all alerts of
 * its group.
 */
function* explanationText({ alerts, ...rest }: ExplanationAnswer): Generator<string> {
  const unclosed = (value: object): string => JSON.stringify(value).slice(0, -1);
  const comma = (position: number): string => (position === 0 ? '' : ',');
  yield `${unclosed(rest)},"alerts":[`;
  for (const [position, { notifications, ...alert }] of alerts.entries()) {
    yield `${comma(position)}${unclosed(alert)},"notifications":[`;
    for (const [i, each] of notifications.entries()) yield comma(i) + JSON.stringify(each);
    yield ']}';
  }
  yield ']}';
}

function readSelector(text: string, modules: HttpModules): Query<AlertSelector> {
  if (FINGERPRINT.test(text)) return good({ fingerprint: text });
  if (text === '') return bad('alert=… is required: give a fingerprint or matchers');
  const matchers = matchersOf(text, modules);
  return matchers.ok ? good({ matchers: matchers.value }) : matchers;
}
