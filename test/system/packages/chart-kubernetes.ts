/** A real etcd, API server and StatefulSet controller on loopback, with helm and kubectl for them. */

import { spawn, type ChildProcess } from 'node:child_process';
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Agent, request } from 'undici';
import { packChart } from '../../../scripts/release/chart.mjs';
import { condaTool } from '../../../scripts/release/tools.mjs';
import { freePorts } from '../../support/ports.ts';
import { command, until, type Finished } from '../blackbox/program.ts';

const HELM = condaTool('helm', 'kubernetes-helm=4.2.0');
const HELM_3 = condaTool('helm', 'kubernetes-helm=3.19');
const KUBECTL = condaTool('kubectl', 'kubernetes-client=1.34.3');
const API_SERVER = condaTool('kube-apiserver', 'kubernetes-server=1.34.3');
const CONTROLLERS = condaTool('kube-controller-manager', 'kubernetes-server=1.34.3');

const ROOT = path.resolve(import.meta.dirname, '../../..');

export const CHART_VERSION = '1.2.3';

export interface HelmOptions {
  /** Whether a kubelet runs the pods of the namespace. Otherwise the pod of a hook is marked as succeeded, without running. */
  readonly hasKubelet?: boolean;
  readonly isHelm3?: boolean;
  /** A commit whose chart is used instead of the present one. */
  readonly release?: string;
}

export class Kubernetes {
  readonly #folder: string;
  readonly #token = randomUUID();
  readonly #children: ChildProcess[] = [];
  #url = '';
  #agent = new Agent();
  #failure: Error | null = null;

  private constructor(folder: string) {
    this.#folder = folder;
  }

  static async start(): Promise<Kubernetes> {
    const kubernetes = new Kubernetes(await mkdtemp(path.join(tmpdir(), 'tocsin-')));
    try {
      await kubernetes.#start();
      return kubernetes;
    } catch (error) {
      await kubernetes.stop();
      throw error;
    }
  }

