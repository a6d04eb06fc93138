/**
 * Warns of firing alerts that wake nobody after an edit: the edit has ended them, they have lost their escalation
 * policy, their urgency has fallen, or the person who has acknowledged them has left the configuration.
 */

import { counted } from '#base/lib/text/counted.ts';
import { worded, type InForm } from '#base/lib/text/form-messages.ts';
import type { Warning } from '#base/ports/forms.ts';
import { canEscalate, hasPerson, policyOfGroup } from '#fold/alerting/on-call/directory.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entries, get } from '#state/store/table.ts';
import { alertsText } from '../wording/names.ts';

/** The fingerprints of alerts, by the name of a policy or a person. */
type AlertsByName = Map<string, Set<string>>;

/** Returns one warning for each policy and each person that such alerts had before the edit. */
export function* quietedAlertWarnings(
  before: State,
  after: State,
): Interruptible<readonly Warning[]> {
  if (before.config === after.config || !canEscalate(before)) return [];
  const { ended, lowered, withoutPolicy } = yield* alertsThatLostPolicy(before, after);
  const warnings: Warning[] = [];
  function* warn(
    byName: AlertsByName,
    problem: (name: string, alerts: string) => string,
    hint: string,
    inForm: InForm,
  ): Interruptible<void> {
    for (const [name, alerts] of byName) {
      yield;
      const text = problem(JSON.stringify(name), counted(alerts.size, 'firing alert'));
      const [named, inWords] = [true, false].map((withIds) =>
        alertsText([...alerts], after, withIds),
      );
      const message = `${text}: ${inWords}`;
      warnings.push(worded(`${text}: ${named}`, hint, { message, hint: '', ...inForm }));
    }
  }
  yield* warn(
    ended,
    (policy, alerts) =>
      `this change ends ${alerts} that had the policy ${policy}, without a recovery`,
    'if you did not intend this, compare the changed check, heartbeat or intake with its former version',
    { code: 'alerts-end' },
  );
  yield* warn(
    withoutPolicy,
    (policy, alerts) =>
      `after this change, no policy escalates ${alerts} that had the policy ${policy}`,
    'if you did not intend this, check the keys "matchers" and "escalation" of the routes and subscriptions',
    { code: 'policy-lost' },
  );
  yield* warn(
    lowered,
    (policy, alerts) =>
      `after this change, only quiet messages are sent for ${alerts} that had the policy ${policy}`,
    'if you did not intend this, check the routes, and the key "urgency" of their policies',
    { field: 'urgency' },
  );
  yield* warn(
    yield* alertsOfRemovedAuthors(before, after),
    (person, alerts) => `this change removes the person ${person}, who has acknowledged ${alerts}`,
    'an acknowledged alert pages nobody; take it over with `tocsin alert ack --take`, or page again with `tocsin alert unack`',
    { code: 'acknowledger-removed', hint: 'an acknowledged alert pages nobody' },
  );
  return warnings;
}

/** Finds the firing alerts that had a policy, and are now ended, have no policy, or have only policies of a lower urgency. */
function* alertsThatLostPolicy(
  before: State,
  after: State,
): Interruptible<Readonly<Record<'ended' | 'lowered' | 'withoutPolicy', AlertsByName>>> {
  const ended: AlertsByName = new Map();
  const lowered: AlertsByName = new Map();
  const withoutPolicy: AlertsByName = new Map();
  for (const [, group] of entries(before.groups)) {
    yield;
    const policy = policyOfGroup(before, group);
    if (policy === undefined) continue;
    for (const fingerprint of group.alerts) {
      yield;
      if (get(before.alerts, fingerprint)?.resolved !== false) continue;
      // An edit of a check's labels replaces the alert with successors, which may take other routes.
      for (const current of get(after.alerts, fingerprint)?.replacedBy ?? [fingerprint]) {
        const alert = get(after.alerts, current);
        if (alert?.unrecovered === 'edited') add(ended, policy.name, current);
        if (alert === undefined || alert.resolved) continue;
        const policies = alert.groups.flatMap((key) => {
          const row = get(after.groups, key);
          return (row && policyOfGroup(after, row)) ?? [];
        });
        if (policies.length === 0) add(withoutPolicy, policy.name, current);
        else if (policy.urgency !== 'low' && policies.every(({ urgency }) => urgency === 'low'))
          add(lowered, policy.name, current);
      }
    }
  }
  return { ended, lowered, withoutPolicy };
}

/** The acknowledgements of a renamed person already have the new name, so a rename is no removal. */
function* alertsOfRemovedAuthors(before: State, after: State): Interruptible<AlertsByName> {
  const byAuthor: AlertsByName = new Map();
  for (const [fingerprint, { author }] of entries(after.acks)) {
    yield;
    if (hasPerson(before, author) && !hasPerson(after, author)) add(byAuthor, author, fingerprint);
  }
  return byAuthor;
}

function add(byName: AlertsByName, name: string, fingerprint: string): void {
  byName.set(name, (byName.get(name) ?? new Set<string>()).add(fingerprint));
}
