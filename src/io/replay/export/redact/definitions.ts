/**
 * The definitions of the API with pseudonyms, in commands and in the state.
 *
 * Promise: each is written anew, as an item of a redacted file is. Nothing of its text or attachment is copied. Monitors
 * are left out, as those of the file are.
 */

import { stringify } from 'yaml';
import type { Config } from '../../../../commands/config.ts';
import {
  definitionKey,
  type Define,
  type Definition,
  type DefinitionKind,
  type ListName,
  type Model,
  type WrittenRoute,
} from '../../../../commands/definitions.ts';
import { matcherText } from '../../../../commands/matchers.ts';
import { changedLists, countsOf, withLists } from '../../../../projections/definitions/lists.ts';
import { usesOf } from '../../../../projections/definitions/refusals.ts';
import type { State } from '../../../../projections/state.ts';
import { changedTable, emptyTable, existing } from '../../../../projections/store/table.ts';
import type { DefinedRoute, MergedConfig } from '../../../../projections/tables/config.ts';
import type { DefinitionRow } from '../../../../projections/tables/definitions.ts';
import { durationText } from '../../../lib/time/durations.ts';
import { definitionsIn, type Put } from '../../recording/definitions.ts';
import { NotExported } from '../not-exported.ts';
import { checkOf } from './checks.ts';
import { heartbeatOf, intervalOf, receiverOf } from './config-file.ts';
import type { ReadFile, Words } from './words.ts';

export interface DefinitionWords extends Words {
  readonly readFile: ReadFile;
}

/** One that was refused stays refused, whatever the reason was. */
export function defineIn(command: Define, tookEffect: boolean, words: DefinitionWords): Define {
  if (!tookEffect) return { ...command, readWith: 0, changes: [] };
  const changes = command.changes
    .filter(({ kind }) => kind !== 'monitors')
    .map(({ definition, expected, kind, name }) => ({
      kind,
      name: nameIn(kind, name, words),
      expected,
      definition: definition && definitionWith(kind, definition, words),
    }));
  return { ...command, changes };
}

/** The table of a state, and its configuration, of which `file` is the file's part with pseudonyms. */
export function definitionsWith(
  state: State,
  file: Config,
  words: DefinitionWords,
): { readonly config: MergedConfig; readonly definitions: State['definitions'] } {
  const defined = state.config?.command.config.defined;
  if (defined === undefined) return { config: file, definitions: emptyTable() };
  const puts: Put[] = [];
  const rows: (readonly [string, DefinitionRow])[] = [];
  for (const old of definitionsIn(state).filter(({ kind }) => kind !== 'monitors')) {
    const { kind } = old;
    const name = nameIn(kind, old.name, words);
    const definition = definitionWith(kind, old.definition, words);
    const { at, version } = existing(state.definitions, definitionKey(kind, old.name));
    const { attachment, routes, text } = definition;
    const row = { kind, name, version, at, text, attachment, routes, uses: usesOf(definition) };
    puts.push({ kind, name, expected: null, definition });
    rows.push([definitionKey(kind, name), row]);
  }
  const routes = defined.routes.map((own) => ({
    kind: own.kind,
    name: nameIn(own.kind, own.name, words),
    routes: own.routes?.map((route) => routeIn(route, words)) ?? null,
    removed: own.removed.map((route) => routeIn(route, words)),
  }));
  return {
    config: {
      ...withLists(file, changedLists(file, puts)),
      defined: { ...defined, ofFile: countsOf(file), routes },
    },
    definitions: changedTable(emptyTable<DefinitionRow>(), rows),
  };
}

function nameIn(kind: DefinitionKind, name: string, { names }: Words): string {
  if (kind === 'checks' || kind === 'heartbeats') return names.value('alertname', name);
  return names.of(kind === 'receivers' ? 'receiver' : 'interval', name);
}

function definitionWith(kind: DefinitionKind, old: Definition, words: DefinitionWords): Definition {
  const item = itemOf(old.model, words);
  const routes = old.routes.map((route) => routeIn(route, words));
  const written = routes.length === 0 ? item : { ...item, routes: routes.map(routeKeys) };
  const model = modelOf(kind, item, old.model, words);
  return { text: JSON.stringify(written), attachment: '', model, routes };
}

function itemOf(model: Model, words: Words): object {
  const check = model.checks ?? model.expressionChecks;
  if (check !== undefined) return checkOf(check, words);
  if (model.heartbeats !== undefined) return heartbeatOf(model.heartbeats, words);
  if (model.receivers !== undefined) return receiverOf(model.receivers, words);
  return model.timeIntervals === undefined ? {} : intervalOf(model.timeIntervals, words);
}

/** Reads an item in the least file that can have it. */
function modelOf(kind: DefinitionKind, item: object, old: Model, words: DefinitionWords): Model {
  const fallback = old.receivers?.fallback;
  const other = fallback === undefined ? 'none' : words.names.of('receiver', fallback.receiver);
  const receiver = { name: other, webhook_configs: [{ url: 'http://redacted.invalid/' }] };
  const file = {
    route: { receiver: other },
    [kind]: [item],
    receivers: kind === 'receivers' ? [item, receiver] : [receiver],
  };
  const [list] = Object.keys(old) as readonly ListName[];
  const read = list && words.readFile(stringify(file, { lineWidth: 0 })).config[list]?.[0];
  if (list !== undefined && read !== undefined) return { [list]: read };
  throw new NotExported(
    'a definition cannot be written without its names: export without --redact',
  );
}

function routeIn<Each extends WrittenRoute | DefinedRoute>(route: Each, words: Words): Each {
  const { names, patterns } = words;
  const { escalation, receiver } = route;
  const children: readonly (WrittenRoute | DefinedRoute)[] = route.routes;
  return {
    ...route,
    matchers: route.matchers.map((matcher) => patterns.matcher(matcher)),
    muteIntervals: route.muteIntervals.map((name) => names.of('interval', name)),
    activeIntervals: route.activeIntervals.map((name) => names.of('interval', name)),
    // They are templates, and decide nothing.
    labels: [],
    routes: children.map((each) => routeIn(each, words)),
    ...(receiver !== undefined && { receiver: names.of('receiver', receiver) }),
    ...(escalation !== undefined && { escalation: names.of('escalation', escalation) }),
  };
}

/** As a user writes it, so that a what-if over the export can edit the definition. */
function routeKeys(route: WrittenRoute): object {
  const span = (ms: number | undefined): string | undefined =>
    ms === undefined ? undefined : durationText(ms);
  return {
    receiver: route.receiver,
    escalation: route.escalation,
    matchers: route.matchers.map(matcherText),
    continue: route.continue,
    group_by: route.groupBy,
    group_wait: span(route.groupWaitMs),
    group_interval: span(route.groupIntervalMs),
    repeat_interval: span(route.repeatIntervalMs),
    mute_time_intervals: route.muteIntervals,
    active_time_intervals: route.activeIntervals,
    routes: route.routes.map(routeKeys),
  };
}
