import { once } from 'node:events';
import http, { type RequestListener } from 'node:http';
import net, { type AddressInfo } from 'node:net';
import os from 'node:os';
import { VirtualTimeScheduler, asyncScheduler, type SchedulerLike } from 'rxjs';
import { afterEach, describe, expect, it, vi } from 'vitest';
import type { Monitor } from '../../../../src/commands/config/config.ts';
import { timeOfPoint } from '../../../../src/commands/input/observe.ts';
import type { Random } from '../../../../src/io/base/ports/system.ts';
import { listenCarbon } from '../../../../src/io/connectors/monitors/carbon/carbon.ts';
import { demoWave } from '../../../../src/io/connectors/monitors/host/host-monitor.ts';
import { IngestCounters } from '../../../../src/io/connectors/monitors/ingest-counters.ts';
import { Monitors, type MonitorsOptions } from '../../../../src/io/connectors/monitors/monitors.ts';
import { listenOnNewPort } from '../../../support/listen.ts';
import { patientClock } from '../../../support/patient-clock.ts';
import { freePort } from '../../../support/ports.ts';
import { rawServer } from '../../base/http-client/servers.ts';
import { BASE, configOf } from '../../config/reading.ts';
import { KeepingIngest, KeepingLogger, StandingClock, unconfiguredNode } from './world.ts';

/** The first poll comes at once, and the others keep their interval. */
function steadyChance(): Random {
  const numbers = [0];
  return { next: () => numbers.pop() ?? 0.5, uuid: () => '' };
}

/** Nothing listens here. */
const NOBODY = `127.0.0.1:${await freePort()}`;

const closers: (() => unknown)[] = [];

afterEach(async () => {
  for (const close of closers.splice(0).reverse()) await close();
});

function running(
  scheduler: SchedulerLike = asyncScheduler,
  carbon: MonitorsOptions['carbon'] = null,
) {
  const ingest = new KeepingIngest();
  const logger = new KeepingLogger();
  const ingestCounters = new IngestCounters({ clock: new StandingClock(), logger });
  const monitors = new Monitors(
    { member: 'a', version: '0.1.0', carbon },
    {
      clock: patientClock,
      ingest,
      ingestCounters,
      logger,
      node: unconfiguredNode,
      random: steadyChance(),
      scheduler,
      conditionsOf: () => [],
    },
  );
  closers.push(() => monitors.stop());
  return { ingest, ingestCounters, logger, monitors };
}

async function server(answer: RequestListener) {
  const asked: string[] = [];
  const target = http.createServer((request, response) => {
    asked.push(`${request.method} ${request.url}`);
    answer(request, response);
  });
  const port = await listenOnNewPort(target);
  closers.push(() => {
    target.closeAllConnections();
    target.close();
  });
  return { asked, url: `http://127.0.0.1:${port}` };
}

function monitor(type: Monitor['type'], settings: object, others: Partial<Monitor> = {}): Monitor {
  // No test here is about the time limit, which a busy machine must not reach.
  const timing = { intervalMs: 400, timeoutMs: 20_000 };
  return { name: 'home', type, ...timing, settings: JSON.stringify(settings), ...others };
}

function httpMonitor(url: string, others: object = {}): Monitor {
  return monitor('http', { url, method: 'GET', expect_status: [], ...others });
}

