/**
 * Words a bundle. Every text names each problem that a code, a key or a button answers, however short the
 * channel wants its texts. The other alerts are only counted.
 */

import { counted } from '#base/lib/text/counted.ts';
import { isNamedBySummary } from '#base/lib/text/intake-text.ts';
import { oneLine, sentence } from '#base/lib/text/message-words.ts';
import { isPrivateKey } from '#base/template/private-keys.ts';
import { senderSummaryOf } from '#fold/alerting/alerts/machines.ts';
import {
  environmentText,
  hasSpaceFor,
  shortestLineOf,
  statePrefixOf,
  tellingLabelsOf,
  type Medium,
} from '#fold/alerting/bundles/problems.ts';
import { isSilent } from '#fold/alerting/on-call/urgency.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import {
  BUNDLED_STATES,
  type BundledSet,
  type BundledState,
  type OnCallContext,
} from '#state/tables/notifications.ts';
import { markedIfAlone } from '../incident.ts';
import type { Summary } from '../template-data.ts';
import { codeLine, fitsLongSms, fitsShortSms } from '../twilio/sms.ts';
import { incidentLinksOf } from './incident-links.ts';
import { noteLinesOf, withLongestNote } from './notes.ts';
import { listingOf, Phrases, type Extent, type Listing } from './phrases.ts';
import type { Summarized } from './sections.ts';

