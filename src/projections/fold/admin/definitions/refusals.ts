/**
 * Validates a change of definitions, or a reload, and explains why it is refused. The member that receives a request
 * validates it first, to answer the client. The fold validates it again, because another change may have been committed
 * in between.
 *
 * The checks ensure that each name has one owner (the file or the API), and that nothing refers to a missing object.
 * Each refusal names what the change conflicts with.
 */

import type { Config } from '#commands/config/config.ts';
import {
  DEFINITION_KINDS,
  definitionKey,
  DEFINITIONS_MAX,
  hasIntegrations,
  KINDS,
  NOTIFIED_KINDS,
  ON_CALL_KINDS,
  singular,
  type Define,
  type DefinitionChange,
  type DefinitionKind,
} from '#commands/config/definitions.ts';
import { firstChainedBackup } from '#commands/on-call/schedules.ts';
import {
  changedLists,
  definedIn,
  definedOfKind,
  fileConfigOf,
  hasItem,
  isInFile,
  isOfKind,
  itemsIn,
  withLists,
} from '#state/config/lists.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entries, get } from '#state/store/table.ts';
import type { AppliedConfig, MergedConfig } from '#state/tables/config.ts';
import type { DefinitionRow } from '#state/tables/definitions.ts';
import { refusalIfNoChannel } from '../../alerting/on-call/without-channels.ts';
import { SPREAD_HINT, whySpread } from '../../sources/conditions/check-placement.ts';
import { refusalIfChannelNeeded, type DutiesView } from './needed-channels.ts';
import {
  keysOfUse,
  kindOfNamesake,
  referenceTestOf,
  titleOf,
  titleOfUse,
  usesOf,
  type DefinitionName,
} from './references.ts';

export interface DefinitionRefusal {
  readonly code:
    /** The cluster has no configuration yet. */
    | 'not-ready'
    /** The configuration file owns a definition of that name. */
    | 'file'
    /** The definition's version is not the expected one, or the configuration was reloaded in the meantime. */
    | 'changed'
    | 'not-found'
    /** The definition refers to something that does not exist, its fallbacks form a cycle, or `backs_up` forms a chain. */
    | 'unknown'
    /** The inputs of the check would be spread over several shards, or a person who needs a channel would have none. */
    | 'invalid'
    | 'in-use'
    /** Another definition has the same name, key or identity, or would raise the same alert. */
    | 'taken'
    | 'limit';
  readonly message: string;
  /** The key of the definition that causes the refusal, if one key does. */
  readonly key?: string;
}

/** Read access to the definitions, either in a state or in a transaction. */
export interface DefinitionsView extends DutiesView {
  readonly config: AppliedConfig | null;
  readonly get: (key: string) => DefinitionRow | undefined;
  readonly all: () => Iterable<readonly [key: string, row: DefinitionRow]>;
}

/** `now` is the present log time. Without it, even an override that has ended keeps its people from losing their channels. */
export function definitionsIn(state: State, now = 0): DefinitionsView {
  return {
    now,
    config: state.config,
    get: (key) => get(state.definitions, key),
    // oxlint-disable-next-line walks/interruptible -- the iterator is lazy, so the caller can yield between rows
    all: () => entries(state.definitions),
    // oxlint-disable-next-line walks/interruptible -- the table has one row for each schedule
    overrides: () => entries(state.overrides),
    // oxlint-disable-next-line walks/interruptible -- the iterator is lazy, so the caller can yield between rows
    alerts: () => entries(state.alerts),
  };
}

