/**
 * Derives the passwords of the configuration proof from the recent configurations: this node's file as it is on disk,
 * the configuration that the cluster has applied, and for an hour the configuration before that.
 *
 * A password is a hash of a configuration's secrets, so two files that differ only in other settings have the same
 * password. If a file has no secrets, its password is a hash of its settings.
 */

import { createHash } from 'node:crypto';
import path from 'node:path';
import { readSecretFile } from '#base/lib/secret-files.ts';
import { HOUR_MS } from '#base/lib/time/durations.ts';
import type { Clock } from '#base/ports/system.ts';
import type { ApplyConfig } from '#commands/config/config.ts';
import { DISK } from '#config/files/file.ts';
import { secretsOfFile, type FileSecrets } from '#config/secrets-of-file.ts';
import { linkKeyOf } from '#fold/alerting/on-call/acks.ts';
import type { State } from '#state/state.ts';
import { BUILT_IN, BUILT_IN_FILES } from '../config/built-in.ts';
import type { ConfigThread } from '../config/config-thread.ts';
import type { ConfigurationOptions } from '../config/configuration.ts';

/** How long a replaced configuration still counts. A new pod may get an updated file minutes after the running pods. */
const REPLACED_MS = HOUR_MS;
/** How long the passwords are reused, so that a stranger's attempts do not cause a read of the files each. */
const REUSED_MS = 250;
/** A longer text is parsed in the configuration thread. A shorter text takes less time than the start of that thread. */
const INLINE_CHARACTERS_MAX = 16_384;

type Text = Pick<ApplyConfig, 'origin' | 'source'>;

export interface PasswordModules {
  readonly clock: Clock;
  readonly thread: Pick<ConfigThread, 'ask'>;
  readonly hasData: () => boolean;
}

export class ConfigPasswords {
  readonly #options: Pick<ConfigurationOptions, 'environment' | 'file'>;
  readonly #modules: PasswordModules;
  #applied: Text | null = null;
  #replaced: (Text & { readonly at: number }) | null = null;
  #linkKey: string | undefined;
  /** The secrets of the texts from which the latest passwords were derived. */
  #parsed: ReadonlyMap<string, Promise<FileSecrets | null>> = new Map();
  #latest: Promise<readonly Uint8Array[]> | null = null;

  constructor(
    options: Pick<ConfigurationOptions, 'environment' | 'file'>,
    modules: PasswordModules,
  ) {
    this.#options = options;
    this.#modules = modules;
  }

  /** Call this with each new state of the node. */
  follow(state: State): void {
    if (state.config === null) return;
    const { at, command } = state.config;
    this.#linkKey = linkKeyOf(state);
    const before = this.#applied;
    this.#applied = command;
    if (before !== null && before.source !== command.source)
      this.#replaced = { origin: before.origin, source: before.source, at };
  }

  /** Never rejects. A configuration that cannot be read gives no password. */
  current(): Promise<readonly Uint8Array[]> {
    return (this.#latest ??= this.#derive().finally(() => {
      this.#modules.clock.after(REUSED_MS, () => (this.#latest = null));
    }));
  }

  /** Returns a password that every member has, and that no node can offer before it has the log. Empty without a log. */
  ofAppliedText(): readonly Uint8Array[] {
    return this.#applied === null ? [] : [hashOf(['applied text', this.#applied.source])];
  }

  async #derive(): Promise<readonly Uint8Array[]> {
    const applied = this.#applied;
    const replaced = this.#replaced;
    // Everybody knows the built-in configuration. The cluster generates the link key once it has a channel to protect.
    if (applied?.origin === BUILT_IN && this.#linkKey !== undefined)
      return [hashOf([this.#linkKey])];
    const isRecent = replaced !== null && this.#modules.clock.now() - replaced.at < REPLACED_MS;
    const texts = [applied, await this.#ownFile(), isRecent ? replaced : null].filter(
      (text) => text !== null,
    );
    this.#parsed = new Map(
      texts.map(({ source }) => [source, this.#parsed.get(source) ?? this.#parse(source)]),
    );
    const found = (await Promise.all(texts.map((text) => this.#passwordOf(text)))).flat();
    // The settings of a file are no secret, so they must not open a cluster that has secrets in another file.
    const hasSecrets = found.some((each) => each.hasSecrets);
    const hashes = found.filter((each) => each.hasSecrets === hasSecrets).map(({ hash }) => hash);
    return [...new Map(hashes.map((hash) => [hash.toString('hex'), hash])).values()];
  }

  async #ownFile(): Promise<Text | null> {
    const { file } = this.#options;
    // A member that was started without a file may belong to a cluster that has a file.
    if (file === BUILT_IN && this.#modules.hasData()) return null;
    const read = await (file === BUILT_IN ? BUILT_IN_FILES : DISK).readText(file, '--config');
    return read.ok ? { origin: file, source: read.value } : null;
  }

  async #parse(source: string): Promise<FileSecrets | null> {
    const { environment } = this.#options;
    if (source.length <= INLINE_CHARACTERS_MAX) return secretsOfFile(source, environment);
    return this.#modules.thread.ask('secrets', { source, environment });
  }

  async #passwordOf({
    origin,
    source,
  }: Text): Promise<readonly { readonly hash: Buffer; readonly hasSecrets: boolean }[]> {
    try {
      const parsed = (await this.#parsed.get(source)) ?? null;
      if (parsed === null) return [];
      const secrets = [...parsed.values];
      for (const file of new Set(parsed.files)) {
        // A file that is missing on all nodes must not keep them from forming a cluster.
        const secret = await readSecretFile('', path.resolve(path.dirname(origin), file)).catch(
          () => '',
        );
        if (secret !== '') secrets.push(secret);
      }
      const hasSecrets = secrets.length > 0;
      return [{ hash: hashOf(hasSecrets ? secrets : parsed.settings), hasSecrets }];
    } catch {
      return [];
    }
  }
}

/** Returns a hash that depends neither on the order of `texts` nor on repetitions. */
function hashOf(texts: readonly string[]): Buffer {
  return createHash('sha256')
    .update(JSON.stringify([...new Set(texts)].sort()))
    .digest();
}
