/**
 * Explains why a person or receiver was not notified, when only an escalation step or a fallback leads to them. It
 * serves both a single state and the history of an alert.
 */

import {
  integrationKey,
  type Config,
  type Integration,
  type Route,
} from '#commands/config/config.ts';
import type { Reach } from '#commands/notifications/decisions.ts';
import {
  directoryOf,
  isPersonIn,
  policyOf,
  receiverOfKey,
  recipientOf,
} from '#fold/alerting/on-call/directory.ts';
import { serves } from '#fold/alerting/on-call/urgency.ts';
import { REASSIGNED_RECEIVER } from '#state/match/page-routes.ts';
import { integrationsOf, routesOfAlert, routingOf, type RouteNode } from '#state/match/routing.ts';
import { yieldsOf } from '#state/match/subscriptions.ts';
import type { Alert } from '#state/state.ts';
import type { Reassignment } from '#state/tables/alerts.ts';
import type { Escalation } from '#state/tables/groups.ts';
import type { Blocker } from './blocker.ts';

/** How far the escalation of an alert has progressed. */
export interface EscalationProgress {
  /** The last step that was taken; null before the first step. */
  readonly last: Pick<Escalation, 'round' | 'step' | 'nextAt' | 'requestedBy'> | null;
  readonly reached: readonly Reached[];
  /** The integrations that the escalation had named, as of the last state that had the escalation. */
  readonly integrations: readonly Reach[];
  /** The acknowledgement of the alert; undefined if it has none. */
  readonly ack: { readonly author: string; readonly isHeld?: true | undefined } | undefined;
  readonly hasResolved: boolean;
  readonly reassigned: Pick<Reassignment, 'author' | 'to'> | undefined;
}

export interface Reached {
  readonly name: string;
  readonly schedule: string | null;
}

export function reachedOf(escalation: Escalation | undefined): readonly Reached[] {
  return (escalation?.reached ?? []).map(({ integration, schedule }) => ({
    name: receiverOfKey(integration),
    schedule,
  }));
}

/**
 * Returns the steps of a route's escalation that can notify `name`, numbered from 1. `schedule` is the schedule through
 * which a step does so, or null if the step names the receiver directly.
 */
function stepsNaming(config: Config, { escalation }: Route, name: string) {
  const { schedules } = directoryOf(config);
  const lists = (schedule: string): boolean =>
    schedules.get(schedule)?.rotations.some(({ people }) => people.flat().includes(name)) === true;
  return (policyOf(config, escalation)?.steps ?? []).flatMap(({ notify }, i) => {
    const schedule = notify.includes(name) ? null : notify.find(lists);
    return schedule === undefined ? [] : [{ step: i + 1, schedule }];
  });
}

/**
 * Returns the receiver whose fallback is `name`. Searches the receivers in `first`, and then their chains of fallbacks.
 */
function receiverFallingBackTo(
  config: Config,
  first: readonly string[],
  name: string,
): string | undefined {
  const names = new Set(first);
  for (const each of names) {
    const fallback = routingOf(config).receivers.get(each)?.fallback?.receiver;
    if (fallback === name) return each;
    if (fallback !== undefined) names.add(fallback);
  }
  return undefined;
}

/**
 * Returns why the route's escalation or fallback has not notified the receiver `name`, or null if neither leads to that
 * receiver. `asked` is what the user asked about: the receiver, or one of its integrations.
 */
