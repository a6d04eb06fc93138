/** A resize of shards resolves nothing at the notifying cluster, however it goes. */

import { expect, test } from 'vitest';
import { owns } from '../../../../../src/projections/fold/state/match/ownership.ts';
import { thorough } from '../../../../support/thorough.ts';
import { configOf } from '../../../config/reading.ts';
import { configCommand, type World } from '../world.ts';
import { FORWARDING, Tier } from './tier.ts';

/** It moves from s1 to s2. */
const NAME = ['h1', 'h2', 'h3', 'h4', 'h5', 'h6'].find((name) =>
  owns({ name: 's2', of: ['s1', 's2'] }, name),
) as string;

const SOURCES = {
  'missing with a wildcard': "checks: [{name: A, series: 'h*', missing: 5s}]",
  'a heartbeat': `heartbeats: [{name: ${NAME}, interval: 4s, grace: 1s}]`,
  'missing without a wildcard': `checks: [{name: A, series: ${NAME}, missing: 5s}]`,
  'a threshold': "checks: [{name: A, series: 'h*', above: 1, for: 2s}]",
  levels: "checks: [{name: A, series: 'h*', above: {warning: 1, critical: 5}}]",
  'missing()': "checks: [{name: A, series: {p: '<host>'}, when: 'missing(p, 5s)'}]",
};

interface Resize {
  readonly tier: Tier;
  readonly s1: World;
  readonly s2: World;
  /** Reloads a shard with this list. A restart keeps it. */
  readonly list: (shard: World, of: string) => Promise<unknown>;
}

/** Each ends with the owner of the name. A lease is 30 s. */
const COURSES: Readonly<Record<string, (resize: Resize) => Promise<World>>> = {
  'is taken back at once': async ({ list, s1 }) => {
    await list(s1, 's1, s2');
    await list(s1, 's1');
    return s1;
  },
  'is taken back after the lease': async ({ list, s1, tier }) => {
    await list(s1, 's1, s2');
    await tier.wait('50s');
    await list(s1, 's1');
    return s1;
  },
  'loses the new shard for a while': async ({ list, s1, s2, tier }) => {
    await list(s2, 's1, s2');
    await tier.wait('2s');
    s2.kill();
    await list(s1, 's1, s2');
    await tier.wait('50s');
    return s2.start();
  },
  'reaches the remaining shard late': async ({ list, s1, s2, tier }) => {
    for (const shard of [s1, s2]) await list(shard, 's1, s2');
    await tier.wait('15s');
    await list(s2, 's1');
    await tier.wait('80s');
    await list(s1, 's1');
    return s1;
  },
  'reaches the former owner after the new owner has stopped asking': async (resize) => {
    const { list, s1, s2, tier } = resize;
    await list(s2, 's1, s2');
    await tier.wait('11m');
    await list(s1, 's1, s2');
    return s2;
  },
};

const sources = Object.keys(SOURCES);
const courses = Object.keys(COURSES);
const all = sources.flatMap((source) => courses.map((course) => [source, course] as const));
/** The first four courses for a dead host, and one course for a heartbeat. */
const SHORT_RUN = [0, 1, 2, 3, 6];
const cases = thorough(
  all,
  all.filter((_, i) => SHORT_RUN.includes(i)),
);

test.each(cases)('the alert of %s outlasts a resize that %s', async (source, course) => {
  const tier = await new Tier().start();
  const file = (name: string, of: string): string =>
    `${FORWARDING}${SOURCES[source as keyof typeof SOURCES]}
shard: {name: ${name}, of: [${of}], standby: ${!of.includes(name)}}`;
  const s1 = await tier.shard(file('s1', 's1'));
  const s2 = await tier.shard(file('s2', 's1'));
  const list: Resize['list'] = (shard, of) => {
    shard.config = configOf(file(shard === s1 ? 's1' : 's2', of));
    return shard.propose(configCommand(shard.config));
  };
  const story = (): readonly string[] => tier.story.filter((line) => !/^held|Shard/.test(line));
  await s1.reading(NAME, 2);
  await tier.wait('8s');
  const owner = await COURSES[course]?.({ list, s1, s2, tier });
  await tier.wait('45s');
  expect(story()).toEqual([expect.stringMatching(/^firing/)]);
  await owner?.reading(NAME, 0);
  await owner?.propose({
    kind: 'ping',
    heartbeat: NAME,
    signal: 'success',
    exitStatus: null,
    output: '',
  });
  await tier.wait('2s');
  expect(story().slice(1)).toEqual([expect.stringMatching(/^pushed/)]);
});

test('alerts that only `recover` or `keep_firing_for` holds outlast a resize with readings', async () => {
  const tier = await new Tier().start();
  const file = (name: string, of: string): string => `${FORWARDING}checks:
  - {name: A, series: 'h*', above: 90, recover: 70}
  - {name: B, series: 'h*', above: 90, keep_firing_for: 70s}
shard: {name: ${name}, of: [${of}], standby: ${!of.includes(name)}}`;
  const s1 = await tier.shard(file('s1', 's1'));
  const s2 = await tier.shard(file('s2', 's1'));
  const story = (): readonly string[] => tier.story.filter((line) => !line.startsWith('held'));
  await s1.reading(NAME, 95);
  await tier.wait('3s');
  await s2.propose(configCommand(configOf(file('s2', 's1, s2'))));
  await s2.reading(NAME, 80);
  await s1.propose(configCommand(configOf(file('s1', 's1, s2'))));
  await tier.wait('60s');
  expect(story().toSorted()).toEqual(['firing A', 'firing B']);
  await s2.reading(NAME, 10);
  await tier.wait('15s');
  expect(story().slice(2)).toEqual(['pushed A', 'pushed B']);
});
