/**
 * Sends notifications to PagerDuty. A `routing_key` selects the Events API v2, and a `service_key` selects v1.
 *
 * PagerDuty merges all events with the same incident key, so any attempt is safe to repeat.
 */

import { clusterHeaderOf } from '#base/lib/cluster-header.ts';
import { inRunes } from '#base/lib/text/truncate.ts';
import type { Delivery } from '#base/ports/notifier.ts';
import { alertList } from '../alert-list.ts';
import { cutTitle, unlessBlank, wordOf } from '../fitted-fields.ts';
import { goJson, unlessEmpty } from '../go-json.ts';
import {
  httpIntegration,
  classifyByStatus,
  readUrl,
  type HttpAnswer,
  type ResultKind,
} from '../http-integration.ts';
import { readSecret, UnsendableText } from '../http-settings.ts';
import { incidentKey } from '../incident.ts';
import type { NotificationTexts } from '../notification-texts.ts';
import { optionalText } from '../optional-text.ts';
import { alertsInWords } from '../readable-message.ts';
import { renderedTrees } from '../template-tree.ts';
import { inJsonBytes } from '../text-limits.ts';
import { pagerdutySchema } from './schema.ts';

type PagerdutySettings = ReturnType<typeof pagerdutySchema.stored.parse>;

const SUMMARY = inRunes(1_024);

const SEVERITIES = ['critical', 'error', 'warning', 'info'];

/** PagerDuty rejects a larger event. */
const EVENT_BYTES_MAX = 512_000;

const V1_URL = 'https://events.pagerduty.com/generic/2010-04-15/create_event.json';

/**
 * The limits for an event that would be too large: `LIST` for the list of its alerts, `KEPT_DETAILS_BYTES_MAX` for all
 * remaining details, and `FIELD` for each other field.
 */
const LIST = inJsonBytes(200_000);
const KEPT_DETAILS_BYTES_MAX = 100_000;
const FIELD = inJsonBytes(4_096);

/** The same wording as in Alertmanager. */
const DETAILS_REMOVED =
  'Custom details have been removed because the original event exceeds the maximum size of 512KB';

export const pagerduty = httpIntegration({
  schema: pagerdutySchema,
  repeatability: 'freely',
  extractReadable: (at, texts) => {
    const words = alertsInWords(texts);
    return { ...words, title: at('payload.summary', 'description') || words.title };
  },
  url: (settings) =>
    isVersion1(settings)
      ? Promise.resolve(new URL(V1_URL))
      : readUrl('url', settings.url, undefined),
  message: async (delivery, settings, texts) => {
    const version1 = isVersion1(settings);
    const [setting, inline, file] = version1
      ? ['service_key', settings.service_key, settings.service_key_file]
      : ['routing_key', settings.routing_key, settings.routing_key_file];
    const key = texts.exact(await readSecret(setting, inline, file)).trim();
    if (key === '') throw new UnsendableText(`${setting}: is empty`);
    const event = version1 ? eventV1 : eventV2;
    const build = (from: NotificationTexts, details: unknown): Buffer =>
      Buffer.from(goJson(event(delivery, settings, from, key, details)));
    const rendered = renderedTrees({ ...DEFAULT_DETAILS, ...settings.details }, texts.text);
    const details = new Map([...remarkDetails(texts), ...rendered]);
    let body = build(texts, details);
    if (body.length > EVENT_BYTES_MAX) {
      body = build(withShortTexts(texts), fewerDetails(details, texts));
    }
    const headers = { 'content-type': 'application/json', ...clusterHeaderOf(delivery) };
    return { headers, body, secrets: [key] };
  },
  classify: classifyPagerduty,
});

function isVersion1(settings: PagerdutySettings): boolean {
  return (settings.service_key ?? settings.service_key_file ?? '') !== '';
}

function summaryOf({ description }: PagerdutySettings, texts: NotificationTexts): string {
  const text = unlessBlank(texts, 'description', texts.text(description));
  return cutTitle(texts, 'description', text, SUMMARY);
}

function severityOf({ severity }: PagerdutySettings, texts: NotificationTexts): string {
  const word = wordOf(texts, 'severity', texts.text(severity || 'error', 'error'), SEVERITIES);
  if (word === undefined) texts.adjustments.add('invalid severity replaced by error');
  return word ?? 'error';
}

/**
 * Shrinks the details of an event that is too large. Small details, such as a runbook link, are kept, and a list of the
 * alerts replaces the rest.
 */
