/** Works out whom Opsgenie pages for which alerts, by following responders and the routing rules of teams. */

import { quoteMeta } from '#base/lib/text/quote-meta.ts';
import { zoneNamed } from '#base/lib/time/zone.ts';
import type { Condition, Hours } from '../account.ts';
import { WEEK_MINUTES } from '../calendar.ts';
import { noteFields } from '../fields.ts';
import type { AddNote } from '../notes.ts';
import { conditionOf, type Body } from './conditions.ts';
import type { Directory } from './directory.ts';
import type { Team } from './download.ts';
import { windowsOf } from './schedules.ts';
import type { Reference } from './shapes.ts';

/** In a list of cases, the first case that matches an alert at the time applies. The last case always matches. */
export interface Case {
  readonly conditions: readonly Condition[];
  /** Absent if the case matches at all hours. */
  readonly hours?: Hours;
  readonly responders: readonly Reference[];
}

/** What the routing needs to know of the intake or heartbeat whose alerts it routes. */
export interface Sender extends Body {
  readonly directory: Directory;
  readonly note: AddNote;
  /** Collects the ids of the teams that may get the alerts. */
  readonly teamIds: Set<string>;
}

/** Combining two lists multiplies their cases. Beyond this number, one case pages the responders of all cases. */
const MAX_COMBINED_CASES = 128;

const NOBODY: Case = { conditions: [], responders: [] };

/** Returns the cases for alerts that Opsgenie gives to all these responders. */
export function casesOf(responders: readonly Reference[], sender: Sender): readonly Case[] {
  return responders
    .map((responder) =>
      responder.type === 'team'
        ? casesOfTeam(responder, sender)
        : [{ conditions: [], responders: [responder] }],
    )
    .reduce((all, cases) => combined(all, cases, sender), [NOBODY]);
}

/** Returns the cases for alerts that name one of the teams. Such an alert also pages the responders of `own`. */
export function casesByTeam(teams: readonly Team[], own: readonly Case[], sender: Sender): Case[] {
  return teams.flatMap(({ id, name }) => {
    const value = `${quoteMeta(name)}|${quoteMeta(id)}`;
    const cases = combined(own, casesOfTeam({ type: 'team', id, name }, sender), sender);
    return cases.map((one) => ({
      ...one,
      conditions: [{ label: 'team', operator: '=~', value } as const, ...one.conditions],
    }));
  });
}

/** Returns the cases for alerts on which no condition can be tested. Each case that might match pages its responders. */
export function withoutConditions(cases: readonly Case[], sender: Sender): readonly Case[] {
  return cases.reduceRight<readonly Case[]>(
    (later, one) =>
      one.conditions.length === 0
        ? reachable([one, ...later])
        : inAddition({ ...one, conditions: [] }, later, sender),
    [NOBODY],
  );
}

function casesOfTeam(reference: Reference, sender: Sender): readonly Case[] {
  const team = sender.directory.team(reference);
  sender.teamIds.add(team?.id ?? reference.id);
  noteFields(sender.note, team, ...(team?.rules ?? []));
  if (!team?.rules?.length) {
    sender.note(
      'action',
      "Opsgenie did not show a team's routing rules. So that no page is lost, the team's alerts go to all its escalations, or to all its members if it has none. Check the routes.",
      team?.name ?? reference.name,
    );
    const escalations = sender.directory.escalationsOf(team ?? reference);
    return [{ conditions: [], responders: escalations.length > 0 ? escalations : [reference] }];
  }
  const rules = team.rules.toSorted(
    (a, b) => Number(a.isDefault) - Number(b.isDefault) || a.order - b.order,
  );
  // The list grows from its end, so `later` says what happens to an alert that this rule does not match.
  let later: readonly Case[] = [NOBODY];
  for (const rule of rules.toReversed()) {
    const responders = rule.notify && rule.notify.type !== 'none' ? [rule.notify] : [];
    // A rule that was not read whole may have paged anybody, for any alerts.
    const isWhole = rule.misshapenFields.length === 0;
    if (!isWhole && rule.isDefault && responders.length === 0) responders.push(reference);
    const ruleName = `${team.name}: ${rule.name || 'a rule without a name'}`;
    if (
      rule.criteria
        .flat()
        .some(({ field, operation }) => field === 'priority' && operation.endsWith('-than'))
    )
      sender.note(
        'approximated',
        'A team\'s routing rule compares priorities. The import takes P1 as the greatest priority, so "greater than P3" becomes P1 and P2. Check that the rule was meant so.',
        ruleName,
      );
    const windows = rule.timeRestriction.flatMap(windowsOf);
    const isTimed = windows.length > 0;
    const isTimeKnown = !isTimed || (rule.timezone !== '' && zoneNamed(rule.timezone) !== null);
    const time = isTimed && isTimeKnown && { hours: { zone: rule.timezone, windows } };
    for (const criteria of rule.criteria.toReversed()) {
      const conditions = criteria.flatMap(
        (criterion) => conditionOf(criterion, sender, responders.length > 0) ?? [],
      );
      const own = { conditions, ...time, responders };
      if (conditions.length === criteria.length && isTimeKnown && isWhole) {
        later = reachable([own, ...later]);
        continue;
      }
      sender.note(
        'action',
        responders.length > 0
          ? "A team's routing rule has a condition that Tocsin cannot test, or hours in an unknown time zone. So that no page is lost, each alert that might match the rule pages the rule's people, and also the people of the later rules. Narrow the routes by hand."
          : "A team's routing rule that pages nobody is left out, because it has a condition that Tocsin cannot test, or hours in an unknown time zone. Its alerts now page by the later rules. Add a route or a silence to keep them quiet.",
        ruleName,
      );
      later = inAddition(own, later, sender);
    }
  }
  return later;
}