/** Returns why the changes of a `define` command must be refused, or null if they can take effect. */
export function* refusalOfDefine(
  view: DefinitionsView,
  { changes, readWith }: Pick<Define, 'changes' | 'readWith'>,
): Interruptible<DefinitionRefusal | null> {
  if (view.config === null) {
    return { code: 'not-ready', message: 'the cluster has no configuration yet; try again' };
  }
  const { config } = view.config.command;
  for (const change of changes) {
    const refusal = refusalOfChange(view, config, change);
    if (refusal !== null) return refusal;
    yield;
  }
  if (readWith !== null && readWith !== view.config.index) {
    return { code: 'changed', message: 'the configuration was reloaded meanwhile; try again' };
  }
  const spread = yield* firstSpread(
    config,
    changes.flatMap(({ definition }) => definition?.model.expressionChecks ?? []),
  );
  if (spread !== null) return { code: 'invalid', message: spread };
  const after = withLists(config, changedLists(config, changes));
  const puts = changes.filter(({ definition }) => definition !== null);
  // Look at both configurations: in `after`, a new person has replaced the receiver of the same name.
  const namesake = clashOfNames(config, puts) ?? clashOfNames(after, puts);
  if (namesake !== null) return { code: 'taken', message: namesake, key: 'name' };
  const isKnown = referenceTestOf(after);
  for (const { definition, kind, name } of changes) {
    const unknown = definition === null ? undefined : usesOf(definition).find((u) => !isKnown(u));
    if (unknown === undefined) continue;
    const message = `${titleOf(kind, name)} names ${titleOfUse(unknown, after)}, which does not exist`;
    return { code: 'unknown', message };
  }
  // The successor may have left too since the request was planned.
  const absent = changes.find(
    ({ successor: s }) => s !== undefined && !hasItem(after, 'people', s),
  );
  if (absent?.successor !== undefined)
    return { code: 'unknown', message: `${titleOf('people', absent.successor)} does not exist` };
  const successors = changes.flatMap(({ successor }) => successor ?? []);
  const unpageable = refusalIfNoChannel(view, successors);
  if (unpageable !== null) return { code: 'invalid', message: `successor: ${unpageable}` };
  const needed = changes.some(({ kind }) => ON_CALL_KINDS.includes(kind))
    ? yield* refusalIfChannelNeeded(view, config, after)
    : null;
  if (needed !== null) return { code: 'invalid', message: needed };
  const cycle = fallbackCycle(after, changes);
  if (cycle !== null) return { code: 'unknown', message: cycle, key: 'fallback' };
  const chain = changes.some(({ kind }) => kind === 'schedules') ? backupChain(after) : null;
  if (chain !== null) return { code: 'unknown', message: chain, key: 'backs_up' };
  const people = changes.some(({ kind }) => kind === 'people') ? after.receivers : [];
  const intakes = changes.some(({ kind }) => kind === 'intakes') ? after.intakes : [];
  const clash =
    clashIn(mayClash(after, changes)) ??
    clashOfKeys('intakes', intakes) ??
    clashOfIdentities(people);
  if (clash !== null) return { code: 'taken', ...clash };
  return (
    refusalIfTooMany(fileConfigOf(config), after, changes) ??
    (yield* refusalIfInUse(view, config, changes))
  );
}

function* firstSpread(
  { shard }: Config,
  checks: Config['expressionChecks'] = [],
): Interruptible<string | null> {
  for (const check of shard === undefined ? [] : checks) {
    yield;
    const why = whySpread(shard, check);
    if (why !== null) return `${titleOf('checks', check.name)} of the API: ${why}; ${SPREAD_HINT}`;
  }
  return null;
}

function refusalOfChange(
  view: DefinitionsView,
  config: MergedConfig,
  { definition, expected, kind, name }: DefinitionChange,
): DefinitionRefusal | null {
  const title = titleOf(kind, name);
  const file = fileConfigOf(config);
  if (isInFile(file, kind, name)) {
    const owned = titleOf(kindOfNamesake(file, { kind, name }) ?? kind, name);
    const message = `${owned} is owned by the configuration file: change it there and reload`;
    return { code: 'file', message };
  }
  const version = view.get(definitionKey(kind, name))?.version ?? 0;
  if (expected !== null && expected !== version) {
    const now = version === 0 ? 'has been deleted' : `has version ${version} now`;
    return { code: 'changed', message: `${title} ${expected === 0 ? 'exists already' : now}` };
  }
  if (definition !== null || version !== 0) return null;
  return { code: 'not-found', message: `${singular(kind)} not found: ${name}` };
}

/**
 * Returns an error message if the changes create a cycle of fallbacks, or null. There was no cycle before, so the
 * search starts only from the changed receivers. Each receiver is visited once.
 */
function fallbackCycle({ receivers }: Config, changes: readonly DefinitionChange[]): string | null {
  const starts = changes.filter((each) => each.definition?.model.receivers?.fallback !== undefined);
  if (starts.length === 0) return null;
  const next = new Map(receivers.map(({ fallback, name }) => [name, fallback?.receiver]));
  const seen = new Set<string>();
  for (const start of starts) {
    const chain: string[] = [];
    let name: string | undefined = start.name;
    for (; name !== undefined && !seen.has(name); name = next.get(name)) {
      seen.add(name);
      chain.push(name);
    }
    if (name === undefined || !chain.includes(name)) continue;
    const cycle = [...chain.slice(chain.indexOf(name)), name].map((each) => JSON.stringify(each));
    return `fallback: the fallbacks form a cycle: ${cycle.join(' to ')}; remove one of them`;
  }
  return null;
}

