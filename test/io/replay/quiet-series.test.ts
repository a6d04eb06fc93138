/** A what-if that leaves out quiet series gives the same answer as a what-if that folds all series. */

import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { ApplyConfig } from '../../../src/commands/config/config.ts';
import { SeededRandom } from '../../../src/io/base/lib/seeded-random.ts';
import { bisectCommand } from '../../../src/io/cli/what-if/bisect.ts';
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
import { packBySeries, record, temporaryFolder } from '../cli/recording.ts';
import { ask, configOf, scenarioWith, recorded } from './incident.ts';
import { writeJournal } from './journal/journals.ts';

const METRICS = ['m0', 'm1', 'm2', 'counter'];
const HOSTS = ['a', 'b', 'c'];
/** A history lasts over three hours, because an excerpt begins about half an hour before its breach. */
const ROUNDS = 200;
const ROUND_MS = 60_000;

function pick<Item>(random: SeededRandom, ...items: readonly Item[]): Item {
  return items[Math.floor(random.next() * items.length)] as Item;
}

function randomCheck(random: SeededRandom, position: number): string {
  const metric = (random.next() < 0.85 ? METRICS[position] : undefined) ?? pick(random, 'm0', 'm1');
  const name = metric === 'counter' ? 'rate' : pick(random, 'avg', 'avg', 'min', 'max', 'median');
  const window = pick(random, '2m', '5m', '10m');
  const single = `series: '*.${metric}'`;
  const named = `series: {x: '<host>.${metric}'}`;
  const windowed = `${single}, value: '${name}(series, ${window})'`;
  const threshold = pick(random, 'above: 60', 'above: 90', 'above: 90, recover: 26', 'above: 150');
  const wait = pick(random, '0s', '1m', '150s', '2 of 3');
  const rare = pick(
    random,
    `${single}, missing: 3m`,
    `${single}, below: 5`,
    `${windowed}, ${threshold}, no_data: ${pick(random, 'fire', 'resolve')}`,
    `${windowed}, ${threshold}, ${pick(random, 'stale_after: 3m', 'keep_firing_for: 4m', 'cooldown: 9m')}`,
    `${single}, value: '${pick(random, 'sum', 'delta')}(series, ${window})', ${threshold}`,
    `${named}, value: '${name}(x, ${window})', ${threshold}`,
    `series: {x: '*.${metric}'}, value: avg(x), ${threshold}`,
  );
  const usual = `${metric === 'counter' ? windowed : pick(random, single, windowed)}, ${threshold}`;
  return `{name: C${position}, ${random.next() < 0.2 ? rare : `${usual}, for: ${wait}`}}`;
}

