/**
 * Counts the figures of a review from incidents, pages and shifts. It reads nothing, and knows no clock.
 *
 * People are counted by name, so a new person who gets the name of a deleted person shares that person's row.
 */

import type { Outage } from '#service/api/common-schemas.ts';
import type {
  AlertFigures,
  Compared,
  IncidentFigures,
  LoadFigures,
  Review,
  ReviewPeriod,
  Totals,
} from '#service/api/review.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import type { NoiseRow } from '../noise.ts';
import type { Period } from '../shifts/served-shifts.ts';
import { availabilityOf } from './availability.ts';
import { firingOfTeam, joinedByIncident, type Counted, type CountedFiring } from './counted.ts';
import { interruptionsOf, type CountedPage, type Interruption } from './interruptions.ts';
import { coveredMs, daysOf, within } from './periods.ts';

export interface CountedShift extends Period {
  readonly person: string;
  readonly schedule: string;
  readonly teams: readonly string[];
}

export interface UnknownPeriod extends Period {
  readonly reason: string;
}

/** What happened in both periods. People, schedules and teams have their latest names. */
export interface Facts {
  /** All firings of the incidents that have an urgent firing. */
  readonly firings: readonly CountedFiring[];
  readonly pages: readonly CountedPage[];
  readonly shifts: readonly CountedShift[];
  readonly unknown: readonly UnknownPeriod[];
  readonly outages?: readonly Outage[];
  /** The names of all teams. */
  readonly teams: readonly string[];
  /** The rows of `noise` by check, for the current period. */
  readonly noise: readonly NoiseRow[];
}

export interface Scope extends Pick<Review, 'hoursZone' | 'team' | 'zone'> {
  readonly current: Period;
  readonly previous: Period;
}

/** The facts of one period. */
interface Tally {
  readonly firings: readonly CountedFiring[];
  readonly incidents: readonly Counted[];
  readonly interruptions: readonly Interruption[];
  readonly shifts: readonly CountedShift[];
}

const ALERTS_LISTED = 10;
/** In a shorter or quieter period, it is not remarkable that one day has most of the incidents. */
const DOMINANT_DAY_MIN = { days: 4, incidents: 20 } as const;

export function reviewOf(all: Facts, scope: Scope): Review {
  const { hoursZone, team, zone } = scope;
  const facts = team === undefined ? all : factsOfTeam(all, team);
  const tallies = talliesOf(facts, scope);
  return {
    schema: 'tocsin.review/2',
    zone,
    hoursZone,
    ...(team !== undefined && { team }),
    periods: {
      current: periodOf(scope.current, tallies.current, facts, zone),
      previous: periodOf(scope.previous, tallies.previous, facts, zone),
    },
    summary: forBoth(tallies, totalsOf),
    ...(all.teams.length > 0 && { teams: teamRows(all, scope) }),
    people: personRows(tallies, facts.pages),
    alerts: alertRows(tallies, facts.noise),
  };
}

/** Keeps what belongs to a team. For null, keeps what belongs to no team. */
function factsOfTeam(facts: Facts, team: string | null): Facts {
  const isOwn = ({ teams }: { readonly teams: readonly string[] }): boolean =>
    team === null ? teams.length === 0 : teams.includes(team);
  const { firings, pages, shifts } = facts;
  return {
    ...facts,
    firings: firings.filter(isOwn).map((each) => (team === null ? each : firingOfTeam(each, team))),
    pages: pages.filter(isOwn),
    shifts: shifts.filter(isOwn),
  };
}

function talliesOf(facts: Facts, scope: Scope): Compared<Tally> {
  const interruptions = interruptionsOf(facts.pages);
  const tallyOf = (period: Period): Tally | null => {
    const isInside = (at: number): boolean => period.from <= at && at < period.to;
    const firings = facts.firings.filter((each) => isInside(each.incident.firedAt));
    const tally = {
      firings,
      incidents: joinedByIncident(firings),
      interruptions: interruptions.filter(({ at }) => isInside(at)),
      shifts: within(facts.shifts, period),
    };
    // The thinned journal of a storm counts as unknown, but still has the pages.
    const isUnknown = coveredMs(within(facts.unknown, period)) === period.to - period.from;
    return isUnknown && isEmpty(tally) ? null : tally;
  };
  return { current: tallyOf(scope.current), previous: tallyOf(scope.previous) };
}

function isEmpty({ incidents, interruptions, shifts }: Tally): boolean {
  return incidents.length + interruptions.length + shifts.length === 0;
}

function forBoth<From, To>(
  { current, previous }: Compared<From>,
  convert: (from: From) => To,
): Compared<To> {
  return { current: current && convert(current), previous: previous && convert(previous) };
}

