/** Serves `/alerts` of the Hosted Graphite API: creating, searching, updating and deleting alerts. */

import type { Context, Hono } from 'hono';
import type { WantedChange } from '#base/ports/definitions.ts';
import { definitionKey } from '#commands/config/definitions.ts';
import { teamOf } from '#fold/admin/definitions/teams.ts';
import { checksByName } from '#fold/sources/conditions/check-census.ts';
import { configOf } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import type { HttpEnv } from '../env.ts';
import { logTimeNow, type HttpModules } from '../modules.ts';
import { forbidden } from '../tocsin/identity.ts';
import {
  definitionsOf,
  failureCheckName,
  inputsOf,
  monitorName,
  onQueryFailure,
  type Recipients,
} from './alert-definitions.ts';
import {
  ALERT_FIELDS,
  ALERTS,
  channelsOf,
  criteriaOf,
  hasText,
  readAlertFields,
  schedulesOf,
  type Alert,
  type AlertFields,
  type AlertRequest,
} from './alert-request.ts';
import { triggeredMetrics, unknownAlerts } from './alert-status.ts';
import { commit, createdResponse } from './changes.ts';
import { CHANNELS } from './channels.ts';
import { bodyOf, invalid, nameOf, textsOf, type Form } from './form.ts';
import { removal, withTeam, type Collection } from './items.ts';
import { matchingAny, pageOf, valuesOf } from './lists.ts';
import { checkNamesOf, Mutes } from './mutes.ts';
import { SCHEDULES } from './schedules.ts';

/** The maximum number of channels of one alert, and of its scheduled mutes. */
const NAMED_MAX = 32;
const EARLIER_NAMES_MAX = 8;
/**
 * Every Hosted Graphite account has this channel, so scripts may name it. It is ignored unless a receiver with this
 * name exists.
 */
const DEFAULT_CHANNEL = 'Email me';

export function alertRoutes(app: Hono<HttpEnv>, modules: HttpModules): void {
  const { node, random } = modules;
  app.get('/alerts', async (c) => {
    const { state } = node.view();
    const texts = valuesOf(c, 'search');
    const matching = matchingAny(ALERTS.in(state).values(), [
      [valuesOf(c, 'name', 'alert_name'), ({ name }) => name],
      [valuesOf(c, 'id', 'alert_id'), ({ id }) => id],
    ]).filter((alert) => texts.every((text) => hasText(alert, text)));
    const { next, page } = pageOf(c, matching);
    return c.json({ alerts: await alertsJson(c, modules, state, page), next_page: next });
  });
  app.get('/alerts/:id', async (c) => {
    const { state } = node.view();
    const alert = ALERTS.withId(state, c.req.param('id'));
    return c.json((await alertsJson(c, modules, state, [alert]))[0]);
  });
  app.post('/alerts', async (c) => {
    const form = await bodyOf(c, ALERT_FIELDS);
    const id = random.uuid();
    if (form instanceof Response) return form;
    const plan = (state: State) => changesOf(state, id, form, null, logTimeNow(node));
    return (await commit(c, modules, plan)) ?? createdResponse(c, id);
  });
  app.put('/alerts/:id', (c) => update(c, modules, c.req.param('id')));
  app.delete('/alerts/:id', async (c) => {
    let names: readonly string[] = [];
    const refusal = await commit(c, modules, (state) => {
      const alert = ALERTS.withId(state, c.req.param('id'));
      names = checkNamesOf(state, alert);
      return [removal(alert.row), ...partsOf(state, alert).map(removal)];
    });
    if (refusal !== null) return refusal;
    // End the alert's mutes, or a new alert with the same name would start out muted.
    const mutes = await Mutes.read(c, modules);
    return (await mutes.commit(mutes.ended(names, 'own'))) ?? c.json({});
  });
}

/**
 * Updates an alert. A mute is a silence on the check's name, so renaming a muted alert needs care: the new name is
 * silenced before its check exists, and the old name stays silenced until its check is gone.
 */
