/** Lists the routes with whom they notify, and finds the routes that an alert with given labels would take. */

import type { Config } from '#commands/config/config.ts';
import { definitionKey } from '#commands/config/definitions.ts';
import { fingerprint, type Labels } from '#commands/labels.ts';
import { Suppressions } from '#decisions/suppressors/suppressions.ts';
import type { StateAtTime } from '#decisions/suppressors/suppressor.ts';
import { teamOf } from '#fold/admin/definitions/teams.ts';
import { deliveriesInterruptibly } from '#fold/alerting/notifications/deliveries.ts';
import { OnCallNow } from '#fold/alerting/on-call/schedules/on-call-now.ts';
import { targetsOf } from '#fold/alerting/on-call/step-targets.ts';
import { CatchAlls } from '#fold/alerting/on-call/work/catch-alls.ts';
import { fileConfigOf } from '#state/config/lists.ts';
import { nodesOfOwner } from '#state/match/defined-nodes.ts';
import { sourceOfRoute } from '#state/match/own-routes.ts';
import {
  configOf,
  groupOf,
  routesOf,
  routingInterruptibly,
  type RouteNode,
  type Routing,
} from '#state/match/routing.ts';
import { yieldsOf } from '#state/match/subscriptions.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { labelsObject } from '#views/views.ts';
import type { FailingIntegration } from '../../api/alert-details.ts';
import {
  ROUTES_LISTED_MAX,
  type ListedPolicy,
  type ListedRecipient,
  type ListedRoute,
  type RoutingAnswer,
  type TakenRoute,
} from '../../api/routing.ts';
import { failingChannel } from '../alerts/alert-details.ts';

export function* listRouting(at: StateAtTime): Interruptible<RoutingAnswer> {
  const { config } = configOf(at.state).command;
  const routes: ListedRoute[] = [];
  let count = 0;
  const routing = yield* routingInterruptibly(config);
  for (const node of nodesInOrder(routing)) {
    yield;
    if (count++ < ROUTES_LISTED_MAX) routes.push(listedRoute(routing, node));
  }
  return {
    count,
    routes,
    recipients: yield* listRecipients(at.state, config),
    escalations: yield* listPolicies(at, config),
  };
}

/**
 * Returns the routes that an alert with these labels would take now. If `alertname` names a check or a heartbeat, the
 * alert is assumed to come from that check or heartbeat.
 */
export function* takenRoutes(
  at: StateAtTime,
  labels: Labels,
): Interruptible<readonly TakenRoute[]> {
  const routing = yield* routingInterruptibly(configOf(at.state).command.config);
  const suppressions = yield* Suppressions.at(at);
  yield* suppressions.lookInto(labels);
  const taken: TakenRoute[] = [];
  const staff = { state: at.state, onCall: new OnCallNow(at.state, at.now, at.localTimeIn) };
  const ofLabels = routesOf(routing, labels);
  const nodes = new CatchAlls(staff).addTo(labels, ofLabels);
  const yields = yieldsOf(routing, labels, nodes);
  for (const node of nodes) {
    yield;
    const yieldedBy = yields.flatMap(({ from, to }) =>
      to === node ? (from.route.subscription ?? []) : [],
    );
    taken.push({
      ...listedRoute(routing, node),
      ...(yieldedBy.length > 0 && { yieldedBy }),
      ...(!ofLabels.includes(node) && { isBesideTeam: true as const }),
      group: labelsObject(groupOf(node, labels).labels),
      mutedBy: suppressions.inRoute(fingerprint(labels), labels, node.index),
    });
  }
  return taken;
}

/** Yields the routing tree first, so that the limit of the list cuts the own routes of checks and heartbeats first. */
function* nodesInOrder({ defined, nodes, subscriptions }: Routing): Generator<RouteNode> {
  for (const node of nodes)
    if (sourceOfRoute(node) === undefined && node.route.subscription === undefined) yield node;
  yield* subscriptions.nodes;
  for (const node of nodes) if (sourceOfRoute(node) !== undefined) yield node;
  for (const { kind, name } of defined.list.filter((own) => own.kind !== 'subscriptions'))
    for (const node of nodesOfOwner(defined, definitionKey(kind, name)) ?? []) yield* subtree(node);
}

function* subtree(node: RouteNode): Generator<RouteNode> {
  yield node;
  for (const child of node.children) yield* subtree(child);
}

export function isOfIntake({ parent, route }: RouteNode): boolean {
  return route.intake !== undefined || (parent !== null && isOfIntake(parent));
}

function listedRoute({ yielding }: Routing, node: RouteNode): ListedRoute {
  const { route } = node;
  return {
    id: node.index,
    parent: node.parent?.index ?? null,
    ownRouteOf: sourceOfRoute(node) ?? null,
    ...(isOfIntake(node) && { isOfIntake: true as const }),
    ...(route.subscription !== undefined && { subscription: route.subscription }),
    ...(yielding.isOtherwise(node) && { otherwise: true as const }),
    matchers: route.matchers.map(({ name, op, value }) => ({ name, operator: op, value })),
    continue: route.continue,
    receiver: route.receiver,
    escalation: route.escalation ?? null,
    groupBy: route.groupByAll ? ['...'] : route.groupBy,
    groupWaitMs: route.groupWaitMs,
    groupIntervalMs: route.groupIntervalMs,
    repeatIntervalMs: route.repeatIntervalMs,
    muteTimeIntervals: route.muteIntervals,
    activeTimeIntervals: route.activeIntervals,
  };
}

function* listRecipients(state: State, config: Config): Interruptible<readonly ListedRecipient[]> {
  const failing = new Map<string, FailingIntegration[]>();
  for (const view of state.failures.size === 0 ? [] : yield* deliveriesInterruptibly(state)) {
    if (view.failures === 0) continue;
    const failure = failingChannel(view);
    failing.set(view.receiver, [...(failing.get(view.receiver) ?? []), failure]);
    yield;
  }
  const ofFile = new Set(fileConfigOf(config).receivers.map(({ name }) => name));
  const recipients: ListedRecipient[] = [];
  for (const { integrations, isPerson, name } of config.receivers) {
    yield;
    recipients.push({
      name,
      owner: ofFile.has(name) ? 'file' : 'api',
      isPerson: isPerson === true,
      integrations: integrations.map(({ type }) => type),
      failing: failing.get(name) ?? [],
    });
  }
  return recipients;
}

function* listPolicies(
  { localTimeIn, now, state }: StateAtTime,
  config: Config,
): Interruptible<readonly ListedPolicy[]> {
  const staff = { state, onCall: new OnCallNow(state, now, localTimeIn) };
  const ofFile = new Set(fileConfigOf(config).escalations?.map(({ name }) => name));
  const policies: ListedPolicy[] = [];
  for (const policy of config.escalations ?? []) {
    const steps: ListedPolicy['steps'][number][] = [];
    for (const [i, { notify, waitMs }] of policy.steps.entries()) {
      yield;
      const recipients = targetsOf(staff, policy, i + 1).map(([{ name }]) => name);
      steps.push({ notify, recipients, waitMs });
    }
    const { name } = policy;
    const team = teamOf(state, 'escalations', name);
    const owner = ofFile.has(name) ? 'file' : 'api';
    policies.push({ name, owner, ...(team !== undefined && { team }), steps });
  }
  return policies;
}
