/**
 * Reads the sections `receivers` and `people`, with their integrations. In the model, a person is a receiver with
 * `isPerson`.
 *
 * Every key of every integration type is validated, as in Alertmanager 0.34.
 */

import { posix } from 'node:path';
import { z } from 'zod';
import { isPrivateUrl } from '#base/lib/net/private-hosts.ts';
import { asObject, fields, flag, list, maybe, name } from '#base/schema/fields.ts';
import { withFilesIn } from '#base/schema/http-config.ts';
import { jsonSchemaOf, writtenAs } from '#base/schema/json-schema.ts';
import { withProvider, withStoredNumbers } from '#base/schema/providers.ts';
import {
  isFields,
  Scalar,
  scalarText,
  type Fields,
  type Path,
  type Value,
} from '#base/schema/tree.ts';
import { RECEIVERS_MAX, type Integration, type Receiver } from '#commands/config/config.ts';
import { NOTIFIED_KINDS } from '#commands/config/definitions.ts';
import { labelsFrom } from '#commands/labels.ts';
import { LIMITS } from '#commands/limits.ts';
import type { IntegrationSchema } from '#connectors/notify/integration.ts';
import { INTEGRATIONS } from '#connectors/notify/registry.ts';
import {
  quietIntegrations,
  sendsMessages,
  takesNotices,
} from '#fold/alerting/notifications/notices.ts';
import { serves } from '#fold/alerting/on-call/urgency.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { jsonOf } from '../files/json.ts';
import { labelFields, type LabelFields } from '../label-fields.ts';
import type { Reader } from '../reader.ts';
import { warnOfIntegration } from '../warnings/integrations.ts';
import { warnOfReceivers } from '../warnings/receivers.ts';
import {
  refuseFallbackCycles,
  warnOfEmptyFallbacks,
  withDeliveryKeys,
  type DeliveryContext,
} from './delivery-keys.ts';
import type { GlobalConfig } from './global.ts';
import { IDENTITY_FIELDS, readIdentities, refuseSharedIdentities } from './identities.ts';
import type { Names } from './names.ts';
import { period, deliveryFields, shiftNoticeField, urgencyField } from './on-call-fields.ts';
import { unclearServerProblem } from './unclear-server.ts';

const SUFFIX = '_configs';

/** The types of integrations: `webhook`, `email` and the others. */
export const INTEGRATION_TYPES: ReadonlySet<string> = new Set(
  INTEGRATIONS.map(({ schema }) => schema.type),
);

/**
 * The schemas of all integration types. They are sorted by type, which is also the order of a receiver's integrations
 * in the log.
 */
const SCHEMAS = INTEGRATIONS.map(({ schema }) => schema).toSorted((a, b) =>
  compareStrings(a.type, b.type),
);

/** The types of integrations that have the key `interactive`. */
export const ANSWERING_TYPES: readonly string[] = ['pushover', 'slack', 'telegram', 'twilio'];

/** The keys of a receiver that Alertmanager does not have. */
export const DELIVERY_KEYS: readonly string[] = Object.keys(deliveryFields(labelFields(false)));

const KNOWN_KEYS = [
  'name',
  'labels',
  ...SCHEMAS.map(({ type }) => type + SUFFIX),
  ...DELIVERY_KEYS,
];

const PERSON_FIELDS = { ...IDENTITY_FIELDS, shift_notice: shiftNoticeField, bundle: maybe(flag) };
const PERSON_KEYS = KNOWN_KEYS.toSpliced(2, 0, ...Object.keys(PERSON_FIELDS));

const nameField = name(LIMITS.name);
const afterField = maybe(period);
const sendAcknowledgedField = maybe(flag);

/**
 * Returns the schema of a whole receiver or person. `readReceivers` does not use it, and reads key by key to report the
 * problems of all integrations.
 */