function fileOf(checks: readonly string[], maxAlerts = 100, groupBy = 'alertname'): ApplyConfig {
  const source = `
route: {receiver: team, group_by: [${groupBy}], group_wait: 30s, group_interval: 5m, repeat_interval: 10m}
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

/** Writes the log of a scenario in about 25 segments, most of which are packed by series. */
async function written({ log }: Scenario, snapshotsAt: readonly number[]): Promise<string> {
  const folder = await temporaryFolder();
  const segmentBytesMax = Math.ceil(log.reduce((sum, { length }) => sum + length + 100, 0) / 25);
  const opened = await record(folder, { batches: log, snapshotsAt, segmentBytesMax });
  await packBySeries(opened, (sequence) => sequence % 5 !== 0);
  return folder;
}

/**
 * Records series that break out, hover, pause, lag, begin late or are forgotten, with edits and outages. Adds a change
 * to try.
 */
async function randomCase(random: SeededRandom): Promise<Case> {
  const checks = METRICS.map((_, i) => randomCheck(random, i));
  if (random.next() < 0.4) checks.push(`{name: Silent, series: '*.*', missing: 10m}`);
  const maxAlerts = pick(random, 2, 4, 100);
  const groupBy = pick(random, '', 'alertname', 'series');
  const editedFile = (): ApplyConfig => {
    const edited = checks.map((each, i) => (random.next() < 0.3 ? randomCheck(random, i) : each));
    return fileOf(edited, maxAlerts, groupBy);
  };
  const scenario = new Scenario({ config: null, skipsInvariants: true });
  scenario.append(fileOf(checks, maxAlerts, groupBy));
  // Incidents cluster, so that alerts inhibit and defer each other.
  const worst = random.next() * ROUNDS;
  const rounds = { length: ROUNDS };
  const spell = (chance: number, length = 20): readonly boolean[] => {
    const begins = pick(random, worst, ROUNDS * random.next()) - 10 * random.next();
    const from = random.next() < chance ? begins : Infinity;
    const to = from + length * random.next();
    return Array.from(rounds, (_, round) => round >= from && round < to);
  };
  const hosts = HOSTS.map((host) =>
    METRICS.map((metric) => ({
      name: `${host}.${metric}`,
      isOdd: spell(0.6),
      isSilent: spell(0.2),
      isBehind: spell(0.15, 60),
      hovers: random.next() < 0.3,
      odd: pick(random, 0, 70, 120, 400),
      total: 0,
    })),
  );
  // Other senders drift, so that the step of each point depends on all earlier points.
  const isAligned = random.next() < 0.4;
  let snapshot = { index: 0, at: 0 };
  for (let round = 0; round < ROUNDS; round++) {
    for (const series of hosts) {
      scenario.until(scenario.now + ROUND_MS / HOSTS.length + pick(random, 0, 0, 1, -1, 30));
      const points = series.flatMap((each): Point[] => {
        const isOdd = each.isOdd[round] || (each.hovers && round % 7 === 0);
        const level = (isOdd ? each.odd : 25) + 4 * random.next();
        each.total = 60 * level + (random.next() < 0.003 ? 0 : each.total);
        const lateMs = random.next() < 0.003 ? pick(random, 90_000, 900_000) : 0;
        const jitterMs = pick(random, 0, 1_000);
        const time =
          scenario.now -
          (isAligned ? scenario.now % ROUND_MS : jitterMs) -
          lateMs -
          (each.isBehind[round] ? 700_000 : 0);
        const value = each.name.endsWith('counter') ? each.total : level;
        return each.isSilent[round] || random.next() < 0.01 ? [] : [[each.name, value, time]];
      });
      scenario.points(points);
    }
    if (round === 40) snapshot = { index: scenario.log.length, at: scenario.now };
    if (random.next() < 0.003) scenario.append(editedFile());
    if (random.next() < 0.003) scenario.forgets(pick(random, ...hosts.flat()).name);
    if (random.next() < 0.004)
      scenario
        .dies()
        .wait(pick(random, '1m', '20m'))
        .leads('node-2');
    if (random.next() < 0.002) {
      const { checks: plain, expressionChecks = [] } = fileOf([
        randomCheck(random, METRICS.length + 1),
      ]).config;
      scenario.append(define(...[...plain, ...expressionChecks].map((each) => put(each))));
    }
  }
  const from = pick(random, null, null, snapshot.at + 30 * ROUND_MS);
  const settings = parseSettings([
    pick(random, 'checks.C0.for=4m', 'route.group_wait=100s', 'route.group_interval=7m'),
  ]);
  if (!settings.ok) throw new Error(settings.message);
  const file = { kind: 'config', command: editedFile(), from, text: 'b.yml' } as const;
  const folder = await written(scenario.wait('1m'), [snapshot.index, scenario.log.length]);
  if (random.next() < 0.8) await writeJournal(folder, scenario.log, { clusterId: 'cluster' });
  return {
    folder,
    start: pick(random, -Infinity, snapshot.at + 1),
    wanted: random.next() < 0.6 ? [file] : settings.value.map((each) => each.wanted),
  };
}

/** Records senders that drift, pause and lose points under windows, and lowers the threshold of a window. */
async function driftingCase(random: SeededRandom): Promise<Case> {
  const value = `${pick(random, 'avg', 'max', 'median')}(series, ${pick(random, '1m', '5m')})`;
  const checks = (above: number): readonly string[] => [
    `{name: C0, series: '*.m0', value: '${value}', above: ${above}, for: ${above % 3}m}`,
    `{name: C1, series: 'h0.m0', value: 'avg(series, 2m)', above: 300}`,
    `{name: Silent, series: '*.*', missing: 30m}`,
  ];
  const scenario = new Scenario({ config: null, skipsInvariants: true });
  scenario.append(fileOf(checks(9_000), 100, 'series'));
  const intervalMs = pick(random, 10_000, 30_000, 60_000);
  const senders = Array.from({ length: 8 }, (_, i) => ({
    name: `h${i}.m0`,
    hasTimes: random.next() < 0.7,
    driftMs: pick(random, 0, 13, -20, 170),
    lossRate: pick(random, 0, 0.02, 0.3),
    lagMs: 0,
    silentUntil: 0,
    highFrom: [400 * random.next(), 330 + 60 * random.next()].slice(pick(random, 0, 1, 1)),
  }));
  for (let round = 0; round < 400; round++) {
    const beginsAt = scenario.now;
    for (const each of senders) {
      scenario.until(scenario.now + pick(random, 0, 1, 300, 1_100));
      if (random.next() < 0.003) each.silentUntil = round + 20 * random.next();
      if (random.next() < 0.0005) each.lagMs += pick(random, 30_000, 700_000);
      if (round < each.silentUntil || random.next() < each.lossRate) continue;
      const isHigh = each.highFrom.some((from) => round >= from && round < from + 12);
      const time = beginsAt - 80_000 + round * each.driftMs - each.lagMs;
      scenario.reading(each.name, isHigh ? 450 : 20, each.hasTimes ? time : undefined);
    }
    scenario.until(beginsAt + intervalMs);
    if (random.next() < 0.002) scenario.dies().wait('3m').leads('node-2');
  }
  const folder = await written(scenario, [scenario.log.length]);
  const command = fileOf(checks(pick(random, 99, 100, 101)), 100, 'series');
  const from = pick(random, null, null, scenario.now - 300 * intervalMs);
  const wanted = [{ kind: 'config', command, from, text: 'b.yml' }] as const;
  return { folder, start: -Infinity, wanted };
}

/** The kinds of transitions about breaches that have not fired. A quiet series may have such breaches. */
const UNFIRED = /^(breach|recovered|alertPending|alertCleared)$/;

async function answerOf({ folder, start, wanted }: Case, leavesOut: boolean) {
  const opened = await openRecording(folder);
  if (!opened.ok) throw new Error(opened.message);
  const finder = new QuietSeriesFinder(opened.recording, { readingsMin: 0 });
  let transitionsOfB: string[] = [];
  const { differences, run } = await whatIfOver(opened.recording, {
    wanted,
    start,
    end: Infinity,
    warmUpMs: 0,
    toleranceMs: 0,
    finder: leavesOut ? finder : undefined,
    onBegin: () => (transitionsOfB = []),
    onTransitions: (at, all) => {
      for (const each of all)
        if (!UNFIRED.test(each.kind)) transitionsOfB.push(JSON.stringify([at, each]));
    },
    onProgress: () => undefined,
  });
  await opened.recording.close();
  const { deferred, fault, firstDifference, kept, messages, replay, seriesLeftOut } = run;
  const { endedAt, proof, tally } = replay;
  return {
    isQuick: seriesLeftOut > 0 && finder.refutations === 0,
    refutations: finder.refutations,
    entries: tally.entries,
    answer: {
      transitionsOfB,
      differences,
      deferred,
      fault,
      firstDifference,
      kept,
      messages,
      endedAt,
      mismatches: proof.differences,
    },
  };
}

test('random histories and edits give the same answers with and without their quiet series', async () => {
  freezeStates(false);
  onTestFinished(() => freezeStates(true));
  const cases = thorough(300, 8);
  const seen = { quick: 0, skipsEntries: 0, differences: 0, deferred: 0 };
  for (let seed = SEED; seed < SEED + cases; seed++) {
    const given = await randomCase(new SeededRandom(seed));

    const full = await answerOf(given, false);
    const quick = await answerOf(given, true);

    expect(quick.answer, `seed ${seed}`).toEqual(full.answer);
    if (!quick.isQuick) continue;
    seen.quick++;
    if (quick.entries < 0.9 * full.entries) seen.skipsEntries++;
    seen.differences += full.answer.differences.differences.length;
    seen.deferred += full.answer.transitionsOfB.filter((each) => /deferred/i.test(each)).length;
  }
  expect(seen.quick).toBeGreaterThan(0.6 * cases);
  expect(Math.min(seen.skipsEntries, seen.differences)).toBeGreaterThan(0);
  expect(seen.deferred).toBeGreaterThanOrEqual(thorough(1, 0));
}, 3_600_000);

test.for([
  ['the deadline of a quiet window delays no tick, and changes no id', randomCase, 443_727_774],
  [
    'an unchanged window over a drifting sender has the same values after it has fired',
    randomCase,
    805_214_124,
  ],
  ['an entry that changes only a quiet series delays no tick', driftingCase, 339_149_149],
  ['a reload in a time without a leader fires no missing check', randomCase, 459_552_192],
] as const)('%s', async ([, caseOf, seed]) => {
  freezeStates(false);
  onTestFinished(() => freezeStates(true));
  const given = await caseOf(new SeededRandom(seed));

  const full = await answerOf(given, false);
  const quick = await answerOf(given, true);

  expect(quick).toMatchObject({ isQuick: true, answer: full.answer });
});

test('what-ifs that share the fold of the record give the same answers as each alone, whatever their warm-ups', async () => {
  freezeStates(false);
  onTestFinished(() => freezeStates(true));
  let lateStarts = 0;
  for (let seed = SEED; seed < SEED + thorough(60, 12); seed++) {
    if (thorough(false, lateStarts > 0)) break;
    const { folder, start, wanted } = await randomCase(new SeededRandom(seed));
    const opened = await openRecording(folder);
    if (!opened.ok) throw new Error(opened.message);
    const { recording } = opened;
    const finder = new QuietSeriesFinder(recording, { readingsMin: 0 });
    // The warm-up without a change is ten minutes, so that side starts at the snapshot, and a changed check earlier.
    const options = {
      start: start + 610_000,
      end: Infinity,
      toleranceMs: 0,
      onProgress: () => undefined,
    };
    const variants = [{ wanted: [] }, { wanted }];
    const alone = [];
    const together = [];
    const answer = ({ differences, run }) => [differences, run.messages, run.deferred, run.fault];

    for (const each of variants) alone.push(await whatIfOver(recording, { ...options, ...each }));
    for await (const each of whatIfsOver(recording, { ...options, finder }, variants))
      together.push(each);

    await recording.close();
    const [first, second] = together.map(({ run }) => run);
    if (first.isRefuted || first.seriesLeftOut === 0) continue;
    expect(together.map(answer), `seed ${seed}`).toEqual(alone.map(answer));
    expect(first.replay).toBe(second.replay);
    if (alone[0].run.replay.beganAt > first.replay.beganAt) lateStarts++;
  }
  expect(lateStarts).toBeGreaterThan(0);
}, 1_800_000);

test('if A does not reproduce the journal, the what-if runs again with more readings, and at last with all', async () => {
  const history = (value: number): Scenario => {
    const scenario = new Scenario({ config: null }).append(
      fileOf([`{name: C0, series: '*.m0', above: 90}`]),
    );
    for (let round = 0; round < 100; round++)
      scenario.wait('1m').readings({ 'a.m0': round === 80 ? value : 20, 'b.m0': 20 });
    return scenario;
  };
  const scenario = history(95);
  const folder = await written(scenario, [scenario.log.length]);
  await writeJournal(folder, history(96).log, { clusterId: 'cluster' });
  const given = { folder, start: -Infinity, wanted: [] };

  const full = await answerOf(given, false);
  const quick = await answerOf(given, true);

  expect(quick).toEqual({ ...full, refutations: 2 });
  expect(quick.answer.messages.b).not.toEqual([]);
});

test.for(['above: 90', "value: 'max(series, 30s)', above: 90"])(
  'a new series is folded only if its first reading might be in breach (%s)',
  async (condition) => {
    const entriesWith = async (first: number): Promise<number> => {
      const scenario = new Scenario({ config: null }).append(
        fileOf([`{name: C0, series: '*.m0', ${condition}, for: 2m}`]),
      );
      for (let round = 0; round < 600; round++)
        scenario.wait('10s').readings({ 'a.m0': round === 0 ? first : 20 });
      const folder = await written(scenario, [scenario.log.length]);
      const given = { folder, start: -Infinity, wanted: [] };

      const full = await answerOf(given, false);
      const quick = await answerOf(given, true);

      expect(quick).toMatchObject({ isQuick: true, answer: full.answer });
      return quick.entries;
    };

    expect(await entriesWith(20)).toBeLessThan((await entriesWith(95)) - 5);
  },
);

test('a spike that comes with the name of a known series does not fire in a window that lacks its other points', async () => {
  const check = `{name: C0, series: '*.m0', value: 'avg(series, 5m)', above: 90}`;
  const scenario = new Scenario({ config: null }).append(fileOf([check]));
  const spike = { names: ['a.m0'], ids: Int32Array.of(-1), values: Float64Array.of(195) };
  for (let round = 0; round < 200; round++) {
    scenario.wait('30s').readings({ 'a.m0': 20 });
    if (round % 97 === 96)
      scenario.wait('10s').append({ kind: 'observe', source: 'carbon', ...spike });
  }
  const folder = await written(scenario, [scenario.log.length]);
  const given = { folder, start: -Infinity, wanted: [] };

  const full = await answerOf(given, false);
  const quick = await answerOf(given, true);

  expect(quick).toMatchObject({ isQuick: true, answer: full.answer });
});

test('a changed window counts the points of a drifting sender in the same steps as with all readings', async () => {
  freezeStates(false);
  onTestFinished(() => freezeStates(true));
  const check = `{name: C0, series: '*.m0', value: 'avg(series, 5m)', above: 9000}`;
  const scenario = new Scenario({ config: null, skipsInvariants: true }).append(fileOf([check]));
  const names = Array.from({ length: 20 }, (_, i) => `h${i}.m0`);
  for (let round = 0; round < 700; round++) {
    const value = round >= 680 ? 2_450 : 20;
    // Each sender sleeps a little longer than ten seconds.
    const timeOf = (i: number): number => scenario.now - 100_000 + round * (12 + i);
    scenario.wait('10s').points(names.map((name, i) => [name, value, timeOf(i)]));
  }
  const settings = parseSettings(['checks.C0.above=100']);
  if (!settings.ok) throw new Error(settings.message);
  const folder = await written(scenario, [scenario.log.length]);
  const given = { folder, start: -Infinity, wanted: settings.value.map((each) => each.wanted) };

  const full = await answerOf(given, false);
  const quick = await answerOf(given, true);

  expect(quick).toMatchObject({ isQuick: true, answer: full.answer });
  expect(full.answer.messages.b).not.toEqual([]);
});

test('random drifting senders give the same answers when the readings of their lead-ins are merged', async () => {
  freezeStates(false);
  onTestFinished(() => freezeStates(true));
  const cases = thorough(40, 2);
  const seen = { merges: 0, messages: 0 };
  for (let seed = SEED; seed < SEED + cases; seed++) {
    const given = await driftingCase(new SeededRandom(seed));

    const full = await answerOf(given, false);
    const quick = await answerOf(given, true);

    expect(quick.answer, `seed ${seed}`).toEqual(full.answer);
    if (quick.isQuick && quick.entries < 0.9 * full.entries) seen.merges++;
    seen.messages += full.answer.messages.b.length;
  }
  expect(seen.merges).toBeGreaterThanOrEqual(cases / 2);
  expect(seen.messages).toBeGreaterThan(cases);
}, 1_800_000);

test('a sum over the counters of statsd needs all series, because other readings show that its silence means 0', async () => {
  const check = `{name: C0, series: 'stats_counts.*', value: 'sum(series, 5m)', above: 9}`;
  const scenario = new Scenario({ config: null }).append(fileOf([check]));
  for (let round = 0; round < 30; round++)
    scenario.wait('10s').readings({ 'a.m0': 1, ...(round < 5 && { 'stats_counts.errors': 5 }) });
  const folder = await written(scenario, [scenario.log.length]);

  const quick = await answerOf({ folder, start: -Infinity, wanted: [] }, true);

  expect(quick).toMatchObject({ isQuick: false, refutations: 0, entries: scenario.log.length });
});

test('over a million readings, the commands say what they left out, unless a flag asks for the proof', async () => {
  const scenario = scenarioWith().readings({ 'servers.a.cpu': 20, 'servers.b.cpu': 95 });
  const ids = new Int32Array(50_000);
  const values = new Float64Array(50_000);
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
  const files = [90, 99].map((above) => {
    const file = path.join(folder, `${above}.yml`);
    const { source } = fileOf([`{name: HighCpu, series: 'servers.*.cpu', above: ${above}}`]);
    writeFileSync(file, source);
    return file;
  });
  const bisect = (...flags: readonly string[]) =>
    ask(bisectCommand, folder, ...files, '--expect', 'to=team', ...flags);

  const quick = await whatIf();
  const full = await whatIf('--all-series');
  const guard = await whatIf('--fail-if-lost');
  const quickTune = await tune();
  const fullTune = await tune('--all-series');

  expect(quick).toMatchObject({ code: 1, pages: full.pages });
  expect(quick.proof).toMatchObject({ seriesLeftOut: 2, rootB: null, nullRoots: { compared: 0 } });
  for (const { talk } of [quick, guard, quickTune])
    expect(talk).toMatch(/left out 2 series .* not proved/);
  expect(full.talk).toContain('B matches 1 of 1 recorded snapshot');
  expect(await bisect()).toEqual(await bisect('--all-series'));
  expect((await bisect()).text).toContain('above');
  expect(fullTune).toEqual({ ...quickTune, talk: '' });
});