async function update(c: Context<HttpEnv>, modules: HttpModules, id: string): Promise<Response> {
  const form = await bodyOf(c, ALERT_FIELDS);
  if (form instanceof Response) return form;
  const plan = (state: State): readonly WantedChange[] =>
    changesOf(state, id, form, ALERTS.withId(state, id), logTimeNow(modules.node));
  const mutes = await Mutes.read(c, modules);
  const { state } = mutes;
  const alert = ALERTS.withId(state, id);
  const leftMs = mutes.leftMs(alert.name);
  if (leftMs === 0) return (await commit(c, modules, plan)) ?? c.json({});
  const definitions = plan(state);
  // Ask before the first silence is made, so that a refused request changes nothing.
  const denied = forbidden(c, modules, 'define', { definitions });
  if (denied !== null) return denied;
  const checks = definitions.filter(({ kind }) => kind === 'checks');
  const gone = checks.filter(({ value }) => value === null).map(({ name }) => name);
  const added = checks.map(({ name }) => name).filter((name) => !checksByName(state).has(name));
  const triggered = await c.get('work').steps(triggeredMetrics(state, mutes.at, [alert]));
  const refusal =
    (await mutes.commit(mutes.set(added, leftMs))) ?? (await commit(c, modules, plan));
  const after = await Mutes.read(c, modules);
  if (refusal !== null) {
    // Undo the new silences only after a definite rejection. If the outcome is unknown, both names stay muted.
    if (refusal.status < 500) await after.commit(after.ended(added, 'own'));
    return refusal;
  }
  const rest =
    triggered.size === 0 ? after.ended(gone, 'own') : after.set(gone, Math.min(leftMs, LINGER_MS));
  return (await after.commit(rest)) ?? c.json({});
}

/**
 * How long the old name stays muted after a triggered alert is renamed. The rename resolves the old alert, which must
 * still be muted at its group's next tick.
 */
const LINGER_MS = 15_000;

async function alertsJson(
  c: Context<HttpEnv>,
  modules: HttpModules,
  state: State,
  alerts: readonly Alert[],
): Promise<readonly object[]> {
  const mutes = await Mutes.read(c, modules);
  const triggered = await c.get('work').steps(triggeredMetrics(state, mutes.at, alerts));
  const unknown = await c.get('work').steps(unknownAlerts(state, mutes.at, alerts));
  return alerts.map((alert) => ({
    name: alert.name,
    id: alert.id,
    ...alert.request.fields,
    on_query_failure: onQueryFailure(alert),
    notification_channels: channelsOf(alert).map((name) => CHANNELS.idOf(state, name)),
    scheduled_mutes: schedulesOf(alert).map((name) => SCHEDULES.idOf(state, name)),
    currently_triggered_metrics: [...new Set(triggered.get(alert.name))].sort(),
    muted: mutes.isMuted(alert),
    status: triggered.has(alert.name) ? 'alerting' : 'healthy',
    // Hosted Graphite's clients know only the two statuses above, so "unknown" is a separate field.
    ...(unknown.has(alert.name) && { unknown: true }),
  }));
}

