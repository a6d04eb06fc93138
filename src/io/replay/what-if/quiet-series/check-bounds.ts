/**
 * Collects every version of every check that any side of a what-if has, and decides which readings these checks need of
 * each series. In doubt, they need all readings.
 */

import { checkSchema, type ApplyConfig, type Check, type Config } from '#commands/config/config.ts';
import type { DefinitionChange } from '#commands/config/definitions.ts';
import type { ExpressionCheck } from '#commands/config/expression-checks.ts';
import {
  compileCheck,
  globsOf,
  type CompiledExpressionCheck,
} from '#fold/sources/conditions/compiled-checks.ts';
import { OLD_POINT_MS } from '#fold/sources/series/lingering.ts';
import { BEHIND_MS } from '#fold/sources/series/newest-estimates.ts';
import { ROUNDING_SHARE, traitsOf } from '#fold/sources/steps/traits.ts';
import { fileCommandOf } from '#state/config/lists.ts';
import { inBreach } from '#state/match/checks.ts';
import { globOfCheck } from '#state/match/exclusions.ts';
import { GlobList } from '#state/match/glob-list.ts';
import type { Glob } from '#state/match/glob.ts';
import { DEFAULT_STATE_LIMITS } from '#state/state-limits.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import { FAILURES_SERIES } from '#state/tables/failures.ts';
import { changeOf, definitionEdits, type RequestedChange } from '../changes.ts';
import { editDefinition } from '../definitions.ts';
import { canonicalText, memoryOf } from '../warm-up.ts';
import type { Extent } from './extents.ts';
import type { Survey } from './survey.ts';

/** Whether a check stays without a breach while all recent points of a series lie within this extent. */
type IsQuietIn = (extent: Extent) => boolean;

/** What the checks that match a series need of it. */
export interface SeriesNeeds {
  readonly needsAll: boolean;
  /** How long a reading can affect the alerts of these checks. */
  readonly memoryMs: number;
  /** One test for each changed check. The journal does not show when such a check would fire. */
  readonly changed: readonly IsQuietIn[];
  /** One test for each check that the range of the values can clear, whether it is changed or not. */
  readonly tests: readonly IsQuietIn[];
  readonly hasChangedWindow: boolean;
  /** Whether each check has a window, or is a `missing` check. Any other check depends on when a reading arrives. */
  readonly hasOnlyWindows: boolean;
  /** The names of the checks with a window. */
  readonly windowChecks: ReadonlySet<string>;
  /** The names of the unchanged `missing` checks. */
  readonly missingChecks: ReadonlySet<string>;
}

/** What one version of a check needs of the series that match one of its patterns. */
interface CheckBounds {
  readonly glob: Glob;
  readonly name: string;
  readonly isChanged: boolean;
  readonly hasWindow: boolean;
  readonly memoryMs: number;
  /** `missing` and `all` stand for checks that silence can fire, or whose breaches no extent shows. */
  readonly isQuietIn: IsQuietIn | 'missing' | 'all';
}

type CheckLists = Pick<Config, 'checks' | 'expressionChecks'>;

/** For this long, a reading can affect whether later points count as late or as old. */
const ORDER_MS = OLD_POINT_MS + BEHIND_MS;

/**
 * Returns the needs of each watched series by its id, or null if no series may be left out. `countedCheck` counts as
 * changed. Throws `ChangeRefused` if a requested edit is invalid.
 */
export function needsOf(
  survey: Survey,
  variants: readonly (readonly RequestedChange[])[],
  countedCheck: string | undefined,
): ReadonlyMap<number, SeriesNeeds> | null {
  const all = checkBoundsOf(survey, variants, countedCheck);
  if (all === null) return null;
  const globs = runToCompletion(GlobList.of(all.map(({ glob }) => glob)));
  const byPositions = new Map<readonly number[], SeriesNeeds>();
  const needs = new Map<number, SeriesNeeds>();
  const needsAt = (positions: readonly number[]): SeriesNeeds =>
    joinedNeeds(positions.map((position) => all[position] as CheckBounds));
  for (const [name, id] of survey.ids) {
    const own = byPositions.getOrInsertComputed(globs.matching(name), needsAt);
    // The fold itself generates the readings about failures, and B generates other readings than A.
    needs.set(id, name.startsWith(FAILURES_SERIES) ? { ...own, needsAll: true } : own);
  }
  return needs;
}

