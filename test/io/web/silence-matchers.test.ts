/** The matchers that the web interface proposes for the silence of several alerts. */

import { expect, it } from 'vitest';
import { filtersText } from '../../../src/io/web/core/filters.ts';
import { narrowMatchers } from '../../../src/io/web/views/alerts/actions/silence-matchers.ts';

type Labels = Readonly<Record<string, string>>;

const matchersOf = (all: readonly Labels[]) => narrowMatchers(all.map((labels) => ({ labels })));
const many = (length: number, labelsOf: (i: number) => Labels): readonly Labels[] =>
  Array.from({ length }, (_, i) => labelsOf(i));

it('lists the values of every label, also if they are many', () => {
  const matchers = matchersOf(many(47, (i) => ({ alertname: `A${i}`, host: `h${i}` })));
  expect(matchers.map(({ name, value }) => [name, value.split('|').length])).toEqual([
    ['alertname', 47],
    ['host', 47],
  ]);
});

it('keeps a label that some of the alerts lack', () => {
  const matchers = matchersOf([{ job: 'a' }, { alertname: 'Down', job: 'a', pod: 'p' }]);
  expect(filtersText(matchers)).toMatch(/alertname=~"\|Down".*job="a".*pod=~"\|p"/);
});

it('leaves out a list of values that is too long for a matcher', () => {
  const matchers = matchersOf(many(3_000, (i) => ({ alertname: `A${i % 30}`, pod: `pod-${i}` })));
  expect(matchers.map(({ name }) => name)).toEqual(['alertname']);
});

it.each([
  ['names', (i: number) => ({ alertname: `Alert${i}`, severity: 'critical' })],
  ['ids of an intake', (i: number) => ({ alertname: 'z', intake: 'z', intake_id: `id-${i}` })],
])('never leaves out the %s, even if the server will refuse so many', (_, labelsOf) => {
  expect(matchersOf(many(3_000, labelsOf)).some(({ value }) => value.includes('2999'))).toBe(true);
});