  async stop(): Promise<void> {
    await this.#agent.destroy();
    for (const child of this.#children) if (child.kill('SIGKILL')) await once(child, 'exit');
    await rm(this.#folder, { recursive: true, force: true });
  }

  /** Runs `helm ARGS RELEASE CHART` for the release `main`. */
  helm(namespace: string, values: object, ...args: readonly string[]): Promise<Finished> {
    return this.helmWith({}, namespace, values, ...args);
  }

  async helmWith(
    { isHelm3 = false, release }: HelmOptions,
    namespace: string,
    values: object,
    ...args: readonly string[]
  ): Promise<Finished> {
    const file = await this.#write(JSON.stringify(values));
    const chart = release === undefined ? this.#path('chart.tgz') : await this.#chartOf(release);
    const helm = isHelm3 ? HELM_3 : HELM;
    return command(helm, ...args, 'main', chart, '-f', file, ...this.#flags(namespace));
  }

  /** Installs or upgrades the release, and returns its notes. */
  async install(namespace: string, values: object, options: HelmOptions = {}): Promise<string> {
    const helm = this.helmWith(options, namespace, values, 'upgrade', '--install');
    if (options.hasKubelet !== true)
      while ((await Promise.race([helm, sleep(200)])) === undefined)
        await this.#endHooks(namespace);
    return succeeded(await helm);
  }

  async #endHooks(namespace: string): Promise<void> {
    const pods = `/api/v1/namespaces/${namespace}/pods`;
    const pending = `${pods}?fieldSelector=spec.restartPolicy=Never,status.phase=Pending`;
    const { items } = await this.call<{ items: { metadata: { name: string } }[] }>('GET', pending);
    for (const { metadata } of items)
      await this.call('PATCH', `${pods}/${metadata.name}/status`, {
        status: { phase: 'Succeeded' },
      });
  }

  /** Refuses unknown fields, and whatever causes a warning, as a pod template that is not "restricted" does. */
  async apply(namespace: string, manifests: string, ...args: readonly string[]): Promise<Finished> {
    const strict = ['--validate=strict', '--warnings-as-errors', ...args];
    const cache = `--cache-dir=${this.#path('cache')}`;
    const file = await this.#write(manifests);
    return command(KUBECTL, 'apply', '-f', file, ...strict, cache, ...this.#flags(namespace));
  }

  /** Creates a namespace that enforces Pod Security "restricted". */
  async namespace(name: string): Promise<string> {
    const labels = {
      'pod-security.kubernetes.io/enforce': 'restricted',
      'pod-security.kubernetes.io/warn': 'restricted',
    };
    await this.call('POST', '/api/v1/namespaces', { metadata: { name, labels } });
    return name;
  }

  async call<T>(method: string, route: string, body?: object): Promise<T> {
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    const answer = await request(`${this.#url}${route}`, {
      method,
      dispatcher: this.#agent,
      headers: { authorization: `Bearer ${this.#token}`, 'content-type': type },
      body: body === undefined ? null : JSON.stringify(body),
    });
    const text = await answer.body.text();
    if (answer.statusCode < 300) return (text === 'ok' ? text : JSON.parse(text)) as T;
    const { statusCode: status } = answer;
    throw Object.assign(new Error(`${method} ${route} answered ${status}: ${text}`), { status });
  }

  /** The folder with the chart of a commit. */
  async #chartOf(commit: string): Promise<string> {
    const folder = this.#path(commit);
    const archive = this.#path(`${commit}.tar`);
    if ((await mkdir(folder, { recursive: true })) !== undefined) {
      const paths = ['packaging/chart', 'examples'];
      succeeded(await command('git', '-C', ROOT, 'archive', '-o', archive, commit, ...paths));
      succeeded(await command('tar', '-xf', archive, '-C', folder));
    }
    return path.join(folder, 'packaging/chart');
  }

  async #start(): Promise<void> {
    const [client, peer, port] = await freePorts(3);
    this.#url = `https://127.0.0.1:${port}`;
    await writeFile(this.#path('chart.tgz'), packChart({ version: CHART_VERSION, epoch: 1 }));
    const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
    const key = await this.#write(privateKey.export({ type: 'sec1', format: 'pem' }).toString());
    const [etcd, etcdPeer] = [client, peer].map((each) => `http://127.0.0.1:${each}`);
    this.#spawn('etcd', [
      `--data-dir=${this.#path('etcd')}`,
      `--listen-client-urls=${etcd}`,
      `--advertise-client-urls=${etcd}`,
      `--listen-peer-urls=${etcdPeer}`,
      `--initial-advertise-peer-urls=${etcdPeer}`,
      `--initial-cluster=default=${etcdPeer}`,
    ]);
    this.#spawn(API_SERVER, [
      `--etcd-servers=${etcd}`,
      '--bind-address=127.0.0.1',
      '--advertise-address=127.0.0.1',
      '--endpoint-reconciler-type=none',
      `--secure-port=${port}`,
      `--cert-dir=${this.#folder}`,
      `--token-auth-file=${await this.#write(`${this.#token},admin,admin,system:masters\n`)}`,
      '--authorization-mode=RBAC',
      `--service-account-issuer=${this.#url}`,
      `--service-account-key-file=${key}`,
      `--service-account-signing-key-file=${key}`,
      '--service-cluster-ip-range=10.0.0.0/24',
    ]);
    const ca = this.#path('apiserver.crt');
    await until(async () => {
      if (this.#failure !== null) throw this.#failure;
      await this.#agent.close();
      this.#agent = new Agent({ connect: { ca: await readFile(ca, 'utf8').catch(() => '') } });
      return (await this.call('GET', '/readyz').catch(() => null)) === 'ok';
    });
    const kubeconfig = {
      apiVersion: 'v1',
      kind: 'Config',
      clusters: [{ name: 'test', cluster: { server: this.#url, 'certificate-authority': ca } }],
      users: [{ name: 'test', user: { token: this.#token } }],
      contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
      'current-context': 'test',
    };
    await writeFile(this.#path('kubeconfig'), JSON.stringify(kubeconfig), { mode: 0o600 });
    this.#spawn(CONTROLLERS, [
      `--kubeconfig=${this.#path('kubeconfig')}`,
      '--controllers=statefulset',
      '--leader-elect=false',
      '--secure-port=0',
    ]);
  }

  #spawn(program: string, args: readonly string[]): void {
    const child = spawn(program, args, { stdio: ['ignore', 'ignore', 'pipe'] });
    let log = '';
    child.stderr.on('data', (chunk: Buffer) => (log = (log + chunk.toString()).slice(-2_000)));
    child.on('error', (error) => (this.#failure = error));
    child.on('exit', () => (this.#failure = new Error(`${program} ended:\n${log}`)));
    this.#children.push(child);
  }

  #flags(namespace: string): readonly string[] {
    return [`--kubeconfig=${this.#path('kubeconfig')}`, `--namespace=${namespace}`];
  }

  #path(name: string): string {
    return path.join(this.#folder, name);
  }

  async #write(text: string): Promise<string> {
    const file = this.#path(randomUUID());
    await writeFile(file, text);
    return file;
  }
}

/** The output of a program that must have succeeded. */
export function succeeded({ code, stdout, stderr }: Finished): string {
  if (code !== 0) throw new Error(`exit code ${code}:\n${stdout}${stderr}`);
  return stdout;
}
