/** A what-if that leaves out quiet series gives the same answer as a what-if that folds all series. */

import { expect, onTestFinished, test } from 'vitest';
import type { ApplyConfig } from '../../../src/commands/config/config.ts';
import { SeededRandom } from '../../../src/io/base/lib/seeded-random.ts';
import { tuneCommand } from '../../../src/io/cli/what-if/tune.ts';
import { whatIfCommand } from '../../../src/io/cli/what-if/what-if-command.ts';
import { parseSettings } from '../../../src/io/cli/what-if/what-if-edits.ts';
import { whatIfOver, whatIfsOver } from '../../../src/io/cli/what-if/what-if-run.ts';
import { openRecording } from '../../../src/io/replay/recording/recording.ts';
import type { RequestedChange } from '../../../src/io/replay/what-if/changes.ts';
import { QuietSeriesFinder } from '../../../src/io/replay/what-if/quiet-series/quiet-series.ts';
import { DEFAULT_STATE_LIMITS } from '../../../src/projections/fold/state/state-limits.ts';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { define, put } from '../../support/scenario-definitions.ts';
import { Scenario, type Point } from '../../support/scenario.ts';
import { SEED } from '../../support/seed.ts';
import { thorough } from '../../support/thorough.ts';
import { ask, configOf, scenarioWith, recorded } from './incident.ts';

const METRICS = ['m0', 'm1', 'm2', 'counter'];
const HOSTS = ['a', 'b', 'c', 'd'];
const ROUNDS = 45;

function pick<Item>(random: SeededRandom, ...items: readonly Item[]): Item {
  return items[Math.floor(random.next() * items.length)] as Item;
}

function randomCheck(random: SeededRandom, position: number): string {
  const metric = (random.next() < 0.85 ? METRICS[position] : undefined) ?? pick(random, 'm0', 'm1');
  const name =
    metric === 'counter'
      ? 'rate'
      : pick(random, 'avg', 'avg', 'min', 'max', 'median', 'sum', 'delta');
  const window = pick(random, '30s', '1m', '5m');
  const [single, named] = [`series: '*.${metric}'`, `series: {x: '<host>.${metric}'}`];
  const value = pick(
    random,
    single,
    `${single}, value: '${name}(series, ${window})'`,
    `${single}, value: '${name}(series, ${window})'`,
    `${named}, value: '${name}(x, ${window})'`,
    pick(random, `${named}, value: x`, `series: {x: '*.${metric}'}, value: avg(x)`),
  );
  const threshold = pick(
    random,
    'above: 60',
    'above: 90',
    'above: 90, recover: 25',
    'above: 150',
    'below: 5',
  );
  const wait = pick(random, '0s', '10s', '25s', '2 of 3');
  const rare = pick(
    random,
    'no_data: fire',
    'no_data: resolve',
    'stale_after: 30s',
    'keep_firing_for: 20s',
  );
  const keys = `${value}, ${threshold}, for: ${wait}${random.next() < 0.25 ? `, ${rare}` : ''}`;
  return `{name: C${position}, ${random.next() < 0.05 ? `${single}, missing: 30s` : keys}}`;
}

function fileOf(checks: readonly string[], maxAlerts = 100, groupBy = 'alertname'): ApplyConfig {
  const source = `
route: {receiver: team, group_by: [${groupBy}], group_wait: 5s, group_interval: 20s, repeat_interval: 2m}
receivers: [{name: team, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}]
inhibit_rules: [{source_matchers: ['alertname="C0"'], target_matchers: ['alertname="C1"']}]
checks: [${checks.join(', ')}]`;
  const limits = { ...DEFAULT_STATE_LIMITS, maxAlerts };
  return {
    kind: 'config',
    origin: 'tocsin.yml',
    source,
    externalUrl: null,
    config: configOf(source),
    limits,
  };
}

interface Case {
  readonly folder: string;
  readonly start: number;
  readonly wanted: readonly RequestedChange[];
}