function periodOf(period: Period, tally: Tally | null, facts: Facts, zone: string): ReviewPeriod {
  const unknown = within(facts.unknown, period);
  const outages = (facts.outages ?? []).filter(
    ({ from, to }) => Date.parse(from) < period.to && Date.parse(to) > period.from,
  );
  const starts = (tally?.incidents ?? []).map(({ firedAt }) => firedAt).sort((a, b) => b - a);
  const days = daysOf(period, zone).map((day) => {
    let count = 0;
    for (; (starts.at(-1) ?? Infinity) < day.to; starts.pop()) count++;
    const isComplete = within(unknown, day).length === 0;
    return { ...withTimeTexts(day), isComplete, incidents: isComplete || count > 0 ? count : null };
  });
  const hours = tally && hoursOf(tally.interruptions);
  const total = tally?.incidents.length ?? 0;
  const dominant =
    days.length >= DOMINANT_DAY_MIN.days && total >= DOMINANT_DAY_MIN.incidents
      ? days.find(({ incidents }) => (incidents ?? 0) > total / 2)
      : undefined;
  return {
    ...withTimeTexts(period),
    unknown: unknown.map(withTimeTexts),
    ...(outages.length > 0 && { outages }),
    availability: availabilityOf(period, outages, unknown),
    days,
    ...(dominant !== undefined && { dominantDay: dominant.day }),
    hours,
  };
}

function withTimeTexts<Each extends Period>(
  span: Each,
): Omit<Each, keyof Period> & Record<keyof Period, string> {
  return { ...span, from: new Date(span.from).toISOString(), to: new Date(span.to).toISOString() };
}

function hoursOf(interruptions: readonly Interruption[]): number[][] {
  const weekdays = Array.from({ length: 7 }, () => Array.from({ length: 24 }, () => 0));
  for (const { hour, kind, weekday } of interruptions) {
    const hours = weekdays[weekday] ?? [];
    if (kind !== 'unconfirmed') hours[hour] = (hours[hour] ?? 0) + 1;
  }
  return weekdays;
}

function totalsOf(tally: Tally): Totals {
  return { ...incidentFiguresOf(tally), ...loadOf(tally) };
}

function incidentFiguresOf({ firings, incidents }: Tally): IncidentFigures {
  const acknowledged = incidents.filter(({ answer }) => answer === 'acknowledged');
  const others = incidents.filter(({ answer }) => answer !== 'acknowledged');
  const held = others.filter(({ answer }) => answer === 'held').length;
  // If one answer to a bundle counted for each of its 45 incidents, that answer would decide the medians.
  const answers = [
    ...Map.groupBy(
      acknowledged,
      (each) => `${each.acknowledgedAt} ${each.acknowledgedBy}`,
    ).values(),
  ];
  return {
    incidents: incidents.length,
    firings: firings.reduce((sum, { dips }) => sum + 1 + dips, 0),
    acknowledged: acknowledged.length,
    held,
    unanswered: others.length - held,
    unresolved: incidents.filter(({ resolvedAt }) => resolvedAt === null).length,
    expired: incidents.filter(({ hasExpired }) => hasExpired).length,
    toAcknowledge: percentilesUntil('acknowledgedAt', answers),
    toResolve: percentilesUntil('resolvedAt', answers),
    // These incidents have their own figure. Otherwise many alerts that heal within a minute would hide slow repairs.
    toResolveUnacknowledged: percentilesUntil(
      'resolvedAt',
      others.map((each) => [each]),
    ),
  };
}

/**
 * Each sample counts with the longest time of its incidents. As in `noise`, a percentile is always a measured time: of two
 * middle times, the median is the longer time.
 */
function percentilesUntil(
  end: 'acknowledgedAt' | 'resolvedAt',
  samples: readonly (readonly Counted[])[],
): IncidentFigures['toResolve'] {
  const longer = (ms: number, each: Counted): number =>
    Math.max(ms, (each[end] ?? -Infinity) - each.timedFrom);
  const sorted = samples
    .map((sample) => sample.reduce(longer, -Infinity))
    .filter((ms) => ms > -Infinity)
    .sort((a, b) => a - b);
  const [medianMs, p90Ms] = [50, 90].map(
    (rank) => sorted[Math.floor((sorted.length * rank) / 100)],
  );
  return medianMs === undefined || p90Ms === undefined ? null : { medianMs, p90Ms };
}

function loadOf({ interruptions, shifts }: Pick<Tally, 'interruptions' | 'shifts'>): LoadFigures {
  const counts = { working: 0, sleep: 0, other: 0, unconfirmed: 0 };
  for (const { kind } of interruptions) counts[kind]++;
  let onCallMs = 0;
  for (const own of Map.groupBy(shifts, ({ person }) => person).values())
    onCallMs += coveredMs(own);
  return { interruptions: interruptions.length - counts.unconfirmed, ...counts, onCallMs };
}

