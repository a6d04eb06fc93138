/**
 * Reads a configuration from the disk, including its template files, key files and rule files.
 *
 * An unreadable file does not throw. It is reported as a problem with a hint, like any other mistake.
 */

import { existsSync } from 'node:fs';
import { open, type FileHandle } from 'node:fs/promises';
import { dirname } from 'node:path';
import { decodeText } from '#base/lib/text/text.ts';
import { forgetZones } from '#base/lib/time/zone-database.ts';
import type { Config, TemplateFile } from '#commands/config/config.ts';
import { LIMITS } from '#commands/limits.ts';
import type { Problem } from '../problems.ts';
import {
  readConfig,
  refused,
  summaryOf,
  whyUnstorable,
  type ReadConfig,
  type ReadConfigOptions,
  type TemplatePattern,
} from '../read.ts';
import { readRuleFiles } from '../rule-files/rule-files.ts';
import { warnOfGaps } from '../schedule-gaps.ts';
import { withPrefixFile } from '../sections/hosted-graphite.ts';
import { checkTemplateFiles } from '../sections/templates.ts';
import { divide, readOwnPart, type Division, type FileText } from '../sharding/own-part.ts';
import { warnOfRotations } from '../warnings/rotations.ts';
import { BadPattern, matchingPaths, resolvePath } from './file-glob.ts';
import { withKeyFiles } from './key-files.ts';
import { warnOfUnusable } from './named-files.ts';

export interface ConfigFileOptions extends ReadConfigOptions {
  /** The file that `--sharding-config` names. If it is set, only this shard's part of the configuration is read. */
  readonly shardingFile?: string | undefined;
  /** Like `shardingFile`, for a text that is not on the disk. */
  readonly sharding?: FileText | undefined;
}

const SHARDING_FLAG = '--sharding-config';

/** Where a configuration and the files that it names are read from. */
export interface ConfigFiles {
  readonly exists: (path: string) => boolean;
  readonly readText: typeof readConfigText;
  readonly matchingPaths: typeof matchingPaths;
  /**
   * Returns the configuration with what it takes from files of secrets. `problems` are about unusable keys, and
   * `warnings` about the other files.
   */
  readonly withSecrets: (
    read: Extract<ReadConfig, { readonly ok: true }>,
    file: string,
  ) => Promise<{
    readonly config: Config;
    readonly problems: readonly Problem[];
    readonly warnings: readonly Problem[];
  }>;
}

export const DISK: ConfigFiles = {
  exists: existsSync,
  readText: readConfigText,
  matchingPaths,
  withSecrets: async ({ command: { config }, files, keyFiles, prefixFile }, file) => {
    const keyed = await withKeyFiles(config, keyFiles, file);
    const prefixed = await withPrefixFile(keyed.config, prefixFile, file);
    return {
      config: prefixed.config,
      problems: [...keyed.problems, ...prefixed.problems],
      warnings: await warnOfUnusable(files, { file, folder: dirname(file) }),
    };
  },
};

/**
 * Reads and validates a configuration file. `flag` is the command-line flag that named the file, and is used in hints.
 */
export async function readConfigFile(
  options: ConfigFileOptions,
  flag = '--config',
  files = DISK,
): Promise<ReadConfig> {
  const text = await files.readText(options.file, flag);
  if (!text.ok) return { ok: false, problems: [text.problem] };
  forgetZones();
  const read = await readWholeOrPart(text.value, options);
  if (!read.ok) return read;
  const { file, now } = options;
  const folder = dirname(file);
  const found = await readTemplates(file, read.templates, files);
  const checked = await checkTemplateFiles(found.files, read.texts, file);
  // The name of a template file is relative to the configuration. Report a path that an editor can open from the
  // working directory.
  const names = new Set(found.files.map(({ name }) => name));
  const located = (each: Problem): Problem =>
    names.has(each.file) ? { ...each, file: resolvePath(each.file, folder) } : each;
  const keyed = await files.withSecrets(read, file);
  const rules = await readRuleFiles(keyed.config, read.rulePatterns, options, files);
  const problems = [...found.problems, ...checked.problems.map(located), ...rules.problems];
  if (options.needsKeys === true) problems.push(...keyed.problems);
  if (problems.length > 0) return { ok: false, problems };
  const whole = { ...read.command, config: rules.config };
  const command = found.files.length === 0 ? whole : { ...whole, templates: found.files };
  const unfit = whyUnstorable(command);
  if (unfit !== null) return refused(file, unfit);
  const undefinedTemplates = checked.warnings.map(located);
  const warnings = [
    ...read.warnings,
    ...keyed.warnings,
    ...found.warnings,
    ...undefinedTemplates,
    ...rules.warnings,
    ...(now === undefined ? [] : await warnOfGaps(command.config, read.schedulePositions, now)),
    ...(now === undefined
      ? []
      : await warnOfRotations(command.config, read.schedulePositions, now)),
  ].map(({ inForm: _inForm, ...warning }: Problem) => warning);
  const missing = { emptyPatterns: rules.emptyPatterns, undefinedTemplates };
  return { ...read, ...missing, command, warnings, summary: summaryOf(command.config) };
}

export async function readWholeOrPart(
  source: string,
  options: ConfigFileOptions,
): Promise<ReadConfig> {
  const { sharding, shardingFile: file } = options;
  if (sharding !== undefined) return readOwnPart(source, sharding, options);
  if (file === undefined) return readConfig(source, options);
  const text = await readConfigText(file, SHARDING_FLAG);
  if (!text.ok) return { ok: false, problems: [text.problem] };
  return readOwnPart(source, { file, text: text.value }, options);
}

