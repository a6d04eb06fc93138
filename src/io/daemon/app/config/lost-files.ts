/**
 * Refuses a configuration file that has lost rule files or template files by mistake, such as a typo in a pattern or a
 * volume that is not mounted. The file is valid by itself, so only a comparison with the running configuration shows that.
 */

import type { ApplyConfig, Config, Monitor } from '#commands/config/config.ts';
import type { RuleGroup } from '#commands/config/rule-groups.ts';
import { matchesPath } from '#config/files/file-glob.ts';
import { problemText } from '#config/problems.ts';
import { rulePatternsOf, type EmptyPattern } from '#config/rule-files/rule-files.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { ReadDetails } from './configuration.ts';

/** Returns a refusal if a template file is gone, and `file` calls a template that no file defines. Otherwise null. */
export function refusalOfLostTemplates(
  file: ApplyConfig,
  { undefinedTemplates: [call] }: ReadDetails,
  state: State,
): string | null {
  const names = new Set(file.templates?.map(({ name }) => name));
  const gone = state.config?.command.templates?.find(({ name }) => !names.has(name));
  if (call === undefined || gone === undefined) return null;
  const hint = `the template file ${gone.name} is no longer found: restore that file, or remove the call`;
  return problemText({ ...call, hint });
}

/**
 * Returns a refusal if rules would be lost because a pattern of `rule_files` matches no file. Otherwise null.
 *
 * A rule is lost on purpose if a pattern that found its file still finds other files, or if that pattern was removed and
 * no new pattern is empty.
 */
export function* refusalOfLostRules(
  { config }: ApplyConfig,
  { emptyPatterns }: ReadDetails,
  state: State,
): Interruptible<string | null> {
  const running = state.config?.command.config;
  if (running === undefined || emptyPatterns.length === 0) return null;
  const before = yield* ruleCounts(running);
  const after = yield* ruleCounts(config);
  const isLost = (key: string): boolean => (after.get(key) ?? 0) < (before.get(key) ?? 0);
  for (const monitor of running.monitors) {
    const successors = successorsOf(monitor, running, config);
    const empty = emptyPatterns.filter((each) =>
      successors.some(({ name }) => name === each.monitor),
    );
    if (empty.length === 0) continue;
    const oldPatterns = rulePatternsOf(monitor);
    const newPatterns = successors.flatMap(rulePatternsOf);
    const working = newPatterns.filter(
      (pattern) => !empty.some((each) => each.pattern === pattern),
    );
    for (const group of monitor.ruleGroups ?? []) {
      yield;
      const rule = group.rules.find(({ name }) => isLost(keyOf(group, name)));
      const findsFile = (pattern: string): boolean => matchesPath(pattern, group.file);
      if (rule === undefined || working.some(findsFile)) continue;
      const cause =
        empty.find(({ pattern }) => findsFile(pattern)) ??
        empty.find(({ pattern }) => !oldPatterns.includes(pattern));
      if (cause !== undefined) return lostRulesText(cause, group.file, rule.name);
    }
  }
  return null;
}

/** Returns the monitor of `next` with the same name. If there is none, any new monitor may be the renamed `monitor`. */
function successorsOf(monitor: Monitor, running: Config, next: Config): readonly Monitor[] {
  const same = next.monitors.filter(({ name }) => name === monitor.name);
  if (same.length > 0) return same;
  const known = new Set(running.monitors.map(({ name }) => name));
  return next.monitors.filter(({ name }) => !known.has(name));
}

/** Counts the rules by the names of group and rule, which stay the same when a file moves to another pattern or monitor. */
function* ruleCounts({ monitors }: Config): Interruptible<ReadonlyMap<string, number>> {
  const counts = new Map<string, number>();
  for (const group of monitors.flatMap(({ ruleGroups }) => ruleGroups ?? [])) {
    yield;
    for (const key of group.rules.map(({ name }) => keyOf(group, name)))
      counts.set(key, (counts.get(key) ?? 0) + 1);
  }
  return counts;
}

function keyOf(group: RuleGroup, rule: string): string {
  return JSON.stringify([group.name, rule]);
}

function lostRulesText({ problem }: EmptyPattern, file: string, rule: string): string {
  return problemText({
    ...problem,
    message: `${problem.message}, so rules such as ${JSON.stringify(rule)} of ${file} would be removed, and their alerts would resolve`,
    hint: 'correct the pattern, or restore the files; to remove these rules, remove the pattern too',
  });
}
