/** `exclude` of a check: how it is read, what the fold does with it, and what the tools say of it. */

import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { exportTo } from '../../../src/io/cli/history/export.ts';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import { tuneCommand } from '../../../src/io/cli/what-if/tune.ts';
import { readDefinition } from '../../../src/io/config/definitions/read.ts';
import { readConfig } from '../../../src/io/config/read.ts';
import { checkStatuses } from '../../../src/io/service/queries/checks/check-status.ts';
import {
  checksNamed,
  type AnyCheck,
} from '../../../src/projections/fold/sources/conditions/check-census.ts';
import { configOf as appliedIn } from '../../../src/projections/fold/state/match/routing.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { Captured, temporaryFolder } from '../../io/cli/recording.ts';
import { BASE, configOf, problemsOf, warningsOf } from '../../io/config/reading.ts';
import { ask, recorded } from '../../io/replay/incident.ts';
import { longIt } from '../../support/long.ts';
import { define } from '../../support/scenario-definitions.ts';
import { Scenario } from '../../support/scenario.ts';

const fileWith = (keys: string): string => `${BASE}checks: [{name: C, ${keys}}]`;

function commandOf(source: string) {
  const read = readConfig(source, { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  return { kind: 'config', ...read.command } as const;
}

/** The two ways to give a scenario the check `C`. */
const WAYS = {
  file: (scenario: Scenario, keys: string): Scenario => scenario.append(commandOf(fileWith(keys))),
  API: (scenario: Scenario, keys: string): Scenario => {
    if (scenario.state.config === null) scenario.append(commandOf(BASE));
    const context = { applied: appliedIn(scenario.state).command, classicNames: false };
    const read = readDefinition('checks', 'C', JSON.stringify(parse(`{${keys}}`)), context);
    if (!read.ok) throw new Error(read.message);
    const { definition } = read;
    return scenario.append(define({ kind: 'checks', name: 'C', expected: null, definition }));
  },
};

const HIGH = {
  'srv.alpha.used': 95,
  'srv.alpha.size': 100,
  'srv.beta.used': 95,
  'srv.beta.size': 100,
};

function feed(scenario: Scenario, steps: number, values: Record<string, number> = HIGH): Scenario {
  for (let step = 0; step < steps; step++) scenario.readings(values).wait('10s');
  return scenario;
}

function firingHosts(scenario: Scenario): readonly string[] {
  return scenario
    .firing()
    .flatMap(({ labels }) => /alpha|beta/.exec(JSON.stringify(labels)) ?? [])
    .sort();
}

function statusOf({ now, state }: Scenario) {
  return runToCompletion(
    runToCompletion(checkStatuses(state, now))(checksNamed(state, 'C')[0] as AnyCheck),
  );
}

const PLAIN = "series: 'srv.*.used', above: 90";
const NAMED = "series: {used: 'srv.<host>.used', size: 'srv.<host>.size'}";
const KINDS = [
  `${PLAIN}, for: 20s`,
  `${PLAIN}, for: 3 of 4`,
  `${PLAIN}, value: 'avg(series, 30s)', for: 20s, keep_firing_for: 1h`,
  `${NAMED}, value: used / size, above: 0.9, for: 20s`,
  "series: 'srv.*.used', missing: 5s",
];

describe.each(Object.entries(WAYS))('exclude in the %s', (_, apply) => {
  const scenarioWith = (keys: string): Scenario => apply(new Scenario({ config: null }), keys);

  it.each(KINDS)('leaves a series out until the pattern is removed: %s', (keys) => {
    const scenario = feed(scenarioWith(`${keys}, exclude: ['srv.alpha.*']`), 6);
    expect(firingHosts(scenario)).toEqual(['beta']);
    expect(firingHosts(feed(scenario.restarts(), 1))).toEqual(['beta']);
    expect(firingHosts(feed(apply(scenario, keys), 6))).toEqual(['alpha', 'beta']);
  });

  it.each(KINDS)('ends the alert of a firing series as a narrowed check: %s', (keys) => {
    const scenario = apply(feed(scenarioWith(keys), 6), `${keys}, exclude: ['srv.alpha.*']`);
    expect(firingHosts(scenario)).toEqual(['beta']);
    expect(scenario.timeline('resolved').at(-1)).toMatch(/alpha.*check changed/);
    expect(firingHosts(feed(scenario, 6))).toEqual(['beta']);
  });

  it.each(KINDS)('changes nothing if it matches nothing: %s', (keys) => {
    const historyWith = (edit: (scenario: Scenario) => Scenario) => {
      const scenario = scenarioWith(keys);
      const statuses = [1, 1, 5].map((steps) => {
        feed(scenario, steps, { ...HIGH, 'srv.calm.used': 1, 'srv.calm.size': 100 });
        return statusOf(edit(scenario));
      });
      return [statuses, scenario.wait('10m').notified(), scenario.timeline('firing', 'resolved')];
    };
    const unused: string[] = [];
    const excludeMore = (scenario: Scenario): Scenario => {
      unused.push(`srv.none${unused.length}.used`);
      return apply(scenario, `${keys}, exclude: [${unused.join(', ')}]`);
    };
    expect(historyWith(excludeMore)).toEqual(historyWith((scenario) => apply(scenario, keys)));
  });

  it('shows a series that comes back as not evaluated', () => {
    const scenario = apply(feed(scenarioWith(`${PLAIN}, exclude: [srv.alpha.used]`), 1), PLAIN);
    expect(statusOf(scenario).unknown).toMatchObject({
      instance: 'srv.alpha.used',
      cause: 'not-evaluated',
    });
  });

  it('ends an alert that loses one input, unless the other inputs decide', () => {
    const firingAfter = (when: string): readonly string[] => {
      const keys = `${NAMED}, when: '${when}'`;
      const scenario = apply(feed(scenarioWith(keys), 3), `${keys}, exclude: [srv.alpha.used]`);
      return firingHosts(feed(scenario, 3));
    };
    expect(firingAfter('used / size > 0.9')).toEqual(['beta']);
    expect(firingAfter('used > 90 || size > 90')).toEqual(['alpha', 'beta']);
  });

  it('takes a series out of a function over series', () => {
    // In the first `stale_after` of an instance, a sum over series is incomplete and ends no alert.
    const keys = "series: {used: 'srv.*.used'}, value: sum(used), above: 100, stale_after: 20s";
    const scenario = feed(scenarioWith(keys), 3);
    expect(scenario.firing()).toHaveLength(1);
    expect(feed(apply(scenario, `${keys}, exclude: [srv.alpha.used]`), 3).firing()).toEqual([]);
  });

  it('matches tags', () => {
    const scenario = scenarioWith("series: 'cpu;host=*', exclude: ['cpu;env=test'], above: 1");
    scenario.readings({ 'cpu;env=test;host=alpha': 2, 'cpu;host=beta': 2 });
    expect(firingHosts(scenario)).toEqual(['beta']);
  });

  it('does not miss a series that it names and excludes', () => {
    const scenario = scenarioWith("series: srv.alpha.used, exclude: ['srv.*.*'], missing: 5s").wait(
      '1m',
    );
    expect(scenario.firing()).toEqual([]);
    expect(statusOf(feed(scenario, 1)).unmatched).toMatchObject([
      { isExcluded: true, nearest: [] },
    ]);
  });
});

describe('the reader', () => {
  it('gives lists that mean the same one model', () => {
    const modelOf = (exclude: string) =>
      configOf(fileWith(`${NAMED}, when: used > size${exclude}`));
    expect(modelOf(', exclude: []')).toEqual(modelOf(''));
    expect(modelOf(", exclude: [b.c.d, 'a.<host>.c', b..c.d]")).toEqual(
      modelOf(", exclude: ['a.*.c', b.c.d]"),
    );
  });

  it.each([
    ['exclude: srv.a.used', /exclude: must be a list/],
    ["exclude: [srv.a.used, 'srv.{a.used']", /exclude\[1\]: .* is not a series pattern/],
    [`exclude: [${'a.b.c,'.repeat(257)}]`, /has 257 patterns; the limit is 256/],
  ])('refuses mistake %#', (keys, expected) => {
    expect(problemsOf(fileWith(`${PLAIN}, ${keys}`))).toEqual([expect.stringMatching(expected)]);
  });

  it.each([
    ["series: 'srv.*.used', exclude: ['srv.test*']", /have 3 parts, and this pattern has 2/],
    ["series: '*.cpu;dc=eu', exclude: [test.cpu]", /write 'test.cpu;dc=\*'/],
    ["series: '*.cpu', exclude: ['*.cpu;dc=eu']", /the series of the check have none/],
  ])('warns of a pattern that can exclude nothing: %s', (keys, expected) => {
    expect(warningsOf(fileWith(`${keys}, above: 1`))).toEqual([expect.stringMatching(expected)]);
  });
});

describe('the tools that read the record', () => {
  const keys = `${PLAIN}, exclude: ['srv.al*.used']`;
  const scenario = feed(
    WAYS.file(
      feed(WAYS.file(new Scenario({ config: null }), keys), 6),
      `${keys.replace("']", "', srv.gamma.used]")}`,
    ),
    1,
  );

  it('explain that a series is excluded', async () => {
    const folder = await recorded(scenario);
    const explained = async (...question: readonly string[]) => {
      const { talk, text } = await ask(explainCommand, folder, ...question);
      return text + talk;
    };
    expect(await explained('{alertname="C",series="srv.alpha.used"}')).toContain(
      'the series srv.alpha.used is excluded by the pattern srv.al*.used',
    );
    expect(await explained('series=srv.alpha.used')).toContain(
      'The check C excludes the series srv.alpha.used',
    );
  });

  longIt('name a change of exclude, and keep exclude while they tune', async () => {
    const folder = await recorded(scenario);
    const { text } = await ask(replayCommand, folder, '-o', 'jsonl');
    expect(text).toContain('check C: exclude srv.al*.used → srv.al*.used, srv.gamma.used');
    const { lines } = await ask(tuneCommand, folder, '--check', 'C', '--for', '2 of 3');
    expect(lines.slice(1).map((line) => line.split(' | ', 2).join(' | '))).toEqual([
      '0s | 1',
      '2 of 3 | 1',
    ]);
  });

  it('redact its patterns, which exclude the same series', async () => {
    const out = path.join(await temporaryFolder(), 'incident');
    const args = {
      directory: await recorded(scenario),
      range: { from: null, to: null },
      out,
      keptLabels: [],
    };
    expect(await exportTo(args, { stdout: new Captured(), stderr: new Captured() })).toBe(0);
    const { text } = await ask(replayCommand, out, '-o', 'jsonl');
    expect(text.match(/"what":"firing"/g)).toHaveLength(1);
    expect(text).toContain(': exclude ');
    expect(text).not.toMatch(/srv|alpha|al\*|gamma/);
  });
});
