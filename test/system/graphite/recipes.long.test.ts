/**
 * The real collectd, the real statsd and a script send to a node and to Graphite, through the real relay. At each closed
 * step, each recipe of docs/guides/check-recipes.md has the value of its target, apart from the differences that
 * docs/reference/graphite.md lists.
 */

import { once } from 'node:events';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { instancesSchema } from '../../../src/io/service/api/watched.ts';
import { freePorts } from '../../support/ports.ts';
import { hasTool } from '../../support/tools.ts';
import { written } from '../blackbox/cluster/sharded.ts';
import { scratch, start, type Daemon } from '../blackbox/program.ts';
import { GRAPHITE, hasLateWindows, render, startGraphite, type Rendered } from './real-graphite.ts';
import { RECIPES } from './recipes.ts';
import { startCollectd, startStatsd } from './senders.ts';

const STEP_SECONDS = 5;
const STEPS = 40;
/** The steps at which one host of each fleet is replaced, a counter is reset, and points are lost. */
const DEPLOY = 8;
const RESET = 18;
const LOSS = 28;
/** The lengths of the shortened windows, in steps. */
const SHORT = 6;
const LONG = 12;

const POLLED = 'HalfOfLastWeek';

/** Shortens the windows of a recipe or a target, so that they fill and move on during the test. */
function shortened(text: string): string {
  return text
    .replaceAll(/(?<=, '?)(?:5m|5min|7d)(?='?\))/g, `${SHORT * STEP_SECONDS}s`)
    .replaceAll(/(?<=, '?)(?:10m|10min|1h)(?='?\))/g, `${LONG * STEP_SECONDS}s`);
}

interface RecipeFile {
  readonly checks: readonly object[];
  readonly monitors?: readonly { readonly graphite: { readonly targets: readonly string[] } }[];
}

const CASES = [
  ...RECIPES.filter(({ name, target }) => target !== undefined || name === POLLED).map(
    ({ name, target, yaml }) => {
      const { checks, monitors = [] } = parse(shortened(yaml)) as RecipeFile;
      return {
        name,
        checks,
        monitors,
        target: shortened(target ?? monitors[0]?.graphite.targets[0] ?? ''),
      };
    },
  ),
  {
    name: 'ManyPoints',
    checks: [{ name: 'ManyPoints', series: 'api.latency', value: 'avg(series, 10m)', above: 1e9 }],
    monitors: [],
    target: "movingAverage(api.latency, '10min')",
  },
];

/** A difference that the manual lists: the steps at which it may appear, and its largest share of Graphite's value. */
type Listed = readonly [check: string, cause: string, first: number, last: number, share: number];

const LISTED: readonly Listed[] = [
  ['ApiErrorRatio', 'a host has left', DEPLOY, DEPLOY + SHORT - 2, 0.5],
  ['ApiErrorRatio', 'a counter was reset', RESET, RESET + SHORT - 1, 0.1],
  ['ApiErrorRatio', 'a counter lost a point', LOSS, LOSS + SHORT, 0.5],
  ['QueueLag', 'one side of a difference lost points', LOSS, LOSS + 2, Infinity],
  ['ManyPoints', 'a window has too many points', 0, STEPS, 0.02],
];

/** A number from 0 to 99 that looks random, and is the same in every run. */
const noise = (step: number, salt: number): number =>
  ((step + 200) ** 2 * 31 + step * salt * 17 + salt * 7) % 100;

const fleetAt = (step: number): readonly number[] => [step < DEPLOY ? 1 : 4, 2, 3];

/** What the applications tell statsd in a step. Errors are rare, and the orders stop for longer than their window. */
function statsdLines(step: number): readonly string[] {
  return [
    ...fleetAt(step).flatMap((n) => [
      `web.web${n}.requests:${400 + noise(step, n)}|c`,
      ...(noise(step, n) < 20 ? [`web.web${n}.errors:${n}|c`] : []),
      `web.web${n}.latency:${100 + noise(step, 10 + n)}|ms`,
    ]),
    `db.query:${noise(step, 20)}|ms`,
    ...(step % 7 === 6 || (step > 12 && step < 27) ? [] : [`shop.orders:${1 + (step % 4)}|c`]),
  ];
}

