/**
 * The real collectd feeds a rate, a sum and a ratio through the real carbon-c-relay for ten minutes, while the relay and the
 * node are each stopped twice. `TOCSIN_TEST_COLLECTD_SECONDS=240` makes the run shorter; under that, the faults overlap.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { instancesSchema } from '../../../src/io/service/api/watched.ts';
import { freePorts } from '../../support/ports.ts';
import { hasTool } from '../../support/tools.ts';
import { startRelay, written } from '../blackbox/cluster/sharded.ts';
import { Receiver, scratch, start, until, type Daemon } from '../blackbox/program.ts';

const RUN_MS = 1_000 * Number(process.env['TOCSIN_TEST_COLLECTD_SECONDS'] ?? 600);
const OUTAGE_MS = 0.03 * RUN_MS;
const STEP_MS = 2_000;

/** Healthy data has a rate of 100, a sum of 1,000 and a ratio of 0.01. */
function configWith(webhook: string): string {
  return `
route: {receiver: team, group_by: [alertname], group_wait: 0s, group_interval: 1s}
receivers: [{name: team, webhook_configs: [{url: '${webhook}'}]}]
checks:
  - {name: Rate, series: shop.table-counters.derive-bytes, value: 'rate(series, 20s)', outside: [50, 200]}
  - {name: SumHigh, series: shop.table-gauges.gauge-orders, value: 'sum(series, 20s)', above: 1250}
  # collectd has no spool, so the points of a stopped relay are lost. The sum is rightly low until they have left the window.
  - {name: SumLow, series: shop.table-gauges.gauge-orders, value: 'sum(series, 20s)', below: 750, for: 70s}
  - name: Ratio
    series: {errors: '<host>.table-gauges.gauge-errors', requests: '<host>.table-gauges.gauge-requests'}
    value: errors / requests
    above: 0.05
`;
}

/** collectd reads the two files at each step. It sends only full buffers, so the lines of one step are often far apart. */
function collectdConfig(folder: string, relayPort: number): string {
  const table = (name: string, type: string): string => `
  <Table "${path.join(folder, name)}">
    Instance "${name}"
    Separator " "
    <Result>
      Type ${type}
      InstancesFrom 0
      ValuesFrom 1
    </Result>
  </Table>`;
  return `
Hostname "shop"
FQDNLookup false
Interval ${STEP_MS / 1_000}
PluginDir "usr/lib/collectd"
TypesDB "usr/share/collectd/types.db"
BaseDir "${folder}"
LoadPlugin table
LoadPlugin write_graphite
<Plugin table>${table('gauges', 'gauge')}${table('counters', 'derive')}
</Plugin>
<Plugin write_graphite>
  <Node "relay">
    Host "127.0.0.1"
    Port "${relayPort}"
    Protocol "tcp"
    StoreRates false
  </Node>
</Plugin>
`;
}

/** Writes what collectd measures. Requests swing at each step, so errors and requests of different steps would be in breach. */
function writeMeasurements(folder: string, elapsedMs: number, errorRatio: number): void {
  const requests = Math.floor(elapsedMs / STEP_MS) % 2 === 0 ? 100 : 10_000;
  const idle = Array.from({ length: 7 }, (_, i) => `idle${i} 1\n`).join('');
  const files = {
    gauges: `errors ${errorRatio * requests}\n${idle}requests ${requests}\norders 100\n`,
    counters: `bytes ${1_000_000 + Math.floor(elapsedMs / 10)}\n`,
  };
  for (const [name, text] of Object.entries(files)) {
    writeFileSync(path.join(folder, 'next'), text);
    renameSync(path.join(folder, 'next'), path.join(folder, name));
  }
}

async function hasValue(node: Daemon, check: string): Promise<boolean> {
  const answer = await node.getWhenReady(`/tocsin/v1/instances?check=${check}&readings=false`);
  return instancesSchema.parse(answer).instances.some(({ state }) => state === 'ok');
}

it.skipIf(!['collectd', 'carbon-c-relay'].every(hasTool))(
  'healthy data pages nobody, and a staged fault pages once',
  { timeout: RUN_MS + 180_000 },
  async () => {
    const [relayPort = 0, nodePort = 0] = await freePorts(2);
    const inbox = await Receiver.listen();
    const folder = await scratch();
    const relayFile = await written(`
      listen type linemode 127.0.0.1:${relayPort} proto tcp;
      cluster tocsin forward 127.0.0.1:${nodePort};
      match ^shop send to tocsin;`);
    const flags = ['--carbon', `127.0.0.1:${nodePort}`];
    const options = {
      config: await written(configWith(inbox.url)),
      dataDir: await scratch(),
      flags,
    };
    let node = await start(options);
    let relay = await startRelay(relayFile, relayPort);

    const startedAt = performance.now();
    let errorRatio = 0.01;
    const measure = (): void =>
      writeMeasurements(folder, performance.now() - startedAt, errorRatio);
    measure();
    const measuring = setInterval(measure, 100);
    onTestFinished(() => clearInterval(measuring));
    const collectdFile = await written(collectdConfig(folder, relayPort));
    // collectd rounds the time of each value to a second. If it read at the half second, the values of one step would get two times.
    await sleep((1_600 - (Date.now() % 1_000)) % 1_000);
    const collectd = spawn('collectd', ['-f', '-C', collectdFile], { stdio: 'ignore' });
    onTestFinished(() => void collectd.kill('SIGKILL'));

    const untilShare = (share: number): Promise<void> =>
      sleep(Math.max(0, startedAt + share * RUN_MS - performance.now()));
    const interruptRelay = async (signal: NodeJS.Signals): Promise<void> => {
      relay.kill(signal);
      await once(relay, 'exit');
      await sleep(OUTAGE_MS);
      relay = await startRelay(relayFile, relayPort);
    };
    const interruptNode = async (signal: NodeJS.Signals): Promise<void> => {
      await node.kill(signal);
      await sleep(OUTAGE_MS);
      node = await start(options);
    };
    const received = (): readonly string[] =>
      inbox.notifications
        .filter(({ headers }) => headers['tocsin-possible-duplicate'] === undefined)
        .map(({ groupLabels, status }) => `${groupLabels['alertname']} ${status}`);

    await untilShare(0.12);
    expect(collectd.exitCode).toBeNull();
    await interruptRelay('SIGTERM');
    await untilShare(0.3);
    await interruptNode('SIGTERM');
    await untilShare(0.45);
    expect(received()).toEqual([]);

    errorRatio = 0.5;
    await until(() => received().length > 0);
    await untilShare(0.55);
    await interruptRelay('SIGKILL');
    await untilShare(0.72);
    await interruptNode('SIGKILL');
    await untilShare(0.85);
    expect(received()).toEqual(['Ratio firing']);

    errorRatio = 0.01;
    await untilShare(1);
    await until(() => received().length > 1);
    expect(received()).toEqual(['Ratio firing', 'Ratio resolved']);
    // Silence proves nothing unless each check has judged data.
    for (const check of ['Rate', 'SumHigh', 'SumLow', 'Ratio'])
      await until(() => hasValue(node, check));
  },
);
