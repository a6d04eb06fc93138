/** `delivery_failures`: who is notified when a receiver cannot be reached. */

import { expect, test } from 'vitest';
import { BASE, configOf, problemsOf } from './reading.ts';

test('a section becomes a check and the first route', () => {
  const { checks, route } = configOf(`${BASE}delivery_failures: {receiver: team}\n`);
  expect(checks).toMatchObject([{ name: 'TocsinDeliveryFailing', forMs: 300_000 }]);
  expect(route.routes).toMatchObject([{ receiver: 'team', groupWaitMs: 0, groupBy: ['series'] }]);
});

test.for(['{}', '{severity: warning}'])('%s becomes a check without a route', (section) => {
  const { checks, route } = configOf(`${BASE}delivery_failures: ${section}\n`);
  expect(checks).toMatchObject([{ name: 'TocsinDeliveryFailing' }]);
  expect(route.routes).toEqual([]);
});

test.for([
  ['{receiver: tema}', '5:31: delivery_failures.receiver: there is no receiver "tema"'],
  ['{receiver: team, for: 5m}', '5:37: delivery_failures.for: unknown key'],
] as const)('%s is refused with its place', ([section, problem]) => {
  const [first = ''] = problemsOf(`${BASE}delivery_failures: ${section}\n`);
  expect(first).toContain(problem);
});

test('its alert is not that of another check', () => {
  const check = 'checks: [{name: TocsinDeliveryFailing, series: a, above: 1}]\n';
  expect(problemsOf(`${BASE}${check}delivery_failures: {receiver: team}\n`)).toEqual([
    expect.stringContaining('the name TocsinDeliveryFailing is taken'),
  ]);
});
