/**
 * Folds the `define` command, with which the API creates, changes and deletes definitions.
 *
 * Either all changes of a command take effect or none does. They update the applied configuration as a reload would,
 * but do not restart unrelated timers. A changed check keeps its alerts. The alerts of a deleted check resolve, and
 * their receivers are notified.
 */

import {
  definitionKey,
  isRouted,
  KINDS,
  ON_CALL_KINDS,
  type Define,
  type DefinitionChange,
  type DefinitionKind,
} from '#commands/config/definitions.ts';
import { audit } from '#state/audit.ts';
import { withChatMark } from '#state/config/chats.ts';
import { intakesOf } from '#state/config/intakes.ts';
import {
  changedLists,
  countsOf,
  fileConfigOf,
  LATER_LISTS,
  withLists,
} from '#state/config/lists.ts';
import {
  FIRST_DEFINED_ROUTE,
  groupAlike,
  RouteResolver,
  withoutUnusedRoutes,
} from '#state/match/own-routes.ts';
import { configOf } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import { isSameList } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Defined, DefinedRoute, MergedConfig } from '#state/tables/config.ts';
import type { Transaction } from '#state/transaction.ts';
import { forgetFailures } from '../../alerting/notifications/failures.ts';
import { reloadWatches } from '../../alerting/on-call/schedules/watches.ts';
import { NOTHING_CHANGED } from '../../alerting/reload/pairing.ts';
import { followRenames } from '../../alerting/reload/renames.ts';
import { changeChecks } from '../../sources/conditions/changed-checks.ts';
import { heartbeatsOf } from '../../sources/heartbeats/definitions.ts';
import { endHeartbeats, reloadHeartbeats } from '../../sources/heartbeats/heartbeats.ts';
import { followIntakes } from '../../sources/intakes/edits.ts';
import { reloadPolls } from '../../sources/monitors/polls.ts';
import { followPeople } from '../cluster/accounts.ts';
import { channelsDetail } from '../config/same-channels.ts';
import { definitionsOf } from './claims.ts';
import { handOverFromLeaver } from './leavers.ts';
import { usesOf } from './references.ts';
import { refusalOfDefine } from './refusals.ts';
import { reroute, routesWithChangedYields, type Rerouted } from './reroute.ts';

/**
 * The number of request ids of successful `define` commands that the state remembers. A member looks its id up after
 * the commit, so it must have far fewer requests than this in flight.
 */
export const DEFINE_REQUESTS_KEPT = 256;

const AUDITED = {
  created: 'createDefinition',
  changed: 'updateDefinition',
  deleted: 'deleteDefinition',
} as const;

/** Whether a `define` command that was just committed took effect, rather than being refused by the fold. */
export function wasDefined({ facts }: Pick<State, 'facts'>, { request }: Define): boolean {
  return facts.defineRequests?.includes(request) === true;
}

/** Folds a `define` command, or ignores it if it is no longer valid. */
export function* define(tx: Transaction, command: Define): Interruptible<void> {
  const { changes, request } = command;
  const refusal = yield* refusalOfDefine(definitionsOf(tx), command);
  if (refusal !== null) {
    const subject = changes.map(({ kind, name }) => definitionKey(kind, name))[0] ?? '';
    return tx.note({ kind: 'ignored', command: 'define', subject, why: refusal.message });
  }
  const defineRequests = [...(tx.facts.defineRequests ?? []), request].slice(-DEFINE_REQUESTS_KEPT);
  tx.facts = { ...tx.facts, defineRequests };
  for (const change of changes) yield store(tx, change, command);
  const namesOf = (wanted: DefinitionKind): ReadonlySet<string> =>
    new Set(changes.filter(({ kind }) => kind === wanted).map(({ name }) => name));
  const heartbeats = namesOf('heartbeats');
  const changedHeartbeats = (): ReturnType<typeof heartbeatsOf> =>
    new Map(
      [...heartbeats].flatMap((name) => {
        const heartbeat = heartbeatsOf(tx).get(name);
        return heartbeat === undefined ? [] : [[name, heartbeat] as const];
      }),
    );
  const heartbeatsBefore = changedHeartbeats();
  const intakesBefore = intakesOf(tx);
  const last = configOf(tx);
  const { config, rerouted } = yield* changedConfig(tx, last.command.config, changes);
  yield* changeChecks(tx, { ...last, command: { ...last.command, config } }, namesOf('checks'));
  yield* endHeartbeats(tx, heartbeatsBefore, changedHeartbeats());
  yield* followIntakes(tx, intakesBefore);
  for (const { name, successor } of changes)
    if (successor !== undefined) yield* handOverFromLeaver(tx, name, successor, command.actor);
  if (namesOf('people').size + namesOf('teams').size > 0)
    yield* followPeople(tx, changes, command.actor);
  const canRename = changes.some(
    ({ kind }) => kind === 'receivers' || ON_CALL_KINDS.includes(kind),
  );
  const pairing = canRename ? yield* followRenames(tx, last.command.config) : NOTHING_CHANGED;
  if (canRename) yield* forgetFailures(tx, last.command.config, config, pairing);
  const changed = { subscriptions: namesOf('subscriptions'), policies: namesOf('escalations') };
  const subscribed = rerouted.subscribed.concat(
    yield* routesWithChangedYields(last.command.config, config, changed),
  );
  if (rerouted.names.size + rerouted.intakes.size + subscribed.length > 0)
    yield* reroute(tx, { ...rerouted, subscribed });
  yield* reloadHeartbeats(tx, heartbeatsBefore, changedHeartbeats());
  if (namesOf('monitors').size > 0) yield* reloadPolls(tx);
  // The other kinds cannot change a shift or a shift notice.
  if (changes.some(({ kind }) => KINDS[kind].role === 'is referred to' && kind !== 'teams'))
    yield* reloadWatches(tx, last.command.config, pairing);
  for (const name of namesOf('escalations')) tx.changedPolicies.add(name);
  for (const name of namesOf('schedules')) tx.changedSchedules.add(name);
  yield* noteSchedulesWith(tx, namesOf('time_intervals'));
  for (const { backsUp, name } of tx.changedSchedules.size > 0 ? (config.schedules ?? []) : [])
    if (backsUp !== undefined && tx.changedSchedules.has(backsUp)) tx.changedSchedules.add(name);
}

