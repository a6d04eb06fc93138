/**
 * Lists the integrations that forward alerts to another alerter, and computes how often each must refresh its alerts.
 */

import {
  integrationKey,
  type Config,
  type Integration,
  type Route,
} from '#commands/config/config.ts';
import { allRoutes, routingOf } from '#state/match/routing.ts';

export const FORWARD = 'forward';

const PERIOD_MS = { least: 1_000, most: 60_000 };
/** A forwarded alert stays valid for four refresh periods, as an alert from Prometheus does. */
const PERIODS_PER_LEASE = 4;
/** A forwarded alert must stay valid long enough to survive an election, or a restart of all members. */
const LEASE_MS_MIN = 30_000;

export const LEASE_MS_MAX = PERIODS_PER_LEASE * PERIOD_MS.most;

export interface Forward {
  /** The key of the integration: `receiver/forward[n]`. */
  readonly key: string;
  readonly receiver: string;
  readonly integration: Integration;
  /**
   * The time between two refreshes. It is the shortest `group_interval` or `repeat_interval` of the receiver's routes,
   * clamped to `PERIOD_MS`.
   */
  readonly periodMs: number;
  /** How long the target keeps a firing alert without a refresh. */
  readonly leaseMs: number;
}

const known = new WeakMap<Config, readonly Forward[]>();

export function forwardsOf(config: Config): readonly Forward[] {
  const forwards = known.get(config) ?? listForwards(config);
  known.set(config, forwards);
  return forwards;
}

function listForwards(config: Config): readonly Forward[] {
  const receivers = config.receivers.filter(({ integrations }) => integrations.some(isForward));
  if (receivers.length === 0) return [];
  const shortest = new Map<string, number>();
  for (const { route } of allRoutes(routingOf(config))) {
    const before = shortest.get(route.receiver) ?? PERIOD_MS.most;
    shortest.set(route.receiver, Math.min(before, route.groupIntervalMs, route.repeatIntervalMs));
  }
  return receivers.flatMap(({ integrations, name: receiver }) => {
    const periodMs = Math.max(PERIOD_MS.least, shortest.get(receiver) ?? PERIOD_MS.most);
    const leaseMs = Math.max(LEASE_MS_MIN, PERIODS_PER_LEASE * periodMs);
    return integrations.filter(isForward).map((integration) => {
      const key = integrationKey(receiver, integration);
      return { key, receiver, integration, periodMs, leaseMs };
    });
  });
}

export function isForward({ type }: Pick<Integration, 'type'>): boolean {
  return type === FORWARD;
}

/**
 * Whether a route only forwards alerts to other alerters. Its groups then skip `group_wait` and muting, because the
 * target applies its own.
 */
export function onlyForwards(config: Config, route: Route): boolean {
  const receiver = routingOf(config).receivers.get(route.receiver);
  if (receiver === undefined || (route.escalation ?? receiver.fallback) !== undefined) return false;
  return receiver.integrations.length > 0 && receiver.integrations.every(isForward);
}
