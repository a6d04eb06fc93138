/**
 * The configuration file of this process: reads it, and compares it with what the log has applied.
 *
 * Promise: a file with a problem changes nothing, and every problem is named with its place.
 */

import { createHash } from 'node:crypto';
import type { ApplyConfig } from '../../../commands/config.ts';
import { labelPairs, labelsFrom } from '../../../commands/labels.ts';
import { encodeBatch } from '../../../log/codec.ts';
import { fileCommandOf } from '../../../projections/definitions/lists.ts';
import { withoutRule } from '../../../projections/readable-commands.ts';
import { hasRule } from '../../../projections/rules.ts';
import type { State } from '../../../projections/state.ts';
import type { MaskedSecret } from '../../config/definitions/masks.ts';
import { readConfigFile } from '../../config/files/file.ts';
import type { Environment } from '../../config/secrets-of-environment.ts';
import { problemText } from '../../config/problems.ts';
import type { GlobalSettings } from '../../schema/global.ts';
import { earlierForms, heldBackBy, withoutIgnored } from './versioned-settings.ts';

export interface ConfigurationOptions {
  readonly file: string;
  readonly shardingFile?: string | undefined;
  readonly externalUrl: string | null;
  readonly classicNames: boolean;
  readonly environment: Environment;
}

/** What the definitions of the API need of a file, and its command does not have. */
export interface ReadDetails {
  readonly global: GlobalSettings;
  readonly masked: readonly MaskedSecret[];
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
  const read = await readConfigFile({ ...options, needsKeys: true, now: Date.now() });
  if (!read.ok) return { ok: false, message: read.problems.map(problemText).join('\n') };
  return {
    ok: true,
    command: { kind: 'config', ...read.command },
    details: { global: read.global, masked: read.masked },
    warnings: read.warnings.map(problemText),
  };
}

/**
 * A configuration that every member can read: empty annotations, and settings that earlier releases
 * ignore, are left out until the upgrade is finalized. A new cluster has no such member.
 */
export function asReadBy(command: ApplyConfig, state: State): ApplyConfig {
  const readable = withoutIgnored(command, state);
  const isRead = state.config === null || hasRule(state, 'emptyAnnotations');
  return isRead ? readable : withoutEmptyAnnotations(readable);
}

function withoutEmptyAnnotations(command: ApplyConfig): ApplyConfig {
  const checks = command.config.checks.map((check) => {
    return { ...check, annotations: labelsFrom(labelPairs(check.annotations)) };
  });
  return { ...command, config: { ...command.config, checks } };
}

/**
 * The command by which a node applies its file; null where the log has it. `announced` is the hash that
 * the log has of the node's file.
 */
export function commandFor(
  file: ApplyConfig,
  state: State,
  announced: string | null,
): ApplyConfig | null {
  const said = asReadBy(file, state);
  if (heldBackBy(file, state).length > 0 || isApplied(said, state)) return null;
  if (state.config === null) return said;
  // If the file has not changed and only some of its fields are new to the cluster, a reload on
  // another member may have replaced it: then it is not applied again.
  const form = earlierForms(file, state).find(({ command }) => hashOf(command) === announced);
  if (form === undefined) return said;
  const applied = form.ignored.reduce(withoutRule<ApplyConfig>, fileCommandOf(state.config));
  const hash = hashOf(applied);
  return hash === announced || hash === hashOf(withoutEmptyAnnotations(form.command)) ? said : null;
}

/** Whether a configuration is byte for byte the one that the log has applied. */
function isApplied(command: ApplyConfig, { config }: State): boolean {
  return config !== null && hashOf(fileCommandOf(config)) === hashOf(command);
}

/**
 * Hex SHA-256 of the content of a file: equal for equal configurations. Newer fields count
 * from when they can be applied, and a file that is held back has another hash until then, so that
 * each member applies its file when the upgrade is finalized.
 */
export function configHash(file: ApplyConfig, state: State): string {
  const hash = hashOf(withoutIgnored(file, state));
  if (heldBackBy(file, state).length === 0) return hash;
  return createHash('sha256').update(`held back ${hash}`).digest('hex');
}

/** The node asks with every tick, and a file may be long. */
const hashes = new WeakMap<ApplyConfig, string>();

function hashOf(command: ApplyConfig): string {
  const known = hashes.get(command);
  if (known !== undefined) return known;
  const bytes = encodeBatch({ at: 0, commands: [command] });
  const hash = createHash('sha256').update(bytes).digest('hex');
  hashes.set(command, hash);
  return hash;
}