/** Records series that break out, pause, begin late or are forgotten, with edits and restarts. Adds a change to try. */
async function randomCase(random: SeededRandom): Promise<Case> {
  const checks = METRICS.map((_, i) => randomCheck(random, i));
  const [maxAlerts, groupBy] = [pick(random, 2, 4, 100), pick(random, '', 'alertname', 'series')];
  const editedFile = (): ApplyConfig => {
    const edited = checks.map((each, i) => (random.next() < 0.3 ? randomCheck(random, i) : each));
    return fileOf(edited, maxAlerts, groupBy);
  };
  const scenario = new Scenario({ config: null }).append(fileOf(checks, maxAlerts, groupBy));
  const spell = (chance: number): ((round: number) => boolean) => {
    const from = random.next() < chance ? random.next() * ROUNDS - 5 : Infinity;
    const to = from + 15 * random.next();
    return (round) => round >= from && round < to;
  };
  const series = HOSTS.flatMap((host) => METRICS.map((metric) => `${host}.${metric}`)).map(
    (name) => {
      return {
        name,
        isOdd: spell(0.5),
        isSilent: spell(0.3),
        odd: pick(random, 0, 70, 120, 400),
        total: 0,
      };
    },
  );
  let snapshot = { index: 0, at: 0 };
  for (let round = 0; round < ROUNDS; round++) {
    scenario.until(scenario.now + 10_000 + pick(random, 0, 0, 1, -1, 300));
    const points = series.flatMap((each): Point[] => {
      const level = (each.isOdd(round) ? each.odd : 25) + 4 * random.next();
      each.total = 10 * level + (random.next() < 0.01 ? 0 : each.total);
      const time = scenario.now - (random.next() < 0.01 ? 25_000 : pick(random, 0, 1_000));
      return each.isSilent(round)
        ? []
        : [[each.name, each.name.endsWith('counter') ? each.total : level, time]];
    });
    scenario.points(points);
    if (round === 15) snapshot = { index: scenario.log.length, at: scenario.now };
    if (random.next() < 0.02) scenario.append(editedFile());
    if (random.next() < 0.02) scenario.forgets(pick(random, ...series).name);
    if (random.next() < 0.01) scenario.dies().wait('40s').leads('node-2');
    if (random.next() < 0.01) {
      const { checks: plain, expressionChecks = [] } = fileOf([
        randomCheck(random, METRICS.length),
      ]).config;
      scenario.append(define(...[...plain, ...expressionChecks].map((each) => put(each))));
    }
  }
  const from = pick(random, null, null, snapshot.at + 60_000);
  const settings = parseSettings([pick(random, 'checks.C0.for=40s', 'route.group_wait=10s')]);
  if (!settings.ok) throw new Error(settings.message);
  const file = { kind: 'config', command: editedFile(), from, text: 'b.yml' } as const;
  return {
    folder: await recorded(scenario.wait('1m'), [snapshot.index, scenario.log.length]),
    start: pick(random, -Infinity, snapshot.at + 1),
    wanted: random.next() < 0.7 ? [file] : settings.value.map((each) => each.wanted),
  };
}

async function answerOf({ folder, start, wanted }: Case, leavesOut: boolean) {
  const opened = await openRecording(folder);
  if (!opened.ok) throw new Error(opened.message);
  const transitionsOfB: string[] = [];
  const { differences, run } = await whatIfOver(opened.recording, {
    wanted,
    start,
    end: Infinity,
    warmUpMs: 0,
    toleranceMs: 0,
    finder: leavesOut ? new QuietSeriesFinder(opened.recording, 0) : undefined,
    onTransitions: (at, all) =>
      transitionsOfB.push(...all.map((each) => JSON.stringify([at, each]))),
    onProgress: () => undefined,
  });
  await opened.recording.close();
  const { deferred, fault, firstDifference, kept, messages, seriesLeftOut } = run;
  const mismatches = run.replay.proof.differences;
  return {
    seriesLeftOut,
    answer: {
      transitionsOfB,
      differences,
      deferred,
      fault,
      firstDifference,
      kept,
      messages,
      mismatches,
    },
  };
}

test(
  'random histories give the same transitions and notifications with and without their quiet series',
  { timeout: 600_000 },
  async () => {
    freezeStates(false);
    onTestFinished(() => freezeStates(true));
    const seen = { leftOut: 0, differences: 0, deferred: 0, inhibited: 0 };
    for (let seed = SEED; seed < SEED + thorough(100, 8); seed++) {
      // The short form ends as soon as each kind of case has occurred.
      if (thorough(false, !Object.values(seen).includes(0))) break;
      const given = await randomCase(new SeededRandom(seed));

      const [full, partial] = [await answerOf(given, false), await answerOf(given, true)];

      expect(partial.answer, `seed ${seed}`).toEqual(full.answer);
      if (partial.seriesLeftOut === 0) continue;
      seen.leftOut += partial.seriesLeftOut;
      seen.differences += full.answer.differences.differences.length;
      seen.deferred += full.answer.transitionsOfB.filter((each) => /deferred/i.test(each)).length;
      seen.inhibited += full.answer.transitionsOfB.filter((each) => /inhibit/i.test(each)).length;
    }
    expect(Object.entries(seen).filter(([, count]) => count === 0)).toEqual([]);
  },
);

