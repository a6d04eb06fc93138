/**
 * Reads the files that `rule_files` of the `prometheus` monitors name, and adds their rule groups to these monitors.
 *
 * The id of a rule depends on its monitor, group, name and labels. So moving a group to another file, or adding other
 * rules, does not change the id.
 */

import { dirname, normalize } from 'node:path';
import { isFields, Scalar, type Path } from '#base/schema/tree.ts';
import type { Config, Monitor } from '#commands/config/config.ts';
import { RULE_GROUPS_MAX, type RuleGroup } from '#commands/config/rule-groups.ts';
import { fingerprint } from '#commands/labels.ts';
import { LIMITS } from '#commands/limits.ts';
import { BadPattern, matchingPaths, resolvePath } from '../files/file-glob.ts';
import type { TextPosition } from '../files/yaml.ts';
import { pathText, type Problem } from '../problems.ts';
import type { Reader } from '../reader.ts';
import { readRuleFile, type WrittenGroup } from './rule-file.ts';

/**
 * The maximum number of rule files of a configuration. Their total length has the same limit as the configuration file.
 */
const FILES_MAX = 1_024;

/** One item of `rule_files`, with its position in the configuration. */
export interface RulePattern extends TextPosition {
  /** The name of the monitor. */
  readonly monitor: string;
  readonly pattern: string;
  readonly path: string;
}

/**
 * Returns the items of all `rule_files`. Invalid items are skipped, because the reader of the monitors reports them.
 */
export function readRulePatterns(reader: Reader): readonly RulePattern[] {
  const listed = (value: unknown, path: Path) =>
    Array.isArray(value) ? reader.items(value, path) : [];
  return listed(reader.sections['monitors'], ['monitors']).flatMap(([monitor, at]) => {
    const { name, prometheus } = isFields(monitor) ? monitor : { name: null, prometheus: null };
    if (!(name instanceof Scalar) || !isFields(prometheus)) return [];
    const patterns = listed(prometheus['rule_files'], [...at, 'prometheus', 'rule_files']);
    return patterns.flatMap(([item, path]) => {
      const place = { ...reader.positionOf(path), path: pathText(path) };
      return item instanceof Scalar ? [{ ...place, monitor: name.text, pattern: item.text }] : [];
    });
  });
}

/** An item of `rule_files` that matches no file, with the warning about it. */
export interface EmptyPattern extends Pick<RulePattern, 'monitor' | 'pattern'> {
  readonly problem: Problem;
}

export interface RuleFilesOptions {
  /** The path of the configuration file. */
  readonly file: string;
  readonly classicNames?: boolean;
}

/** Where the rule files are read from. */
interface Source {
  readonly matchingPaths: typeof matchingPaths;
  readonly readText: (
    file: string,
    flag: string,
  ) => Promise<
    | { readonly ok: true; readonly value: string }
    | { readonly ok: false; readonly problem: Problem }
  >;
}

interface Found {
  readonly problems: Problem[];
  readonly warnings: Problem[];
  readonly emptyPatterns: EmptyPattern[];
}

/** Reads the rule files, and returns the configuration with the rule groups of its monitors filled in. */
export async function readRuleFiles(
  config: Config,
  patterns: readonly RulePattern[],
  { classicNames = false, file }: RuleFilesOptions,
  source: Source,
): Promise<Found & { readonly config: Config }> {
  const found: Found = { problems: [], warnings: [], emptyPatterns: [] };
  const groupsByPath = new Map<string, readonly WrittenGroup[]>();
  /** The paths of the rule files by monitor name, in the order of the monitor's patterns. */
  const named = new Map<string, Set<string>>();
  let length = 0;
  for (const { monitor, pattern, ...place } of patterns) {
    const at = (message: string, hint: string): Problem => ({ file, ...place, message, hint });
    const paths = named.get(monitor) ?? new Set();
    named.set(monitor, paths);
    for (const path of await pathsOf(
      { monitor, pattern },
      source.matchingPaths(pattern, dirname(file)),
      at,
      found,
    )) {
      paths.add(path);
      if (groupsByPath.has(path)) continue;
      const located = resolvePath(path, dirname(file));
      const text = await source.readText(located, 'rule_files');
      length += text.ok ? text.value.length : 0;
      if (groupsByPath.size === FILES_MAX || length > LIMITS.configText) {
        const limits = `${FILES_MAX} files and ${LIMITS.configText} characters`;
        found.problems.push(at(`the rule files exceed the limits of ${limits} together`, ''));
        return { ...found, config };
      }
      const read = text.ok
        ? readRuleFile(text.value, located, classicNames)
        : { groups: [], problems: [text.problem], warnings: [] };
      groupsByPath.set(path, read.groups);
      found.problems.push(...read.problems);
      found.warnings.push(...read.warnings);
    }
    if (
      [...paths].reduce((sum, path) => sum + (groupsByPath.get(path)?.length ?? 0), 0) >
      RULE_GROUPS_MAX
    ) {
      found.problems.push(
        at(`the monitor has over ${RULE_GROUPS_MAX} groups`, 'use several monitors'),
      );
    }
  }
  const monitors = config.monitors.map((monitor) => {
    const paths = named.get(monitor.name);
    if (paths === undefined) return monitor;
    const files = [...paths].map((path) => [path, groupsByPath.get(path) ?? []] as const);
    return { ...monitor, ruleGroups: ruleGroupsOf(monitor, files) };
  });
  return { ...found, config: { ...config, monitors } };
}

