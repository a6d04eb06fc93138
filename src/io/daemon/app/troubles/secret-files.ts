/**
 * Checks the files that the applied configuration names in its `_file` keys, and words the trouble `secret-file`.
 * Otherwise a broken file would show only when a page needs it.
 */

import { posix } from 'node:path';
import { runInTurns } from '#base/lib/turns.ts';
import type { NodeHandle } from '#base/ports/node.ts';
import type { Clock } from '#base/ports/system.ts';
import type { Trouble } from '#base/ports/troubles.ts';
import { withFilesIn } from '#base/schema/http-config.ts';
import type { Path } from '#base/schema/tree.ts';
import { integrationKey, type Config } from '#commands/config/config.ts';
import { flawOfFile, namesFiles } from '#config/files/named-files.ts';
import type { AppliedConfig } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';

/** Each round reads at most `files` files, one after the other. Further files wait for the next rounds. */
const ROUND = { files: 100, everyMs: 10_000 } as const;
/** How often a round is tried until the node has a configuration. */
const FIRST_ROUND_MS = 1_000;
/** The trouble names this many files, and counts the others. */
const NAMED_MAX = 3;
/** The trouble cuts each name of a file or a key to this length. */
const NAME_MAX = 300;

interface Modules {
  readonly node: Pick<NodeHandle, 'view'>;
  readonly clock: Clock;
  /** Returns the section `global` of a configuration file. */
  readonly globalOf: (source: string) => Promise<object>;
  /** A shadow sends no notifications, so it needs only the files of its monitors. */
  readonly isShadow: boolean;
}

/** For each file, the first key that names it, and that key together with its channel or monitor. */
type Files = Map<string, { readonly key: string; readonly place: string }>;

export class SecretFiles {
  readonly #modules: Modules;
  /** The configuration from which `#files` was collected. */
  #applied: AppliedConfig['command'] | null = null;
  #files: Files = new Map();
  /** The files that have not been read since all files were last read. */
  #unread: string[] = [];
  /** What is wrong with each unusable file, and since when in epoch milliseconds. The oldest flaw is first. */
  readonly #flaws = new Map<string, { readonly flaw: string; readonly since: number }>();

  constructor(modules: Modules) {
    this.#modules = modules;
  }

  /** Runs a round now and then, until the returned function is called. */
  start(): () => void {
    const { clock } = this.#modules;
    let isStopped = false;
    const run = async (): Promise<void> => {
      await this.checkRound();
      const waitMs = this.#applied === null ? FIRST_ROUND_MS : ROUND.everyMs;
      if (!isStopped) cancel = clock.after(waitMs, () => void run());
    };
    let cancel = clock.after(FIRST_ROUND_MS, () => void run());
    return () => {
      isStopped = true;
      cancel();
    };
  }

  async checkRound(): Promise<void> {
    const { clock, node } = this.#modules;
    const applied = node.view().state.config?.command;
    if (applied === undefined) return;
    if (applied !== this.#applied) await this.#collect(applied);
    if (this.#unread.length === 0) this.#unread = [...this.#files.keys()];
    for (const file of this.#unread.splice(0, ROUND.files)) {
      const named = this.#files.get(file);
      const flaw = named === undefined ? null : await flawOfFile(file, named.key);
      if (flaw === null) this.#flaws.delete(file);
      else this.#flaws.set(file, { flaw, since: this.#flaws.get(file)?.since ?? clock.now() });
    }
  }

  /** Whether the settings of a channel, in JSON, name a file that was unusable when it was last read. */
  namesUnusableFile(settings: string): boolean {
    if (this.#flaws.size === 0) return false;
    const named: Files = new Map();
    addFiles(named, JSON.parse(settings), [], '');
    return [...named.keys()].some((file) => this.#flaws.has(file));
  }

  /** Returns one trouble for all unusable files, or none. `member` is the name of this node. */
  troubles(member: string): readonly Trouble[] {
    const named: string[] = [];
    let since = Infinity;
    for (const [file, found] of this.#flaws) {
      if (named.length === NAMED_MAX) break;
      since = Math.min(since, found.since);
      const place = this.#files.get(file)?.place.slice(0, NAME_MAX);
      named.push(`${place}: ${file.slice(0, NAME_MAX)} ${found.flaw}`);
    }
    if (named.length === 0) return [];
    const others = this.#flaws.size > NAMED_MAX ? `; and ${this.#flaws.size - NAMED_MAX} more` : '';
    return [
      {
        kind: 'secret-file',
        since,
        problem: `${member} cannot use ${named.join('; ')}${others}.`,
        consequence:
          'If a notification or a poll needs what such a file should hold, it fails on this member.',
        remedy:
          'Repair the file on this member, or remove its key. A repaired file needs no reload.',
      },
    ];
  }

  async #collect(applied: AppliedConfig['command']): Promise<void> {
    const { clock, globalOf, isShadow } = this.#modules;
    const files: Files = new Map();
    // `global` comes first, so that an inherited file is named by the key that the operator wrote. If this member cannot
    // read `global`, the channels still name the files that they have inherited.
    const global =
      isShadow || !/_file|files/.test(applied.source)
        ? {}
        : await globalOf(applied.source).catch(() => ({}));
    addFiles(files, withFilesIn(posix.dirname(applied.origin), global), ['global'], '');
    await runInTurns(
      clock,
      addFilesOf(isShadow ? { ...applied.config, receivers: [] } : applied.config, files),
    );
    for (const file of this.#flaws.keys()) if (!files.has(file)) this.#flaws.delete(file);
    [this.#applied, this.#files] = [applied, files];
  }
}

function* addFilesOf({ monitors, receivers }: Config, files: Files): Interruptible<void> {
  const add = (settings: string, owner: string): void => {
    if (/_file"|"files"/.test(settings)) addFiles(files, JSON.parse(settings), [], owner);
  };
  for (const { integrations, name } of receivers) {
    for (const each of integrations)
      add(each.settings, ` of the channel ${integrationKey(name, each)}`);
    yield;
  }
  for (const { name, settings } of monitors) {
    add(settings, ` of the monitor ${name}`);
    yield;
  }
}

function addFiles(files: Files, value: unknown, path: Path, owner: string): void {
  if (Array.isArray(value)) {
    for (const item of value) addFiles(files, item, path, owner);
  } else if (typeof value === 'object' && value !== null) {
    for (const [key, inner] of Object.entries(value)) addFiles(files, inner, [...path, key], owner);
  } else if (typeof value === 'string' && value !== '' && namesFiles(path) && !files.has(value)) {
    files.set(value, { key: path.join('.'), place: path.join('.') + owner });
  }
}
