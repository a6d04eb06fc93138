/**
 * Finds the alerts that a request selects, and serves `POST /alerts/preview`. A request may name a group or an incident in
 * place of fingerprints, because the list that its client shows can be old or incomplete.
 */

import type { Context } from 'hono';
import type { ZodType } from 'zod';
import { bad, good } from '#base/lib/parsed.ts';
import { INCIDENT_ID_HINT, parseIncidentAddress } from '#base/lib/text/incident-id.ts';
import { isObject } from '#base/lib/text/json-values.ts';
import {
  groupValuesOf,
  ownerKey,
  searchedTextOf,
  searchedWords,
  valuesOf,
} from '#base/lib/text/listed-alerts.ts';
import { hasScope } from '#base/ports/principal.ts';
import type { Matcher } from '#commands/matchers.ts';
import type { SelectedAlerts } from '#service/actions/action.ts';
import { ACKS_PER_REQUEST } from '#service/api/acks.ts';
import type { AlertAnswer } from '#service/api/alertmanager.ts';
import { INCIDENT_ALERTS_PATH } from '#service/api/history.ts';
import { selectionSchema, type AlertSelection } from '#service/api/selection.ts';
import { matchingAlerts } from '#service/queries/on-call/acks.ts';
import { compileRegexp, listFault, regexpFault } from '#state/match/regexps.ts';
import type { Alert } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { isFiring } from '#views/views.ts';
import { alertList, listedWhere } from '../alertmanager/alert-rows.ts';
import { fullQuery, matchersOf, type Query } from '../alertmanager/query.ts';
import { stateAtTime } from '../alertmanager/routes.ts';
import { jsonText, problem } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import type { HttpModules } from '../modules.ts';
import { compileRegexesInTurn } from '../server/work-middleware.ts';

/** The maximum number of fingerprints in one request. The other ways to select can select more alerts. */
const NAMED_MAX = 10_000;

/** An action on an incident waits this long for the history. The browser then acts on the alerts that it shows. */
const HISTORY_WAIT_MS = 5_000;

const DERIVED_NAMES = ['@state', '@acked', '@receiver'];

const FINGERPRINT = /^[0-9a-f]{16}$/;

const SHAPE = 'write {"alerts": [FINGERPRINT…]} or {"filter": "{a=\\"b\\"}"}, with "author"';

export interface Selection {
  readonly target: SelectedAlerts;
  /** The matchers of `filter`. Absent if the request selects its alerts in another way. */
  readonly matchers?: readonly Matcher[];
}

/** Parses the body of a request that selects alerts. */
export function readSelecting<Body>(schema: ZodType<Body>, body: unknown): Query<Body> {
  if (!isObject(body)) return bad(`the body is not an object: ${SHAPE}`);
  // Drop null values, which clients in Go and Python write for an absent field.
  const given = Object.fromEntries(Object.entries(body).filter(([, value]) => value !== null));
  const parsed = schema.safeParse(given);
  if (parsed.success) return good(parsed.data);
  const [issue] = parsed.error.issues;
  return bad(`${issue?.path.join('.') ?? ''}: ${issue?.message ?? ''}`);
}

/** Selects these alerts in the current state. */
export function selectNow(modules: HttpModules, alerts: readonly string[]): SelectedAlerts {
  return { ...stateAtTime(modules), alerts, before: modules.node.view().index + 1 };
}

/** Returns the selected alerts, or an error response. A filter selects only among the alerts for which `isEligible` holds. */
export async function selectAlerts(
  c: Context<HttpEnv>,
  modules: HttpModules,
  selection: AlertSelection,
  isEligible: (alert: Alert, now: number) => boolean = isFiring,
): Promise<Selection | Response> {
  const { alerts, filter, group, incident, where } = selection;
  const matchers = await compileRegexesInTurn(c, () => readMatchers(selection, modules));
  if (!matchers.ok) return problem(c, 400, matchers.message);
  if (alerts !== undefined) return { target: selectNow(modules, alerts) };
  // Which alerts an action has covered would tell a client what their annotations contain.
  if ((group ?? where) !== undefined && !hasScope(c.get('scopes'), 'read'))
    return problem(
      c,
      403,
      'not authorized: group and where read alerts, so scope read is required too',
    );
  const members = incident === undefined ? null : await alertsOfIncident(c, modules, incident);
  if (members instanceof Response) return members;
  const present = selectNow(modules, []);
  const search =
    filter === undefined
      ? narrowedAlerts(modules, members, group, matchers.value)
      : matchingAlerts(present.state, present.now, matchers.value, isEligible);
  const found = await c.get('work').steps(search);
  if (found.length > ACKS_PER_REQUEST) {
    const message = `filter: ${found.length} alerts match, and the limit is ${ACKS_PER_REQUEST}: add a matcher`;
    return problem(c, 400, message);
  }
  const target = { ...present, alerts: found };
  if (filter !== undefined) return { target, matchers: matchers.value };
  const none = `no such alert of this ${group === undefined ? 'incident' : 'group'} is firing`;
  return found.length > 0 ? { target } : problem(c, 404, none, { code: 'not-firing' });
}

