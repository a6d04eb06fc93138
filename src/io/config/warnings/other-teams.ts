/**
 * Warns if a check, a heartbeat or an intake would page another team than its owner. The key `team` only says who may
 * change a definition, and the labels and routes say who is paged.
 */

import { worded } from '#base/lib/text/form-messages.ts';
import type { Warning } from '#base/ports/forms.ts';
import { isRouted, type DefinitionChange, type Model } from '#commands/config/definitions.ts';
import { INTAKE_LABEL } from '#commands/input/intakes.ts';
import { labelPairs, labelsFrom, withLabel, type Labels } from '#commands/labels.ts';
import { matcherText, type Matcher } from '#commands/matchers.ts';
import { teamOf } from '#fold/admin/definitions/teams.ts';
import { compileCheck } from '#fold/sources/conditions/compiled-checks.ts';
import { changedLists, countsOf, withLists } from '#state/config/lists.ts';
import { exampleAlert, matchersTo } from '#state/match/example-alerts.ts';
import { FIRST_DEFINED_ROUTE, RouteResolver } from '#state/match/own-routes.ts';
import { configOf, routesOf, routingInterruptibly, type Routing } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { AlertSource } from '../sections/own-routes.ts';

type Source = Pick<AlertSource, 'captures' | 'labels' | 'levels'>;

/** The most routes to the owner's policies for which an example alert is tried. Further routes are ignored. */
const EXAMINED_MAX = 50;
/** The labels that come from other keys of a definition, and that a hint therefore does not propose. */
const OWN_LABELS = ['alertname', 'severity'];
const ORIGIN_KINDS: Readonly<Record<string, 'heartbeat' | 'intake'>> = {
  heartbeats: 'heartbeat',
  intakes: 'intake',
};

/**
 * Returns a warning if the alerts of one severity reach a policy, but no policy of the owner. A policy without a team
 * counts only if the owner has a policy. A change of several definitions, such as a rename, gets no warning.
 */
export function* otherTeamWarnings(
  state: State,
  changes: readonly DefinitionChange[],
): Interruptible<readonly Warning[]> {
  const [change] = changes;
  const { model = {}, team: owner } = change?.definition ?? {};
  if (change === undefined || changes.length > 1 || owner === undefined) return [];
  const source = sourceOf(model);
  if (source === undefined) return [];
  const routing = yield* routingWith(state, change);
  const ownerOf = (policy = ''): string | undefined => teamOf(state, 'escalations', policy);
  const { escalations = [] } = configOf(state).command.config;
  const hasPolicy = escalations.some(({ name }) => ownerOf(name) === owner);
  const waysToOwner = [...new Set([...routing.subscriptions.nodes, ...routing.nodes])]
    .filter(({ route }) => ownerOf(route.escalation) === owner)
    .slice(0, EXAMINED_MAX)
    .map(matchersTo);
  const kind = ORIGIN_KINDS[change.kind];
  const origin = { check: change.name, series: 0, value: 0, ...(kind && { kind }) };
  const policiesOf = (labels: Labels): readonly string[] =>
    routesOf(routing, labels, origin).flatMap(({ route }) => route.escalation ?? []);
  const pagesOwner = (labels: Labels | null): boolean =>
    labels !== null && policiesOf(labels).some((policy) => ownerOf(policy) === owner);
  for (const level of source.levels.length > 0 ? source.levels : [null]) {
    const labels = level === null ? source.labels : withLabel(source.labels, 'severity', level);
    const paged = policiesOf(labels).find((policy) => hasPolicy || ownerOf(policy) !== undefined);
    if (paged === undefined || pagesOwner(labels)) continue;
    let canPageOwner = false;
    let missing: readonly Matcher[] | undefined;
    for (const way of waysToOwner) {
      yield;
      // A label whose value differs between the alerts may lead some of them to the owner.
      canPageOwner ||= pagesOwner(exampleAlert(way, { ...source, labels, levels: [] }));
      const asked = way.filter(({ name, op }) => op === '=' && !OWN_LABELS.includes(name));
      if (pagesOwner(asked.reduce((all, { name, value }) => withLabel(all, name, value), labels)))
        missing ??= asked;
    }
    if (canPageOwner) continue;
    const addLabel = missing ? `add the label ${missing.map(matcherText).join(' and ')}, or ` : '';
    const alerts = level === null ? 'its alerts' : `its alerts of the severity ${level}`;
    const team =
      ownerOf(paged) === undefined ? '' : ` of the team ${JSON.stringify(ownerOf(paged))}`;
    const message = `${alerts} would go to the policy ${JSON.stringify(paged)}${team}, and to no policy of its owner ${JSON.stringify(owner)}`;
    const fix = `${addLabel}name a policy of the owner`;
    return [worded(message, `${fix} in routes`, { path: 'team', hint: `${fix} under Notify` })];
  }
  return [];
}

/** Returns what is known about the labels of a definition's alerts. Undefined if the definition raises no alerts. */
function sourceOf({ checks, expressionChecks, heartbeats, intakes }: Model): Source | undefined {
  if (checks) return { labels: checks.labels, captures: ['series'], levels: [] };
  if (heartbeats) return { labels: heartbeats.labels, captures: [], levels: [] };
  if (expressionChecks) {
    const { isNamed, labels, levels } = expressionChecks;
    const captures = isNamed ? compileCheck(0, expressionChecks).formula.captures : ['series'];
    return { labels, captures, levels: levels.flatMap(({ severity }) => severity ?? []) };
  }
  if (intakes === undefined) return undefined;
  const { name, severity } = intakes;
  const written = [...labelPairs(intakes.labels)];
  const captures = written.filter(([, value]) => value.includes('{{')).map(([label]) => label);
  const labels = new Map([
    ['alertname', name],
    ['severity', severity],
    [INTAKE_LABEL, name],
    ...written,
  ]);
  return { labels: labelsFrom(labels), captures, levels: [] };
}

/** Returns the routing that would apply after the change. */
function routingWith(state: State, change: DefinitionChange): Interruptible<Routing> {
  const { definition, kind, name } = change;
  const { config } = configOf(state).command;
  if (!isRouted(kind)) return routingInterruptibly(config);
  const defined = config.defined ?? {
    ofFile: countsOf(config),
    routes: [],
    nextRoute: FIRST_DEFINED_ROUTE,
    index: 0,
    at: 0,
  };
  const resolver = new RouteResolver(config.route, defined.nextRoute);
  const routes = resolver.resolve({ kind, name }, definition?.routes ?? [], []);
  const others = defined.routes.filter((each) => each.kind !== kind || each.name !== name);
  return routingInterruptibly({
    ...withLists(config, changedLists(config, [change])),
    defined: { ...defined, routes: [...others, { kind, name, routes, removed: [] }] },
  });
}
