/** The real carbon-c-relay feeds a node through five restarts, and a plain TCP sink that restarts with it. */

import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../../../support/ports.ts';
import { hasTool } from '../../../support/tools.ts';
import { startRelay, written } from '../cluster/sharded.ts';
import { scratch, start, until } from '../program.ts';

const LINES = 1_000;
const RESTARTS = 5;
/** Each line is of a series of its own and breaches the check, so each line that is evaluated raises an alert. */
const CONFIG = `
route: {receiver: nobody}
receivers: [{name: nobody}]
checks: [{name: Seen, series: 'line.*', above: 0}]
`;

/** Returns a function that stops the sink. */
async function startSink(port: number, received: string[]): Promise<() => void> {
  const sockets: Socket[] = [];
  const server = createServer((socket) => {
    sockets.push(socket.on('data', (chunk) => received.push(String(chunk))));
  });
  await once(server.listen(port, '127.0.0.1'), 'listening');
  const stop = (): void => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
  onTestFinished(stop);
  return stop;
}

it.skipIf(!hasTool('carbon-c-relay'))(
  'a node evaluates as many lines as a plain TCP sink receives',
  { timeout: 300_000 },
  async () => {
    const [relayPort = 0, nodePort = 0, sinkPort = 0] = await freePorts(3);
    const relayFile = `
      listen type linemode 127.0.0.1:${relayPort} proto tcp;
      cluster both forward 127.0.0.1:${nodePort} 127.0.0.1:${sinkPort};
      match ^line send to both;`;
    await startRelay(await written(relayFile), relayPort);
    const flags = ['--carbon', `127.0.0.1:${nodePort}`];
    const options = { config: await written(CONFIG), dataDir: await scratch(), flags };
    const sender = connect(relayPort, '127.0.0.1');
    onTestFinished(() => void sender.destroy());
    let sent = 0;
    const sendLines = async (count: number): Promise<void> => {
      for (const end = sent + count; sent < end; sent++) {
        sender.write(`line.n${sent} 1 ${Math.floor(Date.now() / 1000)}\n`);
        await sleep(20);
      }
    };
    const received: string[] = [];
    const share = Math.floor(LINES / (2 * RESTARTS + 2));

    // The relay has a spool for the very first start too.
    await sendLines(share);
    let [node, stopSink] = await Promise.all([start(options), startSink(sinkPort, received)]);
    for (let i = 0; i < RESTARTS; i++) {
      await sendLines(share);
      const sending = sendLines(share);
      stopSink();
      expect(await node.kill('SIGTERM')).toBe(0);
      expect(node.log.filter((line) => line.includes('readings dropped'))).toEqual([]);
      [node, stopSink] = await Promise.all([start(options), startSink(sinkPort, received)]);
      await sending;
    }
    await sendLines(LINES - sent);

    const evaluated = async (): Promise<readonly string[]> => {
      const alerts = (await node.getWhenReady('/api/v2/alerts')) as {
        labels: { series: string };
      }[];
      return alerts.map(({ labels }) => labels.series);
    };
    const last = `line.n${LINES - 1}`;
    await until(async () => received.join('').includes(last) && (await evaluated()).includes(last));
    const inSink = received.join('').match(/^line/gm)?.length ?? LINES;
    console.info({ inSink, evaluated: (await evaluated()).length });
    expect((await evaluated()).length).toBeGreaterThanOrEqual(inSink);
  },
);
