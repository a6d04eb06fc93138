/**
 * Warns the author of a subscription that subscriptions with `otherwise` will yield alerts to it.
 *
 * A file gets no such warning, because it would get the warning at every reload.
 */

import { worded } from '#base/lib/text/form-messages.ts';
import { listText } from '#base/lib/text/message-words.ts';
import type { Warning } from '#base/ports/forms.ts';
import type { DefinitionChange } from '#commands/config/definitions.ts';
import { labelsText } from '#commands/labels.ts';
import { teamOf } from '#fold/admin/definitions/teams.ts';
import { draftsIn, routingWithDrafts } from '#state/match/draft-subscriptions.ts';
import { exampleAlert } from '#state/match/example-alerts.ts';
import { configOf, routingOf, type RouteNode } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';

/** The most subscriptions that are compared with the saved subscription. */
const EXAMINED_MAX = 50;
/** The most subscriptions that the warnings name. */
const NAMED_MAX = 3;

/**
 * `takenOver` is the number of firing alerts that the change takes from subscriptions with `otherwise`. A change of several
 * definitions, such as a rename, gets no warning.
 */
export function yieldWarnings(
  state: State,
  changes: readonly DefinitionChange[],
  takenOver: number,
): readonly Warning[] {
  const { config } = configOf(state).command;
  const written = changes.length === 1 ? draftsIn(changes) : [];
  const [draft] = written;
  if (draft?.route === undefined || draft.isOtherwise === true) return [];
  if (!routingOf(config).yielding.isInUse) return [];
  const routing = routingWithDrafts(config, written);
  const [own] = routing.drafts as readonly [RouteNode];
  const { nodes } = routing.subscriptions;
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
  const listed = listText(names, yielded.length);
  const [cause, causeInForm] =
    yielded.length === 1
      ? [`the subscription ${listed} has`, `the subscription ${listed} is a catch-all`]
      : [`the subscriptions ${listed} have`, `the subscriptions ${listed} are catch-alls`];
  const effect = `and will leave the matching alerts to this subscription, such as ${first.example}${moved}`;
  const inForm = { path: 'matchers', message: `${causeInForm}, ${effect}` };
  return [worded(`${cause} "otherwise", ${effect}`, '', inForm)];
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
