/**
 * Explains an alert name for which no alert exists: shows the checks of that name with their instances, or says that
 * nothing has this name.
 */

import { counted } from '#base/lib/text/counted.ts';
import { notesText, unknownInstancesText, unmatchedText } from '#base/lib/text/evaluation-text.ts';
import type { Matcher } from '#commands/matchers.ts';
import { checksByName, inputsOf, type AnyCheck } from '#fold/sources/conditions/check-census.ts';
import { ruleIndexOf } from '#fold/sources/prometheus/definitions.ts';
import { intakesOf } from '#state/config/intakes.ts';
import { exclusionOf } from '#state/match/exclusions.ts';
import { matchesAll } from '#state/match/matching.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { ExplanationAnswer } from '../../api/notifications.ts';
import { checkStatuses } from '../checks/check-status.ts';
import { instancesOfCheck } from '../checks/instances.ts';
import { exactValue, nearestDefinedName } from './defined-names.ts';
import { intakeText, queriedIntakesTexts } from './intakes.ts';
import { heartbeatText, ruleText } from './origins.ts';

const CHECKS_MAX = 10;
const INSTANCES_MAX = 10;
const EXCLUSIONS_SHOWN = 10;

export interface ExplainedChecks {
  readonly checks: NonNullable<ExplanationAnswer['checks']>;
  /** One line for each definition with that name, or a single line saying that there is none. */
  readonly hint: string;
}

/**
 * Describes the checks, heartbeat, intake and Prometheus rules that the matcher `alertname="…"` names. Without that
 * matcher, it describes nothing. A query for the labels of intakes describes these
 * intakes instead. `now` is a log time.
 */
export function* explainedChecks(
  state: State,
  matchers: readonly Matcher[],
  now: number,
): Interruptible<ExplainedChecks> {
  const intakes = intakesOf(state).size === 0 ? [] : yield* queriedIntakesTexts(state, matchers);
  if (intakes.length > 0) return { checks: [], hint: intakes.join('\n') };
  const name = exactValue(matchers, 'alertname');
  if (name === undefined) return { checks: [], hint: '' };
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
    const text =
      unmatched === undefined
        ? watches + rest + notesText(status.notes) + shown
        : unmatchedText(status);
    const excluded = excludedText(check, exactValue(matchers, 'series'));
    checks.push({ name, status, text: `The check ${name} ${text}${excluded}`, instances });
  }
  return { checks, hint: [...checks.map(({ text }) => text), ...others].join('\n') };
}

/**
 * Returns a clause saying that the check excludes the queried series, or an empty string if it does not. If the query
 * names no series, the clause lists the patterns of `exclude`.
 */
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

function excludingPattern(check: AnyCheck, series: string): string | undefined {
  return inputsOf(check).flatMap(({ glob }) => exclusionOf(glob, series) ?? [])[0];
}

/** Describes the heartbeat, the intake and the Prometheus rules that have this name. */
function* otherDefinitions(state: State, name: string): Interruptible<readonly string[]> {
  const texts = [heartbeatText(state, name) ?? [], intakeText(state, name) ?? []].flat();
  for (const placed of ruleIndexOf(state).rules.values()) {
    if (placed.rule.name === name && texts.length < CHECKS_MAX) texts.push(ruleText(state, placed));
    yield;
  }
  return texts;
}

function* unknownText(state: State, name: string): Interruptible<string> {
  const near = yield* nearestDefinedName(state, name);
  const unknown =
    intakesOf(state).size === 0
      ? `No check, heartbeat or rule is named ${name}, so only a client can push such an alert`
      : `No check, heartbeat, intake or rule is named ${name}, so only a client or the sender of an intake can give an alert that name`;
  return near === null ? unknown : `${unknown}; did you mean ${near}?`;
}
