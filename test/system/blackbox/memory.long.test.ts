/** More ways to fill a small heap: checks, large groups, reloads, and a limit of the whole process. */

import { expect, it } from 'vitest';
import { configFile, isReady, Receiver, scratch, start, until, type Daemon } from './program.ts';

const CONFIG = `
max_series: 3
route: {receiver: nobody, group_by: [alertname]}
receivers: [{name: nobody}]
checks: [{name: Hi, series: '*', above: 9}]
`;

it('under a memory limit of 100 MiB new alerts are refused, and known ones are still refreshed and notified', async () => {
  const { daemon, receiver } = await startWith100MiB();
  expect(daemon.log.join('\n')).toContain('"memoryLimitBytes":104857600');
  const pushRound = async (round: number): Promise<number> => {
    const alerts = Array.from({ length: 8 }, (_, i) => ({
      labels: { alertname: `Storm${round}`, instance: `${i}` },
      annotations: { description: `${round}-${i} ${'stack '.repeat(2_000)}` },
    }));
    const response = await daemon.post('/api/v2/alerts', alerts);
    await response.arrayBuffer();
    return response.status;
  };

  // 400 rounds are 38 MB of text, which the heap of V8 would hold.
  let round = 0;
  while (round < 400 && (await pushRound(round)) === 200) round++;
  expect(round).toBeGreaterThan(10);
  expect(round).toBeLessThan(400);
  await until(async () => (await pushRound(0)) === 200);
  await until(() => receiver.notifications.length >= round);

  const past = await fetch(daemon.url('/tocsin/v1/history/timeline'));
  expect([past.status, await past.text()]).toEqual([503, expect.stringContaining('memory limit')]);
  const metrics = await (await fetch(daemon.url('/metrics'))).text();
  expect(metrics).toContain('tocsin_memory_limit_bytes 104857600\n');
  expect(metrics).toMatch(/tocsin_state_refused_total\{limit="memory"\} [1-9]/);
}, 120_000);

it('a memory limit of 100 MiB holds the 2,500 alerts that the manual promises', async () => {
  // given
  const { daemon, receiver } = await startWith100MiB();
  const endsAt = new Date(Date.now() + 3_600_000).toISOString();
  const alertOf = (n: number) => ({
    labels: {
      alertname: `Problem${Math.floor(n / 10)}`,
      instance: `host-${n}.example.org:9100`,
      job: 'node',
      namespace: 'prod',
      pod: `pod-${n}`,
      severity: 'warning',
    },
    annotations: { description: `${n} ${'text '.repeat(90)}` },
    endsAt,
  });
  // when
  for (let first = 0; first < 2_500; first += 50) {
    const alerts = Array.from({ length: 50 }, (_, i) => alertOf(first + i));
    // The node may refuse a push until its next garbage collection. Prometheus also sends a refused alert again.
    await until(async () => (await daemon.post('/api/v2/alerts', alerts)).ok);
  }
  // then
  expect(await count(daemon, 'firing')).toBe(2_500);
  await until(() => receiver.notifications.length >= 250);
}, 120_000);

it('when more series breach than a heap of 96 MiB has room for alerts, the others wait, also after a restart', async () => {
  // given
  const dataDir = `${await scratch()}/data`;
  const config = await configFile(await scratch(), CONFIG.replace('max_series: 3', ''));
  const env = { NODE_OPTIONS: '--max-old-space-size=96' };
  const readAll = async (to: Daemon, value: number): Promise<void> => {
    for (let part = 0; part < 30; part++) {
      const readings = Array.from({ length: 2_000 }, (_, i) => ({
        series: `s${part}-${i}`,
        value,
      }));
      // The node may refuse input for a moment, while the journal still holds the entries of the storm.
      await until(async () => (await to.post('/tocsin/v1/observations', { readings })).ok);
    }
  };
  const daemon = await start({ config, dataDir, env });
  await until(() => isReady(daemon));
  await readAll(daemon, 1);
  // when
  await readAll(daemon, 10);
  // then
  await until(() => daemon.log.some((line) => line.includes('alerts of checks are deferred')));
  expect(await count(daemon, 'firing')).toBeGreaterThan(1_000);
  await daemon.kill('SIGKILL');
  const again = await start({ config, dataDir, env });
  await until(() => isReady(again));
  expect(await count(again, 'deferred')).toBeGreaterThan(1_000);
  await readAll(again, 1);
  expect([await count(again, 'firing'), await count(again, 'deferred')]).toEqual([0, 0]);
}, 120_000);