/** Returns an error message if a schedule that is backed up has the key `backs_up` itself, or null. */
function backupChain({ schedules = [] }: Config): string | null {
  const backup = firstChainedBackup(schedules);
  if (backup === undefined) return null;
  return (
    `backs_up: ${titleOf('schedules', backup.name)} backs up ${JSON.stringify(backup.backsUp)}, ` +
    'and a schedule that is backed up cannot have this key itself: remove the key from one of the two'
  );
}

function refusalIfTooMany(
  file: Config,
  after: Config,
  changes: readonly DefinitionChange[],
): DefinitionRefusal | null {
  const countIn = (config: Config, kind: DefinitionKind): number =>
    KINDS[kind].lists.reduce((sum, list) => {
      const items = itemsIn(config, list);
      return (
        sum + (hasIntegrations(kind) ? items.filter((each) => isOfKind(kind, each)) : items).length
      );
    }, 0);
  const maxOf = (kind: DefinitionKind): number => KINDS[kind].max ?? DEFINITIONS_MAX;
  const full = [...new Set(changes.map(({ kind }) => kind))].find(
    (kind) => countIn(after, kind) - countIn(file, kind) > maxOf(kind),
  );
  if (full === undefined) return null;
  const message = `the API owns at most ${maxOf(full)} ${full.replace('_', ' ')}: delete some, or move them into the file with tocsin definition export`;
  return { code: 'limit', message };
}

function* refusalIfInUse(
  view: DefinitionsView,
  config: Config,
  changes: readonly DefinitionChange[],
): Interruptible<DefinitionRefusal | null> {
  const deleted = new Set(
    changes
      .filter((each) => each.definition === null)
      .filter(({ kind }) => KINDS[kind].role === 'is referred to')
      .map(({ kind, name }) => definitionKey(kind, name)),
  );
  if (deleted.size === 0) return null;
  const changed = new Set(changes.map(({ kind, name }) => definitionKey(kind, name)));
  const use = yield* firstUse(
    view,
    config,
    (key, used) => !changed.has(key) && keysOfUse(used).some((each) => deleted.has(each)),
  );
  if (use === null) return null;
  const message = `${use.used} is used by ${use.user}: change or delete that first`;
  return { code: 'in-use', message };
}

/**
 * Describes the first definition that refers to an object that `selects` accepts, or returns null. "First" means by
 * key, because members iterate over a table in different orders.
 */
function* firstUse(
  view: DefinitionsView,
  config: Config,
  selects: (key: string, used: string) => boolean,
): Interruptible<{ readonly user: string; readonly used: string } | null> {
  let first: readonly [key: string, row: DefinitionRow, used: string] | null = null;
  let count = 0;
  for (const [key, row] of view.all()) {
    yield;
    const used = row.uses.find((each) => selects(key, each));
    if (used === undefined) continue;
    count++;
    if (first === null || key < first[0]) first = [key, row, used];
  }
  if (first === null) return null;
  const more = count === 1 ? '' : ` (and ${count - 1} more)`;
  return { user: titleOf(first[1].kind, first[1].name) + more, used: titleOfUse(first[2], config) };
}

/**
 * Returns why a configuration file conflicts with the definitions that the API would keep, or leaves out a channel that
 * a person needs. Returns null if the file can be applied.
 */
export function* refusalOfFile(view: DefinitionsView, file: Config): Interruptible<string | null> {
  const config = view.config?.command.config;
  if (config === undefined) return null;
  const merged = config.defined === undefined ? file : withRemaining(file, config);
  const needed = yield* refusalIfChannelNeeded(view, config, merged);
  if (needed !== null || config.defined === undefined) return needed;
  const spread = yield* firstSpread(file, merged.expressionChecks);
  if (spread !== null) return spread;
  const isKnown = referenceTestOf(merged);
  const use = yield* firstUse(view, config, (key, used) => {
    const row = view.get(key);
    return !isKnown(used) && row !== undefined && !isInFile(file, row.kind, row.name);
  });
  const remaining = NOTIFIED_KINDS.flatMap((kind) =>
    definedOfKind(config, kind)
      .filter(({ name }) => !isInFile(file, kind, name))
      .map(({ name }) => ({ kind, name })),
  );
  if (use === null)
    return (
      clashIn(merged)?.message ??
      backupChain(merged) ??
      clashOfKeys('intakes', merged.intakes)?.message ??
      clashOfNames(file, remaining) ??
      clashOfIdentities(merged.receivers)?.message ??
      null
    );
  return `this configuration removes ${use.used}, which ${use.user} of the API uses: keep it, or first change or delete that definition`;
}

