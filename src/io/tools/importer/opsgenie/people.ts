/** Translates Opsgenie's users, and their notification rules. */

import { DAY_MS, HOUR_MS, MINUTE_MS } from '#base/lib/time/durations.ts';
import { uniqueBy } from '#state/store/collections.ts';
import type { Method, NotificationRule, Person } from '../account.ts';
import { noteFields } from '../fields.ts';
import type { AddNote } from '../notes.ts';
import { millisecondsOf, type Directory } from './directory.ts';
import type { User } from './download.ts';

const METHODS: ReadonlyMap<string, Method> = new Map([
  ['email', 'email'],
  ['sms', 'sms'],
  ['voice', 'call'],
  ['mobile', 'app'],
]);

/** The values of `notificationTime`, apart from `just-before`. */
const REMINDER_MS: ReadonlyMap<string, number> = new Map([
  ['15-minutes-ago', 15 * MINUTE_MS],
  ['1-hour-ago', HOUR_MS],
  ['1-day-ago', DAY_MS],
]);

type Rule = NonNullable<User['rules']>[number];

interface Step {
  readonly method: string;
  readonly to: string;
  readonly afterMs: number;
}

/** Returns null for a user whom Opsgenie never pages. */
export function personOf(user: User, directory: Directory): Person | null {
  const name = user.fullName || user.username || user.id;
  const note = directory.notesAbout({ kind: 'person', id: user.id, name });
  if (user.blocked || user.role?.toLowerCase() === 'stakeholder') {
    note(
      'dropped',
      'Blocked users and stakeholders are left out, because Opsgenie does not page them.',
    );
    return null;
  }
  const parts = (user.rules ?? []).flatMap((rule) => [rule, ...(rule.steps ?? [])]);
  const contacts = (user.rules ?? [])
    .flatMap(({ steps }) => steps ?? [])
    .map(({ contact }) => contact);
  noteFields(note, user, ...parts, ...contacts, ...(user.contacts ?? []));
  const rules = stepsOf(user, note).flatMap(
    ({ method: given, to, afterMs }): NotificationRule[] => {
      const method = METHODS.get(given);
      if (method !== undefined) return [{ method, address: addressOf(method, to), afterMs }];
      note('dropped', 'A contact method of an unknown kind is left out.', given);
      return [];
    },
  );
  return {
    id: user.id,
    name,
    login: user.username,
    email: user.username.includes('@') ? user.username : null,
    rules: uniqueBy(rules, (rule) => JSON.stringify(rule)).sort((a, b) => a.afterMs - b.afterMs),
    ...noticesOf(user, note),
  };
}

/** Translates the rules that are not for new alerts. */
function noticesOf(
  user: User,
  note: AddNote,
): Pick<Person, 'resolutionMethods' | 'shiftReminders'> {
  const all = user.rules ?? [];
  const stepsFor = (kind: string): { rule: Rule; method: Method }[] =>
    all
      .filter(({ actionType }) => actionType === kind)
      .flatMap((rule) =>
        activeSteps(rule, user).flatMap((step) => {
          const method = METHODS.get(step.method);
          return method === undefined ? [] : [{ rule, method }];
        }),
      );
  const starts = stepsFor('schedule-start');
  const closes = stepsFor('closed-alert');
  for (const { rule } of [...starts, ...closes])
    if (!isGeneral(rule) || rule.schedules.length > 0)
      note(
        'approximated',
        'At Opsgenie, a rule for shifts or for closed alerts applies only to some schedules, alerts or hours. In Tocsin, the rule always applies.',
        rule.name,
      );
  const leftOut = new Set(all.filter(({ steps }) => steps === null).map((rule) => rule.actionType));
  if (leftOut.size > 0)
    note(
      'dropped',
      'Notification rules of these kinds are left out. Only the rules for new alerts, closed alerts and the start of a shift are imported, and only if Opsgenie shows their steps.',
      [...leftOut].sort().join(', '),
    );
  return {
    shiftReminders: starts.flatMap(({ method, rule: { notificationTime: times } }) =>
      (times.length > 0 ? times : ['just-before']).map((time) => ({
        method,
        aheadMs: REMINDER_MS.get(time) ?? 0,
      })),
    ),
    resolutionMethods: [...new Set(closes.map(({ method }) => method))],
  };
}

function isGeneral({ criteria, timeRestriction }: Rule): boolean {
  return criteria[0]?.length === 0 && timeRestriction.length === 0;
}

/** Returns the steps that are turned on, and whose contact method is not turned off. */
function activeSteps({ steps }: Rule, { contacts }: User): Step[] {
  return (steps ?? [])
    .flatMap(({ contact, enabled, sendAfter }) =>
      contact && enabled
        ? [{ ...contact, afterMs: millisecondsOf(sendAfter?.timeAmount, sendAfter?.timeUnit) }]
        : [],
    )
    .filter(
      ({ method, to }) => !contacts?.some((c) => !c.enabled && c.method === method && c.to === to),
    );
}

/** Returns the steps for a new alert. */
function stepsOf(user: User, note: AddNote): Step[] {
  // Opsgenie uses the first rule that matches, so it never uses a rule after a rule that matches every alert.
  const all = (user.rules ?? []).filter(({ actionType }) => actionType === 'create-alert');
  const general = all.find(isGeneral);
  const rules = general ? all.slice(0, all.indexOf(general) + 1) : all;
  for (const rule of rules) {
    if (rule !== general)
      note(
        'approximated',
        "At Opsgenie, a notification rule applies only to some alerts or at some hours. Tocsin uses the steps of all the person's rules for every page.",
        rule.name,
      );
    if (rule.repeat?.enabled && rule.repeat.loopAfter > 0)
      note(
        'approximated',
        'At Opsgenie, a notification rule repeats its steps. Tocsin pages the person again only when the policy reaches the person again.',
      );
  }
  if (user.contacts === null)
    note(
      'approximated',
      'Opsgenie did not show the contact methods, so Tocsin may use a contact method that the person has turned off.',
    );
  const contacts = user.contacts ?? [];
  const steps = rules.flatMap((rule) => activeSteps(rule, user));
  if (steps.length > 0) return steps;
  note(
    'approximated',
    user.rules === null
      ? "Opsgenie did not show the notification rules. Tocsin uses all the person's contact methods at once."
      : "No notification step for new alerts is turned on at Opsgenie. So that no page is lost, Tocsin uses all the person's contact methods at once.",
  );
  return contacts.filter(({ enabled }) => enabled).map((contact) => ({ ...contact, afterMs: 0 }));
}

/** Opsgenie writes a phone number with a hyphen after the country code, as in `1-5005550006`. */
function addressOf(method: Method, to: string): string | null {
  if (method === 'email') return to || null;
  return method !== 'app' && /^\+?\d[\d\s().-]+$/.test(to) ? `+${to.replaceAll(/\D/g, '')}` : null;
}
