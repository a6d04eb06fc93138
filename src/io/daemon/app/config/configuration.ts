/**
 * Reads the configuration file of this process, and compares it with the configuration in the log.
 *
 * An invalid file changes nothing, and every problem is reported with its position in the file.
 */

import { createHash } from 'node:crypto';
import type { GlobalSettings } from '#base/schema/global.ts';
import type { ApplyConfig } from '#commands/config/config.ts';
import type { MaskedSecret } from '#config/definitions/masks.ts';
import { DISK, readConfigFile } from '#config/files/file.ts';
import { problemText, type Problem } from '#config/problems.ts';
import type { EmptyPattern } from '#config/rule-files/rule-files.ts';
import type { Environment } from '#config/secrets-of-environment.ts';
import { encodeBatch } from '#log/codec.ts';
import { fileCommandOf } from '#state/config/lists.ts';
import type { State } from '#state/state.ts';
import { BUILT_IN, BUILT_IN_FILES } from './built-in.ts';
import { versionRefusal } from './versioned-settings.ts';

export interface ConfigurationOptions {
  /** The path of the file, or {@link BUILT_IN}. */
  readonly file: string;
  /** Set if `--config` does not name the file. The file then never replaces the configuration of another file. */
  readonly isImplied?: boolean;
  readonly shardingFile?: string | undefined;
  readonly externalUrl: string | null;
  readonly classicNames: boolean;
  readonly environment: Environment;
}

/** What is needed to validate a file against the cluster's state, but is not included in the `config` command. */
export interface ReadDetails {
  readonly global: GlobalSettings;
  readonly masked: readonly MaskedSecret[];
  readonly emptyPatterns: readonly EmptyPattern[];
  readonly undefinedTemplates: readonly Problem[];
}

export type ReadConfiguration<Content = ApplyConfig> =
  | {
      readonly ok: true;
      readonly command: Content;
      readonly details: ReadDetails;
      readonly warnings: readonly string[];
    }
  | { readonly ok: false; readonly message: string };

export async function readConfiguration(options: ConfigurationOptions): Promise<ReadConfiguration> {
  const files = options.file === BUILT_IN ? BUILT_IN_FILES : DISK;
  const read = await readConfigFile(
    { ...options, needsKeys: true, now: Date.now() },
    '--config',
    files,
  );
  if (!read.ok) return { ok: false, message: read.problems.map(problemText).join('\n') };
  const { emptyPatterns = [], global, masked, undefinedTemplates = [] } = read;
  return {
    ok: true,
    command: { kind: 'config', ...read.command },
    details: { emptyPatterns, global, masked, undefinedTemplates },
    warnings: read.warnings.map(problemText),
  };
}

/** Whether the cluster can apply this node's `file` now, and has not applied it yet. */
export function isDue(file: ApplyConfig, state: State): boolean {
  return versionRefusal(file, state) === null && !isApplied(file, state);
}

/**
 * Whether a member that has just been upgraded must keep its file to itself. A new release can read the same text
 * differently, so the file's new hash does not show that anybody has edited it. If the cluster had already replaced the
 * member's earlier file, applying this file could undo that reload. `announced` is the hash of the earlier file.
 */
export function isOutdated(file: ApplyConfig, state: State, announced: string | null): boolean {
  if (state.config === null || state.config.command.source === file.source) return false;
  // Members may have the same file under different paths, and with different URLs.
  const { origin, externalUrl } = file;
  const applied = fileCommandOf(state.config);
  return [applied, { ...applied, origin, externalUrl }].every((each) => hashOf(each) !== announced);
}

/** Whether `command` is byte for byte the configuration that the cluster has applied. */
function isApplied(command: ApplyConfig, { config }: State): boolean {
  return config !== null && hashOf(fileCommandOf(config)) === hashOf(command);
}

/**
 * Returns the SHA-256 of a file's content in hex. Equal configurations have equal hashes.
 *
 * A file with a setting that the cluster cannot apply yet has another hash. So its hash changes when the upgrade is
 * finalized, which makes the member apply the file.
 */
export function configHash(file: ApplyConfig, state: State): string {
  const hash = hashOf(file);
  if (versionRefusal(file, state) === null) return hash;
  return createHash('sha256').update(`held back ${hash}`).digest('hex');
}

/** Caches the hashes, because the node asks for one on every tick and a file may be long. */
const hashes = new WeakMap<ApplyConfig, string>();

function hashOf(command: ApplyConfig): string {
  const known = hashes.get(command);
  if (known !== undefined) return known;
  const bytes = encodeBatch({ at: 0, commands: [command] });
  const hash = createHash('sha256').update(bytes).digest('hex');
  hashes.set(command, hash);
  return hash;
}