describe('an http monitor', () => {
  it('observes that a target is up, with its status and its latency', async () => {
    const { asked, url } = await server((_, response) => response.end('well'));
    const { ingest, monitors } = running();
    monitors.apply([httpMonitor(`${url}/health`)]);
    await ingest.until(3);
    expect(asked[0]).toBe('GET /health');
    expect(ingest.offered[0]?.source).toBe('home');
    expect(ingest.readings()).toEqual([
      ['home.up', 1],
      ['home.status', 200],
      ['home.latency_ms', expect.any(Number)],
    ]);
    expect(ingest.readings()[2]?.[1]).toBeGreaterThan(0);
  });

  it('observes a target that is not up, with its status', async () => {
    const { url } = await server((_, response) => response.writeHead(503).end());
    const { ingest, logger, monitors } = running();
    monitors.apply([httpMonitor(url)]);
    await ingest.until(3);
    expect(ingest.readings().slice(0, 2)).toEqual([
      ['home.up', 0],
      ['home.status', 503],
    ]);
    expect(monitors.counters.get('home')).toEqual({ polls: 1, failures: 1 });
    expect(logger.lines[0]).toMatchObject({
      level: 'warn',
      fields: { monitor: 'home', problem: 'answered 503' },
    });
  });

  it.each([
    ['lines that end in LF alone', 'HTTP/1.1 200 OK\n\nwell', 1],
    ['100 Continue first', 'HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\n\r\nwell', 1],
    ['a body that breaks off', 'HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nwe', 0],
  ])('reads the status of an answer with %s', async (_title, bytes, up) => {
    const target = await rawServer((socket) => socket.end(bytes), { early: true });
    const { ingest, monitors } = running();
    monitors.apply([httpMonitor(target.url.href)]);
    await ingest.until(3);
    target.close();
    expect(ingest.readings().slice(0, 2)).toEqual([
      ['home.up', up],
      ['home.status', 200],
    ]);
  });

  it('treats the configured statuses as up', async () => {
    const { url } = await server((_, response) => response.writeHead(401).end());
    const { ingest, monitors } = running();
    monitors.apply([httpMonitor(url, { expect_status: [401, 403] })]);
    await ingest.until(3);
    expect(ingest.readings()[0]).toEqual(['home.up', 1]);
  });

  it('observes an unreachable target, and logs it once without its credentials', async () => {
    const { ingest, logger, monitors } = running();
    monitors.apply([
      httpMonitor(`http://me:canary@${NOBODY}/canary`, {}),
      { ...httpMonitor(`http://${NOBODY}/`), name: 'other' },
    ]);
    await ingest.until(6);
    expect(ingest.readings()).toContainEqual(['home.up', 0]);
    expect(ingest.readings()).toContainEqual(['home.status', 0]);
    expect(ingest.readings().map(([name]) => name)).not.toContain('home.latency_ms');
    const said = logger.lines.filter(({ fields }) => fields['monitor'] === 'home');
    expect(said.map(({ fields }) => fields['problem'])).toEqual([`${NOBODY}: ECONNREFUSED`]);
    expect(JSON.stringify(logger.lines)).not.toContain('canary');
  });

  it('polls again within its interval when the first attempt fails', async () => {
    let tries = 0;
    const { url } = await server((request, response) => {
      tries++;
      if (tries === 1) request.socket.destroy();
      else response.end();
    });
    const { ingest, monitors } = running();
    monitors.apply([{ ...httpMonitor(url), intervalMs: 60_000 }]);
    await ingest.until(3);
    expect(ingest.readings()[0]).toEqual(['home.up', 1]);
    expect(tries).toBe(2);
  });
});

/** Graphite's time. */
function nowSeconds(): number {
  return Math.floor(Date.now() / 1_000);
}

