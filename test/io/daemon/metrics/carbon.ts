/** A real carbon-cache (Debian's graphite-carbon) on free ports, and what it has stored; and a real carbon-relay. */

import { execFile, spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { onTestFinished } from 'vitest';
import { freePort } from '../../../support/ports.ts';
import { until } from './until.ts';

const execute = promisify(execFile);

/** Where it is, and what it imports when it is unpacked instead of installed. */
const program = spawnSync('sh', ['-c', 'command -v carbon-cache']).stdout.toString().trim();
const usr = path.resolve(path.dirname(program), '..');
const env = { ...process.env, PYTHONPATH: path.join(usr, 'lib/python3/dist-packages') };

export const hasCarbon = program !== '' && spawnSync(program, ['--help'], { env }).status === 0;

export class Carbon {
  readonly host = '127.0.0.1';
  readonly port: number;
  /** Where graphite-web asks for the points that are not on disk yet. */
  readonly queryPort: number;
  readonly whisperFolder: string;

  private constructor(port: number, queryPort: number, folder: string) {
    this.port = port;
    this.queryPort = queryPort;
    this.whisperFolder = path.join(folder, 'whisper');
  }

  /** Starts the server, and stops it after the test. With `graphiteUrl`, it registers tagged series at that graphite-web. */
  static async start({ graphiteUrl = '', retention = '10s:1h' } = {}): Promise<Carbon> {
    const folder = await mkdtemp(path.join(tmpdir(), 'tocsin-carbon-'));
    const line = await freePort();
    const pickle = await freePort();
    const query = await freePort();
    const settings = {
      STORAGE_DIR: folder,
      LOCAL_DATA_DIR: path.join(folder, 'whisper'),
      LOG_DIR: path.join(folder, 'log'),
      PID_DIR: folder,
      LINE_RECEIVER_INTERFACE: '127.0.0.1',
      LINE_RECEIVER_PORT: line,
      PICKLE_RECEIVER_INTERFACE: '127.0.0.1',
      PICKLE_RECEIVER_PORT: pickle,
      CACHE_QUERY_INTERFACE: '127.0.0.1',
      CACHE_QUERY_PORT: query,
      // With tags and no URL it would look for a Graphite at port 80.
      ...(graphiteUrl === '' ? { ENABLE_TAGS: 'False' } : { GRAPHITE_URL: graphiteUrl }),
      MAX_CREATES_PER_MINUTE: 'inf',
      USER: '',
    };
    const schemas = `[all]\npattern = .*\nretentions = ${retention}\n`;
    await writeFile(path.join(folder, 'storage-schemas.conf'), schemas);
    await run('cache', folder, settings);
    return new Carbon(line, query, folder);
  }

  /** The stored value of a slot, or null. */
  async valueAt(metric: string, atSeconds: number): Promise<number | null> {
    const file = path.join(this.whisperFolder, `${metric.replaceAll('.', '/')}.wsp`);
    const range = ['--from', String(atSeconds - 1), '--until', String(atSeconds)];
    const fetch = path.join(usr, 'bin/whisper-fetch');
    const answer = await execute(fetch, ['--json', ...range, file], { env }).catch(() => null);
    if (answer === null) return null;
    return (JSON.parse(answer.stdout) as { values: (number | null)[] }).values[0] ?? null;
  }

  /** The metric files that it has created. */
  async paths(): Promise<readonly string[]> {
    const folder = path.join(this.whisperFolder, 'tocsin');
    const files = existsSync(folder) ? await readdir(folder, { recursive: true }) : [];
    return files.filter((file) => file.endsWith('.wsp'));
  }
}

/** Starts a relay to a pickle port, with the settings of the manual. Returns its port for lines. */
export async function startRelay(destination: string): Promise<number> {
  const folder = await mkdtemp(path.join(tmpdir(), 'tocsin-carbon-'));
  const line = await freePort();
  await writeFile(path.join(folder, 'storage-schemas.conf'), '');
  await run('relay', folder, {
    STORAGE_DIR: folder,
    LOG_DIR: path.join(folder, 'log'),
    PID_DIR: folder,
    LINE_RECEIVER_INTERFACE: '127.0.0.1',
    LINE_RECEIVER_PORT: line,
    PICKLE_RECEIVER_PORT: 0,
    USER: '',
    RELAY_METHOD: 'consistent-hashing',
    DESTINATIONS: destination,
    REPLICATION_FACTOR: 1,
    DYNAMIC_ROUTER: 'True',
  });
  return line;
}

/** Resolves when it listens for lines. It is stopped after the test, and its folder is removed. */
async function run(
  kind: 'cache' | 'relay',
  folder: string,
  settings: Readonly<Record<string, string | number>>,
): Promise<void> {
  const lines = Object.entries(settings).map(([name, value]) => `${name} = ${value}\n`);
  const config = path.join(folder, 'carbon.conf');
  await writeFile(config, `[${kind}]\n${lines.join('')}`);
  const flags = [`--config=${config}`, '--nodaemon', 'start'];
  const child = spawn(path.join(usr, `bin/carbon-${kind}`), flags, { env, stdio: 'ignore' });
  onTestFinished(async () => {
    await killed(child);
    await rm(folder, { recursive: true, force: true });
  });
  await until(() => {
    if (child.exitCode !== null) throw new Error(`carbon-${kind} ended with ${child.exitCode}`);
    return isListening(Number(settings['LINE_RECEIVER_PORT']));
  });
}

async function killed(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null) return;
  const exit = once(child, 'exit');
  child.kill('SIGKILL');
  await exit;
}

async function isListening(port: number): Promise<boolean> {
  const socket = connect(port, '127.0.0.1');
  const isOpen = await once(socket, 'connect').then(
    () => true,
    () => false,
  );
  socket.destroy();
  return isOpen;
}
