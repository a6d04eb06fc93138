/**
 * Stands in for a kubelet: runs the pods of one namespace as real processes, with their arguments,
 * environment, files and readiness probe. Bubblewrap puts volumes at their paths, in a read-only root
 * whose hosts file names the pods. Each start has a new loopback address, as each pod has a new IP.
 */

import { spawn, type ChildProcess } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { Agent, request } from 'undici';
import { onTestFinished } from 'vitest';
import { condaTool } from '../../../scripts/release/tools.mjs';
import { listening, PROGRAM, scratch, until, type Daemon } from '../blackbox/program.ts';
import type { Kubernetes } from './chart-kubernetes.ts';

const BWRAP = condaTool('bwrap', 'bubblewrap=0.11.1');
const ROOT = path.resolve(import.meta.dirname, '../../..');
const SYSTEM = ['/usr', '/lib', '/lib64', path.resolve(process.execPath, '../..'), ROOT];
/** A kubelet does not verify the certificate of a pod. */
const PROBES = new Agent({ connect: { rejectUnauthorized: false } });

interface Volume {
  readonly name: string;
  readonly persistentVolumeClaim?: { readonly claimName: string };
  readonly configMap?: { readonly name: string };
  readonly secret?: {
    readonly secretName: string;
    readonly defaultMode: number;
    readonly items?: readonly { readonly key: string; readonly path: string }[];
  };
}

interface Container {
  readonly command: readonly string[];
  readonly args: readonly string[];
  readonly env: readonly {
    readonly name: string;
    readonly value?: string;
    readonly valueFrom?: { readonly fieldRef: { readonly fieldPath: string } };
  }[];
  readonly ports: readonly { readonly name: string; readonly containerPort: number }[];
  readonly readinessProbe: { readonly httpGet: Record<'scheme' | 'port' | 'path', string> };
  readonly volumeMounts: readonly { name: string; mountPath: string; readOnly?: boolean }[];
}

interface Pod {
  readonly status: { readonly phase: string };
  readonly metadata: { readonly name: string; readonly uid: string };
  readonly spec: {
    readonly restartPolicy: string;
    readonly hostname: string;
    readonly subdomain: string;
    readonly containers: readonly [Container];
    readonly volumes: readonly Volume[];
  };
}

interface Running {
  readonly pod: Pod;
  readonly ip: string;
  readonly pid: number;
  readonly child: ChildProcess;
  daemon?: Daemon;
  isReady?: boolean;
  isStopping?: boolean;
}

export class Kubelet {
  readonly #kubernetes: Kubernetes;
  readonly #namespace: string;
  readonly #folder: string;
  readonly #network = `127.${randomInt(1, 255)}.${randomInt(255)}`;
  readonly #running = new Map<string, Running>();
  #starts = 0;
  #isStopped = false;
  #failure: Error | null = null;

  private constructor(kubernetes: Kubernetes, namespace: string, folder: string) {
    this.#kubernetes = kubernetes;
    this.#namespace = namespace;
    this.#folder = folder;
  }