/** Returns the cases in which an alert that matches `own` pages its responders, and also the responders of `later`. */
function inAddition(own: Case, later: readonly Case[], sender: Sender): readonly Case[] {
  return own.responders.length > 0 ? combined(reachable([own, NOBODY]), later, sender) : later;
}

/** Returns the cases in which an alert pages the responders that both lists give it. */
function combined(
  first: readonly Case[],
  second: readonly Case[],
  sender: Sender,
): readonly Case[] {
  if (
    Math.min(first.length, second.length) > 1 &&
    first.length * second.length > MAX_COMBINED_CASES
  ) {
    sender.note(
      'action',
      'The routing rules have too many combinations. So that no page is lost, an alert pages the people of several rules together. Write the routes by hand.',
    );
    return [
      {
        conditions: [],
        responders: [...new Set([...first, ...second].flatMap(({ responders }) => responders))],
      },
    ];
  }
  if (first.some((a) => second.some((b) => a.hours && b.hours && a.hours.zone !== b.hours.zone))) {
    sender.note(
      'action',
      'The hours of routing rules in different time zones cannot be combined. So that no page is lost, some of these rules page their people at all hours, in addition to the people of the later rules. Narrow the routes by hand.',
    );
    const untimed = second.reduceRight<readonly Case[]>(
      (later, { hours, ...one }) =>
        hours ? inAddition(one, later, sender) : reachable([one, ...later]),
      [NOBODY],
    );
    return combined(first, untimed, sender);
  }
  return first.flatMap((a) =>
    second.flatMap((b) => {
      const hours = a.hours && b.hours ? overlapOf(a.hours, b.hours) : (a.hours ?? b.hours);
      if (hours?.windows.length === 0) return [];
      const conditions = [...a.conditions, ...b.conditions];
      return {
        conditions,
        ...(hours && { hours }),
        responders: [...a.responders, ...b.responders],
      };
    }),
  );
}

/** Returns the times that lie in both hours, which must have the same time zone. */
function overlapOf(first: Hours, second: Hours): Hours {
  const windows = first.windows.flatMap((a) =>
    second.windows.flatMap((b) =>
      // A window may run past the end of the week, and so overlap a window of the next week.
      [b.startMinute - WEEK_MINUTES, b.startMinute, b.startMinute + WEEK_MINUTES].map((start) => {
        const from = Math.max(a.startMinute, start);
        const to = Math.min(a.startMinute + a.minutes, start + b.minutes);
        return { startMinute: from % WEEK_MINUTES, minutes: to - from };
      }),
    ),
  );
  return { zone: first.zone, windows: windows.filter(({ minutes }) => minutes > 0) };
}

/** Drops the cases after the first case that always matches. */
function reachable(cases: readonly Case[]): readonly Case[] {
  return cases.slice(
    0,
    cases.findIndex(({ conditions, hours }) => conditions.length === 0 && !hours) + 1,
  );
}
