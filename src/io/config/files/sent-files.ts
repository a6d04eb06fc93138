/**
 * Packs a configuration file with its templates and rule files, so that another machine can read it without touching its
 * own disk. Files with secrets are not packed; only the hashes of the keys of heartbeats and intakes are.
 */

import type { Config } from '#commands/config/config.ts';
import type { Problem } from '../problems.ts';
import { readConfigFile, DISK, type ConfigFiles } from './file.ts';
import type { KeyFile } from './key-files.ts';

export interface SentFiles {
  readonly files: readonly { readonly path: string; readonly text: string }[];
  /** The paths that each pattern of `templates` and `rule_files` matches. */
  readonly patterns: readonly { readonly pattern: string; readonly paths: readonly string[] }[];
  /** The hashes of keys, by the position of their `key_file`, such as `intakes[0].key_file`. */
  readonly keyHashes: Readonly<Record<string, string>>;
}

export interface Packed {
  /** The files that could be read, even if the configuration is not valid. */
  readonly sent: SentFiles;
  /** Empty if the configuration is valid. */
  readonly problems: readonly Problem[];
}

/** Reads a configuration from the disk, and returns what it has read. `flag` is the flag that named the file. */
export async function packConfig(file: string, flag: string): Promise<Packed> {
  const texts = new Map<string, string>();
  const matches = new Map<string, readonly string[]>();
  const files: ConfigFiles = {
    ...DISK,
    readText: async (path, ...rest) => {
      const read = await DISK.readText(path, ...rest);
      // Only a template may have bytes that are not UTF-8.
      const text = read.ok ? read.value : rest[0] === 'templates' ? read.lossy : undefined;
      if (text !== undefined) texts.set(path, text);
      return read;
    },
    matchingPaths: async (pattern, folder) => {
      const paths = await DISK.matchingPaths(pattern, folder);
      matches.set(pattern, paths);
      return paths;
    },
  };
  const read = await readConfigFile({ file, isSimulated: true }, flag, files);
  const hashes = !read.ok
    ? []
    : read.keyFiles.map(
        ({ kind, path, position }) =>
          [path, read.command.config[kind]?.[position]?.keyHash ?? ''] as const,
      );
  const sent = {
    files: Array.from(texts, ([path, text]) => ({ path, text })),
    patterns: Array.from(matches, ([pattern, paths]) => ({ pattern, paths })),
    keyHashes: Object.fromEntries(hashes),
  };
  return { sent, problems: read.ok ? [] : read.problems };
}

/** Returns the files of a client. Any other path does not exist there. */
export function filesOf({ files, keyHashes, patterns }: SentFiles): ConfigFiles {
  const texts = new Map(files.map(({ path, text }) => [path, text]));
  const matches = new Map(patterns.map(({ paths, pattern }) => [pattern, paths]));
  const withHash = (config: Config, { kind, path, position }: KeyFile): Config => ({
    ...config,
    [kind]: config[kind]?.map((item, i) =>
      i === position ? { ...item, keyHash: keyHashes[path] ?? '' } : item,
    ),
  });
  return {
    exists: (path) => texts.has(path),
    readText: (file) => {
      const value = texts.get(file);
      const problem = { file, line: 1, column: 1, path: '', message: NOT_SENT, hint: '' };
      return Promise.resolve(value === undefined ? { ok: false, problem } : { ok: true, value });
    },
    matchingPaths: (pattern) => Promise.resolve(matches.get(pattern) ?? []),
    withSecrets: ({ command, keyFiles }) =>
      Promise.resolve({
        config: keyFiles.reduce(withHash, command.config),
        problems: [],
        warnings: [],
      }),
  };
}

const NOT_SENT = 'is not among the files of the request';
