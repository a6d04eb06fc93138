/** Small inputs whose cost is a product of sizes, on the real program under a memory limit of 256 MiB. */

import path from 'node:path';
import { expect, it } from 'vitest';
import { StoredData } from '../../released/stored-data.ts';
import { hasTool } from '../../support/tools.ts';
import { configFile, isReady, Receiver, scratch, start, until, type Daemon } from './program.ts';

const LIMITED = { TOCSIN_MEMORY_LIMIT: '256Mi' };

const LONG_LABEL = { b: 'x'.repeat(30_000) };
const BRACES = '{p,q,r,s}'.repeat(5);
const WIDE_PATTERN = BRACES + 'x'.repeat(3_900);

function numbered<Value>(count: number, valueOf: (i: number) => Value): Record<string, Value> {
  return Object.fromEntries(Array.from({ length: count }, (_, i) => [`a${i}`, valueOf(i)]));
}

function heartbeat(annotations: object, labels: object = LONG_LABEL): object {
  return { interval: '1s', grace: '0s', labels, annotations };
}

function checkOfInputs(count: number, pattern: string): object {
  return { series: numbered(count, (i) => `${pattern}${i}`), when: 'max(a0) > 1' };
}

const REPEATED_LABEL = heartbeat({ a: '{{.Labels.b}}'.repeat(2_600) });

type Request = readonly [method: string, path: string, body?: object];

const put = (key: string, body: object): Request => ['PUT', `/tocsin/v1/${key}`, body];
const putAnnotation = (text: string): Request => put('heartbeats/h', heartbeat({ a: text }));
const putCheck = (keys: object): Request => put('checks/c', { series: 'a.*', above: 1, ...keys });

const TOO_LONG = /^"annotations\.a\d*: is too long when it is rendered/;
const TOO_SLOW = /^"annotations\.a\d*: takes too long to render/;
const TOO_WIDE = /its braces expand to \d+ characters/;

const POISONS: Readonly<Record<string, readonly [Request, RegExp]>> = {
  'a long label 2,600 times': [put('heartbeats/h', REPEATED_LABEL), TOO_LONG],
  'a preview of seven wide patterns': [
    ['POST', '/tocsin/v1/preview', { check: checkOfInputs(7, WIDE_PATTERN), from: '-1h' }],
    TOO_WIDE,
  ],
  'a long label in a loop': [putAnnotation('{{range 9000}}{{$labels.b}}{{end}}'), TOO_LONG],
  'a long label in 250 annotations': [
    putCheck({ labels: LONG_LABEL, annotations: numbered(250, () => '{{$labels.b}}') }),
    TOO_LONG,
  ],
  'a loop in each of 250 annotations': [
    putCheck({ annotations: numbered(250, (i) => `{{range ${9_000 + i}}}{{end}}`) }),
    TOO_SLOW,
  ],
  'a long label as 15,000 arguments': [
    putAnnotation(`{{$b := $labels.b}}{{with $b}}{{println${' .'.repeat(15_000)}}}{{end}}`),
    TOO_SLOW,
  ],
  'a text that doubles': [
    putAnnotation('{{$x := "ab"}}{{range 40}}{{$x = print $x $x}}{{end}}{{$x}}'),
    TOO_SLOW,
  ],
  'a loop over 15,000 operands': [
    putAnnotation(`{{range 4000}}{{$x := and${' 1'.repeat(15_000)}}}{{end}}`),
    TOO_SLOW,
  ],
  'a large regular expression in a loop': [
    putAnnotation(`{{range $i := 999}}{{match (print "${'a{999}'.repeat(15)}" $i) ""}}{{end}}`),
    TOO_SLOW,
  ],
  'a replacement with 9,000 references': [
    putAnnotation(`{{reReplaceAll "x" "${'$0'.repeat(9_000)}" (slice $labels.b 0 999)}}`),
    TOO_SLOW,
  ],
  'a check with a wide pattern': [putCheck({ series: `${WIDE_PATTERN}*` }), TOO_WIDE],
  'a pattern of 80 parts with braces': [
    putCheck({ series: Array(80).fill(`*${BRACES}`).join('.') }),
    TOO_WIDE,
  ],
  'eight patterns of 2,000 parts': [
    put('checks/c', checkOfInputs(8, 'a.'.repeat(2_000))),
    /a pattern has over 128 parts/,
  ],
  'eight inputs that each fit': [
    put('checks/c', checkOfInputs(8, BRACES + 'x'.repeat(50))),
    TOO_WIDE,
  ],
  'a query of series': [['GET', `/tocsin/v1/series?match=${WIDE_PATTERN}`], TOO_WIDE],
  'an alert of Hosted Graphite': [
    [
      'POST',
      '/v2/alerts/',
      { name: 'a', metric: WIDE_PATTERN, alert_criteria: { type: 'above', above_value: 1 } },
    ],
    TOO_WIDE,
  ],
  'costly regular expressions in 70 routes': [
    putCheck({
      routes: Array.from({ length: 70 }, (_, i) => ({ matchers: [`series=~".*a.{${400 - i}}"`] })),
    }),
    /^"routes: its regular expressions take over/,
  ],
  'a regular expression on a long label': [
    putCheck({ labels: LONG_LABEL, routes: [{ matchers: ['b=~".*x.{400}"'] }] }),
    /^"routes: its regular expressions take over/,
  ],
};

