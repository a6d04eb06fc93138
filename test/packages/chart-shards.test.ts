/** The chart with `shards`: its manifests on a real API server, and its files in the real programs. */

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { connect, createServer, type AddressInfo } from 'node:net';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { command, scratch, tocsin, until } from '../blackbox/program.ts';
import { freePort } from '../support/ports.ts';
import { Kubernetes, succeeded } from './chart-kubernetes.ts';

const NAME = 'main-tocsin';

const CONFIG = `
route: {receiver: team, routes: [{receiver: team, matchers: ['a="b"']}]}
receivers: [{name: team}, {name: db}]
templates: ['*.tmpl']
max_series: 5000000
monitors: [{name: shop, tcp: {address: '127.0.0.1:1'}}]
heartbeats: [{name: backup, interval: 1d, grace: 1h}]
checks:
  - {name: Load, series: 'servers.*.load', above: {warning: 8, critical: 16}, routes: [{receiver: db}]}
  - {name: Cold, series: {t: 'rooms.<room>.celsius'}, value: t, outside: {warning: [15, 27], critical: [5, 40]}}
  - {name: Busy, series: {cpu: 'cpu;host=*', idle: 'cpu;mode=idle'}, value: sum(idle) / sum(cpu), below: 0.1}
  - {name: Silent, series: jobs.done, missing: 1h, routes: [{receiver: db, matchers: ['x!="y"']}]}
  - {name: Silent, series: 'db.*.done', missing: 1h, labels: {team: db}}
  - {name: ShopDown, series: shop.up, below: 1}
  - {name: SlowBackup, series: 'backup.*', above: 1000}
  - {name: Errors, series: {e: 'web.{eu,us}.*.errors', r: 'requests;host=*'}, value: sum(e) / sum(r), above: 0.1}
`;
const TEMPLATES = { 'a.tmpl': '{{ define "a" }}a{{ end }}' };
const SHARDED = { shards: 3, config: CONFIG, templates: TEMPLATES };
const SECURED = {
  ...SHARDED,
  fullnameOverride: 'a'.repeat(70),
  listenAddress: '::',
  routePrefix: '/tocsin',
  webConfig: { tls_server_config: { cert_file: '/own/crt', key_file: '/own/key' } },
  extraSecretMounts: [{ name: 'own', secretName: 'own', mountPath: '/own' }],
  service: { type: 'LoadBalancer' },
  serviceMonitor: { enabled: true },
  prometheusRule: { enabled: true },
  sharding: {
    standby: 1,
    httpConfig: { authorization: { credentials: 'b'.repeat(32) } },
    values: { replicaCount: 5, persistence: { enabled: false } },
    valuesByShard: { 'shard-01': { replicaCount: 1, firstOrdinal: 2 } },
  },
};

let kubernetes: Kubernetes;

beforeAll(async () => {
  kubernetes = await Kubernetes.start();
  await kubernetes.namespace('dry');
  const definitions = await readFile(path.join(import.meta.dirname, 'chart-crds.yaml'), 'utf8');
  succeeded(await kubernetes.apply('dry', definitions));
  const served = (plural: string): Promise<boolean> =>
    kubernetes.call('GET', `/apis/monitoring.coreos.com/v1/${plural}`).then(Boolean, () => false);
  await until(async () => (await served('servicemonitors')) && served('prometheusrules'));
}, 180_000);

afterAll(() => kubernetes.stop());

