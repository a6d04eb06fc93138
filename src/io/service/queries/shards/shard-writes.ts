/**
 * Rejects, or warns about, writes to a shard that would not do what the user expects. Forwarding cannot be muted, so a
 * silence or an acknowledgement on a shard stops only the notifications that the shard itself sends to receivers.
 *
 * A write that could stop such a notification is never rejected. Each message says where the write belongs.
 */

import type { Config } from '#commands/config/config.ts';
import type { DefinitionKind } from '#commands/config/definitions.ts';
import type { Matcher } from '#commands/matchers.ts';
import { forwardsOf, onlyForwards } from '#fold/alerting/notifications/forwards.ts';
import { matches } from '#state/match/matching.ts';
import { allRoutes, routeOfGroup, routingOf, type RouteNode } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entries, get } from '#state/store/table.ts';

export interface ForwardingShard {
  readonly name: string;
  /** The URL of a member of the notifying cluster, to which the shard forwards. */
  readonly notifyingUrl: string;
}

/** Returns undefined unless this cluster is a shard that forwards alerts. */
export function forwardingShardOf(state: Pick<State, 'config'>): ForwardingShard | undefined {
  const config = state.config?.command.config;
  if (config?.shard === undefined) return undefined;
  const notifyingUrl = targetUrlOf(config);
  return notifyingUrl === undefined ? undefined : { name: config.shard.name, notifyingUrl };
}

/** Returns the first URL to which the cluster forwards, without credentials, or undefined if it does not forward. */
function targetUrlOf(config: Config): string | undefined {
  const [forward] = forwardsOf(config);
  if (forward === undefined) return undefined;
  const { urls } = JSON.parse(forward.integration.settings) as { urls?: readonly string[] };
  const url = URL.parse(urls?.[0] ?? '');
  if (url === null) return undefined;
  return `${url.origin}${url.pathname.replace(/\/*(?:api\/v2\/alerts\/*)?$/, '')}/`;
}

export function shardSentence({ name, notifyingUrl }: ForwardingShard): string {
  return `this cluster is shard ${name}, which forwards its alerts to the notifying cluster at ${notifyingUrl}`;
}

/** Returns why a silence with these matchers is rejected, or null if the silence might stop a notification. */
export function* silenceRefusal(
  state: State,
  matchers: readonly Matcher[],
): Interruptible<string | null> {
  const shard = forwardingShardOf(state);
  const config = state.config?.command.config;
  if (shard === undefined || config === undefined) return null;
  for (const node of allRoutes(routingOf(config))) {
    yield;
    if (notifiesDirectly(config, node) && mayReach(node, matchers)) return null;
  }
  return `this silence would stop no notification: ${shardSentence(shard)}. Create the silence there`;
}

/** Returns the warnings for a silence that was accepted. There is a warning if the cluster forwards alerts. */
export function silenceWarnings(state: State): readonly string[] {
  const url = state.config === null ? undefined : targetUrlOf(state.config.command.config);
  if (url === undefined) return [];
  return [
    `this silence does not stop the alerts that this cluster forwards to ${url}. To silence these alerts, create a silence there`,
  ];
}

/**
 * Returns why an acknowledgement of these firing alerts is rejected: this shard only forwards one of the alerts, and
 * notifies nobody of it. Returns null otherwise.
 */
export function* ackRefusal(state: State, alerts: readonly string[]): Interruptible<string | null> {
  const shard = forwardingShardOf(state);
  const config = state.config?.command.config;
  if (shard === undefined || config === undefined) return null;
  for (const fingerprint of alerts) {
    yield;
    const groups = get(state.alerts, fingerprint)?.groups ?? [];
    const nodes = groups
      .flatMap((key) => get(state.groups, key) ?? [])
      .map((group) => routeOfGroup(state, group));
    if (nodes.some((node) => notifiesDirectly(config, node))) continue;
    return `an acknowledgement of the alert ${fingerprint} would stop no notification: ${shardSentence(shard)}. Acknowledge the alert there`;
  }
  return null;
}

/**
 * Returns the warnings for a definition that a shard, or the notifying cluster of shards, has accepted through the API.
 */
export function* definitionWarnings(
  state: State,
  kind: DefinitionKind,
): Interruptible<readonly string[]> {
  const shard = state.config?.command.config.shard;
  const forwarding = forwardingShardOf(state);
  if (kind === 'checks' && shard !== undefined) {
    if (shard.of.length === 1 && shard.of[0] === shard.name) return [];
    const other = forwarding ? ` The notifying cluster is at ${forwarding.notifyingUrl}` : '';
    return [
      `this check covers only the series of shard ${shard.name}, and the shards are ${shard.of.join(', ')}. ${SHARED_FILE}, or define it on every shard.${other}`,
    ];
  }
  if (forwarding !== undefined) {
    return [`${shardSentence(forwarding)}. ${BELONGS_THERE[kind]}`];
  }
  if (kind !== 'checks') return [];
  for (const [, { state: life, terms }] of entries(state.senders)) {
    yield;
    if (life === 'left' || terms.shards.length === 0) continue;
    return [
      `this check does not cover the series that only the shards get, because this is their notifying cluster. For such series: ${SHARED_FILE}`,
    ];
  }
  return [];
}

const SHARED_FILE = 'Put the check into the configuration file that all shards share';

const BELONGS_THERE: Readonly<Record<DefinitionKind, string>> = {
  checks: SHARED_FILE,
  heartbeats: 'Define heartbeats there, because the relay does not distribute pings',
  intakes: 'Define intakes there, because the relay does not distribute their events',
  monitors: 'Define monitors there, because the checks of other shards do not get their series',
  receivers: 'Define receivers there, because that cluster routes the forwarded alerts',
  time_intervals: 'Define time intervals there, because they do not stop forwarding',
  people: 'Define people there, because that cluster notifies of the forwarded alerts',
  schedules: 'Define schedules there, because that cluster escalates the forwarded alerts',
  subscriptions: 'Define subscriptions there, because that cluster routes the forwarded alerts',
  escalations: 'Define policies there, because that cluster escalates the forwarded alerts',
  teams: 'Define teams there, because a shard ignores the key team',
};

/** Returns whether the route sends notifications that a silence can stop. */
function notifiesDirectly(config: Config, { route }: RouteNode): boolean {
  if (route.escalation !== undefined) return true;
  const integrations = routingOf(config).receivers.get(route.receiver)?.integrations ?? [];
  return integrations.length > 0 && !onlyForwards(config, route);
}

/**
 * Returns false if no alert can match both `matchers` and the matchers of the route and its parents. It compares only
 * labels that one side fixes with `=`, so true means "maybe".
 */
function mayReach(node: RouteNode | null, matchers: readonly Matcher[]): boolean {
  if (node === null) return true;
  const excludes = (fixed: Matcher, other: Matcher): boolean =>
    fixed.op === '=' && fixed.name === other.name && !matches(other, fixed.value);
  const isExcluded = node.route.matchers.some((own) =>
    matchers.some((other) => excludes(own, other) || excludes(other, own)),
  );
  return !isExcluded && mayReach(node.parent, matchers);
}
