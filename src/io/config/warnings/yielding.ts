/**
 * Warns the author of a subscription that subscriptions with `otherwise` will yield alerts to it. These alerts then reach
 * only its policy, so the warning also names the first time at which nobody is on call in that policy. The author of a
 * subscription with `otherwise` gets the same warning about the policies to which that subscription will yield.
 *
 * A file gets no such warning, because it would get the warning at every reload.
 */

import type { Config } from '../../../commands/config/config.ts';
import type { DefinitionChange } from '../../../commands/config/definitions.ts';
import { labelsText } from '../../../commands/labels.ts';
import { teamOf } from '../../../projections/definitions/teams.ts';
import { draftsIn, routingWithDrafts } from '../../../projections/match/draft-subscriptions.ts';
import { exampleAlert } from '../../../projections/match/example-alerts.ts';
import { configOf, routingOf, type RouteNode } from '../../../projections/match/routing.ts';
import { directoryOf } from '../../../projections/on-call/directory.ts';
import type { State } from '../../../projections/state.ts';
import { listText } from '../../lib/text/message-words.ts';
import { firstGapText } from '../schedule-gaps.ts';

/** The most subscriptions that are compared with the saved subscription. */
const EXAMINED_MAX = 50;
/** The most subscriptions that the warnings name. */
const NAMED_MAX = 3;
const HINT = '(hint: cover that time in a schedule, or add a last step that is always staffed)';

/**
 * `takenOver` is the number of firing alerts that the change takes from subscriptions with `otherwise`. A change of several
 * definitions, such as a rename, gets no warning.
 */
export async function yieldWarnings(
  state: State,
  changes: readonly DefinitionChange[],
  takenOver: number,
  now: number,
): Promise<readonly string[]> {
  const { config } = configOf(state).command;
  const written = changes.length === 1 ? draftsIn(changes) : [];
  const [draft] = written;
  if (draft?.route === undefined) return [];
  if (draft.isOtherwise !== true && !routingOf(config).yielding.isInUse) return [];
  const routing = routingWithDrafts(config, written);
  const [own] = routing.drafts as readonly [RouteNode];
  const { nodes } = routing.subscriptions;
  if (draft.isOtherwise === true) {
    const takers = overlapping(
      own,
      nodes.filter((node) => routing.yielding.yieldsTo(own, node)),
    );
    return gapWarningsOfTakers(config, takers, now);
  }
  const yielded = overlapping(
    own,
    nodes.filter((node) => routing.yielding.yieldsTo(node, own)),
  );
  const [first] = yielded;
  if (first === undefined) return [];
  const names = yielded.slice(0, NAMED_MAX).map(({ name, policy }) => {
    const team = teamOf(state, 'subscriptions', name) ?? teamOf(state, 'escalations', policy);
    return (
      JSON.stringify(name) + (team === undefined ? '' : ` of the team ${JSON.stringify(team)}`)
    );
  });
  const moved =
    takenOver === 0
      ? ''
      : `; this moves ${takenOver} firing ${takenOver === 1 ? 'alert' : 'alerts'} to the policy ${JSON.stringify(own.route.escalation)} at once`;
  const subject =
    yielded.length === 1
      ? `the subscription ${listText(names, 1)} has`
      : `the subscriptions ${listText(names, yielded.length)} have`;
  const gap = await gapOfPolicy(config, own.route.escalation ?? '', now);
  return [
    `matchers: ${subject} "otherwise", and will leave the matching alerts to this subscription, such as ${first.example}${moved}`,
    ...(gap === null ? [] : [`escalation: ${gap}, and these alerts will then page nobody ${HINT}`]),
  ];
}

interface Overlap {
  readonly name: string;
  readonly policy: string;
  /** The labels of an alert that both subscriptions match. */
  readonly example: string;
}

/** Returns the subscriptions among `others` that can match the same alert as `own`. */
function overlapping(own: RouteNode, others: readonly RouteNode[]): readonly Overlap[] {
  return others.slice(0, EXAMINED_MAX).flatMap(({ route }) => {
    const { escalation: policy = '', matchers, subscription: name = '' } = route;
    const labels = exampleAlert([...own.route.matchers, ...matchers]);
    return labels === null ? [] : [{ name, policy, example: labelsText(labels) }];
  });
}

/** `takers` are the subscriptions to which the saved subscription will yield. */
async function gapWarningsOfTakers(
  config: Config,
  takers: readonly Overlap[],
  now: number,
): Promise<readonly string[]> {
  const warnings: string[] = [];
  for (const { example, name, policy } of takers) {
    if (warnings.length === NAMED_MAX) break;
    const gap = await gapOfPolicy(config, policy, now);
    if (gap === null) continue;
    warnings.push(
      `otherwise: the subscription ${JSON.stringify(name)} will take alerts such as ${example}, ` +
        `but ${gap}, and these alerts will then page nobody ${HINT}`,
    );
  }
  return warnings;
}

/** Says when a policy first has nobody on call. Returns null if it always has somebody, as when a step names a person. */
async function gapOfPolicy(config: Config, name: string, now: number): Promise<string | null> {
  const { policies, schedules } = directoryOf(config);
  const named = [...new Set(policies.get(name)?.steps.flatMap(({ notify }) => notify))];
  if (named.some((each) => routingOf(config).receivers.get(each)?.isPerson === true)) return null;
  const time = await firstGapText(
    config,
    named.flatMap((each) => schedules.get(each) ?? []),
    now,
  );
  return time && `nobody is on call in the policy ${JSON.stringify(name)} at ${time}`;
}