export function receiverFields(labels: LabelFields, section: 'receivers' | 'people') {
  const integrations = SCHEMAS.map(({ type, item }) => {
    const each = withKeys(item, sharedKeysOf(type, section === 'people'));
    return [type + SUFFIX, maybe(list(each))] as const;
  });
  return fields({
    name: nameField,
    labels: maybe(labels.labels),
    ...(section === 'people' && PERSON_FIELDS),
    ...Object.fromEntries(integrations),
    ...deliveryFields(labels),
  });
}

/** Returns the keys of an integration that `readItem` reads itself, because they are no settings of the service. */
function sharedKeysOf(type: string, isPerson: boolean): Readonly<Record<string, z.ZodType>> {
  return {
    ...(sendsMessages(type) && { send_acknowledged: sendAcknowledgedField }),
    ...(isPerson && { after: afterField, urgency: urgencyField }),
  };
}

function withKeys(item: z.ZodType, keys: Readonly<Record<string, z.ZodType>>): z.ZodType {
  return writtenAs(z.unknown(), () => {
    const form = jsonSchemaOf(item);
    const added = Object.entries(keys).map(([key, each]) => [key, jsonSchemaOf(each)] as const);
    return { ...form, properties: { ...form.properties, ...Object.fromEntries(added) } };
  });
}

interface Context extends DeliveryContext {
  /** Whether Twilio can reach the external URL, to which it posts a key that is pressed in a call. */
  readonly isUrlPublic: boolean;
  readonly global: Pick<GlobalConfig, 'settings'>;
  readonly isPerson: boolean;
}

/** Returns the receivers, followed by the people. `externalUrl` is null if the cluster has none. */
export function readReceivers(
  reader: Reader,
  global: Context['global'],
  names: Names,
  externalUrl: string | null = null,
): readonly Receiver[] {
  const schemas = deliveryFields(reader.labels);
  const isUrlPublic = externalUrl !== null && !isPrivateUrl(externalUrl);
  const placed = new Map<Receiver, Path>();
  for (const section of ['receivers', 'people']) {
    const context = { reader, global, names, schemas, isUrlPublic, isPerson: section === 'people' };
    for (const [value, path] of reader.presentItems(reader.sections[section], [section])) {
      if (isFields(value)) placed.set(readReceiver(value, path, context), path);
      else reader.problem(path, 'must be a map with a name');
      if (placed.size !== RECEIVERS_MAX + 1) continue;
      reader.problem(path, `there are over ${RECEIVERS_MAX} receivers and people`);
    }
  }
  names.requireUnique(NOTIFIED_KINDS);
  refuseSharedIdentities(reader, placed);
  refuseFallbackCycles(reader, placed);
  warnOfEmptyFallbacks(reader, placed);
  if (reader.problems.length === 0) warnOfReceivers(reader, placed);
  return [...placed.keys()];
}

function readShiftNotice(
  reader: Reader,
  value: Fields,
  path: Path,
  integrations: Receiver['integrations'],
): Pick<Receiver, 'shiftNoticeMs'> {
  const at = [...path, 'shift_notice'];
  const shiftNoticeMs = reader.read(shiftNoticeField, value['shift_notice'], at);
  if (shiftNoticeMs === undefined) return {};
  if (integrations.length > 0 && quietIntegrations(integrations).length === 0) {
    const message =
      'this person gets no shift notices, because a notice is never a call or an incident';
    const fix = 'add a channel that sends messages, and that has no';
    reader.warning(at, message, { hint: `${fix} after`, inForm: { hint: `${fix} delay` } });
  }
  return { shiftNoticeMs };
}

