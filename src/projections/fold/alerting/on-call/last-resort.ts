/**
 * Builds the two policies that take an alert about Tocsin itself if the alert's own routes reach nobody. Both derive from
 * the urgent policy, so the ordinary escalation skips whoever is off call or has no working channel.
 */

import type { LastResort } from '#commands/cluster/troubles.ts';
import type { Config } from '#commands/config/config.ts';
import { NAMES_PER_STEP_MAX, type EscalationPolicy } from '#commands/on-call/escalations.ts';
import { peopleInRotations } from '#commands/on-call/schedules.ts';
import { LAST_RESORT_NAMES } from '#state/match/page-routes.ts';
import { routesOf, routingOf } from '#state/match/routing.ts';

/** A quiet message that has reached somebody goes to the next person only after this time. */
const QUIET_WAIT_MS = 86_400_000;

type Policies = Partial<Readonly<Record<LastResort, EscalationPolicy>>>;

const policiesByConfig = new WeakMap<Config, Policies>();

/** Returns the policy of a last resort, or undefined if the configuration has no policy to derive it from. */
export function lastResortPolicy(config: Config, to: LastResort): EscalationPolicy | undefined {
  const policies = policiesByConfig.get(config) ?? policiesOf(config);
  policiesByConfig.set(config, policies);
  return policies[to];
}

function policiesOf(config: Config): Policies {
  const { escalations = [] } = config;
  const ofCritical = routesOf(routingOf(config), ['severity', 'critical'], null).flatMap(
    ({ route }) => escalations.filter(({ name }) => name === route.escalation),
  );
  const urgent = [...ofCritical, ...escalations].find(({ urgency }) => urgency !== 'low');
  const [base = escalations[0]] = [urgent];
  return {
    ...(urgent && { urgent: { ...urgent, name: LAST_RESORT_NAMES.urgent } }),
    ...(base && { quiet: quietPolicy(config, base) }),
  };
}

/** The steps name no receiver, because a receiver such as PagerDuty would wake somebody. The last step names everybody. */
function quietPolicy(config: Config, { steps }: EscalationPolicy): EscalationPolicy {
  const rotationsOf = new Map(config.schedules?.map(({ name, rotations }) => [name, rotations]));
  const isStaff = (name: string): boolean =>
    rotationsOf.has(name) || routingOf(config).receivers.get(name)?.isPerson === true;
  const onCall = steps.map(({ notify }) => notify.filter(isStaff));
  const everybody = peopleInRotations(onCall.flat().flatMap((name) => rotationsOf.get(name) ?? []));
  return {
    name: LAST_RESORT_NAMES.quiet,
    urgency: 'low',
    steps: [...onCall, everybody.slice(0, NAMES_PER_STEP_MAX)].map((notify) => ({
      notify,
      waitMs: QUIET_WAIT_MS,
    })),
  };
}
