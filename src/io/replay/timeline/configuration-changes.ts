/**
 * Describes the differences between two configurations in sentences. The sentences name receivers, routes and checks
 * instead of lines of the file.
 */

import { counted } from '#base/lib/text/counted.ts';
import { durationText } from '#base/lib/time/durations.ts';
import type { Condition, Config, Route, StateLimits } from '#commands/config/config.ts';
import {
  KINDS,
  mapModel,
  singular,
  type ByList,
  type Definition,
  type DefinitionChange,
  type DefinitionKind,
  type WrittenRoute,
} from '#commands/config/definitions.ts';
import { STALE_AFTER_MS } from '#commands/config/expression-checks.ts';
import { labelPairs, labelsText, labelValue, type Labels } from '#commands/labels.ts';
import { matcherText } from '#commands/matchers.ts';
import { ACK_TIMEOUT_NEVER } from '#commands/on-call/escalations.ts';
import { teamInFile } from '#fold/admin/definitions/teams.ts';
import { indexRules, type ConfiguredRule } from '#fold/sources/prometheus/definitions.ts';
import { fileConfigOf, hasItem, isOfKind, itemsIn } from '#state/config/lists.ts';
import { shardText } from '#state/match/ownership.ts';
import { DEFAULT_STATE_LIMITS } from '#state/state-limits.ts';
import type { AppliedConfig } from '#state/state.ts';
import { runToCompletion, type Interruptible } from '#state/store/interruptible.ts';
import { allChecks, isPlain, levelsOf, type AnyCheck } from '#views/conditions/check-of-alert.ts';
import { conditionText } from '../checks/breach-words.ts';
import { policyKeys, receiverKeys, scheduleKeys } from '../file-keys.ts';
import { PART_CHANGES, textOf } from './part-changes.ts';

/** A configuration as the state holds it. */
export type Applied = AppliedConfig['command'];

type Sentences = Interruptible<readonly string[]>;

/** The changes for each field of a configuration. A new field does not compile until it is compared. */
type ByField = Record<Exclude<keyof Applied, 'config'> | keyof Config, readonly string[]>;

/**
 * Returns one sentence for each item or setting of the file that was added, removed or changed. The sentences never
 * show a secret: a setting that may hold one is named without its value.
 */
export function changesBetween(before: Applied, after: Applied): readonly string[] {
  return runToCompletion(changesInterruptibly(before, after));
}

/** Like {@link changesBetween}. Comparing thousands of receivers takes too long for one turn of a node. */
export function* changesInterruptibly(before: Applied, after: Applied): Sentences {
  const a = fileConfigOf(before.config);
  const b = fileConfigOf(after.config);
  const changesIn = (kind: DefinitionKind, what = singular(kind)): Sentences => {
    const comparedIn = (config: Config) =>
      KINDS[kind].lists.flatMap((list) =>
        itemsIn(config, list)
          .filter((item) => isOfKind(kind, item))
          .map((item) => mapModel({ [list]: item }, COMPARED) as Named),
      );
    return namedChanges(what, comparedIn(a), comparedIn(b));
  };
  const changes: ByField = {
    checks: yield* checkChanges(allChecks(a), allChecks(b)),
    // A reload can turn one kind of check into the other, so both are compared together.
    expressionChecks: [],
    heartbeats: yield* changesIn('heartbeats'),
    intakes: yield* changesIn('intakes'),
    monitors: [...(yield* changesIn('monitors')), ...(yield* ruleChanges(a, b))],
    route: yield* routeChanges('default route', treeOf(a), treeOf(b)),
    subscriptions: yield* namedChanges('subscription', subscriptionsIn(a), subscriptionsIn(b)),
    receivers: [...(yield* changesIn('receivers')), ...(yield* changesIn('people'))],
    schedules: yield* changesIn('schedules'),
    escalations: yield* changesIn('escalations', 'escalation'),
    teams: yield* changesIn('teams'),
    ownerships: yield* ownershipChanges(a, b),
    ackTimeoutMs: fieldChanges('acknowledgements', ackTimeoutOf(a), ackTimeoutOf(b)),
    troubleAlerts: a.troubleAlerts === b.troubleAlerts ? [] : ['another setting of trouble_alerts'],
    timeIntervals: yield* changesIn('time_intervals'),
    inhibitRules: yield* countedChanges('inhibition rule', a.inhibitRules, b.inhibitRules),
    resolveTimeoutMs: fieldChanges('global', globalOf(a), globalOf(b)),
    limits: fieldChanges('limits', limitsOf(before), limitsOf(after)),
    templates: yield* namedChanges('template file', before.templates ?? [], after.templates ?? []),
    routeLabels:
      textOf(before.routeLabels) === textOf(after.routeLabels) ? [] : ['other labels of routes'],
    hostedGraphite:
      textOf(a.hostedGraphite) === textOf(b.hostedGraphite)
        ? []
        : ['other settings of hosted_graphite'],
    shard:
      shardText(a.shard) === shardText(b.shard)
        ? []
        : [`shard: ${shardText(a.shard)} → ${shardText(b.shard)}`],
    // The URLs are not shown, because a URL may contain a password.
    externalUrl: before.externalUrl === after.externalUrl ? [] : ['other external URL'],
    // A change of the file's path or text matters only if it changes one of the other fields.
    origin: [],
    source: [],
  };
  return Object.values(changes).flat();
}

