/**
 * Finds the policies and subscriptions that one run of the setup is about: the first run, or the run for one team.
 *
 * The setup marks what it makes with the key `setup`, because users rename definitions, and add others beside them.
 * A policy without that mark counts too, if a subscription with the setup's matchers leads to it.
 */

import { GAPS, URGENT, WARNINGS } from './matchers.ts';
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

/** Says which run of the setup the address asks for. Without a team and a schedule, it is the first run. */
export interface Target {
  readonly team?: string | undefined;
  /** A schedule, which stands for the policy that pages it. */
  readonly schedule?: string | undefined;
}

export interface Own<T> {
  /** The value of the key `setup` for what this run makes. The subscriptions of a `team` take only that team's alerts. */
  readonly run: 'first' | 'team';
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
  /** The subscription that sends the alerts about gaps in schedules to `quietPolicy`. */
  readonly gapSubscription: T | undefined;
}

export interface Step {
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

/** Whether a matcher asks for a label other than the severity, such as `team="db"`. */
function isSelecting(matcher: string): boolean {
  return /^(?!severity=)(?:"[^"]*"|[^=!]+)=/.test(matcher);
}

/** Returns the matchers by which a subscription of "Add a team" selects the team's alerts. Empty for any other subscription. */
export function selectorOf(subscription: Item | undefined): readonly string[] {
  const isOfTeam = subscription?.definition['setup'] === 'team';
  return isOfTeam ? matchersOf(subscription).filter(isSelecting) : [];
}

/**
 * Returns the matchers, such as `env!="staging"`, by which a subscription takes fewer alerts than `base`. Returns null
 * if the subscription differs from `base` in another way than by these matchers and by a team's selector.
 */
export function exclusionsOf(
  subscription: Item | undefined,
  base: readonly string[],
): readonly string[] | null {
  const matchers = matchersOf(subscription);
  const expected = [...base, ...selectorOf(subscription)];
  const others = matchers.filter((each) => !expected.includes(each));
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
  return exclusionsOf(subscription, URGENT) !== null;
}

/** Whether a subscription asks for a label other than the severity, such as `team="db"`. */
export function isForSomeAlerts(subscription: Item): boolean {
  return matchersOf(subscription).some(isSelecting);
}

export function isQuietPolicy({ definition }: Item): boolean {
  return definition['urgency'] === 'low';
}

/** Returns the steps of a policy without the receivers, such as a team's chat, that step 1 names beside people or schedules. */
export function pagingStepsOf(
  policy: Item | undefined,
  receivers: readonly Item[],
): readonly Step[] {
  return stepsOf(policy).map((step, i) => {
    const notify =
      step.notify?.filter((each) => !receivers.some(({ name }) => name === each)) ?? [];
    return i === 0 && notify.length > 0 ? { ...step, notify } : step;
  });
}

/** Whether the first steps of two policies begin with the same names. One step may have more names, such as a team's chat. */
export function startsAlike(a: Item | undefined, b: Item | undefined): boolean {
  const [ofA = [], ofB = []] = [a, b].map((each) => stepsOf(each)[0]?.notify);
  return ofA[0] === ofB[0] && ofA.slice(0, ofB.length).every((name, i) => name === ofB[i]);
}

export function ownDefinitions<T extends Item>(all: Definitions<T>, target: Target = {}): Own<T> {
  const byPolicy = new Map<unknown, T[]>();
  for (const each of all.subscriptions) {
    const name = each.definition['escalation'];
    byPolicy.set(name, [...(byPolicy.get(name) ?? []), each]);
  }
  const leadingTo = (policy: T | undefined): readonly T[] =>
    (policy && byPolicy.get(policy.name)) ?? [];
  const schedules = new Set(all.schedules.map(({ name }) => name));
  const isMarked = (each: T): boolean => each.definition['setup'] !== undefined;
  const isOfSetup = (each: T): boolean => isMarked(each) || leadingTo(each).some(isOfChoice);
  const runOf = (each: T): Own<T>['run'] => {
    const { setup, team } = each.definition;
    if (setup === 'first' || setup === 'team') return setup;
    const selects = leadingTo(each).map(isForSomeAlerts);
    return selects.every(Boolean) && (selects.length > 0 || team !== undefined) ? 'team' : 'first';
  };
  const isAsked = (each: T): boolean => {
    if (target.schedule !== undefined)
      return stepsOf(each).some(({ notify }) => notify?.includes(target.schedule ?? ''));
    return target.team === undefined
      ? runOf(each) === 'first'
      : each.definition['team'] === target.team;
  };
  const policy = best(all.policies, (each) => {
    if (isQuietPolicy(each) || !isAsked(each)) return -1;
    const points =
      20 * Number(isMarked(each)) +
      14 * Number(leadingTo(each).some(isOfChoice)) +
      4 * Number(stepsOf(each)[0]?.notify?.some((name) => schedules.has(name)) === true) +
      3 * Number(each.name === POLICY_NAME);
    // A policy without any of these signs, and with subscriptions of its own, was made for other alerts.
    const isForOthers =
      (target.team ?? target.schedule) === undefined && leadingTo(each).length > 0;
    return points - Number(isForOthers);
  });
  const subscription = best(
    leadingTo(policy),
    (each) =>
      8 * Number(isMarked(each)) +
      4 * Number(isOfChoice(each)) +
      2 * Number(each.name === policy?.name || each.name === POLICY_NAME) +
      Number(matchersOf(each).some((matcher) => URGENT.includes(matcher))),
  );
  const leadingFromApi = (each: T | undefined): readonly T[] =>
    leadingTo(each).filter(({ owner }) => owner === 'api');
  const quietOf = (each: T | undefined): T | undefined =>
    leadingFromApi(each).find((one) => exclusionsOf(one, WARNINGS) !== null);
  const quietPolicy = best(all.policies, (each) => {
    const isMadeWithPolicy =
      isMarked(each) &&
      ['setup', 'team'].every((key) => each.definition[key] === policy?.definition[key]);
    // A policy for warnings may have nothing left but the team's chat.
    const hasOnlySameChats =
      each.definition['team'] === policy?.definition['team'] &&
      stepsOf(each)[0]?.notify?.every((name) => stepsOf(policy)[0]?.notify?.includes(name));
    const isRelated = isMadeWithPolicy || hasOnlySameChats || startsAlike(each, policy);
    if (!isQuietPolicy(each) || !isRelated) return -1;
    return 2 * Number(quietOf(each) !== undefined) + Number(isMadeWithPolicy);
  });
  const askedRun = target.team === undefined ? 'first' : 'team';
  return {
    run: policy === undefined ? askedRun : runOf(policy),
    policy,
    isSetupPolicy: policy !== undefined && isOfSetup(policy),
    subscription,
    quietPolicy,
    quietSubscription: quietOf(quietPolicy),
    gapSubscription: leadingFromApi(quietPolicy).find((each) => exclusionsOf(each, GAPS) !== null),
  };
}
