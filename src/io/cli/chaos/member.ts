/**
 * Runs one member of the cluster under test as a child process, and restarts it with the same command line on request.
 *
 * A process that exits unexpectedly is recorded with its exit code. The output of all processes of a member goes to one
 * log file.
 */

import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import path from 'node:path';
import { MAIN } from '../programs.ts';
import { startCommand } from '../run/start.ts';

export interface MemberLocation {
  readonly name: string;
  /** The HTTP address and the carbon address at which the command reaches the member, each as HOST:PORT. */
  readonly http: string;
  readonly carbon: string;
  /** The member's peer port. The other members reach it at 127.0.0.1. */
  readonly peerPort: number;
  /** The flags of `tocsin start` that give the member its addresses. */
  readonly listenFlags: readonly string[];
  /** The peer ports of the members to join. Empty for the member that creates the cluster. */
  readonly join: readonly number[];
}

/** A member process that exited although the command did not stop or kill it. */
export interface UnexpectedExit {
  readonly name: string;
  /** How the process ended: its exit code, or the name of the signal. */
  readonly how: string;
}

export interface MemberModules {
  readonly directory: string;
  /** The flags of `tocsin start` that all members share. */
  readonly flags: readonly string[];
  /** Called with the process id when the member starts, and without one when it has exited. */
  readonly watch: (name: string, pid?: number) => void;
  readonly onUnexpectedExit: (end: UnexpectedExit) => void;
}

/** How long a member may take to stop after SIGTERM before it is killed. */
const STOP_LIMIT_MS = 20_000;

export class Member {
  readonly location: MemberLocation;
  readonly dataDirectory: string;
  readonly logFile: string;
  readonly #modules: MemberModules;
  #child: ChildProcess | null = null;
  #isEnding = false;

  constructor(location: MemberLocation, modules: MemberModules) {
    this.location = location;
    this.#modules = modules;
    this.dataDirectory = path.join(modules.directory, location.name);
    this.logFile = path.join(modules.directory, `${location.name}.log`);
  }

  get name(): string {
    return this.location.name;
  }

  get isAlive(): boolean {
    return this.#child !== null;
  }

  start(): void {
    if (this.#child !== null) return;
    const log = openSync(this.logFile, 'a');
    // The member gets a separate process group, so that Ctrl-C on the terminal reaches only the command. The command
    // then heals the faults.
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
      this.#modules.onUnexpectedExit({ name: this.name, how: signal ?? `exit code ${code}` });
    });
  }

  /** Sends SIGKILL, and waits until the process has exited. */
  async kill(): Promise<void> {
    await this.#end('SIGKILL');
  }

  /** Sends SIGTERM, and waits until the process has exited. Returns false if it took too long and was killed. */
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

  /**
   * Pauses the process with SIGSTOP. This imitates a machine that swaps, or a virtual machine that is being migrated.
   */
  freeze(): void {
    this.#child?.kill('SIGSTOP');
  }

  thaw(): void {
    this.#child?.kill('SIGCONT');
  }

  /** Sends SIGKILL without waiting, so that the command's exit handler can call it. */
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
    const { name, listenFlags, join } = this.location;
    const args = ['start', ...this.#modules.flags, '--data-dir', this.dataDirectory];
    args.push('--name', name, ...listenFlags);
    if (join.length > 0) args.push('--join', join.map((port) => `127.0.0.1:${port}`).join(','));
    return args;
  }
}

/** Returns the environment without the variables that set flags of `tocsin start`. They may be meant for a real node. */
export function ownEnvironment(): NodeJS.ProcessEnv {
  const flags = new Set(startCommand(() => undefined).options.map(({ envVar }) => envVar));
  const kept = Object.entries(process.env).filter(([name]) => !flags.has(name));
  return Object.fromEntries(kept);
}
