/** Clusters of real processes for tests, and their clients. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeStatusAnswer } from '../../../../src/io/service/api/status.ts';
import { lasting } from '../../../support/ports.ts';
import { configFile, Receiver, scratch, start, together, until, type Daemon } from '../program.ts';

/** Some scenarios start ten processes, each of which takes seconds on a busy machine. */
export const PATIENCE_MS = 300_000;

/** A folder with a configuration, and daemons that start in it by their names. */
export class Site {
  readonly folder: string;
  readonly config: string;
  readonly receiver: Receiver;

  private constructor(folder: string, config: string, receiver: Receiver) {
    this.folder = folder;
    this.config = config;
    this.receiver = receiver;
  }

  static async open(): Promise<Site> {
    const folder = await scratch();
    const receiver = await Receiver.listen();
    const config = await configFile(
      folder,
      `
route: {receiver: team, group_by: [alertname], group_wait: 0s, group_interval: 1s}
receivers: [{name: team, webhook_configs: [{url: '${receiver.url}'}]}]
`,
    );
    return new Site(folder, config, receiver);
  }

  dataDir(name: string): string {
    return `${this.folder}/${name}`;
  }

  options(name: string, ...flags: readonly string[]) {
    return { config: this.config, dataDir: this.dataDir(name), name, flags };
  }

  start(name: string, ...flags: readonly string[]): Promise<Daemon> {
    return start(this.options(name, ...flags));
  }

  /** n1 creates the cluster and the others join it; all are voters when the promise resolves. */
  async three(): Promise<[Daemon, Daemon, Daemon]> {
    const n1 = await this.start('n1', ...(await lasting('--peer')));
    const n2 = await this.start('n2', '--join', n1.addresses.peer, ...(await lasting('--peer')));
    const n3 = await this.start('n3', '--join', n1.addresses.peer, ...(await lasting('--peer')));
    await together([n1, n2, n3]);
    return [n1, n2, n3];
  }
}

/** Pushes as Prometheus does: to one member after the other, until one says 200. */
export async function push(daemons: readonly Daemon[], alertname: string): Promise<void> {
  let tries = 0;
  await until(async () => {
    const answer = await daemons[tries++ % daemons.length]
      ?.post('/api/v2/alerts', [{ labels: { alertname } }])
      .catch(() => undefined);
    return answer?.status === 200;
  });
}

/** The pause of a client that pushes all the time, which leaves the processor to the members. */
export function betweenPushes(): Promise<void> {
  return sleep(50);
}

export async function statusOf(daemon: Daemon): Promise<NodeStatusAnswer> {
  return (await daemon.get('/tocsin/v1/status')) as NodeStatusAnswer;
}

export async function alertNames(daemon: Daemon): Promise<readonly string[]> {
  const alerts = (await daemon.getWhenReady('/api/v2/alerts')) as {
    labels: { alertname: string };
  }[];
  return alerts.map(({ labels }) => labels.alertname).toSorted();
}

export function notificationsFor(receiver: Receiver, alertname: string) {
  return receiver.notifications.filter(({ groupLabels }) => groupLabels.alertname === alertname);
}