/**
 * Returns the file's configuration with the API's definitions appended to its lists, except definitions whose names the
 * file now has.
 */
export function withRemaining(file: Config, applied: MergedConfig): Config {
  const pairs = DEFINITION_KINDS.flatMap((kind) =>
    KINDS[kind].lists.map((list) => {
      const own = definedIn(applied, list).filter(({ name }) => !isInFile(file, kind, name));
      const ofFile = file[list] ?? [];
      return [list, own.length === 0 ? ofFile : [...ofFile, ...own]] as const;
    }),
  );
  return withLists(file, Object.fromEntries(pairs));
}

type Clash = Required<Pick<DefinitionRefusal, 'key' | 'message'>>;
type Clashing = Pick<Config, 'expressionChecks' | 'heartbeats'>;

/**
 * Narrows the configuration to the checks and heartbeats that the changes could bring into conflict. There was no
 * conflict before, so if only checks change, they can conflict only with heartbeats of the same names.
 */
function mayClash(config: Clashing, changes: readonly DefinitionChange[]): Clashing {
  if (changes.some(({ kind }) => kind === 'heartbeats')) return config;
  const expressionChecks = changes.flatMap((each) => each.definition?.model.expressionChecks ?? []);
  const names = new Set(expressionChecks.map(({ name }) => name));
  const all = names.size === 0 ? [] : (config.heartbeats ?? []);
  return { expressionChecks, heartbeats: all.filter(({ name }) => names.has(name)) };
}

/**
 * Returns an error message if two heartbeats have the same key, or a check and a heartbeat would raise the same alert;
 * otherwise null. The configuration reader makes the same checks within one file.
 */
function clashIn({ expressionChecks = [], heartbeats }: Clashing): Clash | null {
  if (heartbeats === undefined) return null;
  const clash = clashOfKeys('heartbeats', heartbeats);
  if (clash !== null) return clash;
  const names = new Set(heartbeats.map(({ name }) => name));
  const namesake = expressionChecks.find(
    ({ inputs, isNamed, name }) =>
      isNamed && names.has(name) && !inputs.some(({ pattern }) => pattern.includes('<')),
  );
  if (namesake === undefined) return null;
  const message = `the check and the heartbeat ${JSON.stringify(namesake.name)} would raise the same alert: rename one`;
  return { key: 'name', message };
}

/** Returns an error message if two of the heartbeats or intakes have the same key, or null. */
function clashOfKeys(
  kind: 'heartbeats' | 'intakes',
  all: readonly { readonly name: string; readonly keyHash: string }[] = [],
): Clash | null {
  const byKey = new Map<string, string>();
  for (const { keyHash, name } of all) {
    const other = byKey.get(keyHash);
    if (other !== undefined) {
      const message = `the ${kind} ${JSON.stringify(other)} and ${JSON.stringify(name)} have the same key: give each its own`;
      return { key: 'key', message };
    }
    if (keyHash !== '') byKey.set(keyHash, name);
  }
  return null;
}

/**
 * Returns an error message if one of the API's `definitions` has the name of a receiver, person or schedule of another
 * kind in `config`, or null. An escalation step could not tell the two apart.
 */
function clashOfNames(config: Config, definitions: readonly DefinitionName[]): string | null {
  for (const { kind, name } of definitions) {
    const other = kindOfNamesake(config, { kind, name });
    if (other === undefined) continue;
    const owner = hasItem(fileConfigOf(config), other, name) ? 'file' : 'API';
    return `${titleOf(kind, name)} of the API has the name of a ${singular(other)} of the ${owner}: rename one`;
  }
  return null;
}

/** The keys of a person that say who is acting, by their fields in the model. */
const IDENTITY_KEYS = [
  ['email', 'email'],
  ['login', 'login'],
  ['slackId', 'slack_id'],
  ['telegramId', 'telegram_id'],
] as const;

/**
 * Returns an error message if two people have the same identity, or null. The configuration reader makes the same check
 * within one file.
 */
function clashOfIdentities(people: Config['receivers']): Clash | null {
  for (const [field, key] of IDENTITY_KEYS) {
    const owners = new Map<string, string>();
    for (const { [field]: id, name } of people) {
      if (id === undefined) continue;
      const owner = owners.get(id);
      if (owner !== undefined) {
        const message = `${key}: ${titleOf('people', owner)} and ${titleOf('people', name)} have the same ${key}: correct one of them`;
        return { key, message };
      }
      owners.set(id, name);
    }
  }
  return null;
}
