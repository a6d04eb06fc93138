/**
 * Warns of a subscription that notifies nobody, or that sends an alert to a policy or a receiver which the alert also
 * reaches in another way. Each way has its own group, so the same people are notified twice. The groups are not merged,
 * because one of them may be muted at times.
 *
 * The work is limited, and subscriptions beyond the limit get no warning.
 */

import type { Config, Route } from '#commands/config/config.ts';
import type { WrittenRoute } from '#commands/config/definitions.ts';
import { labelsText } from '#commands/labels.ts';
import { routingWithDrafts } from '#state/match/draft-subscriptions.ts';
import { exampleAlert, matchersTo } from '#state/match/example-alerts.ts';
import { sourceOfRoute } from '#state/match/own-routes.ts';
import {
  integrationsOf,
  routesOf,
  routingOf,
  type RouteNode,
  type Routing,
} from '#state/match/routing.ts';
import type { Reader } from '../reader.ts';
import type { WrittenSubscription } from '../sections/subscriptions.ts';
import { mayBeActiveTogether } from './double-escalations.ts';

/** The limit on the work. Each pair of routes counts as 1, and so does each route against which an example is tested. */
const WORK_MAX = 200_000;
/** What it costs to look for an example alert, in the unit of {@link WORK_MAX}. */
const EXAMPLE_WORK = 20;

/** `config` may already have the subscriptions in `written`, or earlier versions of them. */
export function warnOfSubscriptions(
  reader: Reader,
  config: Config,
  written: readonly WrittenSubscription[],
): void {
  if (written.length === 0) return;
  const routing = routingOf(config);
  const nodes = [...new Set([...routing.nodes, ...routing.subscriptions.nodes])].filter(
    (node) => sourceOfRoute(node) === undefined,
  );
  const warned = new Set<string | undefined>();
  let work = 0;
  for (const subscription of written) {
    const { name, path, route } = subscription;
    warnOfSilentReceiver(reader, routing, subscription);
    for (const node of nodes) {
      if (work++ > WORK_MAX) return;
      const other = node.route.subscription;
      const key =
        other === name || warned.has(other) ? null : sharedKey(routing, route, node.route);
      if (key === null || !mayBeActiveTogether(route, node.route)) continue;
      work += EXAMPLE_WORK;
      const labels = exampleAlert([...route.matchers, ...matchersTo(node)]);
      if (labels === null) continue;
      work += nodes.length;
      const saved = routingWithDrafts(config, [subscription]);
      const taken = routesOf(saved, labels, null);
      if (![node, ...saved.drafts].every((each) => taken.includes(each))) continue;
      const alert = labels.length === 0 ? 'an alert' : `an alert such as ${labelsText(labels)}`;
      const what =
        key === 'escalation'
          ? `pages twice through the policy "${route.escalation}"`
          : `is sent twice to the receiver "${route.receiver}"`;
      reader.warning(
        [...path, key],
        `${alert} ${what}: by ${titleOf(node)}, and by this subscription`,
        {
          hint: 'narrow the matchers, or keep only one of the two',
          inForm: { hint: 'add a label, or keep only one of the two' },
        },
      );
      warned.add(name);
      break;
    }
  }
}

function warnOfSilentReceiver(
  reader: Reader,
  { receivers }: Routing,
  { path, route: { escalation = '', receiver = '' } }: WrittenSubscription,
): void {
  if (escalation !== '' || receivers.get(receiver)?.integrations.length !== 0) return;
  const message = `the receiver "${receiver}" has no channel, so this subscription notifies nobody`;
  reader.warning([...path, 'receiver'], message, 'give the receiver a channel, or name a policy');
}

/** Returns the key under which both routes name the same policy, or the same receiver with a channel. Otherwise null. */
function sharedKey(
  routing: Routing,
  { escalation, receiver }: WrittenRoute,
  other: Route,
): 'escalation' | 'receiver' | null {
  if (escalation !== undefined && escalation === other.escalation) return 'escalation';
  const isShared = receiver === other.receiver && integrationsOf(routing, receiver).length > 0;
  return isShared ? 'receiver' : null;
}

function titleOf({ key, parent, route: { subscription } }: RouteNode): string {
  if (subscription !== undefined) return `the subscription "${subscription}"`;
  return parent === null ? 'the root route' : `the route ${key.slice('{}/'.length)}`;
}
