/**
 * Adapts the checks of a shard. A redacted configuration has no `shard` section, because pseudonyms hash to different
 * shards than the real names.
 */

import type { Config } from '#commands/config/config.ts';
import { isElsewhere } from '#fold/sources/conditions/check-placement.ts';

/**
 * Appends `*` to each pattern that names a series of another shard. Without the `shard` section, a check would report a
 * fully named series as missing, because this shard never receives it.
 */
export function withoutForeignNames(read: Config, original: Config): Config {
  const { checks, expressionChecks = [], shard } = original;
  if (shard === undefined) return read;
  const starred = (pattern: string, was = ''): string =>
    isElsewhere(shard, was) && !pattern.endsWith('*') ? `${pattern}*` : pattern;
  // The index finds the original check, because the redacted file keeps the order within each kind of check.
  const others = read.expressionChecks?.map((check, i) => {
    const was = expressionChecks[i]?.inputs[0]?.pattern;
    const inputs = check.inputs.map((each) => ({ ...each, pattern: starred(each.pattern, was) }));
    return check.isNamed ? check : { ...check, inputs };
  });
  return {
    ...read,
    checks: read.checks.map((check, i) => ({
      ...check,
      series: starred(check.series, checks[i]?.series),
    })),
    ...(others && { expressionChecks: others }),
  };
}
