/**
 * The differences between two configurations as sentences, which name receivers, routes and checks,
 * and not lines of the file.
 */

import type { Condition, Config, Route } from '../../commands/config.ts';
import { labelPairs, labelValue, type Labels } from '../../commands/labels.ts';
import { matcherText } from '../../commands/matchers.ts';
import { durationText } from '../config/durations.ts';
import { counted } from '../template/counted.ts';
import { conditionText } from './fact-events.ts';

/** One sentence for each thing that is new, gone or different. No secrets: settings are only named. */
export function changesBetween(before: Config, after: Config): readonly string[] {
  return [
    ...namedChanges('check', before.checks, after.checks),
    ...namedChanges('monitor', before.monitors, after.monitors),
    ...routeChanges('default route', before.route, after.route),
    ...namedChanges('receiver', before.receivers, after.receivers),
    ...namedChanges('time interval', before.timeIntervals, after.timeIntervals),
    ...countedChanges('inhibition rule', before.inhibitRules, after.inhibitRules),
    ...fieldChanges('global', globalOf(before), globalOf(after)),
  ];
}

function globalOf({ resolveTimeoutMs }: Config): object {
  return { resolveTimeoutMs };
}

interface Named {
  readonly name: string;
}

function namedChanges<Item extends Named>(
  what: string,
  before: readonly Item[],
  after: readonly Item[],
): readonly string[] {
  const old = new Map(before.map((item) => [item.name, item]));
  const changes: string[] = [];
  for (const item of after) {
    const was = old.get(item.name);
    old.delete(item.name);
    if (was === undefined) changes.push(`${what} ${item.name} is new`);
    else changes.push(...fieldChanges(`${what} ${item.name}`, was, item));
  }
  return [...changes, ...Array.from(old.keys(), (name) => `${what} ${name} is gone`)];
}

/** Fields whose values may hold secrets, or too much for a line. */
const ONLY_NAMED = new Set(['integrations', 'settings', 'parts', 'annotations']);

function fieldChanges(what: string, before: object, after: object): readonly string[] {
  const [old, now] = [before, after] as const satisfies readonly object[];
  const values = (each: object): Readonly<Record<string, unknown>> => ({ ...each });
  const [a, b] = [values(old), values(now)];
  return Object.keys(b).flatMap((field) => {
    if (field === 'routes' || textOf(a[field]) === textOf(b[field])) return [];
    if (field === 'labels') return labelChanges(what, a[field] as Labels, b[field] as Labels);
    if (ONLY_NAMED.has(field)) return [`${what}: other ${field}`];
    const [was, is] = [valueText(field, a[field]), valueText(field, b[field])];
    return [`${what}: ${keyOf(field)}${was} → ${is}`];
  });
}

function labelChanges(what: string, before: Labels, after: Labels): readonly string[] {
  const names = new Set(
    Array.from([...labelPairs(before), ...labelPairs(after)], ([name]) => name),
  );
  return [...names].flatMap((name) => {
    const [was, is] = [labelValue(before, name), labelValue(after, name)];
    return was === is ? [] : [`${what}: label ${name} ${was || 'none'} → ${is || 'none'}`];
  });
}

/** As the configuration file calls it. A condition says itself what it is. */
function keyOf(field: string): string {
  if (field === 'condition') return '';
  const key = field.replace(/Ms$/, '').replace(/Intervals$/, 'TimeIntervals');
  return `${key.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)} `;
}

function valueText(field: string, value: unknown): string {
  if (typeof value === 'string') return value;
  if (field.endsWith('Ms') && typeof value === 'number') return durationText(value);
  if (field === 'condition') return wholeText(value as Condition);
  return textOf(value) ?? 'nothing';
}

function wholeText(condition: Condition): string {
  const { high, kind, low, recoverHigh, recoverLow } = condition;
  const until = [
    ...(kind !== 'below' && recoverHigh !== high ? [String(recoverHigh)] : []),
    ...(kind !== 'above' && recoverLow !== low ? [String(recoverLow)] : []),
  ];
  const recovers =
    kind === 'missing' || until.length === 0 ? '' : `, recover ${until.join(' or ')}`;
  return conditionText(condition) + recovers;
}

/** Routes have no names: the place in the tree and the matchers say which is meant. */
function routeChanges(place: string, before: Route, after: Route): readonly string[] {
  const readable = ({ matchers, ...route }: Route): object => ({
    ...route,
    matchers: matchers.map(matcherText).join(' '),
  });
  const changes = [...fieldChanges(place, readable(before), readable(after))];
  const parent = place === 'default route' ? 'route ' : `${place}.`;
  for (let i = 0; i < Math.max(before.routes.length, after.routes.length); i++) {
    const [old, now] = [before.routes[i], after.routes[i]];
    const child = `${parent}${i + 1}`;
    if (old === undefined) changes.push(`${child} is new`);
    else if (now === undefined) changes.push(`${child} is gone`);
    else changes.push(...routeChanges(child, old, now));
  }
  return changes;
}

function countedChanges(
  what: string,
  before: readonly unknown[],
  after: readonly unknown[],
): readonly string[] {
  const texts = (items: readonly unknown[]): readonly string[] =>
    items.map((item) => textOf(item) ?? '');
  const [old, now] = [texts(before), texts(after)];
  const added = now.filter((text) => !old.includes(text)).length;
  const removed = old.filter((text) => !now.includes(text)).length;
  return [
    ...(added === 0 ? [] : [`${counted(added, what)} more`]),
    ...(removed === 0 ? [] : [`${counted(removed, what)} fewer`]),
  ];
}

/** JSON with sorted keys: a configuration out of a snapshot has its keys in another order than one out of the log. */
function textOf(value: unknown): string | undefined {
  return JSON.stringify(value, (_, each: unknown) => {
    if (typeof each !== 'object' || each === null || Array.isArray(each)) return each;
    return Object.fromEntries(Object.entries(each).sort(([a], [b]) => (a < b ? -1 : 1)));
  });
}
