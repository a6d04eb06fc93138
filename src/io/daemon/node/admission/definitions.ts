/**
 * Decides whether a change of API definitions may be proposed. A change that only deletes is never refused. Any other
 * change must pass the same memory check as a reload.
 */

import { runInTurns } from '#base/lib/turns.ts';
import type { Check } from '#commands/config/config.ts';
import { definitionKey, type Define, type Definition } from '#commands/config/definitions.ts';
import type { ExpressionCheck } from '#commands/config/expression-checks.ts';
import { fileConfigOf } from '#state/config/lists.ts';
import { configOf } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import { growthByDefine } from '#views/memory/reload-growth.ts';
import type { Refusal } from '../proposals/proposer-modules.ts';
import { noMemoryFor, refuse, type AdmissionContext } from './context.ts';
import { refusalOfGrowth } from './reloads.ts';

/**
 * The limit on the total JSON length of all definitions. Their models are stored in one page, which the next snapshot
 * rewrites after every change.
 */
const DEFINED_TEXT_MAX = 16 * 1024 * 1024;

export async function refusalOfDefinitions(
  { changes }: Define,
  context: AdmissionContext,
): Promise<Refusal | null> {
  const state = context.state();
  if (state.config === null || changes.every(({ definition }) => definition === null)) return null;
  const added = changes.reduce(
    (sum, { definition, kind, name }) =>
      sum + lengthOf(definition) - lengthOf(get(state.definitions, definitionKey(kind, name))),
    0,
  );
  if (added > 0 && definedLength(state) + added > DEFINED_TEXT_MAX) {
    const message = `all definitions of the API together have at most ${DEFINED_TEXT_MAX} characters: delete some, or move them into the file`;
    return { ok: false, code: 'over-limit', message };
  }
  if (!patternsFit(changes, state, context.budget.limitBytes)) {
    const message =
      'the long patterns of all checks of the API would take over a fifth of the heap: use shorter patterns, or delete some checks';
    return { ok: false, code: 'over-limit', message };
  }
  const isNew = changes.some(({ expected }) => expected === 0);
  const { pressure } = context.budget;
  if (isNew && (pressure === 'full' || pressure === 'critical')) {
    return refuse(context, 'memory', 1, noMemoryFor('definitions'));
  }
  const { limits } = state.config.command;
  const growth = await runInTurns(context.clock, growthByDefine(changes, state));
  return refusalOfGrowth({ subject: 'definition', limits, state, growth }, context);
}

/**
 * The share of the heap that long patterns may take. Heap reports come too late to limit them, because a few requests
 * can add many megabytes.
 */
const PATTERNS_SHARE = 0.2;
/**
 * The most bytes that a parsed and indexed pattern takes, per part and per character. The first `usual` bytes are not
 * counted, because an ordinary pattern takes that much.
 */
const PATTERN_BYTES = {
  part: 1_200,
  wildcardCharacter: 300,
  character: 30,
  usual: 20_000,
} as const;

function patternsFit(changes: Define['changes'], state: State, limitBytes: number | null): boolean {
  const added = longPatternBytes(
    changes.flatMap(({ definition }) => {
      return definition?.model.checks ?? definition?.model.expressionChecks ?? [];
    }),
  );
  if (added === 0 || limitBytes === null) return true;
  const { config } = configOf(state).command;
  const changed = new Set(changes.filter(({ kind }) => kind === 'checks').map(({ name }) => name));
  const file = fileConfigOf(config);
  // In each list, the checks of the API come after the checks of the file.
  const all = [
    ...config.checks.slice(file.checks.length),
    ...(config.expressionChecks ?? []).slice(file.expressionChecks?.length ?? 0),
  ];
  const kept = all.filter(({ name }) => !changed.has(name));
  return longPatternBytes(kept) + added <= PATTERNS_SHARE * limitBytes;
}

const bytesByCheck = new WeakMap<Check | ExpressionCheck, number>();

function longPatternBytes(checks: readonly (Check | ExpressionCheck)[]): number {
  let sum = 0;
  for (const check of checks) {
    const patterns = 'series' in check ? [check.series] : check.inputs.map((each) => each.pattern);
    // Count the patterns of `exclude` as one long pattern, because a check can have hundreds of them.
    if (check.exclude !== undefined) patterns.push(check.exclude.join('.'));
    const bytes =
      bytesByCheck.get(check) ?? patterns.reduce((all, each) => all + unusualBytesOf(each), 0);
    bytesByCheck.set(check, bytes);
    sum += bytes;
  }
  return sum;
}

function unusualBytesOf(pattern: string): number {
  const { character, part, usual, wildcardCharacter } = PATTERN_BYTES;
  let bytes = 0;
  for (const text of pattern.split(/[.;]/)) {
    bytes += part + text.length * (/[*?[]/.test(text) ? wildcardCharacter : character);
  }
  return Math.max(0, bytes - usual);
}

function lengthOf(item: Pick<Definition, 'attachment' | 'text'> | null | undefined): number {
  return (item?.text.length ?? 0) + (item?.attachment.length ?? 0);
}

/** Caches the total length of the definitions in each directory and page of the table. */
const lengths = new WeakMap<object, number>();

function definedLength({ definitions }: State): number {
  return sumOf(definitions.directories, (directory) =>
    sumOf(directory, ({ rows }) => rows.reduce((sum, row) => sum + lengthOf(row), 0)),
  );
}

function sumOf<Part extends object>(
  parts: Readonly<Record<number, Part>>,
  lengthOfPart: (part: Part) => number,
): number {
  let sum = 0;
  for (const part of Object.values(parts)) {
    if (!lengths.has(part)) lengths.set(part, lengthOfPart(part));
    sum += lengths.get(part) as number;
  }
  return sum;
}
