/**
 * The edits that the form makes to a check, and the defaults for a new check.
 *
 * An edit changes only the keys that it concerns, so keys that have no field in the form are preserved.
 */

import type { Extent } from '#base/lib/graph/axes.ts';
import { roundStep, snapToStep, tidy } from '#base/lib/graph/numbers.ts';
import { capitalized } from '#base/lib/text/capitalized.ts';
import { isWarningOrLess } from '../../setup/matchers.ts';
import { isMap, type Definition } from '../words.ts';

export const CONDITIONS = ['above', 'below', 'outside', 'missing'] as const;

type Condition = (typeof CONDITIONS)[number];

export type { Extent };

/** One number of a check's thresholds, as the definition has it. */
export interface Bound {
  /** The level that the threshold belongs to, or null if the check has no levels. */
  readonly level: string | null;
  /** For `outside`, the index in its pair of numbers. Otherwise null. */
  readonly position: number | null;
  readonly side: 'above' | 'below';
  readonly value: unknown;
}

/** Returns a copy of `map` with `key` set to `value`. Undefined removes the key. */
export function withKey(map: Definition, key: string, value: unknown): Definition {
  return withKeys(map, { [key]: value });
}

function withKeys(map: Definition, values: Definition): Definition {
  const entries = Object.entries({ ...map, ...values });
  return Object.fromEntries(entries.filter(([, each]) => each !== undefined));
}

/** Converts a value to the text of an input field. */
export function fieldText(value: unknown): string {
  if (value === undefined || value === null) return '';
  return typeof value === 'string' ? value : JSON.stringify(value);
}

export function conditionOf(check: Definition): Condition | null {
  return CONDITIONS.find((key) => (check[key] ?? null) !== null) ?? null;
}

/** Returns the name and the pattern of each input. A check with a single pattern has one input, whose name is null. */
export function inputsOf({ series }: Definition): readonly (readonly [string | null, string])[] {
  if (!isMap(series)) return [[null, fieldText(series)]];
  return Object.entries(series).map(([name, pattern]) => [name, fieldText(pattern)]);
}

export function boundsOf(check: Definition): readonly Bound[] {
  const side = conditionOf(check);
  if (side === null || side === 'missing') return [];
  const given = check[side];
  const levels = isMap(given) ? Object.entries(given) : [[null, given] as const];
  return levels.flatMap(([level, value]): Bound[] => {
    if (side !== 'outside') return [{ level, position: null, side, value }];
    const pair: readonly unknown[] = Array.isArray(value) ? value : [];
    return [
      { level, position: 0, side: 'below', value: pair[0] },
      { level, position: 1, side: 'above', value: pair[1] },
    ];
  });
}

/** Returns the label of a threshold, such as `Threshold above` or `warning above`. */
export function boundName({ level, side }: Bound): string {
  return level === null ? `Threshold ${side}` : `${level} ${side}`;
}

export function withBound(
  check: Definition,
  { level, position }: Bound,
  value: unknown,
): Definition {
  const key = conditionOf(check) ?? 'above';
  const given = check[key];
  const changed = (old: unknown): unknown => {
    const pair: readonly unknown[] = Array.isArray(old) ? old : [];
    return position === null
      ? value
      : [0, 1].map((i) => (i === position ? value : (pair[i] ?? '')));
  };
  const isLevel = level !== null && isMap(given);
  return withKey(
    check,
    key,
    isLevel ? withKey(given, level, changed(given[level])) : changed(given),
  );
}

/**
 * Replaces the condition of a check, and sets its threshold just beyond the range of the readings. `recover` is
 * removed, because it belonged to the old condition.
 */
export function withCondition(check: Definition, to: Condition, extent: Extent | null): Definition {
  const from = conditionOf(check);
  const [low, high] = beyond(extent ?? [10, 90]);
  const value = { above: high, below: low, outside: [low, high], missing: '10m' }[to];
  if (from === null) return withKey(check, to, value);
  const entries = Object.entries(withKey(check, 'recover', undefined));
  return Object.fromEntries(entries.map((entry) => (entry[0] === from ? [to, value] : entry)));
}