/** Like {@link changesBetween}, but for two versions of one definition of the API. */
export function definitionChanges(
  { kind, name }: Pick<DefinitionChange, 'kind' | 'name'>,
  before: Definition,
  after: Definition,
): readonly string[] {
  const what = `${singular(kind)} ${name}`;
  const ofTeam = fieldChanges(what, { team: before.team }, { team: after.team });
  if (kind === 'subscriptions') {
    const [old, now] = [before, after].map(({ model, routes }) => ({
      ...routes.map(readableRoute)[0],
      otherwise: model.subscriptions?.isOtherwise ?? false,
    }));
    return [...ofTeam, ...fieldChanges(what, old ?? {}, now ?? {})];
  }
  return [
    ...ofTeam,
    ...fieldChanges(what, mapModel(before.model, COMPARED), mapModel(after.model, COMPARED)),
    ...runToCompletion(childChanges(`${what}: route `, before.routes, after.routes)),
  ];
}

/** Returns a string that is equal for two configurations exactly if they differ at most in the path of their file. */
export function contentOf(applied: Applied): string {
  const { config, externalUrl, routeLabels = [], source, templates = [] } = applied;
  const content: Required<Omit<Applied, 'origin'>> = {
    config,
    externalUrl,
    source,
    templates,
    routeLabels,
    limits: limitsOf(applied),
  };
  return textOf(content) ?? '';
}

/** For the items of each list, the fields that are compared. They are named after the keys of the file. */
const COMPARED: ByList = {
  checks: keysOf,
  expressionChecks: keysOf,
  heartbeats: ({ cron, intervalMs, keyHash, ...rest }) => ({
    ...rest,
    ...(cron === null ? { intervalMs } : { cron: cron.expression, location: cron.zone }),
    key: keyHash,
  }),
  intakes: ({ keyHash, ...rest }) => ({ ...rest, key: keyHash }),
  monitors: ({ ruleGroups: _ruleGroups, ...rest }) => rest,
  receivers: (receiver) => {
    const { integrations, labels = [] } = receiver;
    const { digest, ...keys } = receiverKeys(receiver);
    const parts = digest && [`${digest.limit} per ${digest.per}`, ...(digest.except ?? [])];
    return { integrations, labels, ...keys, digest: parts?.join(' except ') };
  },
  schedules: (schedule) => {
    const { gaps, ...keys } = scheduleKeys(schedule);
    return { ...keys, ...gaps, rotations: schedule.rotations };
  },
  escalations: (policy) => ({ ...policyKeys(policy), steps: policy.steps }),
  timeIntervals: (interval) => interval,
  subscriptions: (subscription) => subscription,
  teams: (team) => team,
};