test('what-ifs that share the fold of the record give the same answers as each alone, whatever their warm-ups', async () => {
  freezeStates(false);
  onTestFinished(() => freezeStates(true));
  const seen = { lateStarts: 0, otherQuietSeries: 0 };
  for (let seed = SEED; seed < SEED + thorough(60, 12); seed++) {
    if (thorough(false, !Object.values(seen).includes(0))) break;
    const { folder, start, wanted } = await randomCase(new SeededRandom(seed));
    const opened = await openRecording(folder);
    if (!opened.ok) throw new Error(opened.message);
    const { recording } = opened;
    const finder = new QuietSeriesFinder(recording, 0);
    // The warm-up without a change is two minutes, so that side starts at the snapshot, and a changed check earlier.
    const range = { start: start + 130_000, end: Infinity };
    const options = { ...range, toleranceMs: 0, finder, onProgress: () => undefined };
    const variants = () =>
      [[], wanted].map((changes) => {
        const transitions = [];
        const onTransitions = (at, all) => transitions.push([at, all]);
        return { wanted: changes, transitions, onTransitions };
      });
    const [alone, together] = [variants(), variants()];
    const [ofAlone, ofTogether] = [[], []];
    const answer = ({ differences, run }) => [differences, run.messages, run.deferred, run.fault];

    for (const each of alone) ofAlone.push(await whatIfOver(recording, { ...options, ...each }));
    for await (const each of whatIfsOver(recording, options, together)) ofTogether.push(each);

    await recording.close();
    expect(ofTogether.map(answer), `seed ${seed}`).toEqual(ofAlone.map(answer));
    for (const i of [0, 1]) expect(together[i].transitions).toEqual(alone[i].transitions);
    const [first, second] = ofTogether.map(({ run }) => run);
    expect(first.replay).toBe(second.replay);
    if (ofAlone[0].run.replay.beganAt > first.replay.beganAt) seen.lateStarts++;
    if (first.seriesLeftOut !== second.seriesLeftOut) seen.otherQuietSeries++;
  }
  expect(Object.entries(seen).filter(([, count]) => count === 0)).toEqual([]);
}, 600_000);

test('over a million readings, the commands say what they left out, unless a flag asks for the proof', async () => {
  const scenario = scenarioWith().readings({ 'servers.a.cpu': 20, 'servers.b.cpu': 95 });
  const [ids, values] = [new Int32Array(50_000), new Float64Array(50_000)];
  for (let i = 0; i < 20; i++)
    scenario.wait('5s').append({ kind: 'observe', source: 'carbon', names: [], ids, values });
  const folder = await recorded(scenario, [scenario.log.length]);
  const whatIf = async (...flags: readonly string[]) => {
    const { code, talk, text } = await ask(
      whatIfCommand,
      folder,
      '--set',
      'checks.HighCpu.for=20s',
      '-o',
      'json',
      ...flags,
    );
    const { pages, proof } = JSON.parse(text) as { pages: readonly object[]; proof: object };
    return { code, pages, proof, talk };
  };
  const tune = (...flags: readonly string[]) =>
    ask(tuneCommand, folder, '--check', 'HighCpu', '--for', '20s', ...flags);

  const [quick, full, guard] = [
    await whatIf(),
    await whatIf('--all-series'),
    await whatIf('--fail-if-lost'),
  ];
  const [quickTune, fullTune] = [await tune(), await tune('--all-series')];

  expect(quick).toMatchObject({ code: 1, pages: full.pages });
  expect(quick.proof).toMatchObject({ seriesLeftOut: 1, rootB: null, nullRoots: { compared: 0 } });
  for (const { talk } of [quick, quickTune])
    expect(talk).toMatch(/left out 1 series .* not proved/);
  for (const { talk } of [full, guard])
    expect(talk).toContain('B matches 1 of 1 recorded snapshot');
  expect(fullTune).toEqual({ ...quickTune, talk: '' });
});