  /** It runs until the end of the test. */
  static async start(kubernetes: Kubernetes, namespace: string): Promise<Kubelet> {
    const kubelet = new Kubelet(kubernetes, namespace, await scratch());
    await writeFile(path.join(kubelet.#folder, 'nsswitch.conf'), 'hosts: files\n');
    const loop = kubelet.#loop().catch((error: Error) => (kubelet.#failure = error));
    onTestFinished(async () => {
      kubelet.#isStopped = true;
      await loop;
      for (const { child } of kubelet.#running.values()) {
        if (child.kill('SIGKILL')) await once(child, 'exit');
      }
    });
    return kubelet;
  }

  /** How many processes were started. */
  get starts(): number {
    return this.#starts;
  }

  /** Waits as `kubectl rollout status` does, and until the dropped pods have stopped. */
  async rolledOut(name: string): Promise<readonly Daemon[]> {
    const route = `/apis/apps/v1/namespaces/${this.#namespace}/statefulsets/${name}`;
    type Set = Record<'metadata' | 'spec' | 'status', Record<string, unknown>>;
    await until(async () => {
      if (this.#failure !== null) throw this.#failure;
      const { metadata, spec, status } = await this.#kubernetes.call<Set>('GET', route);
      const counts = ['replicas', 'readyReplicas', 'updatedReplicas'].map((key) => status[key]);
      const listening = [...this.#running.values()].filter(({ daemon }) => daemon !== undefined);
      return (
        status['observedGeneration'] === metadata['generation'] &&
        [...counts, this.#running.size, listening.length].every((n) => n === spec['replicas'])
      );
    });
    return [...this.#running.keys()]
      .toSorted()
      .flatMap((pod) => this.#running.get(pod)?.daemon ?? []);
  }

  async #loop(): Promise<void> {
    while (!this.#isStopped) {
      const { items } = await this.#call<{ items: readonly Pod[] }>('GET', 'pods');
      for (const [name, running] of this.#running) {
        const { child, pid, pod } = running;
        const hasEnded = child.exitCode !== null || child.signalCode !== null;
        if (hasEnded && (running.isStopping !== true || child.exitCode !== 0)) {
          throw new Error(`${name} ended with ${child.exitCode}`);
        }
        if (hasEnded) this.#running.delete(name);
        else if (items.some(({ metadata }) => metadata.uid === pod.metadata.uid)) {
          await this.#writeVolumes(pod);
          await this.#probe(running);
        } else running.isStopping ??= process.kill(pid, 'SIGTERM');
      }
      for (const pod of items) {
        if (pod.spec.restartPolicy === 'Never') await this.#runHook(pod);
        else if (!this.#running.has(pod.metadata.name)) await this.#run(pod);
      }
      await sleep(200);
    }
  }

  async #run(pod: Pod): Promise<void> {
    const { name } = pod.metadata;
    const ip = `${this.#network}.${++this.#starts}`;
    const hosts = [...this.#running.values(), { pod, ip }].map(
      (each) => `${each.ip} ${each.pod.spec.hostname}.${each.pod.spec.subdomain}`.padEnd(99) + '\n',
    );
    // In place and never shorter, because the running pods have this file mounted.
    await writeFile(path.join(this.#folder, 'hosts'), hosts.join('').padEnd(1_000), {
      flag: this.#starts === 1 ? 'w' : 'r+',
    });
    const child = await this.#spawn(pod, ip);
    const started = listening(child, name).catch((error: Error) => void (this.#failure = error));
    const info = JSON.parse(await text(child.stdio[3] as Readable)) as { 'child-pid': number };
    const running: Running = { pod, ip, child, pid: info['child-pid'] };
    this.#running.set(name, running);
    void started.then((daemon) => Object.assign(running, { daemon }));
  }

  /** Runs the pod of a Helm hook to its end, and reports the result. */
  async #runHook(pod: Pod): Promise<void> {
    if (pod.status.phase !== 'Pending') return;
    const child = await this.#spawn(pod, `${this.#network}.254`);
    child.stderr?.resume();
    const [code] = (await once(child, 'exit')) as [number | null];
    const status = { phase: code === 0 ? 'Succeeded' : 'Failed' };
    await this.#call('PATCH', `pods/${pod.metadata.name}/status`, { status });
  }

  async #spawn(pod: Pod, ip: string): Promise<ChildProcess> {
    const { name } = pod.metadata;
    const [{ args, command, env, volumeMounts }] = pod.spec.containers;
    const fields: Record<string, string> = { 'metadata.name': name, 'status.podIP': ip };
    const variables = Object.fromEntries(
      env.map((each) => [
        each.name,
        each.value ?? fields[each.valueFrom?.fieldRef.fieldPath ?? ''],
      ]),
    );
    const words = [...command, ...args].map((word) =>
      word.replaceAll(/\$\((\w+)\)/g, (all, key: string) => variables[key] ?? all),
    );
    await this.#writeVolumes(pod);
    const mounts = volumeMounts.flatMap((mount) => [
      mount.readOnly === true ? '--ro-bind' : '--bind',
      this.#folderOf(pod, mount.name),
      mount.mountPath,
    ]);
    const sandbox = [
      ...SYSTEM.flatMap((folder) => ['--ro-bind-try', folder, folder]),
      ...['hosts', 'nsswitch.conf'].flatMap((file) => [
        '--ro-bind',
        path.join(this.#folder, file),
        `/etc/${file}`,
      ]),
      ...mounts,
      ...'--dev /dev --proc /proc --remount-ro / --die-with-parent --info-fd 3'.split(' '),
    ];
    const call = words.flatMap((word, index) =>
      index === 0 && word === 'tocsin' ? PROGRAM : word,
    );
    return spawn(BWRAP, [...sandbox, ...call], {
      env: variables,
      stdio: ['ignore', 'ignore', 'pipe', 'pipe'],
    });
  }

  #folderOf({ metadata, spec }: Pod, name: string): string {
    const claim = spec.volumes.find((volume) => volume.name === name)?.persistentVolumeClaim;
    return path.join(this.#folder, claim?.claimName ?? `${metadata.uid}-${name}`);
  }

  /** Creates the volumes, and replaces the files whose Secret or ConfigMap has changed. */
  async #writeVolumes(pod: Pod): Promise<void> {
    for (const { configMap, name, secret } of pod.spec.volumes) {
      const folder = this.#folderOf(pod, name);
      await mkdir(folder, { recursive: true });
      if (secret === undefined && configMap === undefined) continue;
      const route = secret ? `secrets/${secret.secretName}` : `configmaps/${configMap?.name}`;
      const { data } = await this.#call<{ data: Record<string, string> }>('GET', route);
      for (const item of secret?.items ?? Object.keys(data).map((key) => ({ key, path: key }))) {
        const file = path.join(folder, item.path);
        const content = Buffer.from(data[item.key] ?? '', secret ? 'base64' : 'utf8');
        if ((await readFile(file).catch(() => null))?.equals(content) === true) continue;
        await writeFile(`${file}.new`, content, { mode: secret?.defaultMode ?? 0o644 });
        await rename(`${file}.new`, file);
      }
    }
  }

  async #probe(running: Running): Promise<void> {
    const { metadata, spec } = running.pod;
    const [{ ports, readinessProbe }] = spec.containers;
    const { path: route, port, scheme } = readinessProbe.httpGet;
    const number = ports.find(({ name }) => name === port)?.containerPort;
    const url = `${scheme}://${running.ip}:${number}${route}`;
    const answer = await request(url, { dispatcher: PROBES }).catch(() => null);
    await answer?.body.dump();
    const isReady = answer?.statusCode === 200;
    if (isReady === running.isReady) return;
    running.isReady = isReady;
    const conditions = [{ type: 'Ready', status: isReady ? 'True' : 'False' }];
    const patch = { metadata: { uid: metadata.uid }, status: { phase: 'Running', conditions } };
    // The controller may have deleted or replaced the pod meanwhile.
    await this.#call('PATCH', `pods/${metadata.name}/status`, patch).catch(
      (error: Error & { status?: number }) => {
        if (![404, 409, 422].includes(error.status ?? 0)) throw error;
      },
    );
  }

  #call<T>(method: string, route: string, body?: object): Promise<T> {
    return this.#kubernetes.call(method, `/api/v1/namespaces/${this.#namespace}/${route}`, body);
  }
}
