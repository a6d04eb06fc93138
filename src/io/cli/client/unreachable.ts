/** Words what the commands say about a person or receiver that has a channel through which no message can get. */

import { fullChannelName } from '#base/lib/text/channel-names.ts';
import {
  affectedText,
  byOtherChannels,
  causesOf,
  isOnCall,
  type SharedCause,
} from '#base/lib/text/shared-causes.ts';
import { DEFINITION_OPERATIONS } from '#service/api/definitions.ts';
import type { Unreachable } from '#service/api/unreachable.ts';
import { ask, type NodeFlags } from '../shared/ask-node.ts';
import { cellText } from '../shared/render-table.ts';

/** Returns a short summary for a table cell. */
export function unreachableText({ channels, otherChannels }: Unreachable): string {
  const problems = channels.map(({ integration, problem }) => `${integration}: ${problem}`);
  return [...problems, othersText(otherChannels)].join('; ');
}

function othersText(channels: readonly string[]): string {
  return channels.length === 0
    ? 'no other channel works'
    : `pages still go to ${channels.join(', ')}`;
}

/** Returns the paragraphs of `tocsin status`, one for each cause. Each paragraph ends with an empty line. */
export async function unreachableLines(
  entries: readonly Unreachable[],
  flags: NodeFlags,
): Promise<readonly string[]> {
  if (entries.length === 0) return [];
  const directory = await ask(DEFINITION_OPERATIONS.directory, {}, flags);
  const nameOf = (key: string): string =>
    fullChannelName(key, directory.ok ? directory.value.calls.includes(key) : undefined);
  const { shared, single } = causesOf(entries);
  return [
    ...shared.flatMap(sharedCauseLines),
    ...single.flatMap((each) => ownCauseLines(each, nameOf)),
  ];
}

function sharedCauseLines(cause: SharedCause<Unreachable>): readonly string[] {
  const { withOther, withoutOther } = byOtherChannels(cause);
  const lineOf = (words: string, entries: readonly Unreachable[]): readonly string[] => {
    const names = entries.map((each) => cellText(each.name) + (isOnCall(each) ? ' (on call)' : ''));
    return names.length === 0 ? [] : [`  ${words} ${names.join(', ')}`];
  };
  const times = cause.affected.flatMap(({ channels }) =>
    channels.flatMap(({ since }) => since ?? []),
  );
  return [
    `channels of ${affectedText(cause)} cannot be reached since ${times.sort()[0] ?? '?'}: ${cause.problem}`,
    `  to fix it, ${cellText(cause.fix)}`,
    ...lineOf('no other channel works for', withoutOther),
    ...lineOf('other channels still reach', withOther),
    '',
  ];
}

function ownCauseLines(
  { channels, name, otherChannels, schedules }: Unreachable,
  nameOf: (key: string) => string,
): readonly string[] {
  const extent =
    otherChannels.length === 0 ? 'cannot be reached' : 'has a channel that cannot be reached';
  return [
    `${cellText(name)} ${extent}: ${cellText(othersText(otherChannels.map(nameOf)))}`,
    ...channels.flatMap(({ fix, integration, problem, since }) => [
      `  ${cellText(nameOf(integration))}, since ${since ?? '?'}: ${problem}`,
      `    to fix it, ${cellText(fix)}`,
    ]),
    ...schedules.map(
      ({ name: schedule, startsAt, when }) =>
        `  on call ${when} in ${cellText(schedule)}${startsAt === null ? '' : `, from ${startsAt}`}`,
    ),
    '',
  ];
}
