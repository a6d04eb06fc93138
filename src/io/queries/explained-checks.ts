/** What an explanation says of a name that has no alert: the checks with that name and their instances, or that nothing has it. */

import type { Matcher } from '../../commands/matchers.ts';
import { checksByName, inputsOf, type AnyCheck } from '../../projections/census/checks.ts';
import { heartbeatsOf } from '../../projections/heartbeats/definitions.ts';
import { exclusionOf } from '../../projections/match/exclusions.ts';
import { matchesAll } from '../../projections/match/matching.ts';
import { ruleIndexOf } from '../../projections/prometheus/definitions.ts';
import type { State } from '../../projections/state.ts';
import type { Steps } from '../../projections/store/steps.ts';
import type { ExplanationAnswer } from '../api/notifications.ts';
import { counted } from '../lib/text/counted.ts';
import { nearestName } from '../lib/text/edit-distance.ts';
import { unknownInstancesText, unmatchedText } from '../lib/text/evaluation-text.ts';
import { checkStatuses } from './check-status.ts';
import { instancesOfCheck } from './instances.ts';
import { heartbeatText, ruleText } from './origins.ts';

const CHECKS_MAX = 10;
const INSTANCES_MAX = 10;
const EXCLUSIONS_SHOWN = 10;
/** Names that are compared with an unknown one between two pauses. */
const NAMES_PER_STEP = 64;

export interface ExplainedChecks {
  readonly checks: NonNullable<ExplanationAnswer['checks']>;
  /** One line for each definition with the name, or one that says that there is none. */
  readonly hint: string;
}

/** Without a matcher `alertname="…"`, only checks that exclude the series of the question are named. `now` is a log time. */
export function* explainedChecks(
  state: State,
  matchers: readonly Matcher[],
  now: number,
): Steps<ExplainedChecks> {
  const name = exactValue(matchers, 'alertname');
  if (name === undefined) return { checks: [], hint: yield* excludingChecksText(state, matchers) };
  const named = checksByName(state).get(name)?.slice(0, CHECKS_MAX);
  const others = yield* otherDefinitions(state, name);
  if (named === undefined) {
    return { checks: [], hint: others.join('\n') || (yield* unknownText(state, name)) };
  }
  const statusOf = yield* checkStatuses(state, now);
  const checks: ExplainedChecks['checks'][number][] = [];
  for (const check of named) {
    const status = yield* statusOf(check);
    const query = {
      text: exactValue(matchers, 'series')?.toLowerCase() ?? '',
      offset: 0,
      countMax: INSTANCES_MAX,
      quietWith: matchesAll.bind(null, matchers),
    };
    const { items: instances } = yield* instancesOfCheck(state, check, query, now);
    const { firing, pending, series, unknown, unmatched } = status;
    const watches = `watches ${counted(series, 'series', 'series')}: ${firing} firing, ${pending} pending`;
    const isCut = instances.length === INSTANCES_MAX;
    const shown = isCut
      ? `; only the first ${INSTANCES_MAX} instances without an alert are shown`
      : '';
    const rest = unknown === undefined ? '' : `; ${unknownInstancesText(unknown)}`;
    const text = unmatched === undefined ? watches + rest + shown : unmatchedText(status);
    const excluded = excludedText(check, exactValue(matchers, 'series'));
    checks.push({ name, status, text: `The check ${name} ${text}${excluded}`, instances });
  }
  return { checks, hint: [...checks.map(({ text }) => text), ...others].join('\n') };
}

/** Says that the series of the question is excluded. For a question without a series, it lists the patterns of `exclude`. */
function excludedText(compiled: AnyCheck, series: string | undefined): string {
  const { exclude } = compiled.check;
  if (exclude === undefined) return '';
  if (series === undefined) {
    const more = exclude.length - EXCLUSIONS_SHOWN;
    const shown = exclude.slice(0, EXCLUSIONS_SHOWN).join(', ');
    return `; series that match ${shown}${more > 0 ? ` or ${counted(more, 'other pattern', 'other patterns')}` : ''} are excluded`;
  }
  const pattern = excludingPattern(compiled, series);
  return pattern === undefined
    ? ''
    : `; the series ${series} is excluded by the pattern ${pattern}`;
}

/** One line for each check that excludes the series of the question. */
function* excludingChecksText(state: State, matchers: readonly Matcher[]): Steps<string> {
  const series = exactValue(matchers, 'series');
  if (series === undefined) return '';
  const lines: string[] = [];
  for (const [name, checks] of checksByName(state)) {
    const [pattern] = checks.flatMap((each) => excludingPattern(each, series) ?? []);
    if (pattern !== undefined)
      lines.push(`The check ${name} excludes the series ${series} by the pattern ${pattern}`);
    if (lines.length === CHECKS_MAX) break;
    yield;
  }
  return lines.join('\n');
}

function excludingPattern(check: AnyCheck, series: string): string | undefined {
  return inputsOf(check).flatMap(({ glob }) => exclusionOf(glob, series) ?? [])[0];
}

function exactValue(matchers: readonly Matcher[], label: string): string | undefined {
  return matchers.find(({ name, op }) => name === label && op === '=')?.value;
}

/** The heartbeat and the rules with this name. */
function* otherDefinitions(state: State, name: string): Steps<readonly string[]> {
  const texts = [heartbeatText(state, name) ?? []].flat();
  for (const placed of ruleIndexOf(state).rules.values()) {
    if (placed.rule.name === name && texts.length < CHECKS_MAX) texts.push(ruleText(state, placed));
    yield;
  }
  return texts;
}

function* unknownText(state: State, name: string): Steps<string> {
  const rules = Array.from(ruleIndexOf(state).rules.values(), ({ rule }) => rule.name);
  const known = [...checksByName(state).keys(), ...heartbeatsOf(state).keys(), ...rules];
  const candidates: string[] = [];
  for (let i = 0; i < known.length; i += NAMES_PER_STEP) {
    const near = nearestName(name, known.slice(i, i + NAMES_PER_STEP));
    if (near !== null) candidates.push(near);
    yield;
  }
  const near = nearestName(name, candidates);
  const unknown = `No check, heartbeat or rule is named ${name}, so only a client can push such an alert`;
  return near === null ? unknown : `${unknown}; did you mean ${near}?`;
}