/** The running totals that a script sends in a step, as carbon lines without their time. */
function scriptLines(step: number): readonly string[] {
  const counters = fleetAt(step).flatMap((n) => {
    const since = n === 4 ? DEPLOY : n === 2 && step >= RESET ? RESET - 0.5 : -100;
    const lines = [
      `api.web${n}.requests_total ${1_000 * (step - since) + noise(step, n)}`,
      `api.web${n}.errors_total ${10 * n * (step - since) + (noise(step, n) % 10)}`,
    ];
    return n === 3 && step === LOSS ? [] : lines;
  });
  const queues = ['mail', 'sms'].flatMap((queue, i) => [
    `queues.${queue}.produced ${1e6 + 500 * step}`,
    ...(i === 0 && step >= LOSS && step <= LOSS + 2
      ? []
      : [`queues.${queue}.consumed ${1e6 + 500 * step - noise(step, i)}`]),
  ]);
  return [...counters, ...queues, `api.latency ${100 + noise(step, 30)}`];
}

/** The last value that the API has shown for an instance at a step. */
interface Seen {
  readonly check: string;
  readonly instance: string;
  readonly step: number;
  readonly value: number | null;
}

/** `first` is the start of step 0 in epoch seconds. A check without steps is listed at the present step. */
async function seenNow(node: Daemon, check: string, first: number): Promise<readonly Seen[]> {
  const { instances } = instancesSchema.parse(
    await node.getWhenReady(`/tocsin/v1/instances?check=${check}&readings=false`),
  );
  return instances.flatMap(({ name, step, value }) => {
    if (step === undefined && check !== POLLED) return [];
    // Until a new host has its second point, its step is a minute. Graphite has no such step.
    if (step !== undefined && step.durationMs !== 1_000 * STEP_SECONDS) return [];
    const endsAt = step === undefined ? Date.now() : Date.parse(step.endsAt);
    return {
      check,
      instance: name,
      step: Math.ceil((endsAt / 1_000 - first) / STEP_SECONDS) - 1,
      value,
    };
  });
}

/** Returns the value of each series of a target at each step. */
async function drawn(url: string, target: string, first: number): Promise<Rendered> {
  const startOf = (step: number): number => first + step * STEP_SECONDS;
  if (!target.startsWith('nPercentile')) {
    const movingWindows = /moving\w+\(.*?, '\w+'\)/g;
    const shifted = target.replaceAll(movingWindows, `timeShift($&, '+${STEP_SECONDS}s')`);
    return render(url, (await hasLateWindows(url)) ? shifted : target, first, startOf(STEPS - 1));
  }
  // `nPercentile` computes one value for the whole graph, so each step needs a graph of just its window.
  const values: (number | null)[] = [];
  for (let step = 0; step < STEPS; step++) {
    const graph = await render(url, target, startOf(step - LONG + 1), startOf(step));
    values.push(Object.values(graph)[0]?.[0] ?? null);
  }
  return { [target]: values };
}

/** Returns the values of the series whose name has all captures of an instance. */
function valuesOfInstance(rendered: Rendered, instance: string): readonly (number | null)[] {
  const captures = Array.from(instance.matchAll(/=([\w-]+)/g), ([, text = '']) => text);
  const name = Object.keys(rendered).find((each) => captures.every((text) => each.includes(text)));
  return rendered[name ?? ''] ?? [];
}

/** Returns the difference as a share of Graphite's value. */
function shareBetween(own: number | null, other: number | null): number {
  if (own === other) return 0;
  return own === null || other === null ? Infinity : Math.abs((own - other) / other);
}