function beyond([least, greatest]: Extent): Extent {
  const margin = Math.max(greatest - least, Math.abs(greatest) / 2) / 5 || 1;
  const step = roundStep(margin / 2);
  const low = snapToStep(least - margin, step);
  // A positive series would never fall below a threshold of zero or less, so use half of its minimum instead.
  return [least > 0 && low <= 0 ? tidy(least / 2) : low, snapToStep(greatest + margin, step)];
}

/**
 * Splits a single threshold into two levels. The threshold keeps its severity, so what has paged still pages. A warning
 * gets the level `critical` beyond it. Any other threshold, also one without a severity, gets the level `warning` before it.
 */
export function withLevels(check: Definition): Definition {
  const key = conditionOf(check) ?? 'above';
  const labels = isMap(check['labels']) ? check['labels'] : {};
  const severity = fieldText(check['severity'] ?? labels['severity']) || 'critical';
  const levels = isWarningOrLess(severity)
    ? { [severity]: check[key], critical: movedThreshold(check, 'beyond') }
    : { warning: movedThreshold(check, 'before'), [severity]: check[key] };
  const otherLabels = withKey(labels, 'severity', undefined);
  return withKeys(check, {
    [key]: levels,
    severity: undefined,
    labels: Object.keys(otherLabels).length > 0 ? otherLabels : undefined,
    recover: 'recover' in check ? { [severity]: check['recover'] } : undefined,
  });
}

/** Returns the single threshold of a check, moved by about a fifth. An empty text leaves the choice to the user. */
function movedThreshold(check: Definition, direction: 'before' | 'beyond'): unknown {
  const bounds = boundsOf(check);
  const [low = 0, high] = bounds.map(({ value }) => Number(value));
  // Nothing lies before `above: 0` of a count or `below: 1` of a flag, so any proposed warning would always fire.
  const isAtHealthyValue = high === undefined && low === (bounds[0]?.side === 'above' ? 0 : 1);
  if (direction === 'before' && isAtHealthyValue) return '';
  const moved = bounds.map(({ side, value }) => {
    // The two ends of `outside` must not cross, so they move by a part of the range between them.
    const distance = Math.abs(high === undefined ? Number(value) : high - low) / 5 || 1;
    const isUpward = (side === 'above') === (direction === 'beyond');
    const far = (Number(value) || 0) + (isUpward ? distance : -distance);
    return snapToStep(far, roundStep(distance / 2));
  });
  return high === undefined ? moved[0] : moved;
}

/** Keeps only the highest level of a check, with its threshold and its severity, so what has paged still pages. */
export function withoutLevels(check: Definition): Definition {
  const key = conditionOf(check) ?? 'above';
  const { [key]: levels, recover } = check;
  const rank = ({ side, value }: Bound): number => (side === 'above' ? 1 : -1) * Number(value);
  const highest = boundsOf(check)
    .filter(({ position }) => position !== 0)
    .toSorted((a, b) => rank(b) - rank(a))[0];
  const severity = highest?.level ?? '';
  return withKeys(check, {
    [key]: isMap(levels) ? levels[severity] : levels,
    severity,
    recover: isMap(recover) ? recover[severity] : undefined,
  });
}

const ENDINGS = { above: 'High', below: 'Low', outside: 'OutOfRange', missing: 'Missing' } as const;

