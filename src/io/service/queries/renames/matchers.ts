/**
 * Finds the matchers that must follow the rename of a definition, because a label of alerts has its name. A matcher
 * follows only if the API owns it, and no other known source has alerts that it matches by that name.
 */

import { worded } from '#base/lib/text/form-messages.ts';
import { quoteMeta } from '#base/lib/text/quote-meta.ts';
import type { Config, Route } from '#commands/config/config.ts';
import { definitionKey, type WrittenRoute } from '#commands/config/definitions.ts';
import { INTAKE_LABEL } from '#commands/input/intakes.ts';
import { labelValue, type Labels } from '#commands/labels.ts';
import { matcherText, type Matcher } from '#commands/matchers.ts';
import { titleOf } from '#fold/admin/definitions/references.ts';
import { silenceStatus } from '#fold/alerting/muting/silences.ts';
import { gapLabels } from '#fold/alerting/on-call/schedules/gap-alert.ts';
import { matches } from '#state/match/matching.ts';
import { configOf, ownerOf } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entries } from '#state/store/table.ts';
import type { DefinitionRow } from '#state/tables/definitions.ts';
import {
  allChecks,
  capturesOf,
  levelsOf,
  type AnyCheck,
} from '#views/conditions/check-of-alert.ts';
import type { Findings } from './findings.ts';

/** A source of alerts. `valueOf` returns the value of a label in all its alerts, or undefined if the value varies. */
interface Source {
  readonly title: string;
  readonly valueOf: (label: string) => string | undefined;
}

/** A label that gets another value by the rename. */
export interface LabelChange {
  readonly label: string;
  readonly from: string;
  readonly to: string;
  /** False if the alerts of unknown other sources are likely to keep the old value. */
  readonly canFollow: boolean;
  /** The source whose alerts get the new value. If absent, the alerts of any check may get it. */
  readonly source?: Source;
}

/** The most other sources that are told apart. Beyond that, every matcher for the name counts as shared. */
const NAMESAKES_MAX = 1_000;

function fixedSource(title: string, labels: Labels): Source {
  return { title, valueOf: (label) => labelValue(labels, label) };
}

function checkSource(check: AnyCheck): Source {
  const hasLevels = levelsOf(check).some(({ severity }) => severity !== null);
  const varying = [...capturesOf(check), ...(hasLevels ? ['severity'] : [])];
  return {
    title: titleOf('checks', check.name),
    valueOf: (label) => (varying.includes(label) ? undefined : labelValue(check.labels, label)),
  };
}

function intakeSource(name: string): Source {
  const title = titleOf('intakes', name);
  return { title, valueOf: (label) => (label === INTAKE_LABEL ? name : undefined) };
}

/** Returns the labels in which the own alerts of a definition have its name. */
export function labelsWithName(
  config: Config,
  { kind, name }: DefinitionRow,
  to: string,
): readonly LabelChange[] {
  const named = <Item extends { readonly name: string }>(items: readonly Item[] = []): Item[] =>
    items.filter((each) => each.name === name);
  const change = (label: string, source: Source): LabelChange => {
    return { label, from: name, to, canFollow: true, source };
  };
  if (kind === 'checks')
    return named(allChecks(config)).map((each) => change('alertname', checkSource(each)));
  if (kind === 'heartbeats')
    return named(config.heartbeats).map((each) =>
      change('alertname', fixedSource('', each.labels)),
    );
  if (kind === 'intakes')
    return [INTAKE_LABEL, 'alertname'].map((label) => change(label, intakeSource(name)));
  return kind === 'schedules' ? [change('schedule', fixedSource('', gapLabels(name)))] : [];
}

/** Returns the other sources whose alerts keep the old value of the label. `key` is the key of the renamed definition. */
function* namesakesOf(
  state: State,
  key: string,
  change: LabelChange,
): Interruptible<readonly Source[]> {
  const { config } = configOf(state).command;
  const { from, label } = change;
  const found: Source[] = [];
  for (const check of allChecks(config)) {
    yield;
    if (labelValue(check.labels, label) === from && definitionKey('checks', check.name) !== key)
      found.push(checkSource(check));
  }
  for (const { labels, name } of config.heartbeats ?? []) {
    yield;
    if (labelValue(labels, label) === from && definitionKey('heartbeats', name) !== key)
      found.push(fixedSource(titleOf('heartbeats', name), labels));
  }
  if (label === 'alertname') {
    const isIntake = config.intakes?.some(({ name }) => name === from) === true;
    if (isIntake && definitionKey('intakes', from) !== key) found.push(intakeSource(from));
    for (const { name, rules } of config.monitors.flatMap(({ ruleGroups = [] }) => ruleGroups)) {
      yield;
      if (rules.some((rule) => rule.name === from))
        found.push({ title: `the rule group ${JSON.stringify(name)}`, valueOf: () => undefined });
    }
  }
  // The configuration does not say which labels a client or the sender of an intake gives, but their alerts do.
  for (const [, { labels, origin }] of entries(state.alerts)) {
    yield;
    if (labelValue(labels, label) !== from) continue;
    if (origin !== null && (origin.kind !== 'intake' || ownerOf(origin) === key)) continue;
    const title =
      origin === null ? 'a client such as Prometheus' : titleOf('intakes', origin.check);
    if (found.length >= NAMESAKES_MAX) return [{ title, valueOf: () => undefined }];
    found.push(fixedSource(title, labels));
  }
  return found;
}

/** A list of matchers, and the place where it stands. */
interface Reference {
  readonly title: string;
  readonly matchers: readonly Matcher[];
  /** For a nested route, the matchers of the routes above it. */
  readonly above?: readonly Matcher[];
  /** The definition of the API whose routes have the matchers. Absent if the rename cannot edit them. */
  readonly row?: DefinitionRow;
  /** True for the routes of a check, a heartbeat or an intake, which see only the alerts of that definition. */
  readonly isOwnRoute?: boolean;
}

