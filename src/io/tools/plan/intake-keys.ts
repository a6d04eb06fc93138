/** A what-if reads no files of secrets, so the intakes of an edited file take their keys from the recorded file. */

import type { Config } from '#commands/config/config.ts';

/**
 * Returns `read` with the key hashes of `original`, for the intakes whose `key_file` was not read. Without these
 * hashes, B would take a renamed intake for a removed intake.
 */
export function withIntakeKeysOf(read: Config, { intakes: original = [] }: Config): Config {
  if (read.intakes === undefined) return read;
  const hashes = new Map(original.map(({ keyHash, name }) => [name, keyHash]));
  const names = new Set(read.intakes.map(({ name }) => name));
  const intakes = read.intakes.map((intake, i) => {
    // If the edit itself renames an intake, the intake keeps its position.
    const renamed = names.has(original[i]?.name ?? '') ? undefined : original[i];
    return {
      ...intake,
      keyHash: intake.keyHash || (hashes.get(intake.name) ?? renamed?.keyHash ?? ''),
    };
  });
  return { ...read, intakes };
}
