/**
 * Runs the real program as its users do: a child process, a configuration file, sockets.
 *
 * The end of a test kills all processes that it started. Tests wait for conditions, never for a
 * time; the time-out of the test is the only time limit.
 */

import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { cp, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { onTestFailed, onTestFinished } from 'vitest';
import { envOfNode } from '../../support/code-cache.ts';
import { freePort } from '../../support/ports.ts';

const ROOT = path.resolve(import.meta.dirname, '../../..');
const MAIN = path.join(ROOT, 'dist/io/bundle/main.js');
const PAUSE_MS = { first: 25, growth: 15, max: 200 };

/** The name by which a shell or `env` calls the program. */
export const PROGRAM = [process.execPath, MAIN];

/**
 * Makes another build of the program: the same code, with other values for some constants of its
 * fold. Returns its main file.
 */
export async function buildWith(
  version: string,
  reducers: { readonly REDUCERS_MAX: number },
): Promise<string> {
  const folder = await scratch();
  const bundle = path.join(folder, 'dist/io/bundle');
  await cp(path.join(ROOT, 'dist/io/bundle'), bundle, {
    recursive: true,
    filter: (file) => !file.endsWith('.map'),
  });
  await symlink(path.join(ROOT, 'node_modules'), path.join(folder, 'node_modules'));
  const manifest = await readFile(path.join(ROOT, 'package.json'), 'utf8');
  await writeFile(
    path.join(folder, 'package.json'),
    JSON.stringify({ ...(JSON.parse(manifest) as object), version }),
  );
  const files = (await readdir(bundle)).filter((name) => name.endsWith('.js'));
  const missing = new Set(Object.keys(reducers));
  for (const file of files.map((name) => path.join(bundle, name))) {
    let code = await readFile(file, 'utf8');
    for (const [name, value] of Object.entries(reducers)) {
      const line = new RegExp(`^var ${name}=\\d+;$`, 'm');
      if (!line.test(code)) continue;
      missing.delete(name);
      code = code.replace(line, `var ${name}=${value};`);
      await writeFile(file, code);
    }
  }
  if (missing.size > 0) throw new Error(`no ${[...missing].join(', ')} in ${bundle}`);
  return path.join(bundle, 'main.js');
}

/** A folder that is removed after the test. */
export async function scratch(): Promise<string> {
  const folder = await mkdtemp(path.join(tmpdir(), 'tocsin-'));
  // A process that was just killed may still finish the creation of a file.
  onTestFinished(() => rm(folder, { recursive: true, force: true, maxRetries: 10 }));
  return folder;
}

export interface Finished {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a subcommand to its end. */
export async function tocsin(...args: readonly string[]): Promise<Finished> {
  return finished(spawn(process.execPath, [MAIN, ...args], { stdio: ['ignore', 'pipe', 'pipe'] }));
}

/** Runs any program to its end; `input` is what it reads. */
export async function command(program: string, ...args: readonly string[]): Promise<Finished> {
  return finished(spawn(program, args, { stdio: ['ignore', 'pipe', 'pipe'] }));
}

async function finished(child: ChildProcess): Promise<Finished> {
  let stdout = '';
  let stderr = '';
  // A chunk may end in the middle of a character.
  child.stdout?.setEncoding('utf8').on('data', (text: string) => (stdout += text));
  child.stderr?.setEncoding('utf8').on('data', (text: string) => (stderr += text));
  const [code] = (await once(child, 'close')) as [number | null];
  return { code, stdout, stderr };
}

export interface Addresses {
  readonly http: string;
  readonly peer: string;
  readonly carbon: string;
  readonly pickle?: string;
}

export class Daemon {
  readonly addresses: Addresses;
  readonly process: ChildProcess;
  readonly log: string[];

  constructor(addresses: Addresses, child: ChildProcess, log: string[]) {
    this.addresses = addresses;
    this.process = child;
    this.log = log;
  }

  url(path: string): string {
    return `http://${this.addresses.http}${path}`;
  }

  async get(path: string): Promise<unknown> {
    return JSON.parse((await this.#answerWhenReady(path, {})).text);
  }

  /** Like `get`, and fails on any other answer than 200. */
  async getWhenReady(path: string, init: RequestInit = {}): Promise<unknown> {
    const { status, text } = await this.#answerWhenReady(path, init);
    if (status !== 200) throw new Error(`${path} answered ${status}: ${text}`);
    return JSON.parse(text);
  }

  /** A member of a cluster refuses reads with 503 for a moment after each change of the leader. */
  async #answerWhenReady(
    path: string,
    init: RequestInit,
  ): Promise<{ readonly status: number; readonly text: string }> {
    for (let looks = 0; ; looks++) {
      const answer = await fetch(this.url(path), init);
      const status = answer.status;
      const text = await answer.text();
      if (status !== 503 || !text.includes('this node is not ready')) return { status, text };
      await pauseAfter(looks);
    }
  }

  /** Waits for a log line with this text, which may arrive after the answer to a request. */
  async logged(text: string): Promise<string> {
    for (;;) {
      const line = this.log.find((each) => each.includes(text));
      if (line !== undefined) return line;
      await pause();
    }
  }

  post(path: string, body: unknown): Promise<Response> {
    return fetch(this.url(path), { method: 'POST', body: JSON.stringify(body) });
  }

  /** Creates the definition `KIND/NAME`, and returns its version. */
  async define(key: string, definition: object): Promise<number> {
    const init = { method: 'PUT', body: JSON.stringify(definition) };
    const answer = await fetch(this.url(`/tocsin/v1/${key}`), init);
    const text = await answer.text();
    if (answer.status !== 201) throw new Error(`${key} answered ${answer.status}: ${text}`);
    return (JSON.parse(text) as { readonly version: number }).version;
  }

  /** Sends carbon lines as `nc` does: connects, writes, closes. */
  async carbon(lines: string): Promise<void> {
    const { host, port } = hostPort(this.addresses.carbon);
    // A member opens its port only when it has a leader.
    await until(async () => {
      const socket = connect(port, host).end(lines);
      const failure = await once(socket, 'close').then(
        () => null,
        (error: NodeJS.ErrnoException) => error,
      );
      const mayOpen = failure?.code === 'ECONNREFUSED' && !this.process.killed;
      if (failure !== null && !(mayOpen && this.process.exitCode === null)) throw failure;
      return failure === null;
    });
  }

  /** Ends it and waits for the end. */
  async kill(signal: NodeJS.Signals): Promise<number | null> {
    const { exitCode, signalCode } = this.process;
    if (exitCode !== null || signalCode !== null) return exitCode;
    const exit = once(this.process, 'exit');
    this.process.kill(signal);
    const [code] = (await exit) as [number | null];
    return code;
  }
}

export interface StartOptions {
  readonly config: string;
  readonly dataDir: string;
  readonly flags?: readonly string[];
  readonly name?: string;
  /** Another build of the program. */
  readonly main?: string;
  /** The umask of the shell that starts the process, such as `000`. */
  readonly umask?: string;
  /** File descriptors that it may have. */
  readonly descriptors?: number;
  /** The working directory of the process. */
  readonly cwd?: string;
  /** Beside the environment of the test. */
  readonly env?: Readonly<Record<string, string>>;
}

/** Starts a daemon on free ports and waits for its `listening` line. */
export async function start(options: StartOptions): Promise<Daemon> {
  // A member keeps its carbon port closed at first. Meanwhile the system could give a port that it has chosen to another process.
  const flags = ['--carbon', `127.0.0.1:${await freePort()}`, ...(options.flags ?? [])];
  return listening(spawnDaemon({ ...options, flags }), options.dataDir);
}

/** Starts a node with the command line of Alertmanager. */
export async function startAsAlertmanager(flags: readonly string[], main = MAIN): Promise<Daemon> {
  const child = spawn(process.execPath, [main, 'alertmanager', ...flags], {
    env: envOfNode(),
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  return listening(child, flags.join(' '));
}

export async function listening(child: ChildProcess, about: string): Promise<Daemon> {
  const log: string[] = [];
  // When a test fails on another machine, the log lines of its daemons are the only evidence.
  onTestFailed(() => console.error(`${about}\n${log.slice(-40).join('\n')}`));
  const lines = createInterface({ input: child.stderr as NodeJS.ReadableStream });
  const addresses = new Promise<Addresses>((resolve, reject) => {
    lines.on('line', (line) => {
      log.push(line);
      if (line.includes('"msg":"listening"')) resolve(JSON.parse(line) as Addresses);
    });
    child.on('exit', (code) => reject(new Error(`ended with ${code}:\n${log.join('\n')}`)));
  });
  return new Daemon(await addresses, child, log);
}

/** Starts a daemon that is expected to refuse to start. */
export async function refused(options: StartOptions): Promise<Finished> {
  return finished(spawnDaemon(options));
}

/** Starts a daemon, and does not wait until it listens. */
export function spawnDaemon(options: StartOptions): ChildProcess {
  const { config, dataDir, flags = [], main = MAIN, name: node = 'n1' } = options;
  const { descriptors = null, umask = null } = options;
  const free = ['http', 'peer', 'carbon'].flatMap((name) => [`--${name}`, '127.0.0.1:0']);
  const args = [main, 'start', '--config', config, '--data-dir', dataDir, '--name', node];
  const call = [process.execPath, ...args, ...free, ...flags];
  const limits = [
    ...(umask === null ? [] : [`umask ${umask}`]),
    ...(descriptors === null ? [] : [`ulimit -n ${descriptors}`]),
  ];
  const shell = limits.length === 0 ? [] : ['sh', '-c', `${limits.join('; ')}; exec "$0" "$@"`];
  const [program = '', ...rest] = [...shell, ...call];
  const nodeOptions = [process.env['NODE_OPTIONS'], options.env?.['NODE_OPTIONS']];
  const child = spawn(program, rest, {
    cwd: options.cwd,
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...envOfNode(), ...options.env, NODE_OPTIONS: nodeOptions.join(' ').trim() },
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  return child;
}

export async function configFile(folder: string, text: string): Promise<string> {
  const file = path.join(folder, 'tocsin.yml');
  await writeFile(file, text);
  return file;
}

export interface ReceivedNotification {
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly status: 'firing' | 'resolved';
  readonly receiver: string;
  readonly notification_reason: string;
  readonly groupLabels: Readonly<Record<string, string>>;
  readonly alerts: readonly {
    readonly status: 'firing' | 'resolved';
    readonly labels: Readonly<Record<string, string>>;
    readonly annotations: Readonly<Record<string, string>>;
  }[];
}

/** A webhook receiver that records its notifications. */
export class Receiver {
  readonly notifications: ReceivedNotification[] = [];
  readonly url: string;
  /** What to answer next; 200 when nothing is scripted. */
  readonly answers: number[] = [];

  readonly #server: Server;

  private constructor(server: Server) {
    this.#server = server;
    this.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
    server.on('request', (request, response) => {
      // A node that takes this receiver for ntfy subscribes to its answers, and gets none.
      if (request.method === 'GET') return response.flushHeaders();
      let body = '';
      request.setEncoding('utf8').on('data', (text: string) => (body += text));
      request.on('end', () => {
        this.notifications.push({
          ...(JSON.parse(body) as ReceivedNotification),
          headers: request.headers,
        });
        // ntfy confirms a message with its id.
        const confirmation = body.startsWith('{"topic":') ? '{"id":"1"}' : '';
        response.writeHead(this.answers.shift() ?? 200).end(confirmation);
      });
    });
  }

  static async listen(): Promise<Receiver> {
    const server = createServer();
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    onTestFinished(() => {
      server.closeAllConnections();
      server.close();
    });
    return new Receiver(server);
  }

  /**
   * The groups that were notified twice without the mark of a possible duplicate, by `alertname`. An
   * election, which any pause of a leader may cause, repeats the notifications in flight with that mark.
   */
  repeatedUnmarked(): readonly (string | undefined)[] {
    const names = this.notifications
      .filter(({ headers }) => headers['tocsin-possible-duplicate'] === undefined)
      .map(({ groupLabels }) => groupLabels['alertname']);
    return names.filter((name, i) => names.indexOf(name) < i);
  }

  /** Closes the port and all connections. */
  async close(): Promise<void> {
    const closed = once(this.#server, 'close');
    this.#server.close();
    this.#server.closeAllConnections();
    await closed;
  }
}

/** Waits until something holds. The limit is the test's own time-out. */
export async function until(holds: () => boolean | Promise<boolean>): Promise<void> {
  for (let looks = 0; ; looks++) {
    const result = holds();
    if (await result) return;
    // An asynchronous condition usually sends a request, which costs processor time on both sides.
    await (result instanceof Promise ? pauseAfter(looks) : pause());
  }
}

/** Between two looks, so that the processes under test get the processor. */
export function pause(): Promise<void> {
  return sleep(PAUSE_MS.first);
}

/** Like `pause`, but the pause grows with the number of looks, so that a long wait sends few requests. */
function pauseAfter(looks: number): Promise<void> {
  return sleep(Math.min(PAUSE_MS.first + looks * PAUSE_MS.growth, PAUSE_MS.max));
}

/** A member of a cluster as another one shows it. */
export interface Member {
  readonly name: string;
  readonly peerAddress: string;
  readonly role: string;
}

export async function members(daemon: Daemon): Promise<readonly Member[]> {
  return (await daemon.get('/tocsin/v1/members')) as readonly Member[];
}

export async function isReady(daemon: Daemon): Promise<boolean> {
  return (await fetch(daemon.url('/-/ready'))).status === 200;
}

/** Waits until one of them leads and is ready, by its own status. */
export async function leaderOf(daemons: readonly Daemon[]): Promise<Daemon> {
  for (let looks = 0; ; looks++) {
    for (const daemon of daemons) {
      const status = (await daemon.get('/tocsin/v1/status')) as { role: string; ready: boolean };
      if (status.role === 'leader' && status.ready) return daemon;
    }
    await pauseAfter(looks);
  }
}

/**
 * Waits until each of them is ready, shows them all, and all of them vote. A member whose name and
 * address are not in the log yet could not be replaced if it crashed now.
 */
export async function together(daemons: readonly Daemon[]): Promise<void> {
  for (const daemon of daemons) {
    await until(async () => {
      const seen = await members(daemon);
      const votes = seen.every(({ role }) => role === 'leader' || role === 'follower');
      const isKnown = seen.every(({ peerAddress }) => peerAddress !== '');
      return seen.length === daemons.length && votes && isKnown && (await isReady(daemon));
    });
  }
}

function hostPort(address: string): { host: string; port: number } {
  const at = address.lastIndexOf(':');
  return { host: address.slice(0, at), port: Number(address.slice(at + 1)) };
}
