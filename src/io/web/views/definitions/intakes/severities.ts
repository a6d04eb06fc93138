/**
 * Decides which severities of an intake page. The *quiet route* is an intake's first route, if that route takes the
 * lesser severities away from the routes that page. The form and the guided setup both propose their routes here.
 */

import { URGENT, WARNING_OR_LESS } from '../../setup/matchers.ts';
import {
  exclusionsOf,
  isQuietPolicy,
  spelled,
  startsAlike,
  type Item,
  type Own,
} from '../../setup/own.ts';
import { isMap, type Definition } from '../words.ts';

/** The choices of what does not page. Any other word of a tool, such as `disaster`, always pages. */
const QUIET_LEVELS = [
  { matcher: 'severity="info"', quiet: 'info', paging: 'critical, error and warning' },
  { matcher: WARNING_OR_LESS, quiet: 'warning or less', paging: 'critical and error' },
  {
    matcher: 'severity=~"info|warning|error"',
    quiet: 'error, warning or info',
    paging: 'critical',
  },
] as const;

/** A choice that the form does not offer, but that the importer writes, and the manual shows. */
const TWO_WORDS: Level = {
  matcher: 'severity=~"info|warning"',
  quiet: 'warning or info',
  paging: 'critical and error',
};

interface Level {
  readonly matcher: string;
  /** The severities that do not page, and the severities that page, in words. */
  readonly quiet: string;
  readonly paging: string;
}

/** Returns the choices of the form. A stored choice takes the place of the choice that pages for the same severities. */
export function offeredLevels(stored: Level | undefined): readonly Level[] {
  return QUIET_LEVELS.map((each) => (each.paging === stored?.paging ? stored : each));
}

export interface QuietRoute {
  readonly level: Level;
  /** The policy of the lesser severities. If it is empty, only the default receiver gets them. */
  readonly escalation: string;
}

export interface Team {
  readonly policies: readonly Item[];
  readonly own: Own<Item>;
  /** Whether the default receiver has a channel. */
  readonly isDefaultHeard: boolean;
}

/** Returns a policy of low urgency for the same people as `policy`: a policy with the same first step, or else of its team. */
export function quietPolicyFor(policy: string, policies: readonly Item[]): string | undefined {
  const paging = policies.find(({ name }) => name === policy);
  const team = paging?.definition['team'];
  const quiet = policies.filter(isQuietPolicy);
  const ofTeam = quiet.filter(
    ({ definition }) => team !== undefined && definition['team'] === team,
  );
  return ([...ofTeam, ...quiet].find((each) => startsAlike(each, paging)) ?? ofTeam[0])?.name;
}

/** Returns the quiet route for a new intake that pages `policy`, or null if the lesser severities would reach nobody. */
export function proposedQuietRoute(
  policy: string,
  { isDefaultHeard, own, policies }: Team,
): QuietRoute | null {
  const [onlyInfo, alsoWarning] = QUIET_LEVELS;
  const isOwn = policy === own.policy?.name;
  // A further team's warnings must never go to the first team, so only the first team takes any policy without a team.
  const spare = policies.find(
    (each) => isQuietPolicy(each) && each.definition['team'] === undefined,
  );
  const escalation =
    (isOwn ? own.quietPolicy?.name : undefined) ??
    quietPolicyFor(policy, policies) ??
    (isOwn && own.run === 'first' ? spare?.name : undefined);
  if (escalation !== undefined) return { level: alsoWarning, escalation };
  if (exclusionsOf(own.subscription, URGENT) !== null)
    return { level: alsoWarning, escalation: '' };
  return isDefaultHeard ? { level: onlyInfo, escalation: '' } : null;
}

/** Returns the quiet route of an intake, and the intake without that route. */
export function splitQuietRoute(intake: Definition): readonly [QuietRoute | null, Definition] {
  const { routes, ...others } = intake;
  const [first, ...rest] = Array.isArray(routes) ? (routes as unknown[]) : [];
  if (!isMap(first) || Object.keys(first).length !== 2) return [null, intake];
  const { escalation, matchers } = first;
  const written = Array.isArray(matchers) ? matchers.map((each) => spelled(String(each))) : [];
  const level = [...QUIET_LEVELS, TWO_WORDS].find(({ matcher }) => matcher === written.join());
  if (level === undefined || typeof escalation !== 'string') return [null, intake];
  return [{ level, escalation }, rest.length > 0 ? { ...intake, routes: rest } : others];
}

/** Puts `quiet` before the routes of an intake that has no quiet route. */
export function withQuietRoute(intake: Definition, quiet: QuietRoute | null): Definition {
  if (quiet === null) return intake;
  const rest = Array.isArray(intake['routes']) ? (intake['routes'] as unknown[]) : [];
  const first = { matchers: [quiet.level.matcher], escalation: quiet.escalation };
  return { ...intake, routes: [first, ...rest] };
}

/** Says which severities page, for an intake whose other routes page. */
export function severitiesText(quiet: QuietRoute | null, team: Omit<Team, 'own'>): string {
  if (quiet === null) return 'Every severity pages, also info.';
  const { level } = quiet;
  return `An alert pages if its severity is ${level.paging.replace(' and ', ' or ')}, or a word that Tocsin does not know. ${quietText(quiet, team)}`;
}

/** Says what happens to the alerts that the quiet route takes. */
export function quietText(
  { escalation, level }: QuietRoute,
  { isDefaultHeard, policies }: Omit<Team, 'own'>,
): string {
  const alerts = `Alerts of the severity ${level.quiet}`;
  if (escalation === '') {
    return isDefaultHeard
      ? `${alerts} go only to the default receiver.`
      : `${alerts} reach nobody, because the default receiver has no channel.`;
  }
  return policies.some((each) => each.name === escalation && isQuietPolicy(each))
    ? `${alerts} arrive without a sound, through the policy ${escalation}.`
    : `${alerts} page through the policy ${escalation}.`;
}
