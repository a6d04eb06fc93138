/**
 * Parses the check of a preview in the same way as a PUT of the check. It also parses the other definitions
 * of the request that the check needs and the cluster does not have yet.
 */

import { worded } from '#base/lib/text/form-messages.ts';
import type { ReadPreviewed, WrittenPreview } from '#base/ports/preview.ts';
import {
  definitionKey,
  REFERRED_KINDS,
  singular,
  type DefinitionChange,
  type DefinitionKind,
} from '#commands/config/definitions.ts';
import { keysOfUse, referenceTestOf, usesOf } from '#fold/admin/definitions/references.ts';
import { pathText } from '../problems.ts';
import {
  comingOf,
  readDefinition,
  refusedDefinition,
  warningPartsOf,
  type DefinitionContext,
  type ReadDefinition,
} from './read.ts';
import { faultOfJson } from './tree.ts';

/** The name for a previewed check that has no name yet. */
const UNNAMED = 'Preview';

/** The most definitions that one preview parses beside its check, because parsing them blocks the event loop. */
const ASSUMED_MAX = 512;

type Item = WrittenPreview['check'];

export function readPreviewed(
  written: WrittenPreview,
  { applied, classicNames }: DefinitionContext,
): ReadPreviewed {
  const { check } = written;
  const assumed = REFERRED_KINDS.flatMap((kind) =>
    (written[kind] ?? []).map((item) => ({ kind, name: nameOf(item), item })),
  );
  const context = { applied, classicNames, coming: comingOf(assumed) };
  const name = nameOf(check) || UNNAMED;
  const read =
    check['name'] instanceof Object
      ? refusedDefinition('checks', [{ path: 'name', message: 'must be a text', hint: '' }])
      : readItem('checks', name, { ...check, name }, context);
  if (!read.ok) return { ok: false, message: `check: ${read.message}`, problems: read.parts };
  const byKey = new Map(
    assumed.toReversed().map((each) => [definitionKey(each.kind, each.name), each]),
  );
  const isKnown = referenceTestOf(applied.config);
  const others: DefinitionChange[] = [];
  // The loop also visits the uses that it adds, such as the schedules of a policy.
  const uses = new Set(usesOf(read.definition));
  for (const use of uses) {
    const [wanted] = keysOfUse(use).flatMap((key) => byKey.get(key) ?? []);
    if (wanted === undefined || isKnown(use)) continue;
    if (others.length === ASSUMED_MAX) {
      const message = `needs over ${ASSUMED_MAX} definitions that the cluster does not have: apply them first`;
      return { ok: false, message: `check: ${message}`, problems: [worded(message)] };
    }
    const { item, kind, name: own } = wanted;
    byKey.delete(definitionKey(kind, own));
    const other = readItem(kind, own, item, context);
    if (!other.ok) {
      return { ok: false, message: `${singular(kind)} ${JSON.stringify(own)}: ${other.message}` };
    }
    others.push({ kind, name: own, expected: null, definition: other.definition });
    for (const each of usesOf(other.definition)) uses.add(each);
  }
  const warnings = read.warnings.map((each) => warningPartsOf('checks', each));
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
