/** Warns of firing alerts that had an escalation policy before an edit, and have no policy after the edit. */

import { canEscalate, policyOfGroup } from '../../../projections/on-call/directory.ts';
import type { State } from '../../../projections/state.ts';
import type { Steps } from '../../../projections/store/steps.ts';
import { entries, get } from '../../../projections/store/table.ts';
import { counted } from '../../lib/text/counted.ts';
import { alertsText } from '../wording/names.ts';

/** Returns one warning for each policy that has lost such alerts. An alert that has moved to another policy is not lost. */
export function* quietedAlertWarnings(before: State, after: State): Steps<readonly string[]> {
  if (before.config === after.config || !canEscalate(before)) return [];
  const lostByPolicy = new Map<string, Set<string>>();
  for (const [, group] of entries(before.groups)) {
    yield;
    const policy = policyOfGroup(before, group)?.name;
    if (policy === undefined) continue;
    for (const fingerprint of group.alerts) {
      yield;
      if (get(before.alerts, fingerprint)?.resolved !== false) continue;
      // An edit of a check's labels replaces the alert with successors, which may take other routes.
      for (const current of get(after.alerts, fingerprint)?.replacedBy ?? [fingerprint]) {
        if (!firesWithoutPolicy(after, current)) continue;
        lostByPolicy.set(policy, (lostByPolicy.get(policy) ?? new Set<string>()).add(current));
      }
    }
  }
  const warnings: string[] = [];
  for (const [policy, alerts] of lostByPolicy) {
    yield;
    warnings.push(
      `after this change, no policy escalates ${counted(alerts.size, 'firing alert')} that had the policy ${JSON.stringify(policy)}: ` +
        `${alertsText([...alerts], after)} (hint: if you did not intend this, check the keys "matchers" and "escalation" of the routes)`,
    );
  }
  return warnings;
}

function firesWithoutPolicy(state: State, fingerprint: string): boolean {
  const alert = get(state.alerts, fingerprint);
  if (alert === undefined || alert.resolved) return false;
  return alert.groups.every((key) => {
    const group = get(state.groups, key);
    return group === undefined || policyOfGroup(state, group) === undefined;
  });
}
