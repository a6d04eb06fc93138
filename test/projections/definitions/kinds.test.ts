/** The table of the kinds of definitions agrees with the reader, with `usesOf`, and with what releases have stored. */

import { expect, test } from 'vitest';
import { parse } from 'yaml';
import {
  DEFINITION_KINDS,
  definitionKey,
  isOwnable,
  KINDS,
  kindsNamedAt,
  REFERRED_KINDS,
  type DefinitionKind,
} from '../../../src/commands/config/definitions.ts';
import { comingOf, readDefinition } from '../../../src/io/config/definitions/read.ts';
import { keysOfUse, usesOf } from '../../../src/projections/fold/admin/definitions/references.ts';
import { LATER_LISTS, LIST_NAMES } from '../../../src/projections/fold/state/config/lists.ts';
import { config } from '../../support/scenario-config.ts';

const INTERVALS =
  'mute_time_intervals: [time_intervals-1], active_time_intervals: [time_intervals-2]';
const ROUTE = `receiver: receivers-1, escalation: escalations-1, ${INTERVALS}`;
const ROUTES = `routes: [{${ROUTE}, routes: [{receiver: receivers-2}]}]`;
const HOOK = "webhook_configs: [{url: 'http://127.0.0.1:1/'}]";

/** One item of each kind, with every key that can name a definition. Each name is `KIND-1` or `KIND-2`. */
const ITEMS: Readonly<Record<DefinitionKind, string>> = {
  checks: `series: load, above: 5, ${ROUTES}`,
  heartbeats: `interval: 1h, grace: 5m, ${ROUTES}`,
  monitors: "http: {url: 'http://127.0.0.1:1/'}",
  receivers: `${HOOK}, deliver_within: 5m, fallback: receivers-1`,
  time_intervals: 'time_intervals: []',
  people: `${HOOK}, deliver_within: 5m, fallback: receivers-1`,
  schedules: `backs_up: schedules-1, announce: {receiver: receivers-1}, rotations: [{people: [people-1], start: 2026-01-05T09:00, shift: 1w, ${INTERVALS}}]`,
  escalations: 'steps: [{notify: [schedules-1, people-1, receivers-1]}]',
  subscriptions: `matchers: [team=db], ${ROUTE}`,
  intakes: `key: 0123456789abcdef0123456789abcdef, ${ROUTES}`,
  teams: 'people: [people-1], groups: [sre]',
};

const NAMED = REFERRED_KINDS.flatMap((kind) => [1, 2].map((n) => ({ kind, name: `${kind}-${n}` })));

/** Returns each scalar of `value`, with the keys that lead to it. */
function scalarsOf(value: unknown, keys: readonly string[]): (readonly [string, string])[] {
  if (Array.isArray(value)) return value.flatMap((each) => scalarsOf(each, keys));
  if (!(value instanceof Object)) return [[keys.join('.'), String(value)]];
  return Object.entries(value).flatMap(([key, each]) => scalarsOf(each, [...keys, key]));
}

test.each(DEFINITION_KINDS)('the references of %s are what `usesOf` finds', (kind) => {
  const team = isOwnable(kind) ? 'team: teams-1, ' : '';
  const item: unknown = parse(`{name: own, ${team}${ITEMS[kind]}}`);
  const applied = { origin: 'tocsin.yml', config: config({}) };
  const context = { applied, classicNames: false, coming: comingOf(NAMED) };
  const read = readDefinition(kind, 'own', JSON.stringify(item), context);
  if (!read.ok) throw new Error(read.message);
  const scalars = scalarsOf(item, []);

  const ofTable = scalars.flatMap(([path, name]) =>
    kindsNamedAt(kind, path).map((named) => definitionKey(named, name)),
  );

  expect(new Set(usesOf(read.definition).flatMap(keysOfUse))).toEqual(new Set(ofTable));
  expect(
    scalars.map(([path]) => path),
    'the keys in ITEMS',
  ).toEqual(expect.arrayContaining(Object.keys(KINDS[kind].references ?? {})));
  for (const named of scalars.flatMap(([path]) => kindsNamedAt(kind, path))) {
    expect(REFERRED_KINDS).toContain(named);
    if (named !== kind) expect(KINDS[named].applyOrder).toBeLessThan(KINDS[kind].applyOrder);
  }
});

test('the lists keep the order and the counts that released states have', () => {
  expect(LIST_NAMES.filter((list) => !LATER_LISTS.includes(list))).toEqual([
    'checks',
    'expressionChecks',
    'heartbeats',
    'monitors',
    'receivers',
    'timeIntervals',
  ]);
  expect(LATER_LISTS.slice(0, 4)).toEqual(['schedules', 'escalations', 'subscriptions', 'intakes']);
});
