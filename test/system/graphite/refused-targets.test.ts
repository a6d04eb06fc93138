/**
 * A target that Graphite refuses costs only that target. The mock answers with recorded responses of graphite-web, and
 * the long run polls graphite-web itself.
 */

import http from 'node:http';
import { asyncScheduler, firstValueFrom, take, toArray } from 'rxjs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { graphiteMonitor } from '../../../src/io/connectors/monitors/graphite/graphite-monitor.ts';
import type { PollResult } from '../../../src/io/connectors/monitors/polling.ts';
import { realClock, StandingClock, unconfiguredNode } from '../../io/connectors/monitors/world.ts';
import { listenOnNewPort } from '../../support/listen.ts';
import { longIt } from '../../support/long.ts';
import { until } from '../blackbox/program.ts';
import { RealGraphite } from './real-graphite.ts';

const RATIO = 'alias(divideSeries(db.used, db.*), "ratio")';
const SCALE = 'scale(db.used)';

/** The page with which graphite-web 1.1.8 answers {@link SCALE}, without most frames of its traceback. */
const TRACEBACK = `<body style="background-color: #666666; color: black;">
<center>
<h2 style='font-family: "Arial", sans-serif'>
<p>Graphite encountered an unexpected error while handling your request.</p>
</h2>
<div style="width: 70%; text-align: left; background-color: black; color: #44ff22; border: thin solid gray;">
<pre>
Traceback (most recent call last):
  File &quot;graphite/render/evaluator.py&quot;, line 128, in evaluateTokens
    return func(requestContext, *args, **kwargs)
TypeError: scale() missing 1 required positional argument: &#x27;factor&#x27;

</pre>
</div>

</center>
`;

type Answer = readonly [status: number, body: string];

function asGraphiteWeb(targets: readonly string[], from: string): Answer {
  if (!/^-(?:\d+(?:min|h))+$/.test(from))
    return [400, "Invalid parameters (Invalid offset unit 'm')"];
  if (targets.includes(RATIO)) {
    const reason = 'Invalid parameters (unknown token in target evaluator)';
    return [400, `${reason}; targets: "${targets.join(', ')}"`];
  }
  if (targets.some((target) => target.startsWith('scale('))) return [500, TRACEBACK];
  const datapoints = [[20, Math.floor(Date.now() / 60_000) * 60]];
  const known = targets.filter((target) => target.startsWith('db.'));
  return [200, JSON.stringify(known.map((target) => ({ target, datapoints })))];
}

/** Starts a mock. `asked` gets the targets of each request. If `answer` returns null, the request stays open. */
async function mock(answer: (targets: string[], from: string, url: string) => Answer | null) {
  const asked: string[][] = [];
  const server = http.createServer((request, response) => {
    let form = '';
    request.on('data', (chunk: Buffer) => (form += chunk.toString()));
    request.on('end', () => {
      const query = new URLSearchParams(form || request.url?.split('?')[1]);
      asked.push(query.getAll('target'));
      const echo = `${request.url} ${request.headers.authorization}`;
      const answered = answer(query.getAll('target'), query.get('from') ?? '', echo);
      if (answered !== null) response.writeHead(answered[0]).end(answered[1]);
    });
  });
  const port = await listenOnNewPort(server);
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  return { asked, url: `http://127.0.0.1:${port}` };
}

/** Returns the results of the first polls. The interval leaves no time for a second attempt. */
function polls(count: number, settings: object, clock = realClock): Promise<readonly PollResult[]> {
  const stored = JSON.stringify({ from: '-5min', ...settings });
  const results = graphiteMonitor.run(
    { name: 'g', type: 'graphite', intervalMs: 20, timeoutMs: 60_000, settings: stored },
    {
      clock,
      node: unconfiguredNode,
      userAgent: 'test',
      lateAfterMs: 0,
      conditionsOf: () => [],
      random: { next: () => 0.5, uuid: () => '' },
      scheduler: asyncScheduler,
    },
  );
  return firstValueFrom(results.pipe(take(count), toArray()));
}

const valuesOf = (...results: readonly (PollResult | undefined)[]) =>
  Object.fromEntries(
    results.flatMap((result) => result?.readings.map(([name, value]) => [name, value]) ?? []),
  );

const paths = (count: number): string[] => Array.from({ length: count }, (_, i) => `db.s${i}`);

async function expectOnlyRefusedTargetsLost(url: string): Promise<void> {
  for (const [target, problem] of [
    [RATIO, `400 for the target ${RATIO}: Invalid parameters (unknown token in target evaluator)`],
    [
      SCALE,
      `500 for the target ${SCALE}: TypeError: scale() missing 1 required positional argument: 'factor'`,
    ],
  ]) {
    const [result] = await polls(1, { url, targets: ['db.used', target, 'db.size'] });
    expect(valuesOf(result)).toEqual({ 'db.used': 20, 'db.size': 20, 'g.up': 0 });
    expect(result?.problem).toBe(`answered ${problem}`);
  }
}

