/** Finds the patterns of checks that must follow the rename of a monitor or a heartbeat, whose name begins its series. */

import { worded } from '#base/lib/text/form-messages.ts';
import type { Config, Monitor } from '#commands/config/config.ts';
import { definitionKey } from '#commands/config/definitions.ts';
import { titleOf } from '#fold/admin/definitions/references.ts';
import { namedPattern, singlePattern } from '#fold/sources/conditions/input-patterns.ts';
import { globMatches, type Glob } from '#state/match/glob.ts';
import { configOf } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { rowsOf } from '#state/store/paged-table.ts';
import { get } from '#state/store/table.ts';
import type { DefinitionRow } from '#state/tables/definitions.ts';
import { allChecks, isPlain } from '#views/conditions/check-of-alert.ts';
import type { Findings } from './findings.ts';
import type { LabelChange } from './matchers.ts';

/** What follows `NAME.` in the series of each type of monitor. The series of a `host` monitor have fixed names. */
const OWN_SERIES: Readonly<Record<Monitor['type'], readonly string[]>> = {
  http: ['up', 'status', 'latency_ms', 'cert_days'],
  tcp: ['up', 'latency_ms', 'cert_days'],
  prometheus: ['up', 'failing_rules'],
  graphite: ['up'],
  host: [],
};

function suffixesOf({ monitors }: Config, { kind, name }: DefinitionRow): readonly string[] {
  if (kind === 'heartbeats') return ['duration_ms'];
  const monitor = kind === 'monitors' ? monitors.find((each) => each.name === name) : undefined;
  return monitor === undefined ? [] : OWN_SERIES[monitor.type];
}

interface FollowedPatterns {
  /** The new text of each pattern that follows, by the name of its check and then by its old text. */
  readonly byCheck: ReadonlyMap<string, ReadonlyMap<string, string>>;
  /** The labels that change in the alerts of checks, because the series get new names. */
  readonly labels: readonly LabelChange[];
}

/** A pattern follows if it names the renamed definition, the API owns its check, and it matches no other known series. */
export function* followPatterns(
  state: State,
  row: DefinitionRow,
  to: string,
  { refusals, warnings }: Findings,
): Interruptible<FollowedPatterns> {
  const { config } = configOf(state).command;
  const from = row.name;
  const own = suffixesOf(config, row).map((each) => ({
    label: 'series',
    from: `${from}.${each}`,
    to: `${to}.${each}`,
    canFollow: true,
  }));
  const byCheck = new Map<string, Map<string, string>>();
  if (own.length === 0) return { byCheck, labels: [] };
  const captures = new Set<string>();
  const others: string[] = [];
  for (const [, name] of rowsOf(state.series)) {
    yield;
    if (name.startsWith(`${from}.`) && !own.some((each) => each.from === name)) others.push(name);
  }
  for (const check of allChecks(config)) {
    const stored = get(state.definitions, definitionKey('checks', check.name))?.text;
    const title = `${titleOf('checks', check.name)}${stored === undefined ? ' of the configuration file' : ''}`;
    const inputs = isPlain(check) ? [check.series] : check.inputs.map(({ pattern }) => pattern);
    const isNamed = !isPlain(check) && check.isNamed;
    for (const [i, text] of [...inputs, ...(check.exclude ?? [])].entries()) {
      yield;
      const parsed = isNamed && i < inputs.length ? namedPattern(text) : singlePattern(text);
      const { glob } = parsed;
      const capture = parsed.captures.find((each) => each.from === 0);
      if (capture !== undefined && own.some((each) => globMatches(glob, each.from))) {
        captures.add(capture.name);
        if (inputs.length > 1)
          warnings.add(
            `${title} joins its inputs by <${capture.name}>, which this rename changes in the pattern ${text} ` +
              '(hint: make sure that the series of the other inputs have the new name too)',
          );
      }
      const changed = own.find(
        (each) => globMatches(glob, each.from) !== globMatches(glob, each.to),
      );
      if (changed === undefined) continue;
      const subject = `the pattern ${text} of ${title}`;
      const followed = globMatches(glob, changed.from) ? withName(text, from, to) : null;
      if (followed === null) {
        const [yes, no] = globMatches(glob, changed.to)
          ? [changed.to, changed.from]
          : [changed.from, changed.to];
        const hint = 'if you did not intend this, change the pattern';
        warnings.add(worded(`${subject} matches ${yes}, but not ${no}`, hint, { hint: '' }));
        continue;
      }
      const other = yield* firstMatch(glob, others);
      // The written form of a pattern can differ from its model, and then cannot be edited here.
      if (other !== undefined || stored?.includes(JSON.stringify(text)) !== true) {
        const why = other === undefined ? '' : `, because it also matches the series ${other}`;
        const fix = `first change its pattern to match both ${changed.from} and ${changed.to}`;
        refusals.add(
          `${title} has the pattern ${text}, which cannot follow the rename${why}: ${fix}`,
        );
        continue;
      }
      byCheck.set(check.name, (byCheck.get(check.name) ?? new Map()).set(text, followed));
      if (/[*?[]/.test(glob.parts.at(-1)?.text ?? ''))
        warnings.add(
          `${subject} is now ${followed} ` +
            `(hint: if other senders have series that begin with "${from}.", add a check for those series)`,
        );
    }
  }
  const captured = [...captures].map((label) => ({ label, from, to, canFollow: false }));
  return { byCheck, labels: [...own, ...captured] };
}

/**
 * Returns the pattern with `to` in place of `from`, if the pattern begins with that name, or with braces that list it.
 * Otherwise returns null.
 */
function withName(pattern: string, from: string, to: string): string | null {
  if (pattern.startsWith(`${from}.`)) return to + pattern.slice(from.length);
  const [, options = '', rest = ''] = /^\{([^{}]*)\}(\..*)$/.exec(pattern) ?? [];
  const names = options.split(',');
  if (!names.includes(from)) return null;
  return `{${names.map((name) => (name === from ? to : name)).join(',')}}${rest}`;
}

function* firstMatch(glob: Glob, names: readonly string[]): Interruptible<string | undefined> {
  for (const name of names) {
    yield;
    if (globMatches(glob, name)) return name;
  }
  return undefined;
}
