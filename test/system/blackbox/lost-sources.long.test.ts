/**
 * The real Prometheus and carbon-c-relay are killed beside a node that has the file of `tocsin init`.
 *
 * A source counts as lost only after ten minutes, so libfaketime makes the node's clock run ten times as fast. It cannot
 * do that for Prometheus. The node's clock therefore starts behind, or else each pushed alert would have ended already.
 */

import { readFile, writeFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { libfaketime } from '../../support/libfaketime.ts';
import { freePorts } from '../../support/ports.ts';
import { startPrometheus } from '../../support/servers.ts';
import { hasTool } from '../../support/tools.ts';
import { send, startRelay, written } from './cluster/sharded.ts';
import { Receiver, scratch, start, tocsin, until } from './program.ts';

const SPEED = 10;
/** One minute of the node, in real time. */
const NODE_MINUTE_MS = 60_000 / SPEED;
const RULES = 'groups: [{name: g, interval: 1s, rules: [{alert: Watchdog, expr: vector(1)}]}]';

/** Runs `tocsin init`, and uncomments the webhook and the check as the file suggests. */
async function initialFileWith(webhookUrl: string): Promise<string> {
  const file = `${await scratch()}/tocsin.yml`;
  expect(await tocsin('init', file)).toMatchObject({ code: 0 });
  const text = (await readFile(file, 'utf8'))
    .replace(/# (webhook_configs: ).*/, `$1[{url: '${webhookUrl}'}]`)
    .replace(/^# checks:\n(# .*\n)+/m, (block) => block.replaceAll(/^# /gm, ''));
  await writeFile(file, text);
  return file;
}

it.skipIf(!['prometheus', 'carbon-c-relay', 'faketime'].every(hasTool))(
  'the receiver hears of a killed Prometheus and of a killed relay, and of the end of each trouble',
  async () => {
    // Given a node that gets a Watchdog from Prometheus, and readings through the relay.
    const receiver = await Receiver.listen();
    const config = await initialFileWith(receiver.url);
    const dataDir = await scratch();
    const env = { LD_PRELOAD: libfaketime(), FAKETIME: `-10m x${SPEED}` };
    const node = await start({ config, dataDir, env });
    const [prometheusPort = 0, relayPort = 0] = await freePorts(2);
    const killPrometheus = await startPrometheus(
      `127.0.0.1:${prometheusPort}`,
      `rule_files: ['${await written(RULES)}']
alerting: {alertmanagers: [{static_configs: [{targets: ['${node.addresses.http}']}]}]}`,
    );
    const relayFile = await written(`
      listen type linemode 127.0.0.1:${relayPort} proto tcp;
      cluster tocsin forward ${node.addresses.carbon};
      match ^servers send to tocsin;`);
    const relay = await startRelay(relayFile, relayPort);
    const host = setInterval(() => void send(relayPort, { 'servers.web1.cpu': 5 }), 1_000);
    onTestFinished(() => clearInterval(host));
    await until(async () => JSON.stringify(await node.get('/api/v2/alerts')).includes('Watchdog'));
    // Three minutes of input make both sources count as working.
    await sleep(3 * NODE_MINUTE_MS);
    expect(receiver.notifications).toEqual([]);

    /** Returns what the receiver has heard of each alert, without repetitions. */
    const heard = (): readonly string[] => {
      const lines = receiver.notifications.flatMap(({ alerts }) =>
        alerts.map(
          ({ labels: { alertname, kind, severity, subject }, status }) =>
            `${status} ${alertname} ${kind} ${subject} ${severity}`,
        ),
      );
      return [...new Set(lines)].toSorted();
    };

    // When both are killed, each has one alert. The stream has not flowed for a day, so its loss is only a warning.
    await killPrometheus();
    relay.kill('SIGKILL');
    await until(() => heard().length >= 2);
    const firing = [
      'firing TocsinTrouble lost-source Watchdog critical',
      'firing TocsinTrouble lost-source carbon warning',
    ];
    expect(heard()).toEqual(firing);

    // When the relay returns, and somebody closes the trouble of Prometheus, both alerts end.
    await startRelay(relayFile, relayPort);
    const close = ['alert', 'close', 'alertname=TocsinTrouble', 'subject=Watchdog'];
    expect(await tocsin(...close, '--url', node.url(''))).toMatchObject({ code: 0 });
    await until(() => heard().length >= 4);
    expect(heard()).toEqual([
      ...firing,
      ...firing.map((each) => each.replace('firing', 'resolved')),
    ]);
  },
);