describe('a graphite monitor', () => {
  const settings = (url: string) => ({ url, targets: ['servers.*.load'], from: '-5min' });

  it('observes the newest value of each series, once', async () => {
    const at = nowSeconds() - 220;
    const answers = [
      [
        {
          target: 'a.load',
          datapoints: [
            [1, at + 100],
            [2, at + 160],
            [null, at + 220],
          ],
        },
        { target: 'cpu;host=b;dc=x', datapoints: [[5, at + 160]] },
        { target: 'empty', datapoints: [[null, at + 160]] },
        { target: 'sumSeries(a.load,b.load)', datapoints: [[7, at + 160]] },
      ],
      [
        {
          target: 'a.load',
          datapoints: [
            [2, at + 160],
            [3, at + 220],
          ],
        },
        { target: 'cpu;host=b;dc=x', datapoints: [[5, at + 160]] },
      ],
    ];
    const { asked, url } = await server((_, response) => {
      response.end(JSON.stringify(answers.shift() ?? []));
    });
    const { ingest, monitors } = running();
    monitors.apply([monitor('graphite', settings(`${url}/graphite/`))]);
    await ingest.until(6);
    expect(asked[0]).toBe(
      'GET /graphite/render?from=-5min&format=json&target=servers.*.load&noCache=1',
    );
    expect(ingest.readings().slice(0, 6)).toEqual([
      ['a.load', 2],
      ['cpu;dc=x;host=b', 5],
      ['sumSeries(a.load,b.load)', 7],
      ['home.up', 1],
      ['a.load', 3],
      ['home.up', 1],
    ]);
    const [first] = ingest.offered;
    expect([first?.replaces, timeOfPoint(first!, 0, Date.now())]).toEqual([
      true,
      1_000 * (at + 160),
    ]);
  });

  /** Answers every poll with a text in which NOW is the time of Graphite, in seconds. */
  async function answering(text: string, options: Partial<Monitor> = {}) {
    const { url } = await server((_, response) => {
      response.end(text.replaceAll('NOW', String(nowSeconds())));
    });
    const running_ = running();
    running_.monitors.apply([monitor('graphite', settings(url), options)]);
    return running_;
  }

  it.each<[string, string, [string, number][], Record<string, number>]>([
    [
      'an infinity, as Graphite writes it',
      '[{"target":"x.ratio","datapoints":[[1e9999,NOW]]},{"target":"x.load","datapoints":[[96,NOW]]}]',
      [['x.load', 96]],
      { 'not-a-number': 1 },
    ],
    [
      'minus infinity behind a value',
      '[{"target":"x.ratio","datapoints":[[7,NOW],[-1e9999,NOW]]},{"target":"x.load","datapoints":[[96,NOW]]}]',
      [
        ['x.ratio', 7],
        ['x.load', 96],
      ],
      { 'not-a-number': 1 },
    ],
    [
      'the texts of Python for infinities and NaN',
      '[{"target":"x.a","datapoints":[[NaN,NOW]]},{"target":"x.b","datapoints":[[-Infinity,NOW]]},{"target":"NaN","datapoints":[[96,NOW]]}]',
      [['NaN', 96]],
      { 'not-a-number': 2 },
    ],
    [
      'the texts of Go servers for infinities, and None',
      '[{"target":"x.a","datapoints":[[+Inf,NOW],[-Inf,NOW],[inf,NOW],[-inf,NOW],[-nan,NOW],[None,NOW]]},{"target":"+Inf","datapoints":[[96,NOW]]}]',
      [['+Inf', 96]],
      { 'not-a-number': 5 },
    ],
    [
      'names with the escapes of Go',
      String.raw`[{"target":"a\x01\a\v","datapoints":[[1,NOW]]},{"target":"b\xff","datapoints":[[1,NOW]]},{"target":"c\U0001f525\\x41","datapoints":[[96,NOW]]}]`,
      [['c🔥\\x41', 96]],
      { 'bad-name': 2 },
    ],
    [
      'texts, booleans and lists in place of a value',
      '[{"target":"x.a","datapoints":[["1",NOW],[true,NOW],[[1],NOW],[{},NOW],[96,NOW]]}]',
      [['x.a', 96]],
      { 'bad-point': 4 },
    ],
    [
      'points without a time, and items that are not points',
      '[{"target":"x.a","datapoints":[[1],[2,null],[3,"NOW"],[4,1e9999],5,null,[96,NOW]]}]',
      [['x.a', 96]],
      { 'bad-point': 6 },
    ],
    [
      'items that are not series, next to one that is',
      '[null,5,{"target":7,"datapoints":[]},{"target":"y"},{"target":"z","datapoints":{}},{"target":"x.a","datapoints":[[96,NOW]]}]',
      [['x.a', 96]],
      { 'bad-point': 5 },
    ],
    [
      'invalid names',
      `[{"target":"","datapoints":[[1,NOW]]},{"target":"a\\u0000b","datapoints":[[1,NOW]]},{"target":"${'n'.repeat(4_097)}","datapoints":[[1,NOW]]},{"target":"\\ud800","datapoints":[[1,NOW]]},{"target":"...","datapoints":[[1,NOW]]},{"target":"x.a","datapoints":[[96,NOW]]}]`,
      [['x.a', 96]],
      { 'bad-name': 5 },
    ],
    [
      'numbers at the ends of what a double holds',
      '[{"target":"x.a","datapoints":[[123456789012345678901234567890,NOW]]},{"target":"x.b","datapoints":[[-0,NOW]]},{"target":"x.c","datapoints":[[1e308,NOW]]}]',
      [
        ['x.a', 1.2345678901234568e29],
        ['x.b', -0],
        ['x.c', 1e308],
      ],
      {},
    ],
    [
      'a key twice, of which the last counts',
      '[{"target":"x.a","target":"x.b","datapoints":[[96,NOW]]}]',
      [['x.b', 96]],
      {},
    ],
    [
      'two series of one name',
      '[{"target":"x.web","datapoints":[[1,NOW]]},{"target":"x.web","datapoints":[[99,NOW]]}]',
      [['x.web', 1]],
      { 'duplicate-name': 1 },
    ],
    [
      'two series of one name, of which the first has no value',
      '[{"target":"x.web","datapoints":[[null,NOW]]},{"target":"x..web","datapoints":[[99,NOW]]}]',
      [['x.web', 99]],
      {},
    ],
    [
      'one series twice, because its targets overlap',
      '[{"target":"x.web","datapoints":[[1,NOW]]},{"target":"x.web","datapoints":[[1,NOW]]}]',
      [['x.web', 1]],
      {},
    ],
    [
      'a series with the name of one that the monitor itself observes',
      '[{"target":"home.up","datapoints":[[0,NOW]]},{"target":"x.web","datapoints":[[1,NOW]]}]',
      [['x.web', 1]],
      { 'duplicate-name': 1 },
    ],
    [
      'empty path elements',
      '[{"target":"n2..a.b","datapoints":[[5,NOW]]},{"target":".n3.a.","datapoints":[[6,NOW]]}]',
      [
        ['n2.a.b', 5],
        ['n3.a', 6],
      ],
      {},
    ],
  ])(
    'that gets %s judges the rest, reports up, and counts what it cannot judge',
    async (_story, text, readings, dropped) => {
      const { ingest, ingestCounters, monitors } = await answering(text);
      await ingest.until(readings.length + 1);
      expect(ingest.readings().slice(0, readings.length + 1)).toEqual([
        ...readings,
        ['home.up', 1],
      ]);
      const counted = Object.entries(ingestCounters.dropped).filter(([, count]) => count > 0);
      expect(Object.fromEntries(counted)).toEqual(dropped);
      const [report] = monitors.reports();
      expect(report).toMatchObject({ name: 'home', problem: null });
      expect(
        Object.fromEntries(report?.dropped.map(({ count, reason }) => [reason, count]) ?? []),
      ).toEqual(dropped);
    },
  );

  it('handles a deeply nested answer and one with long names, and logs little of them', async () => {
    const deep = `${'['.repeat(100_000)}${']'.repeat(100_000)}`;
    const long = 'n'.repeat(1_000_000);
    const text = `[{"target":"x.deep","datapoints":[[${deep},NOW],[1,NOW]]},{"target":${deep}},{"target":"${long}","datapoints":[[1,NOW]]}]`;
    const { ingest, monitors } = await answering(text);
    await ingest.until(2);
    expect(ingest.readings().slice(0, 2)).toEqual([
      ['x.deep', 1],
      ['home.up', 1],
    ]);
    const samples = monitors.reports()[0]?.dropped.map(({ sample }) => sample) ?? [];
    expect(samples).toHaveLength(2);
    expect(samples.join('').length).toBeLessThan(1_000);
  });

  it('drops a name that is not UTF-8, because it could become the name of another series', async () => {
    const { url } = await server((_, response) => {
      const text = `[{"target":"gr\xf6sse","datapoints":[[1,${nowSeconds()}]]},{"target":"x","datapoints":[[2,${nowSeconds()}]]}]`;
      response.end(Buffer.from(text, 'latin1'));
    });
    const { ingest, ingestCounters, monitors } = running();
    monitors.apply([monitor('graphite', settings(url))]);
    await ingest.until(2);
    expect(ingest.readings().slice(0, 2)).toEqual([
      ['x', 2],
      ['home.up', 1],
    ]);
    expect(ingestCounters.dropped['bad-point']).toBe(1);
  });

  it('logs once that a name is not unique, with the target, however often it polls', async () => {
    const text =
      '[{"target":"x.web","datapoints":[[1,NOW]]},{"target":"x.web","datapoints":[[99,NOW]]}]';
    const { ingest, logger, monitors } = await answering(text, { intervalMs: 100 });
    while ((monitors.counters.get('home')?.polls ?? 0) < 4)
      await ingest.until(ingest.readings().length + 1);
    const said = logger.lines.filter(({ fields }) => fields['reason'] === 'duplicate-name');
    expect(said).toMatchObject([
      { level: 'warn', fields: { source: 'home', sample: 'x.web (judged: 1, not judged: 99)' } },
    ]);
  });

  it('counts a point that it cannot judge once, although Graphite returns it again', async () => {
    const at = nowSeconds();
    const text = `[{"target":"x.ratio","datapoints":[[1e9999,${at}]]},{"target":"x.web","datapoints":[[1,${at}]]},{"target":"x.web","datapoints":[[2,${at}]]}]`;
    const { ingest, ingestCounters, monitors } = await answering(text, { intervalMs: 100 });
    while ((monitors.counters.get('home')?.polls ?? 0) < 3)
      await ingest.until(ingest.readings().length + 1);
    expect(ingestCounters.dropped).toMatchObject({ 'not-a-number': 1, 'duplicate-name': 1 });
  });

  it('does not count an hour-old point as a reading, but makes its series known', async () => {
    const { url } = await server((_, response) => {
      const at = nowSeconds();
      response.end(
        JSON.stringify([
          {
            target: 'dead',
            datapoints: [
              [5, at - 3_660],
              [5, at - 3_600],
              [null, at],
            ],
          },
          {
            target: 'daily',
            datapoints: [
              [6, at - 172_800],
              [7, at - 86_400],
            ],
          },
          { target: 'ahead', datapoints: [[8, at + 7_200]] },
        ]),
      );
    });
    const { ingest, ingestCounters, monitors } = running();
    monitors.apply([monitor('graphite', settings(url))]);
    await ingest.until(3);
    expect(ingest.readings().slice(0, 3)).toEqual([
      ['daily', 7],
      ['ahead', 8],
      ['home.up', 1],
    ]);
    expect(ingest.offered[0]?.names).toContain('dead');
    expect(ingestCounters.dropped.late).toBe(1);
  });

  it('detects a series name that another monitor also has, and both are judged', async () => {
    const { url } = await server((_, response) => {
      response.end(`[{"target":"x.web","datapoints":[[1,${nowSeconds()}]]}]`);
    });
    const { ingest, logger, monitors } = running();
    const timing = { intervalMs: 100 };
    monitors.apply([
      monitor('graphite', settings(url), { ...timing, name: 'a' }),
      monitor('graphite', settings(url), { ...timing, name: 'b' }),
    ]);
    const names = () => ingest.readings().map(([name]) => name);
    while (names().filter((name) => name === 'x.web').length < 2 || !names().includes('b.up')) {
      await ingest.until(ingest.readings().length + 1);
    }
    const said = logger.lines.filter(({ message }) => message.startsWith('two monitors'));
    expect(said).toHaveLength(1);
    expect(said[0]?.fields).toMatchObject({ series: 'x.web' });
    expect(monitors.reports().filter(({ shared }) => shared !== null)).toHaveLength(1);
  });

  it('sends the query of its URL as it is written, and reads an answer with a byte order mark', async () => {
    const { asked, url } = await server((_, response) => response.end('\uFEFF[]'));
    const { ingest, monitors } = running();
    monitors.apply([
      monitor('graphite', settings(`${url}/?storage_step=30s&q=a:b%20c&format=csv`)),
    ]);
    await ingest.until(1);
    expect(asked[0]).toBe(
      'GET /render?storage_step=30s&q=a:b%20c&from=-5min&format=json&target=servers.*.load&noCache=1',
    );
    expect(ingest.readings()[0]).toEqual(['home.up', 1]);
  });

  it('logs once that its targets give no point', async () => {
    const { ingest, logger } = await answering('[]', { intervalMs: 100 });
    await ingest.until(2);
    expect(logger.lines).toMatchObject([{ level: 'warn', message: 'monitor has no readings' }]);
  });

  it('sends many targets as a form, because a URL could be too long', async () => {
    let form = '';
    const { asked, url } = await server((request, response) => {
      request.setEncoding('utf8').on('data', (part: string) => (form += part));
      request.on('end', () => response.end('[]'));
    });
    const targets = Array.from({ length: 500 }, (_, i) => `servers.${i}.load`);
    const { ingest, monitors } = running();
    monitors.apply([monitor('graphite', { ...settings(url), targets })]);
    await ingest.until(1);
    expect(asked[0]).toBe('POST /render');
    expect(new URLSearchParams(form).getAll('target')).toEqual(targets);
  });

  it.each([
    ['an error', 500, '[]', 'answered 500'],
    ['a page', 200, '<html>', 'did not answer with a JSON list of series'],
    ['JSON of another shape', 200, '[{"target":1}]', 'did not answer with a JSON list of series'],
    ['a null among the series', 200, '[null]', 'did not answer with a JSON list of series'],
    ['a point that is none', 200, '[{"target":"a","datapoints":[5]}]', 'did not answer'],
  ])('that gets %s observes that Graphite is not up', async (_story, status, body, problem) => {
    const { url } = await server((_, response) => response.writeHead(status).end(body));
    const { ingest, logger, monitors } = running();
    monitors.apply([monitor('graphite', settings(url))]);
    await ingest.until(1);
    expect(ingest.readings()[0]).toEqual(['home.up', 0]);
    expect(logger.lines[0]?.fields['problem']).toContain(problem);
  });
});