async function expectDurationsAsFrom(url: string): Promise<void> {
  for (const from of ['-5m', '5m', '5min', '-1h30m']) {
    const [result] = await polls(1, { url, targets: ['db.used'], from });
    expect([from, valuesOf(result)]).toEqual([from, { 'db.used': 20, 'g.up': 1 }]);
  }
  const [result] = await polls(1, { url, targets: ['db.used', 'db.size'], from: '-5M' });
  expect(result?.problem).toBe("answered 400: Invalid parameters (Invalid offset unit 'm')");
}

describe('a graphite monitor', () => {
  it('polls the other targets, and names the refused target with the reason', async () => {
    await expectOnlyRefusedTargetsLost((await mock(asGraphiteWeb)).url);
  });

  it('sends a from that is written like other durations in the syntax of Graphite', async () => {
    await expectDurationsAsFrom((await mock(asGraphiteWeb)).url);
  });

  longIt('does both with the real graphite-web', { timeout: 120_000 }, async () => {
    const graphite = await RealGraphite.start();
    const step = Math.floor((Date.now() / 1_000 - graphite.start) / 60) - 1;
    await graphite.send(['db.used', 'db.size'].map((series) => ({ series, value: 20, step })));
    await until(async () => {
      const results = await polls(1, { url: graphite.url, targets: ['db.*'] });
      return results[0]?.readings.length === 3;
    });
    await expectOnlyRefusedTargetsLost(graphite.url);
    await expectDurationsAsFrom(graphite.url);
  });

  it('finds one target among 1,024 in one poll, and then needs two requests until it works', async () => {
    const targets = paths(1_024).with(700, 'db.bad');
    const { asked, url } = await mock((wanted, from) =>
      wanted.includes('db.bad') && asked.length < 25 ? [400, 'no'] : asGraphiteWeb(wanted, from),
    );

    const results = await polls(4, { url, targets });

    expect(results[0]?.readings).toHaveLength(1_023 + 1);
    expect(results.map((result) => valuesOf(result)['g.up'])).toEqual([0, 0, 1, 1]);
    expect(asked.slice(22, 26).map(({ length }) => length)).toEqual([1_023, 1, 1_023, 1]);
    expect(asked[26]).toEqual(targets);
  });

  it('reaches every good target among many refused targets, with a limit for each poll', async () => {
    const targets = paths(60).map((path, i) => (i % 2 === 0 ? `scale(${path})` : path));
    const { asked, url } = await mock(asGraphiteWeb);

    const results = await polls(12, { url, targets });

    expect(Object.keys(valuesOf(...results))).toHaveLength(30 + 1);
    expect(results.at(-1)?.problem).toMatch(
      /target scale\(db.s0\): .*; 30 targets have no answer$/,
    );
    expect(asked.length).toBeLessThanOrEqual(12 * 25);
  });

  it.each([
    [500, 2],
    [400, 2],
    [503, 1],
    [401, 1],
  ])('asks a Graphite that answers everything with %i only %i times', async (status, requests) => {
    const { asked, url } = await mock(() => [status, '<html><h1>Out of\norder</h1></html>']);

    const results = await polls(2, { url, targets: paths(100) });

    expect(results[1]?.problem).toBe(`answered ${status}: Out of order`);
    expect(asked).toHaveLength(2 * requests);
  });

  it('keeps its answers if a later request of the poll fails in another way', async () => {
    const { url } = await mock((targets, from) =>
      targets.join() === SCALE ? [502, ''] : asGraphiteWeb(targets, from),
    );
    const [result] = await polls(1, { url, targets: ['db.used', SCALE] });
    expect(valuesOf(result)).toEqual({ 'db.used': 20, 'g.up': 0 });
    expect(result?.problem).toBe(`answered 502, for the target ${SCALE}`);
  });

  it('keeps its answers if a refused target then hangs', async () => {
    const clock = new StandingClock();
    const { url } = await mock((targets, from) => {
      if (targets.join() !== SCALE) return asGraphiteWeb(targets, from);
      clock.pass(59_000);
      return null;
    });
    const [result] = await polls(1, { url, targets: ['db.used', SCALE] }, clock);
    expect(valuesOf(result)).toEqual({ 'db.used': 20, 'g.up': 0 });
    expect(result?.problem).toBe(`no answer in time, for the target ${SCALE}`);
  });

  it('leaves out only the target whose answer is too large', async () => {
    const { url } = await mock((targets, from) =>
      targets.includes('*.*') ? [200, ' '.repeat(17 * 2 ** 20)] : asGraphiteWeb(targets, from),
    );
    const [result] = await polls(1, { url, targets: ['*.*', 'db.used'] });
    expect(valuesOf(result)).toEqual({ 'db.used': 20, 'g.up': 0 });
    expect(result?.problem).toMatch(/^answered over 16777216 bytes for the target \*\.\*: /);
  });

  it('quotes no secret that the error page repeats', async () => {
    const { url } = await mock((_targets, _from, echo) => [403, `denied: ${echo}`]);
    const withSecrets = `${url.replace('//', '//me:canary-word@')}/canary-path?key=canary-key`;
    const [result] = await polls(1, { url: withSecrets, targets: ['db.used'] });
    expect(result?.problem).toMatch(/^answered 403: denied: \*+.* Basic \*+=*$/);
    expect(result?.problem).not.toContain('canary');
  });
});