describe('chart: shards', () => {
  it.each([
    ['nothing else', { shards: 3 }, 4],
    ['every kind of check', SHARDED, 4],
    ['every option', SECURED, 5],
  ])('are valid for Kubernetes, Tocsin and the relay with %s', async (_, values, clusters) => {
    const text = succeeded(await kubernetes.helm('dry', values, 'template'));
    const applied = succeeded(await kubernetes.apply('dry', text, '--dry-run=server'));
    expect(applied.match(/^statefulset/gm)).toHaveLength(clusters);
    expect(new Set(applied.split('\n')).size).toBe(applied.split('\n').length);

    const all = await render(values);
    for (const { data } of all.filter(({ metadata }) => metadata.name.endsWith('-config'))) {
      const folder = await scratch();
      for (const [name, content] of Object.entries(data))
        await writeFile(path.join(folder, name), Buffer.from(content, 'base64'));
      succeeded(await tocsin('check', 'config', path.join(folder, 'tocsin.yml')));
    }
    succeeded(await command('carbon-c-relay', '-t', '-f', await fileOf(relayConfig(all))));

    const pods = all.flatMap(({ spec }) => (spec?.template ? [spec.template.metadata.labels] : []));
    for (const { spec } of all.filter(({ kind }) => /Service$|Budget|Set|Deployment/.test(kind))) {
      const selector = Object.entries(spec?.selector.matchLabels ?? spec?.selector ?? {});
      const selected = pods.filter((pod) => selector.every(([key, value]) => pod[key] === value));
      expect(selected).toHaveLength(1);
    }
  });

  it('get the checks that one path decides, and leave the rest to the notifying cluster', async () => {
    const all = await render(SHARDED);
    const [notifier, shard] = [configOf(all, NAME), configOf(all, `${NAME}-shard-01`)];
    const names = ({ checks }: typeof shard): string[] =>
      checks.map(({ name }: { name: string }) => name);
    expect(names(shard)).toEqual(['Load', 'Cold', 'Busy', 'Silent', 'Silent']);
    expect(names(notifier)).toEqual(['ShopDown', 'SlowBackup', 'Errors']);
    const urls = [0, 1, 2].map((n) => `http://${NAME}-${n}.${NAME}-headless.dry.svc:9093`);
    expect(shard).toEqual({
      checks: shard.checks,
      max_series: 5_000_000,
      shard: { name: 'shard-01', of: ['shard-00', 'shard-01', 'shard-02'] },
      route: { receiver: 'notifier' },
      receivers: [{ name: 'notifier', forward_configs: [{ urls }] }],
    });
    expect(notifier.route.routes).toEqual([
      { receiver: 'db', matchers: ['alertname="Load"', 'severity=~"critical|warning"'] },
      { receiver: 'db', matchers: ['alertname="Silent"', 'team=""', 'x!="y"'] },
      { receiver: 'team', matchers: ['a="b"'] },
    ]);
  });

  it('take their own values and the credential, and have one watchdog', async () => {
    const all = await render({ ...SECURED, fullnameOverride: '' });
    const sets = all.filter(({ kind }) => kind === 'StatefulSet');
    expect(sets.map(({ spec }) => spec?.replicas)).toEqual([3, 5, 1, 5, 5]);
    expect(sets.filter(({ spec }) => spec?.volumeClaimTemplates)).toHaveLength(1);
    const { receivers, shard } = configOf(all, `${NAME}-shard-03`);
    expect(shard).toMatchObject({ standby: true, of: { length: 3 } });
    expect(receivers[0].forward_configs[0]).toMatchObject({
      urls: expect.arrayContaining([`https://${NAME}-0.${NAME}-headless.dry.svc:9093/tocsin`]),
      http_config: SECURED.sharding.httpConfig,
    });
    const rules = all.filter(({ kind }) => kind === 'PrometheusRule').map(({ spec }) => spec);
    expect(JSON.stringify(rules).match(/"TocsinWatchdog"/g)).toHaveLength(1);
    expect(JSON.stringify(rules).match(/"TocsinNoLeader"/g)).toHaveLength(5);
    succeeded(await command('promtool', 'check', 'rules', await fileOf(JSON.stringify(rules[0]))));
  });

  it('own what the relay sends to them, up to the most that it takes', async () => {
    const all = await render({ shards: 64 });
    const series = Array.from({ length: 1_000 }, (_, n) => `servers.web${n}.load`);
    const input = series.join('\n') + '\n';
    const args = ['-t', '-f', await fileOf(relayConfig(all))];
    const { stdout } = spawnSync('carbon-c-relay', args, { input, encoding: 'utf8' });
    const sent = stdout.match(/(?<=jump_fnv1a_ch\(shards\)\s+main-tocsin-)shard-\d+/g) ?? [];
    expect(new Set(sent).size).toBe(64);
    const file = await fileOf(JSON.stringify(configOf(all, `${NAME}-shard-11`)));
    const owners = succeeded(await tocsin('check', 'owner', file, ...series));
    expect(owners.match(/shard-\d+/g)).toEqual(sent);
  });

  it('have a relay that keeps names, and copies the series of unsharded checks', async () => {
    const all = await render({ ...SHARDED, shards: 1, listenAddress: '127.0.0.1' });
    const [shard, notifier, port] = [await sink(), await sink(), await freePort()];
    const config = relayConfig(all)
      .replace(`${NAME}-shard-00.dry.svc:2003`, shard.address)
      .replace(`${NAME}.dry.svc:2003`, notifier.address)
      .replaceAll(':2003 ', `:${port} `);
    const { args = [] } =
      all.find(({ kind }) => kind === 'Deployment')?.spec?.template?.spec.containers[0] ?? {};
    const relay = spawn('carbon-c-relay', args.with(1, await fileOf(config)), { stdio: 'ignore' });
    onTestFinished(() => void relay.kill('SIGKILL'));
    const copied = ['web.eu.a.errors', 'requests;host=a', 'backup.size'];
    const names = ['web.asia.a.errors', 'servers.a@b/c%d.load', ...copied];
    await until(async () => {
      const socket = connect(port, '127.0.0.1').end(names.map((name) => `${name} 1 1\n`).join(''));
      return once(socket, 'close').then(Boolean, () => false);
    });
    await expect.poll(shard.names).toEqual(names);
    await expect.poll(notifier.names).toEqual(copied);
  });

  it('restart only the relay when their number changes, and keep the first cluster', async () => {
    const namespace = await kubernetes.namespace('growing');
    const generations = async (shards: number, standby = 0): Promise<object> => {
      await kubernetes.install(namespace, { ...SHARDED, shards, sharding: { standby } });
      type List = { items: { metadata: { name: string; generation: number } }[] };
      const list = (plural: string): Promise<List> =>
        kubernetes.call('GET', `/apis/apps/v1/namespaces/${namespace}/${plural}`);
      const items = [...(await list('statefulsets')).items, ...(await list('deployments')).items];
      return Object.fromEntries(
        items.map(({ metadata }) => [metadata.name.replace(NAME, ''), metadata.generation]),
      );
    };
    expect(await generations(0)).toEqual({ '': 1 });
    const two = { '': 2, '-shard-00': 1, '-shard-01': 1 };
    expect(await generations(2)).toEqual({ ...two, '-relay': 1 });
    expect(await generations(2, 1)).toEqual({ ...two, '-shard-02': 1, '-relay': 1 });
    expect(await generations(3)).toEqual({ ...two, '-shard-02': 1, '-relay': 2 });
    expect(await generations(2)).toEqual({ ...two, '-relay': 3 });
  });

  it.each([
    [
      { config: null, templates: {}, existingConfig: { secret: 'a' } },
      'cannot split existingConfig',
    ],
    [{ config: 'a: [' }, 'Run `tocsin check config`'],
    [{ config: `${CONFIG}  - {name: NoSeries}` }, 'a check lacks name or series'],
    [{ config: `${CONFIG}shard: {name: a, of: [a]}` }, 'remove the key shard'],
    [{ config: `${CONFIG}hosted_graphite: {metric_prefix: a}` }, 'metric_prefix'],
    [{ config: CONFIG.replace('tcp:', 'graphite:') }, 'sharding.keepChecks'],
    [{ sharding: { keepChecks: ['Lode'] } }, 'has no check Lode'],
    [{ sharding: { values: { config: 'a' } } }, "'config' not allowed"],
    [{ pickle: { enabled: true } }, 'does not take pickle'],
    [{ carbon: { enabled: false } }, 'Set carbon.enabled'],
    [{ existingWebConfig: { secret: 'a' } }, 'Set sharding.httpConfig'],
    [{ shards: 65 }, '/shards'],
  ])('are not rendered for %j', async (values, problem) => {
    const { code, stderr } = await kubernetes.helm('dry', { ...SHARDED, ...values }, 'template');
    expect(stderr).toContain(problem);
    expect(code).toBe(1);
  });
});