async function pathsOf(
  { monitor, pattern }: Pick<RulePattern, 'monitor' | 'pattern'>,
  matching: Promise<readonly string[]>,
  at: (message: string, hint: string) => Problem,
  { emptyPatterns, problems, warnings }: Found,
): Promise<readonly string[]> {
  try {
    const paths = await matching;
    const hint = 'the path is relative to the directory of the configuration file';
    // As in `promtool check config`, a file that is named without wildcards must exist.
    const findings = /[*?[]/.test(pattern) ? warnings : problems;
    if (paths.length === 0) {
      const problem = at(`"${pattern}" matches no file`, hint);
      findings.push(problem);
      emptyPatterns.push({ monitor, pattern, problem });
    }
    return paths.map((path) => normalize(path));
  } catch (error) {
    if (!(error instanceof BadPattern)) throw error;
    problems.push(at(error.message, 'write \\[ for a [ in a name'));
    return [];
  }
}

export function ruleGroupsOf(
  monitor: Monitor,
  files: readonly (readonly [path: string, groups: readonly WrittenGroup[]])[],
): readonly RuleGroup[] {
  const counts = new Map<string, number>();
  const idOf = (...parts: readonly string[]): string => {
    const key = fingerprint([monitor.name, ...parts]);
    const count = counts.get(key) ?? 0;
    counts.set(key, count + 1);
    return count === 0 ? key : fingerprint([key, String(count)]);
  };
  return files.flatMap(([file, groups]) =>
    groups.map((group) => ({
      ...group,
      id: idOf(group.name),
      file,
      intervalMs: group.intervalMs === 0 ? monitor.intervalMs : group.intervalMs,
      rules: group.rules.map((rule) => ({
        ...rule,
        id: idOf(group.name, rule.name, ...rule.labels),
      })),
    })),
  );
}

/**
 * Returns `config` with the rule groups that the monitors of the same names have in `recorded`. It is for a
 * configuration that was read from its text alone, without its rule files.
 */
export function withRuleGroupsOf(config: Config, recorded: Pick<Config, 'monitors'>): Config {
  const groups = new Map(recorded.monitors.map(({ name, ruleGroups }) => [name, ruleGroups]));
  const monitors = config.monitors.map((monitor) => {
    const ruleGroups = monitor.type === 'prometheus' ? groups.get(monitor.name) : undefined;
    return ruleGroups === undefined ? monitor : { ...monitor, ruleGroups };
  });
  return { ...config, monitors };
}

/** Returns the items of a monitor's `rule_files`. */
export function rulePatternsOf({ settings, type }: Monitor): readonly string[] {
  if (type !== 'prometheus') return [];
  return (JSON.parse(settings) as { rule_files?: readonly string[] }).rule_files ?? [];
}

/**
 * Returns the paths of the rule files that the monitors' patterns match now. `file` is the path of the configuration
 * file.
 */
export async function ruleFilePaths(
  { monitors }: Config,
  file: string,
): Promise<readonly string[]> {
  const patterns = monitors.flatMap(rulePatternsOf);
  const folder = dirname(file);
  const paths = await Promise.all(patterns.map((pattern) => matchingPaths(pattern, folder)));
  return paths
    .flat()
    .slice(0, FILES_MAX)
    .map((path) => resolvePath(path, folder));
}
