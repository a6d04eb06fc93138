/**
 * Writes what intakes and heartbeats have in common: labels, a severity and routes. These parts have the vendor's text,
 * so a node may refuse one of them. Such a part is left out with a note, and the rest is written.
 */

import type { JsonObject } from '#base/lib/text/json-values.ts';
import { inUnits, fits, truncate } from '#base/lib/text/truncate.ts';
import { durationText } from '#base/lib/time/durations.ts';
import { OWN_ROUTES_MAX } from '#commands/config/definitions.ts';
import { writtenMatcher } from '#commands/matchers.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import type { Condition, Heartbeat, Intake, Route } from '../account.ts';
import type { Definition } from '../conversion.ts';
import { notesAbout, subjectOf, type AddNote, type Note } from '../notes.ts';
import { Intervals } from '../schedules/draft.ts';
import { problemsOf } from './acceptance.ts';
import {
  additiveRoutes,
  exclusiveRoutes,
  type TimedRoute,
  type WrittenRoute,
} from './timed-routes.ts';

export interface RoutedPolicy {
  readonly vendorName: string;
  /** The name in Tocsin, or null if the policy is not written. */
  readonly name: string | null;
  readonly firstDelayMs: number;
}

export interface SourceContext {
  /** All policies of the account, by the vendor's id. */
  readonly policies: ReadonlyMap<string, RoutedPolicy>;
  readonly notes: Note[];
  /** Collects the time intervals that the written routes name. */
  readonly timeIntervals: Definition[];
}

/** A part that the definition can do without. `title` names the part in a note. */
type Part = { readonly title: string } & (
  | { readonly route: TimedRoute }
  | { readonly label: readonly [name: string, value: string] }
  | { readonly keys: JsonObject }
);

/** The longest detail of a note, in characters. A detail may quote a regular expression of any length. */
const DETAIL_LIMIT = inUnits(300);

/** Returns `base` with the severity, the labels and the routes of `source`. A node must accept `base` as it is. */
export function withRouting(
  kind: 'intake' | 'heartbeat',
  source: Intake | Heartbeat,
  base: Definition,
  { notes, policies, timeIntervals }: SourceContext,
): Definition {
  const addNote = notesAbout(notes, subjectOf(kind, source));
  const note: AddNote = (level, text, detail = '') =>
    addNote(level, text, fits(detail, DETAIL_LIMIT) ? detail : truncate(detail, DETAIL_LIMIT));
  const end = source.routes.findIndex(({ conditions, hours }) => conditions.length === 0 && !hours);
  const conditional = source.routes
    .slice(0, end < 0 ? undefined : end + 1)
    .map((route) => writeRoute(kind, route, policies, note));
  const catchAll = end < 0 ? [] : conditional.splice(-1);
  if (conditional.length >= OWN_ROUTES_MAX) {
    conditional.length = OWN_ROUTES_MAX - 1;
    const text = `Only the first ${conditional.length} routes with conditions are imported. The alerts of the other routes are treated as if no condition matched.`;
    note('action', text);
  }
  const { labels = {}, severity = '' } = source;
  const parts: readonly Part[] = [
    ...(severity === '' ? [] : [{ title: 'the severity', keys: { severity } }]),
    ...conditional.map((route) => ({ title: `the route ${route.matchers.join(', ')}`, route })),
    ...Object.entries(labels)
      .sort(([a], [b]) => compareStrings(a, b))
      .map((label) => ({ title: `the label ${label[0]}`, label })),
  ];
  const escalations = [...conditional, ...catchAll].map(({ target }) => target.escalation);
  /** Writes the definition with these parts, and asks whether a node would accept it. */
  const attempt = (some: readonly Part[], write: typeof exclusiveRoutes) => {
    // The name of a schedule has no dot, so these names differ from the names of a schedule's intervals.
    const intervals = new Intervals(`${kind}.${base.name}`);
    const routes = write([...routesIn(some), ...catchAll], intervals);
    const definition = assembled(base, some, routes ?? []);
    const coming = { escalations, time_intervals: intervals.definitions.map(({ name }) => name) };
    const problem = problemsOf(`${kind}s`, definition, { coming })[0]?.message;
    return { definition, intervals, problem, isAccepted: routes !== null && problem === undefined };
  };
  let kept = parts;
  let result = attempt(kept, exclusiveRoutes);
  if (!result.isAccepted) {
    const problemOf = (some: readonly Part[]) => attempt(some, additiveRoutes).problem;
    if (problemOf(parts) !== undefined) kept = acceptedParts(parts, problemOf, note);
    result = attempt(kept, exclusiveRoutes);
  }
  if (!result.isAccepted) {
    result = attempt(kept, additiveRoutes);
    note('action', TOO_MANY_HOURS);
  } else if (result.intervals.definitions.length > 0) note('approximated', CHANGE_OF_HOURS);
  timeIntervals.push(...result.intervals.definitions);
  if ('isQuiet' in source && source.isQuiet) return result.definition;
  if ([...routesIn(kept), ...catchAll].every(({ target }) => target.escalation === '')) {
    const text = `The ${kind} pages nobody, because none of its routes names an imported policy. If its alerts should page, name a policy in its "routes".`;
    note('action', text);
  } else if (end < 0) {
    const text = `An alert that matches none of the routes of the ${kind} goes to the routing tree of the configuration file.`;
    note('approximated', text);
  }
  return result.definition;
}

