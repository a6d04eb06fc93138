/** The setup's choices of which alerts page, and the subscriptions that stand for them. */

import type { DefinitionItem } from '#service/api/definitions.ts';
import type { Warning } from '#service/api/problems.ts';
import { warningsIn } from '../definitions/warnings/words.ts';
import type { Cluster } from './cluster.ts';
import { GAPS, URGENT, WARNINGS } from './matchers.ts';
import { nameInRun, ownerKeys, unusedName } from './names.ts';
import { exclusionsOf, matchersOf, selectorOf, stepsOf, type Item } from './own.ts';
import { selectorFor } from './selector.ts';

export interface Choice {
  readonly title: string;
  readonly text: string;
  /** Which alerts page once the choice is saved. */
  readonly outcome: string;
  /** The matchers of the alerts that page. */
  readonly matchers: readonly string[];
  /** The matchers of a second subscription, which sends warnings to a policy of low urgency. */
  readonly warnings?: readonly string[];
}

/** The name of the policy and of the subscription for warnings. */
export const QUIET_NAME = 'can-wait';

/** The name of the subscription for the alerts about gaps in schedules. */
const GAPS_NAME = 'schedule-gaps';

/** The first choice is the default. With it, every alert that needs an action reaches the person on call. */
export const CHOICES: readonly [Choice, ...Choice[]] = [
  {
    title: 'Everything above a warning, and quiet warnings',
    text: 'An unknown or missing severity pages too.',
    outcome: 'Alerts above a warning page whoever is on call.',
    matchers: URGENT,
    warnings: WARNINGS,
  },
  {
    title: 'Everything above a warning, and no warnings',
    text: 'Choose this only if warnings already go elsewhere, such as to a chat.',
    outcome: 'Alerts above a warning page whoever is on call.',
    matchers: URGENT,
  },
];

/** Returns the choice that the cluster has. Returns undefined without a subscription, or if it was written elsewhere. */
export function storedChoice({ quietSubscription, subscription }: Cluster): Choice | undefined {
  const isQuiet = quietSubscription !== undefined;
  const alike = CHOICES.filter(({ matchers }) => exclusionsOf(subscription, matchers) !== null);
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
  return [paging, exclusionsOf(cluster.quietSubscription, WARNINGS) ?? paging];
}

/** Says which alerts page in a cluster that has a subscription. `isChatOnly` tells whether warnings go only to a chat. */
export function pagingText(cluster: Cluster, isChatOnly: boolean): string {
  const { policy, subscription } = cluster;
  const choice = storedChoice(cluster);
  if (choice === undefined)
    return `Alerts with ${matchersOf(subscription).join(', ')} go to the policy ${policy?.name}.`;
  const [exclusions = []] = storedExclusions(cluster);
  const conditions = [...selectorOf(subscription), ...exclusions];
  const ofWarnings = isChatOnly ? 'go only to the chat' : 'arrive without a sound';
  const outcome = choice.warnings ? `${choice.outcome} Warnings ${ofWarnings}.` : choice.outcome;
  if (conditions.length === 0) return outcome;
  return `${outcome} This applies to alerts with ${conditions.join(', ')}.`;
}

/** Saves the subscriptions of a choice, and returns the server's warnings. */
export async function saveChoice(
  [matchers, warnings]: Lists,
  policy: DefinitionItem,
  cluster: Cluster,
): Promise<readonly Warning[]> {
  const { gapSubscription: gaps, quietSubscription: quiet, subscription, subscriptions } = cluster;
  const write = (over: DefinitionItem | undefined, wanted: string, keys: object) => {
    const definition = {
      ...(over?.definition ?? ownerKeys(cluster)),
      ...keys,
      setup: cluster.run,
    };
    const name = over?.name ?? unusedName(wanted, subscriptions);
    return cluster.write('subscriptions', name, definition, over ?? null);
  };
  const saved = await write(subscription, policy.name, { matchers, escalation: policy.name });
  if (warnings === undefined) {
    for (const each of [quiet, gaps])
      if (each !== undefined) await cluster.write('subscriptions', each.name, null, each);
    return warningsIn(saved);
  }
  const escalation = (cluster.quietPolicy ?? (await addQuietPolicy(policy, cluster))).name;
  // If the paging subscription is a catch-all, a new subscription for warnings must leave other teams' alerts too.
  const otherwise = subscription?.definition['otherwise'] === true && { otherwise: true };
  const keys = { matchers: warnings, escalation, ...(quiet === undefined && otherwise) };
  await write(quiet, nameInRun(cluster, QUIET_NAME), keys);
  // An alert must match all matchers of a subscription, so the subscription for warnings cannot take this alert too.
  if (gaps === undefined) {
    const ofGaps = { matchers: gapMatchers(policy, cluster), escalation, ...otherwise };
    await write(undefined, nameInRun(cluster, GAPS_NAME), ofGaps);
  }
  return warningsIn(saved);
}

/** The alert about a gap has no label of a team, so a further team selects it by the names of its schedules. */
function gapMatchers(policy: DefinitionItem, { run }: Cluster): readonly string[] {
  const values = stepsOf(policy).flatMap(({ notify = [] }) => notify);
  return run === 'first' ? GAPS : [...GAPS, selectorFor('schedule', values)];
}

/** Returns a policy for warnings that is not saved yet. It notifies the first step of `policy`. */
export function newQuietPolicy(policy: DefinitionItem, cluster: Cluster): Item {
  const steps = [{ notify: stepsOf(policy)[0]?.notify, wait: '4h' }];
  const name = unusedName(nameInRun(cluster, QUIET_NAME), cluster.policies);
  const definition = { urgency: 'low', steps, ...ownerKeys(cluster), setup: cluster.run };
  return { name, owner: 'api', version: 0, definition };
}

export function addQuietPolicy(policy: DefinitionItem, cluster: Cluster): Promise<DefinitionItem> {
  const { definition, name } = newQuietPolicy(policy, cluster);
  return cluster.write('escalations', name, definition, null);
}
