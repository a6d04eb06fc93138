/** A real node, and many raw clients of its HTTP port. */

import { RawClient } from '../../support/raw-http.ts';
import { configFile, scratch, start, until, type Daemon } from './program.ts';

export const CONFIG = 'route: {receiver: team}\nreceivers: [{name: team}]\n';
export const PATIENCE_MS = 120_000;
const BATCH = 50;

export async function daemon(...flags: readonly string[]): Promise<Daemon> {
  const folder = await scratch();
  const config = await configFile(folder, CONFIG);
  const started = await start({ config, dataDir: `${folder}/data`, flags });
  if (!flags.includes('--web-config')) {
    await until(async () => (await fetch(started.url('/-/ready'))).status === 200);
  }
  return started;
}

/** Each request has its own connection, from five addresses in turn; a few run in parallel. */
export async function clients(
  { addresses }: Daemon,
  count: number,
  use: (client: RawClient) => Promise<void> | void,
): Promise<RawClient[]> {
  const all: RawClient[] = [];
  while (all.length < count) {
    const batch = Array.from({ length: Math.min(BATCH, count - all.length) }, async (_, i) => {
      const localAddress = `127.0.0.${1 + (i % 5)}`;
      const client = await RawClient.open(addresses.http, { localAddress });
      await use(client);
      return client;
    });
    all.push(...(await Promise.all(batch)));
  }
  return all;
}

/** A request on a new connection, like that of a program that has just started. */
export async function answer(at: Daemon, path: string, body?: string): Promise<RawClient> {
  const client = await RawClient.open(at.addresses.http);
  client.send(path, body === undefined ? null : { text: body });
  await until(() => client.statuses.length > 0 || client.isClosed);
  return client;
}

export const push = (name: string): string => JSON.stringify([{ labels: { alertname: name } }]);

export async function namesOf(at: Daemon): Promise<string[]> {
  const alerts = (await at.get('/api/v2/alerts')) as { labels: { alertname: string } }[];
  return alerts.map(({ labels }) => labels.alertname);
}