function readReceiver(value: Fields, path: Path, context: Context): Receiver {
  const { isPerson, reader } = context;
  const known = isPerson ? PERSON_KEYS : KNOWN_KEYS;
  for (const key of Object.keys(value)) {
    if (known.includes(key)) continue;
    if (key === 'after' || key === 'urgency') refusePersonKey(reader, path, key);
    else reader.unknownKey(path, key, known);
  }
  const receiverName = reader.read(nameField, value['name'], [...path, 'name']) ?? '';
  const items = SCHEMAS.flatMap((schema) => {
    const key = schema.type + SUFFIX;
    return reader
      .items(value[key], [...path, key])
      .map(([item, at], position): Item => ({ schema, position, value: item, path: at }));
  });
  const immediate = items.filter((item) => keyOf(item, 'after') === null);
  const needsChannel = (which: string, hint: string): void =>
    reader.problem(path, `the person "${receiverName}" needs a channel ${which}`, {
      hint,
      inForm: { code: 'needs-channel', message: `a person needs a channel ${which}` },
    });
  if (isPerson && items.length === 0) {
    context.names.withoutChannels.add(receiverName);
  } else if (isPerson && immediate.length === 0) {
    const hint = 'remove "after" from one channel, or add a channel without it';
    needsChannel('that notifies at once', hint);
  } else if (isPerson && immediate.every((item) => scalarText(keyOf(item, 'urgency')) === 'low')) {
    const hint = 'remove "urgency: low" from a channel that has no "after", or add a channel';
    needsChannel('that takes urgent pages at once', hint);
  }
  const integrations = items.flatMap((item) => readItem(item, context) ?? []);
  const bundle = isPerson
    ? reader.read(PERSON_FIELDS.bundle, value['bundle'], [...path, 'bundle'])
    : true;
  const person = isPerson && {
    isPerson,
    ...readIdentities(reader, value, path),
    ...readShiftNotice(reader, value, path, integrations),
    ...(bundle === false && { sendsSingly: true }),
  };
  const receiver = { name: receiverName, integrations, ...person };
  const labels = readLabels(reader, value, path, receiverName);
  return withDeliveryKeys({ ...receiver, ...labels }, value, path, context);
}

/** Reads the labels of a receiver, without the label `name`, which is always the name of the receiver. */
function readLabels(
  reader: Reader,
  value: Fields,
  path: Path,
  receiverName: string,
): Pick<Receiver, 'labels'> {
  const at = [...path, 'labels'];
  if ((value['labels'] ?? null) === null) return {};
  const pairs = reader.read(reader.labels.labels, value['labels'], at) ?? [];
  if (pairs.some(([key, text]) => key === 'name' && text !== receiverName)) {
    const message = `is ignored, because the label name is always "${receiverName}"`;
    reader.warning([...at, 'name'], message, 'remove it');
  }
  const labels = labelsFrom(pairs.filter(([key]) => key !== 'name'));
  return labels.length === 0 ? {} : { labels };
}

/** One unparsed integration, which is an item of a list `<type>_configs`. */
interface Item {
  readonly schema: IntegrationSchema<unknown>;
  readonly position: number;
  readonly value: Value;
  readonly path: Path;
}

function keyOf({ value }: Item, key: string): Value {
  return isFields(value) ? (value[key] ?? null) : null;
}

/** The keys that only an integration of a person can have, each with the fix for writing it elsewhere. */
const PERSON_ONLY = {
  after: 'to notify a receiver later, name it in a later step of a policy',
  urgency:
    'write urgency: low on a policy in escalations, or move the key into a channel in people',
} as const;

function refusePersonKey(reader: Reader, path: Path, key: keyof typeof PERSON_ONLY): void {
  reader.problem([...path, key], `only a channel of a person can have ${key}`, PERSON_ONLY[key]);
}

