/** The setup's choices of which alerts page, and the subscriptions that stand for them. */

import type { DefinitionItem } from '../../../../api/definitions.ts';
import type { Cluster } from './cluster.ts';
import { unusedName } from './names.ts';
import { CRITICAL, exclusionsOf, matchersOf, NEARLY_ALL, stepsOf, WARNINGS } from './own.ts';

export interface Choice {
  readonly title: string;
  readonly text: string;
  /** What happens once the choice is saved. */
  readonly outcome: string;
  /** The matchers of the alerts that page. */
  readonly matchers: readonly string[];
  /** If true, a second subscription sends warnings to a policy of low urgency. */
  readonly hasQuietWarnings: boolean;
}

/** The name of the policy and of the subscription for warnings. */
const QUIET_NAME = 'can-wait';

/** The first choice is the default. With it, neither critical alerts nor warnings reach nobody. */
export const CHOICES: readonly [Choice, ...Choice[]] = [
  {
    title: 'Critical alerts, and quiet warnings',
    text: 'Alerts with severity="critical" page. Alerts with severity="warning" reach the person on call as messages without a sound.',
    outcome: 'Critical alerts page whoever is on call. Warnings arrive without a sound.',
    matchers: CRITICAL,
    hasQuietWarnings: true,
  },
  {
    title: 'Only critical alerts',
    text: 'Choose this if warnings already go elsewhere, such as to a chat. Otherwise a banner says that they reach nobody.',
    outcome: 'Critical alerts page whoever is on call.',
    matchers: CRITICAL,
    hasQuietWarnings: false,
  },
  {
    title: 'Nearly all alerts',
    text: 'Every alert pages, also at night, unless its severity is info or none. Choose this if your rules have no severity.',
    outcome: 'Nearly all alerts page whoever is on call.',
    matchers: NEARLY_ALL,
    hasQuietWarnings: false,
  },
];

/** Returns the choice that the cluster has. Returns undefined without a subscription, or if it was written elsewhere. */
export function storedChoice({ quietSubscription, subscription }: Cluster): Choice | undefined {
  const isQuiet = quietSubscription !== undefined;
  const alike = CHOICES.filter(({ matchers }) => exclusionsOf(subscription, matchers) !== null);
  return alike.find(({ hasQuietWarnings }) => hasQuietWarnings === isQuiet) ?? alike[0];
}

/** Returns the matchers of each subscription: first the paging subscription, then any subscription for warnings. */
export function matcherLists({ hasQuietWarnings, matchers }: Choice): Lists {
  return hasQuietWarnings ? [matchers, WARNINGS] : [matchers];
}

/** A list of matchers for each subscription of a choice. */
type Lists = readonly (readonly string[])[];

/** Returns the matchers by which the stored subscriptions leave alerts out, in the order of {@link matcherLists}. */
export function storedExclusions(cluster: Cluster): Lists {
  const matchers = storedChoice(cluster)?.matchers;
  const paging = (matchers && exclusionsOf(cluster.subscription, matchers)) ?? [];
  return [paging, exclusionsOf(cluster.quietSubscription, WARNINGS) ?? paging];
}

/** Says which alerts page in a cluster that has a subscription. */
export function pagingText(cluster: Cluster): string {
  const { policy, subscription } = cluster;
  const choice = storedChoice(cluster);
  if (choice === undefined)
    return `Alerts with ${matchersOf(subscription).join(', ')} go to the policy ${policy?.name}.`;
  const [exclusions = []] = storedExclusions(cluster);
  if (exclusions.length === 0) return choice.outcome;
  return `${choice.outcome} Only alerts with ${exclusions.join(', ')} page.`;
}

/** Saves the subscriptions of a choice, and returns the server's warnings. */
export async function saveChoice(
  [matchers, warnings]: Lists,
  policy: DefinitionItem,
  cluster: Cluster,
): Promise<readonly string[]> {
  const { quietSubscription: quiet, subscription, subscriptions } = cluster;
  const name = subscription?.name ?? unusedName(policy.name, subscriptions);
  const definition = { ...subscription?.definition, matchers, escalation: policy.name };
  const saved = await cluster.write('subscriptions', name, definition, subscription ?? null);
  if (warnings !== undefined) {
    const escalation = cluster.quietPolicy?.name ?? (await addQuietPolicy(policy, cluster));
    const quietName = quiet?.name ?? unusedName(QUIET_NAME, subscriptions);
    const keys = { ...quiet?.definition, matchers: warnings, escalation };
    await cluster.write('subscriptions', quietName, keys, quiet ?? null);
  } else if (quiet !== undefined) await cluster.write('subscriptions', quiet.name, null, quiet);
  return saved?.warnings ?? [];
}

/** Makes a policy for warnings that tells the first step of `policy`, and returns its name. */
async function addQuietPolicy(policy: DefinitionItem, cluster: Cluster): Promise<string> {
  const name = unusedName(QUIET_NAME, cluster.policies);
  const steps = [{ notify: stepsOf(policy)[0]?.notify, wait: '4h' }];
  await cluster.write('escalations', name, { urgency: 'low', steps }, null);
  return name;
}
