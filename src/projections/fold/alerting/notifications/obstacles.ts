/**
 * Tracks the obstacles of integrations, such as a STOP, a blocked bot or a revoked token. The integration is
 * still tried, because only an attempt can show for certain that it works.
 *
 * An obstacle ends when a member reports that it has gone, when a later attempt succeeds, or when no integration has
 * the settings that the obstacle is about. Refused pages are then sent again: see `on-call/refused-pages.ts`.
 */

import { channelTraits } from '#commands/config/channel-traits.ts';
import type { Config, Integration } from '#commands/config/config.ts';
import type { Outcome } from '#commands/notifications/delivery.ts';
import { OBSTACLES, type Obstacle } from '#commands/notifications/obstacles.ts';
import { settingsOf } from '#state/config/settings.ts';
import { hasRule } from '#state/fold-rules.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import type { Transaction } from '#state/transaction.ts';
import { recipientOf } from '../on-call/directory.ts';
import { destinationOf } from '../reload/destinations.ts';
import { labelHash } from './label-hash.ts';

/** A STOP applies to one sender, whichever credentials send the message. */
const SENDER_KEYS = ['account_sid', 'from', 'messaging_service_sid'];

type RowKeys = ReadonlyMap<Obstacle, string>;

const rowKeys = new WeakMap<Integration, RowKeys>();

/**
 * Returns the key in the table `obstacles` for each obstacle that an integration can have. An obstacle is left out if
 * its settings are templates, because a refusal then says nothing about the next message.
 */
export function obstacleKeysOf(integration: Integration): RowKeys {
  const known = rowKeys.get(integration);
  if (known !== undefined) return known;
  const settings = settingsOf(integration);
  const valuesOf = (names: readonly string[]): string =>
    JSON.stringify(names.flatMap((name) => [settings[name], settings[`${name}_file`]]));
  const hashOf = (...parts: string[]): string | null =>
    parts.some((part) => part.includes('{{')) ? null : labelHash([integration.type, ...parts]);
  const names = channelTraits(integration.type)?.loginKeys;
  const destination = destinationOf(integration);
  const login = names === undefined ? labelHash([integration.settings]) : valuesOf(names);
  const both = hashOf(login, destination);
  const hashes: Readonly<Record<Obstacle, string | null>> = {
    'invalid-credentials': hashOf(login),
    forbidden: both,
    'unknown-recipient': both,
    unsubscribed: hashOf(valuesOf(SENDER_KEYS), destination),
    blocked: both,
  };
  const keys = new Map<Obstacle, string>();
  for (const each of OBSTACLES)
    if (hashes[each] !== null) keys.set(each, `${each} ${hashes[each]}`);
  rowKeys.set(integration, keys);
  return keys;
}

export interface KnownObstacle {
  readonly obstacle: Obstacle;
  readonly since: number;
}

/** Returns the obstacles that an integration has now, in the order of {@link OBSTACLES}. */
export function obstaclesOf(
  { obstacles }: Pick<State, 'obstacles'>,
  integration: Integration,
): readonly KnownObstacle[] {
  if (obstacles.size === 0) return [];
  return [...obstacleKeysOf(integration)].flatMap(([obstacle, key]) => {
    const row = get(obstacles, key);
    return row === undefined ? [] : [{ obstacle, since: row.since }];
  });
}

/** Whether the integration with this key has an obstacle. `rowOf` reads the table `obstacles`. */
export function hasObstacle(
  { config }: Pick<State, 'config'>,
  integration: string,
  rowOf: (key: string) => object | undefined,
): boolean {
  const recipient = config === null ? undefined : recipientOf(config.command.config, integration);
  if (recipient === undefined) return false;
  return [...obstacleKeysOf(recipient.integration).values()].some(
    (key) => rowOf(key) !== undefined,
  );
}

/** Returns the row key of an obstacle of the integration with this key, or undefined if it cannot have the obstacle. */
export function rowKeyOf(
  tx: Transaction,
  integration: string,
  obstacle: Obstacle,
): string | undefined {
  const recipient =
    tx.config === null ? undefined : recipientOf(tx.config.command.config, integration);
  return recipient && obstacleKeysOf(recipient.integration).get(obstacle);
}

/** Records an obstacle, and returns whether it is new. */
export function addObstacle(tx: Transaction, integration: string, obstacle: Obstacle): boolean {
  const key = rowKeyOf(tx, integration, obstacle);
  if (key === undefined || tx.get('obstacles', key) !== undefined) return false;
  tx.put('obstacles', key, { since: tx.at });
  tx.note({ kind: 'obstacle', integration, obstacle, isGone: false });
  return true;
}

/** Removes an obstacle that was already known at the time `knownAt`, and returns whether there was such an obstacle. */
export function removeObstacle(
  tx: Transaction,
  integration: string,
  obstacle: Obstacle,
  knownAt: number,
): boolean {
  const key = rowKeyOf(tx, integration, obstacle);
  const row = key === undefined ? undefined : tx.get('obstacles', key);
  if (key === undefined || row === undefined || row.since > knownAt) return false;
  tx.remove('obstacles', key);
  tx.note({ kind: 'obstacle', integration, obstacle, isGone: true });
  return true;
}

/** The obstacles that a carrier can report after the service has accepted the message. */
const REPORTED_LATE: ReadonlySet<Obstacle> = new Set(['forbidden', 'unknown-recipient']);

/**
 * Ends the obstacles that a successful attempt has disproved. An obstacle that is younger than the attempt stays: a
 * person can reply STOP before the carrier reports the delivery of the last message.
 */
export function endObstacles(
  tx: Transaction,
  integration: string,
  { result, tookMs }: Outcome,
): void {
  if (tx.base.obstacles.size === 0) return;
  for (const each of OBSTACLES) {
    if (result === 'accepted' && REPORTED_LATE.has(each)) continue;
    if (!removeObstacle(tx, integration, each, tx.at - tookMs)) continue;
    // An accepted message may still be refused for a STOP. Two refused pages must not keep resending each other.
    if (result !== 'accepted' || each === 'invalid-credentials') tx.hasEndedObstacle = true;
  }
}

/** Removes the obstacles about settings that no integration of a new configuration has. */
export function* forgetObstacles(tx: Transaction, { receivers }: Config): Interruptible<void> {
  if (tx.base.obstacles.size === 0) return;
  // One integration may have got new credentials, while the obstacle stays for the integrations that have not.
  if (hasRule(tx, 'replacedCredentials')) tx.hasEndedObstacle = true;
  const inUse = new Set<string>();
  for (const { integrations } of receivers) {
    for (const each of integrations) yield obstacleKeysOf(each).forEach((key) => inUse.add(key));
  }
  for (const [key] of tx.entries('obstacles')) {
    yield;
    if (inUse.has(key)) continue;
    tx.remove('obstacles', key);
    tx.hasEndedObstacle = true;
  }
}
