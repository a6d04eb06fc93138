/** Real processes whose files are restored from an older copy. */

import path from 'node:path';
import { configFile, scratch, start, together, type Daemon } from '../program.ts';

export const TIMEOUT_MS = 240_000;

export const CONFIG = `
route:
  receiver: nobody
receivers:
  - name: nobody
`;

export async function pushed(daemon: Daemon, alertname: string): Promise<number> {
  return (await daemon.post('/api/v2/alerts', [{ labels: { alertname } }])).status;
}

export async function hasAll(daemon: Daemon, names: readonly string[]): Promise<boolean> {
  const alerts = (await daemon.getWhenReady('/api/v2/alerts')) as {
    labels: { alertname: string };
  }[];
  const present = new Set(alerts.map(({ labels }) => labels.alertname));
  return names.every((name) => present.has(name));
}

export function said(daemon: Daemon, text: string): boolean {
  return daemon.log.some((line) => line.includes(text));
}

/** Three members; `member` is the one whose files are restored, and `options` start it again. */
export async function threeMembers() {
  const folder = await scratch();
  const config = await configFile(folder, CONFIG);
  const founder = await start({ config, dataDir: path.join(folder, 'n1'), name: 'n1' });
  const flags = ['--join', founder.addresses.peer];
  const third = await start({ config, dataDir: path.join(folder, 'n3'), name: 'n3', flags });
  const options = { config, dataDir: path.join(folder, 'n2'), name: 'n2', flags };
  const member = await start(options);
  await together([founder, third, member]);
  return { folder, founder, options, member };
}