type Texts = Readonly<Record<string, string>>;

interface Resource {
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly data: Texts;
  readonly spec?: {
    readonly replicas?: number;
    readonly selector: { readonly matchLabels?: Texts };
    readonly volumeClaimTemplates?: object;
    readonly template?: {
      readonly metadata: { readonly labels: Texts };
      readonly spec: { readonly containers: readonly { readonly args?: readonly string[] }[] };
    };
  };
}

async function render(values: object): Promise<readonly Resource[]> {
  const text = succeeded(await kubernetes.helm('dry', values, 'template'));
  return parseAllDocuments(text).flatMap((each) => (each.toJS() as Resource | null) ?? []);
}

function configOf(all: readonly Resource[], cluster: string) {
  const secret = all.find(({ metadata }) => metadata.name === `${cluster}-config`);
  return parse(Buffer.from(secret?.data['tocsin.yml'] ?? '', 'base64').toString());
}

function relayConfig(all: readonly Resource[]): string {
  return all.find(({ kind }) => kind === 'ConfigMap')?.data['relay.conf'] ?? '';
}

async function fileOf(text: string): Promise<string> {
  const file = path.join(await scratch(), 'file');
  await writeFile(file, text);
  return file;
}

/** A carbon port that records the names of its lines. */
async function sink(): Promise<{ address: string; names: () => string[] }> {
  let text = '';
  const server = createServer((socket) => {
    socket.on('data', (chunk: Buffer) => (text += chunk.toString())).on('error', () => {});
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { address, names: () => text.match(/^\S+/gm) ?? [] };
}
