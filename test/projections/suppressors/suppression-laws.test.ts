/**
 * The indexes behind suppression, for random matchers and histories: they find the same as a scan
 * of each silence, each rule and each alert.
 */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { labelsFrom, labelValue, type Labels } from '../../../src/commands/labels.ts';
import type { Matcher } from '../../../src/commands/matchers.ts';
import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import { Suppressions } from '../../../src/projections/decisions/suppressors/suppressions.ts';
import { silenceStatus } from '../../../src/projections/fold/alerting/muting/silences.ts';
import {
  IndexPart,
  MatcherIndex,
} from '../../../src/projections/fold/state/match/matcher-index.ts';
import { matchesAll } from '../../../src/projections/fold/state/match/matching.ts';
import type { State } from '../../../src/projections/fold/state/state.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { entries } from '../../../src/projections/fold/state/store/table.ts';
import { config, inhibit } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import { thorough } from '../../support/thorough.ts';

const NAMES = ['a', 'b', 'c'];
/** The last value is so long that it is matched interruptibly. */
const VALUES = ['', 'x', 'y', 'xy', 'x.y', 'X', 'x\ny', 'y'.repeat(4_096)];
const EXPRESSIONS = String.raw`
  |x|x,y|^(x,y)$|(?:x,xy)|^x,y$|x,|(x),y|x\.y|x.y|(?i)x|.*|.+|x.*|.*y|[xy]+|x?y|(x,y)+|(?s).*|\w|x$,y^|[^x]|\Qx.y|x\b.*|x*?|x,x.`
  .trim()
  .split('|')
  .map((text) => text.replaceAll(',', '|'));

const matcher: fc.Arbitrary<Matcher> = fc
  .record({
    name: fc.constantFrom(...NAMES),
    op: fc.constantFrom('=', '!=', '=~', '!~'),
    place: fc.nat(),
  })
  .map(({ name, op, place }) => {
    const values = op.endsWith('~') ? EXPRESSIONS : VALUES;
    return { name, op, value: values[place % values.length] ?? '' };
  });

const labels: fc.Arbitrary<Labels> = fc
  .tuple(...NAMES.map((name) => fc.constantFrom(...VALUES).map((value) => [name, value] as const)))
  .map(labelsFrom);

describe('an index of matchers', () => {
  it('finds the lists that match, in their order, whatever parts they came in', async () => {
    const lists = fc.array(fc.array(matcher, { maxLength: 3 }), { maxLength: 150, size: 'medium' });
    await fc.assert(
      fc.property(
        lists,
        fc.array(labels, { minLength: 5, maxLength: 5 }),
        fc.nat(),
        fc.array(matcher, { maxLength: 1 }),
        (own, sets, cut, shared) => {
          const all = own.map((matchers) => [...shared, ...matchers]);
          const numbered = all.map((matchers, i) => [i, matchers] as const);
          const at = cut % (all.length + 1);
          const parts = [numbered.slice(0, at), numbered.slice(at)].map(
            (part) => new IndexPart(part),
          );
          const index = runToCompletion(MatcherIndex.of(parts, (i) => i % 7 !== 0));
          for (const set of sets) {
            const plain = numbered.filter(([i, list]) => i % 7 !== 0 && matchesAll(list, set));
            expect(index.matching(set)).toEqual(plain.map(([i]) => i));
            Array.from(index.lookInto(set));
            expect(index.matching(set)).toEqual(plain.map(([i]) => i));
          }
        },
      ),
      { numRuns: thorough(150, 50) },
    );
  });
});

const RULES = [
  inhibit('a=x', 'a=y', 'b'),
  inhibit('a=~"x|y"', 'a=~"x|y|xy"'),
  inhibit('b=x', 'c=~".+"', 'a', 'b'),
  inhibit('a!=x', 'b=y', 'c'),
];

/** One scan of every silence and every alert. */
function plainly(state: State, now: number, set: Labels): readonly string[] {
  const firing = [...entries(state.alerts)].filter(([, alert]) => !alert.resolved);
  const inhibitors = RULES.flatMap((rule) => {
    if (!matchesAll(rule.targetMatchers, set)) return [];
    const isSourceToo = matchesAll(rule.sourceMatchers, set);
    const found = firing.filter(
      ([, alert]) =>
        matchesAll(rule.sourceMatchers, alert.labels) &&
        rule.equal.every((name) => labelValue(alert.labels, name) === labelValue(set, name)) &&
        !(isSourceToo && matchesAll(rule.targetMatchers, alert.labels)),
    );
    return found
      .map(([fingerprint]) => fingerprint)
      .sort()
      .slice(0, 1);
  });
  const silences = [...entries(state.silences)].filter(
    ([, silence]) => silenceStatus(silence, now) === 'active' && matchesAll(silence.matchers, set),
  );
  return [...inhibitors, ...silences.map(([id]) => id)];
}

type Step = (scenario: Scenario, place: number) => void;

const LATE = { until: '23:00:00' };
const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 5,
    arbitrary: labels.map(
      (set): Step =>
        (scenario) =>
          push(scenario, set, LATE),
    ),
  },
  {
    weight: 2,
    arbitrary: labels.map(
      (set): Step =>
        (scenario) =>
          push(scenario, set, { until: scenario.clock() }),
    ),
  },
  {
    weight: 2,
    arbitrary: matcher
      .filter(({ name, op, value }) => !matchesAll([{ name, op, value }], []))
      .map(({ name, op, value }): Step => {
        const text = `${name}${op}${JSON.stringify(value)}`;
        return (scenario, place) => void scenario.silence(`s${place}`, [text], LATE);
      }),
  },
  {
    weight: 1,
    arbitrary: fc.nat(20).map(
      (i): Step =>
        (scenario) =>
          void scenario.unsilence(`s${i}`),
    ),
  },
  { weight: 1, arbitrary: fc.constant((scenario: Scenario) => void scenario.wait('20m')) },
);

function push(scenario: Scenario, set: Labels, times: { readonly until: string }): void {
  const pairs = NAMES.map((name) => [name, labelValue(set, name)] as const);
  scenario.push(
    { alertname: 'A', ...Object.fromEntries(pairs.filter(([, value]) => value !== '')) },
    times,
  );
}

describe('suppressions', () => {
  it('equal the suppressions that a full scan finds, after any history, also for an earlier state', async () => {
    await fc.assert(
      fc.property(fc.array(step, { minLength: 1, maxLength: 40 }), (steps) => {
        const scenario = new Scenario({ config: config({ inhibitRules: RULES }) });
        const seen: { readonly state: State; readonly now: number }[] = [];
        for (const [place, take] of steps.entries()) {
          take(scenario, place);
          seen.push({ state: scenario.state, now: scenario.now });
          // Some are computed at once, and all again when newer states exist.
          if (place % 3 === 0) compare(scenario.state, scenario.now);
        }
        for (const { state, now } of seen) compare(state, now);
      }),
      { numRuns: thorough(100, 40) },
    );
  });
});

function compare(state: State, now: number): void {
  const suppressions = runToCompletion(Suppressions.at({ state, now, localTimeIn }));
  for (const [fingerprint, alert] of entries(state.alerts)) {
    const causes = suppressions.inRoute(fingerprint, alert.labels, 0);
    expect(causes.map(({ subject }) => subject)).toEqual(plainly(state, now, alert.labels));
  }
}
