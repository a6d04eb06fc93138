/**
 * The configuration file of this process: reads it, and compares it with what the log has applied.
 *
 * Promise: a file with a problem changes nothing, and every problem is named with its place.
 */

import { createHash } from 'node:crypto';
import type { ApplyConfig } from '../../../commands/config.ts';
import { labelPairs, labelsFrom } from '../../../commands/labels.ts';
import { encodeBatch } from '../../../log/codec.ts';
import { without } from '../../../projections/readable-commands.ts';
import { hasRule } from '../../../projections/rules.ts';
import type { State } from '../../../projections/state.ts';
import { readConfigFile } from '../../config/files/file.ts';
import type { Environment } from '../../config/secrets-of-environment.ts';
import { problemText } from '../../config/problems.ts';

export interface ConfigurationOptions {
  readonly file: string;
  readonly externalUrl: string | null;
  readonly classicNames: boolean;
  readonly environment: Environment;
}

export type ReadConfiguration<Content = ApplyConfig> =
  | { readonly ok: true; readonly command: Content; readonly warnings: readonly string[] }
  | { readonly ok: false; readonly message: string };

export async function readConfiguration(options: ConfigurationOptions): Promise<ReadConfiguration> {
  const read = await readConfigFile(options);
  if (!read.ok) return { ok: false, message: read.problems.map(problemText).join('\n') };
  return {
    ok: true,
    command: { kind: 'config', ...read.command },
    warnings: read.warnings.map(problemText),
  };
}

/**
 * A configuration that every member can read: limits and empty annotations are left out while a
 * member may run a build that does not know them. A new cluster has no such member.
 */
export function asReadBy(command: ApplyConfig, state: State): ApplyConfig {
  const readable = withNewFieldsFor(command, state);
  if (state.config === null || hasRule(state, 'emptyAnnotations')) return readable;
  const checks = readable.config.checks.map((check) => {
    return { ...check, annotations: labelsFrom(labelPairs(check.annotations)) };
  });
  return { ...readable, config: { ...readable.config, checks } };
}

/** Fields that members fold from version 8 on, and with them those from version 4 on. */
const SINCE_8 = ['routeLabels'] as const;
const SINCE_4 = ['templates', 'limits', ...SINCE_8] as const;

const before8 = new WeakMap<ApplyConfig, ApplyConfig>();
const before4 = new WeakMap<ApplyConfig, ApplyConfig>();

/** The same object for the same command, since the node asks for its hash with every tick. */
function withNewFieldsFor(command: ApplyConfig, state: State): ApplyConfig {
  if (state.config === null || hasRule(state, 'routeLabels')) return command;
  const [fields, plain] = hasRule(state, 'stateLimits') ? [SINCE_8, before8] : [SINCE_4, before4];
  if (fields.every((field) => command[field] === undefined)) return command;
  const known = plain.get(command) ?? without(command, fields);
  plain.set(command, known);
  return known;
}

/**
 * Warnings about accepted values that are probably mistakes, and about those that not all members
 * can read yet.
 */
export function reloadWarnings(
  { command, warnings }: Extract<ReadConfiguration, { ok: true }>,
  state: State,
): readonly string[] {
  const said = withNewFieldsFor(command, state);
  const later = [
    ...(command.templates === said.templates ? [] : ['templates: their files are']),
    ...(command.limits === said.limits
      ? []
      : ['max_series and other limits of the state: they are']),
    ...(command.routeLabels === said.routeLabels ? [] : ['labels of routes: they are']),
  ];
  return [
    ...warnings,
    ...later.map(
      (what) =>
        `${what} not applied while members may run the build before ` +
        '(hint: they are applied once all members run the next build)',
    ),
  ];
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
  if (isApplied(said, state)) return null;
  const fields = said.routeLabels === undefined ? SINCE_4 : SINCE_8;
  const isPlain = fields.every((field) => said[field] === undefined);
  if (state.config === null || isPlain) return said;
  // If the file has not changed and only these fields are new to the cluster, a reload on another
  // member may have replaced it: then it is not applied again.
  const rest = without(said, fields);
  const isTouched = announced !== hashOf(rest);
  const applied = { kind: 'config', ...without(state.config.command, fields) } as const;
  return isTouched || hashOf(rest) === hashOf(applied) ? said : null;
}

/** Whether a configuration is byte for byte the one that the log has applied. */
function isApplied(command: ApplyConfig, { config }: State): boolean {
  return config !== null && hashOf({ kind: 'config', ...config.command }) === hashOf(command);
}

/**
 * Hex SHA-256 of the content of a file: equal for equal configurations. Newer fields count
 * from when they can be applied, so that each member applies those of its file then.
 */
export function configHash(file: ApplyConfig, state: State): string {
  return hashOf(withNewFieldsFor(file, state));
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
