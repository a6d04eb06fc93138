/** The chart with `shards`: its manifests on a real API server, and its files in the real programs. */

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { connect, createServer, type AddressInfo } from 'node:net';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import type { Config } from '../../../src/commands/config/config.ts';
import { labelsText } from '../../../src/commands/labels.ts';
import { matcherText } from '../../../src/commands/matchers.ts';
import { readConfigFile } from '../../../src/io/config/files/file.ts';
import { freePort } from '../../support/ports.ts';
import { command, scratch, tocsin, until } from '../blackbox/program.ts';
import { Kubernetes, succeeded, type HelmOptions } from './chart-kubernetes.ts';

const NAME = 'main-tocsin';
/** The commit of 0.2.0. */
const RELEASE = '58267eae';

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
const PROMETHEUS = "{name: prom, prometheus: {url: 'http://127.0.0.1:1', rule_files: ['*.rules']}}";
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
    for (const { metadata } of all.filter(({ kind }) => kind === 'StatefulSet')) {
      const { file, shardingFile } = await filesOf(all, metadata.name);
      succeeded(await tocsin('check', 'config', file, '--sharding-config', shardingFile));
    }
    succeeded(await command('carbon-c-relay', '-t', '-f', await fileOf(await relayConfig(all))));

    const pods = all.flatMap(({ spec }) => (spec?.template ? [spec.template.metadata.labels] : []));
    for (const { spec } of all.filter(({ kind }) => /Service$|Budget|Set|Deployment/.test(kind))) {
      const selector = Object.entries(spec?.selector.matchLabels ?? spec?.selector ?? {});
      const selected = pods.filter((pod) => selector.every(([key, value]) => pod[key] === value));
      expect(selected).toHaveLength(1);
    }
  });

  it('get the file unchanged, and evaluate the checks whose series the relay delivers', async () => {
    const config = `${CONFIG.replace('monitors: [', `monitors: [${PROMETHEUS}, `)}
  - {name: RulesFailing, series: prom.failing_rules, above: 0, for: 5m}
  - {name: Paid, series: paid.a, above: 1, labels: {account: 4200100, v: 1.10, on: no}, routes: [{receiver: db}]}`;
    const all = await render({ ...SHARDED, config, sharding: { keepChecks: ['Cold'] } });
    const { file } = await filesOf(all, `${NAME}-shard-01`);
    expect(await readFile(file, 'utf8')).toBe(config);
    const notifier = await configOf(all, NAME);
    const shard = await configOf(all, `${NAME}-shard-01`);
    const names = ({ checks, expressionChecks = [] }: Config): string =>
      [...checks, ...expressionChecks].map(({ name }) => name).join(' ');
    expect(names(shard)).toBe('Silent Silent Paid Load Busy');
    expect(names(notifier)).toBe('ShopDown SlowBackup RulesFailing Cold Errors');
    expect(shard.shard).toEqual({ name: 'shard-01', of: ['shard-00', 'shard-01', 'shard-02'] });
    expect(labelsText(shard.checks[2]?.labels ?? [])).toMatch(/"4200100".*"no".*"1.10"/);
    expect(notifier.route.routes[2]?.matchers.map(matcherText).join(' ')).toBe(
      'account="4200100" alertname="Paid" on="no" v="1.10"',
    );
  });

  it('keep the numbers of a configuration that is a map', async () => {
    const labels = { account: 4_200_100, id: 9_007_199_254_740_991, share: 0.25 };
    const checks = [{ name: 'A', series: 'a', above: 1e21, labels, routes: [{ receiver: 'a' }] }];
    const config = { route: { receiver: 'a' }, receivers: [{ name: 'a' }], checks };
    const all = await render({ shards: 2, config });
    const [check] = (await configOf(all, `${NAME}-shard-00`)).checks;
    expect(labelsText(check?.labels ?? [])).toMatch(/"4200100".*"9007199254740991".*"0.25"/);
    expect(check?.condition.high).toBe(1e21);
  });

  it('apply what they did with the chart of 0.2.0, so an upgrade changes no alert or group', async () => {
    const values = { ...SHARDED, sharding: { keepChecks: ['Cold'] } };
    const before = await render(values, { release: RELEASE });
    const after = await render(values);
    for (const cluster of [NAME, `${NAME}-shard-02`]) {
      const folder = await secretFolder(before, `${cluster}-config`);
      const old = await readConfigFile({ file: path.join(folder, 'tocsin.yml') });
      expect(await configOf(after, cluster)).toEqual(old.ok && old.command.config);
      // A pod of 0.2.0 that reloaded the shared file would evaluate every check and notify.
      expect(after.map(({ metadata }) => metadata.name)).not.toContain(`${cluster}-config`);
    }
  });

  it('have a cluster label each, and a secret each unless they already run with a shared one', async () => {
    const labels = JSON.stringify(await render({ shards: 2 })).match(/(?<=--cluster.label=)[^"]*/g);
    expect(labels).toEqual(['', '-shard-00', '-shard-01'].map((end) => `dry/${NAME}${end}`));

    const namespace = await kubernetes.namespace('secrets');
    const secrets = async (shards: number, options: HelmOptions = {}): Promise<Texts> => {
      await kubernetes.install(namespace, { shards }, options);
      const route = `/api/v1/namespaces/${namespace}/secrets/${NAME}-cluster`;
      return (await kubernetes.call<Resource>('GET', route)).data;
    };
    const { secret } = await secrets(1, { release: RELEASE });
    const upgraded = await secrets(3);
    expect(upgraded).toMatchObject({ secret, 'shard-00': secret });
    expect(new Set(Object.values(upgraded)).size).toBe(3);
    expect(await secrets(3)).toEqual(upgraded);
  });

  it('take their own values and the credential, and have one watchdog', async () => {
    const all = await render({ ...SECURED, fullnameOverride: '' });
    const sets = all.filter(({ kind }) => kind === 'StatefulSet');
    expect(sets.map(({ spec }) => spec?.replicas)).toEqual([3, 5, 1, 5, 5]);
    expect(sets.filter(({ spec }) => spec?.volumeClaimTemplates)).toHaveLength(1);
    const { receivers, shard } = shardingOf(all, `${NAME}-shard-03`);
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
    const args = ['-t', '-f', await fileOf(await relayConfig(all))];
    const { stdout } = spawnSync('carbon-c-relay', args, { input, encoding: 'utf8' });
    const sent = stdout.match(/(?<=jump_fnv1a_ch\(shards\)\s+main-tocsin-)shard-\d+/g) ?? [];
    expect(new Set(sent).size).toBe(64);
    const { shardingFile: file } = await filesOf(all, `${NAME}-shard-11`);
    const owners = succeeded(await tocsin('check', 'owner', file, ...series));
    expect(owners.match(/shard-\d+/g)).toEqual(sent);
  });

  it('have a relay that keeps names, and copies the series of unsharded checks', async () => {
    const all = await render({ ...SHARDED, shards: 1, listenAddress: '127.0.0.1' });
    const shard = await sink();
    const notifier = await sink();
    const port = await freePort();
    const config = (await relayConfig(all))
      .replace(`${NAME}-shard-00.dry.svc:2003`, shard.address)
      .replace(`${NAME}-copies.dry.svc:2003`, notifier.address)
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
    [{ config: null, templates: {}, existingConfig: { secret: 'a' } }, 'Give the file as config'],
    [{ sharding: { values: { config: 'a' } } }, "'config' not allowed"],
    [{ pickle: { enabled: true } }, 'does not take pickle'],
    [{ carbon: { enabled: false } }, 'Set carbon.enabled'],
    [{ existingWebConfig: { secret: 'a' } }, 'Set sharding.httpConfig'],
    [{ accounts: true }, 'they need a token to forward alerts'],
    [{ shards: 65 }, '/shards'],
  ])('are not rendered for %j', async (values, problem) => {
    const { code, stderr } = await kubernetes.helm('dry', { ...SHARDED, ...values }, 'template');
    expect(stderr).toContain(problem);
    expect(code).toBe(1);
  });
});

type Texts = Readonly<Record<string, string>>;

interface Container {
  readonly command: readonly string[];
  readonly args: readonly string[];
  readonly volumeMounts: readonly { readonly name: string; readonly mountPath: string }[];
}

interface PodSpec {
  readonly containers: readonly Container[];
  readonly initContainers?: readonly Container[];
  readonly volumes: readonly { name: string; secret?: { secretName: string } }[];
}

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
      readonly spec: PodSpec;
    };
  };
}

