/**
 * Implements `--sharding-config`. The shards and their notifying cluster all read one shared configuration file, and
 * each cluster applies only its own part.
 *
 * Guarantees:
 * - Each check is evaluated either by the shards or by the notifying cluster, never by both.
 * - Every value keeps its text.
 * - A problem is reported at its position in the file that the user wrote.
 * - The log stores the part as an ordinary configuration, so the history tools need not know of the division.
 */

import { asObject, list, maybe, name } from '#base/schema/fields.ts';
import { scalarText, type Fields, type Value } from '#base/schema/tree.ts';
import { LIMITS } from '#commands/limits.ts';
import { yamlText } from '../definitions/yaml-text.ts';
import { didYouMean } from '../nearest.ts';
import type { Problem } from '../problems.ts';
import { readConfig, type ReadConfig, type ReadConfigOptions } from '../read.ts';
import { Reader } from '../reader.ts';
import { forwardedRoutes } from './forwarded-routes.ts';
import { placeChecks, type PlacedCheck } from './placement.ts';
import { fieldsOf, itemsOf, withoutKey } from './written.ts';

export interface FileText {
  readonly file: string;
  readonly text: string;
}

export type Division =
  | {
      readonly ok: true;
      readonly checks: readonly PlacedCheck[];
      /** The sections of the shared file. */
      readonly shared: Fields;
      /** The sections of the sharding file, without `keep_checks`. */
      readonly own: Fields;
    }
  | { readonly ok: false; readonly problems: readonly Problem[] };

/** The text that the log stores for a part begins like this. */
export const PART_HEADING = '# The part of the shared configuration file';

export const KEEP_CHECKS = 'keep_checks';
/** The sections that a shard takes from its sharding file. */
const OWN_SECTIONS = ['shard', 'route', 'receivers', 'global', 'delivery_failures'];
/** The sections that a shard takes from the shared file, in addition to its checks. */
const SHARED_SECTIONS = ['max_series', 'series_expiry', 'max_alerts'];

const keepChecksField = maybe(list(name(LIMITS.name)));
const EMPTY_HINT = `write "${KEEP_CHECKS}: []" for the notifying cluster, or shard, route and receivers for a shard`;

/** Decides where each check of the shared file is evaluated. If `sharding` is null, `keep_checks` counts as empty. */
export function divide(shared: FileText, sharding: FileText | null): Division {
  // Ignore a second YAML document here. `readConfig` decides later whether it is a problem.
  const sharedReader = new Reader(shared.text, {
    file: shared.file,
    classicNames: false,
    ignoresLater: () => true,
  });
  if (sharedReader.problems.length > 0) return { ok: false, problems: sharedReader.problems };
  const reader = new Reader(sharding?.text ?? {}, {
    file: sharding?.file ?? '',
    classicNames: false,
    emptyHint: EMPTY_HINT,
  });
  const own = withoutKey(reader.sections, KEEP_CHECKS);
  for (const key of Object.keys(own)) {
    if (!OWN_SECTIONS.includes(key)) reader.unknownKey([], key, [KEEP_CHECKS, ...OWN_SECTIONS]);
    else if (!isShard(own)) {
      const hint = `add "shard", or move it to ${shared.file}`;
      reader.problem([key], 'only a shard has this key in its sharding file', hint);
    }
  }
  const keepChecks = reader.read(keepChecksField, reader.sections[KEEP_CHECKS], [KEEP_CHECKS]);
  const checks = placeChecks(sharedReader, keepChecks ?? []);
  const names = new Set(checks.map(({ check }) => scalarText(check['name'])));
  for (const [i, kept] of (keepChecks ?? []).entries()) {
    if (names.has(kept)) continue;
    const hint = didYouMean(kept, [...names]) || 'remove the name';
    reader.problem([KEEP_CHECKS, i], `${shared.file} has no check ${kept}`, hint);
  }
  const problems = [...reader.problems, ...sharedReader.problems];
  if (problems.length > 0) return { ok: false, problems };
  return { ok: true, checks, shared: sharedReader.sections, own };
}

/**
 * Like `readConfig`, but reads only the part of `source` that this cluster applies. `sharding` says which cluster this
 * is.
 */
export function readOwnPart(
  source: string,
  sharding: FileText,
  options: ReadConfigOptions,
): ReadConfig {
  const division = divide({ file: options.file, text: source }, sharding);
  if (!division.ok) return division;
  const { checks, own, shared } = division;
  const shardPart = (placed: readonly PlacedCheck[]): Fields => ({
    ...own,
    ...forShards(shared, placed),
  });
  // First validate the files as the user wrote them, with all checks, so that problems get their real line numbers.
  let validated: ReadConfig;
  if (isShard(own)) {
    const ofShard = readConfig(sharding.text, {
      ...options,
      file: sharding.file,
      prepare: () => own,
    });
    if (!ofShard.ok) return ofShard;
    // A shard may lack the secrets of the notifying cluster, so it validates only the sections that it uses.
    const prepare = (): Fields => withoutKey(shardPart(checks), 'shard');
    validated = readConfig(source, { ...options, prepare });
  } else {
    validated = readConfig(source, options);
  }
  if (!validated.ok) return validated;
  const [owner, part] = isShard(own)
    ? ['this shard', shardPart(checks.filter(({ whyKept }) => whyKept === null))]
    : ['the notifying cluster', notifierPart(shared, checks)];
  const heading = `${PART_HEADING} that ${owner} applies.\n`;
  const read = readConfig(heading + yamlText(part), options);
  if (read.ok) return { ...validated, command: read.command, summary: read.summary };
  const problems = read.problems.map((problem) => {
    const message = `${problem.message}, in the part that ${owner} applies`;
    return { ...problem, line: 1, column: 1, message };
  });
  return { ok: false, problems };
}

/** Returns the sections that a shard takes from the shared file, if it evaluates the checks `placed`. */
export function forShards(shared: Fields, placed: readonly PlacedCheck[]): Fields {
  return {
    ...asObject(Object.entries(shared).filter(([key]) => SHARED_SECTIONS.includes(key))),
    checks: placed.map(({ check }) => withoutKey(withoutKey(check, 'routes'), 'team')),
  };
}

function isShard(own: Fields): boolean {
  return (own['shard'] ?? null) !== null;
}

function notifierPart(shared: Fields, checks: readonly PlacedCheck[]): Fields {
  const root = fieldsOf(shared['route']);
  const routes: readonly Value[] = [...forwardedRoutes(checks), ...itemsOf(root['routes'])];
  return {
    ...shared,
    route: routes.length === 0 ? root : { ...root, routes },
    checks: checks.filter(({ whyKept }) => whyKept !== null).map(({ check }) => check),
  };
}
