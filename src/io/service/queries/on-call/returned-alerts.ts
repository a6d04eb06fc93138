/** Warns of an edit of a policy or of its chat after which a catch-all no longer yields the alerts of that policy's subscriptions. */

import { labelsText } from '#commands/labels.ts';
import { teamOf } from '#fold/admin/definitions/teams.ts';
import { exampleAlert } from '#state/match/example-alerts.ts';
import { configOf, routesOf, routingOf, type RouteNode } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { NAMED_MAX } from './moved-shifts.ts';

/** Returns one warning for each such catch-all, even if no alert fires now. */
export function* returnedAlertWarnings(
  before: State,
  after: State,
): Interruptible<readonly string[]> {
  const former = configOf(before).command.config;
  const edited = configOf(after).command.config;
  const hasOtherChats = former.yieldsToChats && former.receivers !== edited.receivers;
  if (former.escalations === edited.escalations && !hasOtherChats) return [];
  const old = routingOf(former);
  const routing = routingOf(edited);
  const catchAlls = routing.subscriptions.nodes.filter((node) =>
    routing.yielding.isOtherwise(node),
  );
  const warnings = new Map<RouteNode, string>();
  for (const own of routing.subscriptions.nodes) {
    yield;
    if (routing.yielding.takesUpTo(own) >= old.yielding.takesUpTo(own)) continue;
    for (const catchAll of catchAlls) {
      yield;
      if (!old.yielding.yieldsTo(catchAll, own)) continue;
      const labels = exampleAlert([...own.route.matchers, ...catchAll.route.matchers]);
      if (labels === null || !routesOf(routing, labels).includes(catchAll)) continue;
      const { escalation = '', subscription = '' } = catchAll.route;
      const team =
        teamOf(after, 'escalations', escalation) ?? teamOf(after, 'subscriptions', subscription);
      const ofTeam = team === undefined ? '' : ` of the team ${JSON.stringify(team)}`;
      const isChatTaker = routing.yielding.isChatTaker(own);
      const cause =
        routing.yielding.isTaker(own) && !isChatTaker
          ? 'has low urgency'
          : 'names no person and no schedule';
      const remedy = `to prevent that, first add ${exclusionText(own)} to the subscription ${JSON.stringify(subscription)}`;
      warnings.set(
        catchAll,
        `after this change, the catch-all ${JSON.stringify(subscription)}${ofTeam} also gets alerts such as ${labelsText(labels)}, ` +
          `because the policy ${JSON.stringify(own.route.escalation)} ${cause} (hint: ${remedy})`,
      );
    }
  }
  return [...warnings.values()].slice(0, NAMED_MAX);
}

/** Proposes a matcher only for the label `team`, because another label could also exclude the alerts of other teams. */
function exclusionText({ route }: RouteNode): string {
  const team = route.matchers.find(({ name, op }) => name === 'team' && op === '=');
  return team
    ? `the matcher team!=${JSON.stringify(team.value)}`
    : 'a matcher that excludes these alerts';
}