it.skipIf(![GRAPHITE, 'carbon-cache', 'carbon-c-relay', 'collectd'].every(hasTool))(
  'each recipe has the value that Graphite draws for its target',
  { timeout: 600_000 },
  async () => {
    const carbon = `127.0.0.1:${(await freePorts(1))[0]}`;
    const prefixes = 'api|queues|collectd.*(df|load)|stats.*(web|shop|db)';
    const { relayPort, url } = await startGraphite(STEP_SECONDS, prefixes, [carbon]);
    const config = {
      route: { receiver: 'nobody' },
      receivers: [{ name: 'nobody' }],
      // Without `value`, a check does not keep the reading of a healthy series.
      checks: CASES.flatMap(({ checks }) => checks).map((each) => ({ value: 'series', ...each })),
      monitors: CASES.flatMap(({ monitors }) => monitors).map((each) => ({
        ...each,
        graphite: { ...each.graphite, url, interval: `${STEP_SECONDS}s` },
      })),
    };
    const node = await start({
      config: await written(JSON.stringify(config)),
      dataDir: await scratch(),
      flags: ['--carbon', carbon],
    });
    const script = connect(relayPort, '127.0.0.1');
    await once(script, 'connect');
    onTestFinished(() => void script.destroy());

    const first = STEP_SECONDS * Math.ceil(Date.now() / 1_000 / STEP_SECONDS);
    const send = (step: number, lines: readonly string[]): boolean =>
      script.write(lines.map((line) => `${line} ${first + step * STEP_SECONDS + 1}\n`).join(''));
    const untilSecond = (second: number): Promise<void> =>
      sleep(Math.max(0, 1_000 * (first + second) - Date.now()));
    for (let step = -130; step < 0; step++) send(step, scriptLines(step).slice(-1));
    // The senders start early in a step. At the edge of a step, jitter would give Graphite two points in one step.
    await untilSecond(0.7);
    const tellStatsd = await startStatsd(STEP_SECONDS, relayPort);
    const collectd = (n: number) => startCollectd(`web${n}`, STEP_SECONDS, relayPort);
    const [replaced] = await Promise.all(fleetAt(0).map(collectd));

    const seen = new Map<string, Seen>();
    const watch = async (): Promise<void> => {
      while (Date.now() < 1_000 * (first + STEPS * STEP_SECONDS)) {
        for (const { name } of CASES) {
          for (const each of await seenNow(node, name, first))
            seen.set(`${name} ${each.instance} ${each.step}`, each);
        }
        await sleep(500);
      }
    };
    const live = async (): Promise<void> => {
      for (let step = 0; step < STEPS; step++) {
        await untilSecond(step * STEP_SECONDS + 1);
        send(step, scriptLines(step));
        if (step === DEPLOY) {
          replaced?.kill('SIGTERM');
          await collectd(4);
        }
        await untilSecond(step * STEP_SECONDS + 4);
        tellStatsd(statsdLines(step));
      }
    };
    await Promise.all([watch(), live()]);

    const unlisted = [] as string[];
    const causes = new Set<string>();
    for (const { name, target } of CASES) {
      const rendered = await drawn(url, target, first);
      // The shifted windows of the last step would lie in the future.
      const all = [...seen.values()].filter(
        ({ check, step }) => check === name && step >= 0 && step < STEPS - 1,
      );
      const valued = new Set(all.filter(({ value }) => value !== null).map(({ step }) => step));
      expect.soft(valued.size, `steps at which ${name} had a value`).toBeGreaterThan(STEPS / 3);
      for (const { instance, step, value } of all) {
        // The polled check shows the newest point that a poll has found, which is up to three steps old.
        const lags = name === POLLED ? [1, 2, 3] : [0];
        const others = lags.map((lag) => valuesOfInstance(rendered, instance)[step - lag] ?? null);
        const share = Math.min(...others.map((other) => shareBetween(value, other)));
        // `perSecond` rounds to six digits.
        if (share < 1e-6) continue;
        const listed = LISTED.find(
          ([check, , from, to, max]) =>
            check === name && step >= from && step <= to && share <= max,
        );
        if (listed !== undefined) causes.add(listed[1]);
        else
          unlisted.push(
            `${name} ${instance} at step ${step}: ${value}, and Graphite has ${others.map(String).join(' or ')}`,
          );
      }
    }
    expect(unlisted).toEqual([]);
    expect([...causes].sort()).toEqual(LISTED.map(([, cause]) => cause).sort());
  },
);
