/** Finds the definitions of the first team, which so far gets every alert, and changes them when a further team is added. */

import type { DefinitionItem, DefinitionKind } from '#service/api/definitions.ts';
import { mapsOf, textsOf } from '../../definitions/sentences.ts';
import { QUIET_NAME, storedExclusions } from '../choices.ts';
import type { Cluster } from '../cluster.ts';
import { URGENT } from '../matchers.ts';
import { named, ownerKeys, unusedName } from '../names.ts';
import { isForSomeAlerts, isQuietPolicy, ownDefinitions, stepsOf } from '../own.ts';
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

/** Returns the policy that a catch-all pages, whichever team owns it. Returns undefined if the cluster has no catch-all. */
export function catchAllPolicyOf({ policies, subscriptions }: Cluster): DefinitionItem | undefined {
  return subscriptions
    .filter((each) => each.definition['otherwise'] === true && !isForSomeAlerts(each))
    .flatMap(({ definition }) => named(policies, definition['escalation']) ?? [])
    .find((policy) => !isQuietPolicy(policy));
}

/** Makes the new team the catch-all, in a cluster without a first team. */
export async function addCatchAll(cluster: Cluster): Promise<void> {
  const [exclusions = []] = storedExclusions(cluster);
  const definition = {
    ...ownerKeys(cluster),
    matchers: [...URGENT, ...exclusions],
    escalation: cluster.policy?.name,
    otherwise: true,
  };
  const name = unusedName('catch-all', cluster.subscriptions);
  await cluster.writeChecked('subscriptions', name, definition, null);
}

async function addKeys(
  write: Cluster['write'],
  kind: DefinitionKind,
  items: readonly DefinitionItem[],
  keys: object,
): Promise<void> {
  for (const item of items.filter(({ owner }) => owner === 'api'))
    await write(kind, item.name, { ...item.definition, ...keys }, item);
}

/** Gives `otherwise` to the first team's subscriptions, as far as the API owns them. */
export function makeCatchAllsYield(cluster: Cluster): Promise<void> {
  const { unyielding } = firstTeamOf(cluster);
  return addKeys(cluster.writeChecked, 'subscriptions', unyielding, { otherwise: true });
}

/**
 * Makes the people of the first team's schedules the team `name`, and gives that team the schedules, the policies and the
 * catch-alls that have no team. The policies come last, so that the setup offers this again after a failure.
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
    await addKeys(cluster.write, kind, items, { team: name });
  }
}

/** Returns the new names, after the team `name`, for the first team's policies that still have their names from the setup. */
export function policyRenames(name: string, cluster: Cluster) {
  const { policies } = firstTeamOf(cluster);
  return [
    { from: POLICY_NAME, to: name },
    { from: QUIET_NAME, to: `${name}-${QUIET_NAME}` },
  ].filter(({ from, to }) => from !== to && named(policies, from)?.owner === 'api');
}
