/** Knows which fields of a parsed configuration can hold secrets. The journal and the snapshot tools mask these fields. */

import type { ListWithSecrets } from '#commands/config/kinds.ts';
import { keysOfItem } from '#config/secret-keys.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Defined, MergedConfig } from '#state/tables/config.ts';

export interface ConfigMasks {
  /** Masks a whole value. The hash of a key is masked too, because a weak key could be guessed from its hash. */
  readonly secret: (text: string) => string;
  readonly url: (url: string) => string;
  /** Masks the JSON settings of an integration or a monitor. `keys` lead to these settings in the file. */
  readonly settings: (item: { readonly settings: string }, keys: readonly string[]) => string;
}

/** `cache` holds the masked form of each list and item, so that an unchanged list or item is masked only once. */
export function* maskedConfig(
  config: MergedConfig,
  { secret, settings, url }: ConfigMasks,
  cache = new WeakMap<object, object>(),
): Interruptible<MergedConfig> {
  const { defined, heartbeats, hostedGraphite, intakes, monitors, receivers } = config;
  const { graphiteUrl, prefix } = hostedGraphite ?? {};
  const withoutKey = ({ keyHash }: { keyHash: string }) => ({
    keyHash: keyHash && secret(keyHash),
  });
  // A new kind with secrets does not compile until its list is masked here.
  const lists: { readonly [List in ListWithSecrets]: MergedConfig[List] } = {
    receivers: yield* maskedList(receivers, cache, ({ integrations }) => ({
      integrations: integrations.map((each) => ({
        ...each,
        settings: settings(each, ['receivers', `${each.type}_configs`]),
      })),
    })),
    monitors: yield* maskedList(monitors, cache, (each) => ({
      settings: settings(each, [...keysOfItem(['monitors'], each.name), each.type]),
      ...(each.ruleGroups && {
        ruleGroups: each.ruleGroups.map((group) =>
          group.params === undefined ? group : { ...group, params: secret(group.params) },
        ),
      }),
    })),
    heartbeats: heartbeats && (yield* maskedList(heartbeats, cache, withoutKey)),
    intakes: intakes && (yield* maskedList(intakes, cache, withoutKey)),
  };
  return {
    ...config,
    ...(defined && { defined: withOwnCounts(defined, cache) }),
    ...Object.fromEntries(Object.entries(lists).filter(([, list]) => list !== undefined)),
    ...(hostedGraphite && {
      hostedGraphite: {
        ...(prefix && { prefix: { ...prefix, hash: secret(prefix.hash) } }),
        ...(graphiteUrl !== undefined && { graphiteUrl: url(graphiteUrl) }),
      },
    }),
  };
}

/**
 * Copies `ofFile`, because `fileConfigOf` uses that object as the key of its cache. With a shared key, the masked
 * configuration could get the original's secrets, and the original could get the masks.
 */
function withOwnCounts(defined: Defined, cache: WeakMap<object, object>): Defined {
  const { ofFile } = defined;
  if (!cache.has(ofFile)) cache.set(ofFile, { ...ofFile });
  if (!cache.has(defined)) cache.set(defined, { ...defined, ofFile: cache.get(ofFile) });
  return cache.get(defined) as Defined;
}

/** Returns the items with the fields that `maskedFields` returns for each item. */
export function* maskedList<Item extends object>(
  items: readonly Item[],
  cache: WeakMap<object, object>,
  maskedFields: (item: NoInfer<Item>) => Partial<NoInfer<Item>>,
): Interruptible<readonly Item[]> {
  const known = cache.get(items);
  if (known !== undefined) return known as readonly Item[];
  for (const item of items)
    if (!cache.has(item)) {
      cache.set(item, { ...item, ...maskedFields(item) });
      yield;
    }
  const masked = items.map((item) => cache.get(item) as Item);
  cache.set(items, masked);
  return masked;
}