function joinedNeeds(all: readonly CheckBounds[]): SeriesNeeds {
  const missing = all.filter(({ isQuietIn }) => isQuietIn === 'missing');
  return {
    needsAll:
      all.some(({ isQuietIn }) => isQuietIn === 'all') || missing.some((each) => each.isChanged),
    memoryMs: ORDER_MS + Math.max(0, ...all.map(({ memoryMs }) => memoryMs)),
    changed: all.flatMap(({ isChanged, isQuietIn }) =>
      isChanged && typeof isQuietIn === 'function' ? isQuietIn : [],
    ),
    tests: all.flatMap(({ isQuietIn }) => (typeof isQuietIn === 'function' ? isQuietIn : [])),
    hasChangedWindow: all.some(({ hasWindow, isChanged }) => hasWindow && isChanged),
    hasOnlyWindows: all.every(({ hasWindow, isQuietIn }) => hasWindow || isQuietIn === 'missing'),
    windowChecks: new Set(all.filter(({ hasWindow }) => hasWindow).map(({ name }) => name)),
    missingChecks: new Set(missing.map(({ name }) => name)),
  };
}

function checkBoundsOf(
  survey: Survey,
  variants: readonly (readonly RequestedChange[])[],
  countedCheck: string | undefined,
): readonly CheckBounds[] | null {
  const versions = variants.map((wanted) => versionsOf(survey, wanted));
  const files = [...new Set(versions.flatMap(({ a, b }) => [...a, ...b]))];
  const defined = versions.map((each) => each.defined);
  const { config, facts } = survey.start.state;
  const inFiles = files.map((each) => checksByText(each.config));
  const inDefinitions = defined.map(checksByText);
  const atStart = checksByText(config?.command.config ?? { checks: [] });
  const all = new Map([atStart, ...inFiles, ...inDefinitions].flatMap((each) => [...each]));
  // On a shard, alerts and series move without readings. At `max_series`, each series competes with the other series.
  const seriesMost = survey.segments.reduce(
    (sum, { names }) => sum + names.size,
    facts.seriesCount,
  );
  const isCoupled = ({ config: { shard }, limits = DEFAULT_STATE_LIMITS }: ApplyConfig): boolean =>
    shard !== undefined || limits.maxSeries <= seriesMost + all.size;
  if (files.some(isCoupled)) return null;
  // The interval of a monitor affects how checks read its points.
  const intervals = files.map(({ config: { monitors } }) =>
    monitors.map(({ intervalMs, name }) => `${name} ${intervalMs}`).join(),
  );
  const bounds: CheckBounds[] = [];
  for (const [text, check] of all) {
    const { name } = check;
    const isChanged =
      name === countedCheck ||
      new Set(intervals).size > 1 ||
      new Set(inFiles.map((each) => each.has(text))).size > 1 ||
      inDefinitions.some((each) => each.has(text));
    if ('condition' in check) {
      const glob = globOfCheck(check);
      bounds.push({
        glob,
        name,
        isChanged,
        hasWindow: false,
        memoryMs: 0,
        isQuietIn: plainBounds(check),
      });
      continue;
    }
    const compiled = compileCheck(0, check);
    const { countsEvents, readsStatsd, usesSteps: hasWindow } = traitsOf(compiled);
    // A silent counter of statsd is 0 only while other readings arrive, so this check depends on every series.
    if (readsStatsd && countsEvents) return null;
    const memoryMs = memoryOf(check);
    const isQuietIn = expressionBounds(compiled);
    for (const glob of globsOf(compiled))
      bounds.push({ glob, name, isChanged, hasWindow, memoryMs, isQuietIn });
  }
  return bounds;
}