/** Describes the changes of `team` in the definitions that both files have. */
function* ownershipChanges(before: Config, after: Config): Sentences {
  const changes = new Set<string>();
  for (const { kind, name } of [...(before.ownerships ?? []), ...(after.ownerships ?? [])]) {
    yield;
    if (!hasItem(before, kind, name) || !hasItem(after, kind, name)) continue;
    const keysIn = (config: Config): object => ({ team: teamInFile(config, kind, name) });
    for (const each of fieldChanges(`${singular(kind)} ${name}`, keysIn(before), keysIn(after)))
      changes.add(each);
  }
  return [...changes];
}

function ackTimeoutOf({ ackTimeoutMs }: Config): object {
  return { ackTimeoutMs };
}

function* ruleChanges(before: Config, after: Config): Sentences {
  const groupsOf = ({ monitors }: Config): readonly Named[] =>
    withUniqueNames(
      monitors.flatMap(({ name: monitor, ruleGroups = [] }) =>
        ruleGroups.map(({ id: _id, rules: _rules, name, ...rest }) => ({
          ...rest,
          name: `${name} of ${monitor}`,
        })),
      ),
    );
  const a = [...indexRules(before).rules.values()];
  const b = [...indexRules(after).rules.values()];
  const shared = new Set([a, b].flatMap((all) => [...repeatedNames(all.map(({ rule }) => rule))]));
  const rulesOf = (all: readonly ConfiguredRule[]): readonly Named[] =>
    withUniqueNames(
      all.map(({ group, rule: { id: _id, keepFiringMs, name, ...rest } }) => ({
        ...rest,
        name: shared.has(name) ? name + labelsText(rest.labels) : name,
        keepFiringForMs: keepFiringMs,
        group: group.name,
      })),
    );
  return [
    ...(yield* namedChanges('rule group', groupsOf(before), groupsOf(after))),
    ...(yield* namedChanges('rule', rulesOf(a), rulesOf(b))),
  ];
}

/** Makes names unique: the second item with the same name becomes `NAME (2)`. */
function withUniqueNames(items: readonly Named[]): readonly Named[] {
  const counts = new Map<string, number>();
  return items.map((item) => {
    const count = (counts.get(item.name) ?? 0) + 1;
    counts.set(item.name, count);
    return count === 1 ? item : { ...item, name: `${item.name} (${count})` };
  });
}

function globalOf({ resolveTimeoutMs }: Config): object {
  return { resolveTimeoutMs };
}

function limitsOf({ limits }: Applied): StateLimits {
  return limits ?? DEFAULT_STATE_LIMITS;
}

/**
 * Compares two lists of checks. Checks that share a name are distinguished by their labels, as the fold distinguishes
 * them.
 */
function* checkChanges(before: readonly AnyCheck[], after: readonly AnyCheck[]): Sentences {
  const shared = new Set([...repeatedNames(before), ...repeatedNames(after)]);
  const distinct = (check: AnyCheck): Named => {
    const labels = [...labelPairs(check.labels)].filter(([name]) => name !== 'alertname');
    const name = shared.has(check.name) ? check.name + labelsText(labels.flat()) : check.name;
    return { ...keysOf(check), name };
  };
  const old = before.map(distinct);
  yield;
  return yield* namedChanges('check', old, after.map(distinct));
}

/**
 * Returns the same fields for a plain check and an expression check, named after the keys of the file, so that both
 * kinds can be compared.
 */
