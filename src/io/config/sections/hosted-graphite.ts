/**
 * Reads the section `hosted_graphite`. It has the API key that senders put in front of their series names, and the URL
 * of a Graphite that evaluates functions.
 *
 * The prefix is a secret: the model has only its hash and its length, and no problem quotes it. `metric_prefix_file` is
 * read together with the configuration, so that every member removes the same prefix.
 */

import { dirname } from 'node:path';
import { keyHashOf } from '#base/lib/key-hash.ts';
import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { readSecretFile, UnusableSetting } from '#base/lib/secret-files.ts';
import { exclusive, fields, leaf, maybe, name, secret, url } from '#base/schema/fields.ts';
import { isFields, Scalar } from '#base/schema/tree.ts';
import type { Config, MetricPrefix } from '#commands/config/config.ts';
import { LIMITS } from '#commands/limits.ts';
import { resolvePath } from '../files/file-glob.ts';
import type { NamedFile } from '../files/named-files.ts';
import { pathText, type Problem } from '../problems.ts';
import type { Reader } from '../reader.ts';

const SECTION = 'hosted_graphite';

function parsePrefix(written: string): Parsed<MetricPrefix> {
  const prefix = written.replace(/\.$/, '');
  if (/^[!-:<-~]+$/.test(prefix) && prefix.length <= LIMITS.name) {
    return good({ hash: keyHashOf(prefix), length: prefix.length });
  }
  const hint = `write the API key: 1 to ${LIMITS.name} characters of ASCII, without spaces and semicolons`;
  return bad('is not the start of a series name', hint);
}

export const hostedGraphiteFields = maybe(
  fields({
    metric_prefix: secret(maybe(leaf(parsePrefix))),
    metric_prefix_file: maybe(name(LIMITS.seriesName)),
    graphite_url: maybe(url),
  }).superRefine((given, context) => {
    exclusive(context, given, ['metric_prefix', 'metric_prefix_file']);
  }),
);

export function readHostedGraphite(reader: Reader): Pick<Config, 'hostedGraphite'> {
  const given = reader.read(hostedGraphiteFields, reader.sections[SECTION], [SECTION]);
  if (given === undefined) return {};
  const { graphite_url: graphiteUrl, metric_prefix: prefix } = given;
  return { hostedGraphite: { ...(prefix && { prefix }), ...(graphiteUrl && { graphiteUrl }) } };
}

export function readPrefixFile(reader: Reader): NamedFile | null {
  const section = reader.sections[SECTION];
  const given = isFields(section) ? section['metric_prefix_file'] : null;
  if (!(given instanceof Scalar)) return null;
  const path = [SECTION, 'metric_prefix_file'];
  return { name: given.text, path: pathText(path), ...reader.positionOf(path) };
}

/**
 * Returns the configuration with the prefix from `prefixFile`. If that file has a problem, the configuration is
 * unchanged.
 */
export async function withPrefixFile(
  config: Config,
  prefixFile: NamedFile | null,
  file: string,
): Promise<{ readonly config: Config; readonly problems: readonly Problem[] }> {
  if (prefixFile === null) return { config, problems: [] };
  const { name: path, ...place } = prefixFile;
  const prefix = await prefixIn(resolvePath(path, dirname(file)));
  if (!prefix.ok) {
    return { config, problems: [{ file, ...place, message: prefix.message, hint: prefix.hint }] };
  }
  const hostedGraphite = { prefix: prefix.value, ...config.hostedGraphite };
  return { config: { ...config, hostedGraphite }, problems: [] };
}

async function prefixIn(path: string): Promise<Parsed<MetricPrefix>> {
  try {
    return parsePrefix(await readSecretFile('', path));
  } catch (error) {
    if (!(error instanceof UnusableSetting)) throw error;
    const hint = 'the path is relative to the directory of the configuration file';
    return bad(error.message.replace(/^: /, ''), hint);
  }
}