function checksByText({
  checks,
  expressionChecks = [],
}: CheckLists): ReadonlyMap<string, Check | ExpressionCheck> {
  return new Map<string, Check | ExpressionCheck>([
    ...checks.map((each) => [JSON.stringify(checkSchema.encode(each, 'check')), each] as const),
    ...expressionChecks.map((each) => [canonicalText(each), each] as const),
  ]);
}

interface Versions {
  /** The configuration files of each side. */
  readonly a: readonly ApplyConfig[];
  readonly b: readonly ApplyConfig[];
  /** The checks that either side defines through the API, and the definitions that B edits when it starts. */
  readonly defined: CheckLists;
}

function versionsOf({ edits, start }: Survey, wanted: readonly RequestedChange[]): Versions {
  const { state } = start;
  const { additions, instead } = changeOf(wanted, start);
  const added = additions.flatMap(({ commands }) => commands);
  const a = state.config === null ? [] : [fileCommandOf(state.config)];
  const isReplaced = additions.some(
    ({ commands, isSetup }) => isSetup === true && commands.some(({ kind }) => kind === 'config'),
  );
  const b = [...(isReplaced ? [] : a), ...added.filter((each) => each.kind === 'config')];
  const later: DefinitionChange[] = [];
  for (const { command, ...position } of edits) {
    if (command.kind === 'config') {
      const own = instead(command, position, { before: state, after: state, b: state });
      a.push(command);
      if (own?.kind === 'config') b.push(own);
    }
    const file = b.at(-1);
    for (const change of command.kind === 'define' ? command.changes : []) {
      if (change.kind !== 'checks') continue;
      later.push(change);
      if (file !== undefined) later.push(editDefinition(change, file, definitionEdits(wanted)));
    }
  }
  const atStart = added.flatMap((each) => (each.kind === 'define' ? each.changes : []));
  return { a, b, defined: checksIn([...atStart, ...later]) };
}

function checksIn(changes: readonly DefinitionChange[]): CheckLists {
  return {
    checks: changes.flatMap(({ definition }) => definition?.model.checks ?? []),
    expressionChecks: changes.flatMap(({ definition }) => definition?.model.expressionChecks ?? []),
  };
}

function plainBounds({ condition }: Check): CheckBounds['isQuietIn'] {
  if (condition.kind === 'missing') return 'missing';
  return ({ max, min }) => !inBreach(condition, min, false) && !inBreach(condition, max, false);
}

function expressionBounds(compiled: CompiledExpressionCheck): CheckBounds['isQuietIn'] {
  const { check, quiet } = compiled;
  // The alert of a check with named inputs does not name its series.
  if (quiet === null || check.noData !== 'keep' || check.isNamed) return 'all';
  const { high, low, window } = quiet;
  const { keepsValueMs, usesSteps } = traitsOf(compiled);
  // With these settings, even a healthy series has timers that depend on its readings.
  const hasTimers = usesSteps
    ? keepsValueMs > 0 || (check.stepMs ?? check.delayMs) !== undefined
    : window !== null;
  if (hasTimers) return 'all';
  switch (window?.name) {
    case undefined:
    case 'avg':
    case 'min':
    case 'max':
    case 'median':
      return ({ max, min }) => {
        const margin = window?.name === 'avg' ? ROUNDING_SHARE * Math.max(-min, max) : 0;
        return min - margin >= low && max + margin <= high;
      };
    case 'rate':
      return low === -Infinity ? ({ rateMax }) => rateMax * (1 + ROUNDING_SHARE) <= high : 'all';
    case 'sum':
    case 'count':
    case 'delta':
      return 'all';
  }
}