const CHANGE_OF_HOURS =
  'The routes choose a policy by the time of day. The vendor chooses once, when an alert opens. Tocsin chooses again when the hours begin or end. If an alert is then open and not acknowledged, its escalation stops, and the policy of the new hours starts at step 1 within "group_interval" (5 minutes by default). If the new hours have low urgency or page nobody, the alert wakes nobody until the hours change again.';
const TOO_MANY_HOURS =
  'The routes that depend on the time of day have too many combinations. So that no page is lost, such a route pages its people during its hours, and the later routes page their people too. Such a route is left out if it pages nobody. Narrow the routes by hand.';

function routesIn(parts: readonly Part[]): readonly TimedRoute[] {
  return parts.flatMap((part) => ('route' in part ? [part.route] : []));
}

/** Adds the parts one by one, and returns the parts with which a node still accepts the definition. */
function acceptedParts(
  parts: readonly Part[],
  problemOf: (parts: readonly Part[]) => string | undefined,
  note: AddNote,
): readonly Part[] {
  const kept: Part[] = [];
  for (const part of parts) {
    const problem = problemOf([...kept, part]);
    if (problem === undefined) kept.push(part);
    else note('action', REFUSED, `${part.title}: ${problem}`);
  }
  return kept;
}

const REFUSED =
  'A route, a label or a severity is not valid in Tocsin, and is left out. So an alert may take another route than at the vendor. Add the missing part by hand.';

function assembled(
  base: Definition,
  parts: readonly Part[],
  routes: readonly WrittenRoute[],
): Definition {
  const keys = parts.flatMap((part) => ('keys' in part ? Object.entries(part.keys) : []));
  const labels = parts.flatMap((part) => ('label' in part ? [part.label] : []));
  return {
    ...base,
    ...Object.fromEntries(keys),
    ...(labels.length > 0 && { labels: Object.fromEntries(labels) }),
    ...(routes.length > 0 && { routes }),
  };
}

function writeRoute(
  kind: 'intake' | 'heartbeat',
  { conditions, hours, policy: id }: Route,
  policies: SourceContext['policies'],
  note: AddNote,
): TimedRoute {
  const policy = id === null ? undefined : policies.get(id);
  const escalation = policy?.name ?? '';
  if (id !== null && escalation === '') {
    const text =
      'A route names a policy that is not imported, so the alerts of that route page nobody. Name another policy in the route.';
    note('action', text, policy?.vendorName ?? id);
  }
  const delayMs = policy?.firstDelayMs ?? 0;
  // The routes of an intake do not wait by default, whereas the routes of a heartbeat inherit the wait of the root route.
  const needsWait = escalation !== '' && (delayMs > 0 || kind === 'heartbeat');
  return {
    matchers: [...new Set(conditions.map(matcherOf))].sort(),
    target: { escalation, ...(needsWait && { group_wait: durationText(delayMs) }) },
    ...(hours && { hours }),
  };
}

function matcherOf({ label, operator, value }: Condition): string {
  return writtenMatcher({ name: label, op: operator, value });
}
