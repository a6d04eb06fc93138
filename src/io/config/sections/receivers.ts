/**
 * `receivers`: the names of receivers and their integrations.
 *
 * Promise: every key of every type is checked, as Alertmanager 0.34 does.
 */

import { posix } from 'node:path';
import type { Integration, Receiver } from '../../../commands/config.ts';
import { LIMITS } from '../../../commands/limits.ts';
import type { IntegrationSchema } from '../../notify/integration.ts';
import { INTEGRATIONS } from '../../notify/registry.ts';
import { fields, list, maybe, name } from '../../schema/fields.ts';
import { isFields, type Fields, type Path, type Value } from '../../schema/tree.ts';
import type { GlobalConfig } from './global.ts';
import { withFilesIn } from '../../schema/http-config.ts';
import { jsonOf } from '../files/json.ts';
import type { LabelFields } from '../label-fields.ts';
import type { Reader } from '../reader.ts';

const SUFFIX = '_configs';

/** The types of integrations: `webhook`, `email` and the others. */
export const INTEGRATION_TYPES: ReadonlySet<string> = new Set(
  INTEGRATIONS.map(({ schema }) => schema.type),
);

/** In alphabetical order, which is the order of a receiver's integrations in the log. */
const SCHEMAS = INTEGRATIONS.map(({ schema }) => schema).toSorted((a, b) =>
  a.type < b.type ? -1 : 1,
);
const KNOWN_KEYS = ['name', 'labels', ...SCHEMAS.map(({ type }) => type + SUFFIX)];

/** A whole receiver. `readReceivers` reads it key by key, to report the problems of all integrations. */
export function receiverFields({ labels }: LabelFields) {
  const integrations = SCHEMAS.map(({ type, item }) => [type + SUFFIX, maybe(list(item))] as const);
  return fields({
    name: name(LIMITS.name),
    labels: maybe(labels),
    ...Object.fromEntries(integrations),
  });
}

export function readReceivers(reader: Reader, global: GlobalConfig): readonly Receiver[] {
  const receivers: Receiver[] = [];
  const placeByName = new Map<string, Path>();
  for (const [value, path] of reader.presentItems(reader.sections['receivers'], ['receivers'])) {
    if (!isFields(value)) {
      reader.problem(path, 'must be a map with a name');
      continue;
    }
    const receiver = readReceiver(reader, value, path, global);
    const other = placeByName.get(receiver.name);
    if (other !== undefined) {
      const message = `a receiver "${receiver.name}" is already on line ${reader.placeOf(other).line}`;
      reader.problem([...path, 'name'], message, 'names are unique: merge the two or rename one');
    } else if (receiver.name !== '') {
      placeByName.set(receiver.name, [...path, 'name']);
    }
    receivers.push(receiver);
  }
  return receivers;
}

function readReceiver(reader: Reader, value: Fields, path: Path, global: GlobalConfig): Receiver {
  for (const key of Object.keys(value)) {
    if (!KNOWN_KEYS.includes(key)) reader.unknownKey(path, key, KNOWN_KEYS);
  }
  const receiverName = reader.read(name(LIMITS.name), value['name'], [...path, 'name']) ?? '';
  if (value['labels'] !== undefined && value['labels'] !== null) {
    reader.read(reader.labels.labels, value['labels'], [...path, 'labels']);
    reader.warning([...path, 'labels'], 'labels of receivers are not used by this build');
  }
  const integrations = SCHEMAS.flatMap((schema) => {
    const key = schema.type + SUFFIX;
    return readIntegrations(reader, schema, value[key], [...path, key], global);
  });
  return { name: receiverName, integrations };
}

function readIntegrations(
  reader: Reader,
  schema: IntegrationSchema<unknown>,
  value: Value | undefined,
  path: Path,
  global: GlobalConfig,
): Integration[] {
  return reader.items(value, path).flatMap(([item, at], position) => {
    const read = readIntegration(reader, schema, item, at, global);
    if (read === undefined) return [];
    if (read.settings.length > LIMITS.labelValue) {
      reader.problem(at, `its settings take over ${LIMITS.labelValue} characters`);
    }
    const sendResolved = read.sendResolved ?? schema.sendResolved;
    return [{ type: schema.type, position, sendResolved, settings: read.settings }];
  });
}

interface StoredIntegration {
  readonly sendResolved: boolean | undefined;
  readonly settings: string;
}

function readIntegration(
  reader: Reader,
  schema: IntegrationSchema<unknown>,
  value: Value,
  path: Path,
  { settings: global }: GlobalConfig,
): StoredIntegration | undefined {
  const read = reader.read(schema.item, value, path);
  if (read === undefined) return undefined;
  const settings = read.settings(global);
  if (!settings.ok) {
    reader.problem(path, settings.message, settings.hint);
    return undefined;
  }
  const ending = schema.ending?.(settings.value) ?? null;
  if (ending !== null) reader.warning(path, ending.message, ending.hint);
  const located = withFilesIn(posix.dirname(reader.file), settings.value);
  return { sendResolved: read.sendResolved, settings: jsonOf(located) };
}
