/**
 * Warns the author of a subscription that subscriptions with `otherwise` will yield alerts to it. These alerts then reach
 * only its policy, so the warning also names the first time at which nobody is on call in that policy.
 *
 * A file gets no such warning, because it would get the warning at every reload.
 */

import type { Config } from '../../../commands/config/config.ts';
import type { DefinitionChange } from '../../../commands/config/definitions.ts';
import { labelsText } from '../../../commands/labels.ts';
import {
  draftsIn,
  routingWithDrafts,
  type DraftRouting,
} from '../../../projections/match/draft-subscriptions.ts';
import { exampleAlert } from '../../../projections/match/example-alerts.ts';
import { routingOf, type RouteNode } from '../../../projections/match/routing.ts';
import { directoryOf } from '../../../projections/on-call/directory.ts';
import { listText } from '../../lib/text/message-words.ts';
import { firstGapText } from '../schedule-gaps.ts';

/** The most subscriptions with `otherwise` that are examined. An installation has about two. */
const EXAMINED_MAX = 50;
/** The most subscriptions that one warning names. */
const NAMED_MAX = 3;

/** `config` is the applied configuration. A change of several definitions, such as a rename, gets no warning. */
export async function yieldWarnings(
  config: Config,
  changes: readonly DefinitionChange[],
  now: number,
): Promise<readonly string[]> {
  const written = changes.length === 1 ? draftsIn(changes) : [];
  if (written[0]?.route === undefined || !routingOf(config).yielding.isInUse) return [];
  const routing = routingWithDrafts(config, written);
  const [own] = routing.drafts as readonly [RouteNode];
  const yielded = yieldingTo(routing, own);
  const [first] = yielded;
  if (first === undefined) return [];
  const names = yielded.slice(0, NAMED_MAX).map(({ name }) => JSON.stringify(name));
  const subject =
    yielded.length === 1
      ? `the subscription ${listText(names, 1)} has`
      : `the subscriptions ${listText(names, yielded.length)} have`;
  const policy = own.route.escalation ?? '';
  const gap = await gapOfPolicy(config, policy, now);
  const warnings = [
    `matchers: ${subject} "otherwise", and will leave the matching alerts to this subscription, such as ${first.example}`,
  ];
  if (gap !== null) {
    warnings.push(
      `escalation: nobody is on call in the policy ${JSON.stringify(policy)} at ${gap}, and these alerts will then page nobody ` +
        '(hint: cover that time in a schedule, or add a last step that is always staffed)',
    );
  }
  return warnings;
}

/** Returns the subscriptions that can yield an alert to `own`, each with the labels of such an alert. */
function yieldingTo(
  { subscriptions, yielding }: DraftRouting,
  own: RouteNode,
): readonly { readonly name: string; readonly example: string }[] {
  return subscriptions.nodes
    .filter((node) => yielding.yieldsTo(node, own))
    .slice(0, EXAMINED_MAX)
    .flatMap(({ route: { matchers, subscription = '' } }) => {
      const labels = exampleAlert([...own.route.matchers, ...matchers]);
      return labels === null ? [] : [{ name: subscription, example: labelsText(labels) }];
    });
}

/** Returns the first time at which no schedule of the policy has anybody on call. Null if a step names a person. */
async function gapOfPolicy(config: Config, name: string, now: number): Promise<string | null> {
  const { policies, schedules } = directoryOf(config);
  const named = [...new Set(policies.get(name)?.steps.flatMap(({ notify }) => notify))];
  if (named.some((each) => routingOf(config).receivers.get(each)?.isPerson === true)) return null;
  return firstGapText(
    config,
    named.flatMap((each) => schedules.get(each) ?? []),
    now,
  );
}
