/**
 * Reads the delivery keys of a receiver or a person: `deliver_within`, `fallback`, `resolved_contract` and `digest`.
 */

import type { Fields, Path } from '#base/schema/tree.ts';
import { channelTraits } from '#commands/config/channel-traits.ts';
import type { Integration, Receiver } from '#commands/config/config.ts';
import { isForward } from '#fold/alerting/notifications/forwards.ts';
import { sortedMatchers } from '../matcher-text.ts';
import type { Reader } from '../reader.ts';
import type { Names } from './names.ts';
import type { deliveryFields } from './on-call-fields.ts';

export interface DeliveryContext {
  readonly reader: Reader;
  readonly names: Names;
  readonly schemas: ReturnType<typeof deliveryFields>;
}

/** Returns the receiver with the settings of the delivery keys in `value`. */
export function withDeliveryKeys(
  receiver: Receiver,
  value: Fields,
  path: Path,
  { names, reader, schemas }: DeliveryContext,
): Receiver {
  const at = (key: keyof typeof schemas) => [value[key], [...path, key]] as const;
  const afterMs = reader.read(schemas.deliver_within, ...at('deliver_within'));
  const fallback = reader.read(schemas.fallback, ...at('fallback'));
  const contract = reader.read(schemas.resolved_contract, ...at('resolved_contract'));
  const digest = reader.read(schemas.digest, ...at('digest'));
  for (const [key, other, example] of [
    ['deliver_within', 'fallback', 'RECEIVER'],
    ['fallback', 'deliver_within', '2m'],
  ] as const) {
    if ((value[key] ?? null) === null || (value[other] ?? null) !== null) continue;
    reader.problem([...path, key], `needs ${other}`, `add ${other}: ${example}`);
  }
  if (fallback !== undefined) names.require(['receivers'], fallback, [...path, 'fallback']);
  const keyed = receiver.integrations.find(isKeyedByGroup);
  if (digest !== undefined && keyed !== undefined) {
    const what = `${keyed.type}_configs${keyed.type === 'slack' ? ' with update_message' : ''}`;
    const message = `"${receiver.name}" cannot have a digest: ${what} identifies incidents by group key`;
    reader.problem([...path, 'digest'], message, 'move that channel to a receiver without one');
  }
  if (digest !== undefined && receiver.integrations.some(isForward)) {
    const message = `"${receiver.name}" cannot have a digest: forward_configs sends every alert at once`;
    reader.problem([...path, 'digest'], message, 'give the digest to a receiver of the target');
  }
  const resolvesAlways = contract === undefined ? receiver.isPerson : contract === 'always';
  return {
    ...receiver,
    ...(resolvesAlways === true && { resolvesAlways }),
    ...(fallback !== undefined &&
      afterMs !== undefined && { fallback: { receiver: fallback, afterMs } }),
    ...(digest !== undefined && {
      digest: {
        limit: digest.limit,
        perMs: digest.per,
        except: sortedMatchers(digest.except ?? []),
      },
    }),
  };
}

/**
 * Returns whether an integration identifies its incidents or messages by group key. It cannot have a digest: a digest
 * spans several groups, so it could not close or update any of them.
 */
function isKeyedByGroup({ settings, type }: Integration): boolean {
  if (type !== 'slack') return channelTraits(type)?.keepsIncidents === true;
  return (JSON.parse(settings) as { readonly update_message: boolean }).update_message;
}

/** Records one problem for each cycle of fallbacks, at the first receiver of the cycle that the search reaches. */
export function refuseFallbackCycles(reader: Reader, placed: ReadonlyMap<Receiver, Path>): void {
  const byName = new Map([...placed.keys()].map((each) => [each.name, each]));
  const seen = new Set<Receiver>();
  for (const first of placed.keys()) {
    const chain: Receiver[] = [];
    let next: Receiver | undefined = first;
    while (next !== undefined && !seen.has(next)) {
      seen.add(next);
      chain.push(next);
      next = next.fallback && byName.get(next.fallback.receiver);
    }
    if (next === undefined || !chain.includes(next)) continue;
    const cycle = [...chain.slice(chain.indexOf(next)), next].map(({ name }) => `"${name}"`);
    const path = [...(placed.get(next) ?? []), 'fallback'];
    reader.problem(path, `the fallbacks form a cycle: ${cycle.join(' to ')}`, 'remove one of them');
  }
}

export function warnOfEmptyFallbacks(reader: Reader, placed: ReadonlyMap<Receiver, Path>): void {
  const empty = new Set(
    [...placed.keys()].filter((each) => each.integrations.length === 0).map(({ name }) => name),
  );
  for (const [{ fallback }, path] of placed) {
    if (fallback === undefined || !empty.has(fallback.receiver)) continue;
    const message = `"${fallback.receiver}" has no channel, so the fallback notifies nobody`;
    reader.warning([...path, 'fallback'], message, 'name another receiver, or add a channel to it');
  }
}
