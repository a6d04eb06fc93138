/**
 * A staged incident on one node: an alert of a host fires, its receiver is down, an operator adds a
 * silence, a reload sends alerts elsewhere, the node is killed and comes back.
 *
 * To look at it with the tools:
 * `KEEP_INCIDENT=/tmp/incident npx vitest run test/system/blackbox/history/record.test.ts` leaves the data directory
 * there.
 */

import { inProcess } from './in-process.ts';
import { configFile, isReady, Receiver, start, until, type Daemon } from './program.ts';

const CONFIG = (url: string, receiver: string): string => `
route:
  receiver: chat
  group_by: [alertname]
  group_wait: 100ms
  group_interval: 1s
  routes:
    - {receiver: ${receiver}, matchers: ['severity="critical"']}
receivers:
  - {name: chat, webhook_configs: [{url: '${url}chat'}]}
  - {name: web, webhook_configs: [{url: '${url}web'}]}
checks:
  - name: HighCpu
    series: servers.*.cpu
    above: 90
    for: 200ms
    labels: {severity: critical}
    annotations: {summary: 'CPU at {{ $value }} %'}
`;

export interface Incident {
  readonly config: string;
  readonly dataDir: string;
  readonly daemon: Daemon;
  /** The id of the silence. */
  readonly silence: string;
}

/** Calls back while the node still runs. */
export async function stageIncident(folder: string): Promise<Incident> {
  const hook = await Receiver.listen();
  const config = await configFile(folder, CONFIG(hook.url, 'web'));
  const dataDir = `${folder}/data`;
  const before = await start({ config, dataDir });
  await until(() => isReady(before));
  hook.answers.push(503, 503);
  await before.carbon('servers.web-07.cpu 95\n');
  // The reload must come after the outcome of the third attempt, not only after its request.
  await until(async () => {
    const delivered = await before.get('/tocsin/v1/notifications?status=delivered');
    return (delivered as readonly object[]).length > 0;
  });
  await configFile(folder, CONFIG(hook.url, 'chat'));
  await before.post('/-/reload', {});
  await until(() => hook.notifications.some(({ receiver }) => receiver === 'chat'));
  await configFile(folder, CONFIG(hook.url, 'web'));
  await before.post('/-/reload', {});
  await before.kill('SIGKILL');

  const daemon = await start({ config, dataDir });
  await until(() => isReady(daemon));
  const url = ['--url', daemon.url('')];
  const matchers = ['series=servers.web-08.cpu'];
  const added = await inProcess('silence', 'add', ...matchers, '-c', 'deploy', '-a', 'ann', ...url);
  await daemon.carbon('servers.web-08.cpu 96\n');
  await until(async () => {
    const said = await inProcess(
      'replay',
      dataDir,
      '--cause',
      'silence',
      '--what',
      'notify,withhold',
    );
    return said.stdout.includes('of ann (deploy)');
  });
  return { config, dataDir, daemon, silence: added.stdout.trim() };
}
