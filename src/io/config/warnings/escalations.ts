/**
 * Warns of escalation policies, and of routes with a policy, that are valid but would notify other people than their
 * author intended.
 */

import type { Advice } from '#base/lib/text/form-messages.ts';
import type { Path } from '#base/schema/tree.ts';
import type { Config, Receiver, Route } from '#commands/config/config.ts';
import { matcherText, type Matcher } from '#commands/matchers.ts';
import type { OnCallSchedule } from '#commands/on-call/schedules.ts';
import { directoryOf, policiesOfCriticalAlert } from '#fold/alerting/on-call/directory.ts';
import { serves } from '#fold/alerting/on-call/urgency.ts';
import { matches } from '#state/match/matching.ts';
import { routingOf } from '#state/match/routing.ts';
import { pathText } from '../problems.ts';
import type { Reader } from '../reader.ts';
import type { AlertSource } from '../sections/own-routes.ts';
import type { RouteTree } from '../sections/routes.ts';
import { warnOfDoubleEscalations } from './double-escalations.ts';

const NAME_SOMEBODY = 'name a person or a schedule; to delay the first step';
const NOBODY_HINT: Advice = {
  hint: `${NAME_SOMEBODY}, use group_wait on the route`,
  inForm: { hint: `${NAME_SOMEBODY}, set “Wait before the first message” in the subscription` },
};

/** How many preceding siblings are examined to find out whether a route is unreachable. */
const SIBLINGS_MAX = 100;

/** Records the warnings about escalations. Call it only if the file has no problems. */
export function warnOfEscalations(
  reader: Reader,
  config: Config,
  { written }: RouteTree,
  sources: readonly AlertSource[],
): void {
  if (config.escalations === undefined) return;
  const silent = silentReceiversOf(config);
  const visit = ({ routes }: Route): void => {
    for (const [position, route] of routes.entries()) {
      warnOfSilentReceiver(reader, route, written, silent);
      if (written.get(route)?.setsEscalation === true) {
        warnOfUnreachable(
          reader,
          route,
          routes.slice(Math.max(0, position - SIBLINGS_MAX), position),
          written,
        );
      }
      visit(route);
    }
  };
  visit(config.route);
  warnOfUnusedPolicies(reader, config);
  warnOfQuietCriticalAlerts(reader, config);
  warnOfDoubleEscalations(reader, config, written, sources);
  warnOfSteps(reader, config);
}

/** Returns the names of the receivers that have no integrations. */
function silentReceiversOf({ receivers }: Config): ReadonlySet<string> {
  return new Set(
    receivers.filter(({ integrations }) => integrations.length === 0).map(({ name }) => name),
  );
}

/**
 * Warns if no route uses any policy. If only some policies are unused there is no warning, because pages by hand or
 * definitions from the API may use them.
 */
function warnOfUnusedPolicies(reader: Reader, config: Config): void {
  const [first] = config.escalations ?? [];
  if (first === undefined) return;
  if (routingOf(config).nodes.some(({ route }) => route.escalation !== undefined)) return;
  reader.warning(
    ['escalations'],
    'no route of this file names a policy, so these policies page only if a definition of the API names them',
    `write escalation: ${first.name} on the route whose alerts should page`,
  );
}

/**
 * Warns if a critical alert gets only policies of low urgency. A file in which every policy has low urgency is meant to
 * wake nobody, and gets no warning.
 */
function warnOfQuietCriticalAlerts(reader: Reader, config: Config): void {
  const policies = policiesOfCriticalAlert(config);
  const [quiet] = policies;
  const urgent = config.escalations?.find(({ urgency }) => urgency !== 'low');
  if (quiet === undefined || urgent === undefined) return;
  if (policies.some(({ urgency }) => urgency !== 'low')) return;
  reader.warning(
    ['route'],
    `an alert with only the label severity="critical" wakes nobody, because its policy "${quiet.name}" has low urgency`,
    `check the matchers of the routes, or add a first route for severity="critical" with escalation: ${urgent.name}`,
  );
}

/**
 * Warns of a route whose receiver has no integrations, but that inherits an escalation policy. Such a route is meant to
 * drop alerts, yet the policy still notifies people.
 */
function warnOfSilentReceiver(
  reader: Reader,
  route: Route,
  written: RouteTree['written'],
  silent: ReadonlySet<string>,
): void {
  const { escalation, receiver, routes } = route;
  const own = written.get(route);
  if (escalation === undefined || !silent.has(receiver)) return;
  if (own === undefined || !own.setsReceiver || own.setsEscalation) return;
  // A child without matchers takes every alert, so no alert stays with this route.
  if (routes.some(({ matchers }) => matchers.length === 0)) return;
  reader.warning(
    [...own.path, 'receiver'],
    `the receiver "${receiver}" has no channels, but this route inherits the policy "${escalation}", which still pages people`,
    `write escalation: '' on this route to page nobody, or escalation: ${escalation} if the pages are meant`,
  );
}

/**
 * Warns of a route with an escalation policy that no alert can reach. That is so if an earlier sibling has no
 * `continue`, and the route's matchers imply all matchers of that sibling.
 */
