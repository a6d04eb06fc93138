/**
 * Finds commands that match their schema but that this build cannot fold, because of their patterns, expressions or
 * versions.
 *
 * No accepted command may make a reducer throw. Such an entry would crash every member at every start, so the command
 * is refused before it reaches the log. Only commands that cannot be folded are refused here. The inputs enforce the
 * limits of this build.
 */

import type { Command } from '#commands/command.ts';
import type { Config, Route } from '#commands/config/config.ts';
import {
  definitionKey,
  isRouted,
  KINDS,
  OWN_ROUTES_MAX,
  type DefinitionChange,
  type WrittenRoute,
} from '#commands/config/definitions.ts';
import { matcherText, type Matcher } from '#commands/matchers.ts';
import { MalformedCommand } from '#commands/schema.ts';
import { compileFormula } from '#fold/sources/conditions/formula.ts';
import { patternsProblem } from '#state/match/exclusions.ts';
import { compileRegexp } from '#state/match/regexps.ts';
import type { Build } from '#state/reducers.ts';

/** Throws {@link MalformedCommand} for the first command that this build cannot fold. */
export function requireFoldable(
  commands: readonly Command[],
  { reducersMax }: Pick<Build, 'reducersMax'>,
): void {
  for (const command of commands) {
    switch (command.kind) {
      case 'config':
        requireConfig(command.config);
        break;
      case 'define':
        requireDefinitions(command.changes);
        break;
      case 'silence':
        requireMatchers('silence', command.matchers);
        break;
      case 'reducers':
        if (command.version > reducersMax) {
          throw new MalformedCommand(
            'reducers',
            `switches to version ${command.version} of the fold, and this build has version ${reducersMax}`,
          );
        }
        break;
      default:
        break;
    }
  }
}

function requireConfig({ checks, expressionChecks = [], inhibitRules, route }: Config): void {
  for (const check of [...checks, ...expressionChecks]) {
    const problem = patternsProblem(check);
    if (problem !== null) throw new MalformedCommand(`config, check ${check.name}`, problem);
  }
  for (const { sourceMatchers, targetMatchers } of inhibitRules) {
    requireMatchers('config, inhibition rule', sourceMatchers);
    requireMatchers('config, inhibition rule', targetMatchers);
  }
  requireRoute(route);
}

function requireDefinitions(changes: readonly DefinitionChange[]): void {
  const keys = new Set<string>();
  for (const change of changes) {
    const key = definitionKey(change.kind, change.name);
    const problem = keys.has(key) ? 'is changed twice' : problemOfDefinition(change);
    if (problem !== null) throw new MalformedCommand(`define, ${key}`, problem);
    keys.add(key);
    const { model, routes = [] } = change.definition ?? {};
    requireMatchers(`define, ${key}`, model?.receivers?.digest?.except ?? []);
    for (const { matchers } of withChildren(routes)) requireMatchers(`define, ${key}`, matchers);
  }
}

function problemOfDefinition({ definition, kind, name }: DefinitionChange): string | null {
  if (definition === null) return null;
  const { model, routes } = definition;
  const own = KINDS[kind].lists.flatMap((list) => model[list] ?? []);
  if (Object.keys(model).length !== 1 || own[0]?.name !== name) {
    return 'needs exactly one model, of its kind and with its name';
  }
  if (kind === 'subscriptions' && withChildren(routes).length !== 1)
    return 'needs exactly one route';
  const routesMax = isRouted(kind) ? OWN_ROUTES_MAX : 0;
  if (withChildren(routes).length > routesMax) return `has over ${routesMax} routes`;
  if (model.receivers?.isPerson !== (kind === 'people' ? true : undefined))
    return kind === 'people' ? 'is not a person' : 'is a person';
  if (model.monitors?.ruleGroups !== undefined) return 'has rule groups';
  const problem = patternsProblem(model.checks ?? model.expressionChecks ?? {});
  if (problem !== null) return problem;
  const compiled = model.expressionChecks && compileFormula(model.expressionChecks);
  return compiled?.ok === false ? compiled.mistake.message : null;
}

function withChildren(routes: readonly WrittenRoute[]): readonly WrittenRoute[] {
  return routes.flatMap((route) => [route, ...withChildren(route.routes)]);
}

/** The recursion is safe because the schema limits the depth of the routing tree. */
function requireRoute({ matchers, receiver, routes }: Route): void {
  requireMatchers(`config, route to ${receiver}`, matchers);
  for (const each of routes) requireRoute(each);
}

function requireMatchers(where: string, matchers: readonly Matcher[]): void {
  for (const matcher of matchers) {
    if (matcher.op === '=' || matcher.op === '!=') continue;
    try {
      compileRegexp(matcher.value);
    } catch (error) {
      throw new MalformedCommand(
        `${where}, matcher ${matcherText(matcher)}`,
        (error as Error).message,
      );
    }
  }
}
