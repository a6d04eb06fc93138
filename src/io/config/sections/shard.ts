/**
 * Reads the section `shard`, which names this cluster among the clusters over which carbon-c-relay distributes series.
 *
 * The list `of` is sorted as the relay sorts it, so its order in the file does not matter. Names for which the relay
 * has no definite order are rejected.
 */

import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { fields, flag, leaf, list, maybe } from '#base/schema/fields.ts';
import { SHARDS_MAX, type Config } from '#commands/config/config.ts';
import { ownerOf } from '#state/match/ownership.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import type { Reader } from '../reader.ts';

const NUMBER = /^\d+$/;

function parseName(text: string): Parsed<string> {
  // A numeric name may have at most 9 digits, because the relay compares numbers in 32 bits.
  if (/^[A-Za-z0-9][\w.-]{0,62}$/.test(text) && !/^\d{10,}$/.test(text)) return good(text);
  const hint = `write the instance of the relay's host:port=instance: up to 63 letters, digits, _, . and -, or a number of up to 9 digits`;
  return bad(`${JSON.stringify(text)} is not the name of a shard`, hint);
}

export const shardFields = maybe(
  fields({ name: leaf(parseName), of: list(leaf(parseName)), standby: maybe(flag) }),
);

export function readShard(reader: Reader): Pick<Config, 'shard'> {
  const given = reader.read(shardFields, reader.sections['shard'], ['shard']);
  if (given === undefined) return {};
  const { name, standby = false } = given;
  const refuse = (key: string, message: string, hint: string): Pick<Config, 'shard'> => {
    reader.problem(['shard', key], message, hint);
    return {};
  };
  if (given.of.length === 0 || given.of.length > SHARDS_MAX) {
    const hint = "list the instances of the relay's cluster";
    return refuse('of', `must have 1 to ${SHARDS_MAX} names`, hint);
  }
  const of = given.of.toSorted(compareInstances);
  const twice = of.find((each, i) => of.indexOf(each) < i);
  if (twice !== undefined) return refuse('of', `has ${twice} twice`, 'name each shard once');
  if (of.some((a, i) => of.some((b, k) => k > i && compareInstances(a, b) >= 0))) {
    const hint = 'use only numbers without leading zeros, or only names that begin with a letter';
    return refuse('of', 'carbon-c-relay has no definite order for these names', hint);
  }
  if (standby && of.includes(name)) {
    return refuse('standby', `${name} is in "of", so it owns series`, 'remove one of the two');
  }
  if (!standby && !of.includes(name)) {
    const hint = `write one of ${of.join(', ')}, or set "standby: true" for a shard that owns nothing`;
    return refuse('name', `${name} is not in "of"`, hint);
  }
  return { shard: { name, of } };
}

/**
 * Warns of monitors and heartbeats in the configuration of a shard. The relay distributes only readings, so every shard
 * would run the same polls, and pings must be sent to the right shard.
 */
export function warnOfRepeatedSources(
  reader: Reader,
  { heartbeats = [], monitors, shard }: Pick<Config, 'heartbeats' | 'monitors' | 'shard'>,
): void {
  if (shard === undefined || shard.of.length === 1) return;
  const hint = 'move them and their checks to the notifying cluster';
  if (monitors.length > 0) {
    reader.warning(
      ['monitors'],
      'each shard that has these monitors polls them and raises their alerts',
      hint,
    );
  }
  for (const [i, { name }] of heartbeats.entries()) {
    const owner = ownerOf(shard, name);
    reader.warning(
      ['heartbeats', i, 'name'],
      `shard ${owner} expects its pings; any other shard does only after a first one`,
      `ping shard ${owner}, or move the heartbeat to the notifying cluster`,
    );
  }
}

/** Compares shard names as the relay does: two numbers by value, and all other names by their bytes. */
function compareInstances(a: string, b: string): number {
  if (NUMBER.test(a) && NUMBER.test(b)) return Number(a) - Number(b);
  return compareStrings(a, b);
}
