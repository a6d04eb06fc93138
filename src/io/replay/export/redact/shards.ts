/** The redacted configuration of a shard has no `shard`, because pseudonyms have other owners. */

import type { Config } from '../../../../commands/config.ts';
import { isElsewhere } from '../../../../projections/conditions/check-placement.ts';

/** Adds a star to the patterns of other shards: without it, a check would miss their series. */
export function withoutForeignNames(read: Config, original: Config): Config {
  const { checks, expressionChecks = [], shard } = original;
  if (shard === undefined) return read;
  const starred = (pattern: string, was = ''): string =>
    isElsewhere(shard, was) && !pattern.endsWith('*') ? `${pattern}*` : pattern;
  // The redacted file keeps the order of each kind of check.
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
