/**
 * Transfers a configuration from the thread that reads it to the main thread, in small parts. Receiving all its objects
 * in one message would block the event loop for up to 400 ms, and encoding them would take as long again.
 *
 * The main thread rebuilds the command with frequent yields. The result equals what the command's encoded bytes decode
 * to. Those bytes are transferred too, so the model is not encoded a second time.
 */

import { deserialize, serialize } from 'node:v8';
import type { ApplyConfig, Config, Route } from '#commands/config/config.ts';
import { encodeConfig, keepEncoded, type EncodedConfig } from '#log/codec.ts';
import type { Interruptible } from '#state/store/interruptible.ts';

/** Deserializing this many items takes about two milliseconds. */
const ITEMS_PER_PART = 256;

/** A list, cut into parts that are serialized separately. */
type Parts = readonly Uint8Array[];

/** A route without its children. The children follow it in the list, and hold its index in `parent`. */
interface ListedRoute {
  readonly route: Route;
  readonly parent: number;
}

export interface ConfigInParts {
  readonly command: Omit<ApplyConfig, 'config'>;
  readonly fields: EncodedConfig['fields'];
  /** The fields that are not lists, such as durations. */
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
    routes: partsOf(flattenRoutes(route, -1, [])),
    lists: others.flatMap(([name, value]) =>
      Array.isArray(value) ? [[name, partsOf(value)] as const] : [],
    ),
  };
}

export function* fromParts(parts: ConfigInParts): Interruptible<ApplyConfig> {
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

/** Flattens the routing tree into `all`. The recursion is safe because the schema limits the depth of the tree. */
function flattenRoutes(route: Route, parent: number, all: ListedRoute[]): readonly ListedRoute[] {
  const index = all.push({ route: { ...route, routes: [] }, parent }) - 1;
  for (const child of route.routes) flattenRoutes(child, index, all);
  return all;
}

function partsOf(items: readonly unknown[]): Parts {
  return Array.from({ length: Math.ceil(items.length / ITEMS_PER_PART) }, (_, i) =>
    serialize(items.slice(i * ITEMS_PER_PART, (i + 1) * ITEMS_PER_PART)),
  );
}

function* itemsOf(parts: Parts): Interruptible<readonly unknown[]> {
  const items: unknown[] = [];
  for (const part of parts) {
    items.push(...(deserialize(part) as readonly unknown[]));
    yield;
  }
  return items;
}