function readItem(item: Item, context: Context): Integration | undefined {
  const { isPerson, reader } = context;
  const { path, position, schema, value } = item;
  const readOfPerson = <T>(key: keyof typeof PERSON_ONLY, field: z.ZodType<T>): T | undefined => {
    if (isPerson) return reader.read(field, keyOf(item, key), [...path, key]);
    if (isFields(value) && key in value) refusePersonKey(reader, path, key);
    return undefined;
  };
  const afterMs = readOfPerson('after', afterField);
  const urgency = readOfPerson('urgency', urgencyField);
  const isOwn = ([key]: readonly [string, Value]) =>
    !Object.hasOwn(PERSON_ONLY, key) && key !== 'send_acknowledged';
  const own = isFields(value) ? asObject(Object.entries(value).filter(isOwn)) : value;
  const read = readIntegration({ ...item, value: own }, context);
  if (read === undefined) return undefined;
  const { sendResolved = schema.sendResolved, settings } = read;
  if (settings.length > LIMITS.labelValue) {
    reader.problem(path, `its settings take over ${LIMITS.labelValue} characters`);
  }
  const { type } = schema;
  const stored = {
    type,
    position,
    sendResolved,
    settings,
    ...(afterMs !== undefined && { afterMs }),
    ...(urgency !== undefined && { urgency }),
  };
  if (urgency === 'low' && !serves(stored, { urgency })) {
    const why =
      'no policy uses this channel, because low urgency places no call and uses no channel with';
    reader.warning([...path, 'urgency'], `${why} after`, {
      hint: 'remove urgency: low',
      inForm: { message: `${why} a delay`, hint: 'remove it', remedy: {} },
    });
  }
  return wantsAcknowledgements(reader, item, stored)
    ? { ...stored, sendAcknowledged: true }
    : stored;
}

/** Reads `send_acknowledged`, and refuses it for an integration that sends no plain messages. */
function wantsAcknowledgements(
  reader: Reader,
  { path, value }: Item,
  stored: Integration,
): boolean {
  const at = [...path, 'send_acknowledged'];
  const given = isFields(value) ? value['send_acknowledged'] : undefined;
  if (reader.read(sendAcknowledgedField, given, at) !== true) return false;
  if (takesNotices(stored)) return true;
  const message = sendsMessages(stored.type)
    ? 'a call cannot have send_acknowledged, because it would wake somebody for no page'
    : `${stored.type} cannot have send_acknowledged, because it would take the message for a firing alert`;
  reader.problem(
    at,
    message,
    'move the key to a channel that sends messages, such as a chat or an SMS',
  );
  return false;
}

interface StoredIntegration {
  readonly sendResolved: boolean | undefined;
  readonly settings: string;
}

/**
 * Returns a person's channel with `interactive: true` if answers can arrive through it. Returns the channel unchanged if
 * they cannot, or if the channel already has that key.
 */
function withAnswers(schema: Item['schema'], channel: Value, context: Context): Value {
  if (!ANSWERING_TYPES.includes(schema.type)) return channel;
  if (!isFields(channel) || (channel['interactive'] ?? null) !== null) return channel;
  if (scalarText(channel['type']) === 'call' && !context.isUrlPublic) return channel;
  const answering = asObject([
    ...Object.entries(channel),
    ['interactive', new Scalar('true', true)],
  ]);
  // The schema refuses `interactive: true` if the other settings allow no answer, as with a Slack webhook.
  const settings = schema.item.safeParse(answering).data?.settings(context.global.settings);
  return settings?.ok === true ? answering : channel;
}

function readIntegration(
  { path, schema, value: written }: Item,
  context: Context,
): StoredIntegration | undefined {
  const { global, isPerson, reader } = context;
  const given = withStoredNumbers(schema.type, withProvider(schema.type, written, global.settings));
  const value = isPerson ? withAnswers(schema, given, context) : given;
  const read = reader.read(
    schema.item,
    value,
    path,
    Object.keys(sharedKeysOf(schema.type, isPerson)),
  );
  if (read === undefined) return undefined;
  const settings = read.settings(global.settings);
  if (!settings.ok) {
    reader.problem(path, settings.message, settings);
    return undefined;
  }
  const unclear = unclearServerProblem(schema.type, written, global.settings);
  // An earlier release accepted such a channel, and a what-if must still read that release's files from the log.
  if (unclear !== null && !reader.isRecorded) reader.problem(path, unclear.message, unclear);
  const warning = schema.warning?.(settings.value);
  if (warning) reader.warning(path, warning.message, warning);
  warnOfIntegration(reader, schema.type, value, path);
  const located = withFilesIn(posix.dirname(reader.file), settings.value);
  return { sendResolved: read.sendResolved, settings: jsonOf(located) };
}
