/** What the notifying cluster sees of its shards: through failovers, moves, silences, and in the tools. */

import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, test } from 'vitest';
import type { Command } from '../../../../../src/commands/command.ts';
import { testCommand } from '../../../../../src/io/cli/check/test.ts';
import { exportCommand } from '../../../../../src/io/cli/history/export.ts';
import { replayCommand } from '../../../../../src/io/cli/history/replay.ts';
import { whatIfCommand } from '../../../../../src/io/cli/what-if/what-if-command.ts';
import { readDefinition } from '../../../../../src/io/config/definitions/read.ts';
import { stateAt } from '../../../../../src/io/replay/reader/state-at.ts';
import { openRecording } from '../../../../../src/io/replay/recording/recording.ts';
import { encodeBatch } from '../../../../../src/log/codec.ts';
import { configOf as appliedIn } from '../../../../../src/projections/fold/state/match/routing.ts';
import { entries } from '../../../../../src/projections/fold/state/store/table.ts';
import { define, remove } from '../../../../support/scenario-definitions.ts';
import { record, temporaryFolder } from '../../../cli/recording.ts';
import { configOf } from '../../../config/reading.ts';
import { ask } from '../../../replay/incident.ts';
import { configCommand, observed, silence, type World } from '../world.ts';
import { FORWARDING, NOTIFYING, Tier } from './tier.ts';

// With the shards a, b and c: b owns h2.x, c owns h1.x.
const HIGH = "checks: [{name: High, series: '*.x', above: 1}]\n";
const LEVELS = "checks: [{name: High, series: '*.x', above: {warning: 1, critical: 5}}]\n";
const ALONE = 'shard: {name: secret-shard, of: [secret-shard]}\n';

/** The log of a world as a data directory, with the text of its configuration. */
async function stored(world: World, source: string, snapshotsAt: number[] = []): Promise<string> {
  let last = world.clock.now() - world.time.nowMs;
  const batches = (await world.entries()).map(({ at, commands, type }) => {
    last = Math.max(last, at);
    const own = commands.map((each) => (each.kind === 'config' ? { ...each, source } : each));
    return encodeBatch({ at: last, commands: type === 'command' ? own : [{ kind: 'clock' }] });
  });
  const folder = path.join(await temporaryFolder(), 'data');
  await mkdir(folder);
  await record(folder, { batches, snapshotsAt });
  return folder;
}

test('failovers of a shard are not noticed, and its death is', async () => {
  const tier = await new Tier().start();
  const { cluster, hosts } = await tier.threeMembers(configOf(FORWARDING + HIGH + ALONE));
  const leader = () => cluster.living().find(({ process }) => process?.node.isServing());
  const read = (values: Record<string, number>): void => {
    const node = leader()?.process?.node;
    void node?.propose([observed(node, values)]);
  };
  read({ 'h1.x': 2, 'h2.x': 2 });
  for (let round = 0; round < 3; round++) {
    await tier.wait('5s');
    const host = leader() ?? expect.unreachable();
    if (round === 2) {
      // The leader dies with an end that it could not send.
      tier.isCut = true;
      read({ 'h2.x': 0 });
      await tier.wait('500ms');
    }
    cluster.kill(host);
    tier.isCut = false;
    await tier.wait('12s');
    void cluster.boot(host);
  }
  expect(tier.story).toEqual(['firing High', 'firing High', 'pushed High']);

  for (const host of hosts) cluster.kill(host);
  await tier.wait('40s');
  for (const host of hosts) void cluster.boot(host);
  await tier.wait('40s');
  expect(tier.story.slice(3)).toEqual([
    'firing TocsinShardDown',
    'held High',
    'recovered TocsinShardDown',
  ]);
});

test.each([
  ['raises it after its `for`', '0s', 2, ['firing High']],
  ['finds it well', '0s', 0, ['firing High', 'held High', 'expired High']],
  ['has no reading for long', '2m', 2, ['firing High']],
  ['finds it well after a while', '20s', 0, ['firing High', 'pushed High']],
])('an alert moves without an end to a shard that %s', async (_, silentFor, value, story) => {
  const tier = await new Tier().start();
  const file = (shard: string): string =>
    `${FORWARDING}checks: [{name: High, series: '*.x', above: 1, for: 1m}]\nshard: ${shard}`;
  const from = await tier.shard(file('{name: b, of: [b]}'));
  const to = await tier.shard(file('{name: c, of: [b], standby: true}'));
  await from.reading('h1.x', 2);
  await tier.wait('70s');
  for (const [name, world] of Object.entries({
    a: await tier.shard(file('{name: a, of: [a, b, c]}')),
    b: from,
    c: to,
  })) {
    await world.propose(configCommand(configOf(file(`{name: ${name}, of: [a, b, c]}`))));
  }
  expect(from.state.alerts.size).toBe(0);
  await tier.wait(silentFor);
  await to.reading('h1.x', value);
  await tier.wait('2m');
  expect([tier.story, tier.ends]).toEqual([story, Number(story.includes('pushed High'))]);
  expect(tier.target.notified()).toHaveLength(Math.min(2, story.length));
});