describe.each(['http', 'graphite'] as const)('the http_config of a %s monitor', (type) => {
  const targets = type === 'graphite' ? ['a'] : undefined;

  /** Whether the target is up at the first poll of a monitor that the reader has made. */
  async function polled(url: string, http_config: object | undefined) {
    const monitors = [{ name: 'home', [type]: { url, targets, http_config } }];
    const [read] = configOf(`${BASE}monitors: ${JSON.stringify(monitors)}`).monitors;
    const world = running();
    world.monitors.apply([{ ...(read as Monitor), intervalMs: 60_000, timeoutMs: 20_000 }]);
    await world.ingest.until(1);
    return { up: world.ingest.readings()[0]?.[1], logger: world.logger };
  }

  it('gives it a token, headers and a proxy', async () => {
    let headers = {};
    const proxy = await server((request, response) => {
      ({ headers } = request);
      response.end('[]');
    });
    const { url } = await server((_, response) => response.writeHead(500).end());
    const { up } = await polled(url, {
      authorization: { credentials: 'canary' },
      http_headers: { 'X-Scope-OrgID': { values: ['ops'] } },
      proxy_url: proxy.url,
    });
    expect(up).toBe(1);
    expect(proxy.asked[0]).toContain(`GET ${url}/`);
    expect(headers).toMatchObject({ authorization: 'Bearer canary', 'x-scope-orgid': 'ops' });
  });

  it('logs in with OAuth 2, and again after a 401', async () => {
    let tokens = 0;
    const { url } = await server((request, response) => {
      response.setHeader('content-type', 'application/json');
      if (request.url === '/token') response.end(`{"access_token": "t${++tokens}"}`);
      else response.writeHead(request.headers.authorization === 'Bearer t2' ? 200 : 401).end('[]');
    });
    const oauth2 = { client_id: 'a', client_secret: 'b', token_url: `${url}/token` };
    expect(await polled(url, { oauth2 })).toMatchObject({ up: 1 });
  });

  it('decides about redirects, which only Graphite follows by default', async () => {
    const { url } = await server((request, response) => {
      if (request.url === '/moved') response.end('[]');
      else response.writeHead(302, { location: '/moved' }).end();
    });
    const configs = [{ follow_redirects: true }, { follow_redirects: false }, undefined];
    const results = await Promise.all(configs.map((config) => polled(url, config)));
    expect(results.map(({ up }) => up)).toEqual([1, 0, type === 'graphite' ? 1 : 0]);
    expect(results[1]?.logger.lines[0]?.fields['problem']).toMatch(/302: .*follow_redirects/);
  });
});