/** Validates a selection, and returns the matchers of its `filter` or its `where`. */
function readMatchers(selection: AlertSelection, modules: HttpModules): Query<readonly Matcher[]> {
  const { alerts, filter, group, incident, where = [] } = selection;
  if ([alerts, filter, group, incident].filter((each) => each !== undefined).length !== 1)
    return bad(`give exactly one of alerts, filter, group and incident: ${SHAPE}`);
  if (where.length > 0 && (group ?? incident) === undefined)
    return bad(
      'where narrows only a group or an incident: omit it, or add its conditions to filter',
    );
  if (filter !== undefined) {
    const matchers = matchersOf(filter, modules);
    if (!matchers.ok) return bad(`filter: ${matchers.message}`);
    return matchers.value.length === 0 ? bad('filter has no matcher: write {a="b"}') : matchers;
  }
  if (alerts !== undefined && (alerts.length === 0 || alerts.length > NAMED_MAX))
    return bad(`alerts must have 1 to ${NAMED_MAX} fingerprints; a filter selects more`);
  const wrong = alerts?.findIndex((each) => !FINGERPRINT.test(each)) ?? -1;
  if (wrong >= 0) return bad(`alerts[${wrong}] is not a fingerprint of 16 hexadecimal digits`);
  if (incident !== undefined && parseIncidentAddress(incident) === null)
    return bad(`incident: ${INCIDENT_ID_HINT}`);
  const conditions: Matcher[] = [];
  for (const { name, operator: op, value } of where) {
    // No alert has a misspelt name, so `!=` would select every alert.
    if (name.startsWith('@') && !DERIVED_NAMES.includes(name))
      return bad(
        `where[${conditions.length}]: write a label, or one of ${DERIVED_NAMES.join(', ')}`,
      );
    conditions.push({ name, op, value });
    const fault = op.endsWith('~') ? (regexpFault(value) ?? listFault(conditions)) : null;
    if (fault !== null) return bad(`where[${conditions.length - 1}]: ${fault}`);
  }
  return good(conditions);
}

/** Finds the firing alerts among `members` that belong to `group` and meet the conditions. Null stands for all alerts. */
function narrowedAlerts(
  modules: HttpModules,
  members: readonly string[] | null,
  group: AlertSelection['group'],
  conditions: readonly Matcher[],
): Interruptible<readonly string[]> {
  const onLabels = conditions.filter(({ name }) => !name.startsWith('@'));
  const others = conditions.filter(({ name }) => name.startsWith('@'));
  const words = searchedWords(group?.search ?? '');
  return listedWhere(stateAtTime(modules), fullQuery(onLabels), members, (alert) => {
    if (group !== undefined && !isInGroup(alert, group)) return false;
    const text = words.length === 0 ? '' : searchedTextOf(alert);
    return words.every((word) => text.includes(word)) && others.every((each) => meets(alert, each));
  });
}

function isInGroup(
  alert: AlertAnswer,
  { by, owner, value }: NonNullable<AlertSelection['group']>,
): boolean {
  return groupValuesOf(alert, by).includes(value) && ownerKey(alert) === owner;
}

/** An alert can have several values for one name. `=` and `=~` need one such value, and `!=` and `!~` forbid it. */
function meets(alert: AlertAnswer, { name, op, value }: Matcher): boolean {
  const hasValue = valuesOf(alert, name).some((each) =>
    op.endsWith('~') ? compileRegexp(value).testExact(each) : each === value,
  );
  return hasValue !== op.startsWith('!');
}

/** Asks the history, which alone knows the incident of each alert. Its answer includes all that this node has applied. */
async function alertsOfIncident(
  c: Context<HttpEnv>,
  { clock, history }: HttpModules,
  id: string,
): Promise<readonly string[] | Response> {
  const late = new AbortController();
  const cancel = clock.after(HISTORY_WAIT_MS, () => late.abort());
  const gone = AbortSignal.any([late.signal, c.get('exchange').endSignal()]);
  const answer = await history.ask({ url: `${INCIDENT_ALERTS_PATH}?id=${id}` }, gone);
  const json: unknown = answer.ok && (await new Response(answer.body).json().catch(String));
  cancel();
  if (Array.isArray(json)) return json as readonly string[];
  if (json === null) {
    const message = `the history has no incident ${id}: \`tocsin incidents\` lists the ids`;
    return problem(c, 404, message, { code: 'incident-unknown' });
  }
  const message = `the history has not said which alerts the incident ${id} has: try again, or give alerts or filter`;
  return problem(c, 503, message, { code: 'incident-not-read' });
}

export async function postAlertsPreview(
  c: Context<HttpEnv>,
  modules: HttpModules,
): Promise<Response> {
  const body = readSelecting(selectionSchema, c.get('body'));
  if (!body.ok) return problem(c, 400, body.message);
  const selection = await selectAlerts(c, modules, body.value);
  if (selection instanceof Response) return selection;
  return jsonText(c, alertList(stateAtTime(modules), fullQuery([]), selection.target.alerts));
}
