/**
 * Debian's carbon and graphite-web get the same uneven streams as Tocsin. Where their graph is in breach for longer than
 * `for` plus two steps, Tocsin fires. Where their graph is never in breach, Tocsin is quiet.
 */

import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { randomFrom } from '../../projections/steps/lives.ts';
import { pagesOf, type Arrival } from '../../projections/steps/run.ts';
import { recordedAnswersAsync } from '../../support/recorded.ts';
import type { ExpressionSketch } from '../../support/scenario-config.ts';
import { until } from '../blackbox/program.ts';
import { GRAPHITE, render, startGraphite } from './real-graphite.ts';

const STEPS = 36;
const HOSTS = 3;
const FOR_STEPS = 3;

/** Returns the value of a host in a step, or null if the host sends nothing. */
type Measure = (step: number, host: number, seconds: number) => number | null;

const isBad = (step: number): boolean => step >= 15 && step < 27;

const STREAMS = {
  flat: () => 100,
  rising: (step) => (isBad(step) ? 200 : 100),
  dying: (step, host) => (step >= 15 && host === 0 ? null : 100),
  stepsBack: (step, _, seconds) => 1e6 + 10 * seconds - (step === 20 ? 1_300 : 0),
  wraps: (_, __, seconds) => (2 ** 31 - 3_000 + 10 * seconds) | 0,
  restarts: (step, _, seconds) => (step < 20 ? 1e6 + 10 * seconds : step - 20),
} satisfies Record<string, Measure>;

type Stream = keyof typeof STREAMS;
type Threshold = Pick<ExpressionSketch, 'above' | 'below'>;

const RATE = ['max(rate(x, 5m))', "maxSeries(movingAverage(perSecond(X), '5min'))"] as const;

/** The target of Graphite has `X` in place of the pattern. */
const CASES: readonly (readonly [Stream, value: string, target: string, Threshold])[] = [
  ['flat', 'sum(x)', 'sumSeries(X)', { above: 250 }],
  ['flat', 'sum(x)', 'sumSeries(X)', { above: 350 }],
  ['flat', 'sum(x)', 'sumSeries(X)', { below: 250 }],
  ['flat', 'count(x)', 'sumSeries(isNonNull(X))', { below: 3 }],
  ['rising', 'sum(x)', 'sumSeries(X)', { above: 550 }],
  ['rising', 'avg(x)', 'averageSeries(X)', { above: 190 }],
  ['rising', 'percentile(x, 50)', 'percentileOfSeries(X, 50)', { above: 210 }],
  ['dying', 'count(x)', 'sumSeries(isNonNull(X))', { below: 3 }],
  ['dying', 'count(x)', 'sumSeries(isNonNull(X))', { below: 2 }],
  ['stepsBack', ...RATE, { above: 100 }],
  ['wraps', ...RATE, { below: 0.5 }],
  ['wraps', ...RATE, { above: 4 }],
  ['restarts', ...RATE, { above: 100 }],
];

/** Each host reports once in every step, at a random second. */
function pointsOf(stream: Stream, stepSeconds: number): Arrival[] {
  const random = randomFrom(`${stream} ${stepSeconds}`);
  const points: Arrival[] = [];
  for (let step = 0; step < STEPS; step++) {
    for (let host = 0; host < HOSTS; host++) {
      const stamp = Math.floor(stepSeconds * (step + random()));
      const value = STREAMS[stream](step, host, stamp);
      if (value !== null) points.push({ series: `${stream}.${host}`, value, stamp, at: stamp });
    }
  }
  return points.sort((a, b) => a.at - b.at);
}

/** Sends all streams to a real Graphite, and returns the graph of each target. */
async function graphsOf(targets: readonly string[], stepSeconds: number, all: readonly Arrival[]) {
  const streams = Object.keys(STREAMS);
  const { relayPort, url } = await startGraphite(stepSeconds, streams.join('|'), []);
  const start = (Math.floor(Date.now() / 3_600_000) - 4) * 3_600;
  const sender = connect(relayPort, '127.0.0.1');
  onTestFinished(() => void sender.destroy());
  await once(sender, 'connect');
  sender.write(all.map((each) => `${each.series} ${each.value} ${start + each.stamp}\n`).join(''));
  const graphOf = async (target: string) =>
    Object.values(await render(url, target, start, start + (STEPS - 1) * stepSeconds)).flat();
  await until(async () => {
    // graphite-web fails if it reads a file that carbon is still creating.
    const stored = await graphOf(`{${streams.join()}}.*`).catch(() => []);
    return stored.filter((value) => value !== null).length === all.length;
  });
  const graphs: (number | null)[][] = [];
  for (const target of targets) graphs.push(await graphOf(target));
  return graphs;
}

function longestBreach(graph: readonly (number | null)[], { above, below }: Threshold): number {
  let run = 0;
  let longest = 0;
  for (const value of graph) {
    const isBreach =
      value !== null && (value > (above ?? Infinity) || value < (below ?? -Infinity));
    run = isBreach ? run + 1 : 0;
    longest = Math.max(longest, run);
  }
  return longest;
}

it.each([10, 60, 300])(
  'Tocsin fires where the graph is in breach, at an interval of %d s',
  { timeout: 180_000 },
  async (stepSeconds) => {
    const all = (Object.keys(STREAMS) as Stream[]).flatMap((each) => pointsOf(each, stepSeconds));
    const targets = CASES.map(([stream, , target]) => target.replace('X', `${stream}.*`));
    const graphs = await recordedAnswersAsync<(number | null)[]>(targets, {
      program: GRAPHITE,
      context: [stepSeconds, all],
      ask: (open) => graphsOf(open, stepSeconds, all),
      kept: (graph) => graph.map((value) => value && Number(value.toPrecision(4))),
    });
    const verdicts = CASES.map(([stream, value, , threshold], i) => {
      const steps = longestBreach(graphs[i] ?? [], threshold);
      // A quiet graph must give no page even without `for`.
      const lasts = steps === 0 ? '0s' : `${FOR_STEPS * stepSeconds}s`;
      const check = { series: { x: `${stream}.*` }, value, ...threshold, for: lasts };
      const run = { check, arrivals: pointsOf(stream, stepSeconds), end: STEPS * stepSeconds };
      const title = `${stream}: ${value} ${JSON.stringify(threshold)}`;
      return {
        graphite: [title, steps === 0 ? 'quiet' : steps > FOR_STEPS + 2 ? 'fires' : 'undecided'],
        tocsin: [title, pagesOf(run).length === 0 ? 'quiet' : 'fires'],
      };
    });
    expect(verdicts.map(({ tocsin }) => tocsin)).toEqual(verdicts.map(({ graphite }) => graphite));
  },
);
