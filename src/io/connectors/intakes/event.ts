/**
 * Turns a draft of any format into an event that the log can store. It adds Tocsin's labels, and cuts what is too long,
 * so no draft is ever refused for its size.
 */

import { cutText, fewerPairs, valueLengthFor } from '#base/lib/text/cut-labels.ts';
import {
  INTAKE_ID_LABEL,
  INTAKE_ID_MAX,
  INTAKE_LABEL,
  SENDER_RANK_MAX,
  type Intake,
  type IntakeEvent,
} from '#commands/input/intakes.ts';
import {
  fingerprint,
  labelPairs,
  labelsFrom,
  labelsFromList,
  labelValue,
  textLengthOf,
  type Labels,
} from '#commands/labels.ts';
import { LIMITS } from '#commands/limits.ts';
import { ACK_COMMENT_MAX } from '#commands/on-call/acks.ts';
import { rankOfSeverity } from '#fold/alerting/alerts/severity-ranks.ts';
import { firstText, textOf, type Draft, type Fields } from './draft.ts';
import { withoutKey } from './hidden-key.ts';
import { INTAKE_LIMITS } from './limits.ts';
import type { Render } from './mapping.ts';
import { urlWithoutCredentials, withoutUrlCredentials } from './url-credentials.ts';

export interface EventRules {
  /** The key with which the request came, or the empty string. It is removed from every text of the event. */
  readonly key: string;
  /** Whether names may have only ASCII letters, digits and `_`. Other characters then become `_`. */
  readonly classicNames: boolean;
}

/** The draft must have an id. `render` renders the intake's label templates over the data of the draft. */
export function eventOf(
  draft: Draft,
  intake: Intake,
  render: Render,
  rules: EventRules,
): IntakeEvent {
  const { action, note = '', senderAt = 0, user = '' } = draft;
  const id = storableId(draft.id, rules);
  const isTrigger = action === 'trigger';
  const url = addressOf(draft, rules);
  const senderRank = Math.min(
    draft.firingCount ?? rankOfSeverity(draft.senderSeverity ?? ''),
    SENDER_RANK_MAX,
  );
  const event = {
    action,
    id,
    labels: isTrigger ? labelsOf(draft, id, intake, render, rules) : updatedLabels(draft, intake),
    annotations: isTrigger || action === 'update' ? annotationsOf(draft, url, intake, rules) : [],
    url,
    senderAt,
    user: storable(user, LIMITS.actorName, rules),
    ...(note !== '' && { note: storable(note, ACK_COMMENT_MAX, rules) }),
    ...(isTrigger && draft.mayBeFall && { mayBeFall: draft.mayBeFall }),
    ...(draft.isUnrecovered === true && { isUnrecovered: true as const }),
    ...(draft.members && { members: draft.members }),
  };
  return senderRank === 0 ? event : { ...event, senderRank };
}

/** Returns the length of all texts of an event. */
export function lengthOfEvent({ annotations, id, labels, url }: IntakeEvent): number {
  return id.length + url.length + textLengthOf(labels) + textLengthOf(annotations);
}

function withoutSecrets(text: string, { key }: EventRules): string {
  return withoutUrlCredentials(withoutKey(text, key));
}

function storable(text: string, lengthMax: number, rules: EventRules): string {
  return cutText(withoutSecrets(text, rules).toWellFormed(), lengthMax);
}

/** The digits of the hash that replaces the credentials in an id. They are too few to reveal a password. */
const CREDENTIALS_HASH_LENGTH = 4;

/**
 * Returns the id under which an alert is stored. An id that is too long, or that has a URL with credentials, ends in a
 * hash of the whole id. So a trigger and its close get the same id, and two ids stay different.
 */
function storableId(written: string, rules: EventRules): string {
  const whole = wholeId(written, rules);
  const shown = withoutUrlCredentials(whole);
  const hash = shown === whole ? '' : `~${fingerprint([whole]).slice(-CREDENTIALS_HASH_LENGTH)}`;
  return cutText(shown + hash, INTAKE_ID_MAX);
}

/** Returns the id under which an alert was stored before reducer version 12. Such an id keeps the credentials of a URL. */
export function formerStorableId(written: string, rules: EventRules): string {
  return cutText(wholeId(written, rules), INTAKE_ID_MAX);
}

function wholeId(written: string, { key }: EventRules): string {
  return withoutKey(written, key).toWellFormed();
}

function storableName(written: string, rules: EventRules): string {
  const name = storable(written, INTAKE_LIMITS.name, rules);
  return rules.classicNames ? name.replace(/^\d|\W/g, '_') : name;
}

