/** Words what the commands say about a person or receiver that has a channel through which no message can get. */

import {
  affectedText,
  byOtherChannels,
  causesOf,
  isOnCall,
  type SharedCause,
} from '#base/lib/text/shared-causes.ts';
import type { Unreachable } from '#service/api/unreachable.ts';
import { cellText } from '../shared/render-table.ts';

/** Returns a short summary for a table cell. */
export function unreachableText({ channels, otherChannels }: Unreachable): string {
  const problems = channels.map(({ integration, problem }) => `${integration}: ${problem}`);
  return [...problems, othersText(otherChannels)].join('; ');
}

function othersText(keys: readonly string[]): string {
  return keys.length === 0 ? 'no other channel works' : `pages still go to ${keys.join(', ')}`;
}

/** Returns the paragraphs of `tocsin status`, one for each cause. Each paragraph ends with an empty line. */
export function unreachableLines(entries: readonly Unreachable[]): readonly string[] {
  const { shared, single } = causesOf(entries);
  return [...shared.flatMap(sharedCauseLines), ...single.flatMap(ownCauseLines)];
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

function ownCauseLines({
  channels,
  name,
  otherChannels,
  schedules,
}: Unreachable): readonly string[] {
  const extent =
    otherChannels.length === 0 ? 'cannot be reached' : 'has a channel that cannot be reached';
  return [
    `${cellText(name)} ${extent}: ${cellText(othersText(otherChannels))}`,
    ...channels.flatMap(({ fix, integration, problem, since }) => [
      `  ${cellText(integration)}, since ${since ?? '?'}: ${problem}`,
      `    to fix it, ${cellText(fix)}`,
    ]),
    ...schedules.map(
      ({ name: schedule, startsAt, when }) =>
        `  on call ${when} in ${cellText(schedule)}${startsAt === null ? '' : `, from ${startsAt}`}`,
    ),
    '',
  ];
}
