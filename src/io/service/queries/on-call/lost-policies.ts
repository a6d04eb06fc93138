/**
 * Warns of an edit after which future alerts may wake nobody, and of an override that no alert will use. These warnings
 * do not depend on what fires now.
 */

import { worded } from '#base/lib/text/form-messages.ts';
import { listText } from '#base/lib/text/message-words.ts';
import type { Warning } from '#base/ports/forms.ts';
import type { Config } from '#commands/config/config.ts';
import { directoryOf, policiesOfCriticalAlert } from '#fold/alerting/on-call/directory.ts';
import { allRoutes, configOf, routingOf } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { NAMED_MAX } from './moved-shifts.ts';

/**
 * Warns if the edit keeps a policy but removes its last route, and if a critical alert no longer gets a policy of high
 * urgency. A policy that no route used before, such as a policy for pages by hand, causes no warning.
 */
export function* lostPolicyWarnings(
  before: State,
  after: State,
): Interruptible<readonly Warning[]> {
  const former = configOf(before).command.config;
  const edited = configOf(after).command.config;
  if (former.escalations === undefined) return [];
  const usedBefore = yield* usedPolicies(former);
  const usedNow = yield* usedPolicies(edited);
  const { policies } = directoryOf(edited);
  const unused = [...usedBefore].filter((name) => policies.has(name) && !usedNow.has(name));
  const warnings: Warning[] = [];
  if (unused.length > 0) {
    const names = unused.slice(0, NAMED_MAX).map((name) => JSON.stringify(name));
    const which = `the ${unused.length === 1 ? 'policy' : 'policies'} ${listText(names, unused.length)}`;
    warnings.push(
      worded(
        `after this change, no route uses ${which}`,
        `if you did not intend this, write "escalation: ${unused[0]}" on the route whose alerts should page`,
        { code: 'policy-lost', message: `after this change, no alert leads to ${which}`, hint: '' },
      ),
    );
  }
  const lost = pagingPolicyOf(former);
  if (lost !== undefined && !unused.includes(lost) && pagingPolicyOf(edited) === undefined) {
    const hasSubscriptions = routingOf(edited).subscriptions.nodes.length > 0;
    const hint = hasSubscriptions
      ? 'no subscription with an urgent policy matches it; if you did not intend this, check the matchers of the subscriptions'
      : 'if you did not intend this, see its route with `tocsin check routes FILE severity=critical`';
    const message = `after this change, an alert with only the label severity="critical" wakes nobody; it had the policy ${JSON.stringify(lost)}`;
    warnings.push(worded(message, hint, hasSubscriptions ? {} : { hint: '' }));
  }
  return warnings;
}

/**
 * Warns if policies are in use, but none of them names the schedule. An override of that schedule then changes no page,
 * as happens when somebody overrides the old schedule after a move to an imported policy.
 */
export function* unusedScheduleWarnings(
  config: Config,
  schedule: string,
): Interruptible<readonly string[]> {
  const used = yield* usedPolicies(config);
  const policies = (config.escalations ?? []).filter(({ name }) => used.has(name));
  const isNamed = policies.some(({ steps }) =>
    steps.some(({ notify }) => notify.includes(schedule)),
  );
  if (policies.length === 0 || isNamed) return [];
  return [
    `no route or subscription uses a policy that names the schedule ${JSON.stringify(schedule)}, so this override ` +
      'changes only who gets pages by hand (hint: to change who is paged for alerts, override a schedule of a policy in use)',
  ];
}

/** Returns the names of the policies that a route or a subscription uses. */
function* usedPolicies(config: Config): Interruptible<ReadonlySet<string>> {
  const names = new Set<string>();
  for (const { route } of allRoutes(routingOf(config))) {
    yield;
    if (route.escalation !== undefined) names.add(route.escalation);
  }
  return names;
}

/** Returns the name of a policy of high urgency that a critical alert gets, or undefined if it gets none. */
function pagingPolicyOf(config: Config): string | undefined {
  return policiesOfCriticalAlert(config).find(({ urgency }) => urgency !== 'low')?.name;
}