function addressOf({ urls = [] }: Draft, rules: EventRules): string {
  const url = urls.find(
    (text) => text.length <= INTAKE_LIMITS.url && /^https?:\/\//i.test(text) && URL.canParse(text),
  );
  if (url === undefined) return '';
  // A line break or a quotation mark could end the address in a message, and begin a text of the sender's choice.
  const shown = storable(urlWithoutCredentials(url), INTAKE_LIMITS.url, rules);
  const escaped = shown.replace(/[\s\p{Cc}"<>]/gu, (character) => encodeURIComponent(character));
  return escaped.length <= INTAKE_LIMITS.url ? escaped : '';
}

/** Returns the labels of an update, without the labels that the intake sets itself. */
function updatedLabels({ labels = [] }: Draft, intake: Intake): Labels {
  return labelsFrom(labels.filter(([name]) => labelValue(intake.labels, name) === ''));
}

function labelsOf(
  draft: Draft,
  id: string,
  intake: Intake,
  render: Render,
  rules: EventRules,
): Labels {
  const labels = new Map<string, string>();
  for (const [name, value] of draft.labels ?? []) {
    if (name !== '' && value !== '')
      labels.set(storableName(name, rules), storable(value, LIMITS.matchedText, rules));
  }
  for (const [name, template] of labelPairs(intake.labels)) {
    const value = render(`labels.${name}`, template).trim();
    if (value !== '') labels.set(name, storable(value, LIMITS.matchedText, rules));
  }
  if (!labels.has('alertname')) labels.set('alertname', intake.name);
  if (!labels.has('severity')) {
    const severity = firstText(draft.severity, intake.severity);
    labels.set('severity', storable(severity, LIMITS.matchedText, rules));
  }
  labels.set(INTAKE_LABEL, intake.name);
  labels.set(
    INTAKE_ID_LABEL,
    draft.incident === undefined ? id : storableId(draft.incident, rules),
  );
  return fitted(labels, [INTAKE_LABEL, INTAKE_ID_LABEL]);
}

function annotationsOf(draft: Draft, url: string, intake: Intake, rules: EventRules): Labels {
  const annotations = new Map<string, string>();
  const set = (name: string, text = ''): void => {
    const lengthMax = name === 'summary' ? INTAKE_LIMITS.summary : INTAKE_LIMITS.annotation;
    if (text.trim() !== '') annotations.set(name, storable(text, lengthMax, rules));
  };
  set('summary', draft.summary);
  set('description', draft.description);
  set('source', draft.source);
  set('url', url);
  const { details = {} } = draft;
  for (const written of Object.keys(details).slice(0, INTAKE_LIMITS.details)) {
    const name = storableName(written, rules);
    const text = textOf(details[written]);
    if (name === '' || text === annotations.get(name)) continue;
    // A detail never replaces a field of the event, and `url` is never anything but an HTTP or HTTPS address.
    const isTaken = annotations.has(name) || name === 'url';
    set(isTaken ? storableName(`detail_${name}`, rules) : name, text);
  }
  if (draft.action === 'trigger' && !annotations.has('summary')) {
    const description = annotations.get('description');
    const dataText = description ?? textOf(draft.data);
    const text = description ?? likelySummary(draft.data);
    const fallback = `Event without a summary from ${intake.name} ${dataText}`;
    set('summary', firstLine(withoutSecrets(text === '' ? fallback : text, rules)));
    set('description', dataText);
  }
  return fitted(annotations, ['summary', 'url']);
}

/** The names under which tools commonly send a text for people, with the most likely name first. */
const TEXT_FIELDS = ['summary', 'title', 'subject', 'message', 'msg', 'text', 'description'];

function likelySummary(data: Fields): string {
  return firstText(...TEXT_FIELDS.map((name) => data[name]).filter((v) => typeof v === 'string'));
}

/** The length of a summary that Tocsin takes from a longer text. It fits into a text message. */
const DERIVED_SUMMARY_MAX = 140;

function firstLine(text: string): string {
  const [line = ''] = text.trim().split(/[\r\n]/, 1);
  return line.length <= DERIVED_SUMMARY_MAX ? line : `${line.slice(0, DERIVED_SUMMARY_MAX - 1)}…`;
}

/** Returns the pairs as a sorted list within the limits. The pairs named in `kept` are never dropped or cut. */
function fitted(pairs: ReadonlyMap<string, string>, kept: readonly string[]): Labels {
  const { pairsText } = INTAKE_LIMITS;
  const all = pairs.size <= LIMITS.labelsPerAlert ? labelsFrom(pairs) : null;
  if (all !== null && textLengthOf(all) <= pairsText) return all;
  const whole: string[] = [];
  const others: string[] = [];
  for (const [name, value] of pairs) (kept.includes(name) ? whole : others).push(name, value);
  const countMax = LIMITS.labelsPerAlert - whole.length / 2;
  const fewer = others.length / 2 > countMax ? fewerPairs(others, countMax) : others;
  const valueMax = Math.max(CUT_VALUE_MIN, valueLengthFor(fewer, pairsText - textLengthOf(whole)));
  const cut = fewer.map((part, i) => (i % 2 === 0 ? part : cutText(part, valueMax)));
  return labelsFromList([...cut, ...whole]);
}

/** A value is never cut below this length, which leaves room for the mark of the cut. */
const CUT_VALUE_MIN = 64;