/** Suggests a name for a check. For example, `servers.*.load` with `above` gives `ServersLoadHigh`. */
export function suggestedName(check: Definition): string {
  const [path = ''] = (inputsOf(check)[0]?.[1] ?? '').split(';');
  const parts = path
    .replaceAll(/<\w+>/g, '')
    .split('.')
    .filter((part) => part !== '' && !/[*?[{<]/.test(part));
  const words = parts.slice(-3).flatMap((part) => part.match(/[\p{L}\p{N}]+/gu) ?? []);
  if (words.length === 0)
    return path === '' ? '' : `Series${ENDINGS[conditionOf(check) ?? 'above']}`;
  const name = words.map(capitalized).join('');
  return name.slice(0, 80) + ENDINGS[conditionOf(check) ?? 'above'];
}

/** Proposes a summary, such as `{{ $labels.series }} is {{ $value | printf "%.4g" }} (threshold: above 90)`. */
export function suggestedSummary(check: Definition): string {
  const condition = conditionOf(check);
  const captures = inputsOf(check).flatMap(([, pattern]) => pattern.match(/(?<=<)\w+(?=>)/g) ?? []);
  const labels =
    isMap(check['series']) || captures.length > 0 ? [...new Set(captures)] : ['series'];
  const instance = labels.map((name) => `{{ $labels.${name} }}`).join(' ');
  if (condition === 'missing')
    return `${instance} has sent no reading for ${fieldText(check['missing'])}`;
  const bounds = boundsOf(check);
  const isLarge = bounds.some(({ value }) => Math.abs(Number(value)) >= 1_000);
  const value = `{{ $value | ${isLarge ? 'humanize' : 'printf "%.4g"'} }}`;
  // Each level has its own threshold, and all levels share the summary.
  const numbers = bounds.filter(({ level }) => level === null).map((each) => fieldText(each.value));
  const threshold = numbers.length > 0 ? ` (threshold: ${condition} ${numbers.join(' to ')})` : '';
  const expression = fieldText(check[condition === null ? 'when' : 'value']);
  if (expression === '') return `${instance || 'The value'} is ${value}${threshold}`;
  const text = condition === null ? expression : `${expression} is ${value}${threshold}`;
  return instance === '' ? text : `${instance}: ${text}`;
}

export function summaryOf({ annotations }: Definition): string {
  return isMap(annotations) ? fieldText(annotations['summary']) : '';
}

/** Sets the annotation `summary`. An empty text removes it. */
export function withSummary(check: Definition, text: string): Definition {
  const given = check['annotations'];
  const annotations = withKey(isMap(given) ? given : {}, 'summary', text || undefined);
  const isEmpty = Object.keys(annotations).length === 0;
  return withKey(check, 'annotations', isEmpty ? undefined : annotations);
}

/** Returns `after` with a new summary if `before` had the proposed summary, which would otherwise name an old threshold. */
export function withFollowingSummary(before: Definition, after: Definition): Definition {
  const summary = summaryOf(before);
  const isProposed = summary === suggestedSummary(before) && summaryOf(after) === summary;
  return isProposed && summary !== '' ? withSummary(after, suggestedSummary(after)) : after;
}

export function routesOf({ routes }: Definition): readonly unknown[] {
  return Array.isArray(routes) ? routes : [];
}

/**
 * Makes the check also notify a receiver, or also run an escalation policy.
 *
 * If the last route has only the other of these two keys, that route gets the key. So one choice of each kind gives a
 * single route, and the default receiver is not notified as well.
 *
 * Otherwise a new route comes first and has `continue`, so that the
 * existing routes still get the same alerts.
 */
export function withNotified(
  check: Definition,
  key: 'receiver' | 'escalation',
  name: string,
  rootHasPolicy = false,
): Definition {
  const routes = routesOf(check);
  if (routes.length === 0) return withKey(check, 'routes', [{ [key]: name }]);
  const last = routes.at(-1);
  const keys = ['continue', key === 'receiver' ? 'escalation' : 'receiver'];
  const isPlain = (route: unknown): route is Definition =>
    isMap(route) && Object.keys(route).every((each) => keys.includes(each));
  const isReached = routes.slice(0, -1).every((route) => isMap(route) && route['continue']);
  if (isPlain(last) && isReached)
    return withKey(check, 'routes', routes.with(-1, withKey(last, key, name)));
  // Without the empty `escalation`, the new route would inherit the root's policy, and would page everybody twice.
  const route = { [key]: name, ...(key === 'receiver' && rootHasPolicy && { escalation: '' }) };
  return withKey(check, 'routes', [{ ...route, continue: true }, ...routes]);
}

/** Lets the alerts that the last own route takes go on to the routing tree. */
export function withRoutingTree(check: Definition): Definition {
  const routes = routesOf(check);
  const last = routes.at(-1);
  if (!isMap(last)) return check;
  return withKey(check, 'routes', routes.with(-1, withKey(last, 'continue', true)));
}

export function withoutRoute(check: Definition, position: number): Definition {
  const all = routesOf(check);
  const removed = all[position];
  const rest = all.toSpliced(position, 1);
  const last = rest.at(-1);
  // If the removed route was the last and kept alerts from reaching the routing tree, the new last route must do the
  // same.
  const isEnd = position === rest.length && isMap(removed) && removed['continue'] !== true;
  const routes = isEnd && isMap(last) ? rest.with(-1, withKey(last, 'continue', undefined)) : rest;
  return withKey(check, 'routes', routes.length === 0 ? undefined : routes);
}
