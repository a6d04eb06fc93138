/** A storm in which many senders write carbon lines at the same moment, as they do when a network outage ends. */

import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { metricOf } from '../cluster/members.ts';
import { until } from '../cluster/process.ts';
import { scaled } from './load.ts';
import type { StormFigures, System } from './system.ts';

const NAMES_PER_SENDER = 200;
/** Readings of each series in the backlog of its sender. */
const ROUNDS = 15;

/** Each sender brings new names, and then a backlog of their readings. */
export async function whileAllSend({ carbon, urls }: System, count: number): Promise<StormFigures> {
  const [host, port] = (carbon[0] ?? '').split(':');
  const sockets: Socket[] = [];
  while (sockets.length < scaled(count)) {
    const socket = connect(Number(port), host);
    await once(socket, 'connect');
    sockets.push(socket);
  }
  const applied = (): Promise<number> =>
    metricOf(urls[0] ?? '', 'tocsin_observations_applied_total');
  const lines = sockets.map((_, i) =>
    Array.from({ length: NAMES_PER_SENDER }, (__, n) => `dc.host${i}.cpu.core${n} 1 -1\n`).join(''),
  );
  const startedAtMs = performance.now();
  let sent = 0;
  for (const rounds of [1, ROUNDS]) {
    for (const [i, socket] of sockets.entries()) socket.write((lines[i] ?? '').repeat(rounds));
    const wanted = (sent += sockets.length * NAMES_PER_SENDER * rounds);
    await until(async () => (await applied()) >= wanted);
  }
  const ms = performance.now() - startedAtMs;
  for (const socket of sockets) socket.destroy();
  return { ms, done: await applied(), of: sent };
}
