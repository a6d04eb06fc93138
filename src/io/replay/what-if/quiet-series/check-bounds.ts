/**
 * Collects every version of every check that either side of a what-if has, and decides from the extent of a series
 * whether one of these checks could raise an alert. In doubt, the answer is that it could.
 */

import type { ApplyConfig, Check, Config } from '#commands/config/config.ts';
import type { DefinitionChange } from '#commands/config/definitions.ts';
import type { ExpressionCheck } from '#commands/config/expression-checks.ts';
import {
  compileCheck,
  expressionCheckKey,
  globsOf,
  type CompiledExpressionCheck,
} from '#fold/sources/conditions/compiled-checks.ts';
import { traitsOf } from '#fold/sources/steps/traits.ts';
import { fileCommandOf } from '#state/config/lists.ts';
import { inBreach } from '#state/match/checks.ts';
import { globOfCheck } from '#state/match/exclusions.ts';
import type { Glob } from '#state/match/glob.ts';
import { DEFAULT_STATE_LIMITS } from '#state/state-limits.ts';
import { changeOf, definitionEdits, type RequestedChange } from '../changes.ts';
import { editDefinition } from '../definitions.ts';
import { canonicalText } from '../warm-up.ts';
import type { Extent } from './extents.ts';
import type { Scan } from './scan.ts';

/** What one check needs of the series that match one of its patterns. */
export interface CheckBounds {
  readonly glob: Glob;
  /** Whether the check stays without a breach, both with and without the readings of a series with this extent. */
  readonly isQuietIn: (extent: Extent) => boolean;
}

type CheckLists = Pick<Config, 'checks' | 'expressionChecks'>;

/** A computed value may leave the extent by this share, through rounding. */
const ROUNDING = 1e-9;

/** Returns null if no series may be left out. Throws `ChangeRefused` if a requested edit is invalid. */
export function checkBoundsOf(
  scan: Scan,
  wanted: readonly RequestedChange[],
): readonly CheckBounds[] | null {
  const { a, b, definedAtStart, definedLater } = versionsOf(scan, wanted);
  const { config, facts } = scan.start.state;
  const files = [...a, ...b];
  const recorded = (config?.command ?? a[0])?.config ?? { checks: [] };
  const all: readonly CheckLists[] = [
    recorded,
    definedAtStart,
    definedLater,
    ...files.map((each) => each.config),
  ];
  const plain = new Map(
    all.flatMap(({ checks }) => checks).map((each) => [JSON.stringify(each), each]),
  );
  const expressions = new Map(
    all.flatMap(expressionsOf).map((each) => [canonicalText(each), each]),
  );
  // On a shard, alerts and series move without readings. At `max_series`, each series competes with the other series.
  const seriesMost = facts.seriesCount + scan.newNames.size + plain.size + expressions.size;
  const isCoupled = ({ config: { shard }, limits = DEFAULT_STATE_LIMITS }: ApplyConfig): boolean =>
    shard !== undefined || limits.maxSeries <= seriesMost;
  if (files.some(isCoupled)) return null;
  // An edit within the range starts a check from the recent points of its series, so the fold needs these points.
  const edited = new Set([
    ...editedIn(a),
    ...editedIn(b),
    ...expressionsOf(definedLater).map(canonicalText),
  ]);
  // A check with new named inputs can inherit an alert from another series, and needs readings to resolve that alert.
  const recordedInputs = new Set(expressionsOf(recorded).map(inputsText));
  const ofExpressions = [...expressions].flatMap(([text, check]) => {
    const compiled = compileCheck(0, check);
    const isStable = !edited.has(text) && (!check.isNamed || recordedInputs.has(inputsText(check)));
    const isQuietIn = (extent: Extent): boolean => isStable && staysQuiet(compiled, extent);
    return globsOf(compiled).map((glob) => ({ glob, isQuietIn }));
  });
  return [...[...plain.values()].map(boundsOfPlain), ...ofExpressions];
}

interface Versions {
  /** The configuration files of each side. */
  readonly a: readonly ApplyConfig[];
  readonly b: readonly ApplyConfig[];
  /** The definitions that B changes when it starts, and the definitions that either side changes later. */
  readonly definedAtStart: CheckLists;
  readonly definedLater: CheckLists;
}

function versionsOf({ edits, start }: Scan, wanted: readonly RequestedChange[]): Versions {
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
  return { a, b, definedAtStart: checksIn(atStart), definedLater: checksIn(later) };
}

function checksIn(changes: readonly DefinitionChange[]): CheckLists {
  return {
    checks: changes.flatMap(({ definition }) => definition?.model.checks ?? []),
    expressionChecks: changes.flatMap(({ definition }) => definition?.model.expressionChecks ?? []),
  };
}

function expressionsOf({ expressionChecks = [] }: CheckLists): readonly ExpressionCheck[] {
  return expressionChecks;
}

/** Returns the texts of the expression checks that only some of the files have. */
function editedIn(files: readonly ApplyConfig[]): readonly string[] {
  const texts = files.map(({ config }) => new Set(expressionsOf(config).map(canonicalText)));
  const all = new Set(texts.flatMap((each) => [...each]));
  return [...all].filter((text) => !texts.every((each) => each.has(text)));
}

function inputsText(check: ExpressionCheck): string {
  return JSON.stringify([expressionCheckKey(check), check.inputs.map(({ pattern }) => pattern)]);
}

function boundsOfPlain(check: Check): CheckBounds {
  const { condition } = check;
  const isQuietIn = ({ max, min }: Extent): boolean =>
    condition.kind !== 'missing' &&
    !inBreach(condition, min, false) &&
    !inBreach(condition, max, false);
  return { glob: globOfCheck(check), isQuietIn };
}

function staysQuiet(compiled: CompiledExpressionCheck, { max, min, rateMax }: Extent): boolean {
  const { check, quiet } = compiled;
  if (quiet === null || check.noData !== 'keep') return false;
  const { high, low, window } = quiet;
  const { keepsValueMs, usesSteps } = traitsOf(compiled);
  // With these settings, even a healthy series has timers that depend on its readings.
  const hasTimers = usesSteps
    ? keepsValueMs > 0 || (check.stepMs ?? check.delayMs) !== undefined
    : check.isNamed || window !== null;
  if (hasTimers) return false;
  const margin = window?.name === 'avg' ? ROUNDING * Math.max(-min, max) : 0;
  switch (window?.name) {
    case undefined:
    case 'avg':
    case 'min':
    case 'max':
    case 'median':
      return min - margin >= low && max + margin <= high;
    case 'rate':
      return low === -Infinity && rateMax * (1 + ROUNDING) <= high;
    case 'sum':
    case 'count':
    case 'delta':
      return false;
  }
}