describe('a host monitor', () => {
  const names = ['host.load1', 'host.memory.used_percent', 'host.uptime_seconds'];

  it('samples this machine: load, memory, disk, uptime, and from the second sample on processors', async () => {
    const { ingest, monitors } = running();
    monitors.apply([monitor('host', {}, { intervalMs: 100 })]);
    // After a pause two samples may fall into one tick of the kernel, and the second has no share.
    await expect
      .poll(() => ingest.offered.map((each) => each.names))
      .toContainEqual([...names, 'host.cpu.used_percent', 'host.disk.used_percent']);
    expect(ingest.offered[0]?.names).toEqual([...names, 'host.disk.used_percent']);
    for (const [name, value] of ingest.readings()) {
      expect(value).toBeGreaterThanOrEqual(0);
      if (name.endsWith('percent')) expect(value).toBeLessThanOrEqual(100);
    }
  });

  it('gives at most 100 % although the idle time of the kernel goes back', async () => {
    let samples = 0;
    const cpus = vi.spyOn(os, 'cpus').mockImplementation(() => {
      samples++;
      const times = { user: 100 * samples, nice: 0, sys: 0, irq: 0, idle: 1e6 - 10 * samples };
      return [{ model: '', speed: 0, times }];
    });
    closers.push(() => cpus.mockRestore());
    const { ingest, monitors } = running();
    monitors.apply([monitor('host', {}, { intervalMs: 10 })]);
    await ingest.until(9);
    expect(ingest.readings()).toContainEqual(['host.cpu.used_percent', 100]);
  });

  it('sends its samples as carbon lines when there is a listener to send them to', async () => {
    const logger = new KeepingLogger();
    const ingest = new KeepingIngest();
    const ingestCounters = new IngestCounters({ clock: new StandingClock(), logger });
    const modules = { clock: patientClock, ingest, ingestCounters, logger };
    const started = await listenCarbon({ host: '127.0.0.1', port: 0 }, modules);
    if (!started.ok) throw new Error(started.message);
    closers.push(() => started.listener.stop());
    const port = Number(started.listener.address.split(':')[1]);
    const { ingest: direct, monitors } = running(asyncScheduler, { host: '127.0.0.1', port });
    monitors.apply([monitor('host', { demo: true }, { intervalMs: 60_000 })]);
    await ingest.until(5);
    expect(ingest.offered[0]?.source).toBe('carbon');
    expect(ingest.readings().map(([name]) => name)).toEqual([
      ...names,
      'host.disk.used_percent',
      'demo.wave',
    ]);
    expect(direct.offered).toEqual([]);
  });

  it('reconnects to a listener that was down', async () => {
    const lines: string[] = [];
    const listener = net.createServer((socket) => {
      socket.setEncoding('utf8').once('data', (part: string) => {
        lines.push(part);
        socket.destroy();
      });
    });
    listener.listen(0, '127.0.0.1');
    await once(listener, 'listening');
    closers.push(() => listener.close());
    const { port } = listener.address() as AddressInfo;
    const { monitors } = running(asyncScheduler, { host: '127.0.0.1', port });
    monitors.apply([monitor('host', {}, { intervalMs: 100 })]);
    await once(listener, 'connection');
    await once(listener, 'connection');
    expect(lines[0]).toMatch(/^host\.load1 [\d.]+ \d{10}\n/);
  });

  it('has a demo wave that rises for twenty seconds and falls for twenty', () => {
    expect([0, 10, 20, 30, 40, 50].map((second) => demoWave(second * 1_000))).toEqual([
      0, 50, 100, 50, 0, 50,
    ]);
  });
});

