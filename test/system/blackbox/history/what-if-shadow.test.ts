/** A what-if over the log of a running node predicts what a real shadow with another configuration decides. */

import { expect, test } from 'vitest';
import { readConfigFile } from '../../../../src/io/config/files/file.ts';
import { openRecording, type Recording } from '../../../../src/io/replay/recording/recording.ts';
import { differencesOf } from '../../../../src/io/replay/what-if/results/differences.ts';
import { messagesOf, predicted } from '../../../io/replay/shadow-oracle.ts';
import { configFile, Receiver, scratch, start, until, type Daemon } from '../program.ts';

const PATIENCE_MS = 120_000;
/**
 * Both run on a busy machine, so the test compares the notifications and the firing of the alert
 * that each belongs to, and no times.
 */
const TOLERANCE_MS = 30_000;

const CHECKS = `
  - {name: HighCpu, series: 'servers.*.cpu', above: 90, for: 1s}`;
/** A lower threshold, no `for`, other receivers, and a series that shifts the ids of all others. */
const OTHER_CHECKS = `
  - {name: Gone, series: never.seen, missing: 1h}
  - {name: HighCpu, series: 'servers.*.cpu', above: 80, for: 0s, labels: {team: web}}`;

function source(url: string, checks: string, routes: string): string {
  return `
route:
  {receiver: team, group_by: [alertname, series], group_wait: 0s, group_interval: 1s, routes: [${routes}]}
receivers:
  - {name: team, webhook_configs: [{url: '${url}'}]}
  - {name: web, webhook_configs: [{url: '${url}'}]}
checks:${checks}
`;
}

async function recordingOf(folder: string): Promise<Recording> {
  const opened = await openRecording(folder);
  if (!opened.ok) throw new Error(opened.message);
  return opened.recording;
}

async function deliveredTo(daemon: Daemon, count: number): Promise<void> {
  await until(async () => {
    const all = (await daemon.get('/tocsin/v1/notifications?status=delivered')) as unknown[];
    return all.length >= count;
  });
}

test(
  'the log of production predicts what the shadow decides',
  async () => {
    const folder = await scratch();
    const { url } = await Receiver.listen();
    const usual = await configFile(await scratch(), source(url, CHECKS, ''));
    const route = `{receiver: web, matchers: ['team="web"']}`;
    const other = await configFile(await scratch(), source(url, OTHER_CHECKS, route));
    const dataDirs = [`${folder}/prod`, `${folder}/shadow`] as const;
    const production = await start({ config: usual, dataDir: dataDirs[0], name: 'prod' });
    const flags = ['--shadow'];
    const shadow = await start({ config: other, dataDir: dataDirs[1], name: 'shadow', flags });
    const both = [production, shadow];
    const read = async (values: Readonly<Record<string, number>>): Promise<void> => {
      const lines = Object.entries(values).map(([name, value]) => `servers.${name}.cpu ${value}\n`);
      for (const daemon of both) await daemon.carbon(lines.join(''));
    };

    await read({ a: 95, b: 85, c: 20 });
    for (const daemon of both) {
      await daemon.post('/api/v2/alerts', [{ labels: { alertname: 'Disk', host: 'x' } }]);
    }
    await deliveredTo(production, 2);
    await deliveredTo(shadow, 3);
    await read({ a: 20, b: 20, c: 20 });
    await deliveredTo(production, 3);
    await deliveredTo(shadow, 5);

    const config = await readConfigFile({ file: other });
    if (!config.ok) throw new Error(JSON.stringify(config.problems));
    const shadowLog = await recordingOf(dataDirs[1]);
    const sent = await messagesOf(shadowLog);
    await shadowLog.close();

    // The predicted groups tick at other times than the real ones, so the log must go on until they have ticked.
    const compared = async () => {
      await production.post('/tocsin/v1/observations', [{ series: 'servers.c.cpu', value: 20 }]);
      const log = await recordingOf(dataDirs[0]);
      const { fault, messages } = await predicted(log, config.command.config);
      await log.close();
      const { differences, same } = differencesOf(sent, messages.b, {
        endsAt: Infinity,
        range: { from: 0, to: Infinity },
        toleranceMs: TOLERANCE_MS,
      });
      return {
        fault,
        same,
        differences: differences.map(({ a, b, what }) => [what, (a ?? b)?.group]),
      };
    };
    await expect.poll(compared).toEqual({ fault: null, same: 5, differences: [] });
  },
  PATIENCE_MS,
);
