/** Measures the processor time that one node takes for a flood of punctual readings under `avg(series, 5m)`. */

import { once } from 'node:events';
import { connect } from 'node:net';
import { Cluster, type Member } from '../cluster/members.ts';
import { cpuSeconds, inScratch, until } from '../cluster/process.ts';
import { HostValues, HOSTS, INTERVAL_MS, METRICS } from '../footprint/load.ts';

const CONFIG = `
route: {receiver: nobody}
receivers: [{name: nobody}]
checks: [{name: HighLoad, series: 'hosts.*.load.*', value: 'avg(series, 5m)', above: 90, for: 5m}]
`;
const LOADS = METRICS.filter((metric) => metric.startsWith('load.'));
const SERIES = HOSTS * LOADS.length;
/** The first rounds fill the windows. The measured rounds have two million readings, and so include a snapshot. */
const FIRST_ROUNDS = 40;
const MEASURED_ROUNDS = 200;

/** Returns the seconds of processor time, in all threads of the node. */
export function floodSeconds(main: string): Promise<number> {
  return inScratch(async (folder) => {
    const cluster = await Cluster.start(folder, CONFIG, [], 1, main);
    return flood(await cluster.leader()).finally(() => cluster.stop());
  });
}

async function flood(node: Member): Promise<number> {
  const socket = connect({ host: '127.0.0.1', port: Number(node.addresses.carbon.split(':')[1]) });
  await once(socket, 'connect');
  const [values, rounds] = [new HostValues(), FIRST_ROUNDS + MEASURED_ROUNDS];
  const beginsAt = Math.floor((Date.now() - rounds * INTERVAL_MS) / 1_000);
  const applied = (): Promise<number> => node.metric('tocsin_observations_applied_total');
  let before = 0;
  for (let round = 0; round < rounds; round++) {
    const seconds = beginsAt + (round * INTERVAL_MS) / 1_000;
    let lines = '';
    for (let host = 0; host < HOSTS; host++) {
      const next = values.next(host, round);
      for (const [i, metric] of LOADS.entries())
        lines += `hosts.host-${host}.${metric} ${next[i]} ${seconds}\n`;
    }
    socket.write(lines);
    // The node drops readings if its queue is full. Asking after each round would cost more than the readings.
    if (round > 0 && round % 10 !== 9) continue;
    await until(async () => {
      if ((await node.metric('tocsin_observations_dropped_total')) > 0)
        throw new Error('the node has dropped readings');
      return (await applied()) >= (round + 1) * SERIES;
    }, 250);
    if (round + 1 === FIRST_ROUNDS) before = cpuSeconds(node.child);
  }
  socket.destroy();
  return cpuSeconds(node.child) - before;
}
