/**
 * Words a bundle. Every text names each set of alike alerts that a code, a key or a button answers, however short the
 * channel wants its texts. The other alerts are only counted.
 */

import { labelPairs } from '../../../commands/labels.ts';
import { environmentOf } from '../../../projections/on-call/held-alerts.ts';
import { isSilent } from '../../../projections/on-call/urgency.ts';
import type { Steps } from '../../../projections/store/steps.ts';
import {
  BUNDLED_STATES,
  type BundledSet,
  type BundledState,
  type OnCallContext,
} from '../../../projections/tables/notifications.ts';
import { counted } from '../../lib/text/counted.ts';
import { isNamedBySummary } from '../../lib/text/intake-text.ts';
import { oneLine, sentence } from '../../lib/text/message-words.ts';
import type { Summary } from '../template-data.ts';
import { codeLine, fitsShortSms } from '../twilio/sms.ts';
import { noteLinesOf, withLongestNote } from './notes.ts';
import { firstFitting, listingOf, Phrases, type Extent, type Listing } from './phrases.ts';
import type { Summarized } from './sections.ts';

/** A text takes the first of these extents that fits. The last extent is used even if it does not fit. */
const EXTENTS: readonly Extent[] = [
  { alerts: 3, characters: 160 },
  { alerts: 2, characters: 80 },
  { alerts: 1, characters: 40 },
  { alerts: 1, characters: 0 },
];
const SPEECH: Extent = { alerts: 1, characters: 80 };
/** With five sets of this length, a bundle still fits into a message of Pushover. */
const SET_TEXT_MAX = 150;
/** The most characters of the environment of a set, so that the problem still fits into the set's text. */
const ENVIRONMENT_MAX = 50;
/** Pushover cuts a message at 1,024 characters. This leaves space for the step and the link. */
const BODY_MAX = 850;

const STATE_WORDS: Readonly<Record<BundledState, string>> = {
  open: 'firing',
  held: 'held',
  acknowledged: 'acknowledged',
  resolved: 'resolved',
  ended: 'ended without a recovery',
};

export function* bundleSummaryOf(
  delivery: Summarized,
  { counts, sets }: NonNullable<OnCallContext['bundle']>,
): Steps<Summary> {
  const { ackUrl, interaction, notification } = delivery;
  const phrases = new Phrases(delivery);
  const named: (readonly [BundledSet, Listing])[] = [];
  for (const set of sets) {
    const examples = notification.alerts.filter((each) => set.examples.includes(each.fingerprint));
    named.push([set, yield* listingOf(examples)]);
  }
  yield* phrases.prepare(named.map(([, examples]) => examples));
  const firing = notification.alerts.filter(({ resolved }) => !resolved);
  const note = yield* noteLinesOf(delivery, firing, phrases);
  // The note gets only the space that the sets leave.
  const fitted = (
    extents: readonly Extent[],
    textOf: (extent: Extent) => string,
    fits: (text: string) => boolean,
  ): string => {
    const text = firstFitting(extents, textOf, fits);
    return withLongestNote(note, (lines) => [text, ...lines].join('\n'), fits);
  };
  const [lead = 'open'] = sets.map(({ state }) => state);
  const [word, total] = [
    lead === 'ended' ? 'ENDED' : STATE_WORDS[lead].toUpperCase(),
    counts[lead],
  ];
  const setLines = (extent: Extent): readonly string[] =>
    named.map(([set, examples]) => {
      const text = oneLine(
        setText(phrases, set, examples, extent),
        SET_TEXT_MAX + extent.characters,
      );
      if (set.state === lead && set.author === undefined) return text;
      const by = set.author === undefined ? '' : ` by ${oneLine(set.author)}`;
      const words = STATE_WORDS[set.state] + by;
      return `${words.charAt(0).toUpperCase()}${words.slice(1)}: ${text}`;
    });
  const restLines = (hint: string): readonly string[] =>
    BUNDLED_STATES.flatMap((state) => {
      const rest = sets.reduce(
        (n, set) => n - (set.state === state ? set.count : 0),
        counts[state],
      );
      if (rest === 0) return [];
      const text = `${counted(rest, 'more alert')} ${STATE_WORDS[state]}`;
      return state === 'open' && !isSilent(notification) ? `${text}, ${hint}.` : `${text}.`;
    });
  const title = (): string => {
    const more = total - (sets[0]?.count ?? 0);
    const [first = ''] = setLines({ alerts: 1, characters: 0 });
    return `[${word}:${total}] ${first}${more > 0 ? `; ${more} more` : ''}`;
  };
  const body = (extent: Extent): string =>
    [
      ...setLines(extent),
      ...restLines('which Acknowledge does not cover. The link lists all'),
    ].join('\n');
  const sms = (extent: Extent): string =>
    [`${word} (${total})`, ...setLines(extent), ...restLines('see the link')].join('\n');
  const smsEnding = (ackUrl === undefined ? '' : `\nAck: ${ackUrl}`) + codeLine(interaction?.code);
  return {
    tag: `[${word}:${total}]`,
    title,
    subject: title,
    lines: () => fitted(EXTENTS, body, (text) => text.length <= BODY_MAX).split('\n'),
    details: () => [],
    // An SMS rather takes a further segment than lose every problem.
    sms: () => fitted(EXTENTS.slice(0, -1), sms, (text) => fitsShortSms(text + smsEnding)),
    speech: () =>
      [
        `${counted(total, 'alert is', 'alerts are')} ${STATE_WORDS[lead]}`,
        ...setLines(SPEECH),
        ...restLines('which a key does not cover'),
      ]
        .map(sentence)
        .join(' '),
    alerts: notification.alerts,
  };
}

/** Names and counts one set. `examples` lists the first alerts of the set. */
function setText(
  phrases: Phrases,
  { count }: BundledSet,
  examples: Listing,
  extent: Extent,
): string {
  const [kind] = examples.kinds;
  if (kind === undefined) return counted(count, 'alert');
  const { labels } = kind.first[0];
  if (isNamedBySummary(labels)) {
    const headline = phrases.line({ kinds: [kind], count: 1 }, extent);
    // The headline leaves out the environment, which may be the only difference between two sets.
    const environment = [...labelPairs(environmentOf(labels))].map(([, value]) => value).join(', ');
    const where = environment && ` in ${oneLine(environment, ENVIRONMENT_MAX)}`;
    if (count === 1) return where === '' ? headline : `1 alert${where}: ${headline}`;
    // Each alert of an intake can be about another problem, so the first alert is only an example.
    return `${count} alerts${where} such as ${headline}`;
  }
  if (count === 1) return phrases.line(examples, extent);
  return `${count} alerts: ${phrases.line({ kinds: [{ ...kind, count }], count }, extent)}`;
}
