/**
 * Finds the setup's own policy and subscriptions among the definitions of the cluster. It goes by their content, because
 * users rename them, and add others beside them.
 */

import { EARLIER, URGENT, WARNINGS } from './matchers.ts';
import { POLICY_NAME } from './rotation.ts';

/** The parts of a stored definition that the search needs. */
export interface Item {
  readonly name: string;
  readonly owner: string;
  readonly version: number;
  readonly definition: Readonly<Record<string, unknown>>;
}

interface Definitions<T extends Item> {
  readonly policies: readonly T[];
  readonly schedules: readonly T[];
  readonly subscriptions: readonly T[];
}

export interface Own<T> {
  /** The policy that the setup is about. Undefined if the setup has yet to make it. */
  readonly policy: T | undefined;
  /** Whether the setup made `policy`, or the user turned on paging for it. The setup changes no other policy. */
  readonly isSetupPolicy: boolean;
  /** The subscription that sends the chosen alerts to `policy`. */
  readonly subscription: T | undefined;
  /** The subscription that sends warnings to the same people without a sound. */
  readonly quietSubscription: T | undefined;
  /** The policy of low urgency for these warnings. It stays when its subscription is deleted. */
  readonly quietPolicy: T | undefined;
}

/** The `ack_hold` that the setup gives to a new policy. */
export const ACK_HOLD = '1h';

const URGENT_MATCHERS: ReadonlySet<string> = new Set([...URGENT, ...EARLIER.critical]);

interface Step {
  readonly notify?: readonly string[];
  readonly wait?: string;
}

export function stepsOf(policy: Item | undefined): readonly Step[] {
  return (policy?.definition['steps'] ?? []) as readonly Step[];
}

/** Returns the matchers of a subscription in one spelling: with quotes, and without spaces around the operator. */
export function matchersOf(subscription: Item | undefined): readonly string[] {
  return ((subscription?.definition['matchers'] ?? []) as readonly string[]).map(spelled);
}

export function spelled(matcher: string): string {
  const [, name, operator, value = ''] =
    /^\s*([\w.:-]+)\s*(=~|!~|!=|=)\s*(".*"|[^",]*?)\s*$/.exec(matcher) ?? [];
  if (name === undefined) return matcher;
  return `${name}${operator}${value.startsWith('"') ? value : `"${value}"`}`;
}

/**
 * Returns the matchers, such as `env!="staging"`, by which a subscription takes fewer alerts than `base`. Returns null
 * if the subscription differs from `base` in another way.
 */
export function exclusionsOf(
  subscription: Item | undefined,
  base: readonly string[],
): readonly string[] | null {
  const matchers = matchersOf(subscription);
  const others = matchers.filter((each) => !base.includes(each));
  const isNarrowed = others.every((each) => /^(?:"[^"]*"|[^=!]+)![=~]/.test(each));
  return isNarrowed && base.every((each) => matchers.includes(each)) ? others : null;
}

/** Returns the item with the highest score that is not negative. Among equals, the item that was changed first wins. */
function best<T extends Item>(items: readonly T[], score: (item: T) => number): T | undefined {
  return items
    .map((item) => ({ item, points: score(item) }))
    .filter(({ points }) => points >= 0)
    .toSorted((a, b) => b.points - a.points || a.item.version - b.item.version)[0]?.item;
}

function isOfChoice(subscription: Item): boolean {
  const bases = [URGENT, EARLIER.critical, EARLIER.nearlyAll];
  return bases.some((base) => exclusionsOf(subscription, base) !== null);
}

/** Returns the matchers by which a subscription for warnings leaves alerts out, or null for any other subscription. */
export function exclusionsOfWarnings(subscription: Item | undefined): readonly string[] | null {
  return exclusionsOf(subscription, WARNINGS) ?? exclusionsOf(subscription, EARLIER.warnings);
}

/** Whether a subscription asks for a label other than the severity, such as `team="db"`. */
function isForSomeAlerts(subscription: Item): boolean {
  return matchersOf(subscription).some((each) => /^(?!severity=)[^=!]+=/.test(each));
}

/** Whether a policy has the name and the hold that the setup gives to a new policy. */
function isAsCreated({ definition, name }: Item): boolean {
  return name.replace(/-\d+$/, '') === POLICY_NAME && definition['ack_hold'] === ACK_HOLD;
}

export function ownDefinitions<T extends Item>(all: Definitions<T>): Own<T> {
  const byPolicy = new Map<unknown, T[]>();
  for (const each of all.subscriptions) {
    const name = each.definition['escalation'];
    byPolicy.set(name, [...(byPolicy.get(name) ?? []), each]);
  }
  const leadingTo = (policy: T | undefined): readonly T[] =>
    (policy && byPolicy.get(policy.name)) ?? [];
  const schedules = new Set(all.schedules.map(({ name }) => name));
  const isOfSetup = (each: T): boolean => isAsCreated(each) || leadingTo(each).some(isOfChoice);
  const policy = best(all.policies, (each) => {
    const isOfOtherTeam =
      !isOfSetup(each) && leadingTo(each).length > 0 && leadingTo(each).every(isForSomeAlerts);
    if (each.definition['urgency'] === 'low' || isOfOtherTeam) return -1;
    const points =
      10 * Number(isOfSetup(each)) +
      4 * Number(schedules.has(stepsOf(each)[0]?.notify?.[0] ?? '')) +
      4 * Number(leadingTo(each).some(isOfChoice)) +
      3 * Number(each.name === POLICY_NAME) +
      2 * Number(each.definition['ack_hold'] === ACK_HOLD);
    // A policy without any of these signs, and with subscriptions of its own, was made for other alerts.
    return points - Number(leadingTo(each).length > 0 && !leadingTo(each).some(isOfChoice));
  });
  const subscription = best(
    leadingTo(policy),
    (each) =>
      4 * Number(isOfChoice(each)) +
      2 * Number(each.name === policy?.name || each.name === POLICY_NAME) +
      Number(matchersOf(each).some((matcher) => URGENT_MATCHERS.has(matcher))),
  );
  const quietOf = (each: T | undefined): T | undefined =>
    leadingTo(each).find((one) => one.owner === 'api' && exclusionsOfWarnings(one) !== null);
  const firstOf = (each: T | undefined): string => JSON.stringify(stepsOf(each)[0]?.notify);
  const quietPolicy = best(all.policies, (each) =>
    each.definition['urgency'] === 'low' && firstOf(each) === firstOf(policy)
      ? Number(quietOf(each) !== undefined)
      : -1,
  );
  return {
    policy,
    isSetupPolicy: policy !== undefined && isOfSetup(policy),
    subscription,
    quietPolicy,
    quietSubscription: quietOf(quietPolicy),
  };
}
