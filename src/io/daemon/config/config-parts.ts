/**
 * A configuration on its way from the thread that reads it. One message with all its objects would hold the event loop
 * of the node for up to 400 ms, and to encode them would take as long again.
 *
 * Promise: the node gets the command that its bytes decode to, in short steps, and does not encode the model again.
 */

import { deserialize, serialize } from 'node:v8';
import type { ApplyConfig, Config, Route } from '../../../commands/config.ts';
import { encodeConfig, keepEncoded, type EncodedConfig } from '../../../log/codec.ts';
import type { Steps } from '../../../projections/store/steps.ts';

/** About two milliseconds of work. */
const ITEMS_PER_PART = 256;

/** A list, of which each part is serialized. */
type Parts = readonly Uint8Array[];

/** Without its children. They follow it in the list, and name its place there. */
interface ListedRoute {
  readonly route: Route;
  readonly parent: number;
}

export interface ConfigInParts {
  readonly command: Omit<ApplyConfig, 'config'>;
  readonly fields: EncodedConfig['fields'];
  /** The fields that are no lists, such as durations. */
  readonly values: Readonly<Record<string, unknown>>;
  readonly routes: Parts;
  readonly lists: readonly (readonly [name: string, items: Parts])[];
}

export function inParts({ config: given, ...command }: ApplyConfig): ConfigInParts {
  const { config, fields } = encodeConfig(given);
  const { route, ...rest } = config;
  const others = Object.entries<unknown>(rest);
  return {
    command,
    fields,
    values: Object.fromEntries(others.filter(([, value]) => !Array.isArray(value))),
    routes: partsOf(listed(route, -1, [])),
    lists: others.flatMap(([name, value]) =>
      Array.isArray(value) ? [[name, partsOf(value)] as const] : [],
    ),
  };
}

export function* fromParts(parts: ConfigInParts): Steps<ApplyConfig> {
  const { command, fields, values } = parts;
  const routes = (yield* itemsOf(parts.routes)) as readonly ListedRoute[];
  for (const { route, parent } of routes)
    (routes[parent]?.route.routes as Route[] | undefined)?.push(route);
  const lists: Record<string, readonly unknown[]> = {};
  for (const [name, items] of parts.lists) lists[name] = yield* itemsOf(items);
  const { route } = routes[0] as ListedRoute;
  const config = { ...values, route, ...lists } as Config;
  return { ...command, config: keepEncoded({ config, fields }) };
}

/** The schema bounds the depth of the tree. */
function listed(route: Route, parent: number, all: ListedRoute[]): readonly ListedRoute[] {
  const place = all.push({ route: { ...route, routes: [] }, parent }) - 1;
  for (const child of route.routes) listed(child, place, all);
  return all;
}

function partsOf(items: readonly unknown[]): Parts {
  return Array.from({ length: Math.ceil(items.length / ITEMS_PER_PART) }, (_, i) =>
    serialize(items.slice(i * ITEMS_PER_PART, (i + 1) * ITEMS_PER_PART)),
  );
}

function* itemsOf(parts: Parts): Steps<readonly unknown[]> {
  const items: unknown[] = [];
  for (const part of parts) {
    items.push(...(deserialize(part) as readonly unknown[]));
    yield;
  }
  return items;
}
