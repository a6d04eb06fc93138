/**
 * Warns of people, fallbacks and digests that are valid but would not do what their author intended. No warning quotes
 * a destination, such as a phone number.
 */

import type { Path } from '#base/schema/tree.ts';
import { channelTraits } from '#commands/config/channel-traits.ts';
import type { Integration, Receiver } from '#commands/config/config.ts';
import { matcherText } from '#commands/matchers.ts';
import { destinationOf } from '#fold/alerting/reload/destinations.ts';
import { matches } from '#state/match/matching.ts';
import type { Reader } from '../reader.ts';

type Placed = ReadonlyMap<Receiver, Path>;

/** Records the warnings about receivers and people. Call it only if the file has no problems. */
export function warnOfReceivers(reader: Reader, placed: Placed): void {
  warnOfCopiedPeople(reader, placed);
  warnOfCopiedFallbacks(reader, placed);
  for (const [receiver, path] of placed) warnOfEmptyException(reader, receiver, path);
}

/**
 * Warns of a person whose destinations all belong to earlier people, as after copying an item. Sharing one destination,
 * such as the team's phone, is fine if the person has another destination too. `earlier` has the people who are
 * defined outside the text that `reader` read; they get no warning.
 */
export function warnOfCopiedPeople(
  reader: Reader,
  placed: Placed,
  earlier: readonly Receiver[] = [],
): void {
  const ownerByDestination = new Map<string, string>();
  for (const receiver of [...earlier, ...placed.keys()]) {
    const { integrations, isPerson, name } = receiver;
    if (isPerson !== true) continue;
    const destinations = integrations
      .filter(({ type }) => channelTraits(type)?.isPersonal)
      .map(destinationOf)
      // Skip templates, because one template may give each person a different destination.
      .filter((destination) => !destination.includes('{{'));
    const owners = destinations.flatMap((each) => ownerByDestination.get(each) ?? []);
    const path = placed.get(receiver);
    if (path !== undefined && owners.length > 0 && owners.length === integrations.length) {
      reader.warning(
        path,
        `"${name}" has only destinations that other people have too, so "${owners[0]}" gets the pages of "${name}"`,
        `write the number, address or topic of "${name}"`,
      );
    }
    for (const each of destinations)
      if (!ownerByDestination.has(each)) ownerByDestination.set(each, name);
  }
}

/**
 * Warns of a fallback whose integrations are all copies of the receiver's integrations. All settings are compared,
 * because reaching the same destination through another account or mail server is a valid fallback.
 */
function warnOfCopiedFallbacks(reader: Reader, placed: Placed): void {
  const byName = new Map([...placed.keys()].map((each) => [each.name, each]));
  const textOf = ({ settings, type }: Integration): string => `${type} ${settings}`;
  for (const [{ fallback, integrations, name }, path] of placed) {
    const fallbackReceiver = fallback && byName.get(fallback.receiver);
    if (fallbackReceiver === undefined || fallbackReceiver.integrations.length === 0) continue;
    const own = new Set(integrations.map(textOf));
    if (!fallbackReceiver.integrations.every((each) => own.has(textOf(each)))) continue;
    reader.warning(
      [...path, 'fallback'],
      `"${fallbackReceiver.name}" has only channels that "${name}" has too, so both fail together`,
      `give "${fallbackReceiver.name}" another destination`,
    );
  }
}

function warnOfEmptyException(reader: Reader, { digest }: Receiver, path: Path): void {
  const except = digest?.except ?? [];
  const equalities = new Map(
    except.filter(({ op }) => op === '=').map((each) => [each.name, each]),
  );
  for (const matcher of except) {
    const equality = equalities.get(matcher.name);
    if (equality === undefined || matches(matcher, equality.value)) continue;
    reader.warning(
      [...path, 'digest', 'except'],
      `no alert matches both ${matcherText(matcher)} and ${matcherText(equality)}, so the digest excepts no alert`,
      `an alert must match all matchers; to except several values, write one matcher such as ${matcher.name}=~"a|b"`,
    );
    return;
  }
}
