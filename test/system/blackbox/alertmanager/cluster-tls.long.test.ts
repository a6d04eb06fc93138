/** Three pods with the `clusterTLS` of prometheus-operator, which mounts the same secrets into each. */

import { rename, writeFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { freePorts } from '../../../support/ports.ts';
import { signedCertificate } from '../../../support/signed-certificates.ts';
import { hasOpenssl, webCertificate } from '../../../support/web-certificates.ts';
import { configFile, scratch, startAsAlertmanager, together, until } from '../program.ts';

const configOf = (receiver: string): string =>
  `route: {receiver: ${receiver}}\nreceivers: [{name: ${receiver}}]\n`;

it.skipIf(!hasOpenssl)(
  'pods with one server and one client certificate form a cluster, reload, and count a lost peer',
  async () => {
    const folder = await scratch();
    const [serverCa, clientCa] = await Promise.all([
      webCertificate(folder, 'servers'),
      webCertificate(folder, 'clients'),
    ]);
    const names = [0, 1, 2].map((n) => `DNS:alertmanager-main-${n}.alertmanager-operated`);
    const server = await signedCertificate(
      serverCa,
      'server',
      `subjectAltName=${names.join()}`,
      'extendedKeyUsage=serverAuth',
    );
    const client = await signedCertificate(clientCa, 'client', 'extendedKeyUsage=clientAuth');
    await writeFile(
      `${folder}/tls.yaml`,
      `
tls_server_config:
  cert_file: ${server.certFile}
  key_file: ${server.keyFile}
  client_auth_type: RequireAndVerifyClientCert
  client_ca_file: ${clientCa.certFile}
tls_client_config:
  cert_file: ${client.certFile}
  key_file: ${client.keyFile}
  ca_file: ${serverCa.certFile}
  server_name: alertmanager-main-0.alertmanager-operated
  insecure_skip_verify: false
`,
    );
    await writeFile(`${folder}/web.yaml`, '');
    const config = await configFile(folder, configOf('before'));
    const ports = await freePorts(3);
    const pods = await Promise.all(
      ports.map((port, n) =>
        startAsAlertmanager([
          `--config.file=${config}`,
          `--storage.path=${folder}/${n}`,
          '--web.listen-address=127.0.0.1:0',
          `--web.config.file=${folder}/web.yaml`,
          `--cluster.listen-address=[127.0.0.1]:${port}`,
          `--cluster.peer-name=alertmanager-main-${n}`,
          ...ports.map((each) => `--cluster.peer=127.0.0.1:${each}`),
          `--cluster.tls-config=${folder}/tls.yaml`,
        ]),
      ),
    );
    await together(pods);
    const gauges = (name: string, of = pods): Promise<number[]> =>
      Promise.all(
        of.map(async (pod) => {
          const text = await (await fetch(pod.url('/metrics'))).text();
          return Number(new RegExp(`^alertmanager_${name} (.*)`, 'm').exec(text)?.[1]);
        }),
      );
    await until(async () => (await gauges('cluster_members')).join() === '3,3,3');

    // The sidecar of each pod renames the new file into place, and repeats its request until it gets 200.
    const before = Math.max(...(await gauges('config_hash')));
    await writeFile(`${config}.tmp`, configOf('after'));
    await rename(`${config}.tmp`, config);
    await Promise.all(pods.map((pod) => until(async () => (await pod.post('/-/reload', '')).ok)));
    await until(async () => new Set(await gauges('config_hash')).size === 1);
    expect(await gauges('config_hash')).not.toContain(before);
    expect(await gauges('config_last_reload_successful')).toEqual([1, 1, 1]);

    await pods.pop()?.kill('SIGKILL');
    await until(async () => (await gauges('cluster_failed_peers')).join() === '1,1');
    await until(async () => (await gauges('cluster_members')).join() === '2,2');
  },
);
