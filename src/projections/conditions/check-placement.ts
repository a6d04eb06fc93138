/**
 * On which shard a check is evaluated, and which checks cannot be sharded.
 *
 * Promise: all series of an instance of an accepted check have one owner, because they have one path or their paths are
 * named in full.
 */

import type { Shard } from '../../commands/config.ts';
import type { ExpressionCheck } from '../../commands/expression-checks.ts';
import { ownerOf, owns } from '../match/ownership.ts';

const WILDCARD = /[*?[{]/;
const CAPTURE = /</;

export const SPREAD_HINT =
  'combine the series with an aggregate rule of the relay and check the result, or move the check to a cluster without "shard" to which the relay also sends them';

/** Why the inputs of a check would lie on several shards; null if they would not. */
export function whySpread(shard: Shard | undefined, check: ExpressionCheck): string | null {
  if (shard === undefined || shard.of.length === 1 || !check.isNamed) return null;
  const inputs = check.inputs.map(({ name, pattern }) => ({ name, path: pathOf(pattern) }));
  const start = 'its inputs would lie on several shards';
  const wide = inputs.find(({ path }) => WILDCARD.test(path));
  if (wide !== undefined) return `${start}: ${wide.name} matches the series of any shard`;
  const placeOf = (path: string): string =>
    CAPTURE.test(path) ? `the owner of ${path}` : `shard ${ownerOf(shard, path)}`;
  const places = inputs.map(({ name, path }) => ({ name, place: placeOf(path) }));
  const [first] = places;
  const other = places.find(({ place }) => place !== first?.place);
  if (first === undefined || other === undefined) return null;
  return `${start}: ${first.name} is on ${first.place}, ${other.name} on ${other.place}`;
}

/** Whether a shard evaluates the instance without captures of a check, also while that has no series. */
export function isHomeOf(shard: Shard | undefined, { inputs }: ExpressionCheck): boolean {
  return owns(shard, inputs[0]?.pattern ?? '');
}

/** Whether no sender can give this shard a series that matches a pattern. */
export function isElsewhere(shard: Shard | undefined, pattern: string): boolean {
  if (shard === undefined) return false;
  const path = pathOf(pattern);
  const isLiteral = !WILDCARD.test(path) && !CAPTURE.test(path);
  return isLiteral ? !owns(shard, path) : !shard.of.includes(shard.name);
}

function pathOf(pattern: string): string {
  return pattern.split(';', 1)[0] ?? '';
}
