/**
 * One member: a process of this program, started again with the same command line on request.
 *
 * Promise: a process that exits by itself is recorded with its exit code. The output of the
 * processes goes to one file for each member.
 */

import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import path from 'node:path';
import { MAIN } from '../programs.ts';

export interface MemberLocation {
  readonly name: string;
  /** HOST:PORT each. */
  readonly http: string;
  readonly peer: string;
  readonly carbon: string;
  /** The host at which the others reach its peer port; null for that on which it listens. */
  readonly advertise: string | null;
  /** The member that it joins; null for the one that creates the cluster. */
  readonly join: string | null;
}

/** A process that exited by itself. */
export interface OwnEnd {
  readonly name: string;
  /** The exit code, or the signal. */
  readonly how: string;
}

export interface MemberModules {
  readonly directory: string;
  readonly config: string;
  /** Called with each process that starts, and with undefined when it has ended. */
  readonly watch: (name: string, pid?: number) => void;
  readonly onOwnEnd: (end: OwnEnd) => void;
}

/** The time limit for a stop by SIGTERM. */
const STOP_LIMIT_MS = 20_000;

export class Member {
  readonly place: MemberLocation;
  readonly dataDirectory: string;
  readonly logFile: string;
  readonly #modules: MemberModules;
  #child: ChildProcess | null = null;
  #isEnding = false;

  constructor(place: MemberLocation, modules: MemberModules) {
    this.place = place;
    this.#modules = modules;
    this.dataDirectory = path.join(modules.directory, place.name);
    this.logFile = path.join(modules.directory, `${place.name}.log`);
  }

  get name(): string {
    return this.place.name;
  }

  get isAlive(): boolean {
    return this.#child !== null;
  }

  start(): void {
    if (this.#child !== null) return;
    const log = openSync(this.logFile, 'a');
    // Its own process group, because Ctrl-C on the terminal must reach only the command, which then
    // ends the faults.
    const child = spawn(process.execPath, [MAIN, ...this.#arguments()], {
      stdio: ['ignore', log, log],
      detached: true,
      env: ownEnvironment(),
    });
    closeSync(log);
    this.#child = child;
    this.#isEnding = false;
    this.#modules.watch(this.name, child.pid);
    child.on('error', () => undefined);
    child.on('exit', (code, signal) => {
      this.#child = null;
      this.#modules.watch(this.name);
      if (this.#isEnding) return;
      this.#modules.onOwnEnd({ name: this.name, how: signal ?? `exit code ${code}` });
    });
  }

  /** `kill -9`, and waits until it is dead. */
  async kill(): Promise<void> {
    await this.#end('SIGKILL');
  }

  /** SIGTERM, and waits for the end; false when it took too long and was killed. */
  async stop(): Promise<boolean> {
    const child = this.#child;
    if (child === null) return true;
    let isLate = false;
    const timer = setTimeout(() => {
      isLate = true;
      child.kill('SIGKILL');
    }, STOP_LIMIT_MS);
    await this.#end('SIGTERM');
    clearTimeout(timer);
    return !isLate;
  }

  /** Stops it with SIGSTOP, like a machine that swaps or a virtual machine that is migrated. */
  freeze(): void {
    this.#child?.kill('SIGSTOP');
  }

  thaw(): void {
    this.#child?.kill('SIGCONT');
  }

  /** Synchronous, for the exit handler of the process. */
  killNow(): void {
    this.#isEnding = true;
    this.#child?.kill('SIGKILL');
  }

  async #end(signal: NodeJS.Signals): Promise<void> {
    const child = this.#child;
    if (child === null) return;
    this.#isEnding = true;
    const exit = once(child, 'exit');
    child.kill(signal);
    await exit;
  }

  #arguments(): readonly string[] {
    const { name, http, peer, carbon, advertise, join } = this.place;
    const args = ['start', '--config', this.#modules.config, '--data-dir', this.dataDirectory];
    args.push('--name', name, '--http', http, '--peer', peer, '--carbon', carbon);
    if (advertise !== null) args.push('--advertise', advertise);
    if (join !== null) args.push('--join', join);
    return args;
  }
}

/** Without the environment variables of flags: those of the command do not apply to its members. */
function ownEnvironment(): NodeJS.ProcessEnv {
  const kept = Object.entries(process.env).filter(([name]) => !name.startsWith('TOCSIN_'));
  return Object.fromEntries(kept);
}