function teamRows(facts: Facts, scope: Scope): NonNullable<Review['teams']> {
  return [...facts.teams.toSorted(compareStrings), null].flatMap((team) => {
    const tallies = talliesOf(factsOfTeam(facts, team), scope);
    const hasFacts = [tallies.current, tallies.previous].some((each) => each && !isEmpty(each));
    if (team === null && !hasFacts) return [];
    const policies = namesIn(tallies, ({ firings }) =>
      firings
        .flatMap((each) => each.policies)
        .filter((each) => (each.team ?? null) === team)
        .map(({ name }) => name),
    );
    return [{ team, policies, ...forBoth(tallies, totalsOf) }];
  });
}

/** Lists everybody who was interrupted or on call in either period, with the most interruptions first. */
function personRows(tallies: Compared<Tally>, pages: readonly CountedPage[]): Review['people'] {
  const renamed = pages.filter(({ nameThen, person }) => nameThen !== person);
  const byPerson = forBoth(tallies, ({ interruptions, shifts }) => ({
    interruptions: Map.groupBy(interruptions, ({ person }) => person),
    shifts: Map.groupBy(shifts, ({ person }) => person),
  }));
  const people = namesIn(byPerson, (each) => [...each.interruptions.keys(), ...each.shifts.keys()]);
  const rows = people.map((person) => {
    const own = forBoth(byPerson, ({ interruptions, shifts }) => ({
      interruptions: interruptions.get(person) ?? [],
      shifts: shifts.get(person) ?? [],
    }));
    const schedules = namesIn(own, ({ shifts }) => shifts.map((each) => each.schedule)).map(
      (schedule) => ({
        schedule,
        ...forBoth(own, ({ shifts }) => ({
          onCallMs: coveredMs(shifts.filter((each) => each.schedule === schedule)),
        })),
      }),
    );
    const formerNames = distinct(
      renamed.flatMap((page) => (page.person === person ? [page.nameThen] : [])),
    );
    return { person, formerNames, ...forBoth(own, loadOf), schedules };
  });
  return rows.sort((a, b) => (b.current?.interruptions ?? 0) - (a.current?.interruptions ?? 0));
}

/** Returns the distinct names of both periods, sorted. */
function namesIn<Each>(
  { current, previous }: Compared<Each>,
  namesOf: (each: Each) => readonly string[],
): readonly string[] {
  return distinct([current, previous].flatMap((each) => (each === null ? [] : namesOf(each))));
}

function distinct(names: readonly string[]): readonly string[] {
  return [...new Set(names)].sort(compareStrings);
}

function alertRows(tallies: Compared<Tally>, noise: readonly NoiseRow[]): Review['alerts'] {
  const byName = forBoth(tallies, alertFiguresOf);
  return [...(byName.current ?? [])]
    .filter(([, { interruptions }]) => interruptions > 0)
    .sort(
      ([aName, a], [bName, b]) =>
        b.sleep - a.sleep || b.interruptions - a.interruptions || compareStrings(aName, bName),
    )
    .slice(0, ALERTS_LISTED)
    .map(([alertname]) => {
      const { flaps = 0, quietForMs = null } =
        noise.find(({ by }) => by['check'] === alertname) ?? {};
      const figures = forBoth(byName, (all) => all.get(alertname) ?? noAlertFigures());
      return { alertname, ...figures, flaps, quietForMs };
    });
}

/** Counts by the name of the alert. An incident or an interruption with several alerts counts for each of their names. */
function alertFiguresOf({ incidents, interruptions }: Tally): ReadonlyMap<string, AlertFigures> {
  const byName = new Map<string, AlertFigures>();
  const figuresOf = (name: string): AlertFigures => {
    const figures = byName.get(name) ?? noAlertFigures();
    byName.set(name, figures);
    return figures;
  };
  for (const { alertnames, kind } of interruptions) {
    for (const name of kind === 'unconfirmed' ? [] : alertnames) {
      figuresOf(name).interruptions++;
      if (kind === 'sleep') figuresOf(name).sleep++;
    }
  }
  for (const { alertnames, hasAnyAnswer, hasRecovered } of incidents) {
    for (const name of alertnames) {
      figuresOf(name).incidents++;
      if (hasRecovered && !hasAnyAnswer) figuresOf(name).healed++;
    }
  }
  return byName;
}

function noAlertFigures(): AlertFigures {
  return { interruptions: 0, sleep: 0, incidents: 0, healed: 0 };
}