function changesOf(
  state: State,
  id: string,
  form: Form,
  before: Alert | null,
  at: number,
): readonly WantedChange[] {
  const name = nameOf('name', { name: before?.name, ...form }.name);
  const fields = readAlertFields(form, before?.request.fields ?? null);
  const to = recipientsOf(state, form, before);
  const request: AlertRequest = {
    fields,
    channels: to.channels.length,
    schedules: to.schedules.length,
    revisions: before === null ? {} : revisionsOf(before.request, fields),
    createdAt: before?.request.createdAt ?? at,
    earlierNames: before === null ? [] : earlierNamesOf(before, name),
  };
  const query = inputsOf({ id, request }).find(({ prefix }) => prefix !== null);
  if (query !== undefined && !configOf(state).command.config.hostedGraphite?.graphiteUrl) {
    throw invalid(
      query.letter === 'a' ? 'metric' : `additional_criteria.${query.letter}.metric`,
      'has functions, which need hosted_graphite.graphite_url in the configuration file',
    );
  }
  const { check, failureCheck, monitors } = definitionsOf(state, { id, name, request }, to);
  const old = before === null ? [] : partsOf(state, before);
  // The check for failed queries keeps its own team. If it has none, it gets the team of the alert.
  const teams = old.map((part) => teamOf(state, part.kind, part.name));
  const team = teams.find((each) => each !== undefined) ?? before?.row.team;
  const parts = [
    ...monitors.map((value) => ({ kind: 'monitors', value }) as const),
    ...(failureCheck === null
      ? []
      : [{ kind: 'checks', value: withTeam(failureCheck, team) } as const]),
  ].map((part): WantedChange => {
    const change = { ...part, name: part.value.name, onlyIfChanged: true };
    return old.some((each) => isSame(each, change)) ? change : { ...change, expected: 0 };
  });
  const own = ALERTS.stored(id, request, check, before);
  if (parts.some((part) => own.some((each) => isSame(each, part)))) {
    throw invalid('name', 'its check for failed queries would have the present name of the alert');
  }
  const unused = old.filter((each) => ![...own, ...parts].some((part) => isSame(each, part)));
  return [...own, ...parts, ...unused.map(removal)];
}

type Key = Pick<WantedChange, 'kind' | 'name'>;

function isSame(a: Key, b: Key): boolean {
  return a.kind === b.kind && a.name === b.name;
}

/**
 * Returns the alert's auxiliary definitions that the API still owns: its monitors, and its check for failed queries.
 */
function partsOf(state: State, alert: Alert): readonly Key[] {
  const monitors = criteriaOf(alert.request.fields)
    .map(([letter]) => ({ kind: 'monitors', name: monitorName(alert.id, letter) }) as const)
    .filter(({ kind, name }) => get(state.definitions, definitionKey(kind, name)) !== undefined);
  const name = failureCheckName(alert.name);
  const hasCheck = checkNamesOf(state, alert).includes(name);
  return hasCheck ? [...monitors, { kind: 'checks', name }] : monitors;
}

function recipientsOf(state: State, form: Form, before: Alert | null): Recipients {
  const { receivers, timeIntervals } = configOf(state).command.config;
  const read = <Request>(
    field: string,
    items: Collection<Request>,
    all: readonly { readonly name: string }[],
  ): readonly string[] => {
    const given = textsOf(field, form[field], NAMED_MAX);
    const names = given.flatMap((text) => {
      const item = items.in(state).get(text) ?? all.find(({ name }) => name === text);
      if (item !== undefined) return [item.name];
      if (text === DEFAULT_CHANNEL && all === receivers) return [];
      throw invalid(field, `${JSON.stringify(text)} is neither an id nor a name that exists`);
    });
    return [...new Set(names)];
  };
  const isKept = (field: string): boolean => !(field in form);
  return {
    channels:
      before !== null && isKept('notification_channels')
        ? channelsOf(before)
        : read('notification_channels', CHANNELS, receivers),
    schedules:
      before !== null && isKept('scheduled_mutes')
        ? schedulesOf(before)
        : read('scheduled_mutes', SCHEDULES, timeIntervals),
  };
}

function revisionsOf(before: AlertRequest, fields: AlertFields): AlertRequest['revisions'] {
  const after = new Map(criteriaOf(fields));
  const changed = criteriaOf(before.fields)
    .filter(([letter, { metric }]) => after.get(letter)?.metric !== metric)
    .map(([letter]) => [letter, (before.revisions[letter] ?? 0) + 1] as const);
  return { ...before.revisions, ...Object.fromEntries(changed) };
}

function earlierNamesOf({ name: old, request }: Alert, name: string): readonly string[] | null {
  if (old === name || request.earlierNames === null) return request.earlierNames;
  return request.earlierNames.length < EARLIER_NAMES_MAX ? [...request.earlierNames, old] : null;
}
