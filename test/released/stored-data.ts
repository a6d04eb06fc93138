/**
 * The archives in `data`, one for each release. `record-data.ts` has made them with the real build of that release.
 * An archive has a data directory, a backup, the configuration file, and what the release said about this data.
 *
 * A stored configuration has no address of a receiver. It reads the address from the file `pager.url` in the node's
 * working directory, so a node can reach only the mock of the running test.
 */

import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect } from 'vitest';
import { Leaping } from '../support/leaping-clock.ts';
import {
  command,
  isReady,
  PROGRAM,
  Receiver,
  scratch,
  start,
  until,
  type Daemon,
  type Finished,
  type StartOptions,
} from '../system/blackbox/program.ts';

/** The value of `webhook_configs` in a stored configuration. */
export const PAGER = [{ url_file: '/proc/self/cwd/pager.url' }];

/** A test starts this long after the recording has ended, whatever the real date is. */
const DOWNTIME_MS = 60_000;

/** The file `recorded.json` of an archive. */
export interface Recorded {
  /** When the recorder killed the node. */
  readonly endedAt: number;
  /** The snapshots of the data directory, as the release listed them. */
  readonly snapshots: readonly { readonly index: number; readonly root: string }[];
  /** What `tocsin replay -o jsonl` of the release printed. */
  readonly timeline: string;
  /** The names of the alerts that were firing at the end, in alphabetical order. */
  readonly firing: readonly string[];
  /** The id of the silence that mutes the alert `Muted`. */
  readonly silence: string;
  /** The values that were sent for the series `load.h7`. */
  readonly readings: readonly number[];
  /** The credentials of the admin ana. Releases before 0.6.0 have no accounts. */
  readonly account?: { readonly password: string; readonly cookie: string; readonly token: string };
}

export const archiveOf = (name: string): string =>
  path.join(import.meta.dirname, 'data', `${name}.tar.gz`);

/** Reduces the output of `tocsin replay -o jsonl` to the events and fields that every release has. */
export function timelineOf(jsonl: string): readonly string[] {
  return rowsOf(jsonl)
    .filter(({ what }) => ['firing', 'resolved', 'notify', 'outcome', 'ack'].includes(what))
    .map(({ at, index, integration, labels, what }) =>
      [index, at, what, integration ?? labels.alertname].join(' '),
    );
}

export function rowsOf(jsonl: string) {
  return jsonl
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
}

/** An unpacked copy of an archive. Its nodes notify `pager`, and their clock continues where the recording has ended. */
export class StoredData {
  readonly folder: string;
  readonly recorded: Recorded;
  readonly pager: Receiver;
  readonly #offsetSeconds: number;
  readonly #clock: Leaping;

  private constructor(folder: string, recorded: Recorded, pager: Receiver) {
    this.folder = folder;
    this.recorded = recorded;
    this.pager = pager;
    this.#offsetSeconds = Math.ceil((recorded.endedAt + DOWNTIME_MS - Date.now()) / 1_000);
    this.#clock = new Leaping(folder, 'clock');
    this.#clock.leap(this.#offsetSeconds);
  }

  static async unpack(name: string): Promise<StoredData> {
    const folder = await scratch();
    const pager = await Receiver.listen();
    const unpacked = await command('tar', '--no-same-owner', '-xzf', archiveOf(name), '-C', folder);
    expect(unpacked).toMatchObject({ code: 0 });
    await writeFile(`${folder}/pager.url`, pager.url);
    const recorded = JSON.parse(await readFile(`${folder}/recorded.json`, 'utf8')) as Recorded;
    return new StoredData(folder, recorded, pager);
  }

  get dataDir(): string {
    return `${this.folder}/data`;
  }

  get backup(): string {
    return `${this.folder}/backup`;
  }

  /** The time on the clock of the nodes. */
  now(): number {
    return Date.now() + 1_000 * this.#offsetSeconds;
  }

  /** Starts this build, by default on the stored data directory, and waits until the node is ready. */
  async start(options: Partial<StartOptions> = {}): Promise<Daemon> {
    const node = await start({
      config: `${this.folder}/tocsin.yml`,
      dataDir: this.dataDir,
      cwd: this.folder,
      ...options,
      env: { ...(await this.#clock.env()), ...options.env },
    });
    await until(() => isReady(node));
    return node;
  }

  /** The headers that a request needs if the data has accounts. */
  get credentials(): Record<string, string> {
    const { account } = this.recorded;
    return account === undefined ? {} : { authorization: `Bearer ${account.token}` };
  }

  ask<Answer>(node: Daemon, route: string): Promise<Answer> {
    return node.getWhenReady(route, { headers: this.credentials }) as Promise<Answer>;
  }

  /** Runs a subcommand of this build with the clock of the nodes. */
  async tocsin(...args: readonly string[]): Promise<Finished> {
    const variables = Object.entries(await this.#clock.env()).map((each) => each.join('='));
    return command('env', ...variables, ...PROGRAM, ...args);
  }
}
