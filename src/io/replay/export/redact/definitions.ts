/**
 * Redacts the definitions that the API owns, both in commands and in the state.
 *
 * Each definition is written anew from its model, like an item of a redacted file. Its original text and attachment are
 * never copied. Monitors and teams are left out, because they do not decide what is notified.
 */

import { stringify } from 'yaml';
import type { Config } from '#commands/config/config.ts';
import {
  definitionKey,
  mapModel,
  singular,
  type Definition,
  type DefinitionChange,
  type DefinitionKind,
  type ListName,
  type Model,
  type WrittenRoute,
} from '#commands/config/definitions.ts';
import { matcherText } from '#commands/matchers.ts';
import { targetsOf, usesOf } from '#fold/admin/definitions/references.ts';
import { changedLists, countsOf, isOfKind, withLists } from '#state/config/lists.ts';
import type { State } from '#state/state.ts';
import { changedTable, emptyTable, existing } from '#state/store/table.ts';
import type { DefinedRoute, MergedConfig } from '#state/tables/config.ts';
import type { DefinitionRow } from '#state/tables/definitions.ts';
import { optionalDuration } from '../../file-keys.ts';
import { definitionsIn, type Put } from '../../recording/definitions.ts';
import { NotExported } from '../not-exported.ts';
import { checkOf } from './checks.ts';
import { heartbeatOf, intakeOf, intervalOf, receiverOf } from './config-file.ts';
import type { Context } from './context.ts';
import { intake, interval, matchers, pseudonym } from './fields.ts';
import { policyOf, scheduleOf } from './on-call.ts';
import { each, emptyList, keep, redact, type Redactors } from './redactors.ts';

export function isExported({ kind }: Pick<DefinitionChange, 'kind'>): boolean {
  return kind !== 'monitors' && kind !== 'teams';
}

export function redactChanges(
  changes: readonly DefinitionChange[],
  context: Context,
): readonly DefinitionChange[] {
  return changes.filter(isExported).map(({ definition, expected, kind, name, successor }) => ({
    kind,
    name: nameIn(kind, name, context),
    expected,
    definition: definition && definitionWith(kind, definition, context),
    ...(successor !== undefined && { successor: nameIn(kind, successor, context) }),
  }));
}

/**
 * Returns the redacted table `definitions` of a state, and the configuration that merges these definitions into `file`.
 * `file` is the already redacted configuration of the file.
 */
export function redactDefinitions(
  state: State,
  file: Config,
  context: Context,
): { readonly config: MergedConfig; readonly definitions: State['definitions'] } {
  const defined = state.config?.command.config.defined;
  if (defined === undefined) return { config: file, definitions: emptyTable() };
  const puts: Put[] = [];
  const rows: (readonly [string, DefinitionRow])[] = [];
  for (const old of definitionsIn(state).filter(isExported)) {
    const { kind } = old;
    const name = nameIn(kind, old.name, context);
    const definition = definitionWith(kind, old.definition, context);
    const { at, version } = existing(state.definitions, definitionKey(kind, old.name));
    const { attachment, routes, text } = definition;
    const row = { kind, name, version, at, text, attachment, routes, uses: usesOf(definition) };
    puts.push({ kind, name, expected: null, definition });
    rows.push([definitionKey(kind, name), row]);
  }
  const { at, index, nextRoute } = defined;
  const routes = defined.routes.map((own) => ({
    kind: own.kind,
    name: nameIn(own.kind, own.name, context),
    routes: own.routes?.map((route) => redactRoute(route, context)) ?? null,
    removed: own.removed.map((route) => redactRoute(route, context)),
  }));
  const merged = withLists(file, changedLists(file, puts));
  return {
    config: {
      ...merged,
      defined: { ofFile: countsOf(file, merged), routes, nextRoute, index, at },
    },
    definitions: changedTable(emptyTable<DefinitionRow>(), rows),
  };
}

function nameIn(kind: DefinitionKind, name: string, { names }: Context): string {
  if (kind === 'checks' || kind === 'heartbeats') return names.value('alertname', name);
  if (kind === 'intakes') return names.value('intake', name);
  if (kind === 'escalations') return names.of('escalation', name);
  return names.of(kind === 'time_intervals' ? 'interval' : singular(kind), name);
}