/** Counts each schedule that uses one of the changed time `intervals` as changed, because its shifts may have moved. */
function* noteSchedulesWith(tx: Transaction, intervals: ReadonlySet<string>): Interruptible<void> {
  if (intervals.size === 0) return;
  for (const { name, rotations } of configOf(tx).command.config.schedules ?? []) {
    yield;
    const used = rotations.flatMap((each) => [...each.muteIntervals, ...each.activeIntervals]);
    if (used.some((each) => intervals.has(each))) tx.changedSchedules.add(name);
  }
}

function store(
  tx: Transaction,
  { definition, kind, name, successor }: DefinitionChange,
  { actor }: Define,
): void {
  const key = definitionKey(kind, name);
  const isNew = tx.get('definitions', key) === undefined;
  const change = definition === null ? 'deleted' : isNew ? 'created' : 'changed';
  const detail =
    successor === undefined
      ? channelsDetail(tx, [definition?.model.receivers ?? []].flat())
      : `has left; the successor is ${successor}`;
  audit(tx, { action: AUDITED[change], subject: key, detail, actor });
  tx.note({ kind: 'definition', of: kind, name, change, actor: actor ?? null });
  if (definition === null) return tx.remove('definitions', key);
  const { attachment, routes, team, text } = definition;
  const uses = usesOf(definition);
  tx.put('definitions', key, {
    kind,
    name,
    version: tx.index,
    at: tx.at,
    text,
    attachment,
    routes,
    uses,
    ...(team !== undefined && { team }),
  });
}

/**
 * Returns the configuration with the changes applied, and which alerts must be routed again.
 */
function* changedConfig(
  tx: Transaction,
  config: MergedConfig,
  changes: readonly DefinitionChange[],
): Interruptible<{ readonly config: MergedConfig; readonly rerouted: Rerouted }> {
  const before: Pick<Defined, 'nextRoute' | 'ofFile' | 'routes'> = config.defined ?? {
    ofFile: countsOf(fileConfigOf(config)),
    routes: [],
    nextRoute: FIRST_DEFINED_ROUTE,
  };
  const resolver = new RouteResolver(config.route, before.nextRoute);
  const rerouted = {
    names: new Set<string>(),
    intakes: new Set<string>(),
    subscribed: [] as DefinedRoute[],
  };
  const all = [...before.routes];
  for (const { definition, kind, name } of changes) {
    if (!isRouted(kind)) continue;
    yield;
    const position = all.findIndex((each) => each.name === name && each.kind === kind);
    const old = all[position];
    const had = [...(old?.routes ?? []), ...(old?.removed ?? [])];
    const routes =
      definition === null ? null : resolver.resolve({ kind, name }, definition.routes, had);
    const isAlike = routes !== null && groupAlike(old?.routes ?? [], routes);
    if (kind === 'subscriptions') {
      if (!isAlike) rerouted.subscribed.push(...(old?.routes ?? []), ...(routes ?? []));
    } else if (!isAlike && routes !== null && (old?.routes ?? null) !== null) {
      rerouted[kind === 'intakes' ? 'intakes' : 'names'].add(name);
    }
    const own = { kind, name, routes, removed: isAlike ? (old?.removed ?? []) : had };
    all[position < 0 ? all.length : position] = own;
  }
  const isSame = isSameList(all, before.routes);
  const merged = withLists(config, changedLists(config, changes));
  const hasOtherCounts = changes.some(({ kind }) =>
    KINDS[kind].lists.some((list) => LATER_LISTS.includes(list)),
  );
  const defined = {
    ofFile: hasOtherCounts ? countsOf(fileConfigOf(config), merged) : before.ofFile,
    routes: isSame ? before.routes : yield* withoutUnusedRoutes(tx, all),
    nextRoute: resolver.next,
    index: tx.index,
    at: tx.at,
  };
  return { config: withChatMark(tx.reducers.version, { ...merged, defined }), rerouted };
}
