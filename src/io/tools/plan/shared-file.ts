/** Lets a plan read the shared file on the notifying cluster of `--sharding-config`. The log has only that cluster's part. */

import { scalarText, type Fields } from '#base/schema/tree.ts';
import type { ApplyConfig } from '#commands/config/config.ts';
import { sectionsOf, textOf } from '#config/config-difference.ts';
import {
  divide,
  forShards,
  KEEP_CHECKS,
  PART_HEADING,
  type FileText,
} from '#config/sharding/own-part.ts';
import { fieldsOf, itemsOf } from '#config/sharding/written.ts';
import { ChangeRefused } from '#replay/what-if/changes.ts';

const ON_A_SHARD =
  'this cluster is a shard, and does not know who is paged (hint: run tocsin plan on the notifying cluster; to try an edit of a check here, use tocsin what-if --set)';
const HINT = 'to try an edit of such a check, run tocsin what-if --set on a shard';
const NOT_COMPARED = `the checks that the shards evaluate were not compared (hint: with --base, a plan finds out whether they are edited; ${HINT})`;
const EDITED = `the edits affect the checks that the shards evaluate, and this cluster does not have their readings (hint: ${HINT})`;

/**
 * Returns a sharding file for the shared file `text`, or undefined if the cluster has no sharding file. The real one is not
 * in the log, so `keep_checks` names the checks that the cluster evaluates although the shards could.
 */
export function shardingFileFor(text: string, inForce: ApplyConfig): FileText | undefined {
  if (!inForce.source.startsWith(PART_HEADING)) return undefined;
  if (inForce.config.shard !== undefined) throw new ChangeRefused(ON_A_SHARD);
  const checksIn = (source: string): readonly Fields[] =>
    itemsOf(sectionsOf(source)['checks']).map(fieldsOf);
  const namesOf = (checks: readonly Fields[]): Set<string> =>
    new Set(checks.map(({ name }) => scalarText(name)));
  const division = divide({ file: '', text: inForce.source }, null);
  const kept = division.ok
    ? division.checks.flatMap(({ check, whyKept }) => (whyKept === null ? [check] : []))
    : checksIn(inForce.source);
  const names = namesOf(kept).intersection(namesOf(checksIn(text)));
  return { file: '--sharding-config', text: JSON.stringify({ [KEEP_CHECKS]: [...names] }) };
}

/** Returns why a plan of the shared file `text` is incomplete. `base` is the text of `--base`. */
export function uncheckedOnShards(
  text: string,
  base: string | undefined,
  inForce: ApplyConfig,
): readonly string[] {
  if (!inForce.source.startsWith(PART_HEADING)) return [];
  if (base === undefined) return [NOT_COMPARED];
  const partOf = (shared: string): string => {
    const division = divide({ file: '', text: shared }, shardingFileFor(shared, inForce) ?? null);
    if (!division.ok) return shared;
    return textOf(
      forShards(
        division.shared,
        division.checks.filter(({ whyKept }) => whyKept === null),
      ),
    );
  };
  return partOf(text) === partOf(base) ? [] : [EDITED];
}