async function render(values: object, options: HelmOptions = {}): Promise<readonly Resource[]> {
  const text = succeeded(await kubernetes.helmWith(options, 'dry', values, 'template'));
  return parseAllDocuments(text).flatMap((each) => (each.toJS() as Resource | null) ?? []);
}

/** A new folder with the files of a Secret; an empty folder if there is no such Secret. */
async function secretFolder(all: readonly Resource[], name: string | undefined): Promise<string> {
  const folder = await scratch();
  const secret = all.find(({ kind, metadata }) => kind === 'Secret' && metadata.name === name);
  for (const [key, content] of Object.entries(secret?.data ?? {}))
    await writeFile(path.join(folder, key), Buffer.from(content, 'base64'));
  return folder;
}

/** Writes the volumes of a container, and returns the function that puts their folders into a text. */
async function mounted(all: readonly Resource[], pod?: PodSpec, container?: Container) {
  const folders = new Map<string, string>();
  for (const { mountPath, name } of container?.volumeMounts ?? []) {
    const volume = pod?.volumes.find((each) => each.name === name);
    folders.set(`${mountPath}/`, `${await secretFolder(all, volume?.secret?.secretName)}/`);
  }
  return (text: string): string =>
    [...folders].reduce((result, [from, to]) => result.replace(from, to), text);
}

/** The files that the flags of a cluster's pods name. */
async function filesOf(all: readonly Resource[], cluster: string) {
  const set = all.find(({ kind, metadata }) => kind === 'StatefulSet' && metadata.name === cluster);
  const pod = set?.spec?.template?.spec;
  const located = await mounted(all, pod, pod?.containers[0]);
  const valueOf = (flag: string): string =>
    located(pod?.containers[0]?.args.find((arg) => arg.startsWith(flag)) ?? '').slice(flag.length);
  return { file: valueOf('--config='), shardingFile: valueOf('--sharding-config=') };
}

async function configOf(all: readonly Resource[], cluster: string): Promise<Config> {
  const read = await readConfigFile(await filesOf(all, cluster));
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  return read.command.config;
}

function shardingOf(all: readonly Resource[], cluster: string) {
  const secret = all.find(({ metadata }) => metadata.name === `${cluster}-sharding`);
  return parse(Buffer.from(secret?.data['sharding.yml'] ?? '', 'base64').toString());
}

/** The relay's file, after its init container has written the rules that it includes. */
async function relayConfig(all: readonly Resource[]): Promise<string> {
  const pod = all.find(({ kind }) => kind === 'Deployment')?.spec?.template?.spec;
  const [init] = pod?.initContainers ?? [];
  const located = await mounted(all, pod, init);
  succeeded(await tocsin(...(init?.command.slice(1) ?? []), ...(init?.args ?? []).map(located)));
  return located(all.find(({ kind }) => kind === 'ConfigMap')?.data['relay.conf'] ?? '');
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
