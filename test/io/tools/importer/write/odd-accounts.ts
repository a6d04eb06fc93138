/** Generates accounts whose names collide, whose texts look like syntax, and whose references and numbers are odd. */

import * as fc from 'fast-check';
import {
  METHODS,
  type Account,
  type Target,
} from '../../../../../src/io/tools/importer/account.ts';
import { intake, MINUTE, PHONE, schedule } from './accounts.ts';

const oneOf = fc.constantFrom;

const text = fc.oneof(
  oneOf('ana', 'Ana', 'ana-schedule', 'ana-next', 'default', 'a b', 'a.b', 'a_b', '李', 'Ана', ''),
  oneOf(
    'no',
    'null',
    '~',
    '007',
    '1e3',
    '+15005550006',
    '12:30',
    '2027-01-04',
    '..',
    '<<',
    '__proto__',
  ),
  oneOf(
    '{{ .X }}',
    '{{',
    '${HOME}',
    '<secret>',
    "it's",
    '"\\',
    '# x',
    'a: [b',
    '\n- x',
    '\ud800',
    '\u0000',
  ),
  oneOf(
    'alertname',
    'severity',
    'intake',
    'key',
    'x'.repeat(300),
    'y'.repeat(1_020),
    'z'.repeat(70_000),
  ),
  fc.string({ unit: 'binary', maxLength: 8 }),
);

const email = fc.oneof(
  oneOf('ana@example.com', 'ANA@example.com', 'ana@example.org', "o'b+c@example.com"),
  text.map((user) => `${user}@example.com`),
  text,
);

const duration = oneOf(0, 0, 1, 999, 1_500, MINUTE, 5 * MINUTE, 90 * MINUTE, -MINUTE, 1e15);

/** The id 9 belongs to no item. */
const reference = oneOf('0', '1', '2', '3', '9');

const few = <T>(item: fc.Arbitrary<T>, maxLength = 3) => fc.array(item, { maxLength });

const withIds = <T extends object>(item: fc.Arbitrary<T>) =>
  few(item, 4).map((items) => items.map((each, i) => ({ ...each, id: String(i) })));

const rule = fc.record(
  {
    method: oneOf(...METHODS),
    address: fc.oneof(oneOf(null, PHONE, '+49 (0)151 12345678'), email),
    afterMs: duration,
    urgency: oneOf('high' as const, 'low' as const),
  },
  { requiredKeys: ['method', 'address', 'afterMs'] },
);

const person = fc.record(
  {
    name: text,
    login: email,
    email: fc.option(email),
    rules: few(rule, 5),
    slackId: fc.oneof(oneOf('U1', 'U2'), text),
  },
  { requiredKeys: ['name', 'login', 'email', 'rules'] },
);

const target: fc.Arbitrary<Target> = fc.oneof(
  fc.record({ kind: fc.constant('person' as const), id: reference, name: text }),
  fc.record(
    {
      kind: fc.constant('schedule' as const),
      id: reference,
      name: text,
      turnedBy: oneOf(1 as const, -1 as const),
    },
    { requiredKeys: ['kind', 'id', 'name'] },
  ),
);

const policy = fc.record({
  name: text,
  firstDelayMs: duration,
  steps: few(fc.record({ targets: few(target), waitMs: fc.option(duration) }), 5),
  rounds: oneOf(null, 1, 3),
  urgency: oneOf('high' as const, 'low' as const),
});

const condition = fc.record({
  label: text,
  operator: oneOf('=' as const, '!=' as const, '=~' as const, '!~' as const),
  value: text,
});

const hours = fc.record({
  zone: oneOf('UTC', 'Asia/Kolkata'),
  windows: few(fc.record({ startMinute: fc.nat(10_079), minutes: fc.nat(10_080) })),
});

const source = {
  name: text,
  routes: few(
    fc.record(
      { conditions: few(condition, 2), hours, policy: fc.option(reference) },
      { requiredKeys: ['conditions', 'policy'] },
    ),
  ),
  severity: text,
  labels: few(fc.tuple(text, text)).map((pairs) => Object.fromEntries(pairs)),
};

const key = fc.oneof(
  oneOf(null, 'k'.repeat(16), 'x'.repeat(40), '${KEY_OF_THE_TOOL}', '1'.repeat(20)),
  text,
);

export const oddAccount: fc.Arbitrary<Account> = fc.record({
  people: withIds(person),
  schedules: withIds(
    fc.tuple(few(reference), text).map(([people, name]) => schedule('', people, name)),
  ),
  policies: withIds(policy),
  intakes: withIds(
    fc
      .record(
        { ...source, key, closeAfterMs: duration },
        { requiredKeys: ['name', 'routes', 'key'] },
      )
      .map((parts) => intake('', parts)),
  ),
  heartbeats: withIds(
    fc.record(
      { ...source, intervalMs: fc.option(duration), summary: text, intake: reference },
      { requiredKeys: ['name', 'routes', 'intervalMs'] },
    ),
  ),
  notes: few(
    fc.record({ level: fc.constant('dropped' as const), text, subject: fc.constant(null) }),
  ),
});

/** Returns the account with every list reversed whose order has no meaning. */
export function reversed(account: Account): Account {
  const source = <T extends Account['intakes' | 'heartbeats'][number]>(each: T): T => ({
    ...each,
    routes: each.routes.map((route) => ({ ...route, conditions: route.conditions.toReversed() })),
    ...(each.labels && { labels: Object.fromEntries(Object.entries(each.labels).toReversed()) }),
  });
  return {
    people: account.people
      .map((each) => ({ ...each, rules: each.rules.toReversed() }))
      .toReversed(),
    schedules: account.schedules.toReversed(),
    policies: account.policies.toReversed().map((each) => ({
      ...each,
      steps: each.steps.map((step) => ({ ...step, targets: step.targets.toReversed() })),
    })),
    intakes: account.intakes.map(source).toReversed(),
    heartbeats: account.heartbeats.map(source).toReversed(),
    notes: account.notes.toReversed(),
  };
}
