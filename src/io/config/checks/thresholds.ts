/**
 * Reads the thresholds of a check: `above`, `below`, `outside` or `missing`, and `recover`. A check has one threshold,
 * or one for each level.
 *
 * A threshold that could never fire or never recover is rejected, with the reason.
 */

import type { Path } from '#base/schema/tree.ts';
import type { Condition } from '#commands/config/config.ts';
import { LEVELS_MAX, type ExpressionCheck } from '#commands/config/expression-checks.ts';
import { LIMITS } from '#commands/limits.ts';
import type { Reader } from '../reader.ts';
import type { GivenCheck } from './fields.ts';

type Levels = ExpressionCheck['levels'];
type Bounds = number | readonly number[];

const KINDS = ['above', 'below', 'outside', 'missing'] as const;
const NO_BOUNDS = { low: 0, high: 0, recoverLow: 0, recoverHigh: 0, missingMs: 0 };

/** Returns the levels, with the most severe last. Returns undefined after reporting their problems to `reader`. */
export function readLevels(reader: Reader, given: GivenCheck, path: Path): Levels | undefined {
  const refuse = (at: Path, message: string, hint: string): undefined => {
    reader.problem([...path, ...at], message, hint);
    return undefined;
  };
  const [kind, second] = KINDS.filter((each) => given[each] !== undefined);
  const { recover } = given;
  if (second !== undefined) {
    return refuse(
      [second],
      `cannot be used with ${kind}`,
      'make two checks: a check has one condition',
    );
  }
  if (kind === undefined && given.when === undefined) {
    return refuse(
      [],
      'has no condition',
      'add one of above: 90, below: 10, outside: [10, 90] or missing: 10m',
    );
  }
  if (kind === undefined) {
    if (recover === undefined) return [{ severity: null, threshold: null }];
    return refuse(['recover'], 'has no meaning without a threshold', 'remove the line');
  }
  if (kind === 'missing') {
    const missingMs = given.missing ?? 0;
    if (missingMs === 0) {
      return refuse(
        [kind],
        'cannot be zero',
        'give the time without a reading after which to alert, for example 10m',
      );
    }
    if (recover === undefined)
      return [{ severity: null, threshold: { ...NO_BOUNDS, kind, missingMs } }];
    return refuse(
      ['recover'],
      'has no meaning for missing',
      'the next reading ends it: remove the line',
    );
  }
  const bounds = given[kind] ?? 0;
  const read = (bound: Bounds, end: Bounds | undefined, level: Path): Condition | undefined => {
    const refusing: Refusing = (key, message, hint) => refuse([key, ...level], message, hint);
    return typeof bound === 'number' && kind !== 'outside'
      ? sidedCondition(kind, bound, end ?? bound, refusing)
      : outsideCondition([bound].flat(), end ?? bound, refusing);
  };
  if (!(bounds instanceof Map)) {
    if (recover instanceof Map)
      return refuse(['recover'], `has levels, and ${kind} has none`, 'write one value');
    const threshold = read(bounds, recover, []);
    return threshold === undefined ? undefined : [{ severity: null, threshold }];
  }
  const names = [...bounds.keys()];
  if (names.length === 0 || names.length > LEVELS_MAX) {
    return refuse(
      [kind],
      `has ${names.length} levels`,
      `write 1 to ${LEVELS_MAX}, such as warning and critical`,
    );
  }
  if (recover !== undefined && !(recover instanceof Map)) {
    return refuse(['recover'], `must have levels, as ${kind} has`, `write {${names[0]}: …}`);
  }
  const unknown = [...(recover?.keys() ?? [])].find((name) => !bounds.has(name));
  if (unknown !== undefined) {
    return refuse(
      ['recover', unknown],
      `is not a level of ${kind}`,
      `write one of ${names.join(', ')}`,
    );
  }
  const levels = [...bounds].flatMap(([severity, bound]) => {
    const threshold =
      severity === '' || severity.length > LIMITS.name
        ? refuse(
            [kind, severity],
            'is not the name of a level',
            `write 1 to ${LIMITS.name} characters`,
          )
        : read(bound, recover?.get(severity), [severity]);
    return threshold === undefined ? [] : [{ severity, threshold }];
  });
  if (levels.length < names.length) return undefined;
  levels.sort((a, b) => a.threshold.high - b.threshold.high || b.threshold.low - a.threshold.low);
  for (const [i, { severity, threshold }] of levels.entries()) {
    const lower = levels[i - 1];
    if (lower === undefined) continue;
    const isEqual =
      threshold.low === lower.threshold.low && threshold.high === lower.threshold.high;
    if (!isEqual && threshold.low <= lower.threshold.low) continue;
    const message = `${isEqual ? 'equals' : 'crosses'} the threshold of ${lower.severity}`;
    return refuse(
      [kind, severity],
      message,
      'the threshold of one level must lie beyond the threshold of the other level',
    );
  }
  return levels;
}

type Refusing = (key: 'outside' | 'recover', message: string, hint: string) => undefined;

function sidedCondition(
  kind: 'above' | 'below',
  bound: number,
  recover: Bounds,
  refuse: Refusing,
): Condition | undefined {
  if (typeof recover !== 'number') {
    return refuse('recover', `must be a single number for ${kind}`, `write for example ${bound}`);
  }
  if (kind === 'above' ? recover > bound : recover < bound) {
    const side = kind === 'above' ? 'at most' : 'at least';
    return refuse('recover', `${recover} is in breach itself`, `recover must be ${side} ${bound}`);
  }
  return kind === 'above'
    ? { ...NO_BOUNDS, kind, high: bound, recoverHigh: recover }
    : { ...NO_BOUNDS, kind, low: bound, recoverLow: recover };
}

function outsideCondition(
  bounds: readonly number[],
  recover: Bounds,
  refuse: Refusing,
): Condition | undefined {
  const [low = 0, high = 0] = bounds;
  if (bounds.length !== 2 || low >= high) {
    return refuse(
      'outside',
      'must be two different numbers',
      'the lower bound first: outside: [10, 90]',
    );
  }
  if (typeof recover === 'number' || recover.length !== 2) {
    return refuse(
      'recover',
      'must be two numbers for outside',
      `write for example [${low}, ${high}]`,
    );
  }
  const [recoverLow = 0, recoverHigh = 0] = recover;
  if (!(low <= recoverLow && recoverLow <= recoverHigh && recoverHigh <= high)) {
    const hint = `both must lie from ${low} to ${high}, the lower one first`;
    return refuse('recover', `[${recoverLow}, ${recoverHigh}] is in breach itself`, hint);
  }
  return { kind: 'outside', low, high, recoverLow, recoverHigh, missingMs: 0 };
}