/**
 * Reads a file that all shards share, and returns where each of its checks is evaluated. The files and secrets that the
 * configuration names need not exist, but the file must otherwise be valid.
 */
export async function readDivision(file: string, shardingFile?: string): Promise<Division> {
  const shared = await readConfigText(file, 'the command line');
  if (!shared.ok) return { ok: false, problems: [shared.problem] };
  const problems = problemsOfShared(file, shared.value);
  if (problems.length > 0) return { ok: false, problems };
  if (shardingFile === undefined) return divide({ file, text: shared.value }, null);
  const sharding = await readConfigText(shardingFile, SHARDING_FLAG);
  if (!sharding.ok) return { ok: false, problems: [sharding.problem] };
  return divide({ file, text: shared.value }, { file: shardingFile, text: sharding.value });
}

/**
 * A file with `${NAME}` may be valid only in the environment of its nodes. For such a file, only the problems of its
 * checks are returned, because checks have no secrets.
 */
function problemsOfShared(file: string, text: string): readonly Problem[] {
  const read = readConfig(text, { file });
  if (read.ok) return [];
  const hasVariables = /\$\{\w+\}/.test(text);
  return read.problems.filter(({ path }) => !hasVariables || path.startsWith('checks'));
}

export type ConfigText =
  | { readonly ok: true; readonly value: string }
  /**
   * Only a problem of the encoding has the key `lossy`. It holds the text with U+FFFD in place of the invalid bytes, or
   * undefined if nothing of the text is readable.
   */
  | { readonly ok: false; readonly problem: Problem; readonly lossy?: string | undefined };

/**
 * Reads a text file of at most `bytesMax` bytes. `flag` is the flag or key that named the file, and is used in hints.
 */
export async function readConfigText(
  file: string,
  flag: string,
  bytesMax: number = LIMITS.configText,
): Promise<ConfigText> {
  let handle: FileHandle | undefined;
  try {
    handle = await open(file, 'r');
    // Reads one byte more than the limit, because the size that the file system reports can be
    // wrong.
    const buffer = new Uint8Array(bytesMax + 1);
    const length = await readInto(handle, buffer);
    if (length > bytesMax) {
      return problem(file, `is larger than ${bytesMax} bytes`, 'is it a configuration file?');
    }
    const text = decodeText(buffer.subarray(0, length));
    if (text.ok) return text;
    const { column, hint, line, lossy, message } = text;
    return { ok: false, problem: { file, line, column, path: '', message, hint }, lossy };
  } catch (error) {
    return unreadable(file, flag, error as NodeJS.ErrnoException);
  } finally {
    await handle?.close();
  }
}

async function readInto(handle: FileHandle, buffer: Uint8Array): Promise<number> {
  let length = 0;
  for (;;) {
    const { bytesRead } = await handle.read(buffer, length, buffer.length - length);
    length += bytesRead;
    if (bytesRead === 0 || length === buffer.length) return length;
  }
}

function unreadable(file: string, flag: string, error: NodeJS.ErrnoException): ConfigText {
  switch (error.code) {
    case 'ENOENT':
      return problem(file, 'there is no such file', `check the path given with ${flag}`);
    case 'EISDIR':
      return problem(file, 'is a directory, not a file', 'name the file in it');
    case 'EACCES':
      return problem(file, 'is not readable by this user', 'check its owner and mode');
    default:
      return problem(file, `cannot be read: ${error.message}`, '');
  }
}

function problem(file: string, message: string, hint: string): ConfigText {
  return { ok: false, problem: { file, line: 1, column: 1, path: '', message, hint } };
}

interface FoundTemplates {
  readonly files: readonly TemplateFile[];
  readonly problems: readonly Problem[];
  readonly warnings: readonly Problem[];
}

/**
 * Reads the template files that the patterns match. They are returned in the order of loading, in which later
 * definitions override earlier definitions.
 */
async function readTemplates(
  file: string,
  patterns: readonly TemplatePattern[],
  source: ConfigFiles,
): Promise<FoundTemplates> {
  const folder = dirname(file);
  const texts = new Map<string, string>();
  const problems: Problem[] = [];
  const warnings: Problem[] = [];
  for (const { pattern, ...place } of patterns) {
    const at = (message: string, hint: string): Problem => ({ file, ...place, message, hint });
    const paths = await pathsOf(pattern, folder, source);
    if (typeof paths === 'string') problems.push(at(paths, 'write \\[ for a [ in a name'));
    else if (paths.length === 0) {
      const hint = 'the path is relative to the directory of the configuration file';
      warnings.push(at(`"${pattern}" matches no file`, hint));
    }
    for (const path of typeof paths === 'string' ? [] : paths) {
      if (texts.size > LIMITS.templateFiles) break;
      const read = await source.readText(
        resolvePath(path, folder),
        'templates',
        LIMITS.templateText,
      );
      // Invalid UTF-8 is only a warning. Alertmanager accepts any encoding, and one damaged word must not prevent a
      // start.
      const text = read.ok ? read.value : read.lossy;
      if (!read.ok && !texts.has(path))
        (text === undefined ? problems : warnings).push(read.problem);
      if (text === undefined) continue;
      // If two patterns match the same file, the file is loaded at the position of the later pattern.
      texts.delete(path);
      texts.set(path, text);
    }
  }
  const files = [...texts].map(([name, text]) => ({ name, text }));
  return { files, problems, warnings };
}

/** Returns the paths that a pattern matches, or an error message if the pattern is invalid. */
async function pathsOf(
  pattern: string,
  folder: string,
  source: ConfigFiles,
): Promise<readonly string[] | string> {
  try {
    return await source.matchingPaths(pattern, folder);
  } catch (error) {
    if (error instanceof BadPattern) return error.message;
    throw error;
  }
}
