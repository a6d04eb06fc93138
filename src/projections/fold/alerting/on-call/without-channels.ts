/**
 * Refuses to name a person who has no channel, such as a colleague who was just invited. Nothing may lead a page to such a
 * person. `admin/definitions/needed-channels.ts` enforces the same rule for a change of the configuration.
 */

import { lacksChannels } from '#commands/config/config.ts';
import { peopleOfOverride, type SetOverride } from '#commands/on-call/overrides.ts';
import { routingOf } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';

export const NO_CHANNEL_HINT = 'first give this person a channel, or name somebody else';

export function noChannelText(person: string): string {
  return `the person ${JSON.stringify(person)} has no channel, and so cannot be paged`;
}

/** Returns an error message about the first of the `people` who has no channel, or null. Unknown names are skipped. */
export function refusalIfNoChannel(
  { config }: Pick<State, 'config'>,
  people: readonly string[],
): string | null {
  if (config === null || people.length === 0) return null;
  const { receivers } = routingOf(config.command.config);
  const person = people.find((name) => lacksChannels(receivers.get(name)));
  return person === undefined ? null : `${noChannelText(person)}: ${NO_CHANNEL_HINT}`;
}

/** Returns the people whom an override or an absence puts on call, and the person who is away. */
export function peopleNamedBy(
  override: Pick<SetOverride, 'absence' | 'people' | 'person'>,
): readonly string[] {
  return peopleOfOverride(override).concat(override.absence?.person ?? []);
}