test.each([
  "series: '*.x', missing: 10s",
  "series: '*.x', above: {warning: 1, critical: 5}",
  "series: {p: '<host>.x'}, when: 'missing(p, 10s)'",
])('the alert of a silent series outlasts moves there and back: %s', async (check) => {
  const tier = await new Tier().start();
  const file = (name: string, of: string): string =>
    `${FORWARDING}checks: [{name: Silent, ${check}}]
shard: {name: ${name}, of: [${of}], standby: ${!of.includes(name)}}`;
  const shards = { b: await tier.shard(file('b', 'b')), c: await tier.shard(file('c', 'b')) };
  await shards.b.reading('h2.x', 2);
  await tier.wait('15s');
  for (const of of ['c, b', 'b']) {
    // The former owner reloads later than the new one.
    for (const name of of === 'b' ? (['b', 'c'] as const) : (['c', 'b'] as const)) {
      await shards[name].propose(configCommand(configOf(file(name, of))));
      await tier.wait('3s');
    }
    await tier.wait('45s');
    expect([shards.b.state.alerts.size, shards.c.state.alerts.size]).toEqual(
      of === 'b' ? [1, 0] : [0, 1],
    );
  }
  await shards.b.reading('h2.x', 0);
  await tier.wait('2s');
  expect(tier.story).toEqual(['firing Silent', 'pushed Silent']);
});

test('silences and acknowledgements of a shard end nothing at the target', async () => {
  const tier = await new Tier().start();
  const shard = await tier.shard(FORWARDING + HIGH + ALONE);
  await shard.reading('h1.x', 2);
  await tier.wait('2s');
  const now = shard.clock.now();
  const alerts = [...entries(shard.state.alerts)].map(([key]) => key);
  const ack: Command = {
    kind: 'ack',
    alerts,
    author: 'ana',
    comment: '',
    durationMs: null,
    before: 1e6,
  };
  await shard.propose(ack, silence('s', now, now + 3_600_000, 'series="h2.x"'));
  expect([shard.state.acks.size, shard.state.silences.size]).toEqual([1, 1]);
  await shard.reading('h2.x', 2);
  await tier.wait('1m');
  expect(tier.story).toEqual(['firing High', 'firing High']);
  await shard.propose(shard.observe({ 'h1.x': 0, 'h2.x': 0 }));
  await tier.wait('1s');
  expect(tier.story.slice(2)).toEqual(['pushed High', 'pushed High']);
});

test('a check and a receiver of the API forward, until they are deleted', async () => {
  const tier = await new Tier().start();
  const shard = await tier.shard(NOTIFYING + ALONE);
  const save = async (kind: 'checks' | 'receivers', name: string, value: object): Promise<void> => {
    const context = { applied: appliedIn(shard.state).command, classicNames: false };
    const read = readDefinition(kind, name, JSON.stringify(value), context);
    if (!read.ok) throw new Error(read.message);
    const definition = { ...read.definition, attachment: '' };
    await shard.propose(define({ kind, name, expected: 0, definition }));
  };
  await save('receivers', 'up', { forward_configs: [{ urls: ['http://127.0.0.1:9'] }] });
  await save('checks', 'Own', { series: '*.x', above: 1, routes: [{ receiver: 'up' }] });
  await shard.reading('h1.x', 2);
  await tier.wait('1m');
  expect(tier.story).toEqual(['firing Own']);
  await shard.propose(define(remove('checks', 'Own')));
  await tier.wait('1s');
  await shard.propose(define(remove('receivers', 'up')));
  await tier.wait('1m');
  expect([tier.story, tier.target.state.senders.size]).toEqual([
    ['firing Own', 'check changed Own'],
    0,
  ]);
});

/** Two levels fire; the shard is cut off for longer than a lease, and then falls to the lower level. */
async function levels() {
  const tier = await new Tier().start();
  const shard = await tier.shard(FORWARDING + LEVELS + ALONE);
  await shard.reading('h1.x', 9);
  await tier.wait('10s');
  tier.isCut = true;
  await tier.wait('40s');
  const heldAt = tier.target.node.view().index;
  tier.isCut = false;
  await tier.wait('50s');
  await shard.reading('h1.x', 2);
  await tier.wait('10s');
  return { heldAt, shard, tier };
}