async function setUp() {
  const folder = await scratch();
  const hook = await Receiver.listen();
  const config = await configFile(
    folder,
    `route: {receiver: team, group_by: [alertname], group_wait: 0s}
receivers: [{name: team, webhook_configs: [{url: '${hook.url}', max_alerts: 10}]}]`,
  );
  return { options: { config, dataDir: path.join(folder, 'data') }, ...pagingOf(hook) };
}

function pagingOf(hook: Receiver) {
  const notified = (name: string) =>
    hook.notifications.find(({ groupLabels }) => groupLabels['alertname'] === name);
  /** Pushes an alert, and waits for its notification. */
  const page = async (daemon: Daemon, alertname: string): Promise<void> => {
    await until(async () => (await daemon.post('/api/v2/alerts', [{ labels: { alertname } }])).ok);
    await until(() => notified(alertname) !== undefined);
  };
  return { notified, page };
}

async function started(options: Parameters<typeof start>[0]): Promise<Daemon> {
  const daemon = await start(options);
  await until(() => isReady(daemon));
  return daemon;
}

it('poison inputs are refused, and a notification goes out meanwhile', async () => {
  const { options, page } = await setUp();
  const daemon = await started({ ...options, env: LIMITED });
  const times: string[] = [];
  for (const [name, [[method, where, body], reason]] of Object.entries(POISONS)) {
    const since = performance.now();
    const elapsed = (): number => Math.round(performance.now() - since);
    const sent = fetch(daemon.url(where), { method, body: body ? JSON.stringify(body) : null });
    const paged = page(daemon, name).then(elapsed);
    const answer = await sent;
    const refusedMs = elapsed();
    expect([name, answer.status, await answer.text()]).toEqual([
      name,
      400,
      expect.stringMatching(reason),
    ]);
    times.push(`${name}: refused after ${refusedMs} ms, notified after ${await paged} ms`);
  }
  console.info(times.join('\n'));
}, 120_000);

it.skipIf(!hasTool('faketime'))(
  'poison definitions that release 0.2.0 has stored work, also after a restart',
  async () => {
    // The archive has three definitions that this build would refuse:
    // - the checks Wide and Inputs have patterns that consist of `BRACES` and 100 times x;
    // - the heartbeat Long has the labels and annotations of `REPEATED_LABEL`.
    const stored = await StoredData.unpack('58267eae-poison');
    const { notified, page } = pagingOf(stored.pager);

    let daemon = await stored.start({ env: LIMITED });
    const name = `pqrsp${'x'.repeat(100)}`;
    await daemon.carbon(`wide.${name}y 2\nwide.${name} 2\n${name}0 2\n`);
    await until(() => ['Wide', 'Inputs', 'Long'].every((each) => notified(each) !== undefined));
    expect(notified('Wide')?.alerts.map(({ labels }) => labels['series'])).toEqual([
      `wide.${name}`,
    ]);
    expect(notified('Long')?.alerts[0]?.annotations['a']).toMatch(/^x{99336}… \[cut\]$/);
    await page(daemon, 'BeforeRestart');

    await daemon.kill('SIGKILL');
    daemon = await stored.start({ env: LIMITED });
    await page(daemon, 'AfterRestart');
    expect(await daemon.getWhenReady('/api/v2/alerts')).toHaveLength(5);
  },
  240_000,
);

it('checks with long patterns are refused before they fill the heap together', async () => {
  const { options, page } = await setUp();
  const daemon = await started({ ...options, env: LIMITED });
  let answer = new Response();
  for (let i = 0; i < 100 && answer.ok; i++) {
    const body = JSON.stringify(checkOfInputs(8, `${i}${'*a'.repeat(100)}.${'b.'.repeat(60)}`));
    answer = await fetch(daemon.url(`/tocsin/v1/checks/c${i}`), { method: 'PUT', body });
  }
  expect(await answer.text()).toMatch(/patterns.*heap/);
  await daemon.define('checks/Usual', { series: 'servers.*.{cpu,load}', above: 1 });
  await page(daemon, 'Meanwhile');
}, 120_000);

const MANY_INSTANCES: Readonly<Record<string, object>> = {
  'a long label': { labels: LONG_LABEL },
  'a long annotation': { annotations: { a: 'x'.repeat(60_000) } },
  '250 labels': { labels: numbered(250, (i) => `value ${i}`) },
  'an annotation that renders long': {
    annotations: { a: `{{range 60}}${'x'.repeat(1_000)}{{end}}{{$labels.series}}` },
  },
  '256 routes that continue': { routes: Array.from({ length: 256 }, () => ({ continue: true })) },
};

it.for(Object.entries(MANY_INSTANCES))(
  'a node notifies, also after a restart, while 10,000 series breach a check with %s',
  { timeout: 120_000 },
  async ([, keys]) => {
    const { notified, options, page } = await setUp();
    const daemon = await started({ ...options, env: LIMITED });
    await daemon.define('checks/Many', { series: 'many.*', above: 1, ...keys });
    await daemon.carbon(Array.from({ length: 10_000 }, (_, i) => `many.s${i} 2\n`).join(''));
    await until(() => notified('Many') !== undefined);
    await page(daemon, 'Meanwhile');
    await daemon.kill('SIGTERM');
    await page(await started({ ...options, env: LIMITED }), 'AfterRestart');
    expect(daemon.process.exitCode).toBe(0);
  },
);