function fewerDetails(details: ReadonlyMap<string, unknown>, texts: NotificationTexts): unknown {
  texts.adjustments.add('large details replaced by a list of the alerts');
  const share = KEPT_DETAILS_BYTES_MAX / details.size;
  return new Map([
    ...[...details].filter((detail) => Buffer.byteLength(goJson(detail)) <= share),
    ['alerts', alertList(texts, LIST.max, LIST.size).trim()],
    ['error', DETAILS_REMOVED],
  ]);
}

function withShortTexts(texts: NotificationTexts): NotificationTexts {
  const text: NotificationTexts['text'] = (template, instead) =>
    cutTitle(texts, 'long text', texts.text(template, instead), FIELD);
  return { ...texts, text };
}

/** The details that every event has, unless the settings override these keys. */
const DEFAULT_DETAILS = {
  firing: '{{ .Alerts.Firing | toJson }}',
  resolved: '{{ .Alerts.Resolved | toJson }}',
  num_firing: '{{ .Alerts.Firing | len }}',
  num_resolved: '{{ .Alerts.Resolved | len }}',
};

/** Returns the newest note and who has reassigned the alerts, as details. They are not rendered, so a note is never read as YAML. */
function remarkDetails({ data }: NotificationTexts): readonly (readonly [string, unknown])[] {
  const { note, reassignedBy } = data.Tocsin ?? {};
  return [
    ...(note ? [['note', `${note.author}: ${note.text}`] as const] : []),
    ...(reassignedBy ? [['reassigned_by', reassignedBy] as const] : []),
  ];
}

function eventV2(
  { notification }: Delivery,
  settings: PagerdutySettings,
  texts: NotificationTexts,
  key: string,
  details: unknown,
) {
  const { text, data } = texts;
  const optional = optionalText(texts);
  const images = (settings.images ?? []).map((image) => ({
    src: text(image.src ?? '', ''),
    alt: text(image.alt ?? '', ''),
    href: text(image.href ?? '', ''),
  }));
  const links = (settings.links ?? []).map((link) => ({
    href: text(link.href ?? '', ''),
    text: text(link.text ?? '', ''),
  }));
  const added = ackLinks(texts).filter((link) => !links.some(({ href }) => href === link.href));
  return {
    routing_key: key,
    dedup_key: incidentKey(notification),
    event_action: data.Status === 'firing' ? 'trigger' : 'resolve',
    payload: {
      summary: summaryOf(settings, texts),
      source: unlessBlank(
        texts,
        'source',
        text(settings.source ?? settings.client),
        'Alertmanager',
      ),
      severity: severityOf(settings, texts),
      class: optional(settings.class),
      component: optional(settings.component),
      group: optional(settings.group),
      custom_details: details,
    },
    client: optional(settings.client),
    client_url: optional(settings.client_url),
    images: unlessEmpty(images.filter(({ src }) => src !== '')),
    links: unlessEmpty([...links.filter(({ href }) => href !== ''), ...added]),
  };
}

function eventV1(
  { notification }: Delivery,
  settings: PagerdutySettings,
  texts: NotificationTexts,
  key: string,
  details: unknown,
) {
  const { text, data } = texts;
  const isFiring = data.Status === 'firing';
  return {
    service_key: key,
    incident_key: incidentKey(notification),
    event_type: isFiring ? 'trigger' : 'resolve',
    description: summaryOf(settings, texts),
    // Alertmanager sends these two v2 keys in a v1 event too.
    event_action: '',
    payload: null,
    client: isFiring ? unlessEmpty(text(settings.client, '')) : undefined,
    client_url: isFiring ? unlessEmpty(text(settings.client_url, '')) : undefined,
    details,
    contexts: unlessEmpty(ackLinks(texts).map((link) => ({ type: 'link', ...link }))),
  };
}

/**
 * Returns the acknowledgement link as one of the event's links, because an event has no body text that could show it.
 */
function ackLinks({ data }: NotificationTexts): readonly { href: string; text: string }[] {
  const href = data.Tocsin?.ackURL;
  return href === undefined ? [] : [{ href, text: 'Acknowledge in Tocsin' }];
}

/** API v1 responds with 403 when it rate-limits, so that status is retried. */
function classifyPagerduty(answer: HttpAnswer, settings: PagerdutySettings): ResultKind {
  return isVersion1(settings) && answer.status === 403 ? 'retry' : classifyByStatus(answer);
}
