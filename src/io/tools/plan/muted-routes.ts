/** Warns of paging routes that a time interval would mute at new times. The replayed range may have no alert at these times. */

import type { Config } from '#commands/config/config.ts';
import { LOUDNESS } from '#replay/messages/loudness.ts';
import { allRoutes, configOf, routingOf, type RouteNode } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { reachOf } from './reach.ts';

export function* mutedRoutes(before: State, after: State): Interruptible<readonly string[]> {
  const former = configOf(before).command.config;
  const edited = configOf(after).command.config;
  const formerNodes = allRoutes(routingOf(former));
  const nodes = allRoutes(routingOf(edited));
  const keys = new Set(nodes.map(({ key }) => key));
  // An edit of its matchers gives a route a new key. Such a route is compared with the routes whose keys are gone.
  const byKey = Map.groupBy(formerNodes, ({ key }) => (keys.has(key) ? key : null));
  const pages = (state: State, node: RouteNode): boolean =>
    reachOf(state, [node]).loudness === LOUDNESS.wakes;
  const warnings: string[] = [];
  for (const node of nodes) {
    const { activeIntervals: active, muteIntervals: mute } = node.route;
    if (active.length + mute.length === 0 || !pages(after, node)) continue;
    yield;
    const were = (byKey.get(node.key) ?? byKey.get(null) ?? []).filter((each) =>
      pages(before, each),
    );
    const mutedBefore = new Set(were.flatMap(({ route }) => timesOf(former, route.muteIntervals)));
    const newMutes = mute.filter((name) => !mutedBefore.has(timesOf(edited, [name]).join()));
    const activeNow = new Set(timesOf(edited, active));
    const staysActive = were.some(
      ({ route: { activeIntervals: was } }) =>
        was.length > 0 && timesOf(former, was).every((times) => activeNow.has(times)),
    );
    const when = [
      ...newMutes.map((name) => `during ${name}`),
      ...(active.length === 0 || staysActive ? [] : [`outside ${active.join(' and ')}`]),
    ];
    if (when.length > 0)
      warnings.push(
        `the alerts of the route ${node.key} would page nobody ${when.join(', or ')}, unless another route pages for them at those times`,
      );
  }
  return warnings;
}

/** Returns a text for each named interval. Two texts are equal if their intervals have the same times. */
function timesOf({ timeIntervals }: Config, names: readonly string[]): readonly string[] {
  return names.map((name) =>
    JSON.stringify({ ...timeIntervals.find((each) => each.name === name), name: '' }),
  );
}