function warnOfUnreachable(
  reader: Reader,
  route: Route,
  earlier: readonly Route[],
  written: RouteTree['written'],
): void {
  const { escalation, matchers } = route;
  if (escalation === undefined) return;
  const own = new Set(matchers.map(matcherText));
  const valuesByLabel = new Map(matchers.map((matcher) => [matcher.name, listedValues(matcher)]));
  const follows = (matcher: Matcher): boolean =>
    own.has(matcherText(matcher)) ||
    valuesByLabel.get(matcher.name)?.every((value) => matches(matcher, value)) === true;
  const taker = earlier.find(
    (each) =>
      !each.continue &&
      each.isOfDefinition === route.isOfDefinition &&
      each.intake === route.intake &&
      each.matchers.every(follows),
  );
  const takerPath = taker && written.get(taker)?.path;
  const path = written.get(route)?.path;
  if (takerPath === undefined || path === undefined) return;
  reader.warning(
    [...path, 'escalation'],
    `no alert reaches this route and its policy "${escalation}", because ${pathText(takerPath)} takes them all first`,
    `move this route above ${pathText(takerPath)}, or write continue: true there`,
  );
}

/**
 * Returns all values that satisfy a matcher such as `a="x"` or `a=~"x|y"`. Returns undefined for any other form of
 * matcher.
 */
export function listedValues({ op, value }: Matcher): readonly string[] | undefined {
  if (op === '=') return [value];
  return op === '=~' && /^[\w|-]{1,256}$/.test(value) ? value.split('|') : undefined;
}

/** Warns of steps that notify nobody, or the same person twice. `config` has only the policies that `reader` read. */
export function warnOfSteps(reader: Reader, config: Config): void {
  const silent = silentReceiversOf(config);
  const items = reader.presentItems(reader.sections['escalations'], ['escalations']);
  const originals = originalsOf(config.schedules ?? []);
  for (const [i, { steps, urgency }] of (config.escalations ?? []).entries()) {
    /** The schedules that the policy has named so far. Identical schedules share one key. */
    const named = new Map<string, string>();
    for (const [position, { notify }] of steps.entries()) {
      const path = [...(items[i]?.[1] ?? []), 'steps', position, 'notify'];
      if (notify.every((name) => silent.has(name))) {
        reader.warning(
          path,
          `this step notifies nobody, because the receiver "${notify[0]}" has no channels`,
          NOBODY_HINT,
        );
      }
      if (urgency === 'low') warnOfSkipped(reader, path, config, notify);
      for (const name of notify) {
        const original = originals.get(name);
        if (original === undefined) continue;
        const twin = named.get(original) ?? name;
        named.set(original, twin);
        if (twin === name) continue;
        reader.warning(
          path,
          `the schedules "${twin}" and "${name}" have the same rotations, so both page the same person`,
          `in "${name}", move the first of the people to the end of the list`,
        );
      }
    }
  }
}

/** Warns of each person or receiver whom a step of low urgency names, but can send no quiet message. */
function warnOfSkipped(
  reader: Reader,
  path: Path,
  config: Config,
  notify: readonly string[],
): void {
  for (const name of namedBy(config, notify)) {
    const receiver = routingOf(config).receivers.get(name);
    if (receiver === undefined || !lacksQuietChannel(receiver)) continue;
    reader.warning(
      path,
      `this step of low urgency skips "${name}", who has no channel for quiet messages`,
      quietChannelHint(name),
    );
  }
}

/** Warns if a policy of low urgency in `config` can reach a person of the API who has no channel for quiet messages. */
export function warnOfSkippedPerson(reader: Reader, config: Config, person: Receiver): void {
  if (!lacksQuietChannel(person)) return;
  const policy = config.escalations?.find(
    ({ steps, urgency }) =>
      urgency === 'low' && steps.some(({ notify }) => namedBy(config, notify).has(person.name)),
  );
  if (policy === undefined) return;
  reader.warning(
    ['people', 0],
    `the policy "${policy.name}" of low urgency skips "${person.name}", who has no channel for quiet messages`,
    quietChannelHint(person.name),
  );
}

/** Returns the receivers and people that a step names, either directly or in the rotations of a schedule. */
function namedBy(config: Config, notify: readonly string[]): ReadonlySet<string> {
  const { schedules } = directoryOf(config);
  return new Set(
    notify.flatMap(
      (name) => schedules.get(name)?.rotations.flatMap(({ people }) => people.flat()) ?? name,
    ),
  );
}

/** Whether a receiver or person has channels, but none for quiet messages. */
function lacksQuietChannel({ integrations }: Receiver): boolean {
  return integrations.length > 0 && !integrations.some((each) => serves(each, { urgency: 'low' }));
}

function quietChannelHint(name: string): Advice {
  const fix = `give "${name}" a channel that is no call`;
  const inForm = { hint: `${fix}, has no delay, and is not only for high urgency` };
  return { hint: `${fix}, and has neither after nor urgency: high`, inForm };
}

/**
 * Maps the name of each schedule to the name of the first schedule with the same zone and rotations. Schedules in which
 * people do not take turns are left out.
 */
function originalsOf(schedules: readonly OnCallSchedule[]): ReadonlyMap<string, string> {
  const byContent = new Map<string, string>();
  const originals = new Map<string, string>();
  for (const { name, rotations, zone } of schedules) {
    if (rotations.every(({ people }) => new Set(people.map(String)).size === 1)) continue;
    const content = JSON.stringify([zone, rotations]);
    const original = byContent.get(content) ?? name;
    byContent.set(content, original);
    originals.set(name, original);
  }
  return originals;
}
