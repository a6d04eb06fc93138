/** Finds the definitions of the first team, which so far gets every alert, and changes them when a further team is added. */

import type { DefinitionItem, DefinitionKind } from '../../../../service/api/definitions.ts';
import { renameItem } from '../../definitions/editor/requests.ts';
import { mapsOf, textsOf } from '../../definitions/sentences.ts';
import { QUIET_NAME } from '../choices.ts';
import type { Cluster } from '../cluster.ts';
import { named } from '../names.ts';
import { isForSomeAlerts, ownDefinitions, stepsOf } from '../own.ts';
import { POLICY_NAME } from '../rotation.ts';

export interface FirstTeam {
  /** The policy that pages, and then any policy for warnings. Empty if there is no first team beside this team. */
  readonly policies: readonly DefinitionItem[];
  /** The subscriptions of these policies that take the alerts of every team. */
  readonly catchAlls: readonly DefinitionItem[];
  /** The catch-alls that lack `otherwise`. */
  readonly unyielding: readonly DefinitionItem[];
}

export function firstTeamOf(cluster: Cluster): FirstTeam {
  const { gapSubscription, policy, quietPolicy } = ownDefinitions(cluster);
  const isOther = policy !== undefined && policy !== cluster.policy;
  const policies = isOther ? [policy, quietPolicy ?? []].flat() : [];
  const catchAlls = cluster.subscriptions.filter(
    (each) =>
      named(policies, each.definition['escalation']) !== undefined &&
      (each === gapSubscription || !isForSomeAlerts(each)),
  );
  const unyielding = catchAlls.filter(({ definition }) => definition['otherwise'] !== true);
  return { policies, catchAlls, unyielding };
}

async function addKeys(
  cluster: Cluster,
  kind: DefinitionKind,
  items: readonly DefinitionItem[],
  keys: object,
): Promise<readonly string[]> {
  const warnings: string[] = [];
  for (const item of items.filter(({ owner }) => owner === 'api')) {
    const saved = await cluster.write(kind, item.name, { ...item.definition, ...keys }, item);
    warnings.push(...(saved.warnings ?? []));
  }
  return warnings;
}

/** Gives `otherwise` to the first team's subscriptions, as far as the API owns them. Returns the server's warnings. */
export function makeCatchAllsYield(cluster: Cluster): Promise<readonly string[]> {
  return addKeys(cluster, 'subscriptions', firstTeamOf(cluster).unyielding, { otherwise: true });
}

/**
 * Makes the people of the first team's schedules the team `name`, and gives that team the schedules, the policies and the
 * catch-alls that have no team. The policies come last, so that the setup offers this again after a failure.
 * A policy that still has the name which the setup gave it is renamed after the team.
 */
export async function nameFirstTeam(name: string, cluster: Cluster): Promise<void> {
  const { catchAlls, policies } = firstTeamOf(cluster);
  const notified = policies.flatMap((each) => stepsOf(each).flatMap(({ notify = [] }) => notify));
  const schedules = cluster.schedules.filter((each) => notified.includes(each.name));
  const existing = named(cluster.teams, name);
  const people = [existing ?? [], schedules]
    .flat()
    .flatMap(({ definition }) => [definition, ...mapsOf(definition['rotations'])])
    .flatMap((each) => [each['people']].flat().flatMap(textsOf));
  const pagedDirectly = notified.filter((each) => named(cluster.people, each) !== undefined);
  const team = { ...existing?.definition, people: [...new Set([...people, ...pagedDirectly])] };
  if (existing?.owner !== 'file') await cluster.write('teams', name, team, existing ?? null);
  const owned = { schedules, subscriptions: catchAlls, escalations: policies.toReversed() };
  for (const kind of ['schedules', 'subscriptions', 'escalations'] as const) {
    const items = owned[kind].filter((each) => each.team === undefined);
    await addKeys(cluster, kind, items, { team: name });
  }
  // A policy would take the pages by hand from a person or a schedule of the same name.
  const taken = [...cluster.policies, ...cluster.people, ...cluster.schedules];
  for (const [from, to] of [
    [POLICY_NAME, name],
    [QUIET_NAME, `${name}-${QUIET_NAME}`],
  ] as const) {
    if (named(policies, from)?.owner !== 'api' || named(taken, to) !== undefined) continue;
    // If the server refuses the new name, the policy works as well under its old name.
    await renameItem('escalations', from, to).catch(() => null);
  }
}
