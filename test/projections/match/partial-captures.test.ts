/** Captures inside a path element or tag value, such as `df-<mount>`: in the fold, on shards, and in the tools. */

import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { exportTo } from '../../../src/io/cli/history/export.ts';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import { snapshotCommand } from '../../../src/io/cli/snapshot/snapshot.ts';
import { readConfig } from '../../../src/io/config/read.ts';
import { relayExpression } from '../../../src/io/config/sharding/series-paths.ts';
import { Captured, temporaryFolder } from '../../io/cli/recording.ts';
import { BASE, configOf, problemsOf } from '../../io/config/reading.ts';
import { ask, recorded } from '../../io/replay/incident.ts';
import { Scenario } from '../../support/scenario.ts';

const fileWith = (...checks: readonly string[]): string =>
  `${BASE}checks: [${checks.map((keys, i) => `{name: C${i}, ${keys}}`).join(', ')}]`;

function commandOf(...checks: readonly string[]) {
  const read = readConfig(fileWith(...checks), { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  return { kind: 'config', ...read.command } as const;
}

function feed(scenario: Scenario, values: Record<string, number>): Scenario {
  for (let step = 0; step < 12; step++) scenario.readings(values).wait('10s');
  return scenario;
}

const scenarioWith = (...checks: readonly string[]): Scenario =>
  new Scenario({ config: null }).append(commandOf(...checks));

const firing = (scenario: Scenario, label: string): readonly string[] =>
  scenario
    .firing()
    .map(({ labels }) => labels[label] ?? '')
    .sort();

const DISK = `series: {used: 'collectd.<host>.df-<mount>.used', free: 'collectd.<host>.df-<mount>.free'},
  value: used / (used + free), above: 0.9`;
const DISKS = {
  'collectd.hulk.df-boot.used': 10,
  'collectd.hulk.df-boot.free': 90,
  'collectd.hulk.df-var-spool.used': 95,
  'collectd.hulk.df-var-spool.free': 5,
  'collectd.hulk.memory.used': 99,
  'collectd.hulk.memory.free': 1,
};

describe('a partial capture', () => {
  it('pairs the series that have the same text after the prefix', () => {
    const scenario = feed(scenarioWith(DISK), DISKS);
    expect([firing(scenario, 'host'), firing(scenario, 'mount')]).toEqual([
      ['hulk'],
      ['var-spool'],
    ]);
  });

  it.each([
    ['q.<x>_depth', ['q.mail_depth', 'q.a_depth_depth', 'q.mail_age'], ['a_depth', 'mail']],
    ['q.ab<x>ba', ['q.ab1ba', 'q.abba', 'q.aba'], ['1']],
    ['q.df-<x>', ['q.df-', 'q.df-a', 'q.df-a.b'], ['a']],
    ['q;at=srv.<x>.eu', ['q;at=srv.a.b.eu', 'q;at=srv.a.us', 'q;a=b;at=srv.c.eu'], ['a.b', 'c']],
  ])('in %s takes what lies between its texts, and never nothing', (pattern, names, values) => {
    const scenario = scenarioWith(`series: {a: '${pattern}'}, above: 1`);
    feed(scenario, Object.fromEntries(names.map((name) => [name, 2])));
    expect(firing(scenario, 'x')).toEqual(values);
  });

  it('pairs with a whole capture and with a tag', () => {
    const series = "{depth: 'q.<queue>_depth', limit: 'limit;queue=<queue>'}";
    const scenario = feed(scenarioWith(`series: ${series}, when: depth > limit`), {
      'q.mail_depth': 9,
      'q.jobs_depth': 9,
      'limit;queue=mail': 5,
      'limit;queue=jobs': 50,
    });
    expect(firing(scenario, 'queue')).toEqual(['mail']);
  });

  it('acts as * in exclude', () => {
    const scenario = scenarioWith(`${DISK}, exclude: ['collectd.<host>.df-var-<mount>.*']`);
    feed(scenario, { ...DISKS, 'collectd.hulk.df-boot.free': 0 });
    expect(firing(scenario, 'mount')).toEqual(['boot']);
  });

  it('continues the alert of a whole capture after an edit, under the new label', () => {
    const before = "series: {a: 'collectd.hulk.<mount>.used'}, above: 90";
    const scenario = feed(scenarioWith(before), { 'collectd.hulk.df-root.used': 95 });
    const [old] = scenario.firing();

    scenario.append(commandOf(before.replace('<mount>', 'df-<mount>')));

    expect(firing(scenario, 'mount')).toEqual(['root']);
    expect(scenario.firing()[0]?.startsAt).toBe(old?.startsAt);
    expect(scenario.timeline('resolved')).toEqual([expect.stringMatching(/replaced$/)]);
  });
});

describe('on shards', () => {
  const shardWith = (b: string): string =>
    `${fileWith(`series: {a: 'df-<m>;t=used', b: '${b}'}, when: a > b`)}\nshard: {name: a, of: [a, b]}`;

  it('inputs must have the same text around a capture of the path', () => {
    expect(configOf(shardWith('df-<m>;t=free')).expressionChecks).toHaveLength(1);
    expect(problemsOf(shardWith('disk-<m>;t=free')).join()).toContain('several shards');
  });

  it('the relay copies only the series that have this text', () => {
    expect(relayExpression('c.<host>.df-<mount>')).toBe('^c[.][^.]*[.]df-[^.]*$');
  });
});

describe('a redacted export', () => {
  const QUEUE = "series: {depth: 'mq.size_<queue>_deep;zone=<dc>-west'}, above: 1";
  const WHOLE = "series: {a: 'collectd.*.<plugin>.used'}, value: max(a), above: 90";
  const READINGS = { ...DISKS, 'mq.size_mail_deep;zone=lisbon-west': 2 };

  async function redacted(checks: readonly string[], keptLabels: string[], isLate = false) {
    const scenario = feed(scenarioWith(...checks), READINGS);
    const out = path.join(await temporaryFolder(), 'incident');
    const from = isLate ? ({ kind: 'time', at: scenario.now - 25_000 } as const) : null;
    const stderr = new Captured();
    const code = await exportTo(
      { directory: await recorded(scenario), range: { from, to: null }, out, keptLabels },
      { stdout: new Captured(), stderr },
    );
    if (code !== 0) return { refusal: stderr.text };
    const events = await ask(replayCommand, out, '-o', 'jsonl');
    const state = await ask(snapshotCommand, 'show', out, 'latest', '-o', 'jsonl');
    const names = (events.text + state.text).match(/df-|spool|boot|size_|mail|_deep|lisbon|west/g);
    return { events: events.text, state: state.text, names: [...new Set(names)].sort() };
  }

  it.each([false, true])('has the same alerts and no name; begins late: %s', async (isLate) => {
    const { names, state } = await redacted([DISK, QUEUE, WHOLE], [], isLate);
    expect(names).toEqual([]);
    expect(state).toMatch(/text-\d+_<mount>/);
  });

  it('keeps only the captured value of a kept label', async () => {
    const { events, names } = await redacted([DISK, QUEUE], ['mount']);
    expect(names).toEqual(['boot', 'spool']);
    expect(events).toMatch(/"what":"firing".*"mount":"var-spool"/);
  });

  it.each([
    [DISK.replaceAll('df-', 'df-var-'), []],
    [WHOLE, ['plugin']],
  ])('is refused if one element would need two pseudonyms: %#', async (other, keptLabels) => {
    const { refusal } = await redacted([DISK, other], keptLabels);
    expect(refusal).toContain('take different pieces of one path element');
  });
});
