/** A production node and its shadow, for tests. */

import { mkdir } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import { configFile, Receiver, scratch, until, type Daemon } from '../program.ts';

export const PATIENCE_MS = 120_000;

interface Note {
  readonly integration: string;
  readonly status: string;
  readonly lastResult: string;
}

/** Production, and what a shadow of it needs. */
export async function open() {
  const folder = await scratch();
  const receiver = await Receiver.listen();
  const configuration = async (name: string, groupBy: string): Promise<string> => {
    await mkdir(`${folder}/etc-${name}`);
    return configFile(
      `${folder}/etc-${name}`,
      `
route: {receiver: team, group_by: [${groupBy}], group_wait: 0s, group_interval: 1s}
receivers: [{name: team, webhook_configs: [{url: '${receiver.url}'}]}]
`,
    );
  };
  const usual = await configuration('usual', 'alertname');
  const options = (name: string, flags: readonly string[] = [], config = usual) => {
    return { config, dataDir: `${folder}/${name}`, name, flags };
  };
  return { folder, receiver, configuration, options };
}

export async function push(
  daemons: readonly Daemon[],
  alertname: string,
  host: string,
): Promise<void> {
  for (const daemon of daemons) {
    const answer = await daemon.post('/api/v2/alerts', [{ labels: { alertname, host } }]);
    expect(answer.status).toBe(200);
  }
}

export async function delivered(daemon: Daemon): Promise<readonly Note[]> {
  return (await daemon.get('/tocsin/v1/notifications?status=delivered')) as readonly Note[];
}

export async function untilDelivered(daemons: readonly Daemon[], count: number): Promise<void> {
  for (const daemon of daemons) {
    await until(async () => (await delivered(daemon)).length === count);
  }
}

/** A comparison leaves out the last second of a log that grows while it is read. */
export function untilComparable(): Promise<void> {
  return sleep(1_100);
}
