/**
 * Estimates how much a new configuration or a change of definitions would grow the state: through the groups of its
 * routes, the timers of its `missing` checks, and the breaches and tracks that its checks could have.
 *
 * The estimate writes nothing and allocates nothing per row, so it can run even when memory is short. It reads no rows
 * at all for a configuration that keeps all groups and timers and adds or changes no check.
 */

import type { Check, Config, Route } from '#commands/config/config.ts';
import type { DefinitionChange } from '#commands/config/definitions.ts';
import { setsMissingTimers } from '#fold/admin/config/config.ts';
import { isGrouped } from '#fold/alerting/alerts/regroup.ts';
import type { ChangedBy } from '#fold/sources/conditions/compiled-checks.ts';
import { forCandidates } from '#fold/sources/series/matching-series.ts';
import { seriesTotal } from '#fold/sources/series/series-ids.ts';
import { changedLists, fileConfigOf, withLists } from '#state/config/lists.ts';
import { breachBytes } from '#state/match/checks.ts';
import { draftsIn, routingWithDrafts } from '#state/match/draft-subscriptions.ts';
import { globOfCheck, patternKey, patternsProblem } from '#state/match/exclusions.ts';
import { GlobIndex } from '#state/match/glob-index.ts';
import type { Glob } from '#state/match/glob.ts';
import {
  configOf,
  groupOf,
  integrationsOf,
  routesOfAlert,
  routingInterruptibly,
  type Routing,
} from '#state/match/routing.ts';
import { ROW_BYTES } from '#state/row-bytes.ts';
import type { State } from '#state/state.ts';
import { IdSet } from '#state/store/id-set.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { listChanges } from '#state/store/list-changes.ts';
import { entries, get } from '#state/store/table.ts';
import { textHash } from '#state/store/text-hash.ts';
import { NO_BREACHES, type WorstBytes } from './breach-bytes.ts';
import { trackGrowthBy } from './track-bytes.ts';

export interface Growth {
  /** The number of groups after the reload. With a million groups, it may be about 1% too low. */
  readonly groups: number;
  /** The number of timers of `missing` checks that the fold would set. */
  readonly timers: number;
  /** The heap bytes that the additional groups and timers need; 0 or negative if there are none. */
  readonly bytes: number;
  /** The heap bytes that are needed during the fold, while both the new rows and the rows that they replace exist. */
  readonly foldBytes: number;
  /** The increase of the worst-case memory of breaches; 0 or negative if no checks are added. */
  readonly breaches: WorstBytes;
  /** Whether expression checks cause most of the growth. */
  readonly isOfTracks: boolean;
}

/**
 * Distinct groups are counted by this many bits of a hash of their keys, because the keys themselves might not fit into
 * memory.
 */
const HASH_BITS = 26;

type GroupGrowth = Pick<Growth, 'groups' | 'bytes' | 'foldBytes'>;

/** Estimates the growth that applying `config` to the state would cause. */
export function* growthBy(config: Config, state: State): Interruptible<Growth> {
  const applied = state.config?.command.config ?? config;
  const isRoutedAlike =
    otherwiseNamesIn(fileConfigOf(applied)) === otherwiseNamesIn(fileConfigOf(config)) &&
    (yield* groupsAlike(applied.route, config.route));
  const groups = isRoutedAlike
    ? sameGroups(state)
    : yield* groupsBy(yield* routingInterruptibly(config), state);
  return yield* growthWith(groups, applied.checks, config.checks, config, state, 'reload');
}

/**
 * Estimates the growth that a change of definitions causes. It reads only the series of the changed checks, and does
 * not count the groups of their own routes. It counts the groups of the changed subscriptions.
 */
export function* growthByDefine(
  changes: readonly DefinitionChange[],
  state: State,
): Interruptible<Growth> {
  const applied = configOf(state).command.config;
  const config = withLists(applied, changedLists(applied, changes));
  const { added, removed } = listChanges(applied.checks, config.checks);
  const drafts = draftsIn(changes);
  const groups =
    drafts.length === 0
      ? sameGroups(state)
      : yield* groupsBy(routingWithDrafts(applied, drafts), state);
  return yield* growthWith(groups, removed, added, config, state, 'definition');
}

function sameGroups({ groups }: State): GroupGrowth {
  return { groups: groups.size, bytes: 0, foldBytes: 0 };
}

/**
 * Adds the growth of timers, breaches and tracks to the growth of groups. The plain checks in `next` replace the plain
 * checks in `old`.
 */
function* growthWith(
  { bytes, foldBytes, groups }: GroupGrowth,
  old: readonly Check[],
  next: readonly Check[],
  config: Config,
  state: State,
  by: ChangedBy,
): Interruptible<Growth> {
  const { after: timers, before } = setsMissingTimers(state, old, next)
    ? yield* timersOf(state, missingChecks(old), missingChecks(next))
    : NO_TIMERS;
  const plain = yield* breachesBy(old, next, state);
  const tracks = yield* trackGrowthBy(config, state, by);
  return {
    groups,
    timers,
    bytes: bytes + (timers - before) * ROW_BYTES.missingTimer,
    foldBytes: foldBytes + timers * ROW_BYTES.missingTimer + tracks.foldBytes,
    breaches: { worst: plain.worst + tracks.worst, largest: plain.largest + tracks.largest },
    isOfTracks:
      Math.max(tracks.worst, tracks.foldBytes) >
      Math.max(plain.worst, foldBytes, timers * ROW_BYTES.missingTimer),
  };
}