function keysOf(check: AnyCheck): object {
  const { annotations, forMs, labels } = check;
  const own = isPlain(check) ? undefined : check;
  const among = own?.among ?? null;
  return {
    series: isPlain(check)
      ? check.series
      : check.inputs
          .map(({ name, pattern }) => (check.isNamed ? `${name}: ${pattern}` : pattern))
          .join(', '),
    exclude: check.exclude?.join(', '),
    value: own?.value ?? undefined,
    condition: levelsOf(check),
    when: own?.when ?? undefined,
    for: among === null ? durationText(forMs) : `${among.count} of ${among.readings}`,
    keepFiringForMs: own?.keepFiringMs ?? 0,
    cooldownMs: own?.cooldownMs ?? 0,
    step: own?.stepMs === undefined ? undefined : durationText(own.stepMs),
    delay: own?.delayMs === undefined ? undefined : durationText(own.delayMs),
    staleAfterMs: check.staleAfterMs ?? STALE_AFTER_MS,
    noData: own?.noData ?? 'keep',
    labels,
    annotations,
  };
}

interface Named {
  readonly name: string;
}

function* repeatedNames(items: readonly Named[]): Generator<string> {
  const seen = new Set<string>();
  for (const { name } of items) {
    if (seen.has(name)) yield name;
    seen.add(name);
  }
}

function* namedChanges(what: string, before: readonly Named[], after: readonly Named[]): Sentences {
  const byName = (items: readonly Named[]) => new Map(items.map((item) => [item.name, item]));
  const old = byName(before);
  const now = byName(after);
  const changes: string[] = [];
  for (const [name, item] of now) {
    yield;
    const was = old.get(name);
    if (was === undefined) changes.push(`${what} ${name} is new`);
    else changes.push(...fieldChanges(`${what} ${name}`, was, item));
  }
  for (const name of old.keys()) if (!now.has(name)) changes.push(`${what} ${name} is gone`);
  return changes.length > 0 ? changes : yield* listChanges(what, before, after);
}

/**
 * Describes the difference between two lists that have the same items. The order can matter: a later template file
 * overrides the templates of an earlier file.
 */
function* listChanges(
  what: string,
  before: readonly unknown[],
  after: readonly unknown[],
): Sentences {
  let same = 0;
  for (; same < before.length && textOf(before[same]) === textOf(after[same]); same++) yield;
  if (same === Math.max(before.length, after.length)) return [];
  return [
    `the same ${what === 'person' ? 'people' : `${what}s`}, ${before.length === after.length ? 'in another order' : 'with other repetitions'}`,
  ];
}

function fieldChanges(what: string, before: object, after: object): readonly string[] {
  const values = (each: object): Readonly<Record<string, unknown>> => ({ ...each });
  const a = values(before);
  const b = values(after);
  return Object.keys({ ...b, ...a }).flatMap((field) => {
    if (field === 'routes' || textOf(a[field]) === textOf(b[field])) return [];
    if (field === 'labels') return labelChanges(what, a[field] as Labels, b[field] as Labels);
    const phrases = PART_CHANGES[field]?.(a[field] as never, b[field] as never);
    // If no single part has changed, the parts have another order, or a redacted export has hidden the difference.
    if (phrases?.length === 0)
      return [
        `${what}: changed the order or the details of the ${field === 'integrations' ? 'channels' : field}`,
      ];
    if (phrases !== undefined) return phrases.map((each) => `${what}: ${each}`);
    const was = valueText(field, a[field]);
    const is = valueText(field, b[field]);
    return [`${what}: ${keyOf(field)}${was} → ${is}`];
  });
}

function labelChanges(what: string, before: Labels, after: Labels): readonly string[] {
  const names = new Set(
    Array.from([...labelPairs(before), ...labelPairs(after)], ([name]) => name),
  );
  return [...names].flatMap((name) => {
    const was = labelValue(before, name);
    const is = labelValue(after, name);
    return was === is ? [] : [`${what}: label ${name} ${was || 'none'} → ${is || 'none'}`];
  });
}

/**
 * Returns the key of the file for a field, followed by a space. A condition needs no key, because its text already
 * begins with one, as in `above 90`.
 */