/** A text takes the first of these extents that fits. If none fits, it has the shortest line of each set. */
const EXTENTS: readonly Extent[] = [
  { alerts: 3, characters: 160 },
  { alerts: 2, characters: 80 },
  { alerts: 1, characters: 40 },
  { alerts: 1, characters: 0 },
];
const SPEECH: Extent = { alerts: 1, characters: 80 };
/** The summary tells the problems of an intake apart, so each extent shows this many characters of it. */
const SUMMARY_MAX = 160;
/** A line is cut to this length in a title, and if the message has no space even for its shortest lines. */
const CUT_LINE_MAX = 140;
/** The most characters of the environment of a set, so that the problem still fits into the set's text. */
const ENVIRONMENT_MAX = 50;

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
): Interruptible<Summary> {
  const { ackUrl, interaction, notification } = delivery;
  const phrases = new Phrases(delivery);
  const named: (readonly [BundledSet, Listing])[] = [];
  for (const set of sets) {
    const examples = notification.alerts.filter((each) => set.examples.includes(each.fingerprint));
    named.push([set, yield* listingOf(examples)]);
  }
  const state = delivery.state?.();
  const listings = named.map(([, examples]) => examples);
  const firsts = listings.flatMap(({ kinds }) => kinds[0]?.first[0] ?? []);
  const telling =
    state === undefined ? [] : tellingLabelsOf(state, firsts).filter((name) => !isPrivateKey(name));
  yield* phrases.prepare(listings, telling);
  const firing = notification.alerts.filter(({ resolved }) => !resolved);
  const note = yield* noteLinesOf(delivery, firing, phrases);
  // The note gets only the space that the sets leave.
  const withNote = (text: string, fits: (text: string) => boolean): string =>
    withLongestNote(note, (lines) => [text, ...lines].join('\n'), fits);
  const [lead = 'open'] = sets.map(({ state }) => state);
  const word = lead === 'ended' ? 'ENDED' : STATE_WORDS[lead].toUpperCase();
  const total = counts[lead];
  const prefixOf = (set: BundledSet): string =>
    set.state === lead && set.author === undefined ? '' : statePrefixOf(set);
  const setLines = (extent: Extent): readonly string[] =>
    named.map(([set, examples]) => prefixOf(set) + setText(phrases, set, examples, extent));
  // The fold has named only as many sets as this medium has space for.
  const shortestLines = (medium: Medium): readonly string[] => {
    const lines = named.map(([set, { kinds }]) => {
      const alert = kinds[0]?.first[0];
      return (
        prefixOf(set) +
        (alert ? shortestLineOf(set.count, alert, telling) : counted(set.count, 'alert'))
      );
    });
    return hasSpaceFor(medium, lines) ? lines : lines.map((line) => oneLine(line, CUT_LINE_MAX));
  };
  const restLines = (hint: string): readonly string[] =>
    BUNDLED_STATES.flatMap((state) => {
      const rest = sets.reduce(
        (n, set) => n - (set.state === state ? set.count : 0),
        counts[state],
      );
      if (rest === 0) return [];
      const text = `${counted(rest, 'more alert')} ${STATE_WORDS[state]}`;
      // A page that a member sends alone has no link, button or key.
      const hasHint = !isSilent(notification) && notification.sentAloneBy === undefined;
      return state === 'open' && hasHint ? `${text}, ${hint}.` : `${text}.`;
    });
  const title = (): string => {
    const more = total - (sets[0]?.count ?? 0);
    const [first = ''] = setLines({ alerts: 1, characters: 0 });
    // A title that says only RESOLVED would hide the alerts whose problem may still exist.
    const ended =
      lead === 'resolved' && counts.ended > 0
        ? `; ${counted(counts.ended, 'other alert')} ${STATE_WORDS.ended}`
        : '';
    return `[${word}:${total}] ${oneLine(first, CUT_LINE_MAX)}${more > 0 ? `; ${more} more` : ''}${ended}`;
  };
  const body = (): string => {
    const rest = restLines('which Acknowledge does not cover. The link lists all');
    const textOf = (lines: readonly string[]): string => [...lines, ...rest].join('\n');
    const fits = (text: string): boolean => hasSpaceFor('text', [text]);
    const texts = EXTENTS.map((extent) => textOf(setLines(extent)));
    return withNote(texts.find(fits) ?? textOf(shortestLines('text')), fits);
  };
  const sms = (): string => {
    const textOf = (lines: readonly string[]): string =>
      [`${word} (${total})`, ...lines, ...restLines('see the link')].join('\n');
    const link = ackUrl === undefined ? '' : `\nAck: ${ackUrl}`;
    const ending = markedIfAlone(notification, link + codeLine(interaction?.code));
    const isShort = (text: string): boolean => fitsShortSms(text + ending);
    const texts = EXTENTS.map((extent) => textOf(setLines(extent)));
    // An SMS rather takes a further segment than lose what is wrong.
    const text =
      texts.slice(0, -1).find(isShort) ??
      texts.slice(-2).find((each) => fitsLongSms(each + ending));
    return withNote(text ?? textOf(shortestLines('sms')), isShort);
  };
  const speech = (): string => {
    const lines = setLines(SPEECH);
    return [
      `${counted(total, 'alert is', 'alerts are')} ${STATE_WORDS[lead]}`,
      ...(hasSpaceFor('speech', lines) ? lines : shortestLines('speech')),
      ...restLines('which a key does not cover'),
    ]
      .map(sentence)
      .join(' ');
  };
  return {
    ...incidentLinksOf(delivery, listings),
    tag: `[${word}:${total}]`,
    title,
    subject: title,
    lines: () => body().split('\n'),
    details: () => [],
    sms,
    speech,
    alerts: notification.alerts,
  };
}

/** Names and counts one set. `examples` lists the first alerts of the set. */
function setText(
  phrases: Phrases,
  { count }: BundledSet,
  examples: Listing,
  wanted: Extent,
): string {
  const [kind] = examples.kinds;
  if (kind === undefined) return counted(count, 'alert');
  const [alert] = kind.first;
  const { labels } = alert;
  const extent = senderSummaryOf(alert) === '' ? wanted : { ...wanted, characters: SUMMARY_MAX };
  if (isNamedBySummary(labels)) {
    const headline = phrases.line({ kinds: [kind], count: 1 }, extent);
    // The headline leaves out the environment, which may be the only difference between two sets.
    const environment = environmentText(labels);
    const where = environment && ` in ${oneLine(environment, ENVIRONMENT_MAX)}`;
    if (count === 1) return where === '' ? headline : `1 alert${where}: ${headline}`;
    // The headline has the host and the numbers of one alert, so the first alert is only an example.
    return `${count} alerts${where} such as ${headline}`;
  }
  if (count === 1) return phrases.line(examples, extent);
  return `${count} alerts: ${phrases.line({ kinds: [{ ...kind, count }], count }, extent)}`;
}