function* routeReferences(
  routes: readonly (Route | WrittenRoute)[],
  parent: Omit<Reference, 'matchers'>,
): Generator<Reference> {
  for (const route of routes) {
    const { isOfDefinition, matchers, subscription } = route as Partial<Route> & WrittenRoute;
    const title =
      subscription === undefined
        ? parent.title
        : `${titleOf('subscriptions', subscription)} of the configuration file`;
    const own = { ...parent, title, ...(isOfDefinition && { isOwnRoute: true }) };
    yield { ...own, matchers };
    yield* routeReferences(route.routes, { ...own, above: [...(parent.above ?? []), ...matchers] });
  }
}

function* referencesIn(state: State, now: number): Generator<Reference> {
  const { inhibitRules, receivers, route } = configOf(state).command.config;
  yield* routeReferences(route.routes, { title: 'a route of the configuration file' });
  for (const [, row] of entries(state.definitions)) {
    const isOwnRoute = row.kind !== 'subscriptions';
    const title = `${isOwnRoute ? 'a route of ' : ''}${titleOf(row.kind, row.name)}`;
    yield* routeReferences(row.routes, { title, row, isOwnRoute });
  }
  for (const [i, { sourceMatchers, targetMatchers }] of inhibitRules.entries()) {
    const title = `the inhibition rule ${i + 1} of the configuration file`;
    yield* [sourceMatchers, targetMatchers].map((matchers) => ({ title, matchers }));
  }
  for (const { digest, isPerson, name } of receivers) {
    const title = `the digest of ${titleOf(isPerson === true ? 'people' : 'receivers', name)}`;
    yield { title, matchers: digest?.except ?? [] };
  }
  for (const [id, silence] of entries(state.silences)) {
    const isOver = silenceStatus(silence, now) === 'expired';
    yield { title: `the silence ${id}`, matchers: isOver ? [] : silence.matchers };
  }
}

/** Whether a matcher compares the changed label with exactly the old value. */
export function namesOldValue({ name, op, value }: Matcher, { from, label }: LabelChange): boolean {
  return name === label && value === from && !op.endsWith('~');
}

/** Returns the changes that the matchers of each definition of the API must follow. */
export function* followMatchers(
  { now, state }: { readonly now: number; readonly state: State },
  renamed: DefinitionRow,
  changes: readonly LabelChange[],
  { refusals, warnings }: Findings,
): Interruptible<ReadonlyMap<DefinitionRow, ReadonlySet<LabelChange>>> {
  const followed = new Map<DefinitionRow, Set<LabelChange>>();
  for (const change of changes) {
    const { from, label, source, to } = change;
    const key = definitionKey(renamed.kind, renamed.name);
    const namesakes = source === undefined ? [] : yield* namesakesOf(state, key, change);
    const [before, after] = [from, to].map((value) => matcherText({ name: label, op: '=', value }));
    for (const { above = [], isOwnRoute, matchers, row, title } of referencesIn(state, now)) {
      yield;
      if (isOwnRoute === true && source !== undefined && row !== renamed) continue;
      const onLabel = matchers.filter(({ name }) => name === label);
      const didMatch = onLabel.every((each) => matches(each, from));
      if (didMatch === onLabel.every((each) => matches(each, to))) continue;
      const mayMatch = ({ valueOf }: Source): boolean =>
        [...above, ...matchers].every((each) => {
          const value = each.name === label ? undefined : valueOf(each.name);
          return value === undefined || matches(each, value);
        });
      if (source !== undefined && !mayMatch(source)) continue;
      const exact = onLabel.find((each) => namesOldValue(each, change));
      if (exact !== undefined) {
        const namesake = isOwnRoute === true ? undefined : namesakes.find(mayMatch);
        if (row === undefined || namesake !== undefined || !change.canFollow) {
          refusals.add(refusalText(title, exact, to, namesake));
          continue;
        }
        followed.set(row, (followed.get(row) ?? new Set<LabelChange>()).add(change));
        // Clients can push any name, so the state cannot prove that no other source uses the name.
        if (label === 'alertname' && isOwnRoute !== true && renamed.kind !== 'intakes')
          warnings.add(
            `${title} now has the matcher ${matcherText({ ...exact, value: to })} ` +
              `(hint: if another source, such as Prometheus, also sends alerts with ${before}, write ${forBothNames(exact, to)})`,
          );
      }
      const doesMatch = onLabel.every((each) =>
        matches(each, namesOldValue(each, change) ? from : to),
      );
      if (doesMatch === didMatch) continue;
      const [yes, no] = doesMatch ? [after, before] : [before, after];
      const hint = 'if you did not intend this, change its matchers';
      warnings.add(worded(`${title} matches ${yes}, but not ${no}`, hint, { hint: '' }));
    }
  }
  return followed;
}

function refusalText(title: string, matcher: Matcher, to: string, namesake?: Source): string {
  const why =
    namesake === undefined ? '' : `, because it also applies to alerts of ${namesake.title}`;
  return (
    `${title} has the matcher ${matcherText(matcher)}, which cannot follow the rename${why}: ` +
    `first change it to ${forBothNames(matcher, to)}`
  );
}

/** Returns the text of a matcher that treats the value `to` as `matcher` treats its own value. */
function forBothNames({ name, op, value }: Matcher, to: string): string {
  const both = [value, to].map(quoteMeta).join('|');
  return matcherText({ name, op: op === '=' ? '=~' : '!~', value: both });
}
