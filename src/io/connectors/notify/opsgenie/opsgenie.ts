/**
 * Sends notifications to Opsgenie's alert API. Jira Service Management has the same API under another `api_url`.
 *
 * Each alert has the group's incident key as its alias. Opsgenie merges alerts with the same alias, so any attempt is
 * safe to repeat.
 */

import { clusterHeaderOf } from '#base/lib/cluster-header.ts';
import { valueLengthFor } from '#base/lib/text/cut-labels.ts';
import { inRunes, inUnits } from '#base/lib/text/truncate.ts';
import type { Delivery } from '#base/ports/notifier.ts';
import { cutTitle, unlessBlank, wordOf } from '../fitted-fields.ts';
import { goMap, unlessEmpty } from '../go-json.ts';
import {
  classifyByStatus,
  httpIntegration,
  jsonMessage,
  readUrl,
  type HttpMessage,
} from '../http-integration.ts';
import { readSecret } from '../http-settings.ts';
import { incidentKey } from '../incident.ts';
import type { NotificationTexts } from '../notification-texts.ts';
import { optionalText } from '../optional-text.ts';
import { readableFrom } from '../readable-message.ts';
import { cutMessage, cutText } from '../text-limits.ts';
import { opsgenieSchema } from './schema.ts';

type OpsgenieSettings = ReturnType<typeof opsgenieSchema.stored.parse>;

/**
 * The field limits of the alert API. They must be enforced here, because Opsgenie responds with 202 before it has
 * checked them all.
 */
const LIMITS = {
  message: inRunes(130),
  description: inUnits(15_000),
  source: inUnits(100),
  note: inUnits(25_000),
  entity: inUnits(512),
  /** The limit for one tag or one action. */
  item: inUnits(50),
};
const COUNTS_MAX = { responders: 50, tags: 20, actions: 10 };

/**
 * The limit on the total characters of the names and values in `details`. A value is not truncated below {@link
 * DETAIL_MIN}; instead, details are dropped.
 */
const DETAILS_MAX = 8_000;
const DETAIL_MIN = 100;

const PRIORITIES = ['P1', 'P2', 'P3', 'P4', 'P5'];
const RESPONDER_TYPES = ['team', 'user', 'escalation', 'schedule'];

export const opsgenie = httpIntegration({
  schema: opsgenieSchema,
  repeatability: 'freely',
  extractReadable: readableFrom('message', 'description'),
  url: (settings) => readUrl('api_url', settings.api_url, undefined),
  message: async (delivery, settings, texts) => {
    const { exact, data } = texts;
    const key = exact(await readSecret('api_key', settings.api_key, settings.api_key_file));
    const home = await readUrl('api_url', settings.api_url, undefined);
    const request = (method: 'POST' | 'PUT', path: string, body: object): HttpMessage => ({
      url: alertUrl(home, path),
      method,
      ...jsonMessage(body, { authorization: `GenieKey ${key}`, ...clusterHeaderOf(delivery) }),
      secrets: [key],
    });
    const alias = incidentKey(delivery.notification);
    const byAlias = (what: string): string => `/${alias}/${what}?identifierType=alias`;
    if (data.Status === 'resolved') {
      // A request to close has no message, so its note says that the alerts have not recovered.
      const note = data.Tocsin?.ended && texts.text('{{ .Summary.Subject }}');
      return request('POST', byAlias('close'), { source: sourceOf(settings, texts), note });
    }
    const alert = alertBody(delivery, settings, texts);
    if (!settings.update_alerts) return request('POST', '', alert);
    // Creating an alert does not change an open alert with the same alias, so its message and description are updated
    // separately.
    const { message, description } = alert;
    return [
      request('POST', '', alert),
      request('PUT', byAlias('message'), { message }),
      request('PUT', byAlias('description'), { description }),
    ];
  },
  classify: classifyByStatus,
});

function alertUrl(home: URL, path: string): URL {
  const url = new URL(home);
  const [route = '', query = ''] = path.split('?');
  url.pathname = `${home.pathname.replace(/\/?$/, '/')}v2/alerts${route}`;
  url.search = query;
  return url;
}

