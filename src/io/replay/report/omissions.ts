/** Says what a report leaves out in every format, because one of its lists has reached its limit. */

import { countedWithCommas } from '#base/lib/text/counted.ts';
import { leftOutSentences } from '../journal/left-out-breaches.ts';
import type { Report } from './report.ts';

const LACKS_END =
  'Not listed: the root hash and the last values of series, because only the journal still has this range. The numbers of entries and readings may lack a minute at each end.';

/** Returns one sentence for each list that was cut. */
export function omissionsOf({
  breachesLeftOut,
  facts,
  lacksEnd,
  moreStories,
  moreWithout,
}: Report): readonly string[] {
  const { alerts, deferrals, notifications, onCall, withheld } = facts;
  const omitted: readonly (readonly [count: number, noun: string, which: string])[] = [
    [alerts.more, 'event', 'of further alerts, which no list or figure has'],
    [notifications.more, 'notification', 'that only the figures and the timeline count'],
    [notifications.moreAttempts, 'attempt', 'that only the counts and the timeline have'],
    [withheld.more, 'decision', 'that muted further alerts'],
    [deferrals.more, 'deferred alert', 'of checks'],
    [facts.unreached.more, 'finding', 'that a further alert reached nobody'],
    [onCall.more, 'event', 'of acknowledgements and escalations'],
    [moreStories, 'alert', 'without a history or a delay; `tocsin explain` has these'],
    [facts.moreSilences, 'silence', 'created, edited or in force in the range'],
    [facts.moreConfigurations, 'configuration', 'applied in the range'],
    [facts.moreDefinitions, 'change', 'of definitions'],
    [facts.moreLeaders, 'change', 'of the leader'],
    [facts.moreMemberChanges, 'change', 'of the members'],
    [facts.moreLost, 'lost reading', 'that only the total counts'],
    [moreWithout, 'change', 'without a what-if'],
  ];
  return omitted
    .filter(([count]) => count > 0)
    .map(([count, noun, which]) => `Not listed: ${countedWithCommas(count, noun)} ${which}.`)
    .concat(leftOutSentences(breachesLeftOut).map((text) => `Not listed: ${text}.`))
    .concat(lacksEnd ? [LACKS_END] : []);
}
