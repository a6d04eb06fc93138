/** A what-if reads no files of secrets, so the intakes of an edited file take their keys from the recorded file. */

import { isFields, Scalar } from '#base/schema/tree.ts';
import type { ApplyConfig, Config } from '#commands/config/config.ts';
import { sectionsOf } from '#config/config-difference.ts';

type File = Pick<ApplyConfig, 'config' | 'source'>;

/**
 * Returns the configuration of `read` with the key hashes of `original`, for the intakes whose `key_file` was not read.
 * Without these hashes, B would take a renamed intake for a removed intake.
 */
export function withIntakeKeysOf(read: File, original: File): Config {
  const { intakes: former = [] } = original.config;
  if (read.config.intakes === undefined) return read.config;
  const hashes = new Map(former.map(({ keyHash, name }) => [name, keyHash]));
  // Parsing is slow, and only an intake with a new name needs the result.
  let paths: readonly (readonly string[])[] | undefined;
  const hashOfSameFile = (position: number): string | undefined => {
    const [own = [], ofOriginal = []] = (paths ??= [read, original].map(keyFilesIn));
    return former[ofOriginal.findIndex((path) => path !== '' && path === own[position])]?.keyHash;
  };
  const intakes = read.config.intakes.map((intake, i) => ({
    ...intake,
    keyHash: intake.keyHash || (hashes.get(intake.name) ?? hashOfSameFile(i) ?? ''),
  }));
  return { ...read.config, intakes };
}

/** Returns the `key_file` of each intake, or an empty string for an intake without one. */
function keyFilesIn({ source }: File): readonly string[] {
  const { intakes } = sectionsOf(source);
  return (Array.isArray(intakes) ? intakes : []).map((each) =>
    isFields(each) && each['key_file'] instanceof Scalar ? each['key_file'].text : '',
  );
}