it('all checks on all series that a heap of 96 MiB has accepted breach at once, and the node restarts', async () => {
  // given
  const dataDir = `${await scratch()}/data`;
  const checks = Array.from(
    { length: 40 },
    (_, i) => `{name: Hi${i}, series: '*', above: 9, for: 1h}`,
  );
  const text = `route: {receiver: nobody}\nreceivers: [{name: nobody}]\nchecks: [${checks.join(', ')}]`;
  const config = await configFile(await scratch(), text);
  const env = { NODE_OPTIONS: '--max-old-space-size=96' };
  const read = (to: Daemon, from: number, length: number, value: number): Promise<Response> =>
    to.post('/tocsin/v1/observations', {
      readings: Array.from({ length }, (_, i) => ({ series: `s${from + i}`, value })),
    });
  const daemon = await start({ config, dataDir, env });
  await until(() => isReady(daemon));
  let known = 0;
  while (known < 20_000 && (await read(daemon, known, 250, 1)).status === 200) known += 250;
  // when
  const answer = await read(daemon, 0, known, 10);
  // On a busy machine, the request can time out while the node still folds this one entry.
  expect(`${answer.status} ${await answer.text()}`).toMatch(/^200 |^503 "outcome unknown/);
  await until(async () => (await count(daemon, 'pending')) === known * checks.length);
  // The node may refuse input during the storm, but must accept it again afterwards.
  await until(async () => (await read(daemon, 0, 1, 10)).ok);
  await daemon.kill('SIGKILL');
  const again = await start({ config, dataDir, env });
  await until(() => isReady(again));
  // then
  const metrics = await (await fetch(again.url('/metrics'))).text();
  expect(metrics).toContain(`tocsin_alerts{state="pending"} ${known * checks.length}\n`);
  await until(async () => (await read(again, 0, 1, 1)).ok);
  expect(await count(again, 'pending')).toBe((known - 1) * checks.length);
}, 120_000);

it('of alerts whose texts are larger than the heap, all that fit are notified and the rest is deferred, also after a restart', async () => {
  const receiver = await Receiver.listen();
  receiver.answers.push(...Array<number>(100).fill(503));
  const description = `{{ $labels.series }} ${'all of the stack '.repeat(3_500)}`;
  const text = '{{ range .Alerts }}{{ .Annotations.description }}{{ end }}';
  const config = await configFile(
    await scratch(),
    `
route: {receiver: team, group_wait: 0s, group_interval: 1s}
receivers:
- name: team
  webhook_configs: [{url: '${receiver.url}', payload: {count: '{{ len .Alerts }}', text: '${text}'}}]
checks: [{name: Hi, series: '*', above: 9, annotations: {description: '${description}'}}]
`,
  );
  const env = { NODE_OPTIONS: '--max-old-space-size=96' };
  const dataDir = `${await scratch()}/data`;
  const daemon = await start({ config, dataDir, env });
  await until(() => isReady(daemon));
  const readings = Array.from({ length: 3_000 }, (_, i) => ({ series: `s${i}`, value: 10 }));
  expect((await daemon.post('/tocsin/v1/observations', { readings })).status).toBe(200);
  await until(async () => {
    expect(daemon.process.signalCode).toBeNull();
    const fitting = 3_000 - (await count(daemon, 'deferred'));
    return receiver.notifications.some((each) => 'count' in each && each.count === fitting);
  });
  expect(await count(daemon, 'firing')).toBeGreaterThan(300);
  // The snapshot has the owed notification, with a copy of the text for each alert.
  expect(await daemon.kill('SIGTERM')).toBe(0);
  receiver.notifications.length = 0;
  const again = await start({ config, dataDir, env });
  await until(() => receiver.notifications.length > 0);
  await expect
    .poll(async () => (await count(again, 'firing')) + (await count(again, 'deferred')))
    .toBe(3_000);
});

it('a reload whose groups do not fit is refused, also at a start, until the heap is larger', async () => {
  // given
  const folder = await scratch();
  const dataDir = `${await scratch()}/data`;
  const config = await configFile(folder, CONFIG);
  const env = { NODE_OPTIONS: '--max-old-space-size=96' };
  const daemon = await start({ config, dataDir, env });
  await until(() => isReady(daemon));
  for (let round = 0; round < 8; round++) {
    const alerts = Array.from({ length: 500 }, (_, i) => ({
      labels: { alertname: 'Storm', instance: `${round}-${i}` },
    }));
    expect((await daemon.post('/api/v2/alerts', alerts)).status).toBe(200);
  }
  const metric = async (of: Daemon, name: string): Promise<string | undefined> =>
    new RegExp(`^${name} (\\d+)`, 'm').exec(await (await fetch(of.url('/metrics'))).text())?.[1];
  // when
  const routes = Array<string>(10).fill('{continue: true}').join(', ');
  await configFile(folder, CONFIG.replace('[alertname]', `['...'], routes: [${routes}]`));
  const answer = await daemon.post('/-/reload', {});
  // then
  expect(await answer.text()).toMatch(/groups.*--max-old-space-size/);
  await daemon.kill('SIGKILL');
  const again = await start({ config, dataDir, env });
  await until(() => again.log.some((line) => line.includes('the running one stays')));
  expect(await metric(again, 'tocsin_config_last_reload_successful')).toBe('0');
  expect([await isReady(again), await metric(again, 'tocsin_groups')]).toEqual([true, '1']);
  await again.kill('SIGKILL');
  const larger = await start({
    config,
    dataDir,
    env: { NODE_OPTIONS: '--max-old-space-size=1024' },
  });
  await until(async () => (await metric(larger, 'tocsin_groups')) === '40000');
}, 120_000);

/** Starts a node under a memory limit of 100 MiB, with a receiver that is notified of each alert name at once. */
async function startWith100MiB() {
  const receiver = await Receiver.listen();
  const config = await configFile(
    await scratch(),
    `route: {receiver: r, group_by: [alertname], group_wait: 0s}\nreceivers: [{name: r, webhook_configs: [{url: '${receiver.url}'}]}]`,
  );
  const env = { TOCSIN_MEMORY_LIMIT: '100Mi' };
  const daemon = await start({ config, dataDir: `${await scratch()}/data`, env });
  await until(() => isReady(daemon));
  return { daemon, receiver };
}

/** The number of alerts in a state, such as `firing` or `deferred`. */
async function count(of: Daemon, state: string): Promise<number> {
  const metrics = await (await fetch(of.url('/metrics'))).text();
  return Number(new RegExp(`^tocsin_alerts{state="${state}"} (\\d+)`, 'm').exec(metrics)?.[1]);
}
