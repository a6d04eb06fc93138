/** The setup's choices of which alerts page, and the subscriptions that stand for them. */

import type { DefinitionItem } from '../../../../api/definitions.ts';
import type { Cluster } from './cluster.ts';
import { unusedName } from './names.ts';
import { EARLIER, GAPS, URGENT, WARNINGS } from './matchers.ts';
import { exclusionsOf, exclusionsOfWarnings, matchersOf, stepsOf, type Item } from './own.ts';

export interface Choice {
  readonly title: string;
  readonly text: string;
  /** What happens once the choice is saved. */
  readonly outcome: string;
  /** The matchers of the alerts that page. */
  readonly matchers: readonly string[];
  /** The matchers of a second subscription, which sends warnings to a policy of low urgency. */
  readonly warnings?: readonly string[];
}

/** The name of the policy and of the subscription for warnings. */
const QUIET_NAME = 'can-wait';

/** The name of the subscription for the alerts about gaps in schedules. */
const GAPS_NAME = 'schedule-gaps';

/** The first choice is the default. With it, every alert that needs an action reaches the person on call. */
export const CHOICES: readonly [Choice, ...Choice[]] = [
  {
    title: 'Everything above a warning, and quiet warnings',
    text: 'An alert pages unless its severity means a warning or less, such as warning, low or info. So critical, error, an unknown severity and a missing severity all page. Warnings reach the person on call as messages without a sound.',
    outcome: 'Alerts above a warning page whoever is on call. Warnings arrive without a sound.',
    matchers: URGENT,
    warnings: WARNINGS,
  },
  {
    title: 'Everything above a warning, and no warnings',
    text: 'Choose this if warnings already go elsewhere, such as to a chat. Otherwise a banner says that they reach nobody.',
    outcome: 'Alerts above a warning page whoever is on call.',
    matchers: URGENT,
  },
];

const ONLY_CRITICAL =
  'An earlier release saved this choice. An alert with severity="error", with an unknown severity or without a severity pages nobody.';

/** The choices of release 0.4.0. Such a choice is shown only while the cluster has it. */
const EARLIER_CHOICES: readonly Choice[] = [
  {
    title: 'Only critical alerts, and quiet warnings',
    text: ONLY_CRITICAL,
    outcome: 'Critical alerts page whoever is on call. Warnings arrive without a sound.',
    matchers: EARLIER.critical,
    warnings: EARLIER.warnings,
  },
  {
    title: 'Only critical alerts',
    text: ONLY_CRITICAL,
    outcome: 'Critical alerts page whoever is on call.',
    matchers: EARLIER.critical,
  },
  {
    title: 'Nearly all alerts',
    text: 'An earlier release saved this choice. Every alert pages, also a warning at night, unless its severity is info or none.',
    outcome: 'Nearly all alerts page whoever is on call.',
    matchers: EARLIER.nearlyAll,
  },
];

/** Returns the choice that the cluster has. Returns undefined without a subscription, or if it was written elsewhere. */
export function storedChoice({ quietSubscription, subscription }: Cluster): Choice | undefined {
  const isQuiet = quietSubscription !== undefined;
  const alike = [...CHOICES, ...EARLIER_CHOICES].filter(
    ({ matchers }) => exclusionsOf(subscription, matchers) !== null,
  );
  return alike.find(({ warnings }) => (warnings !== undefined) === isQuiet) ?? alike[0];
}

/** Returns the matchers of each subscription: first the paging subscription, then any subscription for warnings. */
export function matcherLists({ matchers, warnings }: Choice): Lists {
  return warnings === undefined ? [matchers] : [matchers, warnings];
}

/** A list of matchers for each subscription of a choice. */
type Lists = readonly (readonly string[])[];

/** Returns the matchers by which the stored subscriptions leave alerts out, in the order of {@link matcherLists}. */
export function storedExclusions(cluster: Cluster): Lists {
  const matchers = storedChoice(cluster)?.matchers;
  const paging = (matchers && exclusionsOf(cluster.subscription, matchers)) ?? [];
  return [paging, exclusionsOfWarnings(cluster.quietSubscription) ?? paging];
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
  const gaps = gapSubscription(cluster);
  if (warnings === undefined) {
    for (const each of [quiet, gaps])
      if (each !== undefined) await cluster.write('subscriptions', each.name, null, each);
    return saved?.warnings ?? [];
  }
  const escalation = (cluster.quietPolicy ?? (await addQuietPolicy(policy, cluster))).name;
  const quietName = quiet?.name ?? unusedName(QUIET_NAME, subscriptions);
  const keys = { ...quiet?.definition, matchers: warnings, escalation };
  await cluster.write('subscriptions', quietName, keys, quiet ?? null);
  // An alert must match all matchers of a subscription, so the subscription for warnings cannot take this alert too.
  if (gaps === undefined) {
    const gapsName = unusedName(GAPS_NAME, subscriptions);
    await cluster.write('subscriptions', gapsName, { matchers: GAPS, escalation }, null);
  }
  return saved?.warnings ?? [];
}

/** Returns the subscription that sends the alerts about gaps to the policy for warnings. */
function gapSubscription({ quietPolicy, subscriptions }: Cluster): DefinitionItem | undefined {
  return subscriptions.find(
    (each) =>
      each.owner === 'api' &&
      quietPolicy !== undefined &&
      each.definition['escalation'] === quietPolicy.name &&
      exclusionsOf(each, GAPS) !== null,
  );
}

/** Returns a policy for warnings that is not saved yet. It notifies the first step of `policy`. */
export function newQuietPolicy(policy: DefinitionItem, { policies }: Cluster): Item {
  const steps = [{ notify: stepsOf(policy)[0]?.notify, wait: '4h' }];
  const name = unusedName(QUIET_NAME, policies);
  return { name, owner: 'api', version: 0, definition: { urgency: 'low', steps } };
}

export function addQuietPolicy(policy: DefinitionItem, cluster: Cluster): Promise<DefinitionItem> {
  const { definition, name } = newQuietPolicy(policy, cluster);
  return cluster.write('escalations', name, definition, null);
}