function alertBody(
  { notification }: Delivery,
  settings: OpsgenieSettings,
  texts: NotificationTexts,
) {
  const { text } = texts;
  const message = unlessBlank(texts, 'message', text(settings.message));
  const description = text(settings.description, '');
  const short = (field: 'entity' | 'note'): string | undefined =>
    unlessEmpty(cutText(texts, field, text(settings[field] ?? '', ''), LIMITS[field]));
  const listed = (field: 'actions' | 'tags'): readonly string[] | undefined => {
    const items = text(settings[field] ?? '', '').split(',');
    const kept = firstOf(
      texts,
      field,
      items.filter((item) => item !== ''),
    );
    return kept?.map((item) => cutText(texts, field, item, LIMITS.item));
  };
  const named = (settings.responders ?? []).flatMap((each) => responders(each, texts));
  return {
    alias: incidentKey(notification),
    message: cutTitle(texts, 'message', message, LIMITS.message),
    description: unlessEmpty(cutMessage(texts, 'description', description, LIMITS.description)),
    details: goMap(detailsOf(settings, texts)),
    source: sourceOf(settings, texts),
    responders: firstOf(texts, 'responders', named),
    tags: listed('tags'),
    note: short('note'),
    priority: priorityOf(settings, texts),
    entity: short('entity'),
    actions: listed('actions'),
  };
}

function sourceOf({ source }: OpsgenieSettings, texts: NotificationTexts): string {
  return cutText(texts, 'source', texts.text(source), LIMITS.source);
}

/** Returns the priority, or undefined if it is empty or invalid. Opsgenie then uses P3. */
function priorityOf({ priority }: OpsgenieSettings, texts: NotificationTexts): string | undefined {
  const wanted = texts.text(priority ?? '', '');
  const word = wordOf(texts, 'priority', wanted, PRIORITIES);
  if (word === undefined && wanted !== '') texts.adjustments.add('invalid priority left out');
  return word;
}

/**
 * Returns the group's common labels plus the configured `details`, within Opsgenie's limit. Labels other than
 * `alertname` are dropped first.
 */
function detailsOf(
  { details = {} }: OpsgenieSettings,
  texts: NotificationTexts,
): Readonly<Record<string, string>> {
  const { CommonLabels: labels } = texts.data;
  const own = Object.entries(details).map(([name, each]) => [name, texts.text(each, '')] as const);
  const rank = ([name]: readonly [string, string]): number =>
    name === 'alertname' ? 0 : Object.hasOwn(details, name) ? 1 : 2;
  const all = [...new Map([...Object.entries(labels), ...own])].sort((a, b) => rank(a) - rank(b));
  let length = 0;
  const kept = all.filter(
    ([name, value]) => (length += name.length + Math.min(value.length, DETAIL_MIN)) <= DETAILS_MAX,
  );
  if (kept.length < all.length) texts.adjustments.add('details cut');
  const limit = inUnits(valueLengthFor(kept.flat(), DETAILS_MAX));
  return Object.fromEntries(
    kept.map(([name, value]) => [name, cutText(texts, 'details', value, limit)]),
  );
}

function firstOf<Item>(
  { adjustments }: NotificationTexts,
  field: keyof typeof COUNTS_MAX,
  items: readonly Item[],
): readonly Item[] | undefined {
  const max = COUNTS_MAX[field];
  if (items.length > max) adjustments.add(`${field} beyond the first ${max} left out`);
  return unlessEmpty(items.slice(0, max));
}

interface Responder {
  readonly id?: string | undefined;
  readonly name?: string | undefined;
  readonly username?: string | undefined;
  readonly type?: string | undefined;
}

/**
 * Renders one configured responder. With the type `teams`, its name is a comma-separated list, and the result has one
 * responder for each team.
 */
function responders(
  responder: NonNullable<OpsgenieSettings['responders']>[number],
  texts: NotificationTexts,
): readonly Responder[] {
  const optional = optionalText(texts);
  const [id, name, username] = [responder.id, responder.name, responder.username].map(optional);
  if (id === undefined && name === undefined && username === undefined) return [];
  const wanted = texts.text(responder.type ?? '', '').trim();
  if (wanted.toLowerCase() === 'teams') {
    const teams = (name ?? '').split(',').filter((team) => team.trim() !== '');
    return teams.map((team) => ({ name: team, type: 'team' }));
  }
  if (RESPONDER_TYPES.includes(wanted.toLowerCase())) return [{ id, name, username, type: wanted }];
  const type = username === undefined ? 'team' : 'user';
  texts.adjustments.add(`invalid type of a responder replaced by ${type}`);
  return [{ id, name, username, type }];
}