/**
 * Returns the increase of the worst-case memory of breaches. Series are matched only against the patterns of changed
 * checks.
 */
function* breachesBy(
  before: readonly Check[],
  after: readonly Check[],
  state: State,
): Interruptible<WorstBytes> {
  if (seriesTotal(state.facts) === 0) return NO_BREACHES;
  const byPattern = new Map<string, readonly [Check, bytes: number]>();
  for (const [checks, sign] of [
    [before, -1],
    [after, 1],
  ] as const) {
    for (const check of checks) {
      yield;
      const key = patternKey(check);
      const [, bytes = 0] = byPattern.get(key) ?? [];
      byPattern.set(key, [check, bytes + sign * breachBytes(check.forMs > 0)]);
    }
  }
  const changed = [...byPattern.values()].filter(([, bytes]) => bytes !== 0);
  if (changed.every(([, bytes]) => bytes < 0)) return NO_BREACHES;
  const { globs, index } = yield* indexOf(changed.map(([check]) => check));
  let worst = 0;
  let largest = 0;
  yield* forCandidates(state.series, globs, (name) => {
    const bytes = index
      .matching(name)
      .reduce((sum, position) => sum + (changed[position]?.[1] ?? 0), 0);
    worst += bytes;
    largest = Math.max(largest, bytes);
  });
  return { worst, largest };
}

/** Whether two routing trees put every alert into the same groups. */
function* groupsAlike(a: Route, b: Route): Interruptible<boolean> {
  if (groupingOf(a) !== groupingOf(b)) return false;
  for (const [i, child] of a.routes.entries()) {
    yield;
    if (!(yield* groupsAlike(child, b.routes[i] as Route))) return false;
  }
  return true;
}

function groupingOf(route: Route): string {
  const matchers = route.matchers.map(({ name, op, value }) => [name, op, value]);
  const { groupBy, groupByAll, routes } = route;
  return JSON.stringify([
    matchers,
    groupBy,
    groupByAll,
    route.continue,
    route.subscription,
    routes.length,
  ]);
}

function otherwiseNamesIn({ subscriptions = [] }: Config): string {
  return JSON.stringify(
    subscriptions.flatMap(({ isOtherwise, name }) => (isOtherwise ? name : [])),
  );
}

/** Counts the groups that the present alerts would have with `routing`. */
function* groupsBy(routing: Routing, state: State): Interruptible<GroupGrowth> {
  const counted = new IdSet();
  let groups = 0;
  let groupBytes = 0;
  let foldBytes = 0;
  let moreMembers = 0;
  for (const [, alert] of entries(state.alerts)) {
    yield;
    if (!isGrouped(alert)) continue;
    const nodes = routesOfAlert(routing, alert);
    moreMembers += nodes.length - alert.groups.length;
    for (const node of nodes) {
      const { key, text } = groupOf(node, alert.labels);
      const hash = textHash(key) >>> (32 - HASH_BITS);
      if (counted.has(hash)) continue;
      counted.add(hash);
      groups++;
      const own = ROW_BYTES.group + ROW_BYTES.groupCharacter * text.length;
      if (get(state.groups, key) === undefined) foldBytes += own;
      groupBytes +=
        own + ROW_BYTES.notification * integrationsOf(routing, node.route.receiver).length;
    }
  }
  const moreGroups = groups - state.groups.size;
  const bytes =
    (moreGroups * groupBytes) / Math.max(1, groups) + moreMembers * ROW_BYTES.groupMember;
  return { groups, bytes, foldBytes };
}

function missingChecks(checks: readonly Check[]): readonly Check[] {
  return checks.filter(({ condition }) => condition.kind === 'missing');
}

const NO_TIMERS = { before: 0, after: 0 };

/**
 * Counts the timers of `missing` checks before and after the change. A series has one timer for each such check that
 * matches it.
 */
function* timersOf(
  state: State,
  before: readonly Check[],
  after: readonly Check[],
): Interruptible<typeof NO_TIMERS> {
  if (after.length === 0) return NO_TIMERS;
  const old = yield* indexOf(before);
  const next = yield* indexOf(after);
  const timers = { ...NO_TIMERS };
  yield* forCandidates(state.series, [...old.globs, ...next.globs], (name) => {
    timers.before += old.index.matching(name).length;
    timers.after += next.index.matching(name).length;
  });
  return timers;
}

function* indexOf(
  checks: readonly Check[],
): Interruptible<{ readonly globs: readonly Glob[]; readonly index: GlobIndex }> {
  const globs = [] as Glob[];
  const index = new GlobIndex();
  for (const [position, check] of checks.entries()) {
    yield;
    if (patternsProblem(check) !== null) continue;
    const glob = globOfCheck(check);
    globs.push(glob);
    index.add(glob, position);
  }
  return { globs, index };
}