function keyOf(field: string): string {
  if (field === 'condition') return '';
  const key = field.replace(/Ms$/, '').replace(/Intervals$/, 'TimeIntervals');
  return `${key.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)} `;
}

function valueText(field: string, value: unknown): string {
  if (typeof value === 'string') return value;
  if (field === 'ackTimeoutMs' && value === ACK_TIMEOUT_NEVER) return 'never';
  if (field.endsWith('Ms') && typeof value === 'number') return durationText(value);
  if (field === 'condition') return levelsText(value as Levels);
  return textOf(value) ?? 'nothing';
}

type Levels = ReturnType<typeof levelsOf>;

function levelsText(levels: Levels): string {
  const texts = levels.map(({ severity, threshold }) =>
    threshold === null
      ? 'no threshold'
      : wholeText(threshold) + (severity === null ? '' : ` (${severity})`),
  );
  return texts.join(', ');
}

function wholeText(condition: Condition): string {
  const { high, kind, low, recoverHigh, recoverLow } = condition;
  const until = [
    ...(kind !== 'below' && recoverHigh !== high ? [String(recoverHigh)] : []),
    ...(kind !== 'above' && recoverLow !== low ? [String(recoverLow)] : []),
  ];
  const recovers =
    kind === 'missing' || until.length === 0 ? '' : `, recover ${until.join(' or ')}`;
  return conditionText(condition) + recovers;
}

type AnyRoute = Route | WrittenRoute;

/** Returns the root route without the routes of subscriptions. */
function treeOf({ route }: Config): AnyRoute {
  return { ...route, routes: route.routes.filter((each) => each.subscription === undefined) };
}

function subscriptionsIn({ route, subscriptions = [] }: Config): readonly Named[] {
  const otherwise = new Set(subscriptions.flatMap((each) => (each.isOtherwise ? each.name : [])));
  return route.routes.flatMap((each) => {
    const name = each.subscription;
    if (name === undefined) return [];
    return [{ ...readableRoute(each), name, otherwise: otherwise.has(name) }];
  });
}

function readableRoute({ matchers, ...route }: AnyRoute): object {
  return { ...route, matchers: matchers.map(matcherText).join(' ') || 'none' };
}

/** Compares two routes and their children. A route has no name, so `route` gives its position in the tree. */
function* routeChanges(route: string, before: AnyRoute, after: AnyRoute): Sentences {
  const parent = route === 'default route' ? 'route ' : `${route}.`;
  return [
    ...fieldChanges(route, readableRoute(before), readableRoute(after)),
    ...(yield* childChanges(parent, before.routes, after.routes)),
  ];
}

function* childChanges(
  parent: string,
  before: readonly AnyRoute[],
  after: readonly AnyRoute[],
): Sentences {
  const changes: string[] = [];
  for (let i = 0; i < Math.max(before.length, after.length); i++) {
    yield;
    const old = before[i];
    const now = after[i];
    const child = `${parent}${i + 1}`;
    if (old === undefined) changes.push(`${child} is new`);
    else if (now === undefined) changes.push(`${child} is gone`);
    else changes.push(...(yield* routeChanges(child, old, now)));
  }
  return changes;
}

function* countedChanges(
  what: string,
  before: readonly unknown[],
  after: readonly unknown[],
): Sentences {
  const texts = (items: readonly unknown[]): readonly string[] =>
    items.map((item) => textOf(item) ?? '');
  const old = texts(before);
  const now = texts(after);
  const oldSet = new Set(old);
  const nowSet = new Set(now);
  const added = now.filter((text) => !oldSet.has(text)).length;
  const removed = old.filter((text) => !nowSet.has(text)).length;
  if (added + removed === 0) return yield* listChanges(what, before, after);
  return [
    ...(added === 0 ? [] : [`${counted(added, what)} more`]),
    ...(removed === 0 ? [] : [`${counted(removed, what)} fewer`]),
  ];
}
