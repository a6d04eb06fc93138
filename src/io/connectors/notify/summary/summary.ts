/** Builds the summary of a notification, which the default texts of all channels that people read are made of. */

import { buttonUrl } from '#base/lib/text/alert-links.ts';
import { isOfIntake } from '#base/lib/text/alert-places.ts';
import { counted } from '#base/lib/text/counted.ts';
import { isNamedBySummary } from '#base/lib/text/intake-text.ts';
import { oneLine, sentence } from '#base/lib/text/message-words.ts';
import { PROBLEM_MAX } from '#base/lib/text/problem-text.ts';
import { incidentOfRequest } from '#base/lib/text/responder-summary.ts';
import type { Layout } from '#base/template/summary-data.ts';
import { channelTraits } from '#commands/config/channel-traits.ts';
import { labelValue } from '#commands/labels.ts';
import { isNotice } from '#commands/notifications/decisions.ts';
import { sendsMessages } from '#fold/alerting/notifications/notices.ts';
import type { Notification, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { FAILURES_ALERT_NAME } from '#state/tables/failures.ts';
import { markedIfAlone } from '../incident.ts';
import type { Summary } from '../template-data.ts';
import { codeLine, fitsShortSms } from '../twilio/sms.ts';
import { bundleSummaryOf } from './bundle.ts';
import { isAcknowledgedDigest } from './digest.ts';
import { incidentLinksOf } from './incident-links.ts';
import { NOTE_MIN, withLongestNote } from './notes.ts';
import { openingOf } from './opening.ts';
import { hasAlertWithPolicy } from './paged-alerts.ts';
import { firstFitting, HEADLINE_MAX, NAMED_MAX, type Extent } from './phrases.ts';
import type { Summarized } from './sections.ts';
import { headline, otherLines, ownerLines, storyOf, unansweredLines, type Story } from './story.ts';
import { saysWhoTook, takenSummaryOf } from './taken.ts';

const TITLE: Extent = { alerts: HEADLINE_MAX, characters: 0 };
const SUBJECT: Extent = { alerts: 3, characters: 120 };
const SPEECH: Extent = { alerts: 3, characters: 300 };
const BODY: Extent = { alerts: NAMED_MAX, characters: PROBLEM_MAX };

/** A body takes the first of these extents with which its lines have at most {@link BODY_MAX} characters. */
const BODY_EXTENTS: readonly Extent[] = [BODY, { alerts: 10, characters: 300 }, SUBJECT];
/** Pushover cuts a message at 1,024 characters. This leaves space for the step and the link. */
const BODY_MAX = 850;
/** A longer description follows the sentences about people and other alerts, so that no service cuts these off. */
const EARLY_DESCRIPTION_MAX = 300;

/** The characters that a body with a limit leaves for the caption of the acknowledgement link, and for the escalation step. */
const STEP_LENGTH = 80;
/** To make space for the links, no line is shortened below this many characters. */
const SHORTENED_LINE_MIN = 200;

/** An SMS takes the first of these extents that fits, so that it loses hosts and words before it loses a sentence. */
const SMS_EXTENTS: readonly Extent[] = [
  ...[5, 3].map((alerts) => ({ alerts, characters: PROBLEM_MAX })),
  ...[160, 120, 100, 80].map((characters) => ({ alerts: 3, characters })),
  { alerts: 2, characters: 80 },
  ...[80, 60, 40].map((characters) => ({ alerts: 1, characters })),
];
/** If somebody has the alerts, the problem is known. So the SMS gives up the problem before any host. */
const OWNED_SMS_EXTENTS: readonly Extent[] = [
  BODY,
  ...[NAMED_MAX, 15, 10, 7, 5, 3, 1].map((alerts) => ({ alerts, characters: 0 })),
];

/** The status that a message with one of these reasons shows, as long as somebody has its alerts. */
const OWNED_TAGS: Readonly<Partial<Record<Notification['reason'], string>>> = {
  acknowledged: 'ACKNOWLEDGED',
  'covered by acknowledgement': 'COVERED',
  'taken over': 'TAKEN OVER',
};

/**
 * Whether the default texts of an integration of this type are made of the summary. A plain receiver keeps
 * Alertmanager's texts, if Alertmanager has its type and no policy pages an alert of the message.
 *
 * Alertmanager's texts would show the hashed id of an intake's alert in place of its summary, so a message with such an
 * alert is always made of the summary. So is a message with the alert of `delivery_failures`, whose cause
 * Alertmanager's text for Slack would leave out.
 */
export function usesSummary(
  type: string,
  notification: Notification,
  state?: State,
  test?: Summarized['test'],
): boolean {
  const { alerts, onCall = {} } = notification;
  if (alerts.length === 0 || type === 'webhook') return false;
  if (alerts.some(({ labels }) => isOfIntake(labels))) return true;
  if (!sendsMessages(type)) return false;
  if (alerts.some(({ labels }) => labelValue(labels, 'alertname') === FAILURES_ALERT_NAME))
    return true;
  const isOnCall = (onCall.escalation ?? onCall.person ?? onCall.fallbackFor) !== undefined;
  if (isOnCall || onCall.reassigned || test?.isForPerson || channelTraits(type)?.isTocsinOnly)
    return true;
  return state !== undefined && hasAlertWithPolicy(state, notification);
}

/** Each text is worded only when a template reads it. */
export function* summaryOf(delivery: Summarized): Interruptible<Summary> {
  if (delivery.test !== undefined) return testSummaryOf(delivery.notification);
  const bundle = delivery.notification.onCall?.bundle;
  if (bundle !== undefined) return yield* bundleSummaryOf(delivery, bundle);
  const story = yield* storyOf(delivery);
  if (saysWhoTook(delivery.notification)) return takenSummaryOf(delivery, story);
  const { firing, leading, notification, phrases, topic } = story;
  const reason = isAcknowledgedDigest(notification) ? 'acknowledged' : notification.reason;
  const word = (story.owners && OWNED_TAGS[reason]) || topic.toUpperCase();
  const tag = topic === 'firing' ? `[${word}:${taggedCount(story)}]` : `[${word}]`;
  const [first] = isNotice(notification.reason) ? [] : leading.kinds;
  const ended = [...story.unrecovered.map(({ alerts }) => alerts), story.resolved];
  const isRequest = incidentOfRequest(firing[0]?.labels ?? []) !== null;
  const help = () => (first === undefined ? { runbook: '', dashboard: '' } : phrases.help(first));
  const links = ({ hasRunbookButton }: Layout): readonly string[] => [
    ...linkLines('Runbook', hasRunbookButton === true ? '' : help().runbook),
    ...linkLines('Dashboard', help().dashboard),
  ];
  return {
    ...incidentLinksOf(delivery, [leading, story.downgraded, ...ended]),
    tag,
    // The text of a request for help begins with the title of its incident.
    title: () => `${tag} ${headline(story, isRequest ? SUBJECT : TITLE)}`,
    subject: () => `${tag} ${inSentences([headline(story, SUBJECT), ...ownerLines(story)])}`,
    lines: (layout) => {
      const following = [delivery.ackUrl ?? '', ...links(layout)].join('\n').length + STEP_LENGTH;
      return shortenedLines(
        bodyLines(story, delivery, layout),
        (layout.lengthMax ?? Infinity) - following,
      );
    },
    links,
    runbookUrl: () => buttonUrl(help().runbook),
    details: () => (first === undefined ? [] : phrases.details(first)),
    sms: () => smsText(story, word, delivery),
    speech: () => speechText(story, delivery),
    alerts: ['resolved', 'expired', 'ended', 'closed'].includes(topic)
      ? notification.alerts
      : firing,
  };
}

/** Returns the number that follows the status. Like a bundle, a digest does not count acknowledged alerts as firing. */
function taggedCount({ firing, leading, notification, open, owners }: Story): number {
  return notification.reason === 'digest' && owners === ''
    ? leading.count + open.count
    : firing.length;
}

/** Words the message that tests a channel, so that nobody takes it for a real page. */
function testSummaryOf({ alerts, firing, receiver }: Notification): Summary {
  const subject = `test of the channels of ${oneLine(receiver)}`;
  const news = firing.length > 0 ? `This is a ${subject}` : `The ${subject} is over`;
  const title = (): string => `[TEST] ${news}`;
  const text = (): string => `${news}. Nothing is wrong.`;
  return {
    tag: '[TEST]',
    title,
    subject: title,
    lines: () => [text()],
    details: () => [],
    sms: () => `Tocsin: ${text()}`,
    speech: text,
    incident: () => '',
    alerts,
  };
}

function inSentences(lines: readonly string[]): string {
  return lines.map((line, i) => (i < lines.length - 1 ? sentence(line) : line)).join(' ');
}

function linkLines(caption: string, text: string): readonly string[] {
  return text.trim() === '' ? [] : [`${caption}: ${oneLine(text, PROBLEM_MAX)}`];
}

/** Returns the sentence that says how to stop the pages of an alert that keeps returning, if the message is such a page. */
function flappingAdvice(
  { owners, returned }: Story,
  { ackUrl }: Summarized,
  hasAckButton = false,
): readonly string[] {
  return returned.count === 0 || owners !== '' || ackUrl === undefined
    ? []
    : [
        `If it flaps, open ${hasAckButton ? '"More actions"' : 'the link'} and acknowledge with a duration.`,
      ];
}

/** Tells the reader of a page that a member has sent alone why the page offers no way to answer. */
function aloneLines({ notification }: Summarized): readonly string[] {
  return notification.sentAloneBy === undefined
    ? []
    : [
        `${notification.sentAloneBy} cannot reach most Tocsin members, so this page cannot be acknowledged. If you also got an unmarked page, answer that one.`,
      ];
}

function bodyLines(story: Story, delivery: Summarized, layout: Layout): readonly string[] {
  const { firing, leading, phrases, topic } = story;
  const { alerts, onCall, reason } = story.notification;
  const isHeld = onCall?.heldUntil !== undefined && story.owners !== '';
  const description = isNotice(reason) ? '' : phrases.descriptionLine(leading);
  const isEarly = description.length <= EARLY_DESCRIPTION_MAX;
  const people = [
    ...ownerLines(story),
    ...unansweredLines(story),
    ...(story.comment === '' ? [] : [`Comment: ${story.comment}`]),
  ];
  // The reader of a notice knows the problem. The news is who has it.
  const isAboutPeople = layout.hasTitle && isNotice(reason);
  const textOf = (extent: Extent, note = story.note(NOTE_MIN)): string => {
    const named = isHeld ? { ...extent, alerts: NAMED_MAX } : extent;
    const { places, problems } = openingOf(story, named, layout.hasTitle);
    return [
      ...(isAboutPeople
        ? [...people, ...problems]
        : [...problems, isEarly ? description : '', ...people]),
      ...note,
      ...places,
      ...(isHeld
        ? [
            'It pages then, or as soon as the acknowledged alerts end. To prevent a page, acknowledge it too.',
          ]
        : []),
      ...otherLines(story, extent.alerts),
      ...flappingAdvice(story, delivery, layout.hasAckButton),
      ...aloneLines(delivery),
    ]
      .filter((line) => line !== '')
      .join('\n');
  };
  const extents = alerts.length === 1 ? [BODY] : BODY_EXTENTS;
  const fits = (text: string): boolean => text.length <= BODY_MAX;
  const extent = extents.find((each) => fits(textOf(each))) ?? extents.at(-1) ?? BODY;
  // A long problem may fill the body by itself. The note then still gets its least length.
  const fitsWithNote = (text: string): boolean =>
    fits(text) || text.length <= textOf(extent).length;
  const text = withLongestNote(story.note, (note) => textOf(extent, note), fitsWithNote);
  const lines = [...text.split('\n'), isEarly ? '' : description].filter((line) => line !== '');
  if (lines.length > 0) return lines;
  // The title has said everything, but some services refuse an empty body.
  return [topic === 'firing' ? `${firingCount(firing.length)}.` : 'The problem is not over.'];
}

/** Shortens long lines until all lines together have at most `lengthMax` characters. It begins with the last line, where a long description is. */
function shortenedLines(lines: readonly string[], lengthMax: number): readonly string[] {
  let excess = lines.join('\n').length - lengthMax;
  const shorten = (line: string): string => {
    if (excess <= 0) return line;
    const short = oneLine(line, Math.max(SHORTENED_LINE_MIN, line.length - excess));
    excess -= line.length - short.length;
    return short;
  };
  return lines.toReversed().map(shorten).reverse();
}

function firingCount(count: number): string {
  return `${counted(count, 'alert is', 'alerts are')} firing`;
}

function smsText(story: Story, word: string, delivery: Summarized): string {
  const { ackUrl, interaction } = delivery;
  const { firing, notification, owners, topic } = story;
  const isAck = notification.reason === 'acknowledged';
  const count = topic === 'firing' && firing.length > 1 ? ` (${taggedCount(story)})` : '';
  const start = isAck ? `${word} by ${owners}:` : word + count;
  const textOf = (extent: Extent): string =>
    inSentences([
      `${start} ${headline(story, extent)}`,
      ...(isAck ? [] : ownerLines(story)),
      ...(owners !== '' && extent.characters === 0 ? [] : otherLines(story, extent.alerts)),
    ]);
  const { onCall, reason } = notification;
  const isMarked = reason === 'hand-over' || (onCall?.fallbackFor ?? onCall?.digest) !== undefined;
  // The template puts a mark before the text, and the link and the code after it.
  const added = [
    markedIfAlone(delivery.notification, isMarked ? '[HAND-OVER] ' : ''),
    ackUrl === undefined ? '' : `\nAck: ${ackUrl}`,
    codeLine(interaction?.code),
  ].join('');
  const extents = owners !== '' ? OWNED_SMS_EXTENTS : SMS_EXTENTS;
  const fits = (text: string): boolean => fitsShortSms(text + added);
  const shortNote = story.note(NOTE_MIN);
  const hasSpace = (text: string): boolean => fits(inSentences([text, ...shortNote]));
  const withLines = (text: string, lines: readonly string[], isShortEnough = fits): string =>
    lines.reduce((kept, line) => {
      const longer = inSentences([kept, line]);
      return isShortEnough(longer) ? longer : kept;
    }, text);
  const unanswered = unansweredLines(story);
  const shortened = withLines(firstFitting(extents, textOf, hasSpace), unanswered, hasSpace);
  const withNote = withLongestNote(story.note, (note) => inSentences([shortened, ...note]), fits);
  // If the note does not fit at any length, the hosts and the problem get their space back.
  const text =
    withNote === shortened ? withLines(firstFitting(extents, textOf, fits), unanswered) : withNote;
  // These sentences are only added if they fit, so they never crowd out the problem or a host.
  return withLines(text, [
    ...aloneLines(delivery),
    ...descriptionLines(story),
    ...flappingAdvice(story, delivery),
  ]);
}

/** Returns the sender's description, if the message is about a single alert of an intake that nobody has. */
function descriptionLines({ firing, leading, owners, phrases }: Story): readonly string[] {
  const [kind] = firing.length === 1 && owners === '' ? leading.kinds : [];
  const description =
    kind && isNamedBySummary(kind.first[0].labels) ? phrases.description(kind) : '';
  return description === '' ? [] : [description];
}

function speechText(story: Story, delivery: Summarized): string {
  const { firing, topic } = story;
  return [
    ...(topic === 'firing' ? [firingCount(firing.length)] : []),
    headline(story, SPEECH),
    ...ownerLines(story),
    ...unansweredLines(story),
    ...story.note(SPEECH.characters),
    ...otherLines(story, SPEECH.alerts),
    ...aloneLines(delivery),
  ]
    .map(sentence)
    .join(' ');
}