function definitionWith(kind: DefinitionKind, old: Definition, context: Context): Definition {
  const routes = old.routes.map((route) => redactRoute(route, context));
  const item = mapModel(old.model, {
    checks: (model) => checkOf(model, context),
    expressionChecks: (model) => checkOf(model, context),
    heartbeats: (model) => heartbeatOf(model, context),
    intakes: (model) => intakeOf(model, context),
    receivers: (model) => receiverOf(model, context),
    schedules: (model) => scheduleOf(model, context),
    escalations: (model) => policyOf(model, context),
    timeIntervals: (model) => intervalOf(model, context),
    // The keys of a subscription are in its route, and monitors and teams are left out.
    subscriptions: () => ({}),
    monitors: () => ({}),
    teams: () => ({}),
  });
  if (old.model.subscriptions !== undefined) {
    const name = nameIn(kind, old.model.subscriptions.name, context);
    const { isOtherwise } = old.model.subscriptions;
    const ofRoute = { ...routes.map(routeKeys)[0], continue: undefined, routes: undefined };
    const keys = { name, ...ofRoute, otherwise: isOtherwise };
    return {
      text: JSON.stringify(keys),
      attachment: '',
      model: { subscriptions: { name, ...(isOtherwise && { isOtherwise }) } },
      routes,
    };
  }
  const written = routes.length === 0 ? item : { ...item, routes: routes.map(routeKeys) };
  const model = modelOf(kind, item, old.model, context);
  return { text: JSON.stringify(written), attachment: '', model, routes };
}

/** No pseudonym has a space, so no redacted item has one of these names. */
const ROOT_RECEIVER = 'root receiver';
const ANY_PERSON = 'any person';
const ANY_INTEGRATION = { webhook_configs: [{ url: 'http://redacted.invalid/' }] };
/** The keys of a placeholder of each kind that needs other keys than a channel. */
const PLACEHOLDERS: Readonly<Partial<Record<DefinitionKind, object>>> = {
  time_intervals: { time_intervals: [] },
  schedules: { rotations: [{ people: [ANY_PERSON], start: '2020-01-06T09:00', shift: '1w' }] },
};

/**
 * Parses a redacted item into its model, by wrapping the item in a minimal configuration file. The file also has a
 * placeholder for each object that the item refers to.
 */
function modelOf(kind: DefinitionKind, item: object, old: Model, context: Context): Model {
  const sections: Record<string, object[]> = { receivers: [], [kind]: [item] };
  const uses = usesOf({ model: old, routes: [] });
  for (const used of uses.flatMap((use) => targetsOf(use).slice(0, 1))) {
    const name = nameIn(used.kind, used.name, context);
    (sections[used.kind] ??= []).push({ name, ...(PLACEHOLDERS[used.kind] ?? ANY_INTEGRATION) });
  }
  (sections['people'] ??= []).push({ name: ANY_PERSON, ...ANY_INTEGRATION });
  const file = { route: { receiver: ROOT_RECEIVER }, ...sections };
  sections['receivers']?.push({ name: ROOT_RECEIVER });
  const [list] = Object.keys(old) as readonly ListName[];
  const items: readonly { readonly name: string; readonly isPerson?: boolean }[] | undefined =
    list &&
    context.readFile(stringify(file, { lineWidth: 0, aliasDuplicateObjects: false })).config[list];
  const read = items?.find((each) => isOfKind(kind, each));
  if (list !== undefined && read !== undefined) return { [list]: read };
  throw new NotExported(
    'a definition cannot be written without its names: export without --redact',
  );
}

const ROUTE: Redactors<WrittenRoute> & Redactors<DefinedRoute> = {
  matchers,
  muteIntervals: each(interval),
  activeIntervals: each(interval),
  // The labels of a route are templates, and no decision depends on them.
  labels: emptyList,
  routes: <Route extends WrittenRoute>(routes: readonly Route[], context: Context) =>
    routes.map((route) => redactRoute(route, context)),
  groupBy: keep,
  receiver: pseudonym('receiver'),
  escalation: pseudonym('escalation'),
  subscription: pseudonym('subscription'),
  intake,
};

function redactRoute<Route extends WrittenRoute>(route: Route, context: Context): Route {
  return redact<WrittenRoute, Context>(route, ROUTE, context) as Route;
}

/** Returns a route as a user writes it, so that a what-if on the export can edit the definition. */
function routeKeys(route: WrittenRoute): object {
  return {
    receiver: route.receiver,
    escalation: route.escalation,
    matchers: route.matchers.map(matcherText),
    continue: route.continue,
    group_by: route.groupBy,
    group_wait: optionalDuration(route.groupWaitMs),
    group_interval: optionalDuration(route.groupIntervalMs),
    repeat_interval: optionalDuration(route.repeatIntervalMs),
    mute_time_intervals: route.muteIntervals,
    active_time_intervals: route.activeIntervals,
    routes: route.routes.map(routeKeys),
  };
}
