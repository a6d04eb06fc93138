/**
 * Finds out how far a cluster is set up: whether it has a channel, input, and a route between the two.
 *
 * A route counts if it leads to an integration, whatever its matchers are. So `canNotify` is false only if no alert at
 * all could notify anybody.
 */

import type { Route } from '#commands/config/config.ts';
import { seriesTotal } from '#fold/sources/series/series-ids.ts';
import { routingOf } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entries } from '#state/store/table.ts';
import type { AppliedConfig } from '#state/tables/config.ts';
import type { SetupAnswer } from '../api/forms.ts';

export function* setupOf(state: State, { command }: AppliedConfig): Interruptible<SetupAnswer> {
  const { checks, escalations = [], expressionChecks, heartbeats, ...config } = command.config;
  const reachable = config.receivers.filter(({ integrations }) => integrations.length > 0);
  const names = new Set([...reachable, ...(config.schedules ?? [])].map(({ name }) => name));
  const policies = new Set<string>();
  for (const { name, steps } of escalations) {
    if (steps.some(({ notify }) => notify.some((each) => names.has(each)))) policies.add(name);
    yield;
  }
  function* notifies(routes: readonly Route[]): Interruptible<Route | undefined> {
    for (const route of routes) {
      yield;
      const { escalation, receiver } = route;
      if (names.has(receiver) || (escalation !== undefined && policies.has(escalation)))
        return route;
      if ((yield* notifies(route.routes)) !== undefined) return route;
    }
    return undefined;
  }
  const root = config.route;
  const tree = { ...root, routes: root.routes.filter((each) => each.isOfDefinition !== true) };
  const subscribed = routingOf(command.config).subscriptions.nodes.map(({ route }) => route);
  const treeNotifies = (yield* notifies([tree, ...subscribed])) !== undefined;
  let source: SetupAnswer['source'] = null;
  for (const { kind, name, routes } of config.defined?.routes ?? []) {
    if (kind === 'subscriptions') continue;
    const isRouted = routes?.length === 0 ? treeNotifies : yield* notifies(routes ?? []);
    if (isRouted) source = { kind, name };
    if (isRouted) break;
  }
  const ofFile = yield* notifies(root.routes.filter((each) => each.isOfDefinition === true));
  if (source === null && (treeNotifies || ofFile !== undefined)) {
    const wanted = ofFile?.matchers.find(({ name }) => name === 'alertname')?.value;
    const nameIn = (all: readonly { readonly name: string }[] = []): string | undefined =>
      all.find(({ name }) => name === (wanted ?? name))?.name;
    const check = nameIn(checks) ?? nameIn(expressionChecks);
    const heartbeat = nameIn(heartbeats);
    const intake = nameIn(config.intakes);
    if (ofFile?.intake !== undefined) source = { kind: 'intakes', name: ofFile.intake };
    else if (check !== undefined) source = { kind: 'checks', name: check };
    else if (heartbeat !== undefined) source = { kind: 'heartbeats', name: heartbeat };
    else if (intake !== undefined) source = { kind: 'intakes', name: intake };
  }
  return {
    receiver: reachable.find(({ isPerson }) => isPerson !== true)?.name ?? null,
    person: reachable.find(({ isPerson }) => isPerson === true)?.name ?? null,
    escalation: policies.values().next().value ?? null,
    rootReceiver: root.receiver,
    treeNotifies,
    canNotify: treeNotifies || ofFile !== undefined || source !== null,
    hasSeries: seriesTotal(state.facts) > 0,
    hasAlerts: state.alerts.size > 0,
    source,
    deliveredTo: yield* deliveredTo(state),
  };
}

function* deliveredTo({ notifications }: State): Interruptible<string | null> {
  for (const [, { receiver, status }] of entries(notifications)) {
    if (status === 'delivered') return receiver;
    yield;
  }
  return null;
}