test('a refresh gives a held alert an end again, and keeps its level', async () => {
  const { heldAt, tier } = await levels();
  const kinds = (await tier.target.entries(heldAt)).flatMap((entry) => entry.kinds);
  expect(kinds).toContain('refresh');
  expect(tier.story.filter((line) => line.endsWith('High'))).toEqual(
    ['firing', 'firing', 'held', 'held', 'pushed'].map((what) => `${what} High`),
  );
  expect([...entries(tier.target.state.alerts)].filter(([, row]) => row.endsAt === 0)).toEqual([]);
  const told = tier.target.notified().filter((line) => line.includes('High'));
  expect(told.map((line) => line.split(' | ').slice(2).join(' '))).toEqual([
    expect.stringMatching(/^firing High\(\S*critical\S*\)$/),
    expect.stringMatching(/^firing High\(\S*warning\S*\) resolved High\(\S*critical\S*\)$/),
  ]);
});

test('a redacted export names no shard and no URL, and tells the same story', async () => {
  const { heldAt, shard, tier } = await levels();
  const target = await stored(tier.target, NOTIFYING, [heldAt]);
  const own = await stored(shard, FORWARDING + LEVELS + ALONE);
  const kindsIn = async (folder: string, from: string): Promise<readonly unknown[]> =>
    (await ask(replayCommand, folder, '--from', from, '-o', 'jsonl')).text
      .split('\n')
      .flatMap((line) => /"what":"(firing|resolved|held|sender)"/.exec(line)?.[1] ?? []);
  for (const [folder, from] of [
    [target, '1'],
    [target, `${heldAt + 1}`],
    [own, '1'],
  ] as const) {
    const out = path.join(folder, '..', `from-${from}`);
    const { code, talk } = await ask(
      exportCommand,
      folder,
      '--from',
      from,
      '--redact',
      '--out',
      out,
    );
    if (code !== 0) throw new Error(talk);
    const opened = await openRecording(out);
    if (!opened.ok) throw new Error(opened.message);
    const index = (folder === own ? shard : tier.target).node.view().index;
    const last = await stateAt(opened.recording, { kind: 'index', index });
    await opened.recording.close();
    const files = await readdir(out, { recursive: true, withFileTypes: true });
    const texts = await Promise.all([
      Promise.resolve(JSON.stringify(last?.state ?? expect.unreachable())),
      ask(replayCommand, out, '--full', '-o', 'jsonl').then(({ text }) => text),
      ...files
        .filter((each) => each.isFile())
        .map((each) => readFile(path.join(each.parentPath, each.name), 'latin1')),
    ]);
    expect(texts.join().match(/.{0,60}(?:secret-|tocsin-via|#\/alerts|h1\.x).{0,60}/g)).toBeNull();
    expect(await kindsIn(out, from)).toEqual(await kindsIn(folder, from));
    expect(await kindsIn(out, from)).toContain('resolved');
  }
});

test('what-if and `tocsin test` take a shard and its notifying cluster', async () => {
  const { shard, tier } = await levels();
  const file = FORWARDING + LEVELS + ALONE;
  const own = await stored(shard, file);
  const target = await stored(tier.target, NOTIFYING);
  const written = async (name: string, text: string): Promise<string> => {
    await writeFile(path.join(own, '..', name), text);
    return path.join(own, '..', name);
  };
  const whatIf = async (folder: string, text: string) =>
    ask(whatIfCommand, folder, '--config', await written('other.yml', text));
  const moved = `${FORWARDING}${LEVELS}shard: {name: b, of: [a, b, c]}`;
  expect((await whatIf(own, file)).text).toContain('1 in A, 1 in B; nothing would differ');
  expect((await whatIf(target, NOTIFYING)).text).toContain('4 in A, 4 in B; nothing would differ');
  expect((await whatIf(own, moved)).text).toContain('B: High h1.x does not fire');
  expect((await whatIf(target, FORWARDING)).text).toMatch(/only B +up\/forward/);

  await written('moved.yml', moved);
  const tests = await written(
    'tests.yml',
    `config: moved.yml
tests:
  - name: a series of another shard is forwarded at once
    series: {h1.x: '2x5'}
    end: 3s
    expect: {pages: [{to: up, at: 0s..1s, firing: [High]}]}
`,
  );
  const recorded = path.join(own, '..', 'recorded.yml');
  expect((await ask(testCommand, recorded, '--record', own)).talk).toContain('1 of 1');
  expect((await ask(testCommand, tests, recorded)).text).toContain('2 passed');
});
