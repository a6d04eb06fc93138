/**
 * Parses the check of a preview in the same way as a PUT of the check. It also parses the receivers and time intervals
 * of the request that the check uses and the cluster does not have yet.
 */

import {
  LISTS_OF,
  singular,
  type DefinitionChange,
  type DefinitionKind,
} from '../../../commands/definitions.ts';
import { itemsIn } from '../../../projections/definitions/lists.ts';
import { usesOf } from '../../../projections/definitions/refusals.ts';
import type { ReadPreviewed, WrittenPreview } from '../../ports/preview.ts';
import { pathText } from '../problems.ts';
import {
  readDefinition,
  refusedDefinition,
  sentenceOf,
  type DefinitionContext,
  type ReadDefinition,
} from './read.ts';
import { faultOfJson } from './tree.ts';

/** The name for a previewed check that has no name yet. */
const UNNAMED = 'Preview';

type Item = WrittenPreview['check'];

export function readPreviewed(
  { check, receivers = [], time_intervals: intervals = [] }: WrittenPreview,
  { applied, classicNames }: DefinitionContext,
): ReadPreviewed {
  const coming = { receivers: receivers.map(nameOf), time_intervals: intervals.map(nameOf) };
  const context = { applied, classicNames, coming };
  if (check['name'] instanceof Object) return { ok: false, message: 'check: name: must be a text' };
  const name = nameOf(check) || UNNAMED;
  const read = readItem('checks', name, { ...check, name }, context);
  if (!read.ok) return { ok: false, message: `check: ${read.message}` };
  const others: DefinitionChange[] = [];
  for (const use of usesOf(read.definition)) {
    const [kind, items] = use.startsWith('receivers/')
      ? (['receivers', receivers] as const)
      : (['time_intervals', intervals] as const);
    const item = items.find((each) => `${kind}/${nameOf(each)}` === use);
    const own = nameOf(item ?? {});
    const known = LISTS_OF[kind].flatMap((list) => itemsIn(applied.config, list));
    if (item === undefined || known.some((each) => each.name === own)) continue;
    const other = readItem(kind, own, item, context);
    if (!other.ok) {
      return { ok: false, message: `${singular(kind)} ${JSON.stringify(own)}: ${other.message}` };
    }
    others.push({ kind, name: own, expected: null, definition: other.definition });
  }
  const warnings = read.warnings.map((each) => sentenceOf('checks', each));
  return { ok: true, name, definition: read.definition, others, warnings };
}

/** Returns the name of an item, or the empty string if it has no name. */
function nameOf({ name = null }: Item): string {
  if (name === null || typeof name === 'string') return name ?? '';
  return JSON.stringify(name);
}

function readItem(
  kind: DefinitionKind,
  name: string,
  item: Item,
  context: DefinitionContext,
): ReadDefinition {
  const fault = faultOfJson(item);
  return fault === null
    ? readDefinition(kind, name, JSON.stringify(item), context)
    : refusedDefinition(kind, [{ ...fault, path: pathText(fault.path), hint: '' }]);
}