export function unreachedBlocker(
  config: Config,
  route: Route,
  { asked, name }: { readonly asked: string; readonly name: string },
  { ack, hasResolved, integrations, last, reached, reassigned }: EscalationProgress,
): Blocker | null {
  const isReached = reached.some((each) => each.name === name);
  const because = (why: string) =>
    ({ kind: 'not reached', receiver: isReached ? asked : name, why }) as const;
  const steps = stepsNaming(config, route, name);
  if (steps.length === 0 && !isReached) {
    const failing = receiverFallingBackTo(
      config,
      [route.receiver, ...reached.map((each) => each.name)],
      name,
    );
    return failing === undefined
      ? null
      : because(`it is the fallback of ${failing}, which has missed no deadline`);
  }
  if (reassigned !== undefined && route.receiver !== REASSIGNED_RECEIVER)
    return because(`${reassigned.author} reassigned the alert to ${reassigned.to}`);
  const policy = policyOf(config, route.escalation);
  const candidates = integrationsOf(routingOf(config), name).filter(
    (each) => asked === name || integrationKey(name, each) === asked,
  );
  // A policy of low urgency may have reached a channel with `urgency: high`, as a substitute for a failing channel.
  const isUsed = (each: Integration): boolean =>
    serves(each, policy) ||
    integrations.some(({ integration }) => integration === integrationKey(name, each));
  if (candidates.length > 0 && !candidates.some(isUsed)) {
    const unused = asked === name ? `any channel of ${name}` : 'this channel';
    const why = `${route.escalation} has ${policy?.urgency ?? 'high'} urgency, which does not use ${unused}`;
    return { kind: 'not reached', receiver: asked, why };
  }
  const taken = last === null ? 0 : last.round > 1 ? Infinity : last.step;
  const next = steps.find(({ step }) => step > taken);
  const schedule = steps.find((each) => each.schedule !== null)?.schedule ?? null;
  if (next === undefined && !isReached && schedule !== null) {
    const onCall = integrations
      .filter((each) => each.schedule === schedule && each.isOffCall !== true)
      .map(({ integration }) => receiverOfKey(integration));
    const sharing = [...new Set(onCall)];
    if (sharing.length > 1) return because(`${sharing.join(' and ')} were on call in ${schedule}`);
    const person = reached.findLast((each) => each.schedule === schedule)?.name;
    // The person on call may be unknown: a later step that names them directly hides the schedule through which they
    // were first reached.
    return because(
      `${person === undefined ? 'they were not' : `${person} was`} on call in ${schedule}`,
    );
  }
  const cover = integrations.find(
    (each) =>
      each.schedule === null &&
      steps.some((own) => own.schedule === null && own.step === each.step) &&
      policy?.steps[each.step - 1]?.notify.includes(receiverOfKey(each.integration)) === false,
  );
  if (!isReached && cover !== undefined)
    return because(`step ${cover.step} went to the cover ${receiverOfKey(cover.integration)}`);
  const own = integrations.filter(({ integration }) => receiverOfKey(integration) === name);
  const ofAsked = own.filter(({ integration }) => asked === name || integration === asked);
  const hasAfter = recipientOf(config, asked)?.integration.afterMs !== undefined;
  const isOffCall = own.length > 0 && own.every((each) => each.isOffCall === true);
  if (hasAfter && isOffCall && ofAsked.length === 0)
    return because(`${name} went off call before its \`after\` had passed`);
  if (isOffCall) return because(`${name} was no longer on call`);
  if (hasAfter && last?.requestedBy?.includes(name) === true)
    return because(`${name} had pressed Escalate`);
  if (ack?.isHeld === true)
    return because(`the alert was held under the acknowledgement of ${ack.author}`);
  if (ack !== undefined) return because(`${ack.author} acknowledged first`);
  if (hasResolved) return because('the alert resolved first');
  if (last === null) return { kind: 'group wait' };
  // The escalation has already notified this integration of other alerts in the group. It gets this alert at the next
  // tick.
  if (ofAsked.some(({ status }) => status === 'notified')) return { kind: 'group wait' };
  const waiting = ofAsked.find(({ status }) => status === 'waiting');
  if (hasAfter && waiting !== undefined)
    return { ...because('its `after` has not passed; it is due'), decidesAt: waiting.dueAt };
  const turn = next === undefined ? 'the next round' : `step ${next.step}`;
  return {
    ...because(`${turn} has not come; the next step is`),
    decidesAt: last.nextAt,
    awaitsStep: true,
  };
}

/**
 * Returns why a person was not notified when no escalation step leads to them. Returns null if `name` is not a person,
 * or if the route has no escalation.
 */
export function unnamedBlocker(
  config: Config,
  { escalation }: Route,
  name: string,
  reached: readonly Reached[],
): Blocker | null {
  if (escalation === undefined || !isPersonIn(config, name)) return null;
  const other = reached.findLast(({ schedule }) => schedule !== null);
  const why =
    other === undefined
      ? `no step of ${escalation} names them, directly or through a rotation`
      : `${other.name} was on call in ${other.schedule ?? ''}, and no step of ${escalation} names ${name}, directly or through a rotation`;
  return { kind: 'not reached', receiver: name, why };
}

/**
 * Returns the blocker for a person or receiver to whom only a subscription leads that yields the alert. Otherwise returns
 * null. `receivers` are the receivers that the alert really has. If they differ from the receivers of its routes, the
 * configuration has changed since the alert ended, and says nothing about it.
 */
export function yieldedBlocker(
  config: Config,
  alert: Alert,
  receivers: readonly string[],
  name: string,
): Blocker | null {
  const routing = routingOf(config);
  const routes = routesOfAlert(routing, alert);
  const leadsThere = ({ route }: RouteNode): boolean =>
    route.receiver === name || stepsNaming(config, route, name).length > 0;
  if (routes.some((node) => leadsThere(node) || !receivers.includes(node.route.receiver)))
    return null;
  const found = yieldsOf(routing, alert.labels, routes).find(({ from }) => leadsThere(from));
  if (found === undefined) return null;
  const from = found.from.route.subscription;
  const to = found.to.route.subscription;
  const why = `the subscription ${from} has "otherwise", and leaves this alert to the subscription ${to}`;
  return { kind: 'not reached', receiver: name, why };
}
