/**
 * Whether a change of definitions may be proposed.
 *
 * Promise: one that only deletes is never refused. Others are held to the memory that a reload is held to.
 */

import { definitionKey, type Define, type Definition } from '../../../commands/definitions.ts';
import { growthByDefine } from '../../../projections/config/reload-growth.ts';
import type { State } from '../../../projections/state.ts';
import { get } from '../../../projections/store/table.ts';
import { finishedInTurns } from '../../lib/turns.ts';
import type { Refusal } from '../proposals/proposer-modules.ts';
import { noMemoryFor, refuse, type AdmissionContext } from './context.ts';
import { refusalOfGrowth } from './reloads.ts';

/** Characters of all definitions as JSON. Their models are one page, which each snapshot after a change writes. */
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
  const isNew = changes.some(({ expected }) => expected === 0);
  const { pressure } = context.budget;
  if (isNew && (pressure === 'full' || pressure === 'critical')) {
    return refuse(context, 'memory', 1, noMemoryFor('definitions'));
  }
  const { limits } = state.config.command;
  const growth = await finishedInTurns(context.clock, growthByDefine(changes, state));
  return refusalOfGrowth({ subject: 'definition', limits, state, growth }, context);
}

function lengthOf(item: Pick<Definition, 'attachment' | 'text'> | null | undefined): number {
  return (item?.text.length ?? 0) + (item?.attachment.length ?? 0);
}

/** Of directories and of pages. */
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