describe('a new configuration', () => {
  it('restarts the monitors that changed and no others', () => {
    const scheduler = new VirtualTimeScheduler();
    const { monitors } = running(scheduler);
    const kept = { ...httpMonitor(`http://${NOBODY}/`), name: 'kept' };
    const changed = { ...httpMonitor(`http://${NOBODY}/`), name: 'changed' };
    const removed = { ...httpMonitor(`http://${NOBODY}/`), name: 'removed' };
    monitors.apply([kept, changed, removed]);
    const before = new Map(monitors.counters);
    monitors.apply([{ ...kept }, { ...changed, intervalMs: 500 }]);
    expect([...monitors.counters.keys()].sort()).toEqual(['changed', 'kept']);
    expect(monitors.counters.get('kept')).toBe(before.get('kept'));
    expect(monitors.counters.get('changed')).not.toBe(before.get('changed'));
  });

  it('without monitors stops all, and aborts their requests', async () => {
    const { asked, url } = await server(() => {});
    const { ingest, monitors } = running();
    monitors.apply([httpMonitor(url)]);
    while (asked.length === 0) await new Promise((resolve) => setImmediate(resolve));
    monitors.apply([]);
    monitors.stop();
    expect(monitors.counters.size).toBe(0);
    expect(ingest.offered).toEqual([]);
  });

  it('with a monitor that this build cannot read causes a warning, and runs the others', async () => {
    const { url } = await server((_, response) => response.end());
    const { ingest, logger, monitors } = running();
    monitors.apply([monitor('http', { nothing: 1 }, { name: 'odd' }), httpMonitor(url)]);
    await ingest.until(3);
    expect(ingest.readings()[0]).toEqual(['home.up', 1]);
    expect(logger.lines[0]).toMatchObject({ level: 'error', fields: { monitor: 'odd' } });
  });
});
